// Which players and histories a drill has for its world files. No test here starts a server.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { DrillPlayers } from '../../src/chaos/drill-players.ts';
import { OWN_BOOK, Recorder } from '../../src/chaos/recorder.ts';
import { Timeline } from '../../src/chaos/timeline.ts';
import { type DrawnWorldFile, readHoldings } from '../../src/host/core/world-file.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { drawnCalls } from '../../src/world/test-players/drawn-calls.ts';
import bare from '../sim/worlds/bare.ts';
import { VirtualClock } from '../support/virtual-clock.ts';
import empty, { nextAction } from './worlds/empty.ts';

const STOCK_ONLY = { file: 'world.ts', features: empty, retired: [], logIns: {}, digest: '', drawDeed: readHoldings };

function recorderOf(t: TestContext): Recorder {
  const folder = mkdtempSync(join(tmpdir(), 'bm-histories-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return new Recorder(folder, 'drill');
}

function drillOf(
  t: TestContext,
  world: DrawnWorldFile,
  ...later: readonly DrawnWorldFile[]
): { readonly hasOwnPlayers: boolean; readonly hasOwnBook: boolean } {
  const recorder = recorderOf(t);
  const topology = withAllFeatures(seedTopology({ world: 'drilled' }), world.features);
  const unused = { folder: '', tapFolder: '', clock: new VirtualClock(), note: () => {} };
  const played = { topology, world, later, recorder, timeline: new Timeline(() => 0) };
  const players = new DrillPlayers({ ...unused, ...played, seed: 1, clients: 2, isFight: false });
  players.leave();
  return { hasOwnPlayers: players.own !== undefined, hasOwnBook: recorder.finish().has(OWN_BOOK) };
}

test('calls of a feature are recorded even if only a published file has it', (t) => {
  const published = { ...STOCK_ONLY, features: bare, drawDeed: drawnCalls(bare) };
  assert.deepEqual(drillOf(t, STOCK_ONLY, published), { hasOwnPlayers: true, hasOwnBook: true });
});

test('a world of stock features gets players for its nextAction, if it has one', (t) => {
  assert.equal(drillOf(t, STOCK_ONLY).hasOwnPlayers, false);
  assert.equal(drillOf(t, { ...STOCK_ONLY, drawDeed: nextAction }).hasOwnPlayers, true);
});

test('a line for a history that is not open ends the drill', (t) => {
  const recorder = recorderOf(t);
  assert.throws(() => recorder.asks('1', { book: OWN_BOOK, f: 'clicks.click' }), /the history own is open/);
  recorder.finish();
});
