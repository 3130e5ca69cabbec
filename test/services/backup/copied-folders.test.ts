// A world that runs on copied or rolled-back disks must leave its original's backup alone.
import assert from 'node:assert/strict';
import test from 'node:test';
import { mayWrite } from '../../../src/services/backup/backup-id.ts';
import { isFenced } from '../../../src/services/backup/timeline.ts';
import { withBackup } from '../../../src/services/topology/backup-plan.ts';
import { rewindByLoss } from '../../../src/services/topology/rewind.ts';
import { ShippingNodes } from './shipping-nodes.ts';
import { nodeId } from '../../../src/base/id.ts';

async function running(): Promise<ShippingNodes> {
  const nodes = new ShippingNodes({ keepMs: 60_000 });
  await nodes.pass(10);
  return nodes;
}

function assertFenced(nodes: ShippingNodes): void {
  assert.match(nodes.troubles.list()[0]?.text ?? '', /lets nobody play.*belongs to another world.*backup --to/);
  assert.ok(!mayWrite(nodes.topology.backupId, 'first'));
}

async function passBoth(first: ShippingNodes, second: ShippingNodes): Promise<void> {
  for (let left = 35; left > 0; left--) for (const nodes of [first, second]) await nodes.pass(1);
}

for (const [name, rewind] of [
  ['a restart', undefined],
  ['an accepted loss', rewindByLoss(undefined, 1)],
] as const) {
  test(`disks that went back by one bundle write and remove nothing, even after ${name}`, async () => {
    const nodes = await running();
    const copy = nodes.copy();
    await nodes.pass(1);
    const before = new Map(nodes.bucket.objects);
    await copy.pass(50);
    assertFenced(copy);
    copy.adopt({ ...copy.topology, ...(rewind && { rewind }) });
    for (const node of [1, 2, 3]) copy.start(node);
    await copy.pass(20);
    assert.deepEqual(nodes.bucket.objects, before);
  });
}

test('a fresh copy that starts beside its original stops, and the original goes on', async () => {
  const nodes = await running();
  // This node ships no log, and its shelf must still show that it runs.
  for (const log of [nodes.economy, nodes.world, nodes.stores.get(1)]) log?.elect(2);
  await nodes.pass(3);
  const copy = nodes.copy();
  copy.put = (key) => assert.fail(key);
  await passBoth(copy, nodes);
  assertFenced(copy);
  assert.deepEqual([await nodes.checkSpans(), nodes.troubles.list()], [1, []]);
  await nodes.check(nodes.moment);
});

test('only one of two equal folders continues the backup', async () => {
  const nodes = await running();
  const [first, second] = [nodes.copy(), nodes.copy()];
  second.write('only in the second');
  await passBoth(first, second);
  assertFenced(second);
  await first.check(first.moment);
  assert.ok(!nodes.has('only in the second'));
});

test("a node that couldn't write leaves the bucket to a copy, but plays on, also after a restart", async () => {
  const nodes = await running();
  const { put } = nodes;
  nodes.put = async () => ({ kind: 'unavailable', why: 'the bucket is away' });
  await nodes.pass(1);
  const copy = nodes.copy();
  await copy.pass(5);
  const before = new Map(nodes.bucket.objects);
  nodes.put = put;
  await nodes.pass(5);
  for (const node of [1, 2, 3]) nodes.start(node);
  await nodes.pass(5);
  assert.match(nodes.troubles.list()[0]?.text ?? '', /plays on without a backup.*backup --to/);
  assert.ok(!isFenced(nodes.topology));
  assert.deepEqual(nodes.bucket.objects, before);
});

test('a node with an emptied disk is no copy', async () => {
  const nodes = await running();
  nodes.receipts.delete(1);
  nodes.start(1);
  await nodes.pass(3);
  await nodes.check(nodes.moment);
});

test('one rolled-back disk ships again once most members vouch for the world', async () => {
  const nodes = await running();
  const old = nodes.receipts.get(1) ?? assert.fail();
  await nodes.pass(3);
  nodes.nodes.delete(3);
  nodes.receipts.set(1, old);
  nodes.start(1);
  await nodes.pass(4);
  assert.equal(nodes.topology.backupId, 'first');
  assert.match(nodes.troubles.list()[0]?.text ?? '', /rolled back/);
  nodes.start(3);
  await nodes.pass(8);
  await nodes.checkSpans(1);
  await nodes.check(nodes.moment);
  assert.deepEqual(nodes.troubles.list(), []);
});

test('a bucket that goes back or loses its objects fences nobody, and a new timeline repairs it', async () => {
  for (const isEmptied of [false, true]) {
    const nodes = await running();
    const old = isEmptied ? [] : [...nodes.bucket.objects];
    const restart = (): Promise<void> => ([1, 2, 3].forEach((node) => nodes.start(node)), nodes.pass(4));
    await restart().then(restart);
    nodes.bucket.objects.clear();
    for (const [key, bytes] of old) nodes.bucket.objects.set(key, bytes);
    await restart();
    assert.match(nodes.troubles.list()[0]?.text ?? '', /has lost uploads.*Play goes on/);
    nodes.adopt(withBackup(withBackup(nodes.topology, undefined), nodes.topology.backup));
    await nodes.pass(8);
    await nodes.check(nodes.moment);
  }
});

test('a copy whose timeline a later one has swept away is fenced', async () => {
  const nodes = await running();
  const copy = nodes.copy();
  nodes.adopt({ ...nodes.topology, rewind: rewindByLoss(undefined, 1) });
  await nodes.pass(60);
  assert.ok(!nodes.has(copy.topology.timeline?.id ?? ''));
  await copy.pass(5);
  assertFenced(copy);
});

test('one rolled-back disk fences no world that has two members left', async () => {
  const nodes = await running();
  nodes.nodes.delete(3);
  nodes.adopt({ ...nodes.topology, lost: [nodeId(3)] });
  const old = nodes.receipts.get(1) ?? assert.fail();
  await nodes.pass(3);
  nodes.receipts.set(1, old);
  nodes.start(1);
  await nodes.pass(8);
  assert.deepEqual([nodes.topology.backupId, nodes.troubles.list()], ['first', []]);
});
