// Checkpoints: whole states on disk, each in a file of its own, published at once or not at all.
//
// Groups and copies save one before they compact their journal, and look for the newest usable one at
// start. A file is: magic, format, world, mark, state, CRC-32C of all that; so that it can be summed up
// while the state is still being made.
// Invariants: older ones are removed only after a newer one is durable, so there always is one; names
// sort as places of the log do, by term and then index; what is known to be damaged does not count.
import { ByteReader, ByteWriter } from '../base/bytes.ts';
import { crc32c } from '../base/crc32c.ts';
import { CorruptionError, InvalidInputError, understood } from '../base/errors.ts';
import { readMark, writeMark } from '../protocols/raft/entry-codec.ts';
import type { Entry, HardState, Recovered, Snapshot, SnapshotMark } from '../protocols/raft/messages.ts';
import type { Disk, ReadDisk } from './ports.ts';
import { emptyRecovered, type Journal } from './journal.ts';
import { LostLogError } from './journal-recovery.ts';

/** "BMCP" as the file begins. */
const MAGIC = 0x50434d42;
const FORMAT = 3;
const CRC_BYTES = 4;
/** Of each group, unless it is told otherwise. Of those that are old, no more stay. */
export const CHECKPOINTS_KEPT = 2;
/** By the log's time, behind the newest: what was deleted since must not stay for ever. */
const KEPT_MS: number = 3 * 86_400_000;
/** What stands before the state, at most. */
const HEAD_BYTES_MAX = 16_384;
const WORLD_NAME_MAX = 256;
const CHECKPOINT_NAME = /^checkpoint-(.+)-[0-9a-f]{16}-[0-9a-f]{16}\.bin$/;

/** The options of `Checkpoints`. */
export interface CheckpointsOptions {
  /**
   * How many checkpoints of each group to keep. The default is 2. Beyond the newest two, a checkpoint is kept for three
   * days at most.
   */
  readonly keep?: number;
  /** The name of the world. Checkpoints of other worlds are refused. */
  readonly world?: string;
  /** Called for each damaged file that is skipped. The text names the file. */
  readonly damaged?: (text: string) => void;
  /** A draft is written only after this has resolved. Use it to sync files that only a replay could write again. */
  readonly beforePublish?: (group: string) => Promise<void>;
}

/** A file as an operator sees it. `foreign`: whole, and of another world or program. */
export interface CheckpointFile {
  readonly name: string;
  readonly bytes: number;
  readonly condition: 'whole' | 'damaged' | 'foreign';
  /** Of a whole one. */
  readonly mark: SnapshotMark | undefined;
  /** Of any other. */
  readonly fault: string | undefined;
}

/** A checkpoint that is being written. Add the parts of the state, then publish it. */
export interface CheckpointDraft {
  /** Appends a part of the state. Don't change the bytes afterwards. */
  add(part: Uint8Array): void;
  /** Writes the checkpoint in the background, and calls `published` when it's durable. */
  publishSoon(published: () => void): void;
}

/**
 * Stores checkpoints on a node's disk. A checkpoint is the saved state of a log, so a start needn't replay the whole
 * log.
 */
export class Checkpoints {
  readonly #disk: Disk;
  readonly #keep: number;
  readonly #world: string;
  readonly #damaged: (text: string) => void;
  readonly #beforePublish: CheckpointsOptions['beforePublish'];
  /** Names of files that were damaged when they were last read. */
  readonly #damagedNames = new Set<string>();
  /** By the name of a file: the log's time of its state. */
  readonly #times = new Map<string, number>();
  /** By group. */
  readonly #oldest = new Map<string, number | undefined>();

  constructor(disk: Disk, options: CheckpointsOptions = {}) {
    this.#disk = disk;
    this.#keep = options.keep ?? CHECKPOINTS_KEPT;
    this.#world = options.world ?? '';
    this.#damaged = options.damaged ?? (() => undefined);
    this.#beforePublish = options.beforePublish;
  }

  /**
   * Saves a checkpoint, which is durable when this returns. Then it deletes damaged checkpoints, and all but the newest
   * `keep`.
   */
  save(group: string, { state, ...mark }: Snapshot): void {
    const name = checkpointName(group, mark);
    const head = this.#head(mark);
    this.#disk.publish(name, [head, state, footer(sum(state, sum(head)))]);
    this.#published(group, mark);
  }

  /** Starts a checkpoint whose state arrives in parts. Unlike `save`, it doesn't block. */
  draft(group: string, mark: SnapshotMark): CheckpointDraft {
    const parts = [this.#head(mark)];
    let crc = sum(this.#head(mark));
    return {
      add(part) {
        parts.push(part);
        crc = sum(part, crc);
      },
      publishSoon: (published) => {
        const publish = (): void =>
          this.#disk.publishSoon(checkpointName(group, mark), [...parts, footer(crc)], () => {
            this.#published(group, mark);
            published();
          });
        if (this.#beforePublish === undefined) publish();
        else void this.#beforePublish(group).then(publish);
      },
    };
  }

  /**
   * Returns the newest undamaged checkpoint, or `undefined` if there is none at or after `from`. Throws
   * `ForeignDataError` if it belongs to another world or program.
   */
  usable(group: string, from: { readonly term: number; readonly index: number }): Snapshot | undefined {
    const damaged = (name: string, fault: string): void => {
      this.#damagedNames.add(name);
      this.#damaged(`${name} is damaged (${fault})`);
    };
    return newestCheckpoint(this.#disk, group, { from, world: this.#world, damaged });
  }

  /**
   * A file that nobody has read since the start counts as whole: reading ten large ones would hold up
   * everybody. Those from the newest whole one on were read, by `usable`, or written since.
   */
  #published(group: string, mark: SnapshotMark): void {
    this.#damagedNames.delete(checkpointName(group, mark));
    const names = namesOf(this.#disk, group);
    this.#times.set(checkpointName(group, mark), mark.timeMs);
    const whole = names.filter((name) => !this.#damagedNames.has(name)).slice(-this.#keep);
    const kept = whole.filter(
      (name, place) => place >= whole.length - CHECKPOINTS_KEPT || this.#timeOf(name) >= mark.timeMs - KEPT_MS,
    );
    for (const old of names) {
      if (kept.includes(old)) continue;
      this.#disk.remove(old);
      this.#damagedNames.delete(old);
      this.#times.delete(old);
    }
    this.#oldest.delete(group);
  }

  /** Deletes the checkpoints of all groups but these. */
  removeExcept(groups: readonly string[]): void {
    for (const name of this.#disk.names()) {
      const group = CHECKPOINT_NAME.exec(name)?.[1];
      if (group === undefined || groups.includes(group)) continue;
      this.#disk.remove(name);
      this.#damagedNames.delete(name);
      this.#times.delete(name);
      this.#oldest.delete(group);
    }
  }

  /** Returns the log's time of the group's oldest checkpoint in Unix milliseconds, or `undefined` if there is none. */
  oldestMs(group: string): number | undefined {
    if (!this.#oldest.has(group)) {
      const [oldest] = namesOf(this.#disk, group);
      this.#oldest.set(group, oldest === undefined ? undefined : this.#timeOf(oldest));
    }
    return this.#oldest.get(group);
  }

  /** A file that can't be read is as old as can be. */
  #timeOf(name: string): number {
    const known = this.#times.get(name) ?? headTimeOf(this.#disk.read(name, HEAD_BYTES_MAX));
    this.#times.set(name, known);
    return known;
  }

  #head(mark: SnapshotMark): Uint8Array {
    const head = new ByteWriter(64).u32(MAGIC).u8(FORMAT).text(this.#world);
    writeMark(head, mark);
    return head.finish();
  }
}

/** All checkpoints of a group, ascending by term and index, each read and summed up. */
export function listCheckpoints(disk: ReadDisk, group: string, world: string): readonly CheckpointFile[] {
  return namesOf(disk, group).map((name) => {
    const bytes = disk.read(name);
    const file = { name, bytes: bytes.length, mark: undefined };
    const fault = faultOf(bytes);
    if (fault !== undefined) return { ...file, condition: 'damaged', fault };
    try {
      const { state: _, ...mark } = decode(bytes, world);
      return { ...file, condition: 'whole', mark, fault: undefined };
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      return { ...file, condition: 'foreign', fault: cause.message };
    }
  });
}

/** The newest undamaged one that is not before `from`; throws `ForeignDataError` as `usable` does. */
export function newestCheckpoint(
  disk: ReadDisk,
  group: string,
  o: {
    readonly from: { readonly term: number; readonly index: number };
    readonly world: string;
    damaged?(name: string, fault: string): void;
  },
): Snapshot | undefined {
  for (const name of namesOf(disk, group).reverse()) {
    const bytes = disk.read(name);
    const fault = faultOf(bytes);
    if (fault !== undefined) {
      o.damaged?.(name, fault);
      continue;
    }
    const snapshot = understood(disk.path(name), () => decode(bytes, o.world));
    return name >= checkpointName(group, o.from) ? snapshot : undefined;
  }
  return undefined;
}

/** A whole checkpoint of this world; throws `CorruptionError` or `ForeignDataError` for any other file. */
export function readCheckpoint(disk: ReadDisk, name: string, world: string): Snapshot {
  const bytes = disk.read(name);
  const fault = faultOf(bytes);
  if (fault !== undefined) throw new CorruptionError(`${name} is damaged (${fault})`);
  return understood(disk.path(name), () => decode(bytes, world));
}

/** Of bytes whose checksum holds; throws `InvalidInputError` for what this program did not write. */
function decode(bytes: Uint8Array, world: string): Snapshot {
  const end = bytes.length - CRC_BYTES;
  const reader = new ByteReader(bytes, 0, end);
  if (reader.u32() !== MAGIC) throw new InvalidInputError('it is no checkpoint');
  const format = reader.u8();
  if (format !== FORMAT) {
    throw new InvalidInputError(`it has format ${format}, this program knows ${FORMAT}`);
  }
  const of = reader.text(WORLD_NAME_MAX);
  if (of !== world) {
    throw new InvalidInputError(`it is of the world "${of}", this one is "${world}"`);
  }
  const mark = readMark(reader);
  return { ...mark, state: bytes.subarray(reader.offset, end) };
}

function headTimeOf(bytes: Uint8Array): number {
  try {
    const reader = new ByteReader(bytes);
    if (reader.u32() !== MAGIC || reader.u8() !== FORMAT) return 0;
    reader.text(WORLD_NAME_MAX);
    return readMark(reader).timeMs;
  } catch (cause) {
    if (cause instanceof InvalidInputError) return 0;
    throw cause;
  }
}

/** Ascending by term and index. */
function namesOf(disk: ReadDisk, group: string): string[] {
  return disk
    .names()
    .filter((name) => CHECKPOINT_NAME.exec(name)?.[1] === group)
    .sort();
}

function sum(bytes: Uint8Array, seed: number = 0): number {
  return crc32c(bytes, 0, bytes.length, seed);
}

function footer(crc: number): Uint8Array {
  return new ByteWriter(CRC_BYTES).u32(crc).finish();
}

function checkpointName(group: string, { term, index }: { readonly term: number; readonly index: number }): string {
  const place = [term, index].map((number) => number.toString(16).padStart(16, '0'));
  return `checkpoint-${group}-${place.join('-')}.bin`;
}

function faultOf(bytes: Uint8Array): string | undefined {
  const end = bytes.length - CRC_BYTES;
  // Four zeros are the right checksum of nothing.
  if (end <= 0) return `it has ${bytes.length} bytes`;
  if (crc32c(bytes, 0, end) !== new ByteReader(bytes, end).u32()) return 'its checksum is wrong';
  return undefined;
}

// Where a group begins after a start: the newest good checkpoint, and the journal after it. The journal keeps everything
// since the checkpoint before the newest one, so one damaged checkpoint costs only replay. A checkpoint may also be ahead
// of the journal: the process died between receiving a snapshot and noting it. Source: pitfalls 40 to 45.

export interface StartingPoint {
  readonly recovered: Recovered;
  readonly snapshot: Snapshot | undefined;
}

/** Throws `CorruptionError` when what is stored does not give the state back, or `ForeignDataError`. */
export function startingPoint(
  group: { readonly number: number; readonly name: string },
  stored: {
    readonly journal: Journal;
    readonly checkpoints: Checkpoints;
    readonly recovered: ReadonlyMap<number, Recovered>;
  },
): StartingPoint {
  const found = stored.recovered.get(group.number) ?? emptyRecovered();
  const snapshot = stored.checkpoints.usable(group.name, found.snapshot);
  if (snapshot === undefined) {
    if (found.snapshot.index === 0) return { recovered: found, snapshot };
    throw new LostLogError(`group ${group.name} has no undamaged checkpoint at or after entry ${found.snapshot.index}`);
  }
  const { state: _, ...mark } = snapshot;
  const entries = following(found, mark);
  const hardState = upTo(found.hardState, mark);
  if (!holds(found, mark)) {
    // The journal does not reach the checkpoint: it must begin anew there before anything is appended.
    stored.journal.stage(group.number, { hardState, reset: mark, entries });
    stored.journal.flush(() => {});
  }
  const { healUntil = 0 } = found;
  return { recovered: { hardState, snapshot: mark, entries, healUntil }, snapshot };
}

/**
 * A received checkpoint may be durable before the term in which it came. Nobody was told of a vote in
 * such a term, since votes are told only when the journal has them: it is still free.
 */
function upTo(hardState: HardState, mark: SnapshotMark): HardState {
  return hardState.term >= mark.term ? hardState : { term: mark.term, votedFor: undefined };
}

/** The journal's entries after the checkpoint, if they are of the same log. */
export function following(found: Recovered, mark: SnapshotMark): readonly Entry[] {
  return holds(found, mark) ? found.entries.filter((entry) => entry.index > mark.index) : [];
}

function holds(found: Recovered, mark: SnapshotMark): boolean {
  if (found.snapshot.index === mark.index) return found.snapshot.term === mark.term;
  return found.entries.some((entry) => entry.index === mark.index && entry.term === mark.term);
}
