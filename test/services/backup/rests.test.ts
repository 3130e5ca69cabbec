// A world without play uploads almost nothing, and its backup keeps every promise.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { timeOfMoment } from '../../../src/base/moment.ts';
import { Random } from '../../../src/base/random.ts';
import { BackupWatch } from '../../../src/host/status/backup-watch.ts';
import { endOfState } from '../../../src/runtime/stored-log.ts';
import { findCut, listBackup, lostPlay } from '../../../src/services/backup/reader.ts';
import { ringBell } from '../../../src/services/backup/rest-note.ts';
import { isFenced } from '../../../src/services/backup/timeline.ts';
import { backupPlan, withBackup } from '../../../src/services/topology/backup-plan.ts';
import { ECONOMY, ShippingNodes, type ShippingOptions } from './shipping-nodes.ts';

const [MINUTE_MS, HOUR_MS] = [60_000, 3_600_000];

async function resting(options: ShippingOptions = {}): Promise<ShippingNodes> {
  const nodes = new ShippingNodes({ ...options, canRest: true });
  await nodes.live(10_000);
  nodes.play('before the rest');
  await nodes.live(2 * MINUTE_MS);
  return nodes;
}

/** Says whether a restore has the economy's last command. */
async function hasLastPlay({ bucket, economy }: ShippingNodes, atMs?: number): Promise<boolean> {
  const { index } = economy.entries.findLast(({ kind }) => kind === 'command') ?? assert.fail();
  return endOfState(await (await findCut(bucket, { atMs })).read(ECONOMY)).index >= index;
}

function viewOf(nodes: ShippingNodes, watch = new BackupWatch()) {
  const reports = [...nodes.nodes].map(([node, each]) => ({
    node: nodeId(node),
    backup: each.status(),
    store: {},
  }));
  return watch.see(nodes.topology, reports, nodes.clock.wallMs()) ?? assert.fail();
}

async function playFor(nodes: ShippingNodes, ms: number): Promise<void> {
  for (let left = ms; left > 0; left -= 1_000) {
    nodes.play(`with ${left} ms left`);
    await nodes.live(1_000);
  }
}

/** Returns the requests of 30 days, if all were like the time that `pass` takes. */
async function monthOf(t: TestContext, { bucket, clock }: ShippingNodes, pass: () => Promise<void>) {
  const spies = (['put', 'list', 'get'] as const).map((name) => t.mock.method(bucket, name));
  const beganMs = clock.monotonicMs();
  await pass();
  const times = (720 * HOUR_MS) / (clock.monotonicMs() - beganMs);
  const [puts = 0, lists = 0, reads = 0] = spies.map(({ mock }) => Math.round(mock.callCount() * times));
  t.mock.reset();
  t.diagnostic(`${puts + lists} PUT and LIST, and ${reads} GET a month`);
  return { writes: puts + lists, dollars: (5 * (puts + lists) + 0.4 * reads) / 1e6 };
}

function assertNear(measured: number, estimate: number = 0): void {
  assert.ok(Math.abs(measured / estimate - 1) < 0.25, `${measured} requests, and ${estimate} were estimated`);
}

test('an idle world costs under a dollar a month, and its backup stays young', async (t) => {
  const nodes = await resting();
  const { writes, dollars } = await monthOf(t, nodes, () => nodes.live(2 * HOUR_MS));
  const { ageMs = Infinity, isBehind, hasGap, monthlyWrites } = viewOf(nodes);
  assert.ok(dollars < 1 && ageMs < 10_000, `$${dollars}, ${ageMs} ms`);
  assertNear(writes, monthlyWrites?.idle);
  assert.deepEqual([isBehind, hasGap, nodes.troubles.list(), await nodes.checkSpans(601)], [false, false, [], 1]);
});

for (const lossMs of [10_000, MINUTE_MS]) {
  test(`a world that may lose ${lossMs} ms loses no more, and sends the requests that status shows`, async (t) => {
    const nodes = await resting({ lossMs });
    const { writes } = await monthOf(t, nodes, () => playFor(nodes, 10 * MINUTE_MS));
    assertNear(writes, viewOf(nodes).monthlyWrites?.inPlay);
    for (let second = 0; second < lossMs / 1_000; second++) {
      await playFor(nodes, 1_000);
      const lostMs = nodes.clock.wallMs() - timeOfMoment((await findCut(nodes.bucket)).moment);
      assert.ok(lostMs <= lossMs - 4_000, `${lostMs} ms`);
      assert.deepEqual([viewOf(nodes).isBehind, nodes.troubles.list()], [false, []]);
    }
    await nodes.live(lossMs - 4_000);
    assert.ok(await hasLastPlay(nodes));
  });
}

test('the first call after a rest is safe within seconds, and no time of that rest has it', async () => {
  const nodes = await resting();
  nodes.economy.elect(2);
  await nodes.live(5 * MINUTE_MS);
  const calledMs = nodes.clock.wallMs();
  nodes.play('after the rest');
  for (let second = 0; second < 8; second++) {
    await nodes.live(1_000);
    assert.deepEqual([viewOf(nodes).isBehind, lostPlay(await listBackup(nodes.bucket))], [false, undefined]);
  }
  const times = [undefined, calledMs - 1_000, calledMs - MINUTE_MS];
  assert.deepEqual(await Promise.all(times.map((atMs) => hasLastPlay(nodes, atMs))), [true, false, false]);
  assert.equal(await nodes.checkSpans(), 1);
});

test('a time in the present rest gives its first moment, but a time after a lost world is too new', async () => {
  const nodes = await resting();
  const [{ bucket }, nowMs] = [nodes, nodes.clock.wallMs()];
  assert.ok(await hasLastPlay(nodes, nowMs));
  assert.ok(timeOfMoment((await listBackup(bucket))[0]?.restsUntil ?? 0) > nowMs);
  await assert.rejects(findCut(bucket, { atMs: nowMs + HOUR_MS }), /too new/);
  await playFor(nodes, 5_000);
  await assert.rejects(findCut(bucket, { atMs: nodes.clock.wallMs() + 10_000 }), /too new/);
});

test('a rest covers no time of a later timeline', async () => {
  const nodes = await resting();
  // A world that is lost during a rest leaves its note behind.
  nodes.bucket.remove = async () => ({ kind: 'done', value: null });
  const { timeline: _, ...restored } = nodes.topology;
  nodes.adopt(restored);
  await playFor(nodes, MINUTE_MS);
  await assert.rejects(findCut(nodes.bucket, { atMs: nodes.clock.wallMs() + 2_000 }), /too new/);
});

test('a rest ends when its backup stops', async () => {
  const nodes = await resting();
  nodes.adopt(withBackup(nodes.topology, undefined));
  await playFor(nodes, MINUTE_MS);
  await assert.rejects(findCut(nodes.bucket, { atMs: nodes.clock.wallMs() }), /too new/);
});

test('a bucket that fails during a rest is reported, and the backup grows old', async () => {
  const nodes = await resting();
  nodes.bucket.trouble = 'the bucket is away';
  await nodes.live(40_000);
  assert.match(nodes.troubles.list()[0]?.text ?? '', /is behind. The bucket is away/);
  assert.ok(viewOf(nodes).isBehind);
  nodes.bucket.trouble = undefined;
  await nodes.live(20_000);
  const { size } = nodes.bucket.objects;
  await nodes.live(MINUTE_MS);
  assert.deepEqual([viewOf(nodes).isBehind, nodes.troubles.list(), nodes.bucket.objects.size], [false, [], size]);
});

test('a node that misses the end of a rest makes the backup old, until it hears again', async () => {
  const [nodes, watch] = [await resting(), new BackupWatch()];
  nodes.economy.elect(2);
  await nodes.live(20_000);
  nodes.deaf.add(2);
  nodes.play('unheard', nodes.world);
  for (let poll = 0; poll < 8; poll++) await nodes.live(5_000).then(() => viewOf(nodes, watch));
  assert.deepEqual(viewOf(nodes, watch).awaited, ['economy']);
  nodes.deaf.clear();
  await nodes.live(10_000);
  assert.equal(viewOf(nodes, watch).isBehind, false);
});

for (const lossMs of [10_000, 2 * MINUTE_MS]) {
  test(`a copy of a resting world that may lose ${lossMs} ms is fenced, and stores nothing`, async () => {
    const nodes = await resting({ lossMs });
    const copy = nodes.copy();
    copy.put = (key) => assert.fail(key);
    for (let second = 0; second < 20; second++) for (const each of [nodes, copy]) await each.live(1_000);
    assert.deepEqual([isFenced(copy.topology), isFenced(nodes.topology), nodes.troubles.list()], [true, false, []]);
  });

  test(`a resting world that may lose ${lossMs} ms answers its bell with a new moment`, async () => {
    const nodes = await resting({ lossMs });
    const { timeline, moment } = await findCut(nodes.bucket);
    await ringBell(nodes.bucket, timeline);
    await nodes.live(6_000);
    assert.ok((await findCut(nodes.bucket)).moment > moment);
  });
}

test('a resting world restarts without a gap, even if its bucket refuses removals', async () => {
  const nodes = await resting();
  nodes.bucket.remove = async () => ({ kind: 'unavailable', why: 'access is denied' });
  for (const node of [1, 2, 3]) nodes.start(node);
  nodes.play('after the restart');
  await nodes.live(9_000);
  assert.deepEqual([await hasLastPlay(nodes), await nodes.checkSpans()], [true, 1]);
});

test('erased text leaves a resting world after the retention, but not when the clock jumps', async () => {
  const nodes = await resting({ keepMs: 20 * MINUTE_MS });
  nodes.play('erased');
  await nodes.live(45 * MINUTE_MS);
  assert.ok(!nodes.has('before the rest'));
  const { moment } = nodes;
  await nodes.check(moment - 19 * 60);
  nodes.jumpedMs = 24 * HOUR_MS;
  await nodes.live(6 * MINUTE_MS);
  await nodes.check(moment - 4 * 60);
});

test('the default loss stays out of the topology', () => {
  const plan = { to: '/bucket', keepMs: HOUR_MS };
  for (const given of [plan, { ...plan, lossMs: 10_000 }]) assert.deepEqual(backupPlan.parse(given, 'plan'), plan);
  assert.throws(() => backupPlan.parse({ ...plan, lossMs: 9_000 }, 'plan'), /lossMs/);
});

test('no call is lost and no moment is wrong after rests, restarts, elections and outages', async () => {
  for (let seed = 1; seed <= Number(process.env['REST_SEEDS'] ?? 4); seed++) {
    const random = new Random(`rests ${seed}`);
    const lossMs = random.pick([10_000, 10_000, 40_000]) ?? 0;
    const nodes = await resting({ lossMs, keepMs: random.pick([10 * MINUTE_MS, 24 * HOUR_MS]) ?? 0 });
    for (let round = 0; round < 15; round++) {
      const node = random.integer(1, 3);
      const faults = [
        () => nodes.start(node),
        () => nodes.economy.elect(node),
        () => nodes.world.elect(node),
        () => nodes.play('in the store', nodes.stores.get(node)),
        () => void (nodes.bucket.trouble = 'the bucket is away'),
      ];
      random.pick(faults)?.();
      await nodes.live(random.pick([0, 1_000, 3_000, 8_000, 90_000]) ?? 0);
      nodes.bucket.trouble = undefined;
      nodes.play(`round ${round}`);
      await nodes.live(lossMs);
      assert.ok(await hasLastPlay(nodes), `seed ${seed} loses the call of round ${round}`);
      await nodes.live(random.pick([0, 1_000, 5_000, 60_000]) ?? 0);
      assert.equal(viewOf(nodes).isBehind, false, `seed ${seed}, round ${round}`);
    }
    assert.equal(await nodes.checkSpans(53), 1, `seed ${seed}`);
  }
});
