// Auctions as players meet them, on the ledger that their gold and items are in.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../src/base/id.ts';
import { Random } from '../../src/base/random.ts';
import { type Audit, HELD_ITEMS_MAX, type HoldingsView } from '../../src/wire/calls/calls.ts';
import { auctions, type Lot } from '../../src/stock/auctions.ts';
import { holdings } from '../../src/system/holdings.ts';
import { Ledger } from '../../src/world/ledger/ledger.ts';
import { type Answer, AskedGroup, reasonOf } from '../support/asked-group.ts';
import { entryContext, NOWHERE } from '../support/entry-context.ts';

const HOUR_MS = 3_600_000;

function house(players = 4): AskedGroup {
  const group = new AskedGroup([holdings, auctions]);
  for (let player = 1; player <= players; player++) group.ask(player, 'holdings.open');
  return group;
}

function valueOf<Value>(answer: Answer): Value {
  assert.equal(answer.kind, 'done', JSON.stringify(answer));
  return (answer as { value: unknown }).value as Value;
}

const open = (group: AskedGroup, player: number, items: readonly number[], gold = 10): Lot =>
  valueOf(group.ask(player, 'auctions.open', { items, gold, forMs: HOUR_MS }));
const bid = (group: AskedGroup, player: number, lot: number, gold: number): Answer =>
  group.ask(player, 'auctions.bid', { lot, gold });
const has = (group: AskedGroup, player: number): HoldingsView => valueOf(group.query(player, 'holdings.mine'));

test('the highest bid has the items when the time is over, and the seller his gold', () => {
  const group = house();
  const { lot } = open(group, 1, [1, 2]);
  bid(group, 2, lot, 10);
  bid(group, 3, lot, 25);
  assert.deepEqual(group.notices, [{ player: 2, push: 'auctions.outbid', value: { lot, gold: 25 } }]);
  assert.deepEqual([has(group, 2).goldLocked, has(group, 3).goldLocked], [0, 25]);
  group.timeMs += HOUR_MS;
  assert.equal(reasonOf(bid(group, 2, lot, 100)), 'no-such-lot');
  const ended = { lot, winner: 3, gold: 25 };
  assert.deepEqual(
    group.notices,
    [1, 3].map((player) => ({ player, push: 'auctions.ended', value: ended })),
  );
  assert.equal(has(group, 1).gold, 1_025);
  assert.deepEqual(
    has(group, 3).items.map(({ id }) => id),
    [7, 8, 9, 1, 2],
  );
  assert.equal(has(group, 3).gold, 975);
});

test('a lot that nobody wants goes back, and so does one that its seller cancels in time', () => {
  const group = house();
  const { lot } = open(group, 1, [1]);
  const other = open(group, 1, [2]);
  assert.equal(reasonOf(group.ask(1, 'auctions.cancel', { lot: other.lot })), 'done');
  group.timeMs += HOUR_MS;
  assert.equal(reasonOf(group.ask(1, 'auctions.cancel', { lot })), 'no-such-lot');
  assert.ok(has(group, 1).items.every(({ locked }) => !locked));
});

test('an accepted bid in the last minute gives another minute, a refused one nothing', () => {
  const group = house();
  const { lot, endsAtMs } = open(group, 1, [1], 10);
  group.timeMs = endsAtMs - 1_000;
  bid(group, 2, lot, 5);
  assert.equal(valueOf<Lot>(group.query(2, 'auctions.lot', { lot })).endsAtMs, endsAtMs);
  assert.equal(valueOf<Lot>(bid(group, 2, lot, 10)).endsAtMs, endsAtMs + 59_000);
});

test('a seller has a share of the lots, and others still sell', () => {
  const ledger = new Ledger();
  const sellers = [ledger.open(playerId(1)), ledger.open(playerId(2))] as const;
  const state = auctions.create(new Map([['holdings', ledger]]));
  let order = 0;
  const sell = (player: 1 | 2): string | undefined => {
    const items = [ledger.mintItem('rope', player === 1 ? sellers[0] : sellers[1]).id];
    const context = { ...entryContext(++order, 1), player: playerId(player) };
    const decision = auctions.commands['open']?.apply(state, { items, gold: 10, forMs: HOUR_MS }, context);
    return decision?.kind === 'rejected' ? decision.reason : decision?.kind;
  };
  for (let count = 0; count < 50; count++) assert.equal(sell(1), 'done');
  assert.deepEqual([sell(1), sell(2)], ['too-many-lots', 'done']);
});

test('who has no room for what he has won gets it when he has; after a day all goes back', () => {
  for (const makesRoom of [true, false]) {
    const ledger = new Ledger();
    const [seller, winner] = [ledger.open(playerId(1)), ledger.open(playerId(2))];
    const item = ledger.mintItem('rope', seller).id;
    ledger.move(ledger.mint, winner.gold, 50);
    const state = auctions.create(new Map([['holdings', ledger]]));
    const { open, bid } = auctions.commands;
    const context = (player: number) => ({ ...entryContext(9, 1), player: playerId(player) });
    open?.apply(state, { items: [item], gold: 10, forMs: HOUR_MS }, context(1));
    assert.equal(bid?.apply(state, { lot: 9, gold: 10 }, context(2)).kind, 'done');
    while (winner.items.size < HELD_ITEMS_MAX) ledger.mintItem('stone', winner);
    const pass = (nowMs: number): void => auctions.advance(state, nowMs, () => {}, NOWHERE, entryContext(10, nowMs));
    pass(1 + HOUR_MS);
    assert.equal(ledger.item(item)?.lockedIn, 9);
    const [stone] = winner.items;
    if (makesRoom) ledger.burn(stone?.id ?? 0);
    pass(1 + HOUR_MS + 86_400_000);
    assert.deepEqual([ledger.item(item)?.owner, ledger.item(item)?.lockedIn], [makesRoom ? 2 : 1, 0]);
    assert.deepEqual([winner.gold.balance, winner.goldLocked.balance], [makesRoom ? 40 : 50, 0]);
  }
});

test('open lots are in a saved state', () => {
  const group = house();
  const { lot } = open(group, 1, [1]);
  bid(group, 2, lot, 10);
  const other = house();
  other.machine.restore(group.machine.snapshot());
  assert.deepEqual(other.machine.snapshot(), group.machine.snapshot());
});

test('lots are found by kind, fifty at a time, in the order in which they were opened', () => {
  const group = house(60);
  const lots = Array.from({ length: 60 }, (_, i) => open(group, i + 1, [3 * i + 2]).lot);
  const page = (after: number, kind: string | null): readonly number[] =>
    valueOf<readonly Lot[]>(group.query(1, 'auctions.search', { kind, after })).map(({ lot }) => lot);
  assert.deepEqual(page(0, 'compass'), lots.slice(0, 50));
  assert.deepEqual(page(lots[49] ?? 0, 'compass'), lots.slice(50));
  assert.deepEqual(page(0, 'rope'), []);
  assert.deepEqual(page(0, null), lots.slice(0, 50));
});

test('whatever players sell, bid and cancel, no gold and no item is made or lost', () => {
  for (let seed = 1; seed <= 30; seed++) {
    const random = new Random(`auctions ${seed}`);
    const group = house(5);
    let lots: number[] = [];
    for (let step = 0; step < 200; step++) {
      const player = random.integer(1, 5);
      group.timeMs += random.integer(0, HOUR_MS / 10);
      const kind = random.integer(0, 9);
      const lot = random.pick(lots) ?? 0;
      if (kind < 3) {
        const items = [random.integer(1, 15)];
        const answer = group.ask(player, 'auctions.open', { items, gold: random.integer(1, 400), forMs: HOUR_MS });
        if (answer.kind === 'done') lots.push((answer.value as Lot).lot);
      } else if (kind < 9) bid(group, player, lot, random.integer(1, 900));
      else group.ask(player, 'auctions.cancel', { lot });
    }
    lots = [];
    group.timeMs += 2 * HOUR_MS;
    group.ask(1, 'auctions.cancel', { lot: 0 });
    const audit = valueOf<Audit>(group.query(0, 'holdings.audit'));
    assert.deepEqual([audit.goldHeld, audit.goldLocked, audit.itemsHeld, audit.itemsLocked], [5_000, 0, 15, 0]);
  }
});

test("a player's lots are told in the same order after a restart", () => {
  const group = house();
  const [first, second] = [open(group, 1, [1]).lot, open(group, 1, [2]).lot];
  for (const lot of [second, first]) bid(group, 2, lot, 10);
  const lots = (): readonly number[] => valueOf<Lot[]>(group.query(2, 'auctions.mine')).map(({ lot }) => lot);
  assert.deepEqual(lots(), [first, second]);
  group.restart();
  assert.deepEqual(lots(), [first, second]);
});
