// Holds back the audit lines of a region's copy until their entries are committed.
//
// `region-copies.ts` has one for each copy. A copy applies entries before they are committed, and a promotion may undo them.
// Invariant: no replay brings back the lines before a checkpoint, so those that are still held are saved beside it.
import { crc32c } from '../../base/crc32c.ts';
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import type { CopySummary } from '../../protocols/primary/copy.ts';
import type { Mark } from '../../protocols/primary/messages.ts';
import type { Disk } from '../../runtime/ports.ts';
import { type AuditLine, COVERED, decodeLines, encodeLine, markOf, RESUMED } from '../../wire/staff/audit-log.ts';

/** Only a copy without a majority holds so many. Beyond it, its audit log gets a marked gap. */
const HELD_MAX = 100_000;
const FILE = 'held-lines.bin';
const SUM_BYTES = 4;

type Place = Pick<Mark, 'sequence' | 'timeMs'>;

export class HeldLines {
  readonly #write: (line: AuditLine) => void;
  readonly #disk: Pick<Disk, 'names' | 'read' | 'publish'>;
  #held: AuditLine[] = [];
  #written: AuditLine | undefined;
  /** The lines that were saved for the latest checkpoint. */
  #covered: readonly AuditLine[] = [];

  /** `disk` is the copy's folder. */
  constructor(write: (line: AuditLine) => void, disk: Pick<Disk, 'names' | 'read' | 'publish'>) {
    this.#write = write;
    this.#disk = disk;
  }

  /** The copy starts from its own checkpoint, which `mark` names. It holds again what it held there. */
  resume(mark: AuditLine): void {
    const saved = this.#saved();
    const end = saved.findLastIndex(
      ({ call, order, atMs }) => (call === COVERED || call === RESUMED) && order === mark.order && atMs === mark.atMs,
    );
    this.#held = withoutUndone([...saved.slice(0, saved[end]?.call === RESUMED ? end : end + 1), mark]);
    this.#covered = [...this.#held];
  }

  /**
   * The primary's state at `state` is about to replace the copy's, and undoes the entries after `shared`. The earlier
   * lines stay. No other copy may have them, if this one has sent its own state before they were committed.
   */
  keepShared(state: Place, { sequence, timeMs }: Place): void {
    const last = this.#held.findLast(({ order }) => order <= sequence) ?? this.#written;
    const isInGap = this.#held.find(({ order }) => order > sequence)?.call === RESUMED;
    this.#held.push(markOf(isInGap ? RESUMED : COVERED, sequence, Math.max(timeMs, last?.atMs ?? 0)));
    // After a crash the copy starts from either state, so the file still has the undone lines.
    this.#save([...this.#held, markOf(RESUMED, state.sequence, state.timeMs)]);
    this.#held = withoutUndone(this.#held);
    this.#covered = [];
  }

  hold(line: AuditLine): void {
    if (this.#held.length >= HELD_MAX) this.#held = [markOf(RESUMED, line.order, line.atMs)];
    else this.#held.push(line);
    if (line.call === COVERED) this.#covered = this.#save(this.#held);
  }

  /** Writes the lines whose entries are committed by now. */
  release(standing: () => Pick<CopySummary, 'role' | 'committed'>): void {
    const [first] = this.#held;
    if (first === undefined) return;
    const { role, committed } = standing();
    if (first.order > committed || (role !== 'primary' && role !== 'replica')) return;
    const rest = this.#held.findIndex(({ order }) => order > committed);
    const ready = this.#held.splice(0, rest < 0 ? this.#held.length : rest);
    for (const line of ready) this.#write(line);
    this.#written = ready.at(-1);
  }

  /** Returns the lines with the mark before them. */
  #save(lines: readonly AuditLine[]): readonly AuditLine[] {
    // A crash may lose the lines before the held ones. This mark then shows the gap, and is dropped otherwise.
    const before = this.#written === undefined ? [] : [markOf(RESUMED, this.#written.order, this.#written.atMs)];
    // The copy starts from the earlier checkpoint until the new one is durable, and only then are these lines synced.
    const released = this.#covered.filter(({ order }) => order <= (this.#written?.order ?? 0));
    const parts = [...released, ...before, ...lines].map((line) => encodeLine(line));
    const sum = parts.reduce((sofar, part) => crc32c(part, 0, part.length, sofar), 0);
    this.#disk.publish(FILE, [new ByteWriter().u32(sum).finish(), ...parts]);
    return [...before, ...lines];
  }

  /** A damaged file leaves a gap, which other copies fill. */
  #saved(): readonly AuditLine[] {
    if (!this.#disk.names().includes(FILE)) return [];
    const bytes = this.#disk.read(FILE);
    const lines = bytes.subarray(SUM_BYTES);
    return lines.length > 0 && new ByteReader(bytes).u32() === crc32c(lines) ? [...decodeLines(lines)] : [];
  }
}

/** A mark that goes back undoes the lines beyond its position. One at 0 leaves nothing. */
function withoutUndone(lines: readonly AuditLine[]): AuditLine[] {
  const kept: AuditLine[] = [];
  for (const line of lines) {
    while ((kept.at(-1)?.order ?? 0) > line.order) kept.pop();
    if (line.order > 0) kept.push(line);
  }
  return kept;
}
