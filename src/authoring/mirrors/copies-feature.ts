// Keeps a region's mirrors: it subscribes to the rows of players who join, and stores the rows that arrive.
//
// `mirror-features.ts` adds it to every region. `sender-feature.ts` answers it.
// 1. A copy is only replaced by one with a higher version.
// 2. A player's copies stay for an hour after `left`, and follow their source meanwhile.
// 3. Renewals carry a digest of each copy, and the sender corrects a wrong one. That repairs what a restore has lost.
// Renewals wait for an entry of the region, so an idle region stays idle.
import { done } from '../../base/errors.ts';
import {
  digestOf,
  MIRRORED_PLAYERS_MAX,
  MIRRORS,
  rowsSent,
  type SentRows,
  UNKNOWN_DIGEST,
  watchEvent,
} from '../../wire/events/mirrors.ts';
import { REGION_VISITS } from '../../wire/accounts/region-visits.ts';
import { nothing } from '../../wire/schema.ts';
import { JOINED, LEFT, visitor } from '../../wire/accounts/visit-calls.ts';
import { describedVersion } from '../../world/core/feature-versions.ts';
import { command, type EntryContext, type Feature, taker } from '../../world/core/feature.ts';
import type { Visitors } from '../../world/visits/region-visits.ts';
import { hasSpareRoom } from '../../world/visits/spare-room.ts';
import { ofTables } from '../../world/tables/of-tables.ts';
import { CopiesZoning } from './copies-zoning.ts';
import { Copies } from './copies.ts';
import type { MirrorSource } from './mirror-source.ts';
import { routesOf } from '../../world/homes/routes-feature.ts';

/** A player who returns within this time needs no other log. */
const KEPT_MS = 3_600_000;
const RENEW_MS = 60_000;
/** A realm renews its subscriptions outside its home this rarely, because all realms share those logs. */
const FAR_RENEW_MS = 600_000;
/** The region asks again after this time, if it had no room or still lacks a player's first rows. */
const ASK_AGAIN_MS = 5_000;

/** The senders of a world, with a digest of their names. */
interface Senders {
  readonly names: readonly string[];
  readonly digest: number;
  /** These senders run in every shard with homes. */
  readonly owned: readonly string[];
}

/** `senderNames` has the name of each source's sender. */
export function copiesFeature(
  senderNames: ReadonlyMap<MirrorSource, string>,
  owned: readonly string[],
): Feature<Copies> {
  const names = [...new Set(senderNames.values())].toSorted();
  const senders = { names, owned, digest: describedVersion(names.join()) };
  const heard = { args: visitor, value: nothing, refusals: [] };
  const isUnderstood = ({ sender, players }: SentRows): boolean =>
    [...senderNames].every(
      ([source, name]) =>
        name !== sender || players.every(({ json }) => json === '' || source.understands(JSON.parse(json))),
    );
  return {
    ...ofTables<Copies>((needed) => new Copies(senderNames, needed.get(REGION_VISITS) as Visitors)),
    name: MIRRORS,
    promise: 'regional',
    version: 1,
    isCache: true,
    needs: [REGION_VISITS],
    zoning: new CopiesZoning(),
    commands: {
      [JOINED]: command('service', heard, (state: Copies, { player }, { nowMs }) => {
        welcome(state, player, senders, nowMs);
        return done(null);
      }),
      [LEFT]: command('service', heard, ({ players }: Copies, { player }, { nowMs }) => {
        if (players.has(player)) players.update(player, { forgetsAtMs: nowMs + KEPT_MS });
        return done(null);
      }),
    },
    queries: {},
    events: [
      taker({ ...rowsSent, isUnderstood }, (state: Copies, sent, context) => {
        if (names.includes(sent.sender)) store(state, sent, senders, context.nowMs);
        if (owned.includes(sent.sender)) routesOf(context)?.metIn(context.origin, sent.players);
      }),
    ],
    tables: ({ tables }) => tables,
    advance(state, nowMs) {
      forgetOverdue(state, nowMs);
      if (isBlank(state)) for (const { player } of state.visitors.players) welcome(state, player, senders, nowMs);
    },
    after(state, context) {
      const near = renewOverdue(state, senders, context);
      // The next renewal makes up for one that finds no room.
      for (const sender of near.length === 0 ? [] : owned)
        ask(state, { sender, to: context.here.realm?.shard ?? 0 }, near, context);
      askSenders(state, senders, context);
    },
    due(state) {
      const { players, asks } = state;
      if (isBlank(state) || (players.oldest?.senders ?? senders.digest) !== senders.digest) return 0;
      const times = [players.least('forgetsAtMs'), asks.least('atMs')].filter((each) => typeof each === 'number');
      return times.length === 0 ? undefined : Math.min(...times);
    },
  };
}

/** A publish that brings mirrors back finds players who have had this feature's `joined` already. */
function isBlank({ players, visitors }: Copies): boolean {
  return players.size === 0 && visitors.players.size > 0;
}

function welcome({ players, asks }: Copies, player: number, { digest }: Senders, nowMs: number): void {
  if (players.has(player)) players.update(player, { forgetsAtMs: null });
  else players.insert({ player, copies: [], senders: digest, renewsAtMs: later(nowMs, RENEW_MS), forgetsAtMs: null });
  asks.put({ player, atMs: nowMs });
}

function store(state: Copies, { sender, version, players: sent }: SentRows, { names }: Senders, nowMs: number): void {
  for (const { player, json, isTooLarge } of sent) {
    const known = state.players.get(player);
    if (known === undefined) {
      // The sender has a subscription that this region has ended, or has lost in a restore.
      state.asks.put({ player, atMs: nowMs });
      continue;
    }
    if (version <= (state.copyOf(player, sender)?.version ?? 0)) continue;
    const others = known.copies.filter((each) => each.sender !== sender && names.includes(each.sender));
    state.players.update(player, { copies: [...others, { sender, version, json, isTooLarge }] });
    if (state.hasAll(player) && (state.asks.get(player)?.atMs ?? 0) > nowMs) state.asks.delete(player);
  }
}

function forgetOverdue({ players, asks }: Copies, nowMs: number): void {
  if (((players.least('forgetsAtMs') as number | undefined) ?? Infinity) > nowMs) return;
  for (const { player } of players.inOrder('forgetsAtMs', { below: nowMs + 1, max: MIRRORED_PLAYERS_MAX })) {
    players.delete(player);
    asks.put({ player, atMs: nowMs });
  }
}

/** Returns the players whom only the realm's home must hear of. */
function renewOverdue(
  { players, asks, visitors }: Copies,
  { names, digest }: Senders,
  context: EntryContext,
): readonly number[] {
  const { nowMs } = context;
  const near: number[] = [];
  for (let room = MIRRORED_PLAYERS_MAX; room > 0; room--) {
    const row = players.oldest;
    if (row === undefined || (row.senders === digest && row.renewsAtMs > nowMs)) break;
    const { player, copies, forgetsAtMs } = row;
    const isHere = visitors.players.has(player);
    players.updateLast(player, {
      ...(row.senders === digest ? {} : { copies: copies.filter(({ sender }) => names.includes(sender)) }),
      senders: digest,
      renewsAtMs: later(nowMs, RENEW_MS),
      // A player who was leaving when a publish brought mirrors gets no `left` here.
      forgetsAtMs: isHere ? null : (forgetsAtMs ?? nowMs + KEPT_MS),
    });
    // A player who has left is renewed too, because their `joined` won't wait for new rows.
    if (row.senders === digest && sparesFarLogs(row.renewsAtMs, context)) near.push(player);
    else asks.put({ player, atMs: nowMs });
  }
  return near;
}

/** A player's first renewal in each period goes to all senders. Each log's periods begin at another time. */
function sparesFarLogs(renewsAtMs: number, { here, nowMs }: EntryContext): boolean {
  const periodOf = (ms: number): number => Math.floor((ms + here.number * RENEW_MS) / FAR_RENEW_MS);
  return here.realm !== undefined && periodOf(renewsAtMs - RENEW_MS - ASK_AGAIN_MS) === periodOf(nowMs);
}

function askSenders(state: Copies, { names, owned }: Senders, context: EntryContext): void {
  const { players, asks } = state;
  const { nowMs } = context;
  if (((asks.least('atMs') as number | undefined) ?? Infinity) > nowMs) return;
  const asked = asks.inOrder('atMs', { below: nowMs + 1, max: MIRRORED_PLAYERS_MAX }).map(({ player }) => player);
  const unsent = names.flatMap((sender) => {
    const routes = owned.includes(sender) ? routesOf(context) : undefined;
    const byLog = Map.groupBy(asked, (player) => routes?.logOf(player) ?? context.here.homeOf(sender));
    return [...byLog].flatMap(([to, some]) =>
      to !== undefined && ask(state, { sender, to }, some, context) ? [] : some,
    );
  });
  for (const player of asked) {
    const waits = players.get(player)?.forgetsAtMs === null && !state.hasAll(player);
    if (!waits && !unsent.includes(player)) asks.delete(player);
    else asks.update(player, { atMs: later(nowMs, ASK_AGAIN_MS) });
  }
}

/** Returns `false` if the outbox to the sender's log has no room. */
function ask(
  state: Copies,
  { sender, to }: { readonly sender: string; readonly to: number },
  asked: readonly number[],
  context: EntryContext,
): boolean {
  const { here, emit } = context;
  if (!hasSpareRoom(context, to)) return false;
  let version = 0;
  const players = asked.map((player) => {
    const copy = state.copyOf(player, sender);
    version = Math.max(version, copy?.version ?? 0);
    return {
      player,
      digest: copy === undefined ? UNKNOWN_DIGEST : digestOf(copy),
      isWanted: state.players.has(player),
    };
  });
  return emit(watchEvent(sender), { region: here.number, version, players }, { to, keep: 'always' });
}

/** Rounds the time up, so that many players share one event. */
function later(nowMs: number, ms: number): number {
  return Math.ceil((nowMs + ms) / ASK_AGAIN_MS) * ASK_AGAIN_MS;
}
