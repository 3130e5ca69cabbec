// Lets the economy's rules read every player's guild, by `mirror(guilds)`.
//
// `world()` adds the sender to the log of `guilds`, and the copy to the economy, if a linearizable feature lists the mirror.
// 1. The copy has all members, because such a rule may name a player who is offline.
// 2. A new sender sends them all, as a new round. So a mirror that a publish had removed shows no former member.
// 3. The sender only marks changed players while its outbox has no spare room. So the economy never blocks the guilds.
import { helperFeature } from '../authoring/builder/feature.ts';
import type { Capability } from '../authoring/core/capability.ts';
import type { FeatureState } from '../authoring/core/feature-state.ts';
import { Names } from '../authoring/core/names.ts';
import { table } from '../authoring/index.ts';
import { loggedFeature } from '../authoring/logged-feature.ts';
import type { MirrorStatus } from '../authoring/mirrors/mirror.ts';
import type { EconomyCopy } from '../authoring/mirrors/mirror-source.ts';
import { type ObjectOf, schemaOf, t } from '../wire/columns.ts';
import { GUILD_COPIES } from '../wire/economy/guild-bags.ts';
import type { EventShape } from '../wire/events/events.ts';
import { integer } from '../wire/schema.ts';
import { tableNamed } from '../world/core/counting.ts';
import type { EntryContext, Feature, NeededStates } from '../world/core/feature.ts';
import { isIdle, vouched } from '../world/core/idle-promise.ts';
import { NAME_BYTES_MAX } from '../world/names/world-name.ts';
import { createTable, ofTables } from '../world/tables/of-tables.ts';
import type { Table } from '../world/tables/table.ts';
import { hasSpareRoom, NO_ROOM_MS } from '../world/visits/spare-room.ts';
import { guildClaims } from './guild-claims.ts';
import { type GuildMembership, type GuildMirror, memberRows, MEMBERS } from './guild-mirror.ts';
import { guildRanks } from './roster-events.ts';

/** So many memberships with the longest names fit in one event. */
const PLAYERS_PER_EVENT = 12;
const EVENTS_PER_ENTRY_MAX = 64;

const membership = t.object({ guild: t.int, name: t.text(NAME_BYTES_MAX), rank: t.word(...guildRanks) });
const news = { round: t.int, players: t.list(t.object({ player: t.int, of: membership.optional }), PLAYERS_PER_EVENT) };
const membersSent: EventShape<ObjectOf<typeof news>> = { name: `${GUILD_COPIES}.sent`, args: schemaOf(news) };

const copy = helperFeature({
  members: table({ player: t.int.key, of: membership, round: t.int }),
  rounds: table({ id: t.int.key, round: t.int }),
}).onEvent(membersSent, ({ members, rounds }, { round, players }) => {
  if (rounds.get(0)?.round !== round) rounds.put({ id: 0, round });
  for (const { player, of } of players) {
    if (of === null) members.delete(player);
    else members.put({ player, of, round });
  }
});

interface Copied {
  readonly members: { get(player: number): { readonly of: GuildMembership; readonly round: number } | undefined };
  readonly rounds: { get(id: 0): { readonly round: number } | undefined };
}

function readCopy(state: unknown): GuildMirror & MirrorStatus {
  const { members, rounds } = (state as FeatureState).reading as unknown as Copied;
  return {
    of(player) {
      const row = members.get(player);
      return row !== undefined && row.round === rounds.get(0)?.round ? row.of : null;
    },
    status: () => (rounds.get(0) === undefined ? 'missing' : 'ready'),
  };
}

const count = integer(0, Number.MAX_SAFE_INTEGER);
const OWN = { told: [], isFrozen: false } as const;

function create(needed: NeededStates) {
  const source = needed.get('guilds') as FeatureState;
  const { undoLog } = source;
  const owed = createTable({ ...OWN, name: 'owed', columns: { player: count }, key: 'player' }, undoLog);
  /** Its only row exists once all members are marked. Marks that found no room wait until `dueMs`. */
  const head = createTable(
    { ...OWN, name: 'head', columns: { id: count, round: count, dueMs: count }, key: 'id' },
    undoLog,
  );
  const tables = [owed, head] as readonly unknown[] as readonly Table[];
  return { source, rows: memberRows(source), undoLog, owed, head, tables };
}
type State = ReturnType<typeof create>;

// `guilds` takes the facts of the shared undo log.
const { facts: _facts, noteAll: _noteAll, ...stored } = ofTables(create);

const sender = vouched<Feature<State>>({
  ...stored,
  name: '$guild-sender',
  promise: 'linearizable',
  version: 1,
  isCache: true,
  needs: ['guilds'],
  commands: {},
  queries: {},
  events: [],
  tables: ({ tables }) => tables,
  advance() {},
  after(state, context) {
    if (state.head.size === 0) beginRound(state, context.nowMs);
    for (const player of state.rows.changed()) state.owed.put({ player });
    sendOwed(state, context);
  },
  due: ({ owed, head }) => (head.size === 0 ? 0 : owed.size > 0 ? head.get(0)?.dueMs : undefined),
  [isIdle]: () => true,
});

/** No player has the number 0. Its mark announces the round even in a world without members. */
function beginRound({ source, owed, head }: State, round: number): void {
  head.put({ id: 0, round, dueMs: 0 });
  for (const { player } of tableNamed<{ readonly player: number }>(source, MEMBERS)) owed.put({ player });
  owed.put({ player: 0 });
}

function sendOwed({ rows, owed, head }: State, context: EntryContext): void {
  const [to, { round = 0, dueMs = 0 } = {}] = [context.here.homeOf(GUILD_COPIES), head.get(0)];
  for (let sent = 0; sent < EVENTS_PER_ENTRY_MAX && owed.size > 0; sent++) {
    const players = Iterator.from(owed)
      .take(PLAYERS_PER_EVENT)
      .map(({ player }) => ({ player, of: (rows.of(player) as GuildMembership | undefined) ?? null }))
      .toArray();
    const hasRoom = to !== undefined && hasSpareRoom(context, to);
    if (!hasRoom || !context.emit(membersSent, { round, players }, { to, keep: 'always' })) {
      if (dueMs <= context.nowMs) head.update(0, { dueMs: context.nowMs + NO_ROOM_MS });
      return;
    }
    for (const { player } of players) owed.delete(player);
  }
}

const part: Capability<GuildMirror & MirrorStatus, 'linearizable'> = {
  kind: 'capability',
  of: GUILD_COPIES,
  guarantee: 'linearizable',
  readsTables: true,
  open: readCopy,
  look: readCopy,
};

export const guildsInEconomy: EconomyCopy = {
  part,
  claims: guildClaims as Feature,
  features() {
    const plan = { ...copy['~plan'], storage: { members: { told: [] }, rounds: { told: [] } } };
    return [loggedFeature({ name: GUILD_COPIES, plan, names: new Names({}) }), sender] as readonly Feature[];
  },
};
