// Land as players meet it, on the ledger that pays for it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { cellOf, PARCEL_RESOLUTION } from '../../src/adapters/earth/land.ts';
import { playerId } from '../../src/base/id.ts';
import type { HoldingsView } from '../../src/wire/calls/calls.ts';
import { CLAIM_GOLD, DAY_MS, type Parcel } from '../../src/wire/calls/land-calls.ts';
import { holdings } from '../../src/system/holdings.ts';
import { land, type ParcelView, TAX_GOLD } from '../../src/demo/land.ts';
import { type Answer, AskedGroup, reasonOf } from '../support/asked-group.ts';

const at = (lat: number, lon: number): Parcel => {
  const place = { lat: Math.round(lat * 1e7), lon: Math.round(lon * 1e7) };
  return { cell: cellOf(place, PARCEL_RESOLUTION), isLand: true, place };
};
const MEADOW = at(47.1, 8.2);

function country(): AskedGroup {
  const group = new AskedGroup([holdings, land]);
  for (const player of [1, 2, 3]) group.ask(player, 'holdings.open');
  return group;
}

const valueOf = <Value>(answer: Answer): Value => {
  assert.equal(answer.kind, 'done', JSON.stringify(answer));
  return (answer as { value: unknown }).value as Value;
};
const goldOf = (group: AskedGroup, player: number): number =>
  valueOf<HoldingsView>(group.query(player, 'holdings.mine')).gold;
const ownerOf = (group: AskedGroup, parcel: Parcel): number =>
  valueOf<ParcelView>(group.query(1, 'land.whose', { at: parcel })).owner;

/** Any entry of that time will do. */
function nextDay(group: AskedGroup): void {
  group.timeMs += DAY_MS;
  group.apply(new Uint8Array(1));
}

test('of two who claim one parcel, the first has it and the second keeps his gold', () => {
  const group = country();
  assert.equal(ownerOf(group, MEADOW), 0);
  assert.equal(valueOf<ParcelView>(group.ask(1, 'land.claim', { at: MEADOW })).owner, 1);
  // A hundred metres away, in the same cell.
  assert.equal(reasonOf(group.ask(2, 'land.claim', { at: at(47.1001, 8.2001) })), 'taken');
  assert.deepEqual([goldOf(group, 1), goldOf(group, 2)], [1_000 - CLAIM_GOLD, 1_000]);
  assert.equal(ownerOf(group, MEADOW), 1);
});

test('a parcel is sold at the price that the buyer has read, and not twice', () => {
  const group = country();
  group.ask(1, 'land.claim', { at: MEADOW });
  group.ask(1, 'land.sell', { at: MEADOW, gold: 300 });
  assert.equal(reasonOf(group.ask(2, 'land.buy', { at: MEADOW, gold: 200 })), 'not-for-sale');
  assert.equal(reasonOf(group.ask(2, 'land.buy', { at: MEADOW, gold: 300 })), 'done');
  assert.deepEqual(
    group.notices.map(({ player, push }) => [player, push]),
    [[1, 'land.sold']],
  );
  assert.equal(reasonOf(group.ask(3, 'land.buy', { at: MEADOW, gold: 300 })), 'not-for-sale');
  assert.deepEqual([goldOf(group, 1), goldOf(group, 2)], [1_200, 700]);
  assert.deepEqual(valueOf<ParcelView[]>(group.query(1, 'land.mine')), []);
});

test('taxes are taken each day, and three days without one free the parcel', () => {
  const group = country();
  for (let i = 0; i < 9; i++) group.ask(1, 'land.claim', { at: at(47.1 + i, 8.2) });
  assert.equal(goldOf(group, 1), 1_000 - 9 * CLAIM_GOLD);
  nextDay(group);
  assert.equal(goldOf(group, 1), 1_000 - 9 * (CLAIM_GOLD + TAX_GOLD));
  // From the fourth day on nothing is left for taxes.
  for (let day = 2; day <= 4; day++) nextDay(group);
  assert.equal(ownerOf(group, MEADOW), 1);
  for (let day = 5; day <= 6; day++) nextDay(group);
  assert.deepEqual(new Set(group.notices.map(({ push }) => push)), new Set(['land.lost']));
  assert.equal(ownerOf(group, MEADOW), 0);
});

test('parcels, prices and taxes outlive a snapshot', () => {
  const group = country();
  group.ask(1, 'land.claim', { at: MEADOW });
  group.ask(1, 'land.sell', { at: MEADOW, gold: 7 });
  group.restart();
  assert.equal(valueOf<ParcelView>(group.query(2, 'land.whose', { at: MEADOW })).gold, 7);
  nextDay(group);
  assert.equal(goldOf(group, 1), 1_000 - CLAIM_GOLD - TAX_GOLD);
  assert.equal(group.query(playerId(1), 'land.mine').kind, 'done');
});

test("a player's parcels are told in the same order after a restart", () => {
  const group = country();
  const [field, hill] = [at(47.2, 8.2), at(47.3, 8.2)];
  group.ask(1, 'land.claim', { at: field });
  group.ask(2, 'land.claim', { at: hill });
  group.ask(1, 'land.give', { at: field, to: 2 });
  const cells = (): readonly string[] => valueOf<ParcelView[]>(group.query(2, 'land.mine')).map(({ cell }) => cell);
  assert.deepEqual(cells(), [field.cell, hill.cell]);
  group.restart();
  assert.deepEqual(cells(), [field.cell, hill.cell]);
});
