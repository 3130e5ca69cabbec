// Worlds with logs in etcd go back to random moments. `ETCD_SEEDS=17` repeats a seed, and `ETCD_SEEDS=1-50` plays a range.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { MOMENT_EVERY_MS, momentAt, momentOfEntry, timeOfMoment } from '../../../src/base/moment.ts';
import { Random } from '../../../src/base/random.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { Checkpoints } from '../../../src/runtime/checkpoints.ts';
import { Journal } from '../../../src/runtime/journal.ts';
import { endOfState, newestStates } from '../../../src/runtime/stored-log.ts';
import { cutBefore, diskBefore } from '../../../src/services/backup/marked-logs.ts';
import { MomentWriter } from '../../../src/services/backup/moment-writer.ts';
import { findCut, listBackup, type WorldCut } from '../../../src/services/backup/reader.ts';
import { type LogPlan, logsOf } from '../../../src/services/changes/unfinished-changes.ts';
import { withMembersNamed } from '../../../src/services/groups/named-members.ts';
import { restoredTopology } from '../../../src/services/restore/restored-topology.ts';
import { writeDisks } from '../../../src/services/restore/write-disks.ts';
import { withBackup } from '../../../src/services/topology/backup-plan.ts';
import { withEmbeddedLogs, withLogsInEtcd } from '../../../src/services/topology/etcd-logs.ts';
import { shardsOf, withShardAdded, withShards } from '../../../src/services/topology/shards.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import { FIRST_GOLD } from '../../../src/system/holdings.ts';
import { openCopyStorage } from '../../support/copy-storage.ts';
import { untilNight } from '../../support/nightly.ts';
import type { Trader } from '../../support/trading-world.ts';
import { EtcdWorld, Servers } from './etcd-world.ts';

const SEED = withLogsInEtcd({
  ...withShards(withAllFeatures(seedTopology({ world: 'seed' }), []), 2, stockFeatures),
  engines: { log: 'etcd://127.0.0.1:2379' },
});
const PAIRS = 2;
/** A gift this close to a moment may lie on either side of it. */
const MARGIN_MS = 100;

interface Gift {
  readonly pair: number;
  readonly beganMs: number;
  readonly doneMs: number;
}

/** In each pair of traders, the first gives one gold at a time to the second. */
class Play {
  readonly world: EtcdWorld;
  readonly gifts: Gift[] = [];
  readonly #random: Random;

  constructor(world: EtcdWorld, random: Random) {
    this.world = world;
    this.#random = random;
  }

  async give(meanwhile?: () => Promise<unknown>): Promise<void> {
    const { world } = this;
    const beganMs = world.clock.wallMs();
    const sent = Array.from({ length: PAIRS }, (_, pair) => {
      const [from, to] = world.traders.slice(2 * pair) as [Trader, Trader];
      const frame = world.gift(from, to, 1);
      from.link.send(frame);
      return { pair, frame, link: from.link };
    });
    await world.clock.live(this.#random.pick([0, 3, 10, 30]) ?? 0);
    await meanwhile?.();
    for (const { pair, frame, link } of sent) {
      assert.equal((await world.decided(link, frame, 300))['kind'], 'done');
      this.gifts.push({ pair, beganMs, doneMs: world.clock.wallMs() });
    }
    await world.clock.live(this.#random.integer(1, 700));
  }

  async disturb(count: number): Promise<void> {
    const [{ world }, random] = [this, this.#random];
    const group = (): string => random.pick(world.latestTopology.groups)?.name ?? '';
    const kill = () => world.restart(world.leaderOf(group()) ?? nodeId(1));
    const lose = async (fault: 'away' | 'mute'): Promise<void> => {
      world.servers.fault = fault;
      await world.clock.live(random.pick([200, 1_000, 3_500]) ?? 0);
      world.servers.fault = 'none';
    };
    const addShard = () => world.change((now) => withShardAdded(now, { count: 3, code: { features: stockFeatures } }));
    const move = (name: string) => world.moveLog(name, world.groupPlan(name).log === 'etcd' ? 'embedded' : 'etcd');
    const rest = () => world.clock.live(9_000);
    const faults = [kill, kill, () => lose('away'), () => lose('mute'), rest];
    await this.give(addShard);
    for (let left = count; left > 0; left--) await this.give(random.pick(faults));
    await world.until('the shard opens', () => shardsOf(world.latestTopology).every(({ isOpening }) => !isOpening));
    await world.until('all nodes are ready', () => [...world.nodes.values()].every((node) => node.isReady()));
    const moved = group();
    for (let moves = random.integer(1, 2); moves > 0; moves--) await this.give(() => move(moved));
  }
}

async function played(seed: number, faults: number): Promise<Play> {
  const random = new Random(`etcd ${seed}`);
  const world = new EtcdWorld(SEED, new Servers(random.split('etcd')));
  await world.until('all nodes are ready', () => [...world.nodes.values()].every((node) => node.isReady()));
  for (let count = 0; count < 2 * PAIRS; count++) await world.addTrader();
  await world.change((now) => withBackup(now, { to: '/b', keepMs: 86_400_000 }));
  await world.clock.live(7_000);
  const play = new Play(world, random);
  await play.disturb(faults);
  await play.give();
  await world.clock.live(7_000);
  await world.assertGold();
  return play;
}

/** A cut must end right before the first marker of its moment, and have the very entries that etcd took. */
async function assertTrue(cut: WorldCut, { taken }: Servers): Promise<void> {
  for (const { name, number } of cut.topology.groups) {
    const stored = await cut.read(number);
    const truth = taken.get(name);
    for (const entry of stored.entries.filter(({ kind }) => kind === 'command'))
      assert.deepEqual(entry, truth?.get(entry.index) ?? entry);
    const next = truth?.get(endOfState(stored).index + 1);
    assert.ok(next === undefined || momentOfEntry(next) >= cut.moment, `${name} ends early at ${cut.moment}`);
  }
}

/** Starts a world on these disks, which are named by node and log. It gets the same etcd, and a bucket of its own. */
async function started(
  topology: Topology,
  disks: ReadonlyMap<string, VirtualDisk>,
  old: EtcdWorld,
): Promise<EtcdWorld> {
  const diskOf = (key: string): VirtualDisk => disks.get(key)?.killed() ?? new VirtualDisk();
  const world = new EtcdWorld(topology, new Servers(new Random(1)), (node) => ({
    openStorage() {
      const disk = diskOf(`${node}`);
      return { ...Journal.open(disk), checkpoints: new Checkpoints(disk) };
    },
    openCopy: (region) => openCopyStorage(diskOf(`${node}/${region}`)),
  }));
  world.clock.skip(old.clock.monotonicMs());
  await world.until('all nodes are ready', () => [...world.nodes.values()].every((node) => node.isReady()));
  return world;
}

async function restored(cut: WorldCut, old: EtcdWorld): Promise<EtcdWorld> {
  const times = { toMs: timeOfMoment(cut.moment), nowMs: old.clock.wallMs() };
  const topology = restoredTopology(cut.topology, { id: 'abc', isSealed: false, ...times });
  const disks = new Map<string, VirtualDisk>();
  const log = async (plan: LogPlan) => {
    const stored = await cut.read(plan.number);
    return 'members' in plan ? withMembersNamed(stored, plan) : stored;
  };
  await writeDisks(
    topology,
    { log, store: async () => undefined },
    {
      world: '',
      diskOf(node, { kind, name }) {
        const key = kind === 'group' ? `${node}` : `${node}/${name}`;
        return disks.get(key) ?? disks.set(key, new VirtualDisk()).get(key) ?? assert.fail();
      },
    },
  );
  return started(topology, disks, old);
}

/** Returns each trader's gold, once goods that were on their way have arrived. */
async function goldIn(world: EtcdWorld): Promise<readonly number[]> {
  await world.clock.live(1_500);
  for (let at = 0; at < 2 * PAIRS; at++) {
    const link = world.link();
    const args = { name: `trader${at}`, password: 'long enough' };
    const entered = (await world.decided(link, { call: 'account.logIn', args }, 300))['value'] as Trader;
    const { value } = await world.decided(link, { call: 'holdings.mine', args: null }, 300);
    world.traders.push({ ...entered, link, commands: 0, gold: (value as Trader).gold });
  }
  return world.traders.map(({ gold }) => gold);
}

function assertGifts(gold: readonly number[], gifts: readonly Gift[], atMs: number): void {
  for (let pair = 0; pair < PAIRS; pair++) {
    const [giver = 0, taker = 0] = gold.slice(2 * pair);
    const own = gifts.filter((gift) => gift.pair === pair);
    assert.equal(giver + taker, 2 * FIRST_GOLD, 'gold was lost or doubled');
    assert.ok(taker - FIRST_GOLD >= own.filter(({ doneMs }) => doneMs < atMs - MARGIN_MS).length, 'a gift is lost');
    assert.ok(taker - FIRST_GOLD <= own.filter(({ beganMs }) => beganMs < atMs + MARGIN_MS).length, 'a gift is early');
  }
}

/** Does what `bluemarble backup FOLDER` does. Play goes on between the marker and the copy. */
async function copyOnce(world: EtcdWorld): Promise<MemoryBucket> {
  const mark = (moment: number) =>
    world.resolved(
      Promise.all(
        [...world.nodes].map(async ([id, node]) => ({ id, ...(await (node.markMoment(moment) ?? assert.fail())) })),
      ),
    );
  const moment = Math.max(...(await mark(0)).map(({ next }) => next));
  const marked = await mark(moment);
  const [bucket, topology] = [new MemoryBucket(), world.latestTopology];
  await world.clock.live(200);
  const layout = { topology: JSON.stringify(topology), logs: logsOf(topology).map(({ number }) => number), store: [] };
  const writer = new MomentWriter({ bucket, timeline: `${moment}-ab`, moment, world: topology.world, layout });
  for (const plan of logsOf(topology)) {
    const led = marked.flatMap(({ id, logs }) =>
      logs.flatMap((each) => (each.log === plan.number ? { id, ...each } : [])),
    );
    const { id, committed } = led[0] ?? assert.fail(`nobody leads ${plan.name}`);
    const own = 'members' in plan ? world.disks.get(id) : world.copyDisks.get(`${id}/${plan.name}`);
    const disk = diskBefore(own?.killed() ?? assert.fail(), { name: plan.name, world: '' }, moment);
    const stored = newestStates([disk], [plan], '').get(plan.number) ?? assert.fail();
    await writer.add(id, plan, cutBefore(stored, moment, committed) ?? assert.fail(`${plan.name} lacks its marker`));
  }
  await writer.finish();
  return bucket;
}

const range = process.env['ETCD_SEEDS'];
const [first = 1, last = first] = (range ?? '1-4').split('-').map(Number);

for (let seed = first; seed <= last; seed++) {
  const skip = range === undefined && seed > 1 && untilNight;

  test(`a world in etcd backs up through faults, a new shard and moves, and restores: ${seed}`, { skip }, async () => {
    const random = new Random(`restore ${seed}`);
    const { world, gifts } = await played(seed, seed === 1 ? 2 : 6);
    const { bucket } = world.servers;
    const [fromMs = 0, toMs = 0] = [gifts[0]?.beganMs, gifts.at(-1)?.doneMs];
    const spans = (await listBackup(bucket)).flatMap((timeline) => timeline.spans);
    assert.equal(spans.length, 1, `the backup has a gap: ${JSON.stringify(spans)}`);
    for (let atMs = fromMs; atMs < toMs + MOMENT_EVERY_MS; atMs += MOMENT_EVERY_MS)
      await assertTrue(await findCut(bucket, { atMs }), world.servers);

    const atMs = timeOfMoment(momentAt(random.integer(fromMs, toMs + MOMENT_EVERY_MS)));
    const next = await restored(await findCut(bucket, { atMs }), world);
    assertGifts(await goldIn(next), gifts, atMs);
    assert.deepEqual([...next.servers.logs.keys()], [], 'a restored world uses no etcd');
    await next.trade(() => next.moveLog('economy', 'etcd', 'abc'));
    await next.trade(() => next.moveLog('economy', 'embedded'));
    await next.assertGold();
    assert.deepEqual([...next.servers.logs.keys()], ['economy abc']);
  });

  test(`a one-time backup cuts all logs at one moment, while gifts are under way: ${seed}`, { skip }, async () => {
    const random = new Random(`one-time ${seed}`);
    const world = new EtcdWorld(withEmbeddedLogs(SEED), new Servers(random.split('etcd')));
    await world.until('all nodes are ready', () => [...world.nodes.values()].every((node) => node.isReady()));
    for (let count = 0; count < 2 * PAIRS; count++) await world.addTrader();
    const play = new Play(world, random);
    await play.give(() => world.step('economy', { step: 'save' }));
    for (let round = 0; round < 2; round++) {
      let [bucket, atMs] = [new MemoryBucket(), 0];
      await play.give(async () => {
        atMs = world.clock.wallMs();
        bucket = await copyOnce(world);
      });
      const next = await restored(await findCut(bucket), world);
      assertGifts(await goldIn(next), play.gifts, atMs);
      await next.trade();
      await next.assertGold();
    }
  });
}
