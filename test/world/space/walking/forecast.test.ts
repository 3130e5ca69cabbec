// What viewers and rules see of a player on a level, between two updates.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ANN, LevelPrimary, type Triple } from '../../../support/level-primary.ts';
import { FRAME } from '../../../support/level-terrain.ts';
import { box, boxOf, meshOf, SAMPLE_DOOR, SAMPLE_PLAN } from '../../../support/levels.ts';

const DOOR = boxOf(SAMPLE_DOOR);
const SAMPLE = { solids: meshOf(SAMPLE_PLAN.solids), doors: [DOOR] };

/** Returns where viewers and rules see Ann at each turn. */
function watched(ann: LevelPrimary, ms: number): { readonly shown: Triple[]; readonly seen: Triple[] } {
  const all = { shown: [] as Triple[], seen: [] as Triple[] };
  ann.watch = () => {
    all.shown.push(ann.shown);
    all.seen.push(ann.seen);
  };
  ann.pass(ms);
  return all;
}

test('a falling player lands and walks on', () => {
  const ann = new LevelPrimary(SAMPLE, [2, 0, 3]);
  ann.step([2, 1, 3], [5, -4, 0]);
  const { shown, seen } = watched(ann, 1_000);
  for (const points of [shown, seen]) {
    assert.ok(points.every(([, y]) => y >= 0));
    assert.ok(Math.abs((points.at(-1)?.[0] ?? 0) - 7) < 0.5, `${points.at(-1)}`);
    assert.equal(points.at(-1)?.[1], 0);
  }
});

test('a prediction follows a ramp that the update knew nothing of', () => {
  const ann = new LevelPrimary(SAMPLE, [4, 0, -8]);
  ann.step([4, 0, -8], [6, 0, 0]);
  const { shown, seen } = watched(ann, 2_000);
  for (const [x, y] of [...shown, ...seen])
    assert.ok(Math.abs(y - Math.max(0, Math.min(4, (x - 6) / 2))) <= 0.35, `${x} ${y}`);
  assert.ok((shown.at(-1)?.[0] ?? 0) > 15.5 && (seen.at(-1)?.[0] ?? 0) > 15.5);
});

test('a player who grazes a wall slides along it, and one who runs into it stands before it', () => {
  const ann = new LevelPrimary(SAMPLE, [21, 0, 17.5]);
  ann.step([21, 0, 17.5], [5, 0, 0.6]);
  const { shown, seen } = watched(ann, 3_000);
  assert.ok([...shown, ...seen].every(([x, , z]) => x < 26.9 && z < 17.9));
  assert.ok(ann.shown[0] > 26 && ann.seen[0] > 26, `${ann.shown} ${ann.seen}`);
});

test('a forged rise lifts nobody above a jump, and sinks nobody', () => {
  for (const rise of [300, -300]) {
    const ann = new LevelPrimary(SAMPLE, [18, 4, -8]);
    ann.step([18, 4, -8], [0, rise, 0]);
    const { shown, seen } = watched(ann, 3_000);
    assert.ok([...shown, ...seen].every(([, y]) => y >= 4 && y <= 5.7));
    assert.deepEqual([ann.shown, ann.seen], Array(2).fill([18, 4, -8]));
  }
});

test('rules see nobody below a ledge who can still turn back', () => {
  for (const rise of [0, -300, 7]) {
    const ann = new LevelPrimary(SAMPLE, [18, 4, -6]);
    ann.step([18, 4, -6], [0, rise, 6]);
    assert.ok(watched(ann, 3_000).seen.every(([, y]) => y >= 2.3));
    assert.equal(ann.step([18, 4, -8]), 'taken');
  }
});

test('a door that closes after the update stops the prediction', () => {
  const ann = new LevelPrimary(SAMPLE, [23, 0, 7]);
  ann.step([23, 0, 7], [0, 0, 6]);
  ann.pass(300);
  ann.terrain.closed = [DOOR];
  const { shown, seen } = watched(ann, 3_000);
  assert.ok([...shown, ...seen].every(([, , z]) => z < 12));
  assert.ok(ann.seen[2] > 11);
});

test("a command's step counts only with the height that was accepted", () => {
  const ann = new LevelPrimary(SAMPLE, [18, 4, -8]);
  ann.step([18, 4, -8]);
  const seen = ann.region.seenAt(ANN, ann.nowMs, FRAME.placeOf({ x: 18, y: 2, z: -8 }));
  assert.deepEqual(seen, FRAME.placeOf({ x: 18, y: 4, z: -8 }));
});

test('a trail keeps its height, and passes nothing on the way back from a fall off the world', () => {
  const ann = new LevelPrimary(SAMPLE, [33, 0, 0]);
  ann.region.takeWays(0);
  ann.follow(3, (s) => [33 + 3 * s, s < 0.5 ? 0 : -10 * (s - 0.5) ** 2, 0]);
  const legs = ann.region.takeWays(ann.nowMs)[0]?.legs ?? [];
  const heights = legs.map(({ from, to }) => [FRAME.pointOf(from).y, FRAME.pointOf(to).y] as const);
  assert.ok(heights.some(([, to]) => to < -15) && heights.at(-1)?.[1] === 0);
  assert.ok(heights.every(([from, to]) => to <= from));
});

test('no rounding carries a prediction through a closed door', () => {
  const solids = meshOf([box({ x: [-20, 20], y: [-1, 0], z: [-5, 5] })]);
  for (const x of [0.02, 0.12, 1.32]) {
    const door = boxOf({ x: [x, x + 0.2], y: [0, 3], z: [-5, 5] });
    for (let cm = 140; cm < 160; cm++) {
      const ann = new LevelPrimary({ solids, doors: [door] }, [-2, 0, 0]);
      ann.terrain.closed = [door];
      ann.step([x - cm / 100, 0, 0], [1.1, 0, 0]);
      ann.nowMs += 2_400;
      assert.ok(ann.seen[0] < x, `from ${cm} cm, rules see ${ann.seen}`);
    }
  }
});

test('no forged velocity shows a player on a high wall, or down in a pit', () => {
  for (const [height, speed] of [
    [4, 3.1],
    [2.8, 6],
    [-4, 3.1],
    [-2.5, 6],
  ] as const) {
    const solids = meshOf([
      box({ x: [-20, 0], y: [-9, 0], z: [-5, 5] }),
      box({ x: [0, 20], y: [-9, height], z: [-5, 5] }),
    ]);
    for (let cm = -10; cm < 400; cm += 5) {
      const ann = new LevelPrimary({ solids }, [-2, 0, 0]);
      ann.step([-cm / 100, 0, 0], [speed, Math.sign(height) * 1.04 * speed, 0]);
      ann.nowMs += 2_000;
      assert.ok(Math.abs(ann.seen[1]) <= 2.2, `from ${cm} cm, rules see ${ann.seen}`);
    }
  }
});

test('a player who has only begun to fall is not seen far below the ledge that they go back to', () => {
  const solids = meshOf([
    box({ x: [-20, 0], y: [-40, 0], z: [-5, 5] }),
    box({ x: [0, 20], y: [-41, -40], z: [-5, 5] }),
  ]);
  for (const y of [0.5, 0, -0.5]) {
    const ann = new LevelPrimary({ solids }, [-1, 0, 0]);
    ann.step([0.6, y + 0.01, 0]);
    ann.pass(100);
    ann.step([0.6, y, 0], [0, -300, 0]);
    const lowest = Math.min(...watched(ann, 600).seen.map(([, each]) => each));
    assert.ok(lowest >= y - 1.7, `rules see ${lowest}`);
    assert.equal(ann.step([-0.5, 0, 0]), 'taken');
  }
});

test('viewers get no new line while a player runs straight over level ground', () => {
  const ann = new LevelPrimary(SAMPLE, [2, 0, 3]);
  ann.step([2, 0, 3], [6, 0, 0]);
  const starts = new Set<number | undefined>();
  ann.watch = () => void starts.add([...ann.region.people()][0]?.atMs);
  ann.pass(2_000);
  assert.equal(starts.size, 1);
  assert.ok(Math.abs(ann.shown[0] - 14) < 0.1, `${ann.shown}`);
});
