// The stock feature `wilds` in a whole world: things grow where players are, one taker has each, and beasts fight back.
import assert from 'node:assert/strict';
import test from 'node:test';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { placeAt } from '../../../src/wire/spot.ts';
import type { SeenThing } from '../../../src/wire/space/things.ts';
import { SeedWorld } from '../../support/seed-world.ts';
import tame from '../../support/tame-world.ts';
import { plant, seeThing, walkTo } from '../../support/wild-walks.ts';
import { PARIS, WorldWalker } from '../../support/world-walker.ts';

test('a guest of a lair comes back into it, though it lies in the sea, and to where they were once they go out', async () => {
  const seed = new SeedWorld(withAllFeatures(seedTopology({ world: 'seed' }), []));
  await seed.ready();
  const ann = await WorldWalker.enter(seed, 'ann', PARIS);
  assert.equal((await ann.ask('wilds.descend', { lair: null }))['kind'], 'done');
  const isInside = (): boolean => ann.things.some(({ row }) => row['health'] === 120);
  await seed.clock.live(1_000);
  assert.ok(isInside());
  for (const place of [{ lat: -699_000_000, lon: PARIS.lon }, PARIS]) {
    await ann.leave();
    await seed.clock.live(5_000);
    assert.equal((await ann.link.call('position.enter', place))['kind'], 'done');
    await seed.clock.live(1_000);
    assert.ok(isInside());
  }
  assert.equal((await ann.ask('wilds.ascend', null))['kind'], 'done');
  await seed.clock.live(1_000);
  assert.ok(!isInside());
  assert.deepEqual(seed.failures, []);
});

test('things grow where a player is', async () => {
  const seed = new SeedWorld(withAllFeatures(seedTopology({ world: 'seed' }), []));
  await seed.ready();
  const ann = await WorldWalker.enter(seed, 'ann', PARIS);
  await seeThing(seed, ann, 'wilds.finds');
  await seeThing(seed, ann, 'wilds.beasts');
  assert.deepEqual(seed.failures, []);
});

test('a herb that is picked becomes an item, and a wolf can be felled', async () => {
  const seed = new SeedWorld(withAllFeatures(seedTopology({ world: 'seed' }), tame), tame);
  await seed.ready();
  await plant(seed, { herb: 15 }, { wolf: 40 });
  const ann = await WorldWalker.enter(seed, 'ann', PARIS);
  // Rules see a player who appears from nowhere after ten seconds.
  await seed.clock.live(10_000);
  assert.equal((await ann.ask('holdings.open', null))['kind'], 'done');
  const find = await seeThing(seed, ann, 'wilds.finds');
  assert.equal((await ann.ask('wilds.pick', { find: find.key }))['reason'], 'too-far');
  await walkTo(seed, ann, () => find.place);
  assert.deepEqual((await ann.ask('wilds.pick', { find: find.key }))['value'], { kind: find.row['kind'] });
  await seed.clock.live(1_000);
  const { items } = (await ann.ask('holdings.mine', null))['value'] as {
    readonly items: readonly { readonly kind: string }[];
  };
  assert.deepEqual(
    items.map(({ kind }) => kind),
    ['lantern', 'compass', 'rope', find.row['kind']],
  );
  const wolf = await seeThing(seed, ann, 'wilds.beasts wolf');
  const wolfNow = (): SeenThing | undefined => ann.things.find(({ of, key }) => of === wolf.of && key === wolf.key);
  let health = 8;
  for (let blows = 0; blows < 400 && health > 0; blows++) {
    const at = wolfNow();
    if (at === undefined) break;
    await walkTo(seed, ann, () => placeAt(wolfNow()?.place ?? ann.place, seed.clock.monotonicMs()));
    const blow = await ann.ask('wilds.strike', { beast: wolf.key });
    if (blow['kind'] === 'done') health = (blow['value'] as { health: number }).health;
    await seed.clock.live(200);
  }
  assert.equal(health, 0);
  assert.ok(ann.link.frames.some((frame) => frame['push'] === 'wilds.bitten'));
  assert.equal((await seeThing(seed, ann, 'wilds.finds fang')).row['kind'], 'fang');
  assert.deepEqual(seed.failures, []);
});
