// The characters of docs/build/characters.md. `fragments.test.ts` compares this with the page.
import assert from 'node:assert/strict';
import test from 'node:test';
import { world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const heroes = world({}, { characters: 3, newPlayers: { gold: 100 } });

test('a second character starts with its own gold, and still counts against the limit when it is deleted', async () => {
  const game = await simulate(heroes);
  const first = await game.player('ann');

  const { characters } = first.account;
  const { player } = await characters.create().orThrow();
  const me = await characters.play({ player }).orThrow();
  const { gold } = await me.holdings.mine().orThrow();
  await characters.delete({ player }).orThrow();
  const { freeSlots } = await characters.list().orThrow();

  assert.deepEqual([me.session.player, gold, freeSlots], [player, 100, 1]);
});
