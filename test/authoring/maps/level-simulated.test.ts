// Instances, channels, zones, realms, hidden rows and saved places keep a player's storey, in a whole simulated world.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type LevelData, type Point3, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { box, levelOf } from '../../support/levels.ts';
import { untilNight } from '../../support/nightly.ts';
import { TOWER_PLAN, TOWER_POINTS, towerFeature, towerLevel, towerMaps } from '../../support/tower-world.ts';

const { spawn, yard, balcony, downstairs, upstairs, onCrate, garden } = TOWER_POINTS;
const tower = await towerLevel();
type Options = Parameters<typeof towerMaps>[1];

const worldOn = (options: Options, level: LevelData = tower) =>
  world({ play: towerFeature(towerMaps(level, options)) }, { topology: 'small', stock: [] });

async function begin(options: Options = {}, level: LevelData = tower) {
  const game = await simulate(worldOn(options, level), { seed: 1, ...(options.realms && { realms: ['eu', 'asia'] }) });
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

test('a shove keeps a swimmer afloat only while they are in water', async () => {
  const pond = { type: 'water', at: { x: [-12, -4], y: [0, 4], z: [-3, 12] } } as const;
  const level = await levelOf({ ...TOWER_PLAN, objects: [...TOWER_PLAN.objects, pond] });
  const { game, ann, where } = await begin({}, level);
  await ann.play.allow({ movement: 'swim' }).orThrow();
  const pushed = async (from: Point3, x: number, z: number) => {
    ann.position.moveTo(from);
    await ann.play.push({ foe: ann.session.player, x, z }).orThrow();
    return (await where(ann))[1];
  };
  assert.deepEqual(await pushed({ ...spawn, y: 2 }, 0, 1), { ...spawn, y: 2, z: 6 });
  assert.deepEqual(await pushed(balcony, -1, 0), spawn);
  game.check();
});

test('a dash on a level counts at once if a rule allows it, and it passes no closed door', async () => {
  const game = await simulate(worldOn({ dashes: true }), { seed: 1, walking: true, pingMs: 150 });
  const ann = await game.player('ann');
  await ann.position.enter().orThrow();
  const corrections: string[] = [];
  ann.position.on((motion) => motion.kind === 'correction' && corrections.push(motion.correction.reason));
  const dashed = async (isAllowed: boolean, from: Point3) => {
    await ann.play.go(from).orThrow();
    await game.pass('3 s');
    corrections.length = 0;
    if (isAllowed) void ann.play.dash();
    for (let frame = 1; frame <= 10 && corrections.length === 0; frame++) {
      ann.position.moveTo({ ...from, x: from.x + 0.6 * frame });
      await game.pass('20 ms');
    }
    await game.pass('200 ms');
    const x = await ann.play.standsAtX().orThrow();
    await game.pass('2 s');
    return { x, corrections: [...corrections] };
  };
  assert.deepEqual(await dashed(true, spawn), { x: yard.x, corrections: [] });
  assert.ok((await dashed(false, spawn)).x < yard.x - 1, 'without a rule, the player arrives as late as a walker');
  const atDoor = await dashed(true, balcony);
  assert.ok(atDoor.corrections[0] === 'blocked' && atDoor.x < 0, JSON.stringify(atDoor));
  game.check();
});

test('the twin test finds no difference on a level with channels and instances', { skip: untilNight }, async () => {
  await simulate(worldOn({ channels: { tower: 2 } }), { seed: 1, twin: true, shards: 1 }, async (game) => {
    const all = [await game.player('ann'), await game.player('bob'), await game.player('cid')];
    for (const { position } of all) position.enter();
    await game.pass('1 s');
    for (const { play, session } of all) {
      await play.go(balcony).orThrow();
      await play.unlock({ name: 'upper' }).orThrow();
      await play.push({ foe: session.player, x: 1, z: 0 }).orThrow();
      await play.setHome().orThrow();
      await play.descend().orThrow();
      await play.drop(upstairs).orThrow();
      await play.leave().orThrow();
      await play.visit({ map: 'town' }).orThrow();
      await play.goHome().orThrow();
    }
    await game.pass('2 s');
    for (const { position } of all) assert.deepEqual(position.point, upstairs);
  });
});
