// Tracks which players stand in a region, so that regional features learn when a player joins or leaves.
//
// `world()` adds it to every region. The primary compares its space with this table, and reports the difference
// (`services/space/arrivals.ts`). A feature that hears of players lists this one in its `needs`.
// 1. For each player, a feature gets `joined` and `left` in turn, each once.
// 2. A player who is back within `RETURN_MS` never left.
// 3. A feature can delay its `joined`. The primary reports the player again once the feature is ready.
// 4. The economy learns each player's latest state, however long it was unreachable.
// 5. In a region with zones, a player's rows belong to their slot. So `joined` and `left` don't notice an edge.
// 6. If a handler meets an unpaid row, it runs again later, and so do those of the later features.
import { done, rejected } from '../../base/errors.ts';
import { firstOf } from '../../base/slices.ts';
import {
  REGION_VISITS,
  REPORTED_MAX,
  reportVisits,
  ROWS_ABSENT,
  type VisitChanges,
  visitsChanged,
  WHEREABOUTS,
  zoneVisitsChanged,
} from '../../wire/accounts/region-visits.ts';
import { integer, list, nullable, text } from '../../wire/schema.ts';
import { JOINED, LEFT } from '../../wire/accounts/visit-calls.ts';
import { command, type EntryContext, type Feature } from '../core/feature.ts';
import { isIdle, vouched } from '../core/idle-promise.ts';
import { runningFeaturesOf } from '../core/log-features.ts';
import { nestedContextOf } from '../core/nested-context.ts';
import type { RunningFeature } from '../core/running-features.ts';
import { hasSpareRoom, NO_ROOM_MS } from './spare-room.ts';
import { createTable, ofTables } from '../tables/of-tables.ts';
import type { Table } from '../tables/table.ts';
import { UndoLog } from '../tables/undo-log.ts';
import { callHandler, type HandlerEnd } from '../core/visit-handler.ts';
import { playerTable, TableZoning } from '../partitions/table-zoning.ts';
import { ABSENT_MS, attempt, zoneGuardOf, playerSubject } from '../division/zone-guard.ts';
import { realmsIn } from '../realms/realms-feature.ts';

/** A player may be missing for this long before they count as gone. */
export const RETURN_MS = 5_000;
/** A primary compares this often. A newcomer's command doesn't wait for that. */
export const COMPARE_MS = 200;
/** An entry makes at most this many calls of `joined`, and as many of `left`. It has 256 call numbers for both. */
const CALLS_PER_ENTRY_MAX = 120;
/** No log has more features. */
const HEARERS_MAX = 256;

const count = integer(0, Number.MAX_SAFE_INTEGER);

const playersPlan = {
  name: 'visitors',
  // `told` names the features that have had `joined`. `leavesAtMs` is set while the player is missing.
  columns: { player: count, told: list(text(1, 64), HEARERS_MAX), leavesAtMs: nullable(count) },
  key: 'player',
  timer: { column: 'leavesAtMs', of: 'player', isInRow: true },
  told: [],
  isFrozen: false,
} as const;
/** The economy has yet to hear of these players. */
const unsentPlan = {
  name: 'unsent',
  columns: { player: count, atMs: count },
  key: 'player',
  timer: { column: 'atMs', of: 'player', isInRow: true },
  told: [],
  isFrozen: false,
} as const;

function create() {
  const undoLog = new UndoLog();
  const players = createTable(playersPlan, undoLog);
  const unsent = createTable(unsentPlan, undoLog);
  return { undoLog, tables: [players, unsent] as readonly unknown[] as readonly Table[], players, unsent };
}
export type Visitors = ReturnType<typeof create>;

/** The state of a feature that may not be ready for a player yet. */
export interface Waiting {
  /** While this returns `true`, the feature gets neither `joined` nor the player's calls. */
  readonly waitsFor: ((player: number) => boolean) | undefined;
}

/** The state of a feature that may send an entering player to another zone. */
interface Sending {
  sendsOn(player: number, context: EntryContext): boolean;
  /** Whether an earlier entry has sent the player on. They stand here until the primary's next tick. */
  hasSentOn(player: number, context: EntryContext): boolean;
}

type Named = Pick<Feature, 'name' | 'formerly'>;

export const regionVisits: Feature<Visitors> = vouched<Feature<Visitors>>({
  ...ofTables<Visitors>(create),
  name: REGION_VISITS,
  promise: 'regional',
  version: 1,
  needs: [],
  zoning: new TableZoning([playersPlan, unsentPlan].map((plan) => playerTable(`${REGION_VISITS}.${plan.name}`, plan))),
  commands: {
    report: command('service', reportVisits.shape, (state: Visitors, changes, context) => {
      const hearers = hearersIn(runningFeaturesOf(context));
      // The primary reports the rest again.
      let [room, absent] = [playersPerEntry(hearers), 0];
      for (const { player, isHere } of changes) {
        if (room === 0) break;
        if (!isHere) miss(state, player, context);
        // After a report that is done, the primary would report this player again at once.
        const isAway = isHere && isSent('hasSentOn', player, hearers, context);
        const end = isAway
          ? 'absent'
          : isHere
            ? endOf(JOINED, player, context, () => arrive(state, player, hearers, context))
            : 'done';
        if (end !== 'done') absent += 1;
        if (end !== 'absent') room -= 1;
      }
      sendNews(state, context);
      return absent > 0 && absent === changes.length ? rejected(ROWS_ABSENT) : done(null);
    }),
  },
  queries: {},
  events: [],
  tables: ({ tables }) => tables,
  // oxlint-disable-next-line eslint/max-params -- logs hand the context to those that name it
  advance(state, nowMs, _tell, _here, context) {
    if (context === undefined) return;
    if ((state.players.dueMs ?? Infinity) <= nowMs) letGo(state, context);
    if ((state.unsent.dueMs ?? Infinity) <= nowMs) sendNews(state, context);
  },
  [isIdle]: () => true,
});

/** Whether the feature has had `joined` for this player, and no `left` since. */
export function hasJoined({ players }: Visitors, player: number, feature: Named): boolean {
  return isAmong(players.get(player)?.told ?? [], feature);
}

/** `state` belongs to a feature that hears of players. */
export function isWaiting(state: unknown, player: number): boolean {
  return (state as Partial<Waiting>).waitsFor?.(player) === true;
}

/** Whether players' commands of this feature wait until they have joined its region. */
export function waitsForJoin({ needs, commands }: Feature): boolean {
  return needs.includes(REGION_VISITS) && Object.hasOwn(commands, JOINED);
}

/** Returns the state of this feature, or `undefined` in a log that lacks it. */
export function visitorsIn(parts: readonly RunningFeature[]): Visitors | undefined {
  return parts.find(({ feature }) => feature.name === REGION_VISITS)?.state as Visitors | undefined;
}

/** The players who stand in a region, as its primary sees them. */
export interface Standing {
  readonly players: Iterable<number>;
  has(player: number): boolean;
  /** It's `false` while gateways still bring their players to a new primary. Nobody counts as missing until then. */
  readonly isComplete: boolean;
}

/** Returns the next report for the log with these features. It's empty if the log knows all there is. */
export function changesToReport(parts: readonly RunningFeature[], standing: Standing): VisitChanges {
  const known = visitorsIn(parts)?.players;
  if (known === undefined) return [];
  const hearers = hearersIn(parts);
  const changes: { player: number; isHere: boolean }[] = [];
  for (const player of standing.players) {
    const row = known.get(player);
    if (row?.leavesAtMs === null && hearers.every((part) => !isOwed(part, row))) continue;
    if (changes.push({ player, isHere: true }) === REPORTED_MAX) return changes;
  }
  for (const { player, leavesAtMs } of standing.isComplete ? known : []) {
    if (leavesAtMs !== null || standing.has(player)) continue;
    if (changes.push({ player, isHere: false }) === REPORTED_MAX) break;
  }
  return changes;
}

function isOwed(
  { feature, state }: RunningFeature,
  { player, told }: { player: number; told: readonly string[] },
): boolean {
  return !told.includes(feature.name) && !isWaiting(state, player);
}

function hearersIn(parts: readonly RunningFeature[]): readonly RunningFeature[] {
  return parts.filter(({ feature }) => feature.needs.includes(REGION_VISITS));
}

function playersPerEntry(hearers: readonly RunningFeature[]): number {
  return Math.max(1, Math.floor(CALLS_PER_ENTRY_MAX / Math.max(1, hearers.length)));
}

function isAmong(told: readonly string[], { name, formerly }: Named): boolean {
  return told.includes(name) || (formerly !== undefined && told.includes(formerly));
}

/**
 * Runs `work` for a player. Returns `false`, and leaves nothing of it, if another zone has rows that it needs. The log
 * then fetches them.
 */
export function withPlayer(rule: string, player: number, context: EntryContext, work: () => boolean): boolean {
  const guard = zoneGuardOf(context);
  if (guard === undefined) return work();
  guard.touches(player);
  if (guard.wasAbsent()) return false;
  // A handler may need other players too, and the log must fetch them together with this one.
  guard.touches(player);
  return attempt(context, { subject: playerSubject(player), rule }, () => {
    const takeBack = nestedContextOf(context).mark();
    if (work()) return true;
    takeBack();
    return false;
  });
}

function endOf(rule: string, player: number, context: EntryContext, work: () => HandlerEnd): HandlerEnd {
  let end: HandlerEnd = 'absent';
  return withPlayer(rule, player, context, () => (end = work()) !== 'absent') ? end : 'absent';
}

/** A feature that was published while the player stood here gets its `joined` now, too. */
function arrive(
  { players, unsent }: Visitors,
  player: number,
  hearers: readonly RunningFeature[],
  context: EntryContext,
): HandlerEnd {
  const known = players.get(player);
  if (known === undefined && isSent('sendsOn', player, hearers, context)) return 'done';
  if (known?.leavesAtMs !== null) unsent.put({ player, atMs: context.nowMs });
  const ready = hearers.filter(
    ({ feature, state }) => isAmong(known?.told ?? [], feature) || !isWaiting(state, player),
  );
  const untold = ready.filter(({ feature }) => !isAmong(known?.told ?? [], feature));
  players.put({ player, told: namesOf(ready), leavesAtMs: null });
  const { end, rest } = notify(untold, JOINED, player, context);
  if (end === 'unpaid') players.update(player, { told: namesOf(ready.filter((each) => !rest.includes(each))) });
  return end;
}

/** Such a player joins in the log that they go to, so `joined` finds the things around them. */
function isSent(
  how: keyof Sending,
  player: number,
  hearers: readonly RunningFeature[],
  context: EntryContext,
): boolean {
  if (zoneGuardOf(context) === undefined) return false;
  return hearers.some(({ state }) => (state as Partial<Sending>)[how]?.(player, context) === true);
}

function miss({ players, unsent }: Visitors, player: number, context: EntryContext): void {
  const { nowMs } = context;
  if (players.get(player)?.leavesAtMs !== null) return;
  players.update(player, { leavesAtMs: nowMs + RETURN_MS });
  // The player may stand in another zone, which soon fetches this row. So the economy hears nothing until `left`.
  if (zoneGuardOf(context) === undefined) unsent.put({ player, atMs: nowMs });
}

/** Calls `left` for as many overdue players as one entry allows. */
function letGo({ players, unsent }: Visitors, context: EntryContext): void {
  const { nowMs } = context;
  const hearers = hearersIn(runningFeaturesOf(context));
  for (let room = playersPerEntry(hearers); room > 0; room--) {
    const row = players.first('leavesAtMs');
    if (row === undefined || (row.leavesAtMs ?? Infinity) > nowMs) return;
    const { player, told } = row;
    const leave = (): boolean => {
      players.delete(player);
      if (zoneGuardOf(context) !== undefined) unsent.put({ player, atMs: nowMs });
      const { end, rest } = notify(
        hearers.filter(({ feature }) => isAmong(told, feature)),
        LEFT,
        player,
        context,
      );
      if (end === 'unpaid') players.put({ player, told: namesOf(rest), leavesAtMs: nowMs + COMPARE_MS });
      return end !== 'absent';
    };
    if (!withPlayer(LEFT, player, context, leave)) players.update(player, { leavesAtMs: nowMs + ABSENT_MS });
  }
}

/** Stops at the first handler that doesn't end as `done`. `rest` begins with its feature. */
function notify(
  hearers: readonly RunningFeature[],
  call: string,
  player: number,
  context: EntryContext,
): { readonly end: HandlerEnd; readonly rest: readonly RunningFeature[] } {
  for (const [at, { feature }] of hearers.entries()) {
    if (!Object.hasOwn(feature.commands, call)) continue;
    const end = callHandler(nestedContextOf(context), `${feature.name}.${call}`, player, zoneGuardOf(context));
    if (end !== 'done') return { end, rest: hearers.slice(at) };
  }
  return { end: 'done', rest: [] };
}

function namesOf(hearers: readonly RunningFeature[]): readonly string[] {
  return hearers.map(({ feature }) => feature.name);
}

/** Sends one event to the economy. If the outbox has no room, the players wait in `unsent`. */
function sendNews({ players, unsent }: Visitors, context: EntryContext): void {
  const { here, nowMs, emit } = context;
  const to = here.homeOf(WHEREABOUTS);
  if (unsent.size === 0) return;
  // With realms, a player's home says where they are.
  if (realmsIn(here).length > 0) {
    for (const { player } of [...firstOf(unsent, REPORTED_MAX)]) unsent.delete(player);
    return;
  }
  if (to === undefined || !hasSpareRoom(context, to)) {
    for (const { player, atMs } of [...unsent]) if (atMs <= nowMs) unsent.update(player, { atMs: nowMs + NO_ROOM_MS });
    return;
  }
  const changes = Array.from(firstOf(unsent, REPORTED_MAX), ({ player }) => ({
    player,
    isHere: players.get(player)?.leavesAtMs === null,
  }));
  const [news, how] = [{ atMs: nowMs, changes }, { to, keep: 'always' } as const];
  if (zoneGuardOf(context) === undefined) emit(visitsChanged, news, how);
  else emit(zoneVisitsChanged, { ...news, region: here.zoneOf ?? here.number }, how);
  for (const { player } of changes) unsent.delete(player);
}
