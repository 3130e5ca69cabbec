// The nodes of one machine share an upload, and their backup keeps every promise.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { timeOfMoment } from '../../../src/base/moment.ts';
import { Random } from '../../../src/base/random.ts';
import { BackupWatch } from '../../../src/host/status/backup-watch.ts';
import { pauseFor } from '../../../src/runtime/in-pieces.ts';
import { valueOf } from '../../../src/services/backup/backup-error.ts';
import { readCatalogs } from '../../../src/services/backup/catalog.ts';
import { findCut } from '../../../src/services/backup/reader.ts';
import { lossOfBucket } from '../../../src/services/backup/timeline.ts';
import { ShippingNodes, type ShippingOptions } from './shipping-nodes.ts';

const MINUTE_MS = 60_000;

/** Node 1 carries, and the others lead the logs. */
async function riding(options: ShippingOptions = {}): Promise<ShippingNodes> {
  const nodes = new ShippingNodes({ ...options, canRest: true });
  nodes.economy.elect(2);
  nodes.world.elect(3);
  await playFor(nodes, 20_000);
  return nodes;
}

async function playFor(nodes: ShippingNodes, ms: number, look?: () => Promise<void>): Promise<void> {
  for (let left = ms; left > 0; left -= 1_000) {
    nodes.play(`at ${nodes.clock.wallMs()}`);
    await nodes.live(1_000);
    await look?.();
  }
}

/** Plays, and returns how many bundles each node has stored by itself meanwhile. */
async function uploadsIn(nodes: ShippingNodes, ms: number): Promise<readonly number[]> {
  const before = new Set(nodes.bucket.objects.keys());
  await playFor(nodes, ms);
  const keys = [...nodes.bucket.objects.keys()].filter((key) => key.endsWith('.bundle') && !before.has(key));
  return ['1', '2', '3'].map((node) => keys.filter((key) => key.split('/')[2] === node).length);
}

function viewOf(nodes: ShippingNodes) {
  const reports = [...nodes.nodes].map(([node, each]) => ({
    node: nodeId(node),
    backup: each.status(),
    store: {},
  }));
  return new BackupWatch().see(nodes.topology, reports, nodes.clock.wallMs()) ?? assert.fail();
}

/** Returns the play that losing every machine would cost now. No node may report a marker that the bucket lacks. */
async function lostMs(nodes: ShippingNodes): Promise<number> {
  const { logs, spans, faults } = (await readCatalogs(nodes.bucket))[0] ?? assert.fail();
  for (const [node, each] of nodes.nodes) {
    const own = [...logs.values()].flat().filter(({ shelf }) => shelf.node === node);
    for (const { log, moment, restsAt = moment } of each.status()?.logs ?? [])
      assert.ok(restsAt === 0 || own.some(({ name, last }) => name === log && last.moment >= restsAt), log);
  }
  assert.deepEqual(faults, []);
  return nodes.clock.wallMs() - timeOfMoment(spans.at(-1)?.to ?? 0);
}

test('one node of a machine stores all bundles, and status expects a third of the requests', async () => {
  const [together, apart] = [await riding(), await riding({ isApart: true })];
  assert.deepEqual(await uploadsIn(together, 6 * MINUTE_MS), [180, 0, 0]);
  assert.deepEqual(await uploadsIn(apart, MINUTE_MS), [30, 30, 30]);
  const estimates = [together, apart].map((nodes) => viewOf(nodes).monthlyWrites?.inPlay);
  assert.deepEqual([estimates, await together.checkSpans(31)], [[1_500_000, 4_300_000], 1]);
});

const FAULTS: Record<string, (nodes: ShippingNodes) => void> = {
  dies: (nodes) => void nodes.nodes.delete(1),
  hangs: (nodes) => void nodes.hung.add(1),
  'is cut off': (nodes) => void (nodes.passes = (from, to) => from !== 1 && to !== 1),
  'never confirms a parcel': (nodes) => void (nodes.passes = (_from, _to, topic) => topic !== 'backup-stored'),
  'waits for the bucket forever': (nodes) => {
    const { put } = nodes;
    nodes.put = (key, bytes) => (key.split('/')[2] === '1' ? new Promise(() => {}) : put(key, bytes));
  },
};

for (const [fault, strike] of Object.entries(FAULTS)) {
  test(`the riders lose no more than they may, and leave no gap, if their carrier ${fault}`, async () => {
    for (const lossMs of [10_000, 30_000]) {
      for (const afterMs of [0, 1_000]) {
        const nodes = await riding({ lossMs });
        await playFor(nodes, 2 * lossMs + afterMs);
        strike(nodes);
        await playFor(nodes, 2 * lossMs, async () => assert.ok((await lostMs(nodes)) <= lossMs - 2_000));
        assert.equal(await nodes.checkSpans(), 1);
      }
    }
  });
}

test("quiet logs get new bases once their machine's entries weigh much, since a restore fetches those too", async () => {
  const nodes = await riding({ baseAfterBytes: 100_000 });
  for (let left = 60; left > 0; left--) {
    nodes.play('x'.repeat(10_000));
    await nodes.live(1_000);
  }
  // The carrier and both riders each have a copy of the store, which has a marker for each upload.
  const uploads = [...(await (await findCut(nodes.bucket)).readStore()).values()].map(({ entries }) => entries.length);
  assert.ok(uploads.length === 3 && Math.max(...uploads) < 10, uploads.join());
});

test('riders return to their carrier although each upload outlasts half a moment', async () => {
  const nodes = await riding();
  const { put, passes, clock } = nodes;
  nodes.put = async (key, bytes) => {
    if (key.split('/')[2] !== '1') await pauseFor(clock, 2_000);
    return put(key, bytes);
  };
  nodes.passes = () => false;
  await playFor(nodes, 10_000);
  nodes.passes = passes;
  await playFor(nodes, 20_000);
  assert.deepEqual([await uploadsIn(nodes, 10_000), await nodes.checkSpans()], [[5, 0, 0], 1]);
});

test('a carrier whose upload has hung takes no parcel of a new timeline into the former one', async () => {
  const nodes = await riding();
  const [hang, { receipts }] = [Promise.withResolvers<void>(), nodes];
  nodes.writeReceipt = async (node, receipt) => (node === 1 ? hang.promise : void receipts.set(node, receipt));
  await playFor(nodes, 2_000);
  nodes.writeReceipt = async (node, receipt) => void receipts.set(node, receipt);
  const { timeline: _, ...untimed } = nodes.topology;
  nodes.adopt(untimed);
  await playFor(nodes, 20_000);
  hang.resolve();
  await playFor(nodes, 10_000);
  assert.deepEqual(
    [(await readCatalogs(nodes.bucket)).flatMap(({ faults }) => faults), await nodes.checkSpans()],
    [[], 1],
  );
});

test('the next node carries while the first one is down', async () => {
  const nodes = await riding();
  nodes.nodes.delete(1);
  await playFor(nodes, 10_000);
  assert.deepEqual(await uploadsIn(nodes, 20_000), [0, 10, 0]);
  nodes.start(1);
  await playFor(nodes, 20_000);
  assert.deepEqual([await uploadsIn(nodes, 20_000), await nodes.checkSpans(3)], [[10, 0, 0], 1]);
});

test('a rider that hangs holds up nobody', async () => {
  const nodes = await riding();
  nodes.economy.elect(3);
  await playFor(nodes, 10_000);
  nodes.hung.add(2);
  await playFor(nodes, 20_000, async () => assert.ok((await lostMs(nodes)) <= 6_000));
  assert.deepEqual(await uploadsIn(nodes, 20_000), [10, 0, 0]);
});

test('a rider stores a large bundle itself, and also one whose code the bucket may lack', async () => {
  const nodes = await riding();
  for (let left = 8; left > 0; left--) nodes.play('x'.repeat(220_000));
  assert.deepEqual(await uploadsIn(nodes, 10_000), [5, 1, 0]);
  nodes.prepare = (node) => node !== 3;
  assert.deepEqual([await uploadsIn(nodes, 10_000), await nodes.checkSpans(3)], [[5, 0, 5], 1]);
});

test("riders don't go alone in a world that often rests, so their carrier's index stays short", async () => {
  const nodes = await riding();
  const ridesAfter = async (calls: number): Promise<number | undefined> => {
    for (let call = 0; call < calls; call++) {
      nodes.play(`call ${call}`);
      await nodes.live(15_000);
    }
    return (await readCatalogs(nodes.bucket))[0]?.shelves.flatMap(({ index }) => index.rides).length;
  };
  const first = await ridesAfter(1);
  assert.deepEqual([await ridesAfter(20), await nodes.checkSpans(11)], [first, 1]);
});

test("retention keeps a carrier's bundles for its riders, and removes them after a machine has left", async () => {
  const nodes = await riding({ keepMs: 4 * MINUTE_MS });
  // The carrier itself then needs none of its bundles.
  nodes.stores.get(1)?.elect(0);
  await playFor(nodes, 10 * MINUTE_MS);
  assert.equal(await nodes.checkSpans(17), 1);
  await nodes.check(nodes.moment - 230);
  for (const text of ['a secret', 'erased']) nodes.play(text);
  await playFor(nodes, 6_000);
  nodes.nodes.delete(1);
  nodes.adopt({ ...nodes.topology, retired: [nodeId(1)] });
  await playFor(nodes, 3 * MINUTE_MS);
  assert.deepEqual([nodes.has('a secret'), await nodes.checkSpans(17)], [true, 1]);
  await playFor(nodes, 7 * MINUTE_MS);
  const left = [...nodes.bucket.objects.keys()].filter((key) => /\/1(\/|$)/.test(key));
  assert.deepEqual([nodes.has('a secret'), left, await nodes.checkSpans(17)], [false, [], 1]);
});

test("a sweep keeps the parcels of a rider whose index came after the sweep's list", async () => {
  const nodes = await riding({ keepMs: 4 * MINUTE_MS, baseEveryMs: 4_000 });
  const { bucket, put } = nodes;
  // Node 3 then needs older uploads than the others.
  nodes.world.elect(2);
  nodes.put = (key, bytes) => (/\/3\/.*base/.test(key) ? new Promise(() => {}) : put(key, bytes));
  const list = bucket.list.bind(bucket);
  bucket.list = async (prefix, range) => {
    const value = valueOf(await list(prefix, range)).filter(({ key }) => !/^index\/.*\/3/.test(key));
    return { kind: 'done', value };
  };
  await playFor(nodes, 6 * MINUTE_MS);
  bucket.list = list;
  assert.equal((await (await findCut(bucket)).readStore()).size, 3);
});

test('a restore refuses a damaged upload that a rider needs, and never takes an older moment by itself', async () => {
  const nodes = await riding();
  const { objects } = nodes.bucket;
  const [last = '', earlier = ''] = [...objects.keys()].filter((key) => key.endsWith('.bundle')).toReversed();
  for (const key of [last, earlier]) {
    const bytes = objects.get(key) ?? assert.fail();
    objects.set(key, bytes.subarray(0, -1));
    await assert.rejects(findCut(nodes.bucket), /is damaged.*add `--at /);
    objects.set(key, bytes);
  }
});

test("a rider's rolled-back disk is noticed by its parcels, and ships again", async () => {
  const nodes = await riding();
  const old = nodes.receipts.get(3) ?? assert.fail();
  await playFor(nodes, 4_000);
  nodes.receipts.set(3, old);
  nodes.start(3);
  const troubles = new Set<string | undefined>();
  await playFor(nodes, 20_000, async () => void troubles.add(nodes.nodes.get(3)?.status()?.trouble));
  assert.match([...troubles].join(), /rolled back/);
  assert.deepEqual([await uploadsIn(nodes, 20_000), await nodes.checkSpans(3)], [[10, 0, 0], 1]);
});

test("riders don't vouch for their carrier if a copy has taken over while their machine was paused", async () => {
  const nodes = await riding();
  await playFor(nodes, 50_000);
  const copy = nodes.copy();
  for (const [own, first] of [
    [copy.economy, nodes.economy],
    [copy.world, nodes.world],
  ] as const)
    own.leader = first.leader;
  await playFor(copy, 20_000);
  const indexOf = () => [...nodes.bucket.objects].find(([key]) => /^index.*\/1$/.test(key))?.[1];
  const index = indexOf();
  await playFor(nodes, 2 * MINUTE_MS);
  assert.deepEqual([lossOfBucket(nodes.topology), indexOf()], ['in-play', index]);
  await playFor(copy, MINUTE_MS);
  assert.deepEqual([lossOfBucket(copy.topology), await copy.checkSpans()], [undefined, 1]);
});

test('every kept moment is right after hangs, lost requests, failed uploads, restarts and sweeps', async () => {
  for (let seed = 1; seed <= Number(process.env['SHARING_SEEDS'] ?? 3); seed++) {
    const random = new Random(`sharing ${seed}`);
    const nodes = await riding({ keepMs: 2 * MINUTE_MS, baseEveryMs: random.integer(4_000, 60_000) });
    const { put, passes } = nodes;
    const failing: typeof put = async (key, bytes) => {
      if (random.chance(1, 2)) await put(key, bytes);
      return { kind: 'uncertain', why: 'the answer was lost' };
    };
    for (let round = 0; round < 20; round++) {
      const node = random.integer(1, 3);
      const faults = [
        () => nodes.start(node),
        () => void nodes.nodes.delete(node),
        () => void nodes.hung.add(node),
        () => nodes.economy.elect(node),
        () => nodes.world.elect(node),
        () => void (nodes.passes = () => random.chance(2, 3)),
        () => void (nodes.put = (key, bytes) => (random.chance(1, 3) ? failing : put)(key, bytes)),
      ];
      for (let left = random.integer(1, 2); left > 0; left--) random.pick(faults)?.();
      await playFor(nodes, 1_000 * random.integer(0, 10), async () => void (await lostMs(nodes)));
      Object.assign(nodes, { put, passes }).hung.clear();
      if (!nodes.nodes.has(node)) nodes.start(node);
      await playFor(nodes, 1_000 * random.integer(10, 20));
      assert.ok((await lostMs(nodes)) <= 8_000, `seed ${seed}, round ${round}`);
      if (round % 5 === 4) assert.equal(await nodes.checkSpans(13), 1, `seed ${seed}, round ${round}`);
    }
    assert.equal(lossOfBucket(nodes.topology), undefined, `seed ${seed}`);
  }
});
