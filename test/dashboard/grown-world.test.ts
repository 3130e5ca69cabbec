// What the dashboard shows of a world with many nodes, and with zones.
import assert from 'node:assert/strict';
import test from 'node:test';

import { quartersOf, tileAt } from '../../src/base/zone-tiles.ts';
import { nearestGateways } from '../../src/dashboard/gateway-choice.ts';
import { Camera, TILES_ZOOM_MAX } from '../../src/dashboard/globe/camera.ts';
import { loadWords, nodeCounts, nodeRows } from '../../src/dashboard/growth-words.ts';
import { extentOf, shapeOf } from '../../src/dashboard/zone-shapes.ts';
import { type NodeView, viewOf } from '../../src/host/status/view.ts';
import { factsOf, founded, sampleOf, topology } from '../support/world-views.ts';

const around = { upMs: 1, nodes: factsOf(), leaderChanges: 0, linkFaults: [], crowd: undefined };
const small = viewOf(topology, sampleOf({}, { placement: founded() }), undefined, around);

function gateway(at: number): NodeView {
  const last = small.nodes.at(-1);
  assert.ok(last !== undefined);
  const condition = at === 150 ? 'down' : 'up';
  return {
    ...last,
    name: `gate-${at}`,
    playersAt: `ws://gate-${at}`,
    condition,
    isGateway: true,
    isDraining: at === 170,
  };
}

test('of 200 nodes, those that need attention come first, and the search finds any other', () => {
  const view = { ...small, nodes: [...small.nodes, ...Array.from({ length: 191 }, (_, at) => gateway(at))] };
  const listed = (search: string): readonly string[] =>
    nodeRows(view, search).map(({ name, text }) => `${name} ${text}`);
  assert.equal(nodeCounts(view), '5 global, 4 region, 191 gateway');
  assert.deepEqual(listed('').slice(0, 3), ['gate-150 is down', 'gate-170 is draining', 'global-1 global']);
  assert.deepEqual(listed(' Gate-99'), ['gate-99 gateway']);
  assert.deepEqual(listed('leads eu'), ['eu region, leads eu']);
});

test("the page's player avoids draining gateways, and those that are newer than the page", () => {
  const places = [1, 2, 170].map((at) => ({ name: `gate-${at}`, lat: 0, lon: at * 1e7 }));
  const addresses = nearestGateways({ lon: 170e7 }, [1, 2, 3, 170].map(gateway), places);
  assert.deepEqual(addresses, ['ws://gate-2', 'ws://gate-1']);
});

test("a zone's row says its load, its tiles and its stage, or that it's spare", () => {
  const [region] = small.regions;
  assert.ok(region !== undefined);
  const zone = { of: 'eu', isSpare: false, tileCount: 3, tiles: [] };
  assert.equal(
    loadWords({ ...region, zone, load: 0.914, stage: 'slow-ticks' }),
    '91 % of a core, 3 cells, ticks are slower',
  );
  assert.match(loadWords({ ...region, zone: { ...zone, isSpare: true } }), /^spare/);
});

test("a zone's tiles appear once the camera is near, also across the antimeridian", () => {
  const berlin = quartersOf(tileAt({ lat: 525e6, lon: 134e6 }, 16));
  const fiji = [1_799_999_000, -1_799_999_000].map((lon) => tileAt({ lat: -168e6, lon }, 20));
  for (const tiles of [berlin, fiji]) {
    const camera = new Camera();
    camera.fit(800, 600);
    camera.zoomMax = TILES_ZOOM_MAX;
    const extent = extentOf(tiles);
    assert.ok(extent !== undefined && extent.degrees < 1);
    camera.lookAt(extent);
    assert.equal(shapeOf(tiles, camera).path, '');
    camera.frame(extent);
    const { path, nameAt } = shapeOf(tiles, camera);
    assert.equal(path.split('Z').length - 1, tiles.length);
    for (const [, x, y] of path.matchAll(/[ML]([-\d.]+) ([-\d.]+)/g))
      assert.ok(Math.abs(Number(x) - 400) < 400 && Math.abs(Number(y) - 300) < 300, path);
    assert.ok(nameAt !== undefined);
  }
});
