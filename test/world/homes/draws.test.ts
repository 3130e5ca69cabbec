// An outage changes no odds, even if only one outcome of a draw needs the absent shard.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, holdings, t, table, takes, world } from '../../../src/index.ts';
import { AWAY_MS } from '../../../src/world/homes/letters.ts';
import { reasonOf } from '../../support/asked-group.ts';
import { LinkedHomes, type Loose } from '../../support/linked-homes.ts';

const bet = { against: t.player, witness: t.player };
const toss = ({ holdings: goods, random, player }: Loose, { against, witness }: Loose) =>
  void (goods.of(witness).gold > 0 && goods.earn(random.int(0, 1) === 0 ? player : against, 1));
const casino = feature('linearizable', {
  holdings,
  pots: table({ id: t.id }),
  tickets: table({ player: t.player.key, id: t.id, ...bet, at: t.time }).ownedBy('player'),
})
  .commands({
    toss: takes(bet, toss),
    dip: ({ pots, random }) => pots.count + random.int(0, 1),
    work: (it) => it.holdings.has(it.player),
    book: takes(bet, ({ tickets, player, now }, args) => {
      for (let count = 0; count < 12; count++) tickets.insert({ player, ...args, at: now + 500 });
    }),
  })
  .requests({ ordered: takes(bet, toss) })
  .at('tickets.at', (it, row) => toss({ ...it, player: row.player }, row));
const field = feature('regional', {}).commands({ toss: takes(bet, ({ ask }, args) => ask(casino, 'ordered', args)) });
const game = world({ casino, field }, { stock: [], newPlayers: { gold: 1 } });

/** Player 1 lives in the second shard, 2 in the third, and 3 in the hub. */
function without(player: number) {
  const homes = new LinkedHomes(game);
  for (const each of [1, 2, 3]) homes.enter(each);
  homes.pass(3_000);
  homes.stopped.add(homes.routes.get(player));
  return homes;
}

for (const [name, call, args] of [
  ['a call', 'casino.toss', { against: 3, witness: 1 }],
  ['a call that the hub gathers for', 'casino.toss', { against: 2, witness: 3 }],
  ['a call on a visit', 'casino.toss', { against: 3, witness: 2 }],
  ['a request', 'field.toss', { against: 2, witness: 1 }],
] as const) {
  test(`${name} that loses its bet waits for the shard, and its player can't bet again meanwhile`, () => {
    const homes = without(args.against);
    const ask = () => homes.ask(1, call, args, call === 'field.toss' ? homes.region : undefined);
    let [wins, answer] = [0, ask()];
    for (homes.pass(1_000); answer()?.kind === 'done'; homes.pass(1_000)) [wins, answer] = [wins + 1, ask()];
    homes.pass(4 * AWAY_MS);
    for (const log of homes.shards) log.restart();
    const later = Array.from({ length: 8 }, ask);
    homes.pass(1_000);
    const refusal = call === 'field.toss' ? /^too-busy$/ : /^too-many/;
    for (const each of later) assert.match(String(reasonOf(each())), refusal);
    assert.equal(homes.play(1, 'casino.work').value, true);
    homes.stopped.clear();
    homes.pass(2_000);
    assert.deepEqual([answer()?.kind, homes.goodsOf(1).gold, homes.goodsOf(args.against).gold], ['done', 1 + wins, 2]);
    answer = ask();
    homes.pass(1_000);
    assert.deepEqual([answer()?.kind, homes.faults], ['done', []]);
  });
}

const changed = world(
  { casino: casino.commands({ toss: takes({ witness: t.player, against: t.player }, toss) }), field },
  { stock: [], newPlayers: { gold: 1 } },
);

for (const [against, witness] of [
  [3, 1],
  [2, 3],
] as const) {
  for (const [next, result, gold] of [
    [game, 'outlives a publish', 2],
    [changed, 'ends with a publish of other arguments', 1],
  ] as const) {
    test(`a lost bet that waits for the shard of player ${against} ${result}`, () => {
      const homes = without(against);
      const ask = () => homes.ask(1, 'casino.toss', { against, witness });
      let answer = ask();
      for (homes.pass(1_000); answer()?.kind === 'done'; homes.pass(1_000)) answer = ask();
      assert.equal(homes.publish(next, 'next'), undefined);
      homes.stopped.clear();
      homes.pass(3_000);
      assert.deepEqual([answer()?.kind, homes.goodsOf(against).gold], [gold === 2 ? 'done' : 'rejected', gold]);
    });
  }
}

test('a call that needs the absent hub before it draws is refused', () => {
  const homes = without(3);
  const answer = homes.ask(1, 'casino.dip');
  homes.pass(AWAY_MS + 1_000);
  assert.equal(reasonOf(answer()), 'too-many-outstanding');
});

for (const against of [2, 3]) {
  test(`timers that rest for the shard of player ${against} draw as they would have without the outage`, () => {
    const [calm, stormy] = [0, 90_000].map((outageMs) => {
      const homes = without(against);
      homes.play(1, 'casino.book', { against, witness: 1 });
      homes.pass(outageMs);
      homes.stopped.clear();
      homes.pass(30_000);
      return [1, against].map((player) => homes.goodsOf(player).gold);
    });
    assert.ok(calm?.every((gold) => gold > 1));
    assert.deepEqual(stormy, calm);
  });
}
