// The twin test finds the rules that an edge between zones changes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { ChangeError, type Game, simulate } from '../../../src/sim/simulate/index.ts';
import { playTwin } from '../../../src/sim/simulate/twin-play.ts';
import land from './land.ts';

const TILE = 2 ** 16;
/** Returns a place this far north of the zone's southern edge. */
const north = (metres: number) => ({ lat: 7_454 * TILE + 90 * metres, lon: 358.5 * TILE });
const divided = { shards: 1, zones: [{ at: north(1_300), km: 1 }] };

/** In a test that a studio has written, a finding throws before the twin compares. With drawn calls it doesn't. */
async function drawnGame(seed: number, accept: readonly string[] = []): Promise<SimulatedGame & Game<typeof land>> {
  const game = new SimulatedGame(land, { ...divided, seed, regions: true, twin: { accept }, isDrawn: true });
  await game.start();
  return game as SimulatedGame & Game<typeof land>;
}

test('a twin test fails with its seed if a rule would miss a row beyond an edge', async () => {
  const played = simulate(land, { ...divided, twin: true, seed: 7 }, async (game) => {
    await (await game.player('ann')).land.build({ place: north(3) });
  });
  await assert.rejects(played, /land\.build calls land\.stores\.near.*seed 7/s);
  const game = await drawnGame(7);
  await (await (game as Game<typeof land>).player('ann')).land.build({ place: north(3) });
  await assert.rejects(game.conclude(), /land\.build .*divided: rejected: across-zones.*whole: +done.*seed 7/is);
});

test('the comparison goes on after an accepted rule, and finds calls and timers that need two zones', async () => {
  const accept = ['land.build', 'land.compare', 'land.carts.arrivesAt'];
  const drawn = await drawnGame(1, accept);
  // The timer's error has no caller.
  drawn.onUnasked = () => {};
  const game: Game<typeof land> = drawn;
  const ann = await game.player('ann');
  const from = await ann.land.build({ place: north(-700) }).orThrow();
  const to = await ann.land.build({ place: north(1_300) }).orThrow();
  await ann.land.build({ place: north(3) });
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
