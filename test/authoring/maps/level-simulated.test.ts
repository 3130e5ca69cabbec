// Instances, channels, zones, realms, hidden rows and saved places keep a player's storey, in a whole simulated world.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type LevelData, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { box, levelOf } from '../../support/levels.ts';
import { TOWER_PLAN, TOWER_POINTS, towerFeature, towerLevel, towerMaps } from '../../support/tower-world.ts';

const { spawn, yard, balcony, downstairs, upstairs, onCrate, garden } = TOWER_POINTS;
const tower = await towerLevel();
type Options = Parameters<typeof towerMaps>[1];

const worldOn = (options: Options, level: LevelData = tower) =>
  world({ play: towerFeature(towerMaps(level, options)) }, { topology: 'small', stock: [] });

async function begin(options: Options = {}) {
  const game = await simulate(worldOn(options), { seed: 1, ...(options.realms && { realms: ['eu', 'asia'] }) });
  const enter = async (name: string) => {
    const player = await game.player(name);
    player.position.enter();
    await game.pass('1 s');
    return player;
  };
  type Player = Awaited<ReturnType<typeof enter>>;
  const where = async ({ position }: Player) => (await game.pass('2 s'), [position.map?.name, position.point]);
  return { game, enter, where, ann: await enter('ann') };
}

test('a player keeps their storey through an instance, a saved place, other zones and a failover', async () => {
  const { game, ann, where } = await begin();
  await game.split('eu', { map: 'tower' });
  ann.position.moveTo(balcony);
  await ann.play.setHome().orThrow();
  await ann.play.descend().orThrow();
  assert.deepEqual(await where(ann), ['crypt', upstairs]);
  await ann.play.setHome().orThrow();
  await ann.play.go(yard).orThrow();
  await ann.play.goHome().orThrow();
  game.kill('primary of eu');
  await game.heal();
  assert.deepEqual(await where(ann), ['crypt', upstairs]);
  await ann.play.leave().orThrow();
  assert.deepEqual(await where(ann), ['tower', balcony]);
  assert.partialDeepStrictEqual(await ann.play.goHome(), { reason: 'gone' });
  await ann.play.setHome().orThrow();
  await ann.play.visit({ map: 'town' }).orThrow();
  assert.deepEqual([(await where(ann))[0], Object.keys(ann.position.place ?? {})], ['town', ['lat', 'lon']]);
  await ann.play.goHome().orThrow();
  assert.deepEqual(await where(ann), ['tower', balcony]);
  game.check();
});

test('a level stays in one zone with the maps of its list, and shows a hidden row only to its owner', async () => {
  const { game, ann, enter, where } = await begin({ together: [['tower', 'town']] });
  const bob = await enter('bob');
  await game.split('eu', { map: 'town' });
  ann.position.moveTo(balcony);
  await ann.play.mark().orThrow();
  assert.deepEqual(await where(ann), ['tower', balcony]);
  const marks = [ann, bob].map(({ position }) => position.things.filter(({ of }) => of === 'play.marks'));
  assert.deepEqual([marks[0]?.map(({ point }) => point), marks[1]], [[balcony], []]);
  game.check();
});

test('a player of a closed channel gets the same spot of another, unless its doors would shut them in', async () => {
  const { game, ann, enter, where } = await begin({ channels: { tower: 4 } });
  const first = [ann, await enter('bob'), await enter('cid'), await enter('dee')];
  const spots = { eve: balcony, fay: upstairs, gus: downstairs, hal: onCrate };
  await ann.play.unlock({ name: 'upper' }).orThrow();
  const second = [];
  for (const name of Object.keys(spots)) second.push(await enter(name));
  for (const [at, spot] of Object.values(spots).entries()) await second[at]?.play.go(spot).orThrow();
  assert.notEqual(second[0]?.position.map?.id, ann.position.map?.id);
  const { id } = ann.position.map ?? assert.fail();
  for (const { session } of [...first, ...second]) session.close();
  await game.pass('6 min');
  const found = [];
  for (const name of Object.keys(spots)) {
    const player = await enter(name);
    found.push([player.position.map?.id, (await where(player))[1]]);
  }
  assert.deepEqual(
    found,
    [balcony, upstairs, spawn, spawn].map((point) => [id, point]),
  );
  game.check();
});

test('flight follows a traveller, and each realm remembers their storey', async () => {
  const { game, ann, where } = await begin({ realms: true });
  await ann.play.go(balcony).orThrow();
  await ann.play.allow({ movement: 'fly' }).orThrow();
  await ann.session.travel('asia').orThrow();
  assert.deepEqual([await where(ann), await ann.play.movement().orThrow()], [['tower', spawn], 'fly']);
  await ann.play.allow({ movement: 'walk' }).orThrow();
  await ann.session.travel('eu').orThrow();
  assert.deepEqual([await where(ann), await ann.play.movement().orThrow()], [['tower', balcony], 'walk']);
  game.check();
});

test('a shove stops at a closed door and drops a walker off a balcony, and a stunned move keeps its height', async () => {
  const { game, ann, enter, where } = await begin();
  const bob = await enter('bob');
  const pushed = async (x: number) => {
    await bob.play.go(balcony).orThrow();
    await game.pass('1 s');
    await ann.play.push({ foe: bob.session.player, x, z: 0 }).orThrow();
    return (await where(bob), bob.position.point ?? assert.fail());
  };
  const atDoor = await pushed(1);
  assert.ok(atDoor.y === 3 && atDoor.x > -1 && atDoor.x < -0.15, JSON.stringify(atDoor));
  assert.deepEqual(await pushed(-1), spawn);
  await bob.play.allow({ movement: 'fly' }).orThrow();
  assert.deepEqual(await pushed(-1), { ...spawn, y: 3 });
  await bob.play.go(yard).orThrow();
  await bob.play.recall().orThrow();
  await ann.play.stun({ foe: bob.session.player }).orThrow();
  assert.deepEqual(await where(bob), ['tower', yard]);
  await game.pass('4 s');
  assert.deepEqual(await where(bob), ['tower', balcony]);
  game.check();
});

test('players see loot rise with the ground when a publish replaces the level of a zone', async () => {
  const { game, ann } = await begin();
  await game.split('eu', { map: 'tower' });
  await ann.play.drop(garden).orThrow();
  const terrace = box({ x: [-12, -4], y: [0, 0.3], z: [-12, -4] });
  await game.publish(worldOn({}, await levelOf({ ...TOWER_PLAN, solids: [...TOWER_PLAN.solids, terrace] })));
  await game.pass('3 s');
  const coins = ann.position.things.filter(({ of }) => of === 'play.coins').map(({ point }) => point);
  assert.deepEqual(coins, [{ ...garden, y: 0.3 }]);
  game.check();
});
