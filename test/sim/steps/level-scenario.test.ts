// Small runs of the scenarios that `bench/level-steps.ts` runs at length.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Body, USUAL_BODY } from '../../../src/base/levels/level.ts';
import { Random } from '../../../src/base/random.ts';
import { LevelTerrain } from '../../support/level-terrain.ts';
import { meshesOf, SAMPLE_PLAN, SAMPLE_POINTS } from '../../support/levels.ts';
import { untilNight } from '../../support/nightly.ts';
import { RapierBody } from '../../support/rapier-body.ts';
import { tryToClimb, tryToEscape } from './cheat-scenario.ts';
import { type Conditions, newTally, playHonestly } from './level-scenario.ts';

test("a player with Rapier's physics is never corrected, and nobody sees them in a solid", async () => {
  const meshes = await meshesOf(SAMPLE_PLAN);
  const [terrain, body, tally] = [
    new LevelTerrain(meshes, SAMPLE_POINTS.spawn),
    new RapierBody(meshes.solids),
    newTally(),
  ];
  for (let seed = 0; seed < 4; seed++) playHonestly({ terrain, body }, new Random(seed), tally);
  body.free();
  assert.ok(tally.updates > 300);
  assert.deepEqual([tally.corrections, tally.shownInSolid, tally.seenInSolid], [[], 0, 0]);
});

test('a cheat finds the way through an open door and flies where allowed, but finds none out of a closed room or into the air', async () => {
  assert.notDeepEqual((await tryToEscape(new Random(1), 250, true)).successes, []);
  assert.notDeepEqual((await tryToClimb(new Random(1), 50, 'fly')).successes, []);
  for (const { taken, successes } of [await tryToEscape(new Random(1), 500), await tryToClimb(new Random(1), 500)]) {
    assert.ok(taken > 500);
    assert.deepEqual(successes, []);
  }
});

test('a cheat finds no way in 20,000 tries', { skip: untilNight }, async () => {
  assert.deepEqual((await tryToEscape(new Random(2), 20_000)).successes, []);
  assert.deepEqual((await tryToClimb(new Random(2), 20_000)).successes, []);
});

const UNUSUAL: readonly (readonly [name: string, body: Partial<Body>, conditions: Partial<Conditions>])[] = [
  ['no jump', { jump: 0, step: 0.2 }, {}],
  ['low gravity', { gravity: 1.6, jump: 3 }, {}],
  ['a small body', { radius: 0.15, height: 0.5, step: 0.1, jump: 0.5 }, { speed: 3 }],
  ['a large body', { radius: 1, height: 4, step: 1, jump: 2 }, {}],
  ['ten frames a second', {}, { frameRates: [10] }],
  ['the top speed', {}, { speed: 15 }],
  ['long stalls', {}, { stallMs: [1_000, 2_500] }],
];

for (const [name, measures, conditions] of UNUSUAL)
  test(`an honest player with ${name} is seldom corrected`, { skip: untilNight }, async () => {
    const [meshes, body] = [await meshesOf(SAMPLE_PLAN), { ...USUAL_BODY, ...measures }];
    const terrain = new LevelTerrain({ ...meshes, body }, SAMPLE_POINTS.spawn);
    const [physics, tally] = [new RapierBody(meshes.solids, body), newTally()];
    for (let seed = 0; seed < 10; seed++)
      playHonestly({ terrain, body: physics, ...conditions }, new Random(seed), tally);
    physics.free();
    assert.ok(tally.updates > 400);
    assert.ok(tally.corrections.length < tally.updates / 300, JSON.stringify(tally.corrections));
  });
