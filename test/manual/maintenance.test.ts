// The manual's notice reaches players who are online, and those who come later.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { DEMO_GOODS } from '../support/demo-options.ts';

export const notice = feature('linearizable', {
  board: table({ place: t.word('banner').key, text: t.text(200) }),
})
  .commandsBy('operator', {
    show: takes({ text: t.text(200) }, ({ board }, { text }) => board.put({ place: 'banner', text })),
  })
  .queries({
    banner: ({ board }) => ({ text: board.get('banner')?.text ?? '' }),
  });

test('players see a notice until an operator clears it', async () => {
  const game = await simulate(world({ notice }, DEMO_GOODS));
  const ann = await game.player('ann');
  const sees = (player: typeof ann, wanted: string) =>
    new Promise<void>((resolve) => player.notice.banner.watch(({ text }) => void (text === wanted && resolve())));
  const shown = sees(ann, 'Trades pause at 18:00.');
  await game.call('notice.show', { text: 'Trades pause at 18:00.' });
  await shown;
  const bob = await game.player('bob');
  assert.deepEqual(await bob.notice.banner().orThrow(), { text: 'Trades pause at 18:00.' });
  await game.call('notice.show', { text: '' });
  await sees(bob, '');
});
