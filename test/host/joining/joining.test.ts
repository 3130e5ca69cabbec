// What a machine goes on with when the others know its world better, and when it must not start.
import assert from 'node:assert/strict';
import test from 'node:test';

import { StartError } from '../../../src/adapters/node/start-error.ts';
import { nodeId } from '../../../src/base/id.ts';
import { withFormerCode, type Joining, knownWorld } from '../../../src/host/joining/joining.ts';
import { hereAtStart } from '../../../src/host/core/logged-topology.ts';
import type { MachineReport } from '../../../src/host/machines/machine-questions.ts';
import type { World } from '../../../src/host/core/world-folder.ts';
import { replaceNode } from '../../../src/services/topology/replacement.ts';
import { parseTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { smallTopology } from '../../support/small-topology.ts';

const founded = parseTopology(smallTopology({ basePort: 7_400, gateways: 0 }));
const world = (topology: Topology): World => ({ folder: '/w', basePort: 7_400, topology });

function heard(topology: Topology, keyMark: string = 'ours'): Joining['heard'] {
  const report: MachineReport = { kind: 'machine', keyMark, nodes: [], topology, stock: { holdings: 3 } };
  return new Map([['10.0.0.2', report]]);
}

const here = { folder: '/w', keyMark: 'ours', found: undefined, given: undefined };

test('a machine that nobody answers goes on with what it has', () => {
  assert.equal(knownWorld({ ...here, given: founded, heard: new Map() }), undefined);
  const found = world(founded);
  assert.equal(knownWorld({ ...here, found, heard: new Map() }), found);
});

test('a new machine takes over what the others know, and the file that it was given may be older', () => {
  const { topology } = replaceNode(founded, nodeId(2));
  const joined = knownWorld({ ...here, given: founded, heard: heard(topology) });
  assert.deepEqual([joined?.topology, joined?.stock], [topology, { holdings: 3 }]);
});

test("only a new machine takes over the others' limit for the history of regions", () => {
  const limited = new Map([...heard(founded)].map(([host, report]) => [host, { ...report, regionHistoryBytes: 5e8 }]));
  assert.equal(knownWorld({ ...here, heard: limited })?.regionHistoryBytes, 5e8);
  assert.equal(knownWorld({ ...here, found: world(founded), heard: limited })?.regionHistoryBytes, undefined);
});

test('a machine that was away goes on with the later topology, and makes room for who was replaced', () => {
  const { topology } = replaceNode(founded, nodeId(2));
  const joined = knownWorld({ ...here, found: world(founded), heard: heard(topology) });
  assert.deepEqual(joined?.topology.retired, [2]);
  assert.deepEqual(joined?.gone, [{ id: 2, name: 'global-2' }]);
});

test('another key and another topology are refused with what to do', () => {
  const refused = (joining: Partial<Joining>, why: RegExp): void => {
    const start = (): unknown => knownWorld({ ...here, found: world(founded), heard: heard(founded), ...joining });
    assert.throws(start, (cause) => cause instanceof StartError && why.test(cause.message));
  };
  refused(
    { heard: heard(founded, 'other') },
    /The world\.key in \/w is not that of 10\.0\.0\.2: .* copy it from there\./,
  );
  const nodes = founded.nodes.map((node) => (node.name === 'west' ? { ...node, httpPort: 80 } : node));
  refused(
    { heard: heard({ ...founded, nodes }) },
    /not that of 10\.0\.0\.2, beginning with nodes\.3\.httpPort: start all/,
  );
});

test('a machine starts without a node whose place was given away', () => {
  const { topology } = replaceNode(founded, nodeId(5), '10.0.0.9');
  assert.deepEqual(hereAtStart(world(founded), ['global-1', 'east'], topology), ['global-1']);
});

test('a machine goes back to its former features as long as another one runs them', () => {
  const stock = { holdings: 3 };
  const [before, after] = [1, 2].map((version) => ({
    file: '/homes.ts',
    versions: { homes: version },
    digest: `of ${version}`,
  }));
  const withHomes = (features: readonly string[]): Topology => {
    return {
      ...founded,
      groups: founded.groups.map((group) => ({ ...group, features: [...group.features, ...features] })),
    };
  };
  const found = { ...world(withHomes(['homes', 'nests'])), own: after, stock };
  const others = [{ topology: withHomes(['homes']), own: before, stock }];
  const back = withFormerCode({ ...found, others }, { own: before, stock });
  assert.deepEqual([back.own, back.topology], [before, withHomes(['homes'])]);
  // All logs have the new rules then, or may have them at any moment.
  assert.equal(withFormerCode(found, { own: before, stock }).own, after);
  const upgraded = { ...found, others: [{ ...found }] };
  assert.equal(withFormerCode(upgraded, { own: before, stock }), upgraded);
  // The same for another release without features of a studio's.
  const newer = { ...world(withHomes(['dungeons'])), stock: { holdings: 3, dungeons: 1 } };
  assert.deepEqual(
    withFormerCode({ ...newer, others: [{ topology: founded, stock }] }, { own: undefined, stock }).topology,
    founded,
  );
});
