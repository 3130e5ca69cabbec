// The stalls of the manual: a purchase needs the region's places and the economy's gold.
import assert from 'node:assert/strict';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import stalls from '../../examples/stalls.ts';

const PARIS = { lat: 488_566_000, lon: 23_522_000 };

test('a player buys only beside the stall, and a refused purchase leaves the ware for others', async () => {
  const game = await simulate(stalls, { shards: 3 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  const stall = Number(await game.call('town.open', { kind: 'rope', place: PARIS, left: 2 }).orThrow());
  const buy = async (player: typeof ann): Promise<string> => {
    const outcome = await player.town.buy({ stall });
    return outcome.kind === 'rejected' ? outcome.reason : outcome.kind;
  };
  assert.equal(await buy(ann), 'too-far');
  for (const player of [ann, bob]) player.position.enter(PARIS);
  const outcomes = [await buy(ann), await buy(ann), await buy(bob), await buy(bob)];
  assert.deepEqual(outcomes, ['done', 'not-enough-gold', 'done', 'sold-out']);
  const { gold, items } = await ann.holdings.mine().orThrow();
  assert.deepEqual([gold, items.map(({ kind }) => kind)], [20, ['rope']]);
  assert.deepEqual(game.zoning(), { faults: [], scans: [] });
  assert.deepEqual(game.findings(), []);
  game.check();
});
