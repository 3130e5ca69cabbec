// How the view, the screen and the dashboard's facts show a region's zones.
import assert from 'node:assert/strict';
import test from 'node:test';

import { factsOf as pageFactsOf, standingsOf } from '../../../src/host/page/page-facts.ts';
import { renderScreen } from '../../../src/host/status/screen.ts';
import { viewOf, type WorldView } from '../../../src/host/status/view.ts';
import type { RegionPlan, Topology } from '../../../src/services/topology/topology.ts';
import { factsOf, founded, sampleOf, topology } from '../../support/world-views.ts';

const eu = topology.regions.find(({ name }) => name === 'eu');
assert.ok(eu !== undefined);
const zone = (number: number): RegionPlan => ({ ...eu, number, name: `eu-${number}`, zoneOf: eu.number });

/** The zone eu-106 got a tile, and gave a quarter of it back. */
const zoned: Topology = {
  ...topology,
  revision: 3,
  regions: [...topology.regions, { ...zone(105), isSpare: true }, zone(106)],
  tiles: [
    { region: eu.number, shift: 17, x: 10, y: 20, log: 106, generation: 1 },
    { region: eu.number, shift: 16, x: 20, y: 40, log: eu.number, generation: 2 },
  ],
};
const sample = sampleOf({}, { placement: founded() });

function viewIn(world: Topology): WorldView {
  return viewOf(world, sample, undefined, {
    upMs: 1,
    nodes: factsOf(),
    leaderChanges: 0,
    linkFaults: [],
    crowd: undefined,
  });
}

function screenOf(world: Topology, rows: number): readonly string[] {
  return renderScreen(viewIn(world), [], { columns: 80, rows }).map((line) => line.map(({ text }) => text).join(''));
}

test('status lists zones under their region, with the tiles that they still have, and spare ones last', () => {
  const lines = screenOf(zoned, Infinity);
  const from = lines.findIndex((line) => line.startsWith('eu '));
  const [used, tiles, spare, note, next] = lines.slice(from + 1);
  assert.match(used ?? '', /^ {2}eu-106 /);
  assert.equal(tiles, '    3 cells: 16/21/40, 16/20/41, 16/21/41');
  assert.match(spare ?? '', /^ {2}eu-105 /);
  assert.equal(note, '    spare: a later split uses it again');
  assert.match(next ?? '', /^asia /);
});

test('a live screen shows a few of a hundred zones, and status shows all', () => {
  const many = { ...zoned, regions: [...topology.regions, ...Array.from({ length: 100 }, (_, at) => zone(105 + at))] };
  const rowsOf = (lines: readonly string[]): number =>
    lines.filter((line) => /^ {2}eu-\d+ +no primary/.test(line)).length;
  assert.equal(rowsOf(screenOf(many, Infinity)), 100);
  assert.equal(rowsOf(screenOf(many, 40)), 6);
  assert.ok(screenOf(many, 40).includes('and 94 more zones: see `bluemarble status`'));
});

test("the dashboard's globe gets zones as tiles, and not as regions", () => {
  const { regions, zones } = pageFactsOf(zoned, { all: [], own: [] }, '');
  assert.equal(regions.length, 4);
  assert.deepEqual(
    zones?.map(({ name, tiles }) => `${name} ${tiles.length}`),
    ['eu-105 0', 'eu-106 3'],
  );
});

test("a region's players wait for a zone that nobody serves, unless it's spare", () => {
  const waitingIn = (world: Topology): readonly string[] =>
    standingsOf(world, [{ name: 'position', promise: 'ephemeral', isOwn: false }], sample)
      .filter(({ waiting }) => waiting.length > 0)
      .map(({ region }) => region);
  assert.deepEqual(waitingIn(zoned), ['eu']);
  assert.deepEqual(waitingIn({ ...zoned, regions: zoned.regions.slice(0, -1) }), []);
});

test('the dashboard learns how many cells of a zone it does not draw', () => {
  const tile = { region: eu.number, shift: 16, y: 40, log: 106, generation: 1 };
  const tiles = Array.from({ length: 4_099 }, (_, x) => ({ ...tile, x }));
  const { zones } = pageFactsOf({ ...zoned, tiles }, { all: [], own: [] }, '');
  assert.deepEqual(
    zones?.map(({ omitted }) => omitted),
    [undefined, 3],
  );
});
