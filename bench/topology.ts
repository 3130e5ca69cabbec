// Measures how long one change of the largest topology blocks a shipped node. Every node does this work at every change.
//
// It covers the way from the log's answer to the node's synced file. Only the measured nodes run, on links in memory.
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { keepTopology, keptTopologyIn } from '../src/adapters/node/files/data-folder.ts';
import { plansOf } from '../src/host/node/node-peers.ts';
import { worldFeatures } from '../src/presets/registry.ts';
import { changedParts, withParts } from '../src/services/changes/topology-parts.ts';
import { LiveFeatures } from '../src/services/topology/live-features.ts';
import { StartFile } from '../src/services/topology/start-file.ts';
import { soundTopology, validateTopology } from '../src/services/topology/topology-rules.ts';
import { type NodePlan, parseTopology, type Topology } from '../src/services/topology/topology.ts';
import { DIGEST, largestTopology } from '../test/support/largest-topology.ts';
import { SeedWorld } from '../test/support/seed-world.ts';
import { mustEqual, prove } from './proof.ts';
import { table } from './spread.ts';
import { readWorldFile } from '../src/host/core/world-file.ts';
import type { Feature } from '../src/world/core/feature.ts';

const ADOPT_MS_MAX = 100;
const NODES = {
  'a member of world': 'global-1',
  "a realm's home": 'r7-0',
  'three zones': 'r7-9',
  'a gateway': 'r7-39',
};

export async function benchTopology(rounds: number): Promise<void> {
  const { features: quest } = await readWorldFile(join(import.meta.dirname, '../examples/quest/world.ts'));
  const features = worldFeatures(quest);
  const json = JSON.stringify(largestTopology(quest));
  const topology = soundTopology(JSON.parse(json), features);
  const { nodes, groups, regions, realms = [], tiles = [] } = topology;
  const counts = `${nodes.length} nodes, ${groups.length + regions.length} logs, ${realms.length} realms`;
  console.log(`${counts} and ${tiles.length} tiles take ${(json.length / 1e6).toFixed(1)} MB.`);
  const measured = Object.entries(NODES).map(([role, name]) => ({
    role,
    times: adoptions(json, features, name, rounds),
  }));
  const rows = measured.map(({ role, times }) => ({
    node: role,
    'median ms': median(times).toFixed(0),
    'first ms': (times[0] ?? 0).toFixed(0),
  }));
  process.stdout.write(table(rows, 'processor time of the main thread for one change'));
  const checks = Array.from({ length: rounds }, () => threadMs(() => validateTopology(topology, features)));
  console.log(`The node that makes a change also validates it, in ${median(checks).toFixed(0)} ms.`);
  for (const { role, times } of measured) prove(median(times) < ADOPT_MS_MAX, `${role} takes over ${ADOPT_MS_MAX} ms`);
}

/** Starts one node, and gives it changes that each move a tile and alter a zone and a node. */
function adoptions(json: string, features: readonly Feature[], name: string, rounds: number): readonly number[] {
  const first = parseTopology(JSON.parse(json));
  const { id } = first.nodes.find((node) => node.name === name) as NodePlan;
  // `main.ts` removes all temporary folders.
  const folder = mkdtempSync(join(tmpdir(), 'topology-'));
  const adopted = (later: Topology): void => {
    keepTopology(folder, later);
    plansOf(later);
  };
  const studio = { digest: DIGEST, former: () => undefined, live: new LiveFeatures(features, DIGEST) };
  const world = new SeedWorld({ nodes: [] }, [], studio, () => ({ adopted }));
  world.features = features;
  world.start(id, first);
  const node = world.node(id);
  const file = new StartFile(id, first, node.topology(), { found: first, keep() {} });
  const times = Array.from({ length: rounds }, (_, round) => {
    const now = node.topology();
    const parts = changedParts(changed(now, round + 2), now);
    return threadMs(() => node.adopt(file.withAddresses(withParts(now, parts, (now.revision ?? 0) + 1))));
  });
  mustEqual("a tile's generation on disk", parseTopology(keptTopologyIn(folder)).tiles?.at(-1)?.generation, rounds + 1);
  mustEqual('the number of failures', world.failures.length, 0);
  return times;
}

function changed(now: Topology, value: number): Topology {
  const withLast = <Item>(items: readonly Item[], fields: Partial<Item>): readonly Item[] =>
    items.with(-1, { ...(items.at(-1) as Item), ...fields });
  return {
    ...now,
    nodes: withLast(now.nodes, { playersMax: value }),
    regions: withLast(now.regions, { nonce: value }),
    tiles: withLast(now.tiles ?? [], { generation: value }),
  };
}

function threadMs(work: () => unknown): number {
  const before = process.threadCpuUsage();
  work();
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1_000;
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;
}
