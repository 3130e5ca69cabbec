// Builds a topology at the limits of nodes, logs, shards and machines, with 200 realms.
import assert from 'node:assert/strict';
import { nodeId } from '../../src/base/id.ts';
import { worldFeatures } from '../../src/presets/registry.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { addRealm } from '../../src/services/changes/added-realm.ts';
import { withZoneSplit } from '../../src/services/changes/zone-edits.ts';
import { highestOf, nextLogNumber, zoneName } from '../../src/services/topology/growth.ts';
import { shardsOf, withFurtherShards } from '../../src/services/topology/homes.ts';
import type { WorldCode } from '../../src/services/topology/log-rules.ts';
import { MACHINES_MAX } from '../../src/services/topology/network.ts';
import { realmsOf } from '../../src/services/topology/realms.ts';
import { withShardAdded } from '../../src/services/topology/shards.ts';
import { storeCopies } from '../../src/services/topology/store-plan.ts';
import { type NodePlan, type RegionPlan, seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import { SHARDS_MAX } from '../../src/wire/economy/journeys.ts';
import { LOGS_MAX, NODES_MAX } from '../../src/wire/topology/topology-calls.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { PLOT_SHIFT } from '../../src/world/terrain/plot-grid.ts';

const ADDED_REALMS = 199;
/** A realm with channels has up to about 64 tiles. */
const TILES_PER_ZONE = 3;
const AUTHORITY_CHARACTERS = 640;
export const DIGEST = '0123456789abcdef';

/** `own` must allow realms. */
export function largestTopology(own: readonly Feature[]): Topology {
  const code = { features: worldFeatures(own), studio: { digest: DIGEST, former: () => undefined } };
  const seed = withAllFeatures(seedTopology({ world: 'largest' }), own);
  const added = Array.from({ length: NODES_MAX - seed.nodes.length }, (_, at) => addedNode(at, seed.nodes.length));
  const sites = Map.groupBy(added, ({ site = '' }) => site);
  let now = seed;
  // Each edit sees only its own site's nodes, which is much faster.
  for (const [name, nodes] of sites) {
    const running = nodes.map((node) => node.name);
    const change = { kind: 'add-realm', name, nodes: running, playersMax: null } as const;
    now = accepted(addRealm.edit({ ...now, nodes: [...seed.nodes, ...nodes] }, change, { running, code }));
  }
  now = accepted(withShardAdded({ ...now, nodes: [...seed.nodes, ...added] }, { count: SHARDS_MAX, code }));
  now = { ...now, realms: realmsOf(now).map((realm) => ({ ...realm, state: 'open' })) };
  // A game with lists in realms allows only one home in each, so the other shards are drained.
  const homes = new Set(realmsOf(now).map(({ shard }) => shard));
  now = withFurtherShards(withZones(now, sites, code), ({ isOpening: _, ...shard }) =>
    homes.has(shard.number) ? shard : { ...shard, drainedPercent: 100 },
  );
  const hosts = [...new Set(added.map(({ host }) => host))];
  const machines = hosts.map((host) => ({ host, authority: host.padEnd(AUTHORITY_CHARACTERS, 'A') }));
  assert.deepEqual([shardsOf(now).length, machines.length], [SHARDS_MAX, MACHINES_MAX]);
  return {
    ...now,
    revision: 2,
    highest: highestOf(now),
    store: storeCopies(seed),
    network: { machines, invitations: [], successions: [], localAddresses: [] },
  };
}

function addedNode(at: number, founders: number): NodePlan {
  const [site, place, port] = [`r${at % ADDED_REALMS}`, Math.floor(at / ADDED_REALMS), Math.floor(at / MACHINES_MAX)];
  const address = { host: `machine-${at % MACHINES_MAX}.invalid`, httpPort: 7_401 + port, peerPort: 7_451 + port };
  const kind = place < 3 ? 'global' : 'region';
  return { id: nodeId(founders + 1 + at), name: `${site}-${place}`, kind, site, ...address };
}

/** Copies one real split into all realms, until the world has all its logs. */
function withZones(now: Topology, sites: ReadonlyMap<string, readonly NodePlan[]>, code: WorldCode): Topology {
  const regions = now.regions.filter(({ site }) => site !== undefined);
  const split = { from: regions[0]?.name ?? '', on: null, around: null, nonce: 1 };
  const running = sites.get('r0')?.map(({ name }) => name) ?? [];
  const { takes: _, ...model } = accepted(withZoneSplit(now, split, { code, running })).regions.at(-1) as RegionPlan;
  let number = highestOf(now).log;
  const zones = Array.from({ length: LOGS_MAX - now.groups.length - now.regions.length }, (_zone, at) => {
    const { name, number: zoneOf, site = '' } = regions[at % regions.length] as RegionPlan;
    const first = 6 + Math.floor(at / regions.length);
    const copies = (sites.get(site) ?? []).slice(first, first + 3).map(({ id }) => id);
    number = nextLogNumber({ ...now, nodes: [], groups: [], regions: [], highest: { node: 0, log: number } });
    return { ...model, number, name: zoneName(name, number), zoneOf, site, copies };
  });
  const tiles = zones.flatMap(({ zoneOf: region, number: log }, at) => {
    const row = { region, log, shift: PLOT_SHIFT, y: Math.floor(at / regions.length), generation: 1 };
    return Array.from({ length: TILES_PER_ZONE }, (_tile, x) => ({ ...row, x }));
  });
  return { ...now, regions: [...now.regions, ...zones], tiles, moves: [] };
}

function accepted(edited: Topology | string): Topology {
  return typeof edited === 'string' ? assert.fail(edited) : edited;
}
