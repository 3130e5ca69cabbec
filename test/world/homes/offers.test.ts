// Shows trades between two homes while the hub is stopped.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, holdings, t, world } from '../../../src/index.ts';
import { OFFER_OPEN_MS } from '../../../src/system/trade.ts';
import { reasonOf } from '../../support/asked-group.ts';
import { LinkedHomes } from '../../support/linked-homes.ts';

const goods = holdings.with({ kinds: [{ kind: 'sword' }], props: { bonus: t.int(0, 9) } });
const smith = feature('linearizable', { goods }).commands({
  forge: ({ goods: own, player }) => own.make(player, 'sword', { bonus: 7 }),
});
const game = world({ smith }, { stock: [], trade: 'gifts', newPlayers: { gold: 100 } });

function offered() {
  const homes = new LinkedHomes(game);
  for (const player of [1, 2]) homes.enter(player);
  homes.stopped.add(homes.hub);
  const sword = homes.play(1, 'smith.forge').value;
  const sides = { give: { gold: 5, items: [sword], stacks: [] }, want: { gold: 30, items: [], stacks: [] } };
  const { offer } = homes.play(1, 'trade.offer', { to: 2, ...sides }).value;
  for (const log of homes.shards) log.restart();
  return { homes, sword, offer };
}

function assertNothingLeft({ shards }: LinkedHomes) {
  for (const log of shards)
    assert.deepEqual([log.stateOf('trade').offers.size, log.stateOf('holdings').slots.copies.size], [0, 0]);
}

test('each home shows the offer with its item, and the recipient accepts it', () => {
  const { homes, sword, offer } = offered();
  for (const player of [1, 2] as const) {
    const [shown] = homes.shards[player].query(player, 'trade.offers').value;
    assert.deepEqual(shown.details, [{ id: sword, kind: 'sword', props: { bonus: 7 } }]);
  }
  assert.deepEqual(homes.play(2, 'trade.accept', { offer, stacks: [] }).value, { gold: 75 });
  assert.deepEqual([homes.goodsOf(1).gold, homes.goodsOf(2).items[0].props], [125, { bonus: 7 }]);
  assertNothingLeft(homes);
});

test('if the giver withdraws while the recipient accepts, only one of them succeeds', () => {
  const { homes, offer } = offered();
  homes.stopped.clear();
  const answers = [homes.ask(1, 'trade.withdraw', { offer }), homes.ask(2, 'trade.accept', { offer, stacks: [] })];
  homes.pass(1_000);
  assert.deepEqual(answers.map((answer) => reasonOf(answer())).toSorted(), ['done', 'no-such-offer']);
  assert.equal(homes.goodsOf(1).gold + homes.goodsOf(2).gold, 200);
  assertNothingLeft(homes);
});

test('an offer expires in both homes, and each player hears of it once', () => {
  const { homes } = offered();
  homes.pass(OFFER_OPEN_MS);
  const told = homes.pushes.filter(({ push }) => push === 'trade.settled').map(({ player }) => player);
  assert.deepEqual([told, homes.goodsOf(1).gold, homes.goodsOf(1).items[0].locked], [[1, 2], 100, false]);
  assertNothingLeft(homes);
});

test("an offer that has expired by the giver's clock can't be accepted by the recipient's", () => {
  const { homes, offer } = offered();
  homes.stopped.clear();
  homes.shards[1].timeMs += OFFER_OPEN_MS;
  homes.settle();
  homes.hub.serve('shards.move', { from: 1, upTo: 1, to: homes.shards[2].number });
  homes.settle();
  assert.equal(reasonOf(homes.play(2, 'trade.accept', { offer, stacks: [] })), 'no-such-offer');
  assertNothingLeft(homes);
});

test('two players who give to each other at the same moment need no hub', () => {
  const { homes } = offered();
  const answers = [1, 2].map((from) =>
    homes.ask(from, 'trade.give', { to: 3 - from, gold: from, items: [], stacks: [] }),
  );
  homes.pass(1_000);
  assert.deepEqual(
    answers.map((answer) => answer()?.kind),
    ['done', 'done'],
  );
});

test('an offer that expires while its giver travels frees its goods before their call runs', () => {
  const { homes, sword } = offered();
  homes.stopped.clear();
  homes.pass(OFFER_OPEN_MS - 500);
  homes.enter(3, homes.hub);
  const give = (gold: number, items: number[]) => homes.ask(1, 'trade.give', { to: 3, gold, items, stacks: [] });
  // The first gift teaches the way, so that the second leaves at once.
  give(1, []);
  homes.settle();
  const answer = give(0, [sword]);
  homes.pass(500);
  assert.equal(answer()?.kind, 'done');
  assertNothingLeft(homes);
});
