// Plays random calls, cuts, moves, restarts and publishes on realms that pledge. Every lock must keep its owner.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { feature, holdings, reject, t, table, takes, world } from '../../../src/index.ts';
import { mail } from '../../../src/presets/stock.ts';
import { totalsOf } from '../../support/home-books.ts';
import { LinkedHomes, type Loose, type WatchedLog } from '../../support/linked-homes.ts';

const FIRST = Number(process.env['PLEDGE_FIRST'] ?? 11);
const SEEDS = Number(process.env['PLEDGE_SEEDS'] ?? 4);
const PLAYERS = [1, 2, 3, 4, 5];
const goods = holdings.with({ kinds: [{ kind: 'sword' }], currencies: ['gems'], bag: 100 });
const deposits = table({ player: t.player.key, gold: t.int, item: t.int, at: t.time }).ownedBy('player');
const far = { isFar: t.flag };
const stakeOf = ({ gold, item }: Loose) => ({ gold, items: [item], stacks: [{ kind: 'gems', count: 1 }] }) as Loose;
const bank = feature('linearizable', { goods, deposits, pot: table({ id: t.int.key, uses: t.counter }) })
  .commands({
    deposit: takes(far, ({ goods: held, deposits: rows, pot, player, now }, { isFar }) => {
      if (isFar) pot.add(1, { uses: 1 });
      if (rows.get(player)) return reject('taken');
      held.give(player, 'gems', { count: 1 });
      const row = { player, gold: 3, item: held.make(player, 'sword'), at: now + 20_000 };
      const refused = held.hold(player, stakeOf(row));
      return refused ? reject(refused) : void rows.put(row);
    }),
    withdraw: takes(far, ({ goods: held, deposits: rows, pot, player }, { isFar }) => {
      if (isFar) pot.add(1, { uses: 1 });
      const row = rows.get(player);
      if (row) held.free(player, stakeOf(row));
      rows.delete(player);
    }),
  })
  .at('deposits.at', ({ goods: held, deposits: rows }, row) => {
    held.free(row.player, stakeOf(row));
    rows.delete(row.player);
  })
  .endOffers(({ goods: held, deposits: rows, player }) => {
    const row = rows.get(player);
    if (row) held.free(player, stakeOf(row));
    rows.delete(player);
  });
const arena = feature('linearizable', { goods, pot: table({ id: t.int.key, uses: t.counter }) }).commands({
  rob: takes({ from: t.player, ...far }, ({ goods: held, pot, player }, { from, isFar }) => {
    if (isFar) pot.add(1, { uses: 1 });
    held.try.move(from, player, 'all');
  }),
  fine: takes({ from: t.player, ...far }, ({ goods: held, pot, player }, { from, isFar }) => {
    if (isFar) pot.add(1, { uses: 1 });
    held.try.move(from, player, { gold: 2 }, { endOffers: true });
  }),
  earn: takes(far, ({ goods: held, pot, player }, { isFar }) => {
    if (isFar) pot.add(1, { uses: 1 });
    held.earn(player, 9);
  }),
});
const game = world({ bank, arena }, { stock: [mail], trade: 'gifts', newPlayers: { gold: 50, items: ['sword'] } });

function call(homes: LinkedHomes, random: Random) {
  const me = random.pick(PLAYERS) as number;
  const other = random.pick(PLAYERS.filter((each) => each !== me)) as number;
  const isFar = random.integer(0, 2) > 0;
  const home = homes.routes.get(me);
  const items = home.stateOf('holdings').rows.itemsOf(me).slice(0, random.integer(0, 1));
  const stake = { gold: random.integer(1, 4), items: items.map(({ id }: Loose) => id), stacks: [] };
  const { offer = 1 } = random.pick([...home.stateOf('trade').offers]) ?? ({} as Loose);
  const { letter = 1 } = random.pick(homes.hub.stateOf('mail').parts.letters.by('to', me)) ?? ({} as Loose);
  const [name, args] = random.pick([
    ['bank.deposit', { isFar }],
    ['bank.withdraw', { isFar }],
    ['arena.rob', { from: other, isFar }],
    ['arena.fine', { from: other, isFar }],
    ['arena.earn', { isFar }],
    ['trade.offer', { to: other, give: stake, want: { gold: 1, items: [], stacks: [] } }],
    ['trade.offer', { to: other, give: stake, want: { gold: 0, items: [], stacks: [] } }],
    ['trade.accept', { offer, stacks: [] }],
    ['trade.withdraw', { offer }],
    ['mail.send', { to: other, text: 'hi', ...stake }],
    ['mail.take', { letter }],
  ]) as [string, unknown];
  homes.ask(me, name, args);
}

function deliver(homes: LinkedHomes, random: Random) {
  const from = random.pick(homes.shards) as WatchedLog;
  from.tick();
  const batch = random.pick(homes.shards.flatMap((to) => homes.pending(from.number, to.number) ?? []));
  const events = batch?.events.slice(0, random.integer(1, 6)) ?? [];
  if (batch) homes.acknowledge(from.number, batch.to, homes.deliver({ ...batch, events }));
}

/** All logs run, and no letter arrives. */
function cut(homes: LinkedHomes, random: Random) {
  for (let second = random.integer(1, 3) * 25; second > 0; second -= 2) {
    homes.wait(2_000);
    for (const log of homes.shards) log.tick();
    if (random.integer(1, 4) === 1) call(homes, random);
  }
}

/** Between the cuts, only the hub's old letters arrive. */
function cutTwice(homes: LinkedHomes, random: Random) {
  cut(homes, random);
  for (const { number } of homes.shards.slice(1)) homes.send(homes.hub.number, number);
  cut(homes, random);
}

function assertLocksOwned(homes: LinkedHomes) {
  assert.deepEqual(
    homes.faults.map(({ at, cause }) => `${at}: ${String(cause)}`),
    [],
  );
  for (const log of homes.shards) {
    assert.partialDeepStrictEqual(log.query(0, '$homes.standing').value, { waiting: 0, loans: 0, unfit: 0 });
    assert.equal(log.query(0, 'shards.audit').value.miscounts, 0);
    const { guard } = log.stateOf('holdings');
    for (const { from, to } of log.stateOf('trade').offers)
      assert.ok(guard.holds(from) || guard.holds(to), 'an offer is only where its players are');
  }
  let sum = 0;
  for (const player of PLAYERS) {
    const [home, { gold, goldLocked }] = [homes.holderOf(player), homes.goodsOf(player)];
    const locks = [
      ...home
        .stateOf('trade')
        .offers.by('from', player)
        .map(({ give }: Loose) => give),
      ...homes.hub.stateOf('mail').parts.letters.by('from', player),
      home.stateOf('bank').parts.deposits.get(player) ?? { gold: 0 },
    ];
    assert.equal(
      goldLocked,
      locks.reduce((all, lock) => all + lock.gold, 0),
      `the locks of player ${player}`,
    );
    sum += gold + goldLocked;
  }
  const { goldMinted, itemsMinted, itemsHeld, itemsLocked } = totalsOf(homes);
  assert.deepEqual([sum, itemsHeld + itemsLocked], [goldMinted, itemsMinted]);
}

function play(seed: number) {
  const [homes, random] = [new LinkedHomes(game, 3, { isRealm: true }).spreadOverRealms(), new Random(seed)];
  for (const player of PLAYERS) homes.enter(player);
  for (let round = 0; round < 6; round++) {
    for (let step = 0; step < 80; step++) {
      const dice = random.integer(1, 100);
      homes.wait(1);
      if (dice <= 16) call(homes, random);
      else if (dice === 17) cut(homes, random);
      else if (dice === 18) cutTwice(homes, random);
      else if (dice === 19) random.pick(homes.shards)?.restart();
      else if (dice === 20) homes.publish(game, `code-${round}-${step}`);
      else if (dice === 21) {
        const [player, to] = [random.pick(PLAYERS), random.pick(homes.shards)];
        homes.hub.serve('shards.move', { from: player, upTo: player, to: to?.number });
      } else deliver(homes, random);
    }
    homes.pass(4_000);
    assertLocksOwned(homes);
    for (const player of PLAYERS) homes.routes.set(player, homes.holderOf(player));
  }
}

for (let seed = FIRST; seed < FIRST + SEEDS; seed++)
  test(`with pledges, no goods or offers are lost, doubled or left locked (seed ${seed})`, () => play(seed));
