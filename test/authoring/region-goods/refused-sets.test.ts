// A player gains nothing from joined orders that are refused, or that a loss cuts in two.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type ContextOf, feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { awaitsReply } from '../../../src/wire/events/requests.ts';
import { LinkedHomes, type Loose } from '../../support/linked-homes.ts';

const [ANN, BOB] = [1, 2];
const EXCUSE = 'this player has pawned some goods, and so nobody may take any of their goods today';
const goods = holdings.with({ kinds: [{ kind: 'gem' }, { kind: 'badge', stack: 9 }], untradeable: ['badge'], bag: 1 });
const parts = feature('regional', {
  goods,
  safes: table({ player: t.player.key, ranks: t.counter, bag: goods.bag(2, { owner: 'player', ifOwnerGone: 'keep' }) }),
});
const safeOf = ({ safes, player }: ContextOf<typeof parts>) => (safes.get(player) ?? safes.insert({ player })).bag;
const [priced, badge] = [{ costs: () => ({ gold: 3 }) }, { stacks: { badge: 1 } }];

const cave = parts
  .commands({
    loot: takes(
      { way: t.word('plain', 'reported', 'alone') },
      (it, { way }) => {
        const own = it.goods.give(it.player, 'gem');
        if (way !== 'plain') own.reportTo('ended');
        if (way === 'alone') own.alone();
        it.goods.earn(BOB, 5).alone();
      },
      priced,
    ),
    award: (it) => it.goods.give(safeOf(it), 'badge'),
    promise: (it) => it.goods.move(it.player, safeOf(it), badge),
    redeem: (it) => {
      it.goods.take(safeOf(it), badge);
      it.goods.earn(it.player, 5).alone();
    },
    retire: (it) => {
      it.goods.move(safeOf(it), BOB, 'all');
      it.goods.take(safeOf(it), badge);
    },
    rise: (it) => {
      it.goods.take(safeOf(it), badge);
      it.safes.add(it.player, { ranks: 1 });
    },
    tip: takes({ to: t.text(20) }, (it, { to }) => {
      it.goods.earn(Number(to), 1);
      it.goods.take(it.player, { gold: 1 });
    }),
    share: (it) => {
      it.goods.take(it.player, { gold: 1 });
      it.goods.earn(BOB, 1);
    },
    buy: takes({}, (it) => void it.goods.earn(BOB, 1), priced),
    rain: takes({}, (it) => void Array.from({ length: 1_024 }, () => it.goods.earn(BOB, 1)), priced),
    die: (it) => it.goods.take(it.player, 'all', { endOffers: 'all' }),
  })
  .reported('ended', {}, () => {});
const pawn = feature('linearizable', { goods }).endOffers(() => reject(EXCUSE));

function begin() {
  const logs = new LinkedHomes(world({ cave, pawn }, { stock: [], newPlayers: { gold: 10, items: ['gem'] } }));
  const { region } = logs;
  for (const player of [ANN, BOB]) logs.enter(player, logs.shards[player]);
  /** Returns a function that repeats the command, and gives its answer so far. */
  const ask = (call: string, args: unknown = null) => {
    const command = region.command(ANN, `cave.${call}`, args, { answeredBelow: 1 });
    region.apply(command);
    return (): string => {
      const reply = region.apply(command);
      return awaitsReply(reply) ? 'waits' : ((region.answer(`cave.${call}`, reply) as Loose).reason ?? 'done');
    };
  };
  const play = (...words: Parameters<typeof ask>): string => {
    const repeat = ask(...words);
    logs.pass(500);
    return repeat();
  };
  return { logs, ask, play, gold: () => [ANN, BOB].map((player) => logs.goodsOf(player).gold) };
}

test("a player with a full bag can't reward a friend, and get the cost back", () => {
  const { logs, play, gold } = begin();
  for (const way of ['plain', 'reported']) assert.deepEqual([play('loot', { way }), gold()], ['faulty-call', [10, 10]]);
  assert.match(String(logs.faults[0]?.cause), /cave.loot .*\.alone\(\).*\.reported/);
  assert.deepEqual([play('loot', { way: 'alone' }), gold()], ['done', [7, 15]]);
});

test('promised goods buy no order that stands alone', () => {
  const { ask, play, gold } = begin();
  assert.deepEqual([play('award'), play('redeem')], ['done', 'done']);
  ask('promise');
  assert.deepEqual([play('redeem'), gold()], ['bag-busy', [15, 10]]);
});

test("untradeable goods that 'all' leaves behind are spent once", () => {
  const { ask, play } = begin();
  play('award');
  const retire = ask('retire');
  assert.deepEqual([play('rise'), retire()], ['bag-busy', 'done']);
});

test('an order for a number that no player has stops no later order', () => {
  const { play, gold } = begin();
  for (const to of [0, -1, 77, 2 ** 40, Number.MAX_SAFE_INTEGER])
    assert.equal(play('tip', { to: String(to) }), 'not-open');
  assert.deepEqual([play('tip', { to: String(BOB) }), gold()], ['done', [9, 11]]);
});

test('a long reason from an endOffers rule stops no later order', () => {
  const { play } = begin();
  assert.deepEqual([play('die'), play('award')], ['done', 'done']);
});

test('a set whose end the region has lost moves nothing, and its cost returns', () => {
  const { logs, ask, play, gold } = begin();
  const { region, hub } = logs;
  ask('rain', {});
  logs.send(region.number, hub.number);
  logs.stopped = new Set([region]);
  logs.pass(500);
  const before = region.machine.snapshot();
  logs.send(hub.number, region.number);
  logs.deliver(logs.pending(region.number, hub.number) ?? assert.fail());
  region.restore(before);
  logs.stopped.clear();
  logs.pass(61_000);
  assert.deepEqual([gold(), play('rain', {}), gold()], [[10, 10], 'done', [7, 1_034]]);
  assert.equal(hub.stateOf('$contents').gathered.size, 0);
});

test('a cost returns within a minute if the economy has lost its orders, and orders that were only late still pay', () => {
  for (const isLost of [true, false]) {
    const { logs, ask, gold } = begin();
    const { region, hub } = logs;
    const answer = ask('buy', {});
    logs.send(region.number, hub.number);
    logs.stopped = new Set([region]);
    logs.pass(2_000);
    logs.send(hub.number, region.number);
    const before = hub.machine.snapshot();
    if (isLost) {
      logs.send(region.number, hub.number);
      hub.restore(before);
    }
    region.serve('$orders.wentBack', null);
    logs.pass(61_000);
    logs.send(hub.number, region.number);
    logs.stopped.clear();
    logs.pass(1_000);
    assert.deepEqual([answer(), gold()], isLost ? ['waits', [10, 10]] : ['done', [7, 11]]);
  }
});

test('a set that waits for an absent shard stays whole while later sets overtake it', () => {
  const { logs, ask, play, gold } = begin();
  logs.stopped = new Set([logs.shards[BOB]]);
  const tip = ask('share');
  logs.pass(15_000);
  assert.deepEqual([play('award'), tip()], ['done', 'waits']);
  logs.stopped.clear();
  logs.pass(2_000);
  assert.deepEqual([tip(), gold()], ['done', [9, 11]]);
});
