// A realm's player pledges only what a rule in the hub may take, and plays on with the rest when a cut begins.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { feature, holdings, reject, t, table, takes, world } from '../../../src/index.ts';
import { decodeLetter, encodeLetter } from '../../../src/wire/economy/home-letters.ts';
import { SEARCH_MS } from '../../../src/world/homes/letters.ts';
import { NO_STAKE } from '../../../src/world/homes/slot-stakes.ts';
import { reasonOf } from '../../support/asked-group.ts';
import { assertOneOrder, forgeHomes, linesOf, PLAYERS, stir, totalsOf } from '../../support/home-books.ts';
import { playSchedule } from '../../support/homes-schedules.ts';
import { LinkedHomes, type Loose, type WatchedLog } from '../../support/linked-homes.ts';

const SEEDS = Number(process.env['PLEDGE_SEEDS'] ?? 8);
const goods = holdings.with({ kinds: [{ kind: 'sword', slot: 'weapon' }], currencies: ['gems'], bag: 50 });
const temple = feature('linearizable', {
  goods,
  pot: table({ id: t.int.key, gifts: t.counter }),
  donors: table({ player: t.player.key, gifts: t.counter }).ownedBy('player'),
  prayers: table({ player: t.player.key, at: t.time }).ownedBy('player'),
})
  .commands({
    donate: takes({ gold: t.int }, ({ goods: held, pot, donors, player }, { gold }) => {
      pot.add(1, { gifts: 1 });
      donors.add(player, { gifts: 1 });
      const refused = held.spend(player, gold);
      if (refused) return reject(refused);
      return held.give(player, 'gems', { count: 1 });
    }),
    pray: ({ prayers, player, now }) => void prayers.put({ player, at: now + 5_000 }),
    arm({ goods: held, pot, player }) {
      pot.add(1, { gifts: 1 });
      held.equip(player, held.make(player, 'sword'));
    },
  })
  .queries({ gifts: ({ donors, player }) => donors.get(player)?.gifts ?? 0 })
  .at('prayers.at', ({ goods: held }, { player }) => void held.earn(player, 1_000));
const shop = feature('linearizable', { goods }).commands({
  buy: takes({ gold: t.int }, ({ goods: held, player }, { gold }) => {
    const refused = held.spend(player, gold);
    return refused ? reject(refused) : undefined;
  }),
});
const game = world({ temple, shop }, { stock: [], newPlayers: { gold: 100 } });

/** Player 1 donates, and that many letters go back and forth. */
function donating(hops: number, before?: (homes: LinkedHomes) => unknown) {
  const homes = new LinkedHomes(game, 2).spreadOverRealms();
  const [hub, home] = homes.shards;
  homes.enter(1, home);
  homes.play(1, 'temple.donate', { gold: 0 });
  before?.(homes);
  const answer = homes.ask(1, 'temple.donate', { gold: 30 });
  const hop = (at: number) => (at % 2 ? homes.send(hub.number, home.number) : homes.send(home.number, hub.number));
  for (let at = 0; at < hops; at++) {
    homes.wait(1);
    hop(at);
  }
  const own = () => home.query(1, 'holdings.mine').value;
  return { homes, hub, home, answer, hop, own };
}

function cut(homes: LinkedHomes, ms: number) {
  homes.stopped.add(homes.hub);
  homes.pass(ms);
}

function heal(homes: LinkedHomes) {
  homes.stopped.clear();
  homes.pass(3_000);
  assert.deepEqual(homes.faults, []);
  for (const log of homes.shards) {
    assert.partialDeepStrictEqual(log.query(0, '$homes.standing').value, { waiting: 0, loans: 0 });
    assert.equal(log.query(0, 'shards.audit').value.miscounts, 0);
  }
}

test('wherever a cut finds a call, its player spends their other gold, and the call counts once at most', () => {
  const seen = [0, 1, 2, 3].map((hops) => {
    const { homes, home, answer, own } = donating(hops);
    cut(homes, 15_000);
    home.restart();
    const { gold } = own();
    assert.equal(reasonOf(homes.play(1, 'shop.buy', { gold: gold + 1 })), 'not-enough-gold');
    assert.equal(reasonOf(homes.play(1, 'shop.buy', { gold })), 'done');
    heal(homes);
    assert.equal(own().gold, 0);
    return [gold, reasonOf(answer()), own().stacks[0].count, home.query(1, 'temple.gifts').value];
  });
  const [early, staked] = [
    [100, 'not-enough-gold', 1, 1],
    [70, 'done', 2, 2],
  ];
  assert.deepEqual(seen, [early, early, staked, staked]);
});

test('the rows that a call may change wait for it, and their timer runs once', () => {
  const { homes, home, own } = donating(3, (before) => before.play(1, 'temple.pray'));
  cut(homes, 15_000);
  assert.notEqual(reasonOf(home.query(1, 'temple.gifts')), 'done');
  assert.notEqual(reasonOf(homes.play(1, 'temple.pray')), 'done');
  assert.equal(own().gold, 70);
  heal(homes);
  homes.pass(30_000);
  assert.deepEqual([own().gold, home.query(1, 'temple.gifts').value], [1_070, 2]);
});

test('a rule that equips an item gets the whole slot', () => {
  const { homes, home } = donating(4);
  assert.equal(reasonOf(homes.play(1, 'temple.arm')), 'done');
  heal(homes);
  assert.equal(home.stateOf('holdings').equipment.of(1).length, 1);
});

test('if the hub or the home loses a step of a pledge, the gold is right or the player is named', () => {
  for (const [hops, side] of [0, 1, 2, 3].flatMap((at) => [0, 1].map((log) => [at, log] as const))) {
    const { homes, hop, own } = donating(hops);
    const log = homes.shards[side] as WatchedLog;
    const before = log.machine.snapshot();
    for (const at of [hops, hops + 1]) hop(at);
    log.restore(before);
    homes.wait(1_000);
    const loss = { atMs: homes.hub.timeMs, shards: homes.shards.map(({ number }) => number) };
    for (const each of homes.shards) each.serve('$homes.compare', loss);
    homes.pass(3 * SEARCH_MS);
    const isNamed = homes.shards.some((each) => each.query(0, '$homes.audit').value.repaired.length > 0);
    const gifts = homes.hub.stateOf('temple').parts.pot.get(1).gifts;
    assert.ok(isNamed || own().gold === 130 - 30 * gifts, `${hops} ${side}`);
    for (const each of homes.shards) assert.equal(each.query(0, '$homes.standing').value.loans, 0, `${hops} ${side}`);
  }
});

test('the request for a stake begins like the request for a slot, which the previous release reads', () => {
  const letter = { kind: 'stake', body: { player: 300, seed: 'a', rule: 'b', stake: NO_STAKE } } as const;
  const [longer, want] = [encodeLetter(letter), encodeLetter({ kind: 'want', body: 300 })];
  assert.deepEqual([longer.slice(0, want.length), decodeLetter(longer)], [want, letter]);
});

test('with pledges, shards answer as one log does, in any order of letters', () => {
  for (let seed = 0; seed < SEEDS; seed++) playSchedule(seed, { hasRealms: true });
});

test('through cuts, the totals stay exact and the audit log keeps one order', async () => {
  let freed = 0;
  for (let seed = 0; seed < SEEDS / 2; seed++) {
    const [homes, random] = [forgeHomes().spreadOverRealms(), new Random(seed)];
    for (let step = 1; step <= 240; step++) {
      stir(homes, random);
      if (step % 40 === 0) cut(homes, 13_000);
      homes.stopped.clear();
      freed += homes.shards
        .flatMap((log) => [...log.stateOf('$homes').pledged])
        .filter((row: Loose) => row.isFreed).length;
      const { goldMinted, itemsMinted, itemsHeld } = totalsOf(homes);
      const items = 6 + (goldMinted - 60) / 7;
      assert.deepEqual([itemsMinted, itemsHeld], [items, items], `seed ${seed}`);
    }
    homes.pass(25_000);
    heal(homes);
    const sum = PLAYERS.map((player) => homes.goodsOf(player)).reduce(
      (all, { gold, goldLocked }) => all + gold + goldLocked,
      0,
    );
    assert.equal(sum, totalsOf(homes).goldMinted, `seed ${seed}`);
    await assertOneOrder(homes, (log) => {
      const pages = [linesOf(log)];
      return async () => pages.shift();
    });
  }
  assert.ok(freed > 0);
});
