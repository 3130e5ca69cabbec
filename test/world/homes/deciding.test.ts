// Shows where a rule is decided, and what waits for slots.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, holdings, push, t, table, takes, world } from '../../../src/index.ts';
import { auctions } from '../../../src/presets/stock.ts';
import { ledgerOf } from '../../../src/world/ledger/ledger.ts';
import { SingleRow } from '../../../src/world/tables/single-row.ts';
import { integer } from '../../../src/wire/schema.ts';
import { reasonOf, START_MS } from '../../support/asked-group.ts';
import { LinkedHomes, type Loose } from '../../support/linked-homes.ts';

let tries = 0;
const shop = feature('linearizable', {
  holdings,
  wages: table({ player: t.player.key, at: t.time }),
  paid: push({}),
})
  .commands({
    forge: ({ holdings: goods, player }) => goods.make(player, 'sword'),
    payAll: takes({ upTo: t.int }, ({ holdings: goods, tell }, { upTo }) => {
      tries += 1;
      for (let player = 1; player <= upTo; player++) goods.earn(player, 1);
      tell(1, 'paid', {});
    }),
    hireAll: takes({ upTo: t.int }, ({ wages, now }, { upTo }) => {
      for (let player = 1; player <= upTo; player++) wages.insert({ player, at: now + 1_000 });
    }),
    peek: takes({ at: t.player }, ({ holdings: goods }, { at }) => {
      try {
        return (goods.of(at) as Loose).items[0].kind;
      } catch {
        return 'nothing';
      }
    }),
    firstOf: takes({ at: t.player }, ({ holdings: goods }, { at }) => (goods.of(at) as Loose).items[0].kind),
  })
  .at('wages.at', ({ holdings: goods }, { player }) => void goods.earn(player, 5));

function entered(players: number, ...others: Loose[]) {
  const options = { stock: [auctions], newPlayers: { gold: 100, items: ['rope'] } };
  const homes = new LinkedHomes(world({ shop }, options, ...others));
  for (let player = 1; player <= players; player++) homes.enter(player);
  return homes;
}
const entriesOf = ({ shards }: LinkedHomes): Loose => shards.map(({ index }) => index);
const goldOf = (homes: LinkedHomes, upTo: number) =>
  new Set(Array.from({ length: upTo }, (_, at) => homes.goodsOf(at + 1).gold));

test('a call that touches only its player takes one entry in their home, and each home numbers its own items', () => {
  const homes = entered(3);
  const [hub, second, third] = entriesOf(homes);
  const sword = homes.play(1, 'shop.forge').value;
  assert.deepEqual(entriesOf(homes), [hub, second + 1, third]);
  assert.equal(new Set([sword, homes.play(2, 'shop.forge').value, homes.play(3, 'shop.forge').value]).size, 3);
});

test('a loop over 256 players runs once at home and twice in the hub, and pushes once', () => {
  const homes = entered(256);
  tries = 0;
  assert.equal(reasonOf(homes.play(1, 'shop.payAll', { upTo: 256 })), 'done');
  assert.deepEqual([tries, homes.pushes.length, goldOf(homes, 256)], [3, 1, new Set([101])]);
});

test('each of 1,000 timers that are due together pays its player once', () => {
  const homes = entered(1_000);
  homes.play(1, 'shop.hireAll', { upTo: 1_000 });
  homes.pass(1_000);
  assert.deepEqual(goldOf(homes, 1_000), new Set([105]));
  homes.pass(60_000);
  assert.deepEqual(goldOf(homes, 1_000), new Set([105]));
});

test("a rule can't hide a miss by catching it, and an exception from a miss is no fault", () => {
  const homes = entered(2);
  assert.equal(homes.play(1, 'shop.peek', { at: 2 }).value, 'rope');
  assert.equal(homes.play(1, 'shop.firstOf', { at: 2 }).value, 'rope');
  assert.deepEqual(homes.faults, []);
  assert.equal(reasonOf(homes.play(1, 'shop.firstOf', { at: 98 })), 'faulty-call');
  assert.deepEqual(
    homes.faults.map(({ at }) => at),
    ['shop.firstOf'],
  );
});

test('the hub shows a lot after a restart without its seller, and ends it between two homes', () => {
  const homes = entered(2);
  const sword = homes.play(1, 'shop.forge').value;
  const { lot } = homes.play(1, 'auctions.open', { items: [sword], gold: 5, forMs: 60_000 }).value;
  assert.equal(reasonOf(homes.play(2, 'auctions.bid', { lot, gold: 7 })), 'done');
  homes.pass(1_000);
  for (const log of homes.shards) log.restart();
  assert.notEqual(homes.holderOf(1), homes.hub);
  assert.deepEqual(homes.hub.stateOf('auctions').reading.lots.get(lot).items, [{ id: sword, kind: 'sword' }]);
  homes.pass(60_000);
  assert.deepEqual([homes.goodsOf(1).gold, homes.goodsOf(2).gold, homes.goodsOf(2).items.at(-1).id], [107, 93, sword]);
  assert.equal(homes.hub.stateOf('holdings').slots.copies.size, 0);
});

test("a lot that has ended takes no bid while its seller's shard is away", () => {
  const homes = entered(3);
  const sword = homes.play(1, 'shop.forge').value;
  const { lot } = homes.play(1, 'auctions.open', { items: [sword], gold: 5, forMs: 60_000 }).value;
  homes.play(2, 'auctions.bid', { lot, gold: 7 });
  homes.pass(1_000);
  homes.stopped.add(homes.shards[1]);
  homes.pass(75_000);
  assert.equal(reasonOf(homes.play(3, 'auctions.bid', { lot, gold: 9 })), 'no-such-lot');
  homes.stopped.clear();
  homes.pass(30_000);
  assert.equal(homes.goodsOf(2).items.at(-1).id, sword);
});

test('the advance of a hand-written feature waits for the players whom it pays', () => {
  const create = (needed: Loose) => {
    const ledger = ledgerOf(needed);
    const plan = { name: 'next', columns: { atMs: integer(0, 2 ** 50) }, first: { atMs: START_MS + 1_000 } };
    return { ledger, next: new SingleRow(plan, ledger.undoLog) };
  };
  const pension = {
    name: 'pension',
    promise: 'linearizable',
    version: 1,
    needs: ['holdings'],
    commands: {},
    queries: {},
    create,
    undoLog: ({ ledger }: Loose) => ledger.undoLog,
    due: ({ next }: Loose) => next.get().atMs,
    advance({ ledger, next }: Loose, nowMs: number) {
      for (; next.get().atMs <= nowMs; next.update({ atMs: next.get().atMs + 1_000 }))
        for (const player of [1, 2]) ledger.move(ledger.mint, ledger.holder(player).gold, 1);
    },
    save: ({ next }: Loose, writer: Loose) => next.save(writer),
  };
  const homes = entered(2, pension);
  homes.pass(5_500);
  assert.deepEqual(goldOf(homes, 2), new Set([105]));
  homes.stopped.add(homes.shards[1]);
  homes.pass(30_000);
  homes.stopped.clear();
  homes.pass(1_000);
  assert.deepEqual([goldOf(homes, 2), homes.faults], [new Set([136]), []]);
});
