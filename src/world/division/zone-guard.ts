// Hands the guard of a zoned log to its tables, timers and turns, by way of the surroundings of each rule.
//
// `log-division.ts` attaches one holder to its surroundings, and fills it while the log has `$zones`.
import type { TileOwners } from '../../base/zone-tiles.ts';
import type { Surroundings } from '../core/feature.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import type { ZoneGuard, ZoneLink } from '../partitions/zoning.ts';
import { type Served, SERVICES } from '../core/engine-services.ts';

/** A timer that needed an absent player runs again after this time. A claim usually takes less. */
export const ABSENT_MS = 100;

/** The reply to a command that has asked another log. `feature` is the one that takes it. */
export interface LateReply {
  readonly feature: string;
  readonly player: number;
  readonly session: number;
  readonly number: number;
  readonly reply: Uint8Array;
}

/** Names a rule that runs for one row, player or map, and runs again if it lacked something. */
export interface RepeatedWork {
  readonly subject: string;
  readonly rule: string;
  /** While a timer waits, so do other rules that reach its rows or players. */
  readonly isTimer?: boolean;
}

/** `reruns.ts` implements these. */
export interface RerunHooks {
  /** Runs work that draws from the seed with this name, and that waits for timers. */
  seeded<Result>(name: string, run: () => Result): Result;
  /** Makes one try. `run` returns `false` if it has undone itself after `wasAbsent`. The next try then draws the same. */
  attempt(work: RepeatedWork, run: () => boolean): boolean;
  /** Yields the waiting timers, oldest first. One is ready if it has all that its last try lacked. */
  waitingTimers(): Iterable<RepeatedWork & { readonly isReady: boolean }>;
}

/** What `zone-log.ts` offers to the engine's features. */
export interface ZoneHooks {
  /** The log's `Zone`. Only `$zones` knows its type, which depends on all of the engine. */
  readonly zone: unknown;
  readonly owners: TileOwners;
  readonly link: ZoneLink;
  readonly reruns: RerunHooks;
  /** Of the tables that say which players and things are here. */
  readonly undoLog: UndoLog;
  /** Whether the rule under way will be undone. An exception is then no fault of its feature. */
  readonly isLacking: boolean;
  /** Stores the reply in the player's partition, which the rule under way then needs. */
  answerLate(late: LateReply): void;
}

export interface GuardHolder {
  readonly guard: ZoneGuard | undefined;
  readonly hooks?: ZoneHooks | undefined;
}

export interface ZonesService {
  readonly zones: GuardHolder;
}

/** Takes the context of a command, event, timer or query. Returns `undefined` in a log without `$zones`. */
export function zoneGuardOf(context: {
  readonly here?: (Surroundings & Served<ZonesService>) | undefined;
}): ZoneGuard | undefined {
  return context.here?.[SERVICES]?.zones?.guard;
}

/** Returns `undefined` in a log without `$zones`. */
export function zoneHooksOf(context: {
  readonly here?: (Surroundings & Served<ZonesService>) | undefined;
}): ZoneHooks | undefined {
  return context.here?.[SERVICES]?.zones?.hooks;
}

/** Makes one try of the work, as `RerunHooks.attempt` does. A log without `$zones` simply runs it. */
export function attempt(context: Parameters<typeof zoneHooksOf>[0], work: RepeatedWork, run: () => boolean): boolean {
  return zoneHooksOf(context)?.reruns.attempt(work, run) ?? run();
}

/** Returns the `subject` of work for one player. */
export function playerSubject(player: number): string {
  return `player ${player}`;
}
