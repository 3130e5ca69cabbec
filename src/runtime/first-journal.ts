// Writes whole logs to a disk that has no journal yet, while no node runs.
//
// A restore calls it. `Journal` prepares files in the background, so its folder couldn't move right afterwards. Here,
// each batch is a segment of its own, which is durable at once.
import { ByteWriter } from '../base/bytes.ts';
import { CorruptionError } from '../base/errors.ts';
import type { LogWrite } from '../protocols/raft/messages.ts';
import { JournalGroup } from './journal-group.ts';
import { writeRecord } from './journal-record.ts';
import { segmentName } from './journal-recovery.ts';
import type { Disk } from './ports.ts';
import { endOfState, type StoredState } from './stored-log.ts';

/** A segment ends once its entries have this many bytes. */
const SEGMENT_BYTES: number = 16 * 1024 * 1024;

export class FirstJournal {
  readonly #disk: Disk;
  readonly #groups = new Map<number, JournalGroup>();
  #segment = 0;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  /** The caller saves the snapshot as a checkpoint. Throws `CorruptionError` if the entries have a gap. */
  add(group: number, stored: StoredState): void {
    const { snapshot, entries } = stored;
    let head: Omit<LogWrite, 'entries'> = { hardState: { term: endOfState(stored).term, votedFor: undefined } };
    if (snapshot !== undefined) {
      const { state: _, ...reset } = snapshot;
      head = { ...head, reset };
    }
    let [from, bytes] = [0, 0];
    for (const [at, { data }] of entries.entries()) {
      if (bytes >= SEGMENT_BYTES) {
        this.#write(group, { ...head, entries: entries.slice(from, at) });
        [head, from, bytes] = [{}, at, 0];
      }
      bytes += data.length;
    }
    this.#write(group, { ...head, entries: entries.slice(from) });
  }

  #write(group: number, write: LogWrite): void {
    const segment = ++this.#segment;
    const groups = Array.from(this.#groups, ([number, { hardState, mark, last, lastTerm, healUntil }]) => {
      return { group: number, hardState, mark, last, lastTerm, healUntil };
    });
    const known = this.#groups.get(group) ?? new JournalGroup();
    const objection = known.objection(write);
    if (objection !== undefined) throw new CorruptionError(`log ${group} has ${objection}`);
    const writer = new ByteWriter();
    writeRecord(writer, segment, [
      { kind: 'header', segment, groups },
      { kind: 'write', group, write },
    ]);
    this.#disk.publish(segmentName(segment), [writer.finish()]);
    known.apply(write, segment);
    this.#groups.set(group, known);
  }
}
