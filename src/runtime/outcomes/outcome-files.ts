// The files in which a node records the outcome checksums of one log, so that it can check its next replay.
//
// `checked-log.ts` owns them. A file is a series of runs, each with its length and its CRC-32C. Files only grow, so a
// backup can link them. They are never synced: a power cut loses the last checksums, and those entries replay unchecked.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { crc32c } from '../../base/crc32c.ts';
import { readable } from '../../base/errors.ts';
import { emptyRun, type OutcomeRun, positionOf, readRun, writeRun } from '../../wire/peers/outcomes.ts';
import type { Disk, DiskFile, ReadDisk } from '../ports.ts';
import { CHECKSUM_FORMAT } from './checksum.ts';

/** The folder of these files, in a node's data folder. */
export const OUTCOMES_FOLDER = 'outcomes';
/** A new file costs a sync, so a file takes many entries. */
const FILE_BYTES: number = 1024 * 1024;
const HEAD_BYTES = 8;
const NAME = /^(.+)-v(\d+)-(\d{12})\.bin$/;

interface OpenFile {
  readonly name: string;
  readonly file: DiskFile;
  bytes: number;
}

export class OutcomeFiles {
  readonly #disk: Disk;
  readonly #log: string;
  /** The highest index in each file that was read or written, by the file's name. */
  readonly #lastIndexes = new Map<string, number>();
  #open: OpenFile | undefined;

  constructor(disk: Disk, log: string) {
    this.#disk = disk;
    this.#log = log;
  }

  /** The path of all these files, as a pattern for the shell. */
  get pattern(): string {
    return this.#disk.path(`${this.#log}-v*.bin`);
  }

  /** Reads the checksums from `from` on. A later run replaces all earlier ones from its first index on. */
  read(from: number): OutcomeRun {
    return readOutcomes(this.#disk, this.#log, from, this.#lastIndexes);
  }

  append(run: OutcomeRun): void {
    if (this.#open !== undefined && this.#open.bytes >= FILE_BYTES) this.close();
    const open = (this.#open ??= this.#begin());
    const writer = writeRun(new ByteWriter().u32(0).u32(0), run);
    writer.patchU32(0, writer.length - HEAD_BYTES).patchU32(4, crc32c(writer.view(), HEAD_BYTES, writer.length));
    const bytes = writer.finish();
    open.file.write(bytes, open.bytes);
    open.bytes += bytes.length;
    this.#lastIndexes.set(open.name, Math.max(this.#lastIndexes.get(open.name) ?? 0, run.indexes.at(-1) ?? 0));
  }

  /** Removes the oldest files, as far as they hold nothing after `index`. */
  forgetUpTo(index: number): void {
    for (const [name, lastIndex] of this.#lastIndexes) {
      if (lastIndex > index || name === this.#open?.name) return;
      this.#lastIndexes.delete(name);
      // An operator may have deleted it.
      if (this.#disk.names().includes(name)) this.#disk.remove(name);
    }
  }

  close(): void {
    this.#open?.file.close();
    this.#open = undefined;
  }

  /** Each process begins a file of its own, because the last one may end in a torn run. */
  #begin(): OpenFile {
    const number = (outcomeFilesOf(this.#disk, this.#log).at(-1)?.number ?? 0) + 1;
    const name = `${this.#log}-v${CHECKSUM_FORMAT}-${String(number).padStart(12, '0')}.bin`;
    return { name, file: this.#disk.open(name, 0), bytes: 0 };
  }
}

/** Works like `OutcomeFiles.read`, and also beside a running node. It notes each file's highest index in `lastIndexes`. */
export function readOutcomes(
  disk: ReadDisk,
  log: string,
  from: number,
  lastIndexes: Map<string, number> = new Map(),
): OutcomeRun {
  const all = emptyRun();
  for (const { name, format } of outcomeFilesOf(disk, log)) {
    if ((lastIndexes.get(name) ?? Infinity) < from) continue;
    let lastIndex = 0;
    for (const run of format === CHECKSUM_FORMAT ? runsIn(disk.read(name)) : []) {
      replaceEnd(all, run, from);
      lastIndex = Math.max(lastIndex, run.indexes.at(-1) ?? 0);
    }
    lastIndexes.set(name, lastIndex);
  }
  return all;
}

/** The oldest comes first. */
export function outcomeFilesOf(
  disk: ReadDisk,
  log: string,
): readonly { readonly name: string; readonly format: number; readonly number: number }[] {
  const files = disk.names().flatMap((name) => {
    const [, owner, format, number] = NAME.exec(name) ?? [];
    return owner === log ? [{ name, format: Number(format), number: Number(number) }] : [];
  });
  return files.sort((a, b) => a.number - b.number);
}

/** Stops at the first run that is torn or damaged. */
function* runsIn(bytes: Uint8Array): Generator<OutcomeRun> {
  const reader = new ByteReader(bytes);
  while (reader.remaining > HEAD_BYTES) {
    const [length, sum] = [reader.u32(), reader.u32()];
    if (length === 0 || length > reader.remaining) return;
    const body = reader.rawView(length);
    const run = crc32c(body) === sum ? readable(new ByteReader(body), readRun) : undefined;
    if (run === undefined) return;
    yield run;
  }
}

function replaceEnd(all: OutcomeRun, run: OutcomeRun, from: number): void {
  const kept = positionOf(all, run.indexes[0] ?? Infinity);
  const first = positionOf(run, from);
  for (const list of ['indexes', 'entries', 'outcomes'] as const) {
    all[list].length = kept;
    for (const value of run[list].slice(first)) all[list].push(value);
  }
}
