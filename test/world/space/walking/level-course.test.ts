// The primary's check of steps on a level, without gateways.
import assert from 'node:assert/strict';
import test from 'node:test';
import { USUAL_BODY } from '../../../../src/base/levels/level.ts';
import { DROP_MS, SWEEPS_BURST } from '../../../../src/world/space/walking/level-course.ts';
import { LINGER_MS } from '../../../../src/world/space/walking/map-region.ts';
import { ANN, LevelPrimary, type Triple } from '../../../support/level-primary.ts';
import { FRAME } from '../../../support/level-terrain.ts';
import { box, boxOf, meshOf, ramp, SAMPLE_DOOR, SAMPLE_PLAN, SAMPLE_WATER } from '../../../support/levels.ts';

const DOOR = boxOf(SAMPLE_DOOR);
const SAMPLE = { solids: meshOf(SAMPLE_PLAN.solids), doors: [DOOR], water: [boxOf(SAMPLE_WATER)] };
/** A ledge ends at `x` 0, 40 m above a valley. Gaps of 4 m and of 9 m lie before two further ledges. */
const CANYON = {
  solids: meshOf([
    box({ x: [-20, 0], y: [-40, 0], z: [-10, 10] }),
    box({ x: [4, 30], y: [-40, 0], z: [-10, -2] }),
    box({ x: [9, 30], y: [-40, 0], z: [2, 10] }),
    box({ x: [-20, 60], y: [-41, -40], z: [-30, 30] }),
  ]),
};

/** The height of a jump after so many seconds. */
const jumped = (seconds: number): number => 7.07 * seconds - 10 * seconds * seconds;

test('a player walks up a ramp, over the bridge and under it, and jumps onto a crate', () => {
  const ann = new LevelPrimary(SAMPLE, [4, 0, -8]);
  assert.equal(
    ann.follow(2.8, (s) => [4 + 5 * s, Math.max(0, Math.min(4, (5 * s - 2) / 2)), -8]),
    'taken',
  );
  assert.deepEqual(ann.stands, [18, 4, -8]);
  assert.equal(ann.step([18, 0, -8]), 'blocked');
  assert.deepEqual([ann.step([18, 4, -5]), ann.step([18, 0, -5]), ann.step([18, 0, -8])], ['taken', 'taken', 'taken']);
  const ben = new LevelPrimary(SAMPLE, [4.5, 0, 12.5]);
  assert.equal(
    ben.follow(0.5, (s) => [4.5 + 4 * s, jumped(s), 12.5]),
    'taken',
  );
  assert.equal(ben.step([6.5, 1, 12.5]), 'taken');
});

test('a forged height is corrected, and neither viewers nor rules nor the log notice it', () => {
  const ann = new LevelPrimary(SAMPLE, [2, 0, 3]);
  for (const y of [1.7, 5, 300, 9_000, -0.3, -1, -5, -9_000]) {
    assert.equal(ann.step([2, y, 3], [0, 50, 0]), 'blocked', `y ${y}`);
    ann.pass(500);
    assert.deepEqual([ann.stands, ann.shown, ann.seen, ann.saved], Array(4).fill([2, 0, 3]));
  }
});

test('an update without a height is corrected to a place with one', () => {
  const ann = new LevelPrimary(SAMPLE, [2, 0, 3]);
  const { lat, lon } = FRAME.placeOf({ x: 3, y: 0, z: 3 });
  const verdict = ann.region.move(ANN, { lat, lon, north: 0, east: 0, sequence: 1, timeMs: 0 }, 0);
  assert.deepEqual(verdict, { reason: 'blocked', back: FRAME.placeOf({ x: 2, y: 0, z: 3 }) });
});

test('nobody creeps through a ceiling, and a flyer can only get as far as it', () => {
  const ann = new LevelPrimary(SAMPLE, [23, 0, 15]);
  ann.terrain.change(ANN, { movement: 'fly' });
  assert.equal(
    ann.follow(10, (s) => [23, s / 2, 15]),
    'blocked',
  );
  assert.deepEqual(ann.stands, [23, 1.7, 15]);
});

test('a hop from the air is corrected, and puts the player on the ground', () => {
  const ann = new LevelPrimary(SAMPLE, [2, 0, 3]);
  assert.equal(
    ann.follow(1, (s) => [2, s < 0.4 ? jumped(s) : 1.2 + jumped(s - 0.4), 3]),
    'blocked',
  );
  assert.deepEqual(ann.stands, [2, 0, 3]);
});

test('a jump crosses a gap of 4 m, but no update crosses one of 9 m', () => {
  const ann = new LevelPrimary(CANYON, [-0.1, 0, -5]);
  assert.equal(
    ann.follow(0.7, (s) => [6 * s - 0.1, jumped(s), -5]),
    'taken',
  );
  for (const metres of [0.3, 1, 3, 10]) {
    const ben = new LevelPrimary(CANYON, [-0.5, 0, 5]);
    const verdicts = Array.from({ length: Math.ceil(10 / metres) }, (_, at) =>
      ben.step([(at + 1) * metres - 0.5, 1.2, 5]),
    );
    assert.ok(verdicts.includes('blocked'));
    assert.ok(ben.stands[0] < 9, `${ben.stands}`);
  }
});

test('a player hops down a slope, where the ground drops away under each jump', () => {
  const ann = new LevelPrimary({ solids: meshOf([ramp({ x: [0, 40], y: [-20, 0], z: [-5, 5] }, '-x')]) }, [1, -0.4, 0]);
  // Each hop lasts a second, and ends 3 m lower.
  assert.equal(
    ann.follow(5, (s) => [1 + 6 * s, jumped(s % 1) - 0.4 - 3 * Math.floor(s), 0]),
    'taken',
  );
});

test('a dash crosses a wider gap, if a rule has allowed it', () => {
  const ann = new LevelPrimary(CANYON, [-0.5, 0, 5]);
  ann.terrain.hasDashes = true;
  ann.pass(1_000);
  ann.terrain.change(ANN, { dashes: { sinceMs: 1, mm: 10_000, lastMm: 10_000 } });
  assert.equal(
    ann.follow(0.3, (s) => [33 * s - 0.5, 0, 5]),
    'taken',
  );
  assert.deepEqual(ann.stands, [9.4, 0, 5]);
});

test('a fall costs no pace, and no way leads back up', () => {
  const ann = new LevelPrimary(CANYON, [0, 0, 0]);
  assert.equal(
    ann.follow(2, (s) => [Math.min(3, 6 * s), -10 * s * s, 0]),
    'taken',
  );
  assert.deepEqual(ann.stands, [3, -40, 0]);
  const ben = new LevelPrimary(CANYON, [0, 0, 0]);
  assert.deepEqual([ben.step([1, 0, 0]), ben.step([1, -5, 0]), ben.step([1, 0, 0])], ['taken', 'taken', 'blocked']);
  assert.deepEqual(ben.stands, [1, -40, 0]);
});

test('hovering and gliding end within three seconds, whatever the stamps say', () => {
  for (const timeMs of [0, 2 ** 31, undefined]) {
    for (const at of [(): Triple => [2, -2, 0], (s: number): Triple => [2 + s, -2 - 3 * s, 0]]) {
      const ann = new LevelPrimary(CANYON, [0, 0, 0]);
      ann.step([1, 0, 0]);
      while (
        ann.nowMs < 5_000 &&
        ann.step(at(ann.nowMs / 1_000), [0, 0, 0], { timeMs: timeMs ?? ann.nowMs }) === 'taken'
      )
        ann.pass(100);
      assert.ok(ann.nowMs <= 3_000, `${ann.nowMs} ms`);
      assert.equal(ann.stands[1], -40);
    }
  }
});

test('a player who goes silent in a fall ends on the ground, and one who leaves is never saved in the air', () => {
  for (const leaves of [false, true]) {
    const ann = new LevelPrimary(CANYON, [0, 0, 0]);
    ann.watch = () => assert.ok([0, -40].includes(ann.saved[1]));
    ann.follow(1, (s) => [Math.min(3, 6 * s), -10 * s * s, 0]);
    if (leaves) ann.region.leave(ANN, ann.nowMs);
    ann.pass(DROP_MS + 3_000);
    assert.deepEqual([ann.stands, ann.shown, ann.seen, ann.saved], Array(4).fill([3, -40, 0]));
    ann.pass(LINGER_MS);
  }
});

test('a player whose link breaks in a jump across a gap goes back to the ledge', () => {
  const ann = new LevelPrimary(CANYON, [-1, 0, -5]);
  ann.follow(0.4, (s) => [6 * s - 0.1, jumped(s), -5]);
  ann.pass(DROP_MS + 200);
  assert.deepEqual([ann.stands, ann.shown, ann.seen], Array(3).fill([-0.2, 0, -5]));
  assert.equal(
    ann.follow(0.3, (s) => [6 * (s + 0.4) - 0.1, jumped(s + 0.4), -5]),
    'taken',
  );
});

test('a player who falls off the world is put back on their last ground, and walks on', () => {
  const ann = new LevelPrimary(SAMPLE, [32, 0, 0]);
  assert.equal(
    ann.follow(3, (s) => [32 + 3 * s, s < 0.8 ? 0 : -10 * (s - 0.8) ** 2, 0]),
    'blocked',
  );
  assert.deepEqual([ann.stands, ann.shown, ann.seen], Array(3).fill([33.8, 0, 0]));
  assert.equal(ann.step([33, 0, 0]), 'taken');
});

test('small jumps climb no cliff, also with a correction after each, but they lead out of a crevice', () => {
  const sides = [ramp({ x: [0, 10], y: [0, 20], z: [-5, 5] }, '+x'), box({ x: [-9, 0], y: [-1, 0], z: [-5, 5] })];
  const ann = new LevelPrimary({ solids: meshOf(sides) }, [-1, 0, 0]);
  for (let hop = 0; hop < 30; hop++) {
    const y = ann.stands[1] + 0.6;
    ann.step([y / 2 - 0.15, y, 0]);
    ann.step([0, 500, 0]);
    ann.pass(500);
  }
  assert.ok(ann.stands[1] > 1 && ann.stands[1] <= 2.7, `${ann.stands}`);
  assert.equal(ann.saved[1], 0);
  const walls = [
    ramp({ x: [0, 0.6], y: [-1.5, 0], z: [-5, 5] }, '+x'),
    ramp({ x: [-0.6, 0], y: [-1.5, 0], z: [-5, 5] }, '-x'),
  ];
  const ben = new LevelPrimary({ solids: meshOf([...walls, box({ x: [0.6, 5], y: [-2, 0], z: [-5, 5] })]) }, [2, 0, 0]);
  assert.deepEqual([ben.step([0, 0, 0]), ben.step([0, -0.8, 0])], ['taken', 'taken']);
  ben.pass(10_000);
  assert.deepEqual([ben.stands, ben.step([0, 0.4, 0]), ben.step([1, 0, 0])], [[0, -0.8, 0], 'taken', 'taken']);
});

test('a closed door stops a player, but one that closes on them lets them out', () => {
  const ann = new LevelPrimary(SAMPLE, [23, 0, 11]);
  assert.equal(ann.step([23, 0, 12.1]), 'taken');
  ann.terrain.closed = [DOOR];
  assert.deepEqual([ann.step([23, 0, 13]), ann.step([23, 0, 11])], ['taken', 'blocked']);
  ann.pass(100);
  assert.deepEqual(ann.saved, [23, 0, 13]);
});

test('a player stands on a closed trapdoor, and drops when it opens, even in silence', () => {
  const hatch = boxOf({ x: [0, 4], y: [-0.2, 0], z: [-6, -4] });
  const ann = new LevelPrimary({ ...CANYON, doors: [hatch] }, [-1, 0, -5]);
  ann.terrain.closed = [hatch];
  assert.equal(ann.step([2, 0, -5]), 'taken');
  ann.pass(5_000);
  assert.deepEqual(ann.stands, [2, 0, -5]);
  ann.terrain.closed = [];
  ann.pass(DROP_MS + 100);
  assert.deepEqual(ann.stands, [2, -40, -5]);
});

test('a flyer goes anywhere that is free, pays for the climb, and is saved on the ground', () => {
  const ann = new LevelPrimary(SAMPLE, [2, 0, 3]);
  ann.terrain.change(ANN, { movement: 'fly' });
  assert.equal(
    ann.follow(10, (s) => [2 + s, 5 * s, 3]),
    'taken',
  );
  ann.pass(10_000);
  assert.deepEqual([ann.stands, ann.shown, ann.seen, ann.saved], [...Array(3).fill([12, 50, 3]), [12, 0, 3]]);
  assert.equal(
    ann.follow(5, (s) => [12, 50 + 15 * s, 3]),
    'blocked',
  );
});

test('on a map with dashes, a flyer who climbs steadily may report once a second', () => {
  const ann = new LevelPrimary(SAMPLE, [2, 0, 3]);
  ann.terrain.hasDashes = true;
  ann.terrain.change(ANN, { movement: 'fly' });
  for (let second = 0; second < 5; second++) {
    ann.pass(1_000);
    assert.equal(ann.step([2, 6 * second, 3], [0, 6, 0]), 'taken');
  }
});

test('when flight ends in the air, an honest player falls without a correction, and a silent one is put down', () => {
  for (const isSilent of [false, true]) {
    const ann = new LevelPrimary(SAMPLE, [2, 0, 3]);
    ann.terrain.change(ANN, { movement: 'fly' });
    ann.follow(4, (s) => [2, 5 * s, 3]);
    ann.pass(10_000);
    ann.terrain.change(ANN, { movement: undefined });
    assert.equal(JSON.parse(ann.hear()?.map ?? '').movement, undefined);
    if (isSilent) ann.pass(DROP_MS + 200);
    else
      assert.equal(
        ann.follow(2, (s) => [2, s < 0.4 ? 20 + 5 * s : Math.max(0, 22 - 10 * (s - 0.4) ** 2), 3]),
        'taken',
      );
    assert.deepEqual(ann.stands, [2, 0, 3]);
  }
});

test('a swimmer floats in water and jumps out of it, but floats nowhere else', () => {
  const ann = new LevelPrimary(SAMPLE, [-12, 0, -10]);
  assert.equal(
    ann.follow(2, (s) => [-12, 1.4 * s, -10]),
    'blocked',
  );
  ann.terrain.change(ANN, { movement: 'swim' });
  assert.equal(
    ann.follow(2, (s) => [-12, 1.4 * s, -10]),
    'taken',
  );
  ann.pass(10_000);
  assert.deepEqual(
    [ann.stands, ann.shown, ann.saved],
    [
      [-12, 2.8, -10],
      [-12, 2.8, -10],
      [-12, 0, -10],
    ],
  );
  assert.deepEqual([ann.step([-12, 4.2, -10]), ann.step([-12, 5, -10])], ['taken', 'blocked']);
  assert.deepEqual(ann.stands, [-12, 3, -10]);
  assert.equal(
    ann.follow(5, (s) => [-12 + 3 * s, 2.8, -10]),
    'blocked',
  );
  assert.equal(ann.stands[1], 0);
});

test('a publish lifts a player onto a higher floor, drops them to a lower one, and moves them out of a wall', () => {
  const floorAt = (y: number, ...more: ReturnType<typeof box>[]) => ({
    solids: meshOf([box({ x: [-9, 9], y: [-9, y], z: [-9, 9] }), ...more]),
  });
  const ann = new LevelPrimary(floorAt(0), [0, 0, 0]);
  for (const y of [0.3, -3]) {
    ann.step([5, ann.stands[1], 0]);
    ann.terrain.publish(floorAt(y));
    ann.pass(200);
    assert.deepEqual([ann.stands, ann.shown, ann.saved], Array(3).fill([5, y, 0]));
  }
  assert.equal(ann.step([2, -3, 0]), 'taken');
  ann.terrain.publish(floorAt(-3, box({ x: [1.9, 2.1], y: [-3, 3], z: [-9, 9] })));
  ann.pass(200);
  assert.deepEqual(ann.stands, [5, -3, 0]);
});

test('the client learns its body and its movement', () => {
  const ann = new LevelPrimary(SAMPLE, [2, 0, 3]);
  ann.terrain.change(ANN, { movement: 'swim' });
  ann.pass(100);
  assert.ok(ann.region.unheard.has(ANN));
  const { body, movement, origin, isBlank } = JSON.parse(ann.hear()?.map ?? '');
  assert.deepEqual([body, movement, origin, isBlank], [USUAL_BODY, 'swim', FRAME.origin, undefined]);
});

test("a flood of blocked steps takes a limited amount of work, and the player's next second is checked again", () => {
  const ann = new LevelPrimary(SAMPLE, [23, 0, 15]);
  const { solids } = ann.terrain.level;
  const sweep = test.mock.method(solids, 'sweep');
  for (let step = 0; step < 1_000; step++) assert.equal(ann.step([30, 0, 15]), 'blocked');
  assert.ok(sweep.mock.callCount() < SWEEPS_BURST + 2_000, `${sweep.mock.callCount()} sweeps`);
  ann.pass(1_000);
  assert.equal(ann.step([24, 0, 15]), 'taken');
});

test('a detour leads no deeper than the player can jump back up', () => {
  const curtain = box({ x: [1, 1.1], y: [-5, 9], z: [-10, 10] });
  const ledges = [box({ x: [-9, 0], y: [-0.2, 0], z: [-5, 5] }), box({ x: [2.1, 9], y: [-0.2, 0], z: [-5, 5] })];
  const solids = meshOf([curtain, ...ledges, box({ x: [-20, 20], y: [-41, -40], z: [-9, 9] })]);
  for (const depth of [8, 10, 14]) {
    const ann = new LevelPrimary({ solids }, [-1, 0, 0]);
    // The primary looks for a bend where the last velocity has led.
    ann.step([0.3, 0, 0], [7.5, -10 * depth, 0]);
    ann.pass(200);
    assert.equal(ann.step([1.8, 0, 0]), 'blocked');
  }
});

test('a rule that switches swimming on and off gives no jump from the air, or from a cliff', () => {
  const cliff = [ramp({ x: [0, 10], y: [0, 20], z: [-5, 5] }, '+x'), box({ x: [-9, 0], y: [-1, 0], z: [-5, 5] })];
  for (const xAt of [() => -5, (y: number) => y / 2 - 0.15]) {
    const ann = new LevelPrimary({ solids: meshOf(cliff) }, [-1, 0, 0]);
    for (let hop = 0; hop < 12; hop++) {
      for (const movement of ['swim', undefined] as const) {
        ann.terrain.change(ANN, { movement });
        ann.pass(100);
      }
      const y = ann.stands[1] + 0.8;
      ann.step([xAt(y), y, 0]);
      assert.ok(ann.stands[1] <= 2.7, `${ann.stands}`);
    }
  }
});

test('a double jump crosses a gap, if the body has twice the jump and half the gravity', () => {
  for (const secondAt of [0.35, 0.5, 0.6, 0.7]) {
    const ann = new LevelPrimary({ ...CANYON, body: { ...USUAL_BODY, jump: 2.5, gravity: 10 } }, [-0.1, 0, 0]);
    const heightAt = (s: number): number => (s < secondAt ? jumped(s) : jumped(secondAt) + jumped(s - secondAt));
    assert.equal(
      ann.follow(2, (s) => [6 * s - 0.1, heightAt(s), 0]),
      'taken',
      `a second jump after ${secondAt} s is corrected after ${ann.nowMs} ms`,
    );
  }
});

test('a player who passes a door and stops on rough ground is saved behind that door', () => {
  const door = boxOf({ x: [-6, -5.8], y: [0, 3], z: [-5, 5] });
  const solids = meshOf([
    ramp({ x: [0, 10], y: [0, 12], z: [-5, 5] }, '+x'),
    box({ x: [-20, 0], y: [-1, 0], z: [-5, 5] }),
  ]);
  const ann = new LevelPrimary({ solids, doors: [door] }, [-8, 0, 0]);
  assert.equal(ann.step([0.5, 1, 0]), 'taken');
  ann.pass(100);
  assert.ok(ann.saved[0] > -5.8, `${ann.saved}`);
});

test('a player whose link stalls in a fall is not corrected for the late rest of it', () => {
  for (const stallMs of [1_600, 2_000, 3_000]) {
    const ann = new LevelPrimary(CANYON, [0, 0, 0]);
    const at = (s: number): Triple => [3 * s, Math.max(-40, -10 * s * s), 0];
    ann.follow(0.5, at);
    ann.pass(stallMs);
    const verdicts = Array.from({ length: 20 }, (_, late) => ann.step(at(0.6 + late / 10)));
    assert.deepEqual([verdicts.includes('blocked'), ann.stands], [false, [7.5, -40, 0]]);
  }
  const ben = new LevelPrimary(CANYON, [0, 0, 0]);
  ben.follow(0.5, (s) => [3 * s, -10 * s * s, 0]);
  ben.pass(2_000);
  assert.deepEqual([ben.step([0, 0, 0]), ben.stands], ['stale', [1.5, -40, 0]]);
  ben.pass(1_000);
  assert.equal(ben.step([0, 0, 0]), 'blocked');
});

test('a rule that switches swimming on and off keeps no former flyer in the air', () => {
  const ann = new LevelPrimary(CANYON, [-5, 0, 0]);
  ann.terrain.change(ANN, { movement: 'fly' });
  ann.follow(2, (s) => [-5, 5 * s, 0]);
  for (let tick = 0; tick < 40; tick++) {
    ann.terrain.change(ANN, { movement: tick % 2 === 0 ? 'swim' : undefined });
    ann.pass(100);
    ann.step([-5, 10, 0]);
  }
  assert.deepEqual(ann.stands, [-5, 0, 0]);
});
