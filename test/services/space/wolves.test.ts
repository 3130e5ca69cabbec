// Creatures in a whole world: they wake when a player comes near, hunt, and give up; everybody sees the same.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, reject, t, table, takes, world } from '../../../src/index.ts';
import { distanceMm } from '../../../src/base/earth.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { placeAt } from '../../../src/wire/spot.ts';
import { SeedWorld } from '../../support/seed-world.ts';
import { METRE, PARIS, WorldWalker } from '../../support/world-walker.ts';

const wolves = feature('regional', {
  wolves: table({ id: t.id, place: t.place.seen, health: t.int.seen, turnsAt: t.time.optional }),
  bites: table({ id: t.id, player: t.player, metres: t.int }),
})
  .commands({
    appear: takes(
      { metres: t.int },
      ({ wolves: pack }, { metres }) =>
        pack.insert({ place: { lat: PARIS.lat + metres * METRE, lon: PARIS.lon }, health: 10, turnsAt: null }).id,
    ),
    strike: takes({ wolf: t.int }, ({ wolves: pack, isNear }, { wolf: id }) => {
      const wolf = pack.get(id);
      if (wolf === undefined) return reject('gone');
      if (!isNear(wolf.place, 3)) return reject('too-far');
      return pack.update(id, { health: wolf.health - 1 }).health;
    }),
  })
  .queries({ bitten: ({ bites }) => bites.all().map(({ player, metres }) => ({ player, metres })) })
  .met('wolves.place', 30, ({ wolves: pack, now }, { id }) => void pack.update(id, { turnsAt: now }))
  .at(
    'wolves.turnsAt',
    ({ wolves: pack, bites, near, walk, now }, { id, place }) => {
      const [prey] = near(place, 40);
      if (prey === undefined) return void pack.update(id, { turnsAt: null });
      const [close] = near(place, 2);
      if (close !== undefined) bites.insert({ player: close.player, metres: 2 });
      pack.update(id, { place: walk(place, prey.place, 5), turnsAt: now + 500 });
    },
    { sees: 40 },
  );

function metresBetween(one: Place, other: Place): number {
  return distanceMm(one, other) / 1_000;
}

test('a wolf wakes when a player comes near, hunts them, and gives up when they are gone', async () => {
  const seed = new SeedWorld({}, world({ wolves }));
  await seed.ready();
  const ann = await WorldWalker.enter(seed, 'ann', PARIS);
  const { value: wolf } = await ann.ask('wolves.appear', { metres: 60 });
  await seed.clock.live(3_000);
  const wolfAt = (): Place =>
    placeAt(ann.things.find(({ key }) => key === wolf)?.place ?? assert.fail(), seed.clock.monotonicMs());
  const asleep = wolfAt();
  assert.equal(Math.round(metresBetween(PARIS, asleep)), 60);
  await ann.walkTo(35);
  await seed.clock.live(8_000);
  assert.ok(metresBetween(wolfAt(), ann.place) < 3, `${metresBetween(wolfAt(), ann.place)} metres away`);
  const bitten = await ann.ask('wolves.bitten', null);
  assert.ok((bitten['value'] as readonly unknown[]).length > 0, JSON.stringify(bitten));
  await ann.leave();
  await seed.clock.live(4_000);
  const bob = await WorldWalker.enter(seed, 'bob', { lat: PARIS.lat + 120 * METRE, lon: PARIS.lon });
  await seed.clock.live(1_500);
  const before = bob.things;
  assert.deepEqual(
    before.map(({ key }) => key),
    [wolf],
  );
  await seed.clock.live(3_000);
  assert.deepEqual(bob.things, before);
});
