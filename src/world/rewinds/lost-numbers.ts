// Lets a log leave out the numbers that its lost entries may have given out.
//
// After a restore or an accepted loss, other logs, waiting staff calls and people's notes still have those numbers. So
// the leader appends the rewind's time before any other command, and `log-settings.ts` keeps it in the snapshot's head.
// Invariant: each new rewind raises that time, whatever its clock says. A repeated or outdated entry changes nothing.
import { InvalidInputError } from '../../base/errors.ts';
import { type CommandEnvelope, encodeCommand, OF_A_SERVICE } from '../../wire/calls/command.ts';
import { isRegionLog } from '../../wire/economy/journeys.ts';
import { boolean, encodeWith, integer, list, nothing, object, type Schema, text } from '../../wire/schema.ts';
import { eventStateIn } from '../core/events.ts';
import type { Surroundings } from '../core/feature.ts';
import { argsOf, mayCommand } from '../core/replies.ts';
import { isRevised } from '../core/revision.ts';
import type { RunningFeature } from '../core/running-features.ts';
import type { KnownRewind } from '../core/feature-versions.ts';
import { Ledger } from '../ledger/ledger.ts';
import { traitsOf } from '../core/stock-mark.ts';
import type { Shape } from '../../wire/calls/call-shape.ts';
import { type Served, SERVICES } from '../core/engine-services.ts';

export const REWOUND = '$rewound';
/** Time counts from 1 January 2026. At four numbers a second, they fit 31 bits until 2042. */
const FIRST_MS = 1_767_225_600_000;
const MS_A_NUMBER = 250;
/** A surviving member lacks fewer items than this. It also covers a clock that stands before 2026. */
export const MARGIN = 1_000_000;
/** A rewind whose clock is behind skips the numbers of at least this time. */
const DAY_MS = 86_400_000;
/** Its events skip only this time. A day's step could be lost itself, and the next rewind would then go below it. */
const SKIPPED_MS_MIN = 60_000;
/** No leader's topology is this many rewinds behind. */
const IDS_KEPT = 16;

/** A log keeps this about its rewinds. */
export interface RecordedRewinds {
  /** Numbers continue from this time. */
  readonly atMs: number;
  readonly ids: readonly string[];
}

export const NO_REWINDS: RecordedRewinds = { atMs: 0, ids: [] };

const rewindId = text(1, 64);
const time = integer(0, Number.MAX_SAFE_INTEGER);
export const recordedRewinds: Schema<RecordedRewinds> = object({ atMs: time, ids: list(rewindId, IDS_KEPT) });

/** Adds a new rewind. A clock that is behind still tells two restores of one backup apart, by its time of day. */
export function afterRewind(before: RecordedRewinds, { id, atMs }: KnownRewind): RecordedRewinds {
  const isBehind = atMs < before.atMs + MS_A_NUMBER;
  return { atMs: isBehind ? before.atMs + DAY_MS + (atMs % DAY_MS) : atMs, ids: [...before.ids, id].slice(-IDS_KEPT) };
}

export const rewindShape: Shape<KnownRewind, null, never> = {
  args: object({ id: rewindId, atMs: time, isLoss: boolean() }),
  value: nothing,
  refusals: [],
};

export interface RewindService {
  /** Returns the time of the log's last rewind. */
  readonly rewoundMs: () => number;
}

/** Returns how many numbers a feature must leave out. It's 0 in a world that has never gone back. */
export function lostNumbers(here: (Surroundings & Served<RewindService>) | undefined): number {
  return numbersLostAt(rewoundMsIn(here));
}

/** Returns the time of the log's last rewind, or 0. A home has ranges of its own, and skips within them. */
export function rewoundMsIn(here: (Surroundings & Served<RewindService>) | undefined): number {
  return (here?.shard ?? 0) > 0 ? 0 : (here?.[SERVICES]?.rewoundMs?.() ?? 0);
}

/** Returns a number that rises whenever this log may have lost entries, also in a home. */
export function eraOf(here: Surroundings & Served<RewindService>): number {
  return here[SERVICES]?.rewoundMs?.() ?? 0;
}

/** Returns the same for the time of a rewind, or for 0. */
export function numbersLostAt(atMs: number): number {
  return atMs === 0 ? 0 : MARGIN + Math.floor(Math.max(0, atMs - FIRST_MS) / MS_A_NUMBER);
}

/** Returns whether the log is a region whose rows skip the lost numbers. Other logs may still name the lost rows. */
export function skipsRowIds(here: Surroundings): boolean {
  return isRegionLog(here) && isRevised(here, 'skipped-ids');
}

/**
 * Makes a log's events skip the time from 2026 up to a rewind. Lost entries can't have run longer than since the rewind
 * before. So new numbers are above theirs, also if the log's time is ahead and repeats. Call it between two entries.
 */
export function skipLostEvents(parts: readonly RunningFeature[], atMs: number): void {
  const events = eventStateIn(parts);
  if (events === undefined) return;
  events.outboxes.skipTo(Math.max(Math.floor(atMs) - FIRST_MS, events.outboxes.skippedMs + SKIPPED_MS_MIN));
  events.undoLog.commit();
}

/** Returns whether a log needs to record rewinds. */
export function givesNumbers(parts: readonly RunningFeature[], here: Surroundings): boolean {
  if (isRevised(here, 'unused-keys') && eventStateIn(parts) !== undefined) return true;
  const skips = ({ feature, state }: RunningFeature): boolean =>
    state instanceof Ledger || 'sagas' in feature || traitsOf(feature).skipsLostNumbers === true;
  return (here.shard ?? 0) === 0 && parts.some(skips);
}

/** Returns the command that records a rewind. */
export function rewindCommand(rewind: KnownRewind): Uint8Array {
  return encodeCommand({ ...OF_A_SERVICE, call: REWOUND, args: encodeWith(rewindShape.args, rewind) });
}

/** Returns the rewind in such a command, unless the command is invalid. */
export function rewindIn(envelope: CommandEnvelope): KnownRewind | undefined {
  const rewind = argsOf(rewindShape.args, envelope.args);
  return rewind instanceof InvalidInputError || !mayCommand('service', envelope) ? undefined : rewind;
}
