import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import type { Box, LevelMeshes, Point3 } from '../../../src/base/levels/level.ts';
import { unpackLevel } from '../../../src/base/levels/packed-level.ts';
import { Random } from '../../../src/base/random.ts';
import { STEPS_OF, stepsTaken, withinBudget } from '../../../src/base/step-budget.ts';
import { placeAt } from '../../../src/wire/spot.ts';
import { walkOnLevel } from '../../../src/world/maps/level-walks.ts';
import type { OpenLevel } from '../../../src/world/terrain/open-level.ts';
import { type Chase, chase, type ChaseOptions, openLevel } from '../../support/level-chase.ts';
import {
  box,
  boxOf,
  hills,
  meshesOf,
  meshOf,
  SAMPLE_DOOR,
  SAMPLE_POINTS,
  sampleLevel,
  type Shape,
} from '../../support/levels.ts';

const { spawn, field, onBridge, underBridge, upstairs, downstairs, inRoom, beforeDoor, onCrate, onRoof } =
  SAMPLE_POINTS;
const meshes = unpackLevel((await sampleLevel()).packed);
const sample = openLevel(meshes);

function metresBetween(one: Point3, other: Point3): number {
  return Math.hypot(one.x - other.x, one.y - other.y, one.z - other.z);
}

/** Checks that a creature gets within `metres` of `near`, on the ground and through no wall. */
function arrives(
  level: OpenLevel,
  from: Point3,
  to: Point3,
  options: ChaseOptions & { near?: Point3; metres?: number } = {},
): Chase {
  const { near = to, metres = 0.1 } = options;
  const walked = chase(level, from, to, options);
  const story = JSON.stringify({ from, to, ...walked, trail: walked.trail.slice(-3) });
  assert.ok(walked.outcome === 'stands' && metresBetween(walked.end, near) <= metres, story);
  assert.ok(walked.offGroundCm <= 30 && walked.trespasses === 0, story);
  return walked;
}

/** These sheets are their own floor, so no bake has a say. */
function sheets(...shapes: Shape[]): LevelMeshes {
  const mesh = meshOf(shapes);
  return { solids: mesh, floor: mesh };
}

test('a creature gets from each place to each other, however fast it is and however often it asks', () => {
  const random = new Random('pairs');
  const places = [spawn, onBridge, underBridge, upstairs, downstairs, inRoom];
  for (const from of places) {
    for (const to of places) {
      const pace = { speed: random.pick([1.5, 4, 9, 40]) ?? 1, turnMs: random.pick([250, 400, 3_000]) ?? 1 };
      assert.ok(arrives(sample, from, to, pace).jumpCm <= 1);
    }
  }
});

test('a target on the floor above is reached by the stairs or the ramp', () => {
  assert.ok(arrives(sample, downstairs, upstairs).trail.some(({ y, z }) => y > 1 && y < 2 && z > 10));
  assert.ok(arrives(sample, underBridge, onBridge).metres > 20);
});

test('stairs, hills and corners keep a creature moving', async () => {
  assert.ok(arrives(sample, SAMPLE_POINTS.stairsFoot, SAMPLE_POINTS.stairsTop).turns <= 6);
  assert.ok(arrives(sample, inRoom, upstairs).busy > 0.85);
  const heightAt = (x: number, z: number) => 1.5 * Math.sin(x / 3) * Math.cos(z / 4);
  const land = openLevel(await meshesOf({ solids: [hills({ x: [-20, 20], z: [-8, 8] }, heightAt, 1)] }));
  const [from, to] = [
    { x: -18, y: heightAt(-18, -6), z: -6 },
    { x: 18, y: heightAt(18, 5), z: 5 },
  ];
  assert.ok(arrives(land, from, to).busy > 0.97);
});

test('a creature keeps to level ground until a ramp is near', () => {
  const { trail } = arrives(sample, { x: -10, y: 0, z: -8 }, onBridge);
  assert.ok(trail.every(({ x, y }) => x > 3 || Math.abs(y) <= 0.1));
});

test('a crawling creature stays out of walls, though its velocity is rounded', () => {
  for (const speed of [0.03, 0.11])
    arrives(sample, { x: -4, y: 0, z: 9 }, { x: -7, y: 0, z: 4.6 }, { speed, turnMs: 60_000 });
});

test('a creature walks under a player who jumps, and up to one at a wall or on a crate', () => {
  for (const near of [field, downstairs, upstairs, underBridge])
    arrives(sample, spawn, { ...near, y: near.y + 1.25 }, { near });
  arrives(sample, spawn, { x: -6.05, y: 0, z: 9 }, { near: { x: -6.35, y: 0, z: 9 }, metres: 0.2 });
  assert.equal(arrives(sample, spawn, onCrate, { metres: 1.5 }).end.y, 0);
});

test("a player whose feet overhang a bridge's edge is still on the bridge", () => {
  arrives(sample, spawn, { ...onBridge, z: -5.7 }, { metres: 0.8 });
});

test('there is no path to a roof, or off the level', () => {
  for (const to of [onRoof, { x: 60, y: 0, z: 0 }]) assert.equal(chase(sample, spawn, to).outcome, 'no-path');
});

test('a creature that was placed in the air, at a wall or on a crate sets off from the ground', () => {
  for (const y of [0.2, 0.6, 5]) arrives(sample, { ...spawn, y }, field);
  assert.equal(arrives(sample, { x: -6.02, y: 0, z: 9 }, field).jumpCm, 0);
  arrives(sample, onCrate, field);
});

test('a creature gets out of a hill or a block that a publish has put on it', async () => {
  const hill = openLevel(sheets(hills({ x: [0, 12], z: [0, 12] }, () => 4)));
  arrives(hill, spawn, { ...field, y: 4 });
  const solids = [box({ x: [-6, 12], y: [-1, 0], z: [-4, 10] }), box({ x: [-3, 7], y: [0, 4], z: [-2, 8] })];
  arrives(openLevel(await meshesOf({ solids })), spawn, field);
});

test('a creature stays on planks that have a crack along its way', async () => {
  const plank = (north: number, south: number): Shape => [
    [
      [0, 0, north],
      [0, 0, south],
      [8, 4, south],
    ],
    [
      [0, 0, north],
      [8, 4, south],
      [8, 4, north],
    ],
  ];
  const planks = [plank(-1, -0.03), plank(0.03, 1)];
  const level = openLevel(await meshesOf({ solids: [box({ x: [-4, 10], y: [-1, 0], z: [-3, 3] }), ...planks] }));
  arrives(level, { x: -3, y: 0, z: 0 }, { x: 7, y: 3.5, z: 0 });
});

test('a closed door stops a creature, and one that has closed on it lets it go', () => {
  const level = openLevel(meshes, [boxOf(SAMPLE_DOOR)]);
  assert.equal(chase(level, beforeDoor, inRoom).outcome, 'no-path');
  assert.equal(chase(level, inRoom, beforeDoor).outcome, 'no-path');
  arrives(level, { x: 23, y: 0, z: 12.05 }, spawn);
  arrives(level, { x: 23, y: 0, z: 12.25 }, inRoom);
});

test('a creature walks around doors that stand inside one large triangle', () => {
  const random = new Random('doors');
  const yard = sheets(hills({ x: [0, 60], z: [0, 60] }, () => 0, 60));
  for (let round = 0; round < 12; round++) {
    const doors = [8, 14, 20].map((x): Box => {
      const [east, south] = [random.integer(-10, 10), random.integer(10, 20)];
      return {
        foot: { x: x * 100, y: 0, z: 1_000 },
        across: [10 * east, 10 * south],
        along: [south, -east],
        height: 200,
      };
    });
    const { metres } = arrives(openLevel(yard, doors), { x: 3, y: 0, z: 10 }, { x: 26, y: 0, z: 10 });
    assert.ok(metres > 23.1 && metres < 28, `${metres} m`);
  }
});

test('a creature finds its way out of a dead end that is too large for one search', () => {
  const flat = (x: [number, number], z: [number, number]) => hills({ x, z }, () => 0, 1);
  const level = openLevel(sheets(flat([0, 40], [0, 40]), flat([0, 44], [40, 42]), flat([42, 44], [0, 40])));
  const { metres } = arrives(level, { x: 38, y: 0, z: 2 }, { x: 43, y: 0, z: 2 }, { speed: 20 });
  assert.ok(metres < 95, `${metres} m`);
});

test('a leg costs the same steps on a new node as on one that has searched before', () => {
  const stepsOn = (level: OpenLevel) =>
    withinBudget('rule', () => {
      const before = level.solids.visits;
      const leg = walkOnLevel(level, level.frame.placeOf(beforeDoor), level.frame.placeOf(upstairs), {
        speed: 4,
        nowMs: 0,
      });
      return { leg, steps: stepsTaken(), visits: level.solids.visits - before };
    });
  const fresh = openLevel(structuredClone(meshes), [boxOf(SAMPLE_DOOR)]);
  const first = stepsOn(fresh);
  assert.ok(first.steps > 10 * STEPS_OF.floorVisit);
  assert.deepEqual(stepsOn(fresh), first);
});

test('legs and their steps never change, because logs replay by them', () => {
  const random = new Random('replay');
  const bumps = hills({ x: [0, 24], z: [0, 24] }, (x, z) => ((7 * x + 3 * z * z) % 11) / 10).filter(() =>
    random.chance(9, 10),
  );
  const level = openLevel(sheets(bumps), [boxOf({ x: [9, 15], y: [0, 3], z: [11, 11.3] })]);
  const anywhere = () =>
    level.frame.placeAt({ x: random.integer(0, 2_400), y: random.integer(0, 200), z: random.integer(0, 2_400) });
  const legs = Array.from({ length: 60 }, () =>
    withinBudget('rule', () => {
      const leg = walkOnLevel(level, anywhere(), anywhere(), { speed: random.integer(1, 9), nowMs: 1_000 });
      return leg && [leg, placeAt(leg, Infinity), stepsTaken()];
    }),
  );
  assert.ok(legs.filter(Boolean).length > 50);
  assert.equal(createHash('sha256').update(JSON.stringify(legs)).digest('hex').slice(0, 16), '58dc704398744544');
});
