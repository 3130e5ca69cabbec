// Replays the entries that a restore takes back, and finds out what other logs know of them.
//
// `restoring.ts` calls it once it has found a state. If an entry throws or hangs, the replay starts again with a new
// machine. It then goes from that entry to the next checkpoint, as it does where entries are missing.
import { systemClock } from '../../adapters/node/clock.ts';
import { endsWithin } from '../../adapters/node/processes/time-limit.ts';
import { replayFrom, type ReplayStep } from '../../runtime/copy-restore.ts';
import type { ReadDisk } from '../../runtime/ports.ts';
import type { RegionName } from '../../runtime/stored-log.ts';
import type { VersionedMachine } from '../../world/group-machine.ts';
import { ExchangeWatch } from './later-exchanges.ts';
import { LateArrivals } from './later-moves.ts';
import { LaterRenames } from './later-renames.ts';
import { failedEntry, missingEntries, type RestoreRisk } from './restore-risks.ts';
import { TiedRows } from './tied-rows.ts';

/** An entry that takes this long counts as hanging. Loading a checkpoint of a million entities takes a few seconds. */
const ENTRY_MS_MAX = 20_000;
/** Each time limit starts a thread, so one limit covers this much work. */
const SLICE_MS = 200;

export interface HistoryOptions {
  readonly copies: readonly ReadDisk[];
  /** The restored position, and the log's last one. */
  readonly sequence: number;
  readonly end: number;
  readonly create: () => VersionedMachine;
  readonly isStockFeature: (name: string) => boolean;
  readonly entryMsMax?: number | undefined;
}

export interface Replayed {
  /** It has the newest state that can be reached. */
  readonly newest: VersionedMachine;
  readonly exchanges: ExchangeWatch;
  readonly rows: TiedRows;
  readonly renames: LaterRenames;
  readonly arrivals: LateArrivals;
}

export interface LaterHistory {
  /** It's `undefined` if no replay came to an end. */
  readonly replayed: Replayed | undefined;
  readonly unread: readonly RestoreRisk[];
}

type Attempt = LaterHistory | { readonly failedAt: number; readonly how: string };

export function laterHistory(region: RegionName, options: HistoryOptions): LaterHistory {
  const failures = new Map<number, string>();
  for (;;) {
    const attempt = replayWithout(failures, region, options);
    if (!('failedAt' in attempt)) return attempt;
    // The checkpoint behind that entry has failed, too.
    if (failures.has(attempt.failedAt))
      return { replayed: undefined, unread: [failedEntry(options.sequence + 1, options.end, attempt.how)] };
    failures.set(attempt.failedAt, attempt.how);
  }
}

function replayWithout(failures: ReadonlyMap<number, string>, region: RegionName, options: HistoryOptions): Attempt {
  const { copies, sequence, isStockFeature, entryMsMax = ENTRY_MS_MAX } = options;
  const newest = options.create();
  const exchanges = new ExchangeWatch({ number: region.number, parts: newest.parts, isStockFeature });
  const [rows, renames, unread] = [new TiedRows(), new LaterRenames(), new Array<RestoreRisk>()];
  const arrivals = new LateArrivals();
  let [at, isOver] = [sequence, false];
  const isLeftOut = (index: number): boolean => failures.has((at = index));
  const steps = replayFrom(region, { copies, machine: newest.machine, isLeftOut }, sequence);
  let [hasBegun, formerEnd]: [boolean, number | undefined] = [false, undefined];
  const passFormer = (): void => {
    const gap: ReplayStep = { kind: 'gap', index: formerEnd ?? sequence };
    rows.endEntry(exchanges.see(gap), newest.parts(), renames.see(newest));
    arrivals.see(gap.index, newest.parts());
    unread.push(failedEntry(sequence + 1, gap.index, 'needs the engine of an earlier release'));
    formerEnd = undefined;
  };
  const advance = (): void => {
    const next: IteratorResult<ReplayStep> = steps.next();
    if (next.done === true && formerEnd !== undefined) passFormer();
    if (next.done === true) return void (isOver = true);
    const [step, how] = [next.value, failures.get(at)];
    // A former engine shows no entry's work, so its entries count as unread.
    if (newest.former() !== undefined && hasBegun) return void (formerEnd = step.index);
    hasBegun = true;
    if (formerEnd !== undefined) passFormer();
    rows.endEntry(exchanges.see(step), newest.parts(), renames.see(newest));
    arrivals.see(step.index, newest.parts());
    if (step.kind !== 'gap') return;
    unread.push(how === undefined ? missingEntries(at, step.index) : failedEntry(at, step.index, how));
  };
  const slice = (): void => {
    const untilMs = systemClock.monotonicMs() + SLICE_MS;
    do advance();
    while (!isOver && systemClock.monotonicMs() < untilMs);
  };
  // The first step repeats what has found the restored state, so it needs no limit.
  advance();
  try {
    while (!isOver) if (!endsWithin(entryMsMax + SLICE_MS, slice)) return { failedAt: at, how: 'hangs' };
  } catch (cause) {
    if (isFileGone(cause)) throw cause;
    return { failedAt: at, how: `throws (${cause instanceof Error ? cause.message : String(cause)})` };
  }
  return { replayed: { newest, exchanges, rows, renames, arrivals }, unread };
}

/** A running node may delete an obsolete file at any moment. */
export function isFileGone(cause: unknown): boolean {
  return cause instanceof Error && 'code' in cause && cause.code === 'ENOENT';
}
