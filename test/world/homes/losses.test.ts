// Takes one shard back to an earlier state, as `promote --accept-loss` does.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { WALL_START_MS } from '../../../src/sim/machine/queue.ts';
import { SEARCH_MS } from '../../../src/world/homes/letters.ts';
import { forgeHomes, PLAYERS, stir, totalsOf } from '../../support/home-books.ts';
import type { LinkedHomes, Loose, WatchedLog } from '../../support/linked-homes.ts';

const SEEDS = Number(process.env['LOSS_SEEDS'] ?? 6);
const gift = { to: 2, gold: 3, items: [], stacks: [] };

function loses(log: WatchedLog, play: () => unknown) {
  const before = log.machine.snapshot();
  play();
  log.restore(before);
}

function recover(homes: LinkedHomes) {
  for (let round = 0; round < 5; round++) {
    homes.pass(1_000);
    homes.wait(SEARCH_MS);
  }
  return homes.shards.flatMap((log) => log.query(0, '$homes.audit').value.repaired);
}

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
  homes.play(7, 'forge.rob', { from: [1] });
  assert.deepEqual([recover(homes).sort(), homes.goodsOf(7).gold], [[1, 7], 20]);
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

test('after any shard has lost entries, each player has one slot, and plays on', () => {
  for (let seed = 0; seed < SEEDS; seed++) {
    const [homes, random] = [forgeHomes(), new Random(seed)];
    const play = () => Array.from({ length: random.integer(5, 60) }, () => stir(homes, random));
    play();
    loses(homes.shards[seed % 3] as WatchedLog, play);
    play();
    recover(homes);
    for (const player of PLAYERS) {
      assert.equal(homes.holderOf(player).number, homes.routes.get(player).number, `seed ${seed}`);
      const answer = homes.ask(player, 'forge.rob', { from: [1 + (player % 6)] });
      homes.pass(1_000);
      assert.equal(answer()?.kind, 'done', `seed ${seed}`);
    }
    for (const log of homes.shards) assert.equal(log.query(0, '$homes.standing').value.waiting, 0, `seed ${seed}`);
    assert.deepEqual(homes.faults, []);
  }
});
