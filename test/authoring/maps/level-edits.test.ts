// Stays keep their height in a region's log, and a publish replaces a level under players and rows.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tilemaps } from 'bluemarble';
import { playerId } from '../../../src/base/id.ts';
import { serviceQuery, serviceValue } from '../../../src/wire/calls/command.ts';
import { EDIT_ROWS, editRows, findPersonal } from '../../../src/wire/personal.ts';
import { EDITED_PLACES_MAX } from '../../../src/world/maps/level-edits.ts';
import { MapRegion } from '../../../src/world/space/walking/map-region.ts';
import { box, levelOf, type Shape } from '../../support/levels.ts';
import { untilNight } from '../../support/nightly.ts';
import { towerFile, TowerLog } from '../../support/tower-log.ts';
import { TOWER_PLAN, TOWER_POINTS, towerLevel, towerMaps } from '../../support/tower-world.ts';

const [ANN, BOB, CID, DEE] = [1, 2, 3, 4];
const { spawn, yard, balcony, upstairs, garden } = TOWER_POINTS;
const IN_ROCK = { x: -8, y: 0, z: 8 };
const IN_GAP = { x: 11, y: 0, z: 8 };
const tower = await towerLevel();
/** The garden is 30 cm higher, a rock covers `IN_ROCK`, the ground ends before `IN_GAP`, and the upper door has moved. */
const edited = await levelOf({
  ...TOWER_PLAN,
  solids: [
    box({ x: [-12, 9], y: [-1, 0], z: [-12, 12] }),
    ...TOWER_PLAN.solids.slice(1),
    box({ x: [-12, -4], y: [0, 0.3], z: [-12, -4] }),
    box({ x: [-11, -5], y: [-0.5, 4], z: [5, 11] }),
  ],
  objects: TOWER_PLAN.objects.map((each, at) =>
    at === 2 ? { ...each, at: { x: [2, 2.3], y: [3, 6], z: [-4, 4] } } : each,
  ),
});

test('a stay keeps its storey through a restart, an instance and a trip over tiles', () => {
  const log = new TowerLog(towerMaps(tower));
  log.walk(ANN, balcony);
  log.walk(ANN, { x: 8.15, y: 0, z: 0 });
  log.ask(ANN, 'play.descend');
  log.restart();
  assert.deepEqual(log.where(ANN), ['crypt', upstairs]);
  log.walk(ANN, yard);
  assert.deepEqual(log.where(ANN), ['crypt', yard]);
  log.ask(ANN, 'play.leave');
  assert.deepEqual(log.where(ANN), ['tower', balcony]);
  log.ask(ANN, 'play.visit', { map: 'town' });
  assert.deepEqual(Object.keys(log.plots.stayOf(ANN).place), ['lat', 'lon']);
  assert.deepEqual([log.plots.stays.onLevels.rows.size, log.faults], [0, []]);
});

test("an export has a player's heights and movement, and an erasure deletes them", () => {
  const log = new TowerLog(towerMaps(tower));
  log.walk(ANN, balcony);
  log.ask(ANN, 'play.allow', { movement: 'fly' });
  log.restart();
  assert.deepEqual([log.plots.stayOf(ANN).movement, log.ask(ANN, 'play.movement')], ['fly', 'fly']);
  const call = { name: '$personal', shape: findPersonal };
  const { rows } = serviceValue(call, log.read(serviceQuery(call, { player: ANN, from: null }))) ?? assert.fail();
  assert.deepEqual(rows.map(({ of }) => of).sort(), ['$plots.levelStays', '$plots.stays']);
  const edits = rows.flatMap(({ of, key, erased }) => (erased === undefined ? [] : [{ of, key, ...erased }]));
  log.serve(EDIT_ROWS, editRows, edits);
  assert.deepEqual([log.where(ANN), log.plots.stays.onLevels.rows.size], [['tower', spawn], 0]);
  assert.throws(() => log.run(({ maps }) => maps.setMovement(ANN, 'climb' as 'fly')), /climb is no movement/);
});

test('after an edit, players stay where they can stand, and those in a rock or over a gap go to the spawn point', () => {
  const log = new TowerLog(towerMaps(tower));
  const players = [ANN, BOB, CID, DEE];
  const primary = new MapRegion({ name: 'maps', terrain: () => log.plots });
  for (const [at, point] of [balcony, IN_ROCK, IN_GAP, garden].entries()) log.walk(at + 1, point);
  for (const player of players) primary.enter(playerId(player), log.plots.stayOf(player).place, 0);
  assert.equal(log.replace(edited), undefined);
  assert.deepEqual(
    players.map((player) => log.where(player)[1]),
    [balcony, spawn, spawn, { ...garden, y: 0.3 }],
  );
  assert.deepEqual(
    [ANN, BOB, CID].map((player) => log.pointOf(primary.seenAt(playerId(player), 10) ?? assert.fail())),
    [balcony, spawn, spawn],
  );
  assert.throws(() => log.run(({ move }, at) => move(ANN, at(IN_ROCK))), /inside a solid/);
});

test('after an edit, a door follows its object, and creatures and loot lie on ground that can be reached', () => {
  const log = new TowerLog(towerMaps(tower));
  const inAir = { ...garden, y: 5 };
  for (const point of [upstairs, inAir, garden, IN_ROCK, IN_GAP]) log.ask(ANN, 'play.drop', point);
  log.ask(ANN, 'play.unlock', { name: 'lower' });
  assert.equal(log.replace(edited), undefined);
  log.restart();
  const raised = { ...garden, y: 0.3 };
  const [besideRock, besideGap] = log.pointsIn('play.coins').slice(3) as (typeof spawn)[];
  assert.deepEqual(
    [log.pointsIn('play.coins').slice(0, 3), log.pointsIn('play.monsters')],
    [[upstairs, inAir, raised], [raised]],
  );
  log.run(({ maps }, at) => {
    for (const [now, was] of [
      [besideRock, IN_ROCK],
      [besideGap, IN_GAP],
    ] as const) {
      assert.ok(now && maps.walk(at(spawn), at(now), 5) && maps.distance(at(now), at(was)) < 6, JSON.stringify(now));
    }
    const isFree = [
      { x: 0.15, y: 0, z: 0 },
      { x: 0.15, y: 3, z: 0 },
      { x: 2.15, y: 3, z: 3 },
    ].map((point) => maps.isFree(at(point)));
    assert.deepEqual(isFree, [true, true, false], 'the unchanged door stays open');
  });
  assert.deepEqual(log.faults, []);
});

test('an object that has another ID at the same position is refused, with its former ID', () => {
  const log = new TowerLog(towerMaps(tower));
  const door = tower.objects.find(({ type }) => type === 'door') ?? assert.fail();
  const objects = tower.objects.map((each) => (each === door ? { ...each, id: 999 } : each));
  assert.match(log.replace({ ...tower, objects }) ?? '', new RegExp(`has another ID now.*property id: ${door.id}\\.`));
});

test('a taller body sends away only the players whom it no longer fits', () => {
  const log = new TowerLog(towerMaps(tower));
  log.walk(ANN, garden);
  log.walk(BOB, yard);
  const { hash } = log.plots.stayOf(ANN).map;
  assert.equal(log.replace(tower, { body: { height: 5 } }), undefined);
  assert.deepEqual([log.where(ANN)[1], log.where(BOB)[1]], [garden, spawn]);
  assert.notEqual(log.plots.stayOf(ANN).map.hash, hash, 'clients must hear of the body');
});

test('a level that has moved as a whole, or has become tiles, is refused with what helps', async () => {
  const log = new TowerLog(towerMaps(tower));
  const shifted = (shape: Shape): Shape => shape.map((corners) => corners.map(([x, y, z]) => [x + 5, y, z]) as never);
  const moved = await levelOf({
    solids: TOWER_PLAN.solids.map(shifted),
    objects: [{ type: 'spawn', at: { x: -3, y: 1, z: 0 } }],
  });
  const refusal = log.replace(moved) ?? '';
  assert.match(refusal, /the whole level "crypt" has moved by x 5, y 0, z 0/);
  const grid = { rows: ['.'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
  const flat = tilemaps(
    { tower: grid, crypt: tower, town: grid },
    { start: 'tower', instanced: ['crypt'], metresPerTile: 50 },
  );
  assert.match(
    log.publish(towerFile(flat as never)) ?? '',
    /the map "tower" can't become a map of tiles.*removed: \['tower'\]/,
  );
  assert.equal(log.replace(moved, { acceptedEdits: refusal.match(/\w{6}-\w{6}/g) }), undefined);
});

test('loot on a crate that no creature reaches follows that crate when it grows', async () => {
  const log = new TowerLog(towerMaps(tower));
  log.ask(ANN, 'play.drop', TOWER_POINTS.onCrate);
  const solids = [...TOWER_PLAN.solids.slice(0, -1), box({ x: [5, 7], y: [0, 1.5], z: [-3.5, -1.5] })];
  assert.equal(log.replace(await levelOf({ ...TOWER_PLAN, solids })), undefined);
  assert.deepEqual(log.pointsIn('play.coins'), [{ ...TOWER_POINTS.onCrate, y: 1.5 }]);
});

test('a saved place that a low platform or a beam covers moves to where a player can stand', async () => {
  for (const [bottom, top] of [
    [0, 0.4],
    [0, 0.6],
    [1, 1.2],
  ] as const) {
    const log = new TowerLog(towerMaps(tower));
    log.ask(ANN, 'play.drop', IN_ROCK);
    const solids = [...TOWER_PLAN.solids, box({ x: [-10, -6], y: [bottom, top], z: [6, 10] })];
    assert.equal(log.replace(await levelOf({ ...TOWER_PLAN, solids })), undefined);
    const [point] = log.pointsIn('play.coins') as (typeof spawn)[];
    assert.ok(point);
    assert.notDeepEqual(point, IN_ROCK, `up to ${top} m`);
    log.run(({ maps }, at) => assert.ok(maps.isFree(at(point)) && maps.distance(at(point), at(IN_ROCK)) < 6));
    assert.deepEqual(log.faults, []);
  }
});

test('an edit under too many rows is refused, and one beside them is not', { skip: untilNight }, async () => {
  const log = new TowerLog(towerMaps(tower));
  for (let first = 0; first <= EDITED_PLACES_MAX; first += 1_000) {
    log.run(({ crates }, at) => {
      for (let id = first; id < first + 1_000; id++) crates.put({ id, place: at(garden), isClosed: false });
    });
  }
  const far = box({ x: [9, 11], y: [0, 0.3], z: [9, 11] });
  assert.equal(log.replace(await levelOf({ ...TOWER_PLAN, solids: [...TOWER_PLAN.solids, far] })), undefined);
  const refusal = log.replace(edited) ?? '';
  assert.match(refusal, /the level "tower" changes under 31001 rows.*Publish the edit in parts/);
  assert.equal(log.replace(edited, { acceptedEdits: refusal.match(/\w{6}-\w{6}/g) }), undefined);
  const moved = log.pointsIn('test.crates').filter((point) => Object(point).y === 0.3);
  assert.equal(moved.length, EDITED_PLACES_MAX - 1, 'the monster counts too');
});
