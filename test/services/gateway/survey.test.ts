// What a gateway finds where a player points.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, takes, world } from 'bluemarble';
import { cellOf, PARCEL_RESOLUTION } from '../../../src/adapters/earth/land.ts';
import { openSurvey } from '../../../src/services/gateway/survey.ts';
import type { Surveyed } from '../../../src/wire/calls/land-calls.ts';
import type { SaidOf } from '../../../src/wire/columns.ts';
import { placesFor } from '../../../src/wire/calls/parcel-arguments.ts';
import { formOf, nothing } from '../../../src/wire/schema.ts';

const surveyBy = openSurvey({
  cellOf: (place) => cellOf(place, PARCEL_RESOLUTION),
  isLand: ({ lat }) => lat > 0,
});
const survey = (args: unknown): Surveyed => surveyBy(args, nothing) as Surveyed;
const cellAt = (lat: number, lon: number): string => survey({ at: { lat, lon } }).at.cell;

test('a place has one parcel, however it is written: at the poles and across the antimeridian', () => {
  assert.equal(cellAt(900_000_000, 0), cellAt(900_000_000, 1_234_567_890));
  assert.equal(cellAt(-900_000_000, 0), cellAt(-900_000_000, -1_800_000_000));
  assert.equal(cellAt(100_000_000, 1_800_000_000), cellAt(100_000_000, -1_800_000_000));
  assert.equal(new Set([cellAt(0, 0), cellAt(0, 100_000), cellAt(0, -100_000)]).size, 3);
});

test('what a player says about the parcel himself counts for nothing', () => {
  const place = { lat: -10_000_000, lon: 20_000_000 };
  assert.throws(() => survey({ at: { cell: '89754e64993ffff', isLand: true, place } }), /args\.at/);
  const at = { cell: cellAt(place.lat, place.lon), isLand: false, place };
  assert.deepEqual(survey({ at: place, gold: 5 }), { at, gold: 5 });
});

test('what is no place is refused with the field that is wrong', () => {
  for (const args of [undefined, null, 5, 'at', {}, { at: null }])
    assert.throws(() => survey(args), /args\.at must be/);
  assert.throws(() => survey({ at: { lat: 900_000_001, lon: 0 } }), /args\.at\.lat must be/);
});

test('a parcel can have any name, be optional, and stand beside another one', () => {
  const build = takes({ from: t.parcel, to: t.parcel.optional, at: t.int }, () => {});
  const call = world({ roads: feature('linearizable', {}).commands({ build }) })[0]?.commands['build'];
  assert.ok(call?.isSurveyed === true);
  const said = (args: unknown): unknown => call.args.parse(surveyBy(args, call.args), 'args');
  const place = { lat: 5, lon: 5 };
  const parcel = { cell: cellAt(5, 5), isLand: true, place };
  assert.deepEqual(said({ from: place, to: place, at: 1 }), { from: parcel, to: parcel, at: 1 });
  assert.deepEqual(said({ from: place, at: 1 }), { from: parcel, to: null, at: 1 });
  assert.throws(() => said({ from: place, to: parcel, at: 1 }), /args\.to/);
});

test('the gateway finds the parcels inside lists and objects too, and tells an outdated client to update', () => {
  const columns = { legs: t.list(t.object({ to: t.parcel, by: t.parcel.optional }), 2), lots: t.list(t.parcel, 2) };
  const build = takes(columns, () => {});
  const call = world({ roads: feature('linearizable', {}).commands({ build }) })[0]?.commands['build'];
  assert.ok(call?.isSurveyed === true);
  const said = (args: unknown): unknown => call.args.parse(surveyBy(args, call.args), 'args');
  const place = { lat: -5, lon: 5 };
  const parcel = { cell: cellAt(-5, 5), isLand: false, place };
  const honest: SaidOf<typeof columns> = { legs: [{ to: place, by: null }], lots: [place] };
  const found = { legs: [{ to: parcel, by: null }], lots: [parcel] };
  assert.deepEqual(said(honest), found);
  const wrong = { cell: '89754e64993ffff', isLand: true, place };
  assert.throws(() => said({ legs: [{ to: wrong }], lots: [] }), /args\.legs\[0\]\.to is a whole parcel\. Update/);
  for (const lots of [undefined, 5, [null], [{ lat: 1 }], [wrong, wrong, wrong], { 0: wrong, length: 1 }]) {
    assert.throws(() => said({ legs: [], lots }), /args\.lots/);
  }
  assert.doesNotMatch(JSON.stringify(placesFor(formOf(call.args))), /isLand/);
});
