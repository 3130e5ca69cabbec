import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { renderScreen } from '../../../src/host/status/screen.ts';
import { viewOf, type WorldView } from '../../../src/host/status/view.ts';
import type { SpaceStatus } from '../../../src/wire/status/status.ts';
import { problemsOf } from '../../../src/wire/status/troubles.ts';
import { factsOf, sampleOf, topology } from '../../support/world-views.ts';

const HOT = { players: 9_000, load: 0.97, stage: 'newcomers-wait', waiting: 12 } as const;

/** `eu` reports this. With `spare`, the world has one more region node. */
function viewWith(space: Partial<SpaceStatus>, spare?: 'running' | 'down'): WorldView {
  const sample = sampleOf({});
  const eu = sample.statuses.get('eu') ?? assert.fail();
  const statuses = new Map(sample.statuses);
  statuses.set('eu', { ...eu, spaces: [{ region: 'eu', players: 0, ticks: 0, tickMsMax: 0, ...space }] });
  if (spare === 'running') statuses.set('spare', { ...eu, name: 'spare', spaces: [] });
  const added = { ...(topology.nodes.at(-1) ?? assert.fail()), id: nodeId(10), name: 'spare' };
  const grown = spare === undefined ? topology : { ...topology, nodes: [...topology.nodes, added] };
  const around = { upMs: 5_000, leaderChanges: 0, linkFaults: [], crowd: undefined, nodes: factsOf() };
  return viewOf(grown, { ...sample, statuses }, undefined, around);
}

function textOf(view: WorldView): string {
  const lines = renderScreen(view, [], { columns: 400, rows: Infinity });
  return lines.map((line) => line.map(({ text }) => text).join('')).join('\n');
}

function adviceOf({ regions }: WorldView): string {
  return regions.find(({ region }) => region === 'eu')?.advice ?? '';
}

test('status shows the load of each region, and a trouble only for one that is overloaded', () => {
  const calm = viewWith({ load: 0.12, stage: 'normal', waiting: 0 });
  assert.match(textOf(calm), /^LOAD +OF A CORE +eu:12%$/m);
  assert.deepEqual([calm.troubles, adviceOf(calm)], [[], '']);
  assert.doesNotMatch(textOf(viewWith({})), /LOAD/);
  const hot = viewWith(HOT, 'running');
  assert.match(textOf(hot), /eu:97%\/newcomers-wait/);
  assert.match(
    textOf(hot),
    /eu is overloaded: .* newcomers wait \(12 in line\)\. It has 9,000 players.* 97 % of a core/,
  );
  assert.ok(problemsOf(hot).some(({ entry }) => entry === 'A region is overloaded'));
});

test('status suggests the command that helps, or says why none does', () => {
  assert.equal(adviceOf(viewWith(HOT, 'running')), 'Run `bluemarble region zone split eu`');
  for (const spare of ['down', undefined] as const)
    assert.match(
      adviceOf(viewWith(HOT, spare)),
      /`bluemarble node add NAME .*`, then `bluemarble region zone split eu`$/,
    );
  assert.match(adviceOf(viewWith({ ...HOT, isOneTile: true })), /one smallest cell, which can't be split/);
  assert.match(adviceOf(viewWith({ ...HOT, zoneFault: 'raid has no key' })), /can't be zoned: raid has no key/);
  assert.match(adviceOf(viewWith({ ...HOT, players: 3 })), /Look for a slow rule/);
});
