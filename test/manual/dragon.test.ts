// The manual's world boss, herbs and portals, as readers have them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type ContextOf, feature, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import lair from '../../examples/dragon.ts';
import { untilNight } from '../support/nightly.ts';

const objects = [
  { type: 'spawn', x: 0.5, y: 0.5 },
  { type: 'portal', x: 3.5, y: 0.5 },
];
const maps = tilemaps({ meadow: { rows: ['........'], objects } }, { start: 'meadow' });

// docs/build/places.md quotes this feature. examples/woods.ts has the same rule on the Earth, without maps.
const woods = feature('regional', {
  maps,
  herbs: table({ id: t.id, place: t.place, kind: t.text(32).seen }),
}).commands({
  pick: takes({ herb: t.int }, ({ herbs, isNear }, { herb: id }) => {
    const herb = herbs.get(id);
    if (!herb) return reject('gone');
    if (!isNear(herb.place, 3)) return reject('too-far');
    herbs.delete(id);
    return herb.kind;
  }),
});

const isAtSpawn = ({ isNear, maps }: ContextOf<typeof garden>) => isNear(maps.get('meadow').spawn, 1);
const garden = feature('regional', {
  maps,
  woods,
  portals: table({ id: t.id, place: t.place, to: t.place }),
});
const gardener = garden
  .opened(({ woods, portals }, map) => {
    woods.herbs.insert({ place: map.placeOf({ x: 7.5, y: 0.5 }), kind: 'sage' });
    for (const { place } of map.objects('portal')) portals.insert({ place, to: map.placeOf({ x: 6.5, y: 0.5 }) });
  })
  .met('portals.place', 0.5, ({ move }, { to }, player) => move(player, to))
  .commands({ isHome: (context) => isAtSpawn(context) });

test('a portal takes a player to a herb, which they pick once', async () => {
  const game = await simulate(world({ woods, gardener }, { stock: [] }));
  const ann = await game.player('ann');
  await ann.position.enter();
  await game.pass('1 s');
  const herb = Number(ann.position.things[0]?.key);
  assert.partialDeepStrictEqual(await ann.woods.pick({ herb }), { reason: 'too-far' });
  ann.position.moveTo({ x: 3.5, y: 0.5 });
  await game.pass('1 s');
  assert.equal(await ann.gardener.isHome().orThrow(), false);
  assert.equal(await ann.woods.pick({ herb }).orThrow(), 'sage');
  assert.partialDeepStrictEqual(await ann.woods.pick({ herb }), { reason: 'gone' });
});

test('the dragon passes a nearer player, and chases the one who has hurt it', async () => {
  const game = await simulate(lair);
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  await bob.position.enter();
  await ann.position.enter();
  ann.position.moveTo({ x: 9.5, y: 7.5 });
  await game.pass('1 s');
  const dragon = Number(ann.position.things.find(({ of }) => of === 'raid.dragons')?.key);
  await bob.raid.strike({ dragon }).orThrow();
  await game.pass('10 s');
  const { x = 9, y = 9 } = ann.position.things[0]?.point ?? {};
  assert.ok(Math.hypot(x - 1.5, y - 1.5) < 1, `the dragon stands at ${x}, ${y}`);
  assert.deepEqual([game.zoning().faults, game.findings()], [[], []]);
});

test('the dragon pays 60 attackers once through a failover, and returns', { skip: untilNight }, async () => {
  const game = await simulate(lair);
  const heroes = [];
  for (let number = 0; number < 60; number++) heroes.push(await game.player(`hero${number}`));
  for (const { position } of heroes) await position.enter();
  await game.pass('1 s');
  const [ann = assert.fail()] = heroes;
  const dragon = Number(ann.position.things[0]?.key);
  for (const { raid } of [...heroes, ...heroes.slice(0, 40)]) await raid.strike({ dragon }).orThrow();
  game.kill('primary of eu');
  await game.pass('10 s');
  assert.partialDeepStrictEqual(await ann.raid.strike({ dragon }), { reason: 'gone' });
  for (const { holdings } of heroes) assert.equal((await holdings.mine().orThrow()).gold, 50);
  await game.pass('61 min');
  assert.deepEqual(ann.position.things[0]?.row, { health: 100 });
  game.check();
});
