// Mutates a node's files beside its journal: checkpoints, the checksums of outcomes, and audit logs.
import assert from 'node:assert/strict';
import { ByteReader, ByteWriter, isEqual, joined } from '../../../src/base/bytes.ts';
import { crc32c } from '../../../src/base/crc32c.ts';
import { CorruptionError, ForeignDataError } from '../../../src/base/errors.ts';
import { nodeId } from '../../../src/base/id.ts';
import type { Random } from '../../../src/base/random.ts';
import { Checkpoints, listCheckpoints, readCheckpoint } from '../../../src/runtime/checkpoints.ts';
import { MARK_NONE } from '../../../src/runtime/journal-group.ts';
import { OutcomeFiles, readOutcomes } from '../../../src/runtime/outcomes/outcome-files.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import { isObject } from '../../../src/wire/json-checks.ts';
import { readRun } from '../../../src/wire/peers/outcomes.ts';
import * as audit from '../../../src/wire/staff/audit-log.ts';
import { anyOf } from '../../support/odd-values.ts';
import { ByteSample, damaged } from '../byte-sample.ts';
import { type Draw, judge, type Verdict } from '../target.ts';

const [WORLD, LOG] = ['fuzzed', 'economy'];
const membership = { ...MARK_NONE.membership, incoming: [1, 2, 3].map(nodeId), learners: [nodeId(4)] };
const SNAPSHOT = {
  index: 900,
  term: 3,
  timeMs: 1.7e12,
  moment: 1.7e9,
  digest: 77,
  membership,
  state: Uint8Array.of(1, 2, 3),
};
const RUN = { indexes: [1, 2, 300], entries: [7, 8, 9], outcomes: [4, 5, 6] };

const written = new VirtualDisk();
new Checkpoints(written, { world: WORLD }).save(LOG, SNAPSHOT);
new OutcomeFiles(written, LOG).append(RUN);
const [CHECKPOINT = '', OUTCOMES = ''] = written.names();
const checkpoint = new ByteSample(written.read(CHECKPOINT), (bytes) =>
  readCheckpoint(diskWith(CHECKPOINT, bytes), CHECKPOINT, WORLD),
);
const run = new ByteSample(written.read(OUTCOMES).subarray(8), (bytes) => readRun(new ByteReader(bytes)));

const source = { call: 'trade.give', player: 1, commandId: '4.2' };
const goods = [{ gold: 5 }, { item: 3, kind: 'rope' }, { count: 2, kind: 'wood' }];
const line = {
  ...source,
  atMs: 1.7e12,
  moves: goods.map((each) => ({ from: 1, to: 2, isLocked: false, ...each })),
  shares: [{ ...source, upTo: 3 }],
  facts: [{ of: 'players', key: 1, row: { name: 'Ada' } }],
};
const lines = new ByteSample(joined([1, 2].map((order) => audit.encodeLine({ ...line, order }))), (bytes) => [
  ...audit.decodeLines(bytes),
]);

export const draw: Draw = (random) => () =>
  anyOf(random, [damageCheckpoint, forgeCheckpoint, readChecksums, readAuditLog])(random);

function damageCheckpoint(random: Random): Verdict {
  const bytes = anyOf(random, [damaged(checkpoint.bytes, random), checkpoint.mutated(random)]);
  const read = () => readCheckpoint(diskWith(CHECKPOINT, bytes), CHECKPOINT, WORLD);
  // A node skips a damaged checkpoint, but refuses to start beside a foreign one.
  return judge(read, (found) => assert.deepEqual(found, SNAPSHOT), [CorruptionError]);
}

function forgeCheckpoint(random: Random): Verdict {
  const body = checkpoint.mutated(random).subarray(0, -4);
  const disk = diskWith(CHECKPOINT, new ByteWriter().raw(body).u32(crc32c(body)).finish());
  const [listed] = listCheckpoints(disk, LOG, WORLD);
  return judge(
    () => readCheckpoint(disk, CHECKPOINT, WORLD),
    ({ state: _, ...mark }) => assert.deepEqual(mark, listed?.mark),
    [listed?.condition === 'foreign' ? ForeignDataError : CorruptionError],
  );
}

/** These files only check a replay, so a node must start whatever they hold. */
function readChecksums(random: Random): Verdict {
  const body = run.mutated(random);
  const isRepaired = random.chance(1, 2) || isEqual(body, run.bytes);
  const bytes = new ByteWriter()
    .u32(body.length)
    .u32(crc32c(isRepaired ? body : run.bytes))
    .raw(body)
    .finish();
  const { indexes } = readOutcomes(diskWith(OUTCOMES, bytes), LOG, 0);
  assert.ok(isRepaired || indexes.length === 0, 'damage passed as other data');
  return indexes.length > 0 ? 'taken' : 'refused';
}

function readAuditLog(random: Random): Verdict {
  const bytes = lines.mutated(random);
  const isInside = (end: number): boolean => end <= bytes.length;
  judge(
    () => audit.endOfLines(bytes),
    (end) => assert.ok(isInside(end.bytes)),
  );
  judge(
    () => [...audit.lineHeads(bytes)],
    (heads) => assert.ok(heads.every(({ end }) => isInside(end))),
  );
  return judge(
    () => [...audit.decodeLines(bytes, random.integer(0, 1))],
    (read) => assert.ok(read.flatMap(audit.linesByCause).every(({ facts = [] }) => facts.every(isObject))),
  );
}

function diskWith(name: string, bytes: Uint8Array) {
  return { names: () => [name], path: () => name, read: () => bytes };
}
