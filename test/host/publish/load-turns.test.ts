import assert from 'node:assert/strict';
import test from 'node:test';
import { forecastLoad, type LoadTurn, nextTurn } from '../../../src/host/publish/load-turns.ts';
import type { NodeCondition, WorldView } from '../../../src/wire/status/world-view.ts';
import { smallTopology } from '../../support/small-topology.ts';

const topology = smallTopology({ basePort: 7_400, gateways: 1 });

function turnWith(loaded: readonly string[], conditions: Record<string, NodeCondition> = {}): LoadTurn | undefined {
  const nodes = topology.nodes.map(({ name, kind }) => ({ name, kind, condition: conditions[name] ?? 'up' }));
  const copies = nodes.map(({ name }) => ({ name, lag: 0, isHealthy: true }));
  const groups = [{ group: 'economy', leader: 'global-1', members: copies.slice(0, 3) }];
  const regions = [{ region: 'west', primary: 'west', copies: copies.slice(3, 6) }];
  const statuses = nodes
    .filter(({ condition }) => condition === 'up')
    .map(({ name }) => [name, { loadedCode: loaded.includes(name) ? ['new'] : [], isLoading: false }] as const);
  return nextTurn({ nodes, groups, regions } as unknown as WorldView, new Map(statuses), 'new');
}

test('one copy of each log and a quarter of the gateways load at a time, and leaders come last', () => {
  const turns: (readonly string[])[] = [];
  for (let turn = turnWith([]); turn !== undefined; turn = turnWith(turns.flat())) turns.push(turn.nodes);
  assert.deepEqual(turns, [['global-2', 'east'], ['global-3', 'spare'], ['gate-1', 'global-1'], ['west']]);
});

test('no turn begins while a node is silent', () => {
  assert.deepEqual(turnWith([], { east: 'silent' })?.nodes, []);
});

test('a node that its log needs for a majority gets no turn, and the missing node is named', () => {
  const turn = turnWith(['west', 'east', 'spare', 'gate-1'], { 'global-3': 'down' });
  assert.deepEqual(turn?.nodes, []);
  assert.match(turn?.awaited ?? '', /economy would stop .* Bring global-3 back/);
});

test('the predicted pause is the whole load wherever nodes take no turns, or a log has no copy to spare', () => {
  assert.equal(forecastLoad(topology, 90).pauseMs, 90);
  assert.equal(forecastLoad(topology, 4_000).pauseMs, 500);
  const regions = topology.regions.map((region) => ({ ...region, copies: region.copies.slice(0, 1) }));
  assert.equal(forecastLoad({ ...topology, regions }, 4_000).pauseMs, 4_000);
});
