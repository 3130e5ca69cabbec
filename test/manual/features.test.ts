// The manual's examples of `foundBy`, `countBy`, `checkedBy` and `trySend` do what their pages say.
//
// `fragments.test.ts` compares them with the pages.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, holdings, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { editFaultIn } from '../../src/authoring/staff/row-edits.ts';
import { DEMO_GOODS } from '../support/demo-options.ts';

export const board = feature('linearizable', {
  notes: table({ id: t.id, text: t.visibleText(200) }).foundBy({
    word: ({ text }) => text.toLowerCase().split(' '),
  }),
})
  .commands({ pin: takes({ text: t.visibleText(200) }, ({ notes }, note) => notes.insert(note)) })
  .queries({
    search: takes({ word: t.text(20) }, ({ notes }, { word }) => ({
      total: notes.countBy('word', word),
      first: notes.by('word', word, { max: 20 }),
    })),
  });

const bids = table({ lot: t.id, title: t.visibleText(40), bidder: t.player, gold: t.int }).checkedBy(
  (before, after) => {
    if (after?.gold !== before.gold || after.bidder !== before.bidder) return 'This gold is set aside for the bidder.';
    return undefined;
  },
);

export const fishing = feature('regional', {
  catches: table({ player: t.player.key, count: t.counter }),
  caught: event({ player: t.player }),
}).commands({
  fish: ({ catches, player, trySend }) => {
    catches.add(player, { count: 1 });
    return { isRanked: trySend('caught', { player }) };
  },
});

const rankings = feature('linearizable', { ranked: table({ player: t.player.key, count: t.counter }) })
  .on(fishing, 'caught', ({ ranked }, { player }) => ranked.add(player, { count: 1 }))
  .queries({ mine: ({ ranked, player }) => ranked.get(player)?.count ?? 0 });

test('a search finds and counts each note that has the word, once', async () => {
  const game = await simulate(world({ board }, DEMO_GOODS));
  const ann = await game.player('ann');
  for (const text of ['Rope for rope', 'a lantern', 'old rope']) await ann.board.pin({ text }).orThrow();
  const { total, first } = await ann.board.search({ word: 'rope' }).orThrow();
  assert.deepEqual([total, ...first.map(({ text }) => text)], [2, 'Rope for rope', 'old rope']);
});

test("staff can correct a bid's title, but can't change its gold or bidder, or delete it", () => {
  const before = { lot: 1, title: 'a rope', bidder: 7, gold: 5 };
  const corrections = [{ title: 'a good rope' }, { gold: 6 }, { bidder: 8 }, null];
  const faults = corrections.map((set) => editFaultIn({ holdings, bids }, { table: 'bids', before, set, nowMs: 0 }));
  const refusal = 'This gold is set aside for the bidder.';
  assert.deepEqual(faults, [undefined, refusal, refusal, refusal]);
});

test('a catch that `trySend` has queued reaches the rankings', async () => {
  const game = await simulate(world({ fishing, rankings }, DEMO_GOODS));
  const ann = await game.player('ann');
  assert.deepEqual(await ann.fishing.fish().orThrow(), { isRanked: true });
  await game.pass('1 s');
  assert.equal(await ann.rankings.mine().orThrow(), 1);
});
