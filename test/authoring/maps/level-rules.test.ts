// What rules ask and do on a level with two storeys: ground, moves, doors, sight, rays and walks.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, layer, placeAt, type Point3, t, tilemaps, world } from 'bluemarble';
import { stepsTaken } from '../../../src/base/step-budget.ts';
import type { Spot } from '../../../src/wire/spot.ts';
import { forgetGrids } from '../../../src/world/terrain/known-grids.ts';
import { TowerLog } from '../../support/tower-log.ts';
import { TOWER_POINTS, towerLevel, towerMaps } from '../../support/tower-world.ts';

const tower = await towerLevel();
const { spawn, yard, balcony, downstairs, upstairs, garden } = TOWER_POINTS;
const EAST = { x: 1, y: 0, z: 0 };
const start = (): TowerLog => new TowerLog(towerMaps(tower));

test('a level shows its objects in metres, and measures distances with height in a world of wide tiles', () => {
  const log = start();
  assert.deepEqual(log.where(1), ['tower', spawn]);
  log.run(({ maps }, at) => {
    const [map, town] = [maps.get('tower'), maps.get('town')];
    const upper = { name: 'upper', x: 0.15, y: 3, z: 0, width: 0.3, height: 3, depth: 2 };
    assert.partialDeepStrictEqual(map.objects('door')[1], { ...upper, place: at(upper) });
    assert.deepEqual([map.width, map.height, map.depth, map.pointOf(at(upstairs))], [24, 7.3, 24, upstairs]);
    assert.deepEqual([maps.distance(at(yard), at(balcony)), maps.distance(at(yard), at({ x: 2, y: 3, z: 0 }))], [3, 5]);
    assert.equal(maps.distance(town.spawn, town.placeOf({ x: 1.5, y: 0.5 })), 50);
    assert.equal(maps.distance(at(yard), { lat: at(yard).lat, lon: at(yard).lon }), Infinity);
    assert.throws(() => map.placeOf({ x: 1, y: 1 } as Point3), /three numbers.*\{ x, y, z \}/);
  });
});

test('the ground under a place is that of its storey, and a place high in the air or in a solid is not free', () => {
  start().run(({ maps }, at) => {
    const under = [5, 2.5, 2.9, -3].map((y) => maps.groundAt(at({ ...upstairs, y })));
    assert.deepEqual(under, [at(upstairs), at(downstairs), at(upstairs), undefined]);
    const points = [upstairs, { ...spawn, y: 1 }, { ...spawn, y: 9 }, { x: 8.15, y: 0, z: 0 }, { x: 40, y: 0, z: 0 }];
    assert.deepEqual(
      points.map((point) => maps.isFree(at(point))),
      [true, true, false, false, false],
    );
    const town = maps.get('town');
    assert.deepEqual(
      [maps.groundAt(town.spawn), maps.groundAt(town.placeOf({ x: 2.5, y: 1.5 }))],
      [town.spawn, undefined],
    );
  });
});

test("a player's aim without a height makes no rule throw, and hits nobody ahead", () => {
  start().run(({ maps }, at) => {
    const { lat, lon } = at(yard);
    for (const to of [{ lat, lon }, { lat, lon, up: -5 }, maps.get('town').spawn, { lat: 900_000_000, lon: 0 }]) {
      const aim = maps.get('tower').pointOf(to);
      const direction = { x: aim.x - spawn.x, y: aim.y - spawn.y, z: aim.z - spawn.z };
      assert.ok(aim.y <= -100_000, `${aim.y}`);
      assert.equal(maps.distance(at(spawn), maps.get('tower').placeOf(aim)), Infinity);
      const ray = maps.ray(at(spawn), direction, { metres: 30 }) ?? assert.fail();
      assert.equal(ray.hits(at(yard), 0.5), undefined);
    }
  });
});

test('a move ends on the ground just below, lets a player fall from higher up, and says why it refuses', () => {
  const log = start();
  const moved = (point: Point3): unknown => (log.run(({ move }, at) => move(1, at(point))), log.where(1)[1]);
  assert.deepEqual(moved({ ...upstairs, y: 3.9 }), upstairs);
  assert.deepEqual(moved({ ...upstairs, y: 2.8 }), upstairs);
  assert.deepEqual(moved({ ...spawn, y: 9 }), { ...spawn, y: 9 });
  assert.throws(() => moved({ x: 8.15, y: 0, z: 0 }), /at x 8.16, y 0, z 0 of "tower", in a wall or a floor/);
  assert.throws(() => moved({ x: 40, y: 0, z: 0 }), /where no ground lies below/);
  assert.throws(() => moved({ x: 0.15, y: 3, z: 0 }), /into a closed door/);
  assert.throws(() => log.run(({ move }, at) => move(1, { ...at(yard), up: 0 })), /without a height: keep the `up`/);
});

test('each of two doors above each other closes only its own box, also after a restart', () => {
  const log = start();
  const passes = (): unknown =>
    log.run(({ maps }, at) =>
      [0, 3].map((y) => [
        maps.canSee(at({ ...yard, y }), at({ ...downstairs, y })),
        maps.isFree(at({ x: 0.15, y, z: 0.8 })),
        maps.ray(at({ ...yard, y }), EAST, { metres: 5, stops: 'steps' })?.isBlocked === false,
      ]),
    );
  const [shut, open] = [
    [false, false, false],
    [true, true, true],
  ];
  const { level } = log.plots.stayOf(1).map;
  const doors = level?.doors;
  assert.deepEqual(passes(), [shut, shut]);
  log.ask(1, 'play.unlock', { name: 'upper' });
  assert.equal(level?.doors, doors, 'no door has come or gone');
  log.restart();
  assert.deepEqual(passes(), [shut, open]);
});

test("a map's doors are listed again only after one of them has come, moved or gone", () => {
  const log = start();
  const { plot, level } = log.plots.stayOf(1).map;
  const after = (rule: Parameters<TowerLog['run']>[0]): unknown => {
    const before = log.plots.register.placed.doorsVersion(plot);
    log.run(rule);
    const boxes = level?.doors.near({ x: -900, y: 0, z: 0 }, { x: -100, y: 0, z: 0 }, 0);
    return [log.plots.register.placed.doorsVersion(plot) !== before, boxes?.map(({ foot }) => foot.y)];
  };
  const seen = [
    after(({ crates }, at) => crates.put({ id: 1, place: at(yard), isClosed: true })),
    after(({ crates }, at) => crates.put({ id: 1, place: at(yard), isClosed: false })),
    after(({ crates, maps }) => crates.put({ id: 2, place: maps.get('town').spawn, isClosed: true })),
    after(({ crates }, at) => crates.update(1, { place: at(balcony) })),
    after(({ crates }) => crates.delete(1)),
  ];
  assert.deepEqual(seen, [
    [true, [0]],
    [false, [0]],
    [false, [0]],
    [true, [300]],
    [true, []],
  ]);
});

test('a row without an object closes a square metre, and a thousand of them cost a ray little', () => {
  const log = start();
  const look = (): readonly [boolean, number] =>
    log.run(({ maps }, at) => {
      const before = stepsTaken();
      return [maps.canSee(at(spawn), at(yard)), stepsTaken() - before];
    });
  const [, alone] = look();
  log.run(({ crates }, at) => {
    for (let id = 1; id <= 1_000; id++) crates.put({ id, place: at({ x: 20 + id / 2, y: 0, z: 0 }), isClosed: true });
    crates.put({ id: 0, place: at({ x: -5, y: 3, z: 0 }), isClosed: true });
  });
  assert.equal(look()[0], true, 'it floats above the line');
  assert.ok(look()[1] < 2 * alone + 100, `${look()[1]} steps, and ${alone} without them`);
  log.run(({ crates }, at) => void crates.update(0, { place: at({ x: -5, y: 0, z: 0.4 }) }));
  assert.equal(look()[0], false);
});

test('a shove stops at a crate, and reads the crates beside its way only once', () => {
  start().run(({ crates, maps }, at) => {
    const shove = (): readonly [number | undefined, number] => {
      const before = stepsTaken();
      const way = maps.ray(at({ ...spawn, z: -2 }), { x: 0, y: 0, z: 1 }, { metres: 12, stops: 'steps' });
      return [way && Math.round(way.metres), stepsTaken() - before];
    };
    const [, alone] = shove();
    for (let id = 0; id < 100; id++) crates.put({ id, place: at({ x: -11, y: 0, z: id / 10 }), isClosed: true });
    assert.ok(shove()[0] === 12 && shove()[1] < alone + 2_000, `${shove()}, and ${alone} steps without crates`);
    crates.put({ id: 100, place: at({ x: -8.6, y: 0, z: 5 }), isClosed: true });
    assert.equal(shove()[0], 6);
  });
});

test('a kerb hides nobody, a floor does, and a closed door can itself be seen', () => {
  start().run(({ maps }, at) => {
    const sees = (from: Point3, to: Point3): boolean => maps.canSee(at(from), at(to));
    assert.deepEqual(
      [sees(spawn, garden), sees({ ...garden, y: -0.25 }, spawn), sees(spawn, balcony)],
      [true, true, true],
    );
    assert.deepEqual([sees(downstairs, upstairs), sees(upstairs, downstairs)], [false, false]);
    for (const y of [2, 2.75]) {
      const lamp = { ...downstairs, y };
      assert.deepEqual([sees(lamp, upstairs), sees({ ...downstairs, x: 2 }, lamp)], [false, true], `a lamp at ${y} m`);
    }
    const [lower, upper] = maps.get('tower').objects('door');
    assert.deepEqual(
      [maps.canSee(at(downstairs), lower?.place), maps.canSee(at(downstairs), upper?.place)],
      [true, false],
    );
    assert.equal(maps.canSee(at(spawn), { ...at(yard), up: 0 }), false);
  });
});

test('a ray leaves from the eyes, hits a whole body, and hits nobody through a floor or a door', () => {
  start().run(({ maps }, at) => {
    const shot = (from: Point3, direction: Point3, options = {}) =>
      maps.ray(at(from), direction, { metres: 30, ...options }) ?? assert.fail();
    const flat = shot(spawn, EAST);
    assert.partialDeepStrictEqual(flat, { isBlocked: true, metres: 7.97, end: at({ x: -0.03, y: 1.62, z: 0 }) });
    const targets = [yard, { ...yard, z: 0.6 }, balcony, { x: 0.6, y: 0, z: 0 }, { ...spawn, x: -8.3 }];
    assert.deepEqual(
      targets.map((target) => flat.hits(at(target), 0.5)),
      [6, undefined, undefined, undefined, undefined],
    );
    assert.equal(flat.hits(at({ x: 0.6, y: 0, z: 0 }), 2), undefined, 'a wide body behind the door');
    assert.deepEqual(
      [flat.hits(at(yard), 0.5, 1), shot(spawn, EAST, { startHeight: 0.5 }).hits(at(yard), 0.5, 1)],
      [undefined, 6],
    );
    const [up, down] = [shot(downstairs, { x: 0, y: 1, z: 0 }), shot(upstairs, { x: 0, y: -1, z: 0 })];
    assert.deepEqual([up.hits(at(upstairs), 5), down.hits(at(downstairs), 5, 9)], [undefined, undefined]);
    assert.ok(shot(balcony, { x: -6, y: -3, z: 0 }).hits(at(spawn), 0.4), 'aimed from feet to feet');
    assert.partialDeepStrictEqual(shot(spawn, { x: 0, y: 0, z: 0 }), { metres: 0, isBlocked: false });
    assert.throws(() => shot(spawn, { x: 1, y: 0 } as Point3), /a direction on a level needs three numbers/);
  });
});

test('a creature walks up the ramp to the balcony, and waits before a closed door', () => {
  const log = start();
  let place: Spot = log.run((_, at) => at(spawn));
  for (let turn = 0; turn < 20; turn++) {
    place = log.run(({ maps }, at) => maps.walk(place, at(balcony), 5)) ?? assert.fail();
    log.pass(5_000);
  }
  assert.deepEqual(log.pointOf(placeAt(place, Infinity)), balcony);
  assert.equal(
    log.run(({ maps }, at) => maps.walk(place, at(upstairs), 5)),
    undefined,
  );
});

test('a rule pays the same steps on a node that has just unpacked the level', () => {
  const stepsIn = (log: TowerLog): number =>
    log.run(({ maps, move }, at) => {
      const before = stepsTaken();
      move(1, at(upstairs));
      maps.walk(at(spawn), at(balcony), 5);
      maps.ray(at(spawn), EAST, { metres: 20 })?.hits(at(yard), 1);
      return stepsTaken() - before;
    });
  const known = (): unknown => towerMaps(tower)['~atlas'].blueprints.get('crypt')?.level?.known;
  const warm = start();
  const [first, again, before] = [stepsIn(warm), stepsIn(warm), known()];
  assert.equal(warm.plots.stayOf(1).map.blueprint.level?.known, before, 'both maps and both loads share it');
  forgetGrids();
  assert.notEqual(known(), before);
  assert.deepEqual([again, stepsIn(start())], [first, first]);
  assert.ok(first > 1_100);
});

test('options that fit only tiles, a wrong body and a spawn point without ground are refused with their names', () => {
  const spawnAt = (point: Point3) => ({
    ...tower,
    objects: tower.objects.slice(0, 1).map((each) => ({ ...each, ...point })),
  });
  const on =
    (options: object, level = tower) =>
    () =>
      tilemaps({ tower: level }, { start: 'tower', ...options });
  assert.throws(on({ edges: { tower: [] } }), /got edges for "tower", but a level has no tiles/);
  assert.throws(on({ shifted: { tower: { x: 1, y: 0 } } }), /got shifted for "tower"/);
  assert.throws(on({ blocks: 'Collision' }), /got blocks, but levels have no tiles/);
  assert.throws(on({ body: { height: 180 } }), /got 180 for body.height: pass 0.5 to 8 metres/);
  assert.throws(on({ body: { speed: 1 } }), /has no body.speed/);
  assert.throws(on({ spawns: { tower: { x: 1, y: 1 } } }), /pass \{ x, y, z \} in metres/);
  assert.throws(on({}, spawnAt({ x: 40, y: 0, z: 0 })), /tower.glb, object 1 \(spawn "spawn"\): no ground/);
  assert.throws(on({}, spawnAt({ x: 8.15, y: 0, z: 0 })), /it lies in a wall or a floor/);
  assert.throws(on({}, { ...tower, objects: [] }), /tower.glb has no spawn point, but "tower" is the start map/);
  assert.throws(on({}, { ...tower, objects: [] }), /no marks at all. In Blender, export with Custom Properties/);
  assert.throws(() => tilemaps({ town: { rows: ['.'] } }, { start: 'town', body: {} }), /only levels have one/);
  const land = layer({ height: t.int(0, 9) }, { generate: () => ({ height: 0 }) });
  assert.throws(() => world({ isle: feature('regional', { maps: on({})(), land }) }), /can't lie on "tower"/);
  assert.deepEqual(new TowerLog(towerMaps(tower, { spawns: { tower: balcony, crypt: yard } })).where(1)[1], balcony);
});
