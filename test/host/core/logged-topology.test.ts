// What a machine makes of the topology: its nodes, its folders, its ports, and the status of a large world.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';

import { nodeId } from '../../../src/base/id.ts';
import { PlayersPorts } from '../../../src/host/growth/players-ports.ts';
import { editedOffline, hereAtStart, namedHere, withKeptTopologies } from '../../../src/host/core/logged-topology.ts';
import { renderScreen } from '../../../src/host/status/screen.ts';
import { type NodeFacts, viewOf } from '../../../src/host/status/view.ts';
import { movedBy } from '../../../src/host/core/topology-file.ts';
import { leftInPlace } from '../../../src/host/core/world-folder.ts';
import { type NodePlan, parseTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { smallTopology } from '../../support/small-topology.ts';

const small = smallTopology({ basePort: 7_400, gateways: 0 });
const FOUNDED = parseTopology({
  ...small,
  nodes: small.nodes.map((node, at) => ({ ...node, host: `m${1 + (at % 3)}` })),
});
const ONLY = ['global-1', 'west'];

function gateway(id: number, name: string, host: string): NodePlan {
  return { id: nodeId(id), name, kind: 'region', host, peerPort: 2 * id, httpPort: 2 * id + 1 };
}

/** The first machine has lost `west` and gained `gate`. The name `west` now belongs to the second machine. */
const GROWN: Topology = {
  ...FOUNDED,
  nodes: [...FOUNDED.nodes.filter(({ name }) => name !== 'west'), gateway(7, 'gate', 'm1'), gateway(8, 'west', 'm2')],
  revision: 9,
  highest: { node: 8, log: 102 },
};

test('an old --only starts the nodes that the topology puts on its machine', () => {
  const away = { folder: '', topology: FOUNDED, here: ONLY };
  assert.deepEqual(hereAtStart(away, ONLY, GROWN), ['global-1', 'gate']);
  assert.deepEqual(namedHere({ folder: '', topology: GROWN, here: ['global-1', 'gate'] }, ONLY), ['global-1', 'gate']);
});

test('in a world that has not changed, --only starts no other node of its machine', () => {
  const topology = { ...FOUNDED, revision: 1 };
  assert.deepEqual(hereAtStart(undefined, ['global-1'], topology), ['global-1']);
  assert.deepEqual(namedHere({ folder: '', topology, here: ONLY }, ['global-1']), ['global-1']);
});

test("a start takes the topology that a node has kept, and finds a drained node's folder", (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-mapped-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const name of ONLY) mkdirSync(join(folder, name));
  writeFileSync(join(folder, 'global-1', 'map.json'), JSON.stringify(GROWN));
  writeFileSync(join(folder, 'west', 'map.json'), 'damaged');
  writeFileSync(join(folder, 'west', 'node.json'), JSON.stringify({ node: 4 }));
  const world = withKeptTopologies({ folder, basePort: 7_400, topology: FOUNDED, here: ONLY });
  assert.deepEqual([world.topology.revision, world.here], [9, ['global-1', 'gate']]);
  assert.deepEqual(leftInPlace(world), [{ id: 4, name: 'west' }]);
});

test('only an edit that changes a topology raises its revision', () => {
  assert.equal(editedOffline(GROWN, movedBy(GROWN, 100)).revision, 1_009);
  assert.equal(editedOffline(GROWN, movedBy(GROWN, 0)).revision, 9);
  assert.equal(editedOffline(FOUNDED, movedBy(FOUNDED, 100)).revision, undefined);
});

test('a node keeps its port for players while others come and go', () => {
  const ports = new PlayersPorts();
  const placesOf = (...here: string[]): readonly number[] =>
    here.map((name) => ports.placeOf({ folder: '', basePort: 0, topology: GROWN, here }, name));
  assert.deepEqual(placesOf('east', 'spare', 'global-1'), [0, 1, -1]);
  assert.deepEqual(placesOf('spare', 'gate'), [1, 0]);
});

test('the status of 200 nodes fits a screen, and names what is unfinished', () => {
  const added = Array.from({ length: 194 }, (_, at) => gateway(7 + at, `gate-${at}`, 'm4'));
  const nodes = [...FOUNDED.nodes, ...added.map((node) => ({ ...node, isDraining: node.id === 7 }))];
  const facts = nodes.map(({ name }): NodeFacts => {
    return { name, condition: 'up', pid: 1, selfExits: 0, outsideEnds: 0, cause: undefined };
  });
  const around = { upMs: 0, nodes: facts, leaderChanges: 0, linkFaults: [], crowd: undefined };
  const sample = { atMs: 0, statuses: new Map(), audits: new Map() };
  const view = viewOf({ ...FOUNDED, nodes, revision: 2 }, sample, undefined, around);
  const answering = view.nodes.map((node) => (node.name === 'gate-99' ? node : { ...node, condition: 'up' as const }));
  const lines = renderScreen({ ...view, nodes: answering }, [], { columns: 100, rows: Infinity });
  const text = lines.map((line) => line.map((piece) => piece.text).join('')).join('\n');
  assert.ok(lines.length < 45, text);
  assert.match(text, /^gate-99 +silent/m);
  assert.match(text, /CHANGE +gate-0 is leaving the world/);
});
