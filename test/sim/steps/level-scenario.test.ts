// Small runs of the scenarios that `bench/level-steps.ts` runs at length.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { LevelTerrain } from '../../support/level-terrain.ts';
import { meshesOf, SAMPLE_PLAN, SAMPLE_POINTS } from '../../support/levels.ts';
import { untilNight } from '../../support/nightly.ts';
import { RapierBody } from '../../support/rapier-body.ts';
import { tryToClimb, tryToEscape } from './cheat-scenario.ts';
import { newTally, playHonestly } from './level-scenario.ts';

test("a player with Rapier's physics is never corrected, and nobody sees them in a solid", async () => {
  const meshes = await meshesOf(SAMPLE_PLAN);
  const [terrain, body, tally] = [
    new LevelTerrain(meshes, SAMPLE_POINTS.spawn),
    new RapierBody(meshes.solids),
    newTally(),
  ];
  for (let seed = 0; seed < 4; seed++) playHonestly(terrain, body, new Random(seed), tally);
  body.free();
  assert.ok(tally.updates > 300);
  assert.deepEqual([tally.corrections, tally.shownInSolid, tally.seenInSolid], [[], 0, 0]);
});

test('a cheat finds the way through an open door, but none out of a closed room or into the air', async () => {
  assert.notDeepEqual((await tryToEscape(new Random(1), 250, true)).successes, []);
  for (const { taken, successes } of [await tryToEscape(new Random(1), 500), await tryToClimb(new Random(1), 500)]) {
    assert.ok(taken > 500);
    assert.deepEqual(successes, []);
  }
});

test('a cheat finds no way in 20,000 tries', { skip: untilNight }, async () => {
  assert.deepEqual((await tryToEscape(new Random(2), 20_000)).successes, []);
  assert.deepEqual((await tryToClimb(new Random(2), 20_000)).successes, []);
});
