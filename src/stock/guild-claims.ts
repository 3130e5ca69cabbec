// Tells each log with a guild's bag when that guild ends, and who its last leader was.
//
// `world()` adds it to the log of `guilds` if a table has such a bag. It shares that feature's undo log.
// 1. Each log claims its own bags. So a row that changes zones can't withdraw the claim of its next zone.
// 2. A claim that arrives after the end gets its answer too, because mirrors may be stale.
import { bagClaimed, type Claim, GUILD_CLAIMS, guildEnded } from '../wire/economy/guild-bags.ts';
import { integer, nullable, text } from '../wire/schema.ts';
import type { FeatureState } from '../authoring/core/feature-state.ts';
import { type EntryContext, type EventContext, type Feature, type NeededStates, taker } from '../world/core/feature.ts';
import { isIdle, vouched } from '../world/core/idle-promise.ts';
import { createTable, ofTables } from '../world/tables/of-tables.ts';
import type { Table } from '../world/tables/table.ts';
import { hasSpareRoom, NO_ROOM_MS } from '../world/visits/spare-room.ts';

/** So many ended guilds are remembered for late claims. That takes about 5 MB. */
const ENDED_MAX = 100_000;
const SENT_PER_ENTRY_MAX = 256;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const OWN = { told: [], isFrozen: false } as const;
/** `heir` and `dueMs` are set once the guild has ended. */
const claimColumns = { log: count, bag: count, asker: text(1, 64), guild: count, heir: count, dueMs: nullable(count) };

function create(needed: NeededStates) {
  const { undoLog } = needed.get('guilds') as FeatureState;
  const claims = createTable(
    { ...OWN, name: 'claims', columns: claimColumns, key: ['log', 'bag'], by: ['guild'], ordered: ['dueMs'] },
    undoLog,
  );
  const ended = createTable({ ...OWN, name: 'ended', columns: { guild: count, heir: count }, key: 'guild' }, undoLog);
  return { undoLog, claims, ended, tables: [claims, ended] as readonly unknown[] as readonly Table[] };
}
type State = ReturnType<typeof create>;

// `guilds` takes the facts of the shared undo log.
const { facts: _facts, noteAll: _noteAll, ...stored } = ofTables(create);

export const guildClaims: Feature<State> = vouched<Feature<State>>({
  ...stored,
  name: GUILD_CLAIMS,
  promise: 'linearizable',
  version: 1,
  isCache: true,
  needs: ['guilds'],
  commands: {},
  queries: {},
  events: [taker(bagClaimed, takeClaim)],
  tables: ({ tables }) => tables,
  advance() {},
  after(state, context) {
    for (const { guild, leader } of state.undoLog.deletedFrom('guilds')) noteEnd(state, Number(guild), Number(leader));
    sendEnds(state, context);
  },
  due: ({ claims }) => claims.least('dueMs') as number | undefined,
  [isIdle]: () => true,
});

function takeClaim({ claims, ended }: State, claim: Claim, { origin: log }: EventContext): void {
  const heir = ended.get(claim.guild)?.heir;
  const row = { ...claim, log, heir: heir ?? 0, dueMs: heir === undefined ? null : 0 };
  if (claim.guild === 0) claims.delete(claims.keyOf(row));
  else claims.put(row);
}

function noteEnd({ claims, ended }: State, guild: number, heir: number): void {
  if (ended.size >= ENDED_MAX && ended.oldest !== undefined) ended.delete(ended.oldest.guild);
  ended.put({ guild, heir });
  for (const claim of claims.by('guild', guild)) claims.put({ ...claim, heir, dueMs: 0 });
}

function sendEnds({ claims }: State, context: EntryContext): void {
  for (const claim of claims.inOrder('dueMs', { below: context.nowMs + 1, max: SENT_PER_ENTRY_MAX })) {
    const { asker, log: to, bag, guild, heir } = claim;
    if (hasSpareRoom(context, to) && context.emit(guildEnded(asker), { bag, guild, heir }, { to, keep: 'always' }))
      claims.delete(claims.keyOf(claim));
    else claims.put({ ...claim, dueMs: context.nowMs + NO_ROOM_MS });
  }
}
