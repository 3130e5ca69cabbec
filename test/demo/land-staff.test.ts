// Land that staff assign: one owner at any time, and both players hear of it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { holdings } from '../../src/system/holdings.ts';
import { land, type ParcelView, PARCELS_OF_A_PLAYER_MAX, TAX_GOLD } from '../../src/demo/land.ts';
import { landStaff } from '../../src/demo/land-staff.ts';
import { DAY_MS, type Parcel } from '../../src/wire/calls/land-calls.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { answersOf } from '../support/asked-copies.ts';
import { type Answer, AskedGroup, reasonOf } from '../support/asked-group.ts';

const group = new AskedGroup([holdings, land, landStaff] as readonly Feature[]);
for (const player of [1, 2]) group.ask(player, 'holdings.open');
const at = (cell: number, isLand = true): Parcel => ({
  cell: cell.toString(16).padStart(15, '0'),
  isLand,
  place: { lat: 0, lon: cell },
});
const assign = (player: number | null, cell = 1, isLand = true): Answer =>
  group.serve('land.assign', { at: at(cell, isLand), player });
const parcelsOf = (player: number): number =>
  (group.query(player, 'land.mine') as { readonly value: readonly ParcelView[] }).value.length;
const told = (): readonly unknown[] => group.notices.map(({ player, push }) => [player, push]);

test('a parcel changes its owner, is freed, and is taxed like any other', () => {
  assert.equal(reasonOf(assign(1)), 'done');
  assert.deepEqual(told(), [[1, 'land.received']]);
  assign(2);
  assert.deepEqual(told(), [
    [1, 'land.lost'],
    [2, 'land.received'],
  ]);
  // Who asks twice changes nothing.
  assign(2);
  assert.deepEqual([told(), parcelsOf(1), parcelsOf(2)], [[], 0, 1]);
  group.restart();
  group.timeMs += DAY_MS;
  // Any entry of that time will do.
  group.apply(new Uint8Array(1));
  assert.equal(
    (group.query(2, 'holdings.mine') as { readonly value: { readonly gold: number } }).value.gold,
    1_000 - TAX_GOLD,
  );
  assign(null);
  assert.deepEqual([told(), parcelsOf(2)], [[[2, 'land.lost']], 0]);
});

test('nobody gets what no player could have claimed', () => {
  assert.deepEqual([reasonOf(assign(1, 5, false)), reasonOf(assign(9, 5))], ['at-sea', 'not-open']);
  for (let cell = 10; cell < 10 + PARCELS_OF_A_PLAYER_MAX; cell++) assign(1, cell);
  assert.equal(reasonOf(assign(1, 5)), 'too-many-parcels');
  for (const [call, answers] of answersOf(landStaff, 'operator')) assert.deepEqual(group.reasons.get(call), answers);
});
