// A node dies in the first moments of a split, and the split finishes without an operator.
import assert from 'node:assert/strict';
import test from 'node:test';

import bossWorld from '../../../examples/boss.ts';
import { nodeId } from '../../../src/base/id.ts';
import { BossFight } from '../../support/boss-fight.ts';
import type { ChangingWorld } from '../../support/changing-world.ts';
import { EdgeWorld, GATEWAY, northOfEdge, SPLIT, ZONE } from '../../support/edge-world.ts';
import { untilNight } from '../../support/nightly.ts';

const [EU, FREE_NODE] = [nodeId(8), nodeId(10)];

const MOMENTS: Readonly<Record<string, (world: ChangingWorld) => boolean>> = {
  'has opened its copy': (world) => world.copiesOf(ZONE).has(FREE_NODE),
  'is appointed': (world) => world.copiesOf(ZONE).get(FREE_NODE)?.role === 'primary',
  serves: (world) => world.primaryOf(ZONE) === FREE_NODE,
};

for (const [moment, hasCome] of Object.entries(MOMENTS)) {
  test(`a split finishes if the zone's first primary dies as soon as it ${moment}`, async () => {
    const edge = await new EdgeWorld(bossWorld).start();
    const { world } = edge;
    void edge.send(SPLIT);
    await world.until(`the primary ${moment}`, () => hasCome(world), 1);
    await world.kill(FREE_NODE);
    await edge.finished();
    await edge.operate('raid.summon', { place: northOfEdge(5), health: 1 }, ZONE);
    world.join(FREE_NODE);
    await edge.until('the node has caught up', () => world.copiesOf(ZONE).get(FREE_NODE)?.isHealthy === true);
  });
}

test("players lose nothing if a new zone's primary is cut off for good", { skip: untilNight }, async () => {
  const fight = await BossFight.begin(2_000);
  const { world } = fight;
  void fight.send(SPLIT);
  await world.until('the zone runs', () => world.primaryOf(ZONE) === FREE_NODE, 1);
  world.network.drops = (from, to) => from === FREE_NODE || to === FREE_NODE;
  await fight.finished();
  await fight.until('two stand in the zone', () => fight.playersIn(ZONE) === 2);
  await fight.finish();
});

test("a split by players waits for those who come back after the region's primary has died", async () => {
  const edge = await new EdgeWorld(bossWorld).start();
  const { world } = edge;
  await world.kill(EU);
  assert.equal(await edge.change({ ...SPLIT, around: null }), 'done');
  await world.clock.live(6_000);
  for (const km of [1, 20, 40, 60]) {
    const { link } = await world.player(`walker${km}`, GATEWAY);
    assert.equal((await edge.answer(link, 'position.enter', northOfEdge(km * 1_000)))['kind'], 'done');
    await world.clock.live(500);
  }
  await edge.finished();
  await edge.until('half stand in the zone', () => edge.playersIn(ZONE) === 2);
});

test('a split by players ends with a spare zone if nobody comes', { skip: untilNight }, async () => {
  const edge = await new EdgeWorld(bossWorld).start();
  await edge.change({ ...SPLIT, around: null });
  await edge.finished();
  assert.equal(edge.world.planOf(ZONE)?.isSpare, true);
});

test("a crowd in one cell moves whole, although the region's primary dies during the split", async () => {
  const edge = await new EdgeWorld(bossWorld).start();
  const { world } = edge;
  for (const metres of [100, 101, 102]) {
    const { link } = await world.player(`trader${metres}`, GATEWAY);
    assert.equal((await edge.answer(link, 'position.enter', northOfEdge(metres)))['kind'], 'done');
  }
  assert.equal(await edge.change({ ...SPLIT, around: null }), 'done');
  await world.clock.live(1_000);
  await world.kill(EU);
  await edge.finished();
  await edge.until('all stand in the zone', () => edge.playersIn(ZONE) === 3);
});
