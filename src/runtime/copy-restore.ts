// Going back to an earlier state of a region, out of what its copies have on their disks.
//
// `host/checkpoints/restoring` does it while no node runs. The state of a checkpoint of the region's log, and of the
// entries that journals still hold behind it, is put back as the newest one: the log goes on, so that no
// place in it is ever given twice, and whoever remembers a place remembers something that was.
import { ForeignDataError, understood } from '../base/errors.ts';
import type { Mark } from '../protocols/primary/messages.ts';
import type { Entry } from '../protocols/raft/messages.ts';
import type { StateMachine } from '../protocols/state-machine.ts';
import { Checkpoints, readCheckpoint } from './checkpoints.ts';
import {
  COPY_CHECKPOINTS_KEPT,
  COPY_SEGMENT_BYTES,
  stateHead,
  stateWithoutHead,
  toJournalMark,
} from './copy-journal.ts';
import { Journal } from './journal.ts';
import type { Disk, ReadDisk } from './ports.ts';
import {
  type LogPlace,
  placesIn,
  type RegionName,
  type StoredCopy,
  storedCopy,
  type StoredLog,
  storedLog,
} from './stored-log.ts';

/** The newest state that is not after this place of the log, or this moment of its time (Unix ms). */
export type RestoreTarget =
  | { readonly kind: 'sequence'; readonly sequence: number }
  | { readonly kind: 'time'; readonly ms: number };

export interface FindStateOptions {
  readonly copies: readonly ReadDisk[];
  readonly target: RestoreTarget;
  readonly machine: StateMachine;
  /** Where the log went on after its last restore. */
  readonly restoredAt?: number | undefined;
  /** Runs once the machine has the wanted state, and may change that state. */
  readonly amend?: ((places: RestorePlaces) => void) | undefined;
  /** What a region that goes back must do, as part of the entry at which its log goes on. */
  readonly afterwards: readonly Uint8Array[];
  /** Where the log would go on by what copies elsewhere hold: not before it. */
  readonly beyond?: LogEnd | undefined;
}

export interface RestorePlaces {
  readonly reached: LogPlace;
  /** The last entry that these copies have. */
  readonly end: LogPlace;
  readonly goesOnAt: number;
}

export type LogEnd = Pick<Mark, 'epoch' | 'sequence' | 'timeMs'>;

export type Restorable =
  | {
      readonly kind: 'found';
      /** Which place the state is of. */
      readonly sequence: number;
      readonly timeMs: number;
      readonly state: Uint8Array;
      /** What the machine replied to each of the commands that followed. */
      readonly replies: readonly Uint8Array[];
      /** Where the log goes on with it. */
      readonly mark: Mark;
      /** Of the newest entry that these copies have: whoever lacks a later one may have what was never everybody's. */
      readonly newestEpoch: number;
    }
  /** `isBinding`: the refusal also holds for copies on other machines, which may know less. */
  | { readonly kind: 'refused'; readonly sentence: string; readonly isBinding?: true };

/** `machine` is new, of the region's own features; afterwards it holds what was found. */
export function findState(region: RegionName, options: FindStateOptions): Restorable {
  try {
    return findInLog(region, options);
  } catch (cause) {
    if (!(cause instanceof ForeignDataError)) throw cause;
    return refused(`${cause.message}: move it out of the folder.`);
  }
}

function findInLog(region: RegionName, { target, machine, ...o }: FindStateOptions): Restorable {
  const copies = o.copies.map((disk) => storedCopy(disk, region));
  const log = storedLog(copies, region);
  if (log === undefined) return refused(`The copies of ${region.name} hold nothing.`);
  if (isBehind(target, log.end)) {
    const ends = `The log of ${region.name} ends at entry ${log.end.index}, and nothing of it is later`;
    return refused(`${ends}: name that entry to put its newest state into all copies.`);
  }
  const isWanted = ({ index, timeMs }: LogPlace): boolean =>
    target.kind === 'sequence' ? index <= target.sequence : timeMs <= target.ms;
  const reached = replay(region, log, machine, isWanted);
  if (reached === undefined) return refused(nothing(region, log, o.restoredAt));
  const mark = nextMark(copies, o.beyond);
  const { index: sequence, timeMs } = reached;
  o.amend?.({ reached, end: log.end, goesOnAt: mark.sequence });
  const place = { index: mark.sequence, timeMs: mark.timeMs };
  const replies = o.afterwards.map((command) => machine.apply({ ...place, command }).reply);
  return { kind: 'found', sequence, timeMs, state: machine.snapshot(), replies, mark, newestEpoch: log.end.term };
}

/** Returns the last entry that these copies have, and where their log would go on. It's `undefined` if they're empty. */
export function endOfCopies(
  region: RegionName,
  disks: readonly ReadDisk[],
): { readonly last: LogPlace; readonly end: LogEnd } | undefined {
  const copies = disks.map((disk) => storedCopy(disk, region));
  const { epoch, sequence, timeMs } = nextMark(copies);
  const log = storedLog(copies, region);
  return log && { last: log.end, end: { epoch, sequence, timeMs } };
}

/** Gives a new machine the newest state of these copies. Throws `ForeignDataError` for files of another program. */
export function loadNewest(region: RegionName, disks: readonly ReadDisk[], machine: StateMachine): void {
  const copies = disks.map((disk) => storedCopy(disk, region));
  const log = storedLog(copies, region);
  if (log !== undefined) replay(region, log, machine, () => true);
}

/** Says how a machine has reached `index`. After a `gap`, it has skipped entries up to a checkpoint, or the log's end. */
export type ReplayStep =
  | { readonly kind: 'start' | 'gap'; readonly index: number }
  | { readonly kind: 'entry'; readonly index: number; readonly command: Uint8Array };

export interface ReplayOptions extends Pick<FindStateOptions, 'copies' | 'machine'> {
  /** The replay asks before each position, and treats an entry that is left out as missing. */
  readonly isLeftOut: (index: number) => boolean;
}

/** Takes a new machine to a position that `findState` has found, and from there step by step to the log's end. */
export function* replayFrom(
  region: RegionName,
  { copies, machine, isLeftOut }: ReplayOptions,
  sequence: number,
): Generator<ReplayStep> {
  const stored = copies.map((disk) => storedCopy(disk, region));
  const log = storedLog(stored, region);
  if (log === undefined) return;
  const jumpTo = (wanted: number): number => replay(region, log, machine, ({ index }) => index <= wanted)?.index ?? 0;
  let reached = jumpTo(sequence);
  yield { kind: 'start', index: reached };
  while (reached < log.end.index) {
    const index = reached + 1;
    const entry = isLeftOut(index) ? undefined : log.entries.get(index);
    if (entry === undefined) {
      const next = log.checkpoints.find(({ mark }) => mark.index >= index);
      reached = next === undefined ? log.end.index : jumpTo(next.mark.index);
      yield { kind: 'gap', index: reached };
      continue;
    }
    reached = index;
    if (entry.kind !== 'command') continue;
    machine.apply({ index, timeMs: entry.timeMs, command: entry.data });
    yield { kind: 'entry', index, command: entry.data };
  }
}

/** Returns the last wanted place that the machine has reached, if there is one. */
function replay(
  { world }: RegionName,
  log: StoredLog,
  machine: StateMachine,
  isWanted: (place: LogPlace) => boolean,
): LogPlace | undefined {
  const base = log.checkpoints.filter(({ mark }) => isWanted(mark)).at(-1);
  const entries = following(log, base?.mark.index ?? 0, isWanted);
  if (base !== undefined) {
    const { state } = readCheckpoint(base.disk, base.name, world);
    understood(base.name, () => machine.restore(stateWithoutHead(state)));
  }
  for (const { index, timeMs, kind, data } of entries) {
    if (kind === 'command') machine.apply({ index, timeMs, command: data });
  }
  return entries.at(-1) ?? base?.mark;
}

/** Writes a copy that has nothing but this state into an empty folder; durable when this returns. */
export function writeRestored(
  disk: Disk,
  { number, name, world }: RegionName,
  { mark, state }: Extract<Restorable, { kind: 'found' }>,
): void {
  const head = stateHead(mark.runs);
  const bytes = new Uint8Array(head.length + state.length);
  bytes.set(head);
  bytes.set(state, head.length);
  const checkpoints = new Checkpoints(disk, { keep: COPY_CHECKPOINTS_KEPT, world });
  checkpoints.save(name, { ...toJournalMark(mark), state: bytes });
  const { journal } = Journal.open(disk, { segmentBytes: COPY_SEGMENT_BYTES });
  const hardState = { term: mark.epoch, votedFor: undefined };
  journal.stage(number, { hardState, reset: toJournalMark(mark), healUntil: 0, entries: [] });
  journal.flush(() => journal.close());
}

function isBehind(target: RestoreTarget, end: LogPlace): boolean {
  return target.kind === 'sequence' ? target.sequence > end.index : target.ms > end.timeMs;
}

/** The entries behind that one, without a gap. */
function following({ entries }: StoredLog, index: number, isWanted: (place: LogPlace) => boolean): readonly Entry[] {
  const found: Entry[] = [];
  for (let next = index + 1; ; next++) {
    const entry = entries.get(next);
    if (entry === undefined || !isWanted(entry)) return found;
    found.push(entry);
  }
}

/**
 * Behind everything that any copy has, in the highest epoch that any has promised: its primary goes on
 * with it. Of the log before it nothing is said, so that a copy which missed the restore is sent the state.
 */
function nextMark(copies: readonly StoredCopy[], beyond: LogEnd = { epoch: 1, sequence: 1, timeMs: 1 }): Mark {
  let [epoch, last, timeMs] = [beyond.epoch, beyond.sequence - 1, beyond.timeMs - 1];
  for (const copy of copies) {
    epoch = Math.max(epoch, copy.recovered?.hardState.term ?? 0);
    for (const place of placesIn(copy)) {
      epoch = Math.max(epoch, place.term);
      last = Math.max(last, place.index);
      timeMs = Math.max(timeMs, place.timeMs);
    }
  }
  const sequence = last + 1;
  // Events are numbered by the log's time: those of the new past come after all of the old.
  timeMs += 1;
  return { epoch, sequence, timeMs, digest: 0, runs: [{ epoch, first: sequence }] };
}

function nothing({ name }: RegionName, { checkpoints, end }: StoredLog, restoredAt: number | undefined): string {
  const [oldest] = checkpoints;
  const why =
    oldest === undefined
      ? `there is no whole checkpoint of its log, which ends at entry ${end.index}`
      : `the oldest checkpoint is of entry ${oldest.mark.index}`;
  const sentence = `Nothing of ${name} is that old: ${why}.`;
  if (restoredAt === undefined) return sentence;
  return (
    `An earlier restore ended all points before entry ${restoredAt}. ${sentence} ` +
    `Choose a point from \`bluemarble region checkpoints ${name}\`, or restore an older backup of the whole world.`
  );
}

function refused(sentence: string): Restorable {
  return { kind: 'refused', sentence };
}
