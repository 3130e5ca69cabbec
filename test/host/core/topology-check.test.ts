// What the manual shows of topology files is one that can be run.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { topologyFaults } from '../../../src/host/core/topology-file.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';

const PAGE = new URL('../../../docs/reference/configuration.md', import.meta.url);

test('the small world of the manual can be run, and with one copy less it is refused', () => {
  const [, small = ''] = /```json\n(\/\/ small\.json\n[^]*?)```/.exec(readFileSync(PAGE, 'utf8')) ?? [];
  assert.deepEqual(faultsOf(small), []);
  assert.match(faultsOf(small.replace('"copies": [4, 5, 6]', '"copies": [4, 5]')).join(), /earth/);
});

test('hosts that no machine can be reached by are refused, each with its node, and so are unfilled templates', () => {
  const at = (...hosts: string[]): Topology => {
    const topology = seedTopology({ world: 'small' });
    return { ...topology, nodes: topology.nodes.map((node, place) => ({ ...node, host: hosts[place] ?? node.host })) };
  };
  assert.deepEqual(faultsOf(JSON.stringify(at('10.0.0.8', 'fd00::8', 'eu.example.org', '::1'))), []);
  const faults = faultsOf(JSON.stringify(at('http://10.0.0.8', '10.0.0.8/24', '0.0.0.0', '${HOST}')));
  assert.deepEqual(
    faults.map((fault) => fault.slice(0, 'Node global-1'.length)),
    ['Node global-1', 'Node global-2', 'Node global-3', 'Node global-4'],
  );
  assert.match(
    faults[2] ?? '',
    /^Node global-3 has the host "0\.0\.0\.0", which means every address of a machine: write the IP/,
  );
  const engines = { cache: 'redis://:se${cr}et@${REDIS}:6379' };
  assert.deepEqual(faultsOf(JSON.stringify({ ...at(), engines })), [
    'The address of cache in "engines" has a template that nobody filled in: write the address itself.',
  ]);
});

function faultsOf(text: string): readonly string[] {
  const folder = mkdtempSync(join(tmpdir(), 'topology-'));
  try {
    writeFileSync(join(folder, 'small.json'), text);
    return topologyFaults(join(folder, 'small.json'), []);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
