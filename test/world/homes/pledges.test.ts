// A realm's player pledges only what a rule in the hub may take, and plays on with the rest when a cut begins.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { feature, holdings, reject, removed, t, table, takes, world } from '../../../src/index.ts';
import { eraseInLog } from '../../../src/services/erasures/erase-in-log.ts';
import { OFFER_OPEN_MS } from '../../../src/system/trade.ts';
import { TELL_VISITS } from '../../../src/wire/accounts/visit-calls.ts';
import { GOLD_MAX } from '../../../src/wire/calls/calls.ts';
import { decodeLetter, encodeLetter } from '../../../src/wire/economy/home-letters.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { EconomyReplay } from '../../../src/world/economy-replay.ts';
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

test('the check of requests counts only the try that a stake covers, and still finds a second decision', () => {
  const bank = feature('linearizable', { goods, pot: table({ id: t.int.key, fees: t.counter }) }).requests({
    pay: takes({ gold: t.int }, ({ goods: held, pot, player }, { gold }) => {
      pot.add(1, { fees: 1 });
      return held.spend(player, gold) ? reject('poor') : undefined;
    }),
  });
  const gate = feature('regional', {}).commands({
    pass: takes({ gold: t.int }, (it, { gold }) => it.ask(bank, 'pay', { gold })),
  });
  const homes = new LinkedHomes(world({ bank, gate }, { stock: [], newPlayers: { gold: 100 } }), 2);
  const { hub, region, shards } = homes.spreadOverRealms().teachRoutes();
  homes.enter(1, shards[1]);
  for (const gold of [10, 30, 70]) homes.play(1, 'gate.pass', { gold }, region);
  assert.equal(homes.goodsOf(1).gold, 60);
  const replay = new EconomyReplay({ hasCatalogue: true, hasRequests: true });
  for (const { here, features, entries } of homes.logs) replay.replay(here, onlyThese(features), entries);
  const { requests, openRequests, activity } = replay.findings();
  assert.deepEqual([...requests, ...openRequests], []);
  assert.deepEqual([activity.requestsDone, activity.requestsRefused], [2, 1]);
  replay.replay({ ...hub.here, name: 'double' }, onlyThese(hub.features), hub.entries);
  assert.match(replay.findings().requests[0] ?? '', /was decided in economy at \d+ and in double at \d+$/);
});

const pot = table({ id: t.int.key, uses: t.counter });
const notes = table({ player: t.player.key, text: t.text(20).personal }).ownedBy('player');
const shrine = feature('linearizable', { goods, pot, notes }).commands({
  write({ goods: held, pot: shared, notes: own, player }) {
    shared.add(1, { uses: 1 });
    own.put({ player, text: 'my address' });
    held.try.take(player, { gold: 30 });
  },
});
const field = feature('linearizable', { goods, pot, scores: table({ player: t.player.key }).ownedBy('player') })
  .commands({
    fine({ goods: held, pot: shared, player }) {
      shared.add(1, { uses: 1 });
      held.try.take(player, { gold: 1 }, { endOffers: true });
    },
    loot: takes({ isFar: t.flag, gold: t.int }, ({ goods: held, pot: shared, player }, { isFar, gold }) => {
      if (isFar) shared.add(1, { uses: 1 });
      held.earn(player, gold);
      for (let count = 0; count < 30; count++) held.make(player, 'sword');
    }),
    kill: takes({ victim: t.player }, ({ goods: held }, { victim }) => void held.take(victim, 'all')),
  })
  .joined(({ goods: held, player }) => void held.give(player, 'gems', { count: 1 }));
const OPTIONS = { stock: [], trade: 'gifts', newPlayers: { gold: 100 } } as const;

/** Players 1 and 2 live in one realm. `begin` makes a call of player 1, and lets that many letters go back and forth. */
function neighbours() {
  const homes = new LinkedHomes(world({ shrine, field }, OPTIONS), 2, { isRealm: true }).spreadOverRealms();
  const [hub, home] = homes.shards;
  for (const player of [1, 2]) homes.enter(player, home);
  const begin = (hops: number, call: string, args: unknown = null) => {
    homes.play(2, 'field.fine');
    const answer = homes.ask(1, call, args);
    for (let at = 0; at < hops; at++) {
      homes.wait(1);
      homes.send(...((at % 2 ? [hub.number, home.number] : [home.number, hub.number]) as [number, number]));
    }
    return answer;
  };
  const offer = (gold: number) => {
    const [give, want] = [gold, 0].map((amount) => ({ gold: amount, items: [], stacks: [] }));
    return homes.play(1, 'trade.offer', { to: 2, give, want }).value.offer;
  };
  return { homes, hub, home, begin, offer, own: () => home.query(1, 'holdings.mine').value };
}

const HOPS = [1, 2, 3, 4, 5, 6];

test('an offer that a call in the hub ends gives its gold back once, also if it expires during a cut', () => {
  for (const hops of HOPS) {
    const { homes, begin, offer, own } = neighbours();
    offer(10);
    const answer = begin(hops, 'field.fine');
    cut(homes, OFFER_OPEN_MS + 5_000);
    heal(homes);
    const told = homes.pushes.filter(({ player, push }) => player === 1 && push === 'trade.settled');
    assert.deepEqual(
      [own().gold, own().goldLocked, told.length],
      [reasonOf(answer()) === 'done' ? 99 : 100, 0, 1],
      `${hops} hops`,
    );
  }
});

const PAWNED = { gold: 5, stacks: [{ kind: 'gems', count: 2 }] } as const;
const pawnshop = () =>
  feature('linearizable', {
    goods,
    pot,
    loans: table({ player: t.player.key, item: t.int }).ownedBy('player'),
  }).commands({
    pawn: takes({ item: t.int }, ({ goods: held, loans, player }, { item }) => {
      const refused = held.hold(player, { ...PAWNED, items: [item] });
      return refused ? reject(refused) : void loans.put({ player, item });
    }),
    fetch: takes({ isFar: t.flag }, ({ goods: held, pot: shared, loans, player }, { isFar }) => {
      if (isFar) shared.add(1, { uses: 1 });
      const row = loans.get(player);
      if (row) held.free(player, { ...PAWNED, items: [row.item] });
      loans.delete(player);
    }),
    stock({ goods: held, player }) {
      held.give(player, 'gems', { count: 2 });
      held.make(player, 'sword');
    },
  });

for (const locker of ['an offer', 'another feature'])
  test(`if a link fails twice, the hub's old request stakes no goods that ${locker} has locked since`, () => {
    const shops = world({ near: pawnshop(), far: pawnshop() }, OPTIONS);
    const homes = new LinkedHomes(shops, 2, { isRealm: true }).spreadOverRealms();
    const [hub, home] = homes.shards;
    for (const player of [1, 2]) homes.enter(player, home);
    homes.play(2, 'far.fetch', { isFar: true });
    homes.play(1, 'far.stock');
    const own = () => home.query(1, 'holdings.mine').value;
    const [before, item] = [own(), own().items[0].id];
    homes.play(1, 'far.pawn', { item });
    homes.ask(1, 'far.fetch', { isFar: true });
    homes.send(home.number, hub.number);
    cut(homes, 15_000);
    homes.play(1, 'far.fetch', { isFar: false });
    const offer = { to: 2, give: { ...PAWNED, items: [item] }, want: { gold: 1, items: [], stacks: [] } };
    const isOffer = locker === 'an offer';
    assert.equal(reasonOf(homes.play(1, isOffer ? 'trade.offer' : 'near.pawn', isOffer ? offer : { item })), 'done');
    homes.send(hub.number, home.number);
    cut(homes, OFFER_OPEN_MS + 5_000);
    homes.play(1, 'near.fetch', { isFar: false });
    heal(homes);
    assert.deepEqual(own(), before);
  });

test('a publish that removes the staked table strands no player', () => {
  const kept = feature('linearizable', { goods, pot, notes: removed });
  for (const hops of HOPS) {
    const { homes, begin, own } = neighbours();
    const answer = begin(hops, 'shrine.write');
    assert.equal(homes.publish(world({ shrine: kept, field }, OPTIONS), 'b'), undefined);
    heal(homes);
    assert.equal(own().gold, homes.hub.stateOf('shrine').parts.pot.get(1) ? 70 : 100, `${hops} ${reasonOf(answer())}`);
  }
});

test('a stake whose rows no longer fit counts as unfit, and returns when a publish names its table again', () => {
  const { homes, home, begin, own } = neighbours();
  begin(5, 'shrine.write');
  const visits = table({ player: t.player.key }).ownedBy('player');
  const publish = (parts: object, code: string) =>
    homes.publish(world({ shrine: feature('linearizable', { goods, pot, visits, ...parts }), field }, OPTIONS), code);
  assert.deepEqual([publish({ notes: removed }, 'b'), publish({}, 'c')], [undefined, undefined]);
  homes.pass(3_000);
  assert.equal(home.query(0, '$homes.standing').value.unfit, 1);
  assert.match(String(homes.faults.splice(0)[0]?.cause), /fits no table/);
  assert.equal(publish({ notes: removed }, 'd'), undefined);
  homes.pass(5_000);
  heal(homes);
  assert.equal(own().gold, 70);
});

test("no stake escapes a rule that takes 'all', which waits for it", () => {
  const { homes, begin, own } = neighbours();
  begin(5, 'shrine.write');
  cut(homes, 15_000);
  const kill = (killer: number, victim: number) => reasonOf(homes.play(killer, 'field.kill', { victim }));
  assert.deepEqual([kill(1, 1) === 'done', kill(2, 1) === 'done', own().gold, kill(1, 2)], [false, false, 70, 'done']);
  heal(homes);
  assert.deepEqual([kill(2, 1), own().gold], ['done', 0]);
});

test('a player who connects during a pledge gets `joined` as soon as the stake is back', () => {
  const { homes, home, begin, own } = neighbours();
  begin(2, 'shrine.write');
  home.serve(TELL_VISITS, { node: 8, run: 1, number: 1, changes: [{ player: 1, isHere: true }] });
  home.tick();
  homes.pass(1_000);
  assert.equal(own().stacks[0]?.count, 1);
});

test('gains that arrive after a cut may pass the limits of gold and of the bag, and none is lost', () => {
  const { homes, home, begin, own } = neighbours();
  const gold = GOLD_MAX - 200;
  const answer = begin(3, 'field.loot', { isFar: true, gold });
  cut(homes, 15_000);
  assert.equal(reasonOf(homes.play(1, 'field.loot', { isFar: false, gold })), 'done');
  heal(homes);
  home.restart();
  assert.deepEqual([reasonOf(answer()), own().items.length], ['done', 60]);
  assert.equal(home.stateOf('holdings').rows.balance(1).gold, 2 * gold + 100);
});

test('an erasure during a pledge leaves no text in any log', async () => {
  for (const hops of HOPS) {
    const { homes, begin } = neighbours();
    homes.play(1, 'shrine.write');
    begin(hops, 'shrine.write');
    const erase = (log: WatchedLog) =>
      eraseInLog(
        1,
        async (mode, body) => (mode === 'query' ? log.machine.query(body, log.index, log.timeMs) : log.apply(body)),
        [],
      );
    const left = new Set(homes.shards);
    for (let round = 0; round < 5; round++) {
      if (round === 1) cut(homes, 15_000);
      if (round === 2) heal(homes);
      if (round >= 2) homes.hub.serve('$homes.gather', { players: [1], forMs: 500 });
      if (round >= 2) homes.settle();
      for (const log of left) if (await erase(log)) left.delete(log);
    }
    homes.pass(65_000);
    const hasText = homes.shards.some((log) => Buffer.from(log.machine.snapshot()).includes('my address'));
    assert.deepEqual([left.size, hasText], [0, false], `${hops} hops`);
  }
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
