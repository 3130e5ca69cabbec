// A publish while nodes are away. Each node keeps only the code that its own supervisor would have fetched.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { feature, t, table, world as worldOf } from '../../../src/index.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { isOfRules } from '../../../src/services/core/open-rules.ts';
import { LiveFeatures } from '../../../src/services/topology/live-features.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { liveUntil } from '../../support/growing-world.ts';
import { MemoryLog } from '../../support/memory-log.ts';
import { type Entered, REGION, SeedWorld } from '../../support/seed-world.ts';

const codeOf = (version: string): readonly Feature[] =>
  worldOf({
    notes: feature('linearizable', { notes: table({ id: t.id, version: t.text(9) }) }).commands({
      write: ({ notes }) => notes.insert({ version }).version,
    }),
    signs: feature('regional', { signs: table({ id: t.id }) }),
    moods: feature('convergent', { moods: table({ player: t.player.key, mood: t.text(9) }) }).commands({
      write: () => version,
    }),
  });
const CODE = new Map(['a', 'b', 'c'].map((version) => [version, codeOf(version)]));
const featuresOf = (version: string): readonly Feature[] => [...stockFeatures, ...(CODE.get(version) ?? [])];
/** The first surveyor, and the primary of a region with its gateway. */
const MACHINE = [nodeId(1), REGION];
const OTHER_GATEWAY = nodeId(6);

class PublishedWorld {
  readonly world: SeedWorld;
  readonly all: readonly NodeId[];
  isFenced = true;
  readonly #versions = ['a'];
  readonly #lives = new Map<NodeId, LiveFeatures>();
  #commands = 0;

  constructor(world: SeedWorld) {
    this.world = world;
    this.all = world.topology.nodes.map(({ id }) => id);
  }

  static async open(seed = new SeedWorld({}, CODE.get('a'))): Promise<PublishedWorld> {
    const opened = new PublishedWorld(seed);
    const { world, all } = opened;
    for (const id of all) void world.node(id).stop();
    await world.clock.live(600);
    world.isApart = true;
    for (const id of all) opened.start(id);
    await world.clock.live(2_000);
    await opened.settled(all);
    return opened;
  }

  /** Starts the node with the code and the topology that it had last. */
  start(id: NodeId): void {
    const { world } = this;
    const publish = this.#lives.get(id)?.publish ?? { number: 0, digest: 'a', isFenced: false };
    const topology = this.#lives.has(id) ? world.node(id).topology() : { ...world.topology, revision: 1 };
    const live = Object.assign(new LiveFeatures(featuresOf(publish.digest), publish.digest), { publish });
    const kept = (code: string) => (this.#versions.indexOf(code) <= live.publish.number ? CODE.get(code) : undefined);
    this.#lives.set(id, live);
    world.features = live.features;
    world.studio = {
      digest: live.digest,
      live,
      featuresOf: kept,
      former: (of) => kept(of.code)?.find(({ name }) => name === of.name),
    };
    world.start(id, topology);
  }

  async stop(ids: readonly NodeId[]): Promise<void> {
    for (const id of ids) void this.world.node(id).stop();
    await this.world.clock.live(1_500);
  }

  without(ids: readonly NodeId[]): readonly NodeId[] {
    return this.all.filter((id) => !ids.includes(id));
  }

  link(how: 'cut' | 'mend', ids: readonly NodeId[]): void {
    for (const one of ids) for (const other of this.without(ids)) this.world.network[how](one, other);
  }

  publish(version: string, ids: readonly NodeId[]): void {
    this.#versions.push(version);
    this.give(ids);
  }

  give(ids: readonly NodeId[]): void {
    const digest = this.#versions.at(-1) ?? '';
    for (const [id, live] of this.#lives.entries().filter(([each]) => ids.includes(each))) {
      live.publish = { number: this.#versions.length - 1, digest, isFenced: this.isFenced };
      live.want({ features: featuresOf(digest), digest, logs: new Map() });
      this.world.node(id).become?.();
    }
  }

  settled(ids: readonly NodeId[]): Promise<void> {
    return liveUntil(this.world, 'all logs have the rules', () =>
      ids.every((id) => this.world.node(id).isReady() && !this.world.node(id).status().troubles.some(isOfRules)),
    );
  }

  reports(id: NodeId, text: string): Promise<void> {
    return liveUntil(this.world, text, () => JSON.stringify(this.world.node(id).status().troubles).includes(text));
  }

  /** Returns the version that has decided a command, or the kind of its outcome. */
  async decider({ link, session }: Entered, call = 'notes.write'): Promise<unknown> {
    const id = link.send({ call, args: null, commandId: `${session}.${++this.#commands}` });
    await liveUntil(this.world, 'the command has an outcome', () => link.outcome(id) !== undefined);
    return link.outcome(id)?.['value'] ?? link.outcome(id)?.['kind'];
  }
}

test('a machine that is cut off misses two publishes, and serves nobody on its return until it has them', async () => {
  const game = await PublishedWorld.open();
  const { world } = game;
  const [ann, bob] = [await world.player('ann', OTHER_GATEWAY), await world.player('bob', REGION)];
  assert.equal(await game.decider(bob, 'moods.write'), 'a');
  game.link('cut', MACHINE);
  const rest = game.without(MACHINE);
  for (const version of ['b', 'c']) {
    game.publish(version, rest);
    await game.settled(rest);
    assert.equal(await game.decider(ann), version);
  }
  let frames = 0;
  world.network.drops = (from, to) => MACHINE.includes(from) !== MACHINE.includes(to) && ++frames % 7 < 3;
  game.link('mend', MACHINE);
  for (const id of MACHINE) await game.reports(id, 'has missed a publish');
  await world.clock.live(1_000);
  assert.equal(world.node(REGION).isReady(), false);
  for (const call of ['notes.write', 'moods.write']) assert.equal(await game.decider(bob, call), 'unavailable');
  assert.equal(await game.decider(ann), 'c');

  world.network.drops = undefined;
  game.give(MACHINE);
  await game.settled(game.all);
  for (const call of ['notes.write', 'moods.write']) assert.equal(await game.decider(bob, call), 'c');
  assert.deepEqual(world.failures, []);
});

test('nodes that have missed a publish and its rollback get no entries, even after all others have restarted', async () => {
  const game = await PublishedWorld.open();
  const rest = game.without(MACHINE);
  await game.stop(MACHINE);
  for (const version of ['b', 'a']) {
    game.publish(version, rest);
    await game.settled(rest);
  }
  await game.stop(rest);
  for (const id of game.all) game.start(id);
  let isWaitingForCode = false;
  void game.world
    .node(REGION)
    .whenReady()
    .then(() => (isWaitingForCode = true));
  await game.settled(rest);
  await game.reports(REGION, 'has missed a publish');
  assert.ok(isWaitingForCode);
  game.give(MACHINE);
  await game.settled(game.all);
  await game.world.clock.live(1_000);
  assert.equal(await game.decider(await game.world.player('ann')), 'a');
  assert.deepEqual(game.world.failures, []);
});

for (const [why, away, isFenced] of [
  ['most copies of a region are cut off', [REGION, nodeId(9)], true],
  ['a node is away that may run 0.3.0', [REGION], false],
] as const) {
  test(`no log takes a publish while ${why}`, async () => {
    const game = await PublishedWorld.open();
    const ann = await game.world.player('ann', OTHER_GATEWAY);
    game.isFenced = isFenced;
    game.link('cut', away);
    game.publish('b', game.without(away));
    await game.reports(nodeId(2), '(unreachable)');
    await game.world.clock.live(2_000);
    assert.equal(await game.decider(ann), 'a');
    game.link('mend', away);
    game.give(away);
    await game.settled(game.all);
    assert.equal(await game.decider(ann), 'b');
    assert.deepEqual(game.world.failures, []);
  });
}

test('a member that reads a missed publish in etcd stops before it, and leads again once it has the code', async () => {
  const logs = new Map<string, MemoryLog>();
  const groups = seedTopology({ world: 'seed' }).groups.map((group) => ({ ...group, log: 'etcd' as const }));
  const openLog = (name: string) =>
    (logs.get(name) ?? logs.set(name, new MemoryLog()).get(name) ?? assert.fail()).seen();
  const tuned = { groups, engines: { log: 'etcd://127.0.0.1:2379' } };
  const game = await PublishedWorld.open(new SeedWorld(tuned, CODE.get('a'), undefined, () => ({ openLog })));
  const ann = await game.world.player('ann', OTHER_GATEWAY);
  const rest = game.without(MACHINE);
  await game.stop(MACHINE);
  for (const version of ['b', 'c']) {
    game.publish(version, rest);
    await game.settled(rest);
    assert.equal(await game.decider(ann), version);
  }
  for (const id of MACHINE) game.start(id);
  await game.reports(nodeId(1), 'economy: this node has missed a publish');
  await game.world.clock.live(4_000);
  assert.notEqual(game.world.leaderOf('economy'), nodeId(1));
  assert.equal(await game.decider(ann), 'c');

  game.give(MACHINE);
  await game.settled(game.all);
  await game.stop(groups.find(({ name }) => name === 'economy')?.members.filter((id) => id !== nodeId(1)) ?? []);
  await liveUntil(game.world, 'it leads', () => game.world.leaderOf('economy') === nodeId(1));
  assert.equal(await game.decider(ann), 'c');
  assert.deepEqual(game.world.failures, []);
});
