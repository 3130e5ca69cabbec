// The hotbar of docs/build/optimistic.md. `fragments.test.ts` compares this with the page.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const hotbar = feature('linearizable', {
  holdings,
  slots: table({ player: t.player.key, slot: t.int.key, item: t.int }).ownedBy('player'),
})
  .queries({ mine: ({ slots, player }) => [0, 1, 2].map((slot) => slots.get({ player, slot })?.item ?? null) })
  .commands({
    put: takes({ slot: t.int(0, 2), item: t.int }, ({ holdings, slots, player }, { slot, item }) => {
      const owns = holdings.of(player)?.items.some(({ id }) => id === item);
      return owns ? void slots.put({ player, slot, item }) : reject('not-yours');
    }),
  });

test('a dropped item shows before the answer, and goes back if the world refuses', async () => {
  const game = await simulate(world({ hotbar }, { newPlayers: { items: ['sword'] } }), { pingMs: 150 });
  const me = await game.player('ann');
  const sword = (await me.holdings.mine().orThrow()).items[0]?.id ?? assert.fail('no sword');
  const [drawn, shown]: [unknown[], string[]] = [[], []];
  const drawHotbar = (items: unknown): void => void drawn.push(items);
  const show = (reason: string): void => void shown.push(reason);

  me.hotbar.mine.watch(drawHotbar);

  async function drop(item: number, slot: number) {
    const put = await me.hotbar.put({ slot, item }).optimistic(me.hotbar.mine, (items) => items.with(slot, item));
    if (put.kind === 'rejected') show(put.reason);
  }

  for (const [item, slot] of [
    [sword, 1],
    [999, 0],
  ] as const) {
    await game.pass('2 s');
    await drop(item, slot);
  }
  await game.pass('2 s');
  assert.deepEqual(drawn, [
    [null, null, null],
    [null, sword, null],
    [999, sword, null],
    [null, sword, null],
  ]);
  assert.deepEqual(shown, ['not-yours']);
});
