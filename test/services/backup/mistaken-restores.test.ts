// A restore replaces only a world that had stopped. A rehearsal without `--trial` never closes one that plays.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Terminal } from '../../../src/adapters/node/terminal.ts';
import { refuseRunning } from '../../../src/host/backup/running-world.ts';
import type { Bucket } from '../../../src/runtime/ports.ts';
import { restoredId } from '../../../src/services/backup/backup-id.ts';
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

/** Returns the ID of a world that is restored now. */
function restore({ clock, jumpedMs }: ShippingNodes): string {
  return restoredId('first', 'copy', clock.wallMs() + jumpedMs);
}

/** Node 1 reaches the bucket again, and finds this owner. */
async function verdictOn(nodes: ShippingNodes, owner: string): Promise<string | null | undefined> {
  await nodes.pass(1);
  nodes.supersede.get(1)?.(owner);
  await nodes.pass(2);
  return nodes.topology.timeline?.lost;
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
  ['that restarts to repair its uploads', ALL],
] as const) {
  test(`a restore only takes the backup of a world ${when}`, async () => {
    const nodes = await cutOff();
    const owner = restore(nodes);
    await nodes.pass(6);
    await stop(nodes, restarted, 30);
    start(nodes, restarted);
    assert.equal(await verdictOn(nodes, owner), 'in-play');
    assert.match(nodes.troubles.list()[0]?.text ?? '', /plays on without a backup.*backup --to/);
  });
}

test('a world that has never reached its bucket since its start plays on', async () => {
  const nodes = await cutOff();
  start(nodes, ALL);
  assert.equal(nodes.nodes.get(1)?.isChecking, true);
  await nodes.pass(2);
  assert.equal(nodes.nodes.get(1)?.isChecking, false, 'a bucket that is away keeps nobody out');
  assert.equal(await verdictOn(nodes, restore(nodes)), 'in-play');
});

test("a running world plays on if the restore's clock is wrong, or its ID has no time", async () => {
  for (const owner of [restoredId('first', 'copy', 0), 'first.1.copy'])
    assert.equal(await verdictOn(await cutOff(), owner), 'in-play');
});

for (const [when, stopped, moments] of [
  ['that restarts at once', ALL, 0],
  ['that restarts, and finds its bucket only much later', ALL, 200],
  ['of which one machine ran on', [2, 3], 0],
] as const) {
  test(`a restore closes a stopped world ${when}`, async () => {
    const nodes = await cutOff();
    await stop(nodes, stopped, 5);
    const owner = restore(nodes);
    await nodes.pass(stopped.length < ALL.length ? 30 : 1);
    start(nodes, stopped);
    await nodes.pass(moments);
    assert.equal(await verdictOn(nodes, owner), 'fenced');
  });
}

test('a restore closes a world whose machines were paused', async () => {
  const nodes = await cutOff();
  nodes.jumpedMs += 60_000;
  const owner = restore(nodes);
  nodes.jumpedMs += 60_000;
  assert.equal(await verdictOn(nodes, owner), 'fenced');
});

test('a world that is stopped after the restore stays closed', async () => {
  const nodes = await cutOff();
  const owner = restore(nodes);
  await nodes.pass(10);
  await stop(nodes, ALL, 160);
  start(nodes, ALL);
  assert.equal(await verdictOn(nodes, owner), 'fenced');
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
