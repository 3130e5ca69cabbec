// A restore refuses beside a world that runs, and a world that reads of its replacement closes.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Terminal } from '../../../src/adapters/node/terminal.ts';
import { refuseRunning } from '../../../src/host/backup/running-world.ts';
import type { Bucket } from '../../../src/runtime/ports.ts';
import { copiedId, rankForClients, restoredId } from '../../../src/services/backup/backup-id.ts';
import { lossOfBucket } from '../../../src/services/backup/timeline.ts';
import { withBackup } from '../../../src/services/topology/backup-plan.ts';
import { ShippingNodes } from './shipping-nodes.ts';

const ALL = [1, 2, 3];
const AWAY = { kind: 'unavailable', why: 'the bucket is away' } as const;
const DENIED = { kind: 'uncertain', why: 'the bucket refuses the key' } as const;
const terminal = { note: (_: string) => {} } as Terminal;

async function running(): Promise<ShippingNodes> {
  const nodes = new ShippingNodes();
  await nodes.pass(10);
  return nodes;
}

async function cutOff(): Promise<ShippingNodes> {
  const nodes = await running();
  nodes.bucket.trouble = AWAY.why;
  await nodes.pass(2);
  return nodes;
}

async function stop(nodes: ShippingNodes, stopped: readonly number[], moments: number): Promise<void> {
  for (const node of stopped) nodes.nodes.delete(node);
  await nodes.pass(moments);
}

function start(nodes: ShippingNodes, started: readonly number[]): void {
  for (const node of started) nodes.start(node);
}

for (const [when, restarted] of [
  ['that runs', []],
  ['whose machines restart in turn', [1, 2]],
  ['that restarts', ALL],
] as const) {
  test(`a replaced world ${when} closes once one node reaches the bucket`, async () => {
    const nodes = await cutOff();
    await stop(nodes, restarted, 5);
    start(nodes, restarted);
    await nodes.pass(2);
    assert.equal(nodes.nodes.get(1)?.isChecking, false, 'a bucket that is away keeps nobody out');
    nodes.supersede.get(1)?.();
    assert.equal(nodes.nodes.get(1)?.isReplaced, true, 'the node waits for no vote');
    await nodes.pass(2);
    assert.equal(nodes.topology.timeline?.lost, 'fenced');
    assert.match(nodes.troubles.list()[0]?.text ?? '', /lets nobody play.*backup --to/);
  });
}

test('the news of a former bucket closes no world that has moved its backup', async () => {
  const nodes = await running();
  const former = nodes.supersede.get(1);
  nodes.adopt(withBackup(withBackup(nodes.topology, undefined), { to: '/next', keepMs: 60_000 }));
  await nodes.pass(3);
  former?.();
  await nodes.pass(2);
  assert.deepEqual([nodes.nodes.get(1)?.isReplaced, lossOfBucket(nodes.topology)], [false, undefined]);
});

test('each restore outranks the earlier ones for clients, also with a slow clock or from an older bucket', () => {
  const first = restoredId('origin', 'a', 5_000);
  const ids = ['origin', first, restoredId(first, 'b', 0), restoredId('origin', 'c', 9_000), copiedId(first, 'd')];
  assert.deepEqual(ids.map(rankForClients), [0, 5, 6, 9, undefined]);
});

/** Lets time pass while a restore checks for a running world. */
async function checked(nodes: ShippingNodes): Promise<() => Promise<void>> {
  const [[check]] = await Promise.all([
    Promise.allSettled([refuseRunning(nodes.bucket, { clock: nodes.clock, terminal })]),
    nodes.pass(8),
  ]);
  return check.status === 'fulfilled' ? check.value : Promise.reject(check.reason);
}

test('a restore is refused beside a world that uploads nothing but still reads', async () => {
  const nodes = await running();
  nodes.put = async () => AWAY;
  await assert.rejects(checked(nodes), /nothing was restored.*--trial/);
});

test('a restore goes on if all machines are lost, and ends if they return while it fetches', async () => {
  const nodes = await running();
  await stop(nodes, ALL, 1);
  const refuseReturned = await checked(nodes);
  await refuseReturned();
  start(nodes, ALL);
  await nodes.pass(6);
  await assert.rejects(refuseReturned(), /nothing was restored/);
});

test('a bucket that refuses the knock can still be restored', async () => {
  const nodes = await running();
  await stop(nodes, ALL, 1);
  nodes.bucket.put = async () => AWAY;
  await assert.doesNotReject(await checked(nodes));
});

for (const [what, lossMs] of [
  ['that rests', 10_000],
  ['that uploads rarely', 120_000],
] as const) {
  test(`a key that only reads restores nothing beside a world ${what}, until that must have stopped`, async () => {
    const nodes = new ShippingNodes({ canRest: true, lossMs });
    const { bucket, clock } = nodes;
    const reading: Bucket = {
      get: (key) => bucket.get(key),
      list: (prefix, range) => bucket.list(prefix, range),
      put: async () => DENIED,
      remove: async () => DENIED,
      close: () => bucket.close(),
    };
    const check = async () => {
      const refusal = refuseRunning(reading, { clock, terminal }).then(() => '', String);
      await nodes.live(16_000);
      return refusal;
    };
    await nodes.live(20_000);
    nodes.play('the last call');
    await nodes.live(20_000);
    assert.match(await check(), /may still run.*refuses the key.*--trial/);
    nodes.nodes.clear();
    await nodes.live(18 * 60_000);
    assert.equal(await check(), '');
  });
}
