// Writes a journal of two groups, and recovers it after damage or after a change with a repaired checksum.
//
// After damage, a group has all that the last whole record left, or else knows how much it has lost.
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { ByteWriter, isEqual, joined } from '../../../src/base/bytes.ts';
import { crc32c } from '../../../src/base/crc32c.ts';
import { CorruptionError, ForeignDataError } from '../../../src/base/errors.ts';
import { nodeId } from '../../../src/base/id.ts';
import type { Random } from '../../../src/base/random.ts';
import type { Entry, Recovered } from '../../../src/protocols/raft/messages.ts';
import { MARK_NONE } from '../../../src/runtime/journal-group.ts';
import { nextSector, readItems, recordAt } from '../../../src/runtime/journal-record.ts';
import { emptyRecovered, Journal } from '../../../src/runtime/journal.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import { anyOf } from '../../support/odd-values.ts';
import { ByteSample, damaged, spliced } from '../byte-sample.ts';
import { type Draw, judge } from '../target.ts';

const OPTIONS = { segmentBytes: 2_048 };
const HEAD_BYTES = 8;
const REFUSALS = [CorruptionError, ForeignDataError];

type Logs = ReadonlyMap<number, Recovered>;

interface StoredRecord {
  readonly name: string;
  readonly offset: number;
  readonly batch: number;
  readonly bytes: Uint8Array;
}

export const draw: Draw = (random) => {
  const disk = new VirtualDisk();
  const history = writeHistory(disk, random);
  const records = recordsOn(disk);
  const open = () => Journal.open(disk, OPTIONS);
  if (random.chance(1, 2)) {
    forge(disk, anyOf(random, records), random);
    return () => judge(open, (opened) => checkUsable(disk, opened), REFUSALS);
  }
  for (let left = random.integer(1, 2); left > 0; left--) {
    const { name } = anyOf(random, records);
    disk.publish(name, [damaged(disk.read(name), random)]);
  }
  // A record's copy at another place may count, too.
  const last = records.findLast(({ name, offset, bytes }) =>
    isEqual(disk.read(name).subarray(offset, offset + bytes.length), bytes),
  );
  const check = (opened: ReturnType<typeof open>): void => {
    assert.ok(
      history.slice(last?.batch ?? 0).some((logs) => isHonest(opened.recovered, logs)),
      'damage passed as other data',
    );
    checkUsable(disk, opened);
  };
  return () => judge(open, check, REFUSALS);
};

/** Returns the logs after each batch, by its number. */
function writeHistory(disk: VirtualDisk, random: Random): readonly Logs[] {
  const { journal } = Journal.open(disk, OPTIONS);
  const logs = new Map<number, Recovered>();
  const history = [new Map(logs)];
  for (let left = random.integer(2, 12); left > 0; left--) {
    const group = random.integer(1, 2);
    logs.set(group, stageChange(journal, group, logs.get(group) ?? emptyRecovered(), random));
    journal.flush(() => history.push(new Map(logs)));
  }
  return history;
}

function stageChange(journal: Journal, group: number, log: Recovered, random: Random): Recovered {
  const compacted = random.chance(1, 4) ? random.pick(log.entries) : undefined;
  if (compacted !== undefined) {
    const snapshot = { ...MARK_NONE, index: compacted.index, term: compacted.term };
    journal.compact(group, snapshot);
    return { ...log, snapshot, entries: log.entries.filter(({ index }) => index > snapshot.index) };
  }
  const isNewTerm = log.hardState.term === 0 || random.chance(1, 3);
  const hardState = isNewTerm
    ? { term: log.hardState.term + 1, votedFor: nodeId(random.integer(1, 3)) }
    : log.hardState;
  const { term } = hardState;
  if (random.chance(1, 8)) {
    const snapshot = { ...MARK_NONE, index: lastOf(log) + 5, term };
    journal.stage(group, { hardState, reset: snapshot, entries: [] });
    return { hardState, snapshot, entries: [] };
  }
  const kept = { ...log, entries: isNewTerm ? log.entries.slice(0, -1) : log.entries };
  const entries = Array.from({ length: random.integer(1, 3) }, (_, at): Entry => {
    const data = new Uint8Array(anyOf(random, [0, 20, 400])).fill(random.uint32());
    return { index: lastOf(kept) + 1 + at, term, kind: 'command', timeMs: term, data };
  });
  journal.stage(group, { hardState, entries });
  return { ...log, hardState, entries: [...kept.entries, ...entries] };
}

function recordsOn(disk: VirtualDisk): readonly StoredRecord[] {
  const records: StoredRecord[] = [];
  for (const name of disk.names().toSorted()) {
    const file = disk.read(name);
    for (let offset = 0, record; (record = recordAt(file, offset)); offset = nextSector(record.end))
      records.push({ name, offset, batch: record.batch, bytes: file.subarray(offset, record.end) });
  }
  return records;
}

function forge(disk: VirtualDisk, { name, offset, batch, bytes }: StoredRecord, random: Random): void {
  // The batch's number takes one byte.
  const read = (valid: Uint8Array) => readItems(valid, { batch, start: 1, end: valid.length });
  const body = new ByteSample(bytes.subarray(HEAD_BYTES), read).mutated(random);
  const length = new ByteWriter().u32(body.length).finish();
  const sectors = new Uint8Array(nextSector(HEAD_BYTES + body.length));
  sectors.set(
    new ByteWriter()
      .raw(length)
      .u32(crc32c(joined([length, body])))
      .raw(body)
      .finish(),
  );
  disk.publish(name, [spliced(disk.read(name), offset, nextSector(offset + bytes.length), sectors)]);
}

function isHonest(recovered: Logs, written: Logs): boolean {
  return [1, 2].every((group) => {
    const [found = emptyRecovered(), log = emptyRecovered()] = [recovered.get(group), written.get(group)];
    const isWhole = isDeepStrictEqual([found.snapshot, found.entries], [log.snapshot, log.entries]);
    const isHealing = found.entries.length === 0 && (found.healUntil ?? 0) >= lastOf(log);
    return isDeepStrictEqual(found.hardState, log.hardState) && (isWhole || isHealing);
  });
}

/** The logs have no gaps, and a second start finds the same. */
function checkUsable(disk: VirtualDisk, { recovered }: { readonly recovered: Logs }): void {
  for (const { snapshot, entries } of recovered.values())
    assert.ok(
      entries.every(({ index }, at) => index === snapshot.index + 1 + at),
      'a log has a gap',
    );
  assert.deepEqual(Journal.open(disk, OPTIONS).recovered, recovered);
}

function lastOf({ snapshot, entries }: Recovered): number {
  return snapshot.index + entries.length;
}
