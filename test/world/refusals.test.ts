// The closed lists of refusals: each reason that a call declares is answered here, and no other.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { playerId } from '../../src/base/id.ts';
import { GOLD_MAX, HELD_ITEMS_MAX, OPEN_OFFERS_MAX } from '../../src/wire/calls/calls.ts';
import { groupRefusals } from '../../src/wire/calls/command.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { CLAIM_GOLD, type Parcel } from '../../src/wire/calls/land-calls.ts';
import { auctions, LOTS_MAX } from '../../src/stock/auctions.ts';
import { JUMPS_MAX } from '../../src/system/account-numbers.ts';
import { accounts, ACCOUNTS_MAX } from '../../src/system/accounts.ts';
import { SAY_PACE } from '../../src/stock/chat.ts';
import { hunting, huntingFor } from '../../src/demo/hunting.ts';
import { freight } from '../../src/demo/freight.ts';
import { holdings } from '../../src/system/holdings.ts';
import { Ledger } from '../../src/world/ledger/ledger.ts';
import { land, PARCELS_OF_A_PLAYER_MAX } from '../../src/demo/land.ts';
import { mail } from '../../src/stock/mail.ts';
import { stash } from '../../src/demo/stash.ts';
import { trade } from '../../src/system/trade.ts';
import type { Table } from '../../src/world/tables/table.ts';
import type { Answer } from '../support/asked-group.ts';
import { refuseGuilds } from '../support/guild-refusals.ts';
import { refusePlacement } from '../support/placement-refusals.ts';
import { OF_ALL_TABLES, Seen } from '../support/seen-refusals.ts';
import { refuseInSpace } from '../support/space-refusals.ts';

const stake = (gold: number, ...items: readonly number[]): object => ({ gold, items });
const offer = (to: number, give: object, want: object = stake(0)): object => ({ to, give, want });
const ada = { name: 'ada', credential: new Uint8Array(0), nonce: 'one' };

test('every call answers each of its declared refusals, and no other', () => {
  const seen = new Seen();
  refuseAccounts(seen);
  refuseNames(seen);
  refuseGuilds(seen);
  refuseGifts(seen);
  refuseOffers(seen);
  refuseFullness(seen);
  refusePlacement(seen);
  refuseChat(seen);
  refuseHunting(seen);
  seen.serve('registrar.count', { player: 1 });
  const wish = { wish: '1.1', kind: 'leave', guild: 1, by: 1, player: 1, joined: 1, order: 1, expiresAtMs: 0 };
  seen.serve('registrar.decide', wish);
  seen.serve('rewards.pay', { player: 1, reward: 'a/b', gold: 1, item: null });
  refuseLocks(seen);
  refuseAuctions(seen);
  refuseMail(seen);
  refuseLand(seen);
  refuseFreight(seen);
  for (const name of ['guilds', 'freight', 'stash']) seen.serve(`${name}.returnGoods`, null);
  refuseShards(seen);
  refuseInSpace(seen);
  const played = new Set([...seen.reasons.keys()].map((call) => call.slice(0, call.indexOf('.'))));
  for (const { name, commands, queries } of stockFeatures) {
    const calls = Object.entries({ ...commands, ...queries }).filter(([each]) => !OF_ALL_TABLES.includes(each));
    if (calls.length === 0) continue;
    if (!played.has(name)) {
      const [file = 'none'] = globSync(join(import.meta.dirname, `../{system,stock,demo}/${name}.test.ts`));
      const own = readFileSync(file, 'utf8');
      assert.match(own, /answersOf\(/, `the test of "${name}" compares its answers with answersOf(${name})`);
      continue;
    }
    for (const [call, { refusals }] of calls) {
      const reasons = [...(seen.reasons.get(`${name}.${call}`) ?? [])];
      assert.deepEqual(new Set(reasons), new Set(['done', ...refusals]), `${name}.${call}`);
    }
  }
});

test('the reasons of calls and those of groups are different words', () => {
  const common: ReadonlySet<string> = new Set(groupRefusals);
  for (const { commands, queries } of stockFeatures) {
    for (const { refusals } of [...Object.values(commands), ...Object.values(queries)]) {
      assert.deepEqual(
        refusals.filter((reason) => common.has(reason)),
        [],
      );
      assert.equal(new Set(refusals).size, refusals.length);
    }
  }
});

function refuseAuctions(seen: Seen): void {
  // Players of their own: what others do with their gold and items is told by the tests before.
  const [seller, buyer, nobody] = [3_001, 3_002, 3_003];
  for (const player of [seller, buyer]) seen.ask(player, 'holdings.open');
  const itemsOf = (player: number): readonly number[] => {
    const mine = seen.group.query(player, 'holdings.mine');
    return mine.kind === 'done' ? (mine.value as { items: readonly { id: number }[] }).items.map(({ id }) => id) : [];
  };
  const open = (player: number, ...items: readonly number[]): Answer =>
    seen.ask(player, 'auctions.open', { items, gold: 10, forMs: 60_000 });
  const bid = (player: number, lot: number, gold: number): Answer => seen.ask(player, 'auctions.bid', { lot, gold });
  const [first = 0, second = 0] = itemsOf(seller);
  open(nobody, first);
  open(seller);
  open(buyer, first);
  const { order: lot } = open(seller, first);
  open(seller, first);
  const { order: unsold } = open(seller, second);
  bid(nobody, lot, 10);
  bid(seller, lot, 10);
  bid(buyer, 0, 10);
  bid(buyer, lot, 9);
  bid(buyer, lot, 1_000_000);
  bid(buyer, lot, 10);
  for (const [player, number] of [
    [seller, 0],
    [buyer, lot],
    [seller, lot],
    [seller, unsold],
  ] as const) {
    seen.ask(player, 'auctions.cancel', { lot: number });
  }
  seen.query(buyer, 'auctions.lot', { lot });
  seen.query(buyer, 'auctions.lot', { lot: 0 });
  seen.query(buyer, 'auctions.search', { kind: null, after: 0 });
  seen.query(buyer, 'auctions.mine');
  refuseFullHouse(seen);
}

/** What only a house with many lots, or a player with many things, would answer. */
function refuseFullHouse(seen: Seen): void {
  const ledger = new Ledger();
  const [seller, buyer] = [ledger.open(playerId(1)), ledger.open(playerId(2))];
  ledger.move(ledger.mint, buyer.gold, 1_000);
  const state = auctions.create(new Map([['holdings', ledger]]));
  const open = (player: number, order: number): void => {
    const item = ledger.mintItem('rope', ledger.holder(player) ?? seller).id;
    const args = { items: [item], gold: 1, forMs: 60_000 };
    seen.apply(auctions as Feature, 'open', { state, args, player, order });
  };
  for (let order = 1; order <= 51; order++) open(1, order);
  for (let order = 52; order <= 53; order++) {
    ledger.open(playerId(order));
    open(order, order);
  }
  for (const lot of [...Array.from({ length: 50 }, (_, i) => i + 1), 52]) {
    seen.apply(auctions as Feature, 'bid', { state, args: { lot, gold: 1 }, player: 2 });
  }
  while (buyer.items.size < HELD_ITEMS_MAX) ledger.mintItem('stone', buyer);
  seen.apply(auctions as Feature, 'bid', { state, args: { lot: 1, gold: 2 }, player: 2 });
  const [lots] = state.tables as readonly [Table];
  for (let lot = 1_000; lots.size < LOTS_MAX; lot++) {
    lots.insert({ lot, seller: lot, items: [], gold: 1, bidder: 0, prolonged: 0, roomUntilMs: 0, endsAtMs: lot });
    state.undoLog.commit();
  }
  ledger.open(playerId(60));
  open(60, 900_000);
}

function refuseMail(seen: Seen): void {
  const [sender, taker, nobody] = [4_001, 4_002, 4_003];
  for (const player of [sender, taker]) seen.ask(player, 'holdings.open');
  const send = (from: number, to: number, gold = 0, ...items: readonly number[]): Answer =>
    seen.ask(from, 'mail.send', { to, text: 'hello', gold, items });
  send(nobody, taker);
  send(sender, sender);
  send(sender, nobody);
  send(sender, taker, 1_000_000);
  send(sender, taker, 0, 1);
  const { order: letter } = send(sender, taker, 5);
  const { order: other } = send(sender, taker);
  seen.ask(sender, 'mail.take', { letter });
  seen.ask(taker, 'mail.take', { letter });
  seen.ask(taker, 'mail.return', { letter });
  seen.ask(taker, 'mail.return', { letter: other });
  for (const [call, args] of [
    ['mail.mine', null],
    ['mail.list', { after: 0 }],
  ] as const)
    seen.query(taker, call, args);
  for (let i = 0; i <= 100; i++) send(sender, taker);
  const ledger = new Ledger();
  const [from, to] = [ledger.open(playerId(1)), ledger.open(playerId(2))];
  const item = ledger.mintItem('rope', from).id;
  ledger.move(ledger.mint, from.gold, 10);
  const state = mail.create(new Map([['holdings', ledger]]));
  const apply = (call: string, player: number, args: object, order = 1): void =>
    seen.apply(mail as Feature, call, { state, args, player, order });
  apply('send', 1, { to: 2, text: 'a', gold: 0, items: [item] }, 1);
  apply('send', 1, { to: 2, text: 'a', gold: 0, items: [item] }, 2);
  apply('send', 1, { to: 2, text: 'a', gold: 1, items: [] }, 3);
  while (to.items.size < HELD_ITEMS_MAX) ledger.mintItem('stone', to);
  apply('take', 2, { letter: 1 });
  ledger.move(ledger.mint, to.gold, GOLD_MAX);
  apply('take', 2, { letter: 3 });
}

function refuseLand(seen: Seen): void {
  const [owner, other, nobody] = [5_001, 5_002, 5_003];
  for (const player of [owner, other]) seen.ask(player, 'holdings.open');
  const at = (cell: number, isLand = true): { at: Parcel } => ({
    at: { cell: cell.toString(16).padStart(15, '0'), isLand, place: { lat: 0, lon: cell } },
  });
  const ask = (player: number, call: string, args: object): Answer => seen.ask(player, `land.${call}`, args);
  ask(nobody, 'claim', at(1));
  ask(owner, 'claim', at(1, false));
  ask(owner, 'claim', at(1));
  ask(other, 'claim', at(1));
  for (const player of [other, owner]) ask(player, 'sell', { ...at(1), gold: 50 });
  ask(nobody, 'buy', { ...at(1), gold: 50 });
  ask(other, 'buy', { ...at(1), gold: 49 });
  ask(owner, 'buy', { ...at(1), gold: 50 });
  ask(other, 'buy', { ...at(1), gold: 50 });
  ask(owner, 'give', { ...at(1), to: other });
  ask(other, 'give', { ...at(1), to: nobody });
  ask(other, 'give', { ...at(1), to: owner });
  ask(other, 'leave', at(1));
  ask(owner, 'leave', at(1));
  seen.query(owner, 'land.whose', at(1));
  seen.query(owner, 'land.mine');
  seen.query(0, 'land.newest', { max: 1 });
  for (let cell = 10; cell < 30; cell++) ask(owner, 'claim', at(cell));

  const ledger = new Ledger();
  const [rich, full] = [ledger.open(playerId(1)), ledger.open(playerId(2))];
  for (const { gold } of [rich, full]) ledger.move(ledger.mint, gold, GOLD_MAX);
  const state = land.create(new Map([['holdings', ledger]]));
  const apply = (call: string, player: number, args: object, order = 1): void =>
    seen.apply(land as Feature, call, { state, args, player, order });
  for (let i = 1; i <= PARCELS_OF_A_PLAYER_MAX + 1; i++) apply('claim', 2, at(i), i);
  apply('claim', 1, at(1_000), 1_000);
  apply('give', 1, { ...at(1_000), to: 2 });
  apply('sell', 1, { ...at(1_000), gold: 1 });
  apply('buy', 2, { ...at(1_000), gold: 1 });
  ledger.move(ledger.mint, rich.gold, CLAIM_GOLD);
  apply('leave', 2, at(1));
  apply('buy', 2, { ...at(1_000), gold: 1 });
  apply('sell', 1, { ...at(1_000), gold: 1_000_000 });
  ledger.open(playerId(3));
  apply('buy', 3, { ...at(1_000), gold: 1_000_000 });
}

function refuseFreight(seen: Seen): void {
  const ledger = new Ledger();
  const owner = ledger.open(playerId(1));
  const berths = freight.create(new Map([['holdings', ledger]]));
  const item = ledger.mintItem('rope', owner).id;
  const store = (player: number, region: string, isLinked = true): void =>
    seen.apply(freight as Feature, 'store', { state: berths, args: { item, region }, player, isLinked });
  store(2, 'asia');
  store(1, 'atlantis');
  store(1, 'asia', false);
  store(1, 'asia');
  store(1, 'asia');
  seen.query(1, 'freight.mine');

  const state = stash.create(new Map());
  const [stashes] = state.tables as readonly [Table];
  const other = item + 1;
  stashes.insert({
    player: 1,
    items: [item, other].map((each) => ({ item: each, kind: 'rope', passage: 1, isLeaving: false })),
  });
  const send = (
    region: string,
    { item: sent = item, isLinked = true }: { item?: number; isLinked?: boolean } = {},
  ): void =>
    seen.apply(stash as Feature, 'send', { state, args: { item: sent, region, to: null }, player: 1, isLinked });
  send('asia', { item: 99 });
  send('atlantis');
  send('here');
  send('asia', { item: other, isLinked: false });
  send('asia');
  send('asia');
  for (const isLinked of [true, false]) {
    seen.apply(stash as Feature, 'recount', { state, args: null, player: 1, isLinked });
  }
  seen.query(1, 'stash.mine');
}

function refuseLocks(seen: Seen): void {
  const acquire = (player: number, ...names: readonly string[]): Answer =>
    seen.ask(player, 'locks.acquire', { names, forMs: 60_000 });
  acquire(1);
  const { order: lock } = acquire(1, 'gate');
  const { order: waiting } = acquire(2, 'gate');
  seen.ask(1, 'locks.renew', { lock, forMs: 1 });
  seen.ask(2, 'locks.renew', { lock: waiting, forMs: 1 });
  seen.ask(2, 'locks.renew', { lock, forMs: 1 });
  seen.ask(2, 'locks.release', { lock });
  seen.ask(1, 'locks.release', { lock });
  seen.query(1, 'locks.mine');
  seen.query(0, 'locks.named', { name: null });
  for (let i = 0; i < 9; i++) acquire(1, `lock ${i}`);
  for (let player = 1_000; player <= 2_000; player++) acquire(player, 'crowd');
}

function refuseShards(seen: Seen): void {
  const carried = { partner: 0, likely: 0, isFirst: false, gold: 0, isAtMost: false, items: [], call: 'holdings.open' };
  seen.ask(1, 'shards.carry', { ...carried, log: 0, args: new Uint8Array(0) });
  seen.ask(1, 'shards.carry', { ...carried, log: 5, args: new Uint8Array(0) });
  seen.serve('shards.settle', { player: 77, among: [5] });
  seen.serve('shards.move', { from: 1, upTo: 78, to: 5 });
  seen.query(0, 'shards.where', { player: 1 });
  seen.query(0, 'shards.after', 1);
  seen.query(0, 'shards.audit');
  seen.query(1, 'shards.mine');
}

function refuseAccounts(seen: Seen): void {
  seen.serve('accounts.register', ada);
  seen.serve('accounts.register', { ...ada, nonce: 'two' });
  seen.serve('accounts.openSession', { player: 1 });
  seen.serve('accounts.openSession', { player: 2 });
  seen.query(0, 'accounts.readCredential', { name: 'ada' });
  seen.query(0, 'accounts.readCredential', { name: 'bob' });
  seen.query(0, 'accounts.find', { text: 'ada', players: [1] });
  seen.query(0, 'accounts.named', { names: ['ada'] });
  seen.query(0, 'accounts.count');
  seen.query(0, 'accounts.ranges', { from: 1 });
  seen.serve('accounts.jumpNumbers', { rewind: 'first' });
  const state = accounts.create(new Map());
  Object.defineProperty(state.parts['accounts'], 'count', { value: ACCOUNTS_MAX });
  seen.apply(accounts as Feature, 'register', { state, args: ada });
  Object.defineProperty(state.parts['jumps'], 'count', { value: JUMPS_MAX });
  seen.apply(accounts as Feature, 'jumpNumbers', { state, args: { rewind: 'last', keepsKeys: false } });
}

function refuseNames(seen: Seen): void {
  seen.ask(1, 'names.release');
  seen.ask(1, 'names.claim', { name: 'Ada' });
  seen.query(0, 'names.named', { names: ['Ada'] });
  seen.ask(1, 'names.claim', { name: 'Bob' });
  seen.ask(2, 'names.claim', { name: 'ADA' });
  seen.ask(1, 'names.release');
  seen.query(1, 'names.owner', { name: 'Ada' });
  seen.query(1, 'names.of', { player: 1 });
  seen.query(0, 'names.audit');
  seen.query(0, 'names.find', { name: 'Ada', players: [1] });
}

function refuseGifts(seen: Seen): void {
  seen.query(1, 'holdings.mine');
  seen.query(0, 'holdings.of', { player: 1 });
  for (const player of [1, 2, 1]) seen.ask(player, 'holdings.open');
  seen.query(1, 'holdings.mine');
  seen.query(0, 'holdings.of', { player: 1 });
  seen.query(0, 'holdings.audit');
  const gifts = [
    { to: 9, ...stake(1) },
    { to: 1, ...stake(1) },
    { to: 2, ...stake(0) },
    { to: 2, ...stake(1_001) },
    { to: 2, ...stake(0, 4) },
    { to: 2, ...stake(1) },
  ];
  for (const gift of gifts) seen.ask(1, 'trade.give', gift);
  seen.ask(9, 'trade.give', { to: 1, ...stake(1) });
  seen.ask(1, 'trade.offer', offer(2, stake(0, 1)));
  seen.ask(1, 'trade.give', { to: 2, ...stake(0, 1) });
}

function refuseOffers(seen: Seen): void {
  const offers = [
    offer(9, stake(1)),
    offer(1, stake(1)),
    offer(2, stake(0)),
    offer(2, stake(1_000)),
    offer(2, stake(0, 4)),
    offer(2, stake(0, 1)),
  ];
  for (const args of offers) seen.ask(1, 'trade.offer', args);
  seen.ask(9, 'trade.offer', offer(1, stake(1)));
  const wants = [stake(1_002), stake(0, 2), stake(0, 4), stake(1)];
  seen.ask(2, 'trade.offer', offer(1, stake(0, 4)));
  for (const want of wants) {
    const { order } = seen.ask(1, 'trade.offer', offer(2, stake(1), want));
    seen.ask(1, 'trade.accept', { offer: order });
    seen.ask(2, 'trade.accept', { offer: order });
    seen.ask(2, 'trade.accept', { offer: order });
  }
  const last = seen.ask(1, 'trade.offer', offer(2, stake(1)));
  for (const player of [9, 1, 1]) seen.ask(player, 'trade.withdraw', { offer: last.order });
  for (let i = 0; i < OPEN_OFFERS_MAX; i++) seen.ask(1, 'trade.offer', offer(2, stake(1)));
  seen.query(1, 'trade.offers');
}

function refuseFullness(seen: Seen): void {
  seen.apply(holdings, 'open', { state: new Ledger(0), args: null, player: 1 });
  const ledger = new Ledger();
  const state = trade.create(new Map([['holdings', ledger]]));
  const [poor, rich] = [ledger.open(playerId(1)), ledger.open(playerId(2))];
  ledger.move(ledger.mint, poor.gold, 9);
  ledger.move(ledger.mint, rich.gold, GOLD_MAX);
  ledger.mintItem('rope', poor);
  for (let item = 0; item < HELD_ITEMS_MAX; item++) ledger.mintItem('rope', rich);
  for (const give of [stake(1), stake(0, 1)]) {
    seen.apply(trade, 'give', { state, args: { to: 2, ...give }, player: 1 });
    const order = 10 + state.offers.size;
    seen.apply(trade, 'offer', { state, args: offer(2, give), player: 1, order });
    seen.apply(trade, 'accept', { state, args: { offer: order }, player: 2 });
  }
}

function refuseChat(seen: Seen): void {
  for (let count = 0; count <= SAY_PACE.burst; count++) {
    seen.ask(1, 'chat.say', { channel: 'region', text: 'hello' });
  }
  seen.ask(1, 'chat.say', { channel: 'guild', text: 'hello' });
  for (const channel of ['world', 'guild']) seen.query(1, 'chat.history', { channel });
}

function refuseHunting(seen: Seen): void {
  for (const quarry of ['dragon', 'bear', 'bear']) seen.ask(1, 'hunting.hunt', { quarry });
  seen.apply(huntingFor(0) as Feature, 'hunt', {
    state: hunting.create(new Map()),
    args: { quarry: 'boar' },
    player: 1,
  });
  seen.query(1, 'hunting.mine');
}
