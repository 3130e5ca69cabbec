// The season of the manual: players of two realms fight, and the better one wins the gold and the title.
import assert from 'node:assert/strict';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import tourney from '../../examples/tourney.ts';

test("the manual's season ranks two realms, and pays its ranks", async () => {
  const game = await simulate(tourney, { realms: ['eu', 'asia'], walking: true, pingMs: 150 });
  const [ann, bao] = [await game.player('ann', 'eu'), await game.player('bao', 'asia')];
  for (const player of [ann, bao]) await player.position.enter();
  for (const player of [ann, ...Array.from({ length: 7 }, () => bao)]) await player.arena.fight().orThrow();
  await game.pass('15 s');
  const { endsAt, mine } = await ann.seasons.around({}).orThrow();
  assert.equal(mine?.rank, 2);
  await game.pass(`${Math.ceil((endsAt - ann.session.now) / 1_000) + 10} s`);
  const gold = [(await bao.holdings.mine().orThrow()).gold, (await ann.holdings.mine().orThrow()).gold];
  assert.deepEqual([gold, await bao.titles.wins().orThrow()], [[1_000, 500], 1]);
  game.check();
});
