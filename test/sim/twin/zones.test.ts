// The twin test finds the rules that an edge between zones changes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ChangeError, simulate } from '../../../src/sim/simulate/index.ts';
import { playTwin } from '../../../src/sim/simulate/twin-play.ts';
import land from './land.ts';

const TILE = 2 ** 16;
/** Returns a place this far north of the zone's southern edge. */
const north = (metres: number) => ({ lat: 7_454 * TILE + 90 * metres, lon: 358.5 * TILE });
const divided = { shards: 1, zones: [{ at: north(1_300), km: 1 }] };

test('a twin test fails with its seed if a rule misses a row beyond an edge', async () => {
  const played = simulate(land, { ...divided, twin: true, seed: 7 }, async (game) => {
    const ann = await game.player('ann');
    await ann.land.build({ place: north(-5) });
    await ann.land.build({ place: north(3) });
  });
  await assert.rejects(played, /land\.build gives another answer.*divided: done.*whole: +rejected: taken.*seed 7/is);
});

test('the comparison goes on after an accepted rule, and finds calls and timers that need two zones', async () => {
  const accept = ['land.build', 'land.compare', 'land.carts.arrivesAt'];
  const game = await simulate(land, { ...divided, twin: { accept } });
  const ann = await game.player('ann');
  const from = await ann.land.build({ place: north(-5) }).orThrow();
  const to = await ann.land.build({ place: north(3) }).orThrow();
  await ann.land.compare({ one: from, other: to });
  await ann.land.send({ from, to }).orThrow();
  await game.pass('1 s');
  const { difference, accepted, isComplete } = await game.twin();
  assert.equal(difference, null);
  assert.deepEqual([accepted.map(({ rule }) => rule), isComplete], [accept, true]);
  await assert.rejects(game.publish(land), ChangeError);
});

test('drawn calls find the edge by themselves', async () => {
  const { difference } = await playTwin({ features: land, seed: 1, shards: 1 });
  assert.match(difference?.rule ?? '', /^land\./);
});

test('a game can have zones without a twin, but no more than it has room for', async () => {
  const game = await simulate(land, { zones: 2 });
  assert.equal(game.topology.zones.length, 2);
  await assert.rejects(game.twin(), /write simulate\(world, \{ twin: true \}\)/);
  await assert.rejects(simulate(land, { zones: 9 }), /from 0 to 8/);
});
