// Mutates the objects of a continuous backup, their packed files, and the list of a backup folder.
//
// After damage, a restore gives exactly the logs of its moment, or refuses. With a repaired checksum, it gives no gap.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openBucket } from '../../../src/adapters/buckets/open.ts';
import { digestOf } from '../../../src/adapters/node/files/backup-files.ts';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import { ByteReader } from '../../../src/base/bytes.ts';
import { timeOfMoment } from '../../../src/base/moment.ts';
import type { Random } from '../../../src/base/random.ts';
import { checkBackup, CONTENTS_FILE } from '../../../src/host/backup/contents.ts';
import { readEntry, readMark } from '../../../src/protocols/raft/entry-codec.ts';
import { BackupError } from '../../../src/services/backup/backup-error.ts';
import * as format from '../../../src/services/backup/format.ts';
import { findCut, listBackup } from '../../../src/services/backup/reader.ts';
import { noteKey, restNote } from '../../../src/services/backup/rest-note.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { ECONOMY, ShippingNodes, WORLD } from '../../services/backup/shipping-nodes.ts';
import { anyOf } from '../../support/odd-values.ts';
import { ByteSample, damaged } from '../byte-sample.ts';
import { inFolder } from '../in-folder.ts';
import { mutatedText } from '../mutated-text.ts';
import { type Draw, judge, type Verdict } from '../target.ts';

const nodes = new ShippingNodes({ baseEveryMs: 10_000 });
await nodes.pass(28);
nodes.economy.elect(2);
await nodes.pass(8);
const [span = assert.fail('the backup has no moment')] = await nodes.spans();
const { objects } = nodes.bucket;
const NOTE = noteKey((await listBackup(nodes.bucket))[0]?.id ?? '');
objects.set(NOTE, format.encodeObject(NOTE, restNote, { from: span.to, restMs: 60_000, bundleMs: 2_000 }));
const samples = new Map(
  Array.from(objects, ([key, bytes]) => [key, new ByteSample(bytes, (valid) => readFields(key, valid))]),
);

export const draw: Draw = (random) => () => {
  if (random.chance(1, 5)) return inFolder((folder) => anyOf(random, [readPacked, readList])(folder, random));
  return restore(random).catch((cause: unknown) => {
    if (cause instanceof BackupError) return 'refused';
    throw cause;
  });
};

async function restore(random: Random): Promise<Verdict> {
  const bucket = new MemoryBucket();
  const isForged = random.chance(3, 4);
  for (const [key, sample] of samples) {
    // A restore reads few of the objects, so each case changes several.
    if (!random.chance(1, key.startsWith(format.INDEX_FOLDER) ? 3 : 12)) bucket.objects.set(key, sample.bytes);
    else if (isForged) bucket.objects.set(key, sample.mutated(random));
    else if (random.chance(1, 2)) bucket.objects.set(key, anyOf(random, [...objects.values()]));
  }
  const atMs = random.chance(1, 4) ? undefined : timeOfMoment(random.integer(span.from - 1, span.to + 3));
  await listBackup(bucket);
  const cut = await findCut(bucket, { atMs });
  const logs = [
    [nodes.economy, await cut.read(ECONOMY)],
    [nodes.world, await cut.read(WORLD)],
    ...Array.from(await cut.readStore(), ([node, state]) => [nodes.stores.get(node), state] as const),
  ] as const;
  for (const [log, state] of logs) {
    assert.ok(
      state.entries.every(({ index }, at) => index === (state.snapshot?.index ?? 0) + 1 + at),
      'a log has a gap',
    );
    if (!isForged) log?.check(state, cut.moment);
  }
  return 'taken';
}

function readFields(key: string, bytes: Uint8Array): unknown {
  const reader = new ByteReader(bytes, 1);
  assert.equal(reader.text(), key);
  if (key === NOTE) return restNote.decode(reader);
  if (key.startsWith(format.INDEX_FOLDER))
    return (key.includes('horizon') ? format.horizon : format.nodeIndex).decode(reader);
  if (!key.endsWith('.bundle')) return key.endsWith('-0') ? readMark(new ByteReader(reader.view())) : reader.view();
  const { runs, parcels } = format.bundle.decode(reader);
  for (const { entries } of runs.flatMap(({ chunks }) => chunks))
    for (const inner = new ByteReader(entries); inner.remaining > 0;) readEntry(inner);
  return parcels.map((parcel) => readFields(new ByteReader(parcel.bytes, 1).text(), parcel.bytes));
}

async function readPacked(folder: string, random: Random): Promise<Verdict> {
  const [bucket, file, bytes] = [openBucket(folder), join(folder, 'object'), anyOf(random, [...objects.values()])];
  await bucket.put('object', bytes);
  writeFileSync(file, damaged(readFileSync(file), random));
  const answer = await bucket.get('object');
  await bucket.close();
  if (answer.kind !== 'done' && answer.isDamaged === true) return 'refused';
  assert.deepEqual(answer, { kind: 'done', value: bytes });
  return 'taken';
}

async function readList(folder: string, random: Random): Promise<Verdict> {
  const files = [{ path: 'kept', bytes: 4, sha256: digestOf('data') }];
  const contents = { format: 1, world: 'fuzzed', takenAtMs: 1.7e12, heldMs: 5, nodes: ['eu'], away: [], files };
  writeFileSync(join(folder, 'kept'), 'data');
  writeFileSync(join(folder, CONTENTS_FILE), mutatedText(JSON.stringify(contents), random));
  let printed = '';
  const terminal = { print: (text: string) => void (printed += text) } as Parameters<typeof checkBackup>[1]['terminal'];
  return judge(
    () => checkBackup(folder, { isJson: true, terminal }),
    (code) => assert.equal(code, Math.min(1, JSON.parse(printed).faults.length)),
    [StartError],
  );
}
