// An erasure reaches the texts that a player has put on items.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { enterLoad } from '../../../src/base/former-code.ts';
import type { AnyColumn } from '../../../src/wire/columns.ts';

const withRune = (rune: AnyColumn) => holdings.with({ kinds: [{ kind: 'sword' }], props: { rune } });

test("a new file must say that a text property is no player's, and a stored world keeps its own", () => {
  const open = [t.text(9), t.text(9).optional, t.text(9).default('none'), t.text(9).writtenBy('smith')];
  for (const rune of [...open, t.visibleText(9), t.text(9).kept.personal])
    assert.throws(() => withRune(rune), /"rune".*write \.kept.*author: t\.player/);
  for (const rune of [t.text(9).kept, t.text(9).kept.optional, t.identifier(9).optional]) withRune(rune);
  const leave = enterLoad(true);
  try {
    assert.deepEqual(withRune(t.text(9)).catalogue, withRune(t.text(9).kept).catalogue);
  } finally {
    leave();
  }
});

const smithy = feature('linearizable', {
  goods: withRune(t.flag),
  engravings: table({ item: t.int.key, author: t.player, text: t.visibleText(20) }),
})
  .commands({
    engrave: takes({ item: t.int, text: t.visibleText(20) }, ({ engravings, player }, asked) =>
      engravings.put({ ...asked, author: player }),
    ),
  })
  .queries({ mine: (it) => it.goods.of(it.player)?.items.map(({ id }) => it.engravings.get(id)?.text ?? '') ?? [] });
const game = world({ smithy }, { topology: 'small', stock: [], trade: 'gifts', newPlayers: { items: ['sword'] } });

test("an erasure blanks an engraving in the manual's table after the item has been traded", () =>
  simulate(game, {}, async (played) => {
    const [ann, bob] = [await played.player('ann'), await played.player('bob')];
    const items = [];
    for (const [me, text] of [[ann, 'Ann Smith'] as const, [bob, 'Bob'] as const]) {
      const item = (await me.holdings.mine().orThrow()).items[0]?.id ?? 0;
      await me.smithy.engrave({ item, text }).orThrow();
      items.push(item);
    }
    await ann.trade.give({ to: bob.session.player, gold: 0, items: items.slice(0, 1) }).orThrow();
    await played.call('erasures.erase', { player: ann.session.player, by: 'mara', days: 0 }).orThrow();
    await played.pass('10 s');
    assert.deepEqual((await bob.smithy.mine().orThrow()).toSorted(), ['-', 'Bob']);
  }));
