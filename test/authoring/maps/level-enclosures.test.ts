// What rules find under a hatch, inside rocks that overlap, and in a hall whose faces point outwards.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Point3 } from 'bluemarble';
import { box, levelOf } from '../../support/levels.ts';
import { TowerLog } from '../../support/tower-log.ts';
import { towerMaps } from '../../support/tower-world.ts';

const GROUND = box({ x: [-14, 14], y: [-1, 0], z: [-14, 14] });
const SPAWN = { type: 'spawn', at: { x: -12, y: 0, z: -12 } };

test('a closed hatch stops sight and shots as a ceiling does, also for eyes that would be above it', async () => {
  const hatch = { type: 'door', name: 'hatch', at: { x: [-5, 5], y: [3, 3.1], z: [-5, 5] } } as const;
  const log = new TowerLog(towerMaps(await levelOf({ solids: [GROUND], objects: [SPAWN, hatch] })));
  const above = { x: 3, y: 3.1, z: 0 };
  const passes = (y: number): readonly boolean[] =>
    log.run(({ maps }, at) => {
      const [low, high] = [at({ x: 0, y, z: 0 }), at(above)];
      const up = maps.ray(low, { x: 3, y: 1, z: 0 }, { metres: 9 });
      const across = maps.ray(high, { x: -1, y: 0, z: 0 }, { metres: 9, startHeight: 0.2 });
      return [maps.canSee(low, high), maps.canSee(high, low), up?.isBlocked === false, !!across?.hits(low, 0.4, 4)];
    });
  for (const y of [0, 1.42, 1.7, 2.8]) assert.deepEqual(passes(y), [false, false, false, false], `feet at ${y} m`);
  log.run(({ maps }, at) => {
    const [door] = maps.get('tower').objects('door');
    const seers = [above, { x: 3, y: 0, z: 0 }, { ...above, y: 3.05 }];
    assert.ok(
      seers.every((from) => maps.canSee(at(from), door?.place)),
      'the hatch can be seen from both sides',
    );
  });
  log.ask(1, 'play.unlock', { name: 'hatch' });
  assert.deepEqual(passes(1.7), [true, true, true, true]);
});

test('a player whom a publish has buried under rocks that overlap returns to the spawn point', async () => {
  const log = new TowerLog(towerMaps(await levelOf({ solids: [GROUND], objects: [SPAWN] })));
  const rocks = [
    box({ x: [-5, 5], y: [-0.5, 4], z: [-5, 5] }),
    box({ x: [2, 8], y: [-0.5, 3], z: [-2, 2] }),
    box({ x: [-4, -1], y: [3, 6], z: [-7, -1] }),
    box({ x: [-3, 1], y: [-0.5, 5], z: [3, 7] }),
  ];
  const points = [
    { x: 0, z: 0 },
    { x: -2, z: -3 },
    { x: 6.5, z: 0 },
    { x: -1, z: 6 },
    { x: 10, z: 0 },
  ];
  for (const [at, point] of points.entries()) log.walk(at + 1, { ...point, y: 0 });
  log.replace(await levelOf({ solids: [GROUND, ...rocks], objects: [SPAWN] }));
  const found = points.map((_, at) => log.where(at + 1)[1]);
  assert.deepEqual(found, [SPAWN.at, SPAWN.at, SPAWN.at, SPAWN.at, { x: 10, y: 0, z: 0 }]);
});

test('in a hall whose faces point outwards, players may stand on a crate or a ledge, but not in a pillar', async () => {
  const solids = [
    GROUND,
    box({ x: [-13, 13], y: [-0.5, 8], z: [-13, 13] }),
    box({ x: [-2, 2], y: [0, 1], z: [-2, 2] }),
    box({ x: [6, 13], y: [2, 2.2], z: [-13, 13] }),
    box({ x: [-10, -6], y: [0, 5], z: [4, 8] }),
  ];
  const log = new TowerLog(towerMaps(await levelOf({ solids, objects: [{ ...SPAWN, at: { x: -9, y: 0, z: -9 } }] })));
  const perches: Point3[] = [
    { x: 0, y: 1, z: 0 },
    { x: 11, y: 2.2, z: 5 },
    { x: -8, y: 5, z: 6 },
  ];
  for (const perch of perches) {
    log.walk(1, perch);
    log.run(({ move }, at) => move(2, at(perch)));
    assert.deepEqual([log.where(1)[1], log.where(2)[1]], [perch, perch]);
  }
  const inPillar = { x: -8, y: 0, z: 6 };
  assert.throws(() => log.run(({ move }, at) => move(2, at(inPillar))), /inside a solid.*put an object into it/);
});

test('a move onto a closed crate or a low drawbridge leaves the player on top of it', async () => {
  const drawbridge = { type: 'drawbridge', at: { x: [2, 6], y: [1.7, 1.8], z: [-2, 2] } } as const;
  const log = new TowerLog(towerMaps(await levelOf({ solids: [GROUND], objects: [SPAWN, drawbridge] })));
  log.run(({ crates, maps }, at) => {
    for (const { id, place } of maps.get('tower').objects('drawbridge')) crates.put({ id, place, isClosed: true });
    crates.put({ id: 1, place: at({ x: -4, y: 0, z: 0 }), isClosed: true });
  });
  for (const top of [
    { x: 4, y: 1.8, z: 0 },
    { x: -4, y: 2, z: 0 },
  ]) {
    log.run(({ maps, move }, at) => maps.isFree(at(top)) && move(1, at(top)));
    assert.deepEqual(log.where(1)[1], top);
  }
});
