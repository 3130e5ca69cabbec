// What `bluemarble node` takes from its topology file, given what its folder has kept.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';

import { keepLastFile, keepTopology, LAST_FILE } from '../../../src/adapters/node/files/data-folder.ts';
import { nodeId } from '../../../src/base/id.ts';
import { type NodeStart, planNodeStart } from '../../../src/host/node/node-start.ts';
import { movedBy } from '../../../src/host/core/topology-file.ts';
import { asRecorded, withEditsAt, withoutOldValues } from '../../../src/services/topology/file-edits.ts';
import { type NodePlan, parseTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { smallTopology } from '../../support/small-topology.ts';

const FILE = parseTopology(smallTopology({ basePort: 7_400, gateways: 0 }));

function withWest(topology: Topology, more: Partial<NodePlan>): Topology {
  return { ...topology, nodes: topology.nodes.map((node) => (node.name === 'west' ? { ...node, ...more } : node)) };
}

function withTick(topology: Topology, tickMs: number): Topology {
  return { ...topology, regions: topology.regions.map((region) => ({ ...region, tickMs })) };
}

/** Commands and other starts have changed the ports, a gateway's limit and the regions' tick. */
const LATER: Topology = { ...withTick(withWest(movedBy(FILE, 100), { playersMax: 7 }), 50), revision: 5 };

function folderWith(t: TestContext, last: Topology | undefined): string {
  const data = mkdtempSync(join(tmpdir(), 'bm-node-start-'));
  t.after(() => rmSync(data, { recursive: true }));
  keepTopology(data, LATER);
  if (last !== undefined) keepLastFile(data, last);
  return data;
}

function start(data: string, file: Topology, isSupervised = false): NodeStart {
  const planned = planNodeStart(file, { topologyFile: 'my.json', name: 'west', data, isSupervised });
  planned.openLastFile();
  return planned;
}

test('an unchanged file brings back no address, limit or setting, and the node says what to do', (t) => {
  const { topology, notes } = start(folderWith(t, FILE), FILE);
  assert.deepEqual([topology.nodes, topology.regions], [LATER.nodes, LATER.regions]);
  assert.match(notes.join('\n'), /global-1 has another address.* write 127.0.0.1 with the ports 75\d\d and 75\d\d/);
  assert.match(notes.join('\n'), /ignores tickMs of west in my.json. If the file is only old, write 50 there/);
});

test('a node takes only the edited values of an old file, and names them', (t) => {
  const { topology, notes } = start(folderWith(t, FILE), withWest(FILE, { httpPort: 9_000 }));
  assert.deepEqual([topology.nodes, topology.regions], [withWest(LATER, { httpPort: 9_000 }).nodes, LATER.regions]);
  assert.equal(notes[0], 'my.json was edited, so west takes its httpPort of west.');
});

test('a copy of an earlier revision has no edits', (t) => {
  const { topology } = start(folderWith(t, LATER), { ...FILE, revision: 2 });
  assert.deepEqual([topology.nodes, topology.regions], [LATER.nodes, LATER.regions]);
});

test('a folder without a last file keeps its topology, and takes edits from then on', (t) => {
  const data = folderWith(t, undefined);
  const file = { ...FILE, engines: { cache: 'redis://:secret@127.0.0.1:1' } };
  assert.deepEqual(start(data, file).topology.regions, LATER.regions);
  assert.doesNotMatch(readFileSync(join(data, LAST_FILE), 'utf8'), /secret/);
  assert.equal(start(data, withTick(file, 200)).topology.regions[0]?.tickMs, 200);
});

test("a supervisor's file has no edits, and doesn't make the operator's file look edited", (t) => {
  const data = folderWith(t, FILE);
  assert.deepEqual(start(data, { ...withTick(FILE, 200), revision: 4 }, true).topology.regions, LATER.regions);
  assert.deepEqual(start(data, FILE).topology.nodes, LATER.nodes);
});

test("a node follows another node's new address over restarts, until that node records an address", () => {
  const [self, file] = [nodeId(1), withWest(FILE, { host: '127.0.0.2' })];
  const last = asRecorded(self, file, FILE, FILE);
  assert.deepEqual(withoutOldValues(self, file, last, FILE).nodes, file.nodes);
  const moved = withWest(FILE, { host: '127.0.0.3' });
  assert.deepEqual(withoutOldValues(self, file, last, moved).nodes, moved.nodes);
  assert.deepEqual(asRecorded(self, file, last, file).nodes, file.nodes);
});

test("a node drops another node's mistyped address once the file is corrected", (t) => {
  const data = folderWith(t, FILE);
  const logged = { ...FILE, revision: 5 };
  keepTopology(data, logged);
  const run = (file: Topology): Topology => {
    const planned = planNodeStart(file, { topologyFile: 'my.json', name: 'global-1', data, isSupervised: false });
    const { found = file, keep } = planned.openLastFile();
    keep(asRecorded(nodeId(1), file, found, logged));
    return planned.topology;
  };
  const mistyped = withWest(FILE, { host: '127.0.0.99' });
  keepTopology(data, { ...run(mistyped), revision: 6 });
  assert.deepEqual(run(mistyped).nodes, mistyped.nodes);
  assert.deepEqual(run(FILE).nodes, FILE.nodes);
  assert.deepEqual(run(FILE).nodes, FILE.nodes, 'also at the next start');
});

test('a node records an edited setting of a log that a command has given it', () => {
  const self = nodeId(20);
  const now = { ...LATER, regions: LATER.regions.map((region) => ({ ...region, copies: [self] })) };
  assert.equal(withEditsAt(self, withTick(FILE, 200), now).regions[0]?.tickMs, 200);
});
