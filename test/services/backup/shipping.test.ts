import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { timeOfMoment } from '../../../src/base/moment.ts';
import { Random } from '../../../src/base/random.ts';
import { MARK_NONE } from '../../../src/runtime/journal-group.ts';
import { endOfState } from '../../../src/runtime/stored-log.ts';
import { findCut, findEntry, listBackup, readNewest, lostPlay } from '../../../src/services/backup/reader.ts';
import { BackupWatch } from '../../../src/host/status/backup-watch.ts';
import { withBackup } from '../../../src/services/topology/backup-plan.ts';
import { rewindByLoss } from '../../../src/services/topology/rewind.ts';
import { assertExcusedGap } from '../../sim/backup/excused-gap.ts';
import { ECONOMY, ShippingNodes } from './shipping-nodes.ts';

const MINUTE = { keepMs: 60_000 };

async function running(options?: ConstructorParameters<typeof ShippingNodes>[0], moments = 10): Promise<ShippingNodes> {
  const nodes = new ShippingNodes(options);
  await nodes.pass(moments);
  return nodes;
}

async function assertCurrent(nodes: ShippingNodes, spans: number): Promise<void> {
  assert.equal((await findCut(nodes.bucket)).moment, nodes.moment);
  assert.equal(await nodes.checkSpans(), spans);
}

test('a new leader ships what the dead one never did', async () => {
  const nodes = await running({ baseEveryMs: 10_000 }, 25);
  nodes.nodes.delete(1);
  await nodes.pass(5);
  nodes.economy.elect(2);
  nodes.world.elect(3);
  await nodes.pass(1);
  await assertCurrent(nodes, 1);
});

test('nodes that restart from checkpoints leave no gap', async () => {
  const nodes = await running({}, 25);
  nodes.nodes.clear();
  await nodes.pass(3);
  for (const node of [1, 2, 3]) nodes.start(node);
  await nodes.pass(2);
  await assertCurrent(nodes, 1);
});

test('a bucket that was away gets the backlog, also from a former leader', async () => {
  const nodes = await running();
  nodes.bucket.trouble = 'the bucket is away';
  await nodes.pass(25);
  nodes.economy.elect(2);
  await nodes.pass(25);
  assert.match(nodes.troubles.list()[0]?.text ?? '', /is behind. The bucket is away/);
  nodes.bucket.trouble = undefined;
  await nodes.pass(10);
  await assertCurrent(nodes, 1);
  assert.deepEqual(nodes.troubles.list(), []);
});

test('a bucket that hangs costs bounded memory, and then a stated gap', async () => {
  const nodes = await running({ backlogBytesMax: 10_000 });
  const [{ promise, resolve }, { put }] = [Promise.withResolvers<void>(), nodes];
  let calls = 0;
  nodes.put = (key, bytes) => (calls++, promise.then(() => put(key, bytes)));
  await nodes.pass(50);
  const { backlogBytes, gaps, trouble } = nodes.nodes.get(1)?.status() ?? {};
  assert.deepEqual([backlogBytes, gaps, trouble, calls], [0, 1, 'The bucket is too slow.', 3]);
  resolve();
  await nodes.pass(5);
  await assertCurrent(nodes, 2);
  await assert.rejects(nodes.check(nodes.moment - 60), /has a gap/);
});

test('writes that a primary loses are in no moment, even if a base had them', async () => {
  const nodes = await running({ baseEveryMs: 2_000 });
  const { mark } = nodes.economy;
  nodes.economy.committed = mark.index;
  await nodes.pass(4);
  nodes.economy.replace(mark);
  nodes.economy.committed = Infinity;
  nodes.economy.elect(1);
  await nodes.pass(8);
  await assertCurrent(nodes, 1);
});

for (const [name, index] of [
  ['a restored region', 100],
  ['a log on emptied disks', 0],
] as const) {
  test(`${name} never continues its former history`, async () => {
    const nodes = await running();
    const [{ moment }, before] = [nodes, await (await findCut(nodes.bucket)).read(ECONOMY)];
    nodes.economy.replace({ ...MARK_NONE, index, term: index && 1, timeMs: index && nodes.clock.wallMs() });
    await nodes.pass(20);
    await nodes.check(nodes.moment);
    await assert.rejects(nodes.check(moment + 1), /has a gap/);
    assert.deepEqual(await (await findCut(nodes.bucket, { atMs: timeOfMoment(moment) })).read(ECONOMY), before);
  });
}

test('a moment needs most copies of the store, and a single log needs none', async () => {
  const nodes = await running();
  const { moment } = nodes;
  for (const node of [2, 3]) nodes.nodes.delete(node);
  await nodes.pass(3);
  const cut = await findCut(nodes.bucket);
  assert.equal(cut.moment, moment);
  const newest = (await readNewest(nodes.bucket, cut.timeline, ECONOMY)) ?? assert.fail();
  assert.equal(endOfState(newest).index, nodes.economy.mark.index);
});

test('a large state arrives whole', async () => {
  const nodes = new ShippingNodes({ baseEveryMs: 2_000 });
  const state = new Uint8Array(5_000_000).map((_, at) => at % 251);
  nodes.economy.stateAt = () => state;
  await nodes.pass(3);
  assert.deepEqual((await (await findCut(nodes.bucket)).read(ECONOMY)).snapshot?.state, state);
});

test('an entry comes with the state just before it', async () => {
  const { bucket, economy } = await running({ baseEveryMs: 6_000 });
  for (const entry of economy.entries) {
    const found = await findEntry(bucket, { log: 'economy', index: entry.index });
    assert.deepEqual([found.entry, endOfState(found.before).index], [entry, entry.index - 1]);
  }
  await assert.rejects(findEntry(bucket, { log: 'economy', index: 5, term: 2 }), { kind: 'absent' });
});

test('no damaged, swapped or missing object gives a wrong world', async () => {
  const nodes = await running({}, 5);
  const { objects } = nodes.bucket;
  const [other] = objects.values();
  let refused = 0;
  for (const [key, bytes] of [...objects]) {
    for (const wrong of [bytes.subarray(0, -1), other, undefined]) {
      if (wrong === undefined) objects.delete(key);
      else objects.set(key, wrong);
      await nodes.check(nodes.moment).catch((cause: Error) => {
        assert.equal(cause.name, 'BackupError');
        refused += 1;
      });
    }
    objects.set(key, bytes);
  }
  assert.ok(refused >= 15);
  objects.set([...objects.keys()].findLast((key) => /\/1\/.*bundle/.test(key)) ?? '', new Uint8Array(3));
  await assert.rejects(findCut(nodes.bucket), /is damaged.*add `--at /);
  await nodes.check(nodes.moment - 2);
});

test('damaged indexes and a damaged horizon cost no moment, and stop no node', async () => {
  const nodes = await running(MINUTE, 50);
  const [{ objects }, spans] = [nodes.bucket, await nodes.spans()];
  const damage = (pattern: RegExp): void => {
    for (const key of objects.keys()) if (pattern.test(key)) objects.set(key, new Uint8Array(3));
    for (const node of [1, 2, 3]) nodes.start(node);
  };
  damage(/^index[^.]*$/);
  assert.deepEqual(await nodes.spans(), spans);
  await nodes.pass(12);
  await assertCurrent(nodes, 1);
  assert.equal(nodes.troubles.list().length, 0);
  damage(/^index/);
  await nodes.pass(3);
  assert.match(nodes.troubles.list()[0]?.text ?? '', /is damaged.*backup --stop/);
  const { backup } = nodes.topology;
  nodes.adopt(withBackup(withBackup(nodes.topology, undefined), backup));
  await nodes.pass(5);
  await assertCurrent(nodes, 1);
});

test('a stalled backup grows old, even while moments run ahead of the clock', async () => {
  const nodes = await running();
  nodes.ahead = 3_600;
  await nodes.pass(2);
  const { moment } = nodes;
  nodes.bucket.trouble = 'the bucket is away';
  await nodes.pass(20);
  assert.equal(nodes.nodes.get(1)?.status()?.logs[0]?.moment, moment);
});

test('the seeds excuse only a short gap, after a failover to a node that has just loaded a state', async () => {
  const judge = async (downMoments: number, isElected: boolean): Promise<void> => {
    const nodes = await running();
    const { moment, economy } = nodes;
    economy.leader = 0;
    await nodes.pass(downMoments);
    economy.replace(economy.mark);
    if (isElected) economy.elect(2);
    else economy.leader = 1;
    await nodes.pass(4);
    await assertExcusedGap(nodes.bucket, moment + 2);
  };
  await judge(2, true);
  await assert.rejects(judge(2, false), /without a new leader/);
  await assert.rejects(judge(8, true), /a long gap/);
});

test('erased text leaves a quiet log and a departed node after the retention', async () => {
  const nodes = await running(MINUTE);
  const { moment } = nodes;
  for (const text of ['a secret', 'erased']) {
    for (const log of [nodes.world, ...nodes.stores.values()]) nodes.write(text, log);
    await nodes.pass(16);
  }
  nodes.nodes.delete(3);
  nodes.adopt({ ...nodes.topology, retired: [nodeId(3)] });
  assert.ok(nodes.has('a secret'));
  await nodes.pass(55);
  assert.ok(!nodes.has('a secret'));
  assert.deepEqual(
    [...nodes.bucket.objects.keys()].filter((key) => /\/3(\/|$)/.test(key)),
    [],
  );
  await assertCurrent(nodes, 1);
  await nodes.check(nodes.moment - 60);
  await assert.rejects(nodes.check(moment), /outside the retention/);
});

test('a full bucket loses its old objects, but never its newest moment', async () => {
  const nodes = await running(MINUTE, 50);
  const [{ moment }, { size }] = [nodes, nodes.bucket.objects];
  nodes.put = async () => ({ kind: 'uncertain', why: 'the bucket is full' });
  await nodes.pass(60);
  assert.ok(nodes.bucket.objects.size < size);
  await nodes.checkSpans(1);
  await nodes.check(moment);
  nodes.put = (key, bytes) => nodes.bucket.put(key, bytes);
  await nodes.pass(30);
  await assertCurrent(nodes, 1);
  assert.deepEqual(nodes.troubles.list(), []);
});

test('a rewind begins a timeline, and the former one stays for its retention', async () => {
  const nodes = await running({ keepMs: 120_000 });
  const [{ moment }, [former]] = [nodes, await listBackup(nodes.bucket)];
  nodes.adopt({ ...nodes.topology, backup: { to: '/bucket', ...MINUTE }, rewind: rewindByLoss(undefined, 1) });
  await nodes.pass(55);
  assert.equal((await findCut(nodes.bucket, { atMs: timeOfMoment(moment) })).timeline, former?.id);
  assert.notEqual((await findCut(nodes.bucket)).timeline, former?.id);
  await nodes.check(moment);
  await nodes.pass(20);
  assert.ok(!nodes.has(former?.id ?? ''));
});

test('a backup that is off has no timer, and sees no entry', async () => {
  const nodes = await running();
  nodes.adopt(withBackup(nodes.topology, undefined));
  assert.deepEqual([nodes.clock.timers, nodes.economy.copies.get(1)?.state.listener], [0, undefined]);
});

test('ten times the history costs a listing nothing, and a restore only a longer search', async (t) => {
  const nodes = await running({ baseEveryMs: 20_000 }, 65);
  const { moment } = nodes;
  const count = async (read: () => Promise<unknown>): Promise<number> => {
    const spies = [t.mock.method(nodes.bucket, 'get'), t.mock.method(nodes.bucket, 'list')] as const;
    await read();
    const listed = await Promise.all(spies[1].mock.calls.map(({ result }) => result));
    const fetched = spies[0].mock.callCount();
    t.mock.reset();
    return listed.reduce((sum, page) => sum + (page?.kind === 'done' ? page.value.length : 0), fetched);
  };
  const costs = async () => [await count(() => nodes.spans()), await count(() => nodes.check(moment - 60))] as const;
  const young = await costs();
  await nodes.pass(600);
  const old = await costs();
  assert.equal(old[0], young[0]);
  assert.ok(old[1] <= young[1] + 15, `${old[1]} objects, after ${young[1]}`);
});

test('every kept moment is right after crashes, elections, failed uploads and sweeps', async () => {
  for (let seed = 1; seed <= Number(process.env['SHIPPING_SEEDS'] ?? 4); seed++) {
    const random = new Random(`shipping ${seed}`);
    const nodes = await running({ ...MINUTE, baseEveryMs: random.integer(4_000, 30_000) });
    const { put } = nodes;
    const failing: typeof put = async (key, bytes) => {
      if (random.chance(1, 2)) return put(key, bytes);
      if (random.chance(1, 2)) await put(key, bytes);
      return { kind: 'uncertain', why: 'the answer was lost' };
    };
    for (let round = 0; round < 30; round++) {
      const node = random.integer(1, 3);
      const faults = [
        () => nodes.start(node),
        () => nodes.start(node),
        () => void nodes.nodes.delete(node),
        () => nodes.economy.elect(node),
        () => nodes.world.elect(node),
        () => void (nodes.put = nodes.put === put ? failing : put),
      ];
      random.pick(faults)?.();
      await nodes.pass(random.integer(0, 12));
      if (round % 5 === 4) await nodes.checkSpans(23);
    }
    nodes.put = put;
    for (const node of [1, 2, 3]) if (!nodes.nodes.has(node)) nodes.start(node);
    await nodes.pass(5);
    await nodes.check(nodes.moment);
  }
});

test('a clock that jumps past the retention leaves half of the history, and a wrong time is reported', async () => {
  const nodes = await running({ keepMs: 240_000 }, 100);
  const { moment } = nodes;
  nodes.jumpedMs = 86_400_000;
  await nodes.pass(35);
  await nodes.check(moment - 40);
  await nodes.pass(60);
  await assert.rejects(nodes.check(moment), /outside the retention/);
  nodes.jumpedMs = 0;
  await nodes.pass(1);
  assert.match(nodes.troubles.list()[0]?.text ?? '', /times are 14\d\d min ahead/);
});

test('a time between two markers gives the earlier one, so no later play stays', async () => {
  const nodes = await running();
  const { moment } = nodes;
  await nodes.pass(2);
  const cut = await findCut(nodes.bucket, { atMs: timeOfMoment(moment + 1) });
  assert.equal(cut.moment, moment);
  nodes.economy.check(await cut.read(ECONOMY), moment);
});

test('a restore and the status report a gap, although no node has dropped an entry', async () => {
  const nodes = await running();
  const { economy, world } = nodes;
  const reports = () => [...nodes.nodes].map(([node, each]) => ({ node: nodeId(node), backup: each.status() }));
  const hasGap = () => new BackupWatch().see(nodes.topology, reports(), nodes.clock.wallMs())?.hasGap;
  economy.leader = 0;
  await nodes.pass(10);
  assert.match(lostPlay(await listBackup(nodes.bucket)) ?? '', /ends with a gap/);
  assert.equal(hasGap(), false);
  economy.replace(economy.mark);
  economy.elect(2);
  await nodes.pass(4);
  world.elect(3);
  await nodes.pass(2);
  assert.deepEqual([hasGap(), lostPlay(await listBackup(nodes.bucket))], [true, undefined]);
  assert.ok(reports().every(({ backup }) => backup?.gaps === 0));
});
