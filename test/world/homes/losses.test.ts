// Takes one shard back to an earlier state, as `promote --accept-loss` does.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { WALL_START_MS } from '../../../src/sim/machine/queue.ts';
import { forgeHomes, PLAYERS, stir, totalsOf } from '../../support/home-books.ts';
import { LinkedHomes, type Loose, type WatchedLog } from '../../support/linked-homes.ts';
import { accept, closeDoubts, doubtsOf, loses, namedIn, recover } from '../../support/lost-shards.ts';
import { DEALS_MAX } from '../../../src/world/homes/deals.ts';
import { reasonOf } from '../../support/asked-group.ts';
import { untilNight } from '../../support/nightly.ts';
import { feature, holdings, t, table, world } from '../../../src/index.ts';

const SEEDS = Number(process.env['LOSS_SEEDS'] ?? 6);
const gift = { to: 2, gold: 3, items: [], stacks: [] };

function beforeVisit() {
  const homes = forgeHomes();
  homes.play(1, 'forge.look', { at: 2 });
  const [, home, host] = homes.shards;
  const visit = () => [homes.ask(1, 'trade.give', gift), homes.send(home.number, host.number)];
  return { homes, home, host, visit, gold: () => [1, 2].map((player) => homes.goodsOf(player).gold) };
}

test('a slot whose host has lost its visit comes back as it left', () => {
  const { homes, host, visit, gold } = beforeVisit();
  loses(host, visit);
  assert.deepEqual([recover(homes), gold()], [[1], [10, 10]]);
});

test('a slot that returns to a home which has lost its departure replaces the older copy', () => {
  const { homes, home, visit, gold } = beforeVisit();
  loses(home, visit);
  assert.deepEqual([recover(homes), gold()], [[1], [7, 13]]);
});

test('a shard that is only slow causes no repair', () => {
  const { homes, host, visit, gold } = beforeVisit();
  visit();
  homes.stopped.add(host);
  recover(homes);
  homes.stopped.clear();
  assert.deepEqual([recover(homes), gold()], [[], [7, 13]]);
});

test('a hub that has lost a move or a new player finds their home again', () => {
  const homes = forgeHomes();
  loses(homes.hub, () => {
    homes.hub.serve('shards.move', { from: 1, upTo: 1, to: homes.shards[2].number });
    homes.enter(7);
  });
  homes.pass(1_000);
  // Player 3 lives in the hub, so the hub must borrow both slots.
  const rob = () => reasonOf(homes.play(7, 'forge.rob', { from: [1, 3] }));
  assert.equal(rob(), 'too-many-outstanding', 'no goods pass before the hold');
  for (let left = 3; left > 0 && (closeDoubts(homes), rob() !== 'done');) left--;
  assert.deepEqual([recover(homes).sort(), homes.goodsOf(7).gold], [[1, 7], 30]);
});

for (const player of [1, 3]) {
  test(`player ${player} keeps their goods and rows if their new home loses the move`, () => {
    const homes = forgeHomes();
    const [hub, , next] = homes.shards;
    homes.play(player, 'forge.make', {});
    const before = homes.goodsOf(player);
    loses(next, () => [hub.serve('shards.move', { from: player, upTo: player, to: next.number }), homes.pass(1_000)]);
    hub.restart();
    assert.deepEqual([recover(homes), homes.goodsOf(player)], [[player], before]);
    assert.deepEqual([next.query(player, 'forge.streak').value, hub.stateOf('$homes').moved.size], [1, 0]);
    assert.equal(totalsOf(homes).goldHeld, 67);
  });
}

test('a move without a loss causes no repair, and the hub names a player whose home loses them later', () => {
  const homes = forgeHomes();
  const [hub, , next] = homes.shards;
  loses(next, () => {
    hub.serve('shards.move', { from: 1, upTo: 1, to: next.number });
    homes.play(1, 'forge.make', {}, next);
    assert.deepEqual([recover(homes), homes.goodsOf(1).gold, hub.stateOf('$homes').moved.size], [[], 17, 0]);
  });
  homes.play(3, 'forge.rob', { from: [1] });
  assert.deepEqual(recover(homes), [1]);
});

test('a home that has lost the making of an item goes on with the next number', () => {
  const { homes, home, visit } = beforeVisit();
  let first = 0;
  loses(home, () => [(first = homes.play(1, 'forge.make', {}).value), visit()]);
  recover(homes);
  assert.equal(homes.play(4, 'forge.make', {}).value, first + 1);
});

test('a home repeats no number of a lost item, which may live on in another shard', () => {
  const homes = forgeHomes();
  const [, home] = homes.shards;
  homes.wait(WALL_START_MS - home.timeMs);
  const head = { session: 9_000, sessionExpiresAtMs: WALL_START_MS + 60_000, number: 1, answeredBelow: 1 };
  const making = home.command(1, 'forge.make', home.argsOf('forge.make', {}), head);
  const make = (): number => (home.answer('forge.make', home.apply(making)) as Loose).value;
  let lost = 0;
  loses(home, () => (lost = make()));
  homes.pass(1_000);
  assert.ok(make() > lost);
});

test('the hub repeats no number of a lost item either, once it has made its first 1,000', () => {
  const homes = forgeHomes();
  const [hub] = homes.shards;
  const ledger = hub.stateOf('holdings');
  for (let made = PLAYERS.length; made < 1_000; made++) ledger.burn(ledger.mintItem('sword', ledger.holder(3)).id);
  assert.equal(homes.play(3, 'forge.make', {}).value, 1_001, 'an early clock repeats no number');
  homes.wait(WALL_START_MS - hub.timeMs);
  const head = { session: 9_000, sessionExpiresAtMs: WALL_START_MS + 60_000, number: 1, answeredBelow: 1 };
  const making = hub.command(3, 'forge.make', hub.argsOf('forge.make', {}), head);
  const make = (): number => (hub.answer('forge.make', hub.apply(making)) as Loose).value;
  let lost = 0;
  loses(hub, () => (lost = make()));
  homes.pass(1_000);
  assert.ok(make() > lost);
  assert.partialDeepStrictEqual(totalsOf(homes), { itemsMinted: 1_002, itemsHeld: 8, itemsConsumed: 994 });
});

for (const [to, loser] of [
  [2, 1],
  [2, 2],
  [3, 1],
  [3, 3],
] as const) {
  test(`both shards name a gift to player ${to} that the shard of player ${loser} has lost`, () => {
    const { homes } = beforeVisit();
    homes.play(4, 'trade.give', { ...gift, to: to + 3 });
    loses(homes.routes.get(loser), () => homes.play(1, 'trade.give', { ...gift, to, items: [1] }));
    for (const log of homes.shards) log.restart();
    accept(homes);
    const spend = (player: number) => reasonOf(homes.play(player, 'trade.give', { ...gift, to: 6 }));
    assert.equal(spend(loser), 'too-many-outstanding', 'nobody spends before the shards have compared');
    for (const player of [1, to]) {
      const doubts = doubtsOf(homes.routes.get(player)).map((each) => [each.player, each.partners, each.what]);
      assert.deepEqual(doubts, [[1, [to], '-3 gold, -1 item 1']]);
    }
    homes.pass(11_000);
    assert.deepEqual([1, 4].map(spend), ['too-many-outstanding', 'done']);
    assert.deepEqual([namedIn(homes), homes.faults], [[1, to], []]);
  });
}

test('a loss without trades names nobody, and play goes on at once', () => {
  const { homes, home } = beforeVisit();
  loses(home, () => [homes.play(1, 'forge.make', {}), homes.play(1, 'forge.look', { at: 2 })]);
  accept(homes);
  homes.settle();
  assert.deepEqual([reasonOf(homes.play(1, 'trade.give', gift)), namedIn(homes)], ['done', []]);
});

for (const [loser, to] of [
  [0, 2],
  [1, 2],
  [2, 2],
  [0, 0],
  [1, 0],
] as const) {
  test(`if shard ${loser} loses a move to shard ${to}, the player is named, and keeps one slot with their goods`, () => {
    const homes = forgeHomes();
    const next = homes.shards[to];
    loses(homes.shards[loser], () => {
      homes.hub.serve('shards.move', { from: 1, upTo: 1, to: next.number });
      homes.pass(1_000);
      homes.play(1, 'trade.give', { ...gift, to: 4 }, next);
    });
    homes.stopped.add(homes.shards[loser]);
    recover(homes);
    homes.stopped.clear();
    accept(homes);
    closeDoubts(homes);
    const named = loser === 0 && to === 2 ? [1] : [1, 4];
    assert.deepEqual([recover(homes), homes.goodsOf(1).items.length], [named, 1]);
    assert.deepEqual(
      homes.shards.map((log) => log.stateOf('$homes').moved.size),
      [0, 0, 0],
    );
  });
}

test("a home that has lost a job's answer starts the job again, and names its player", () => {
  const { homes, home, host } = beforeVisit();
  const answer = homes.ask(1, 'forge.look', { at: 2 });
  homes.acknowledge(home.number, host.number, homes.deliver(homes.pending(home.number, host.number) as Loose));
  loses(home, () => homes.settle());
  assert.equal(answer().value, 10);
  assert.deepEqual(recover(homes), [1]);
  assert.partialDeepStrictEqual(doubtsOf(home), [{ player: 1, what: 'forge.look may have run twice' }]);
});

test('a shard counts the lost deals that it no longer remembers', () => {
  const { homes, home, host } = beforeVisit();
  loses(home, () => homes.play(1, 'trade.give', gift));
  host.stateOf('$homes').dealCounts.update(home.number, { made: DEALS_MAX + 1 });
  accept(homes);
  homes.settle();
  assert.equal(host.query(0, '$homes.audit').value.unnamed, DEALS_MAX + 1);
});

test('the hub repeats none of its first item numbers after a loss', () => {
  const homes = forgeHomes();
  loses(homes.hub, () => assert.equal(homes.play(3, 'forge.make', {}).value, 7));
  accept(homes);
  homes.settle();
  assert.ok(homes.play(3, 'forge.make', {}).value > 1_000);
});

test("a timer that runs before the hub hears of its loss repeats no item's number", () => {
  const oven = feature('linearizable', { holdings, loaves: table({ player: t.player.key, doneAt: t.time }) })
    .commands({
      bake: ({ loaves, player, now }) => void loaves.put({ player, doneAt: now + 500 }),
      buy: ({ holdings: held, player }) => held.make(player, 'cake'),
    })
    .at('loaves.doneAt', ({ holdings: held }, { player }) => void held.make(player, 'loaf'));
  const homes = new LinkedHomes(world({ oven }, { stock: [], trade: 'gifts', newPlayers: { gold: 1, items: [] } }));
  homes.enter(3);
  homes.play(3, 'oven.bake');
  loses(homes.hub, () => assert.equal(homes.play(3, 'oven.buy').value, 1));
  homes.pass(1_000);
  assert.partialDeepStrictEqual(homes.hub.stateOf('holdings').rows.itemsOf(3), [{ id: 1_001, kind: 'loaf' }]);
});

test('a doubled item that a shard removes is named', () => {
  const { homes, home } = beforeVisit();
  loses(home, () => homes.play(1, 'trade.give', { ...gift, to: 3, items: [1] }));
  homes.wait(1_000);
  homes.play(6, 'forge.rob', { from: [1] });
  assert.equal(doubtsOf(homes.hub)[0].what, 'item 1 (sword) removed, because 3 has that number');
});

test('after any loss, gifts have changed the sum of gold only if a player is named', { skip: untilNight }, () => {
  let wrongSums = 0;
  for (let seed = 0; seed < SEEDS; seed++) {
    const [homes, random] = [forgeHomes(), new Random(seed)];
    const play = () => {
      for (let steps = random.integer(5, 60); steps > 0; steps--) {
        const [from, to] = [random.pick(homes.shards), random.pick(homes.shards)] as [WatchedLog, WatchedLog];
        homes.wait(1);
        if (steps % 8 === 0) homes.ask(random.integer(1, 6), 'trade.give', { ...gift, to: random.integer(1, 6) });
        from.tick();
        homes.send(from.number, to.number);
      }
    };
    play();
    loses(homes.shards[seed % 3] as WatchedLog, play);
    accept(homes);
    closeDoubts(homes);
    const named = recover(homes);
    const isWrong = PLAYERS.reduce((sum, player) => sum + homes.goodsOf(player).gold, 0) !== 60;
    wrongSums += Number(isWrong);
    assert.ok(!isWrong || named.length > 0, `seed ${seed}`);
    assert.deepEqual(homes.faults, []);
  }
  assert.ok(wrongSums > 0);
});

test('after any shard has lost entries, each player has one slot, and plays on', () => {
  for (let seed = 0; seed < SEEDS; seed++) {
    const [homes, random] = [forgeHomes(), new Random(seed)];
    const play = () => Array.from({ length: random.integer(5, 60) }, () => stir(homes, random));
    play();
    loses(homes.shards[seed % 3] as WatchedLog, play);
    play();
    accept(homes);
    recover(homes);
    closeDoubts(homes);
    for (const player of PLAYERS) {
      assert.equal(homes.holderOf(player).number, homes.routes.get(player).number, `seed ${seed}`);
      const rob = () => {
        const answer = homes.ask(player, 'forge.rob', { from: [1 + (player % 6)] });
        homes.pass(1_000);
        const hasDoubts = homes.shards.some((log) => doubtsOf(log).length > 0);
        closeDoubts(homes);
        return { kind: answer()?.kind, hasDoubts };
      };
      const first = rob();
      // The call itself may bring up a doubt, and then waits for the hold.
      assert.equal(first.hasDoubts ? rob().kind : first.kind, 'done', `seed ${seed}`);
    }
    for (const log of homes.shards) assert.equal(log.query(0, '$homes.standing').value.waiting, 0, `seed ${seed}`);
    assert.deepEqual(homes.faults, []);
  }
});
