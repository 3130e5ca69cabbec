// What `zone split` and `zone merge` write into the topology, and when they refuse.
import assert from 'node:assert/strict';
import test from 'node:test';

import { nodeId } from '../../../src/base/id.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { type RegionPlan, seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import {
  withChosenTiles,
  withOwners,
  withZoneMerged,
  withZoneSplit,
} from '../../../src/services/changes/zone-edits.ts';

const seed = seedTopology({ world: 'seed' });

/** The site `paris` has three free nodes. */
function worldWith(changes: Partial<RegionPlan>): Topology {
  const free = [20, 21, 22].map((id) => {
    return {
      id: nodeId(id),
      name: `n${id}`,
      kind: 'region',
      host: 'h',
      peerPort: id,
      httpPort: 2 * id,
      site: 'paris',
    } as const;
  });
  const regions = seed.regions.map((plan) => (plan.name === 'eu' ? { ...plan, ...changes } : plan));
  return { ...seed, nodes: [...seed.nodes, ...free], regions };
}

function split(now: Topology, nonce: number): Topology | string {
  const facts = { code: { features: stockFeatures }, running: now.nodes.map(({ name }) => name) };
  return withZoneSplit(now, { from: 'eu', on: null, around: null, nonce }, facts);
}

function mapOf(result: Topology | string): Topology {
  return typeof result === 'string' ? assert.fail(result) : result;
}

test("a zone stays in its region's site, and a region on its way to a site isn't split", () => {
  const zone = mapOf(split(worldWith({ site: 'paris' }), 1)).regions.at(-1);
  assert.deepEqual([zone?.site, zone?.copies], ['paris', [20, 21, 22]]);
  assert.match(split(worldWith({ wantedSite: 'paris' }), 1) as string, /eu is being handed to site paris/);
});

test('a second merge is refused until the first is finished', () => {
  const twice = [105, 106].reduce((now, log) => {
    const tile = { shift: 16, x: log, y: 0 };
    const chosen = withChosenTiles(mapOf(split(now, log)), log, [tile]);
    return withOwners(chosen, chosen.regions.at(-1)?.zoneOf ?? 0, [{ ...tile, log, generation: 1 }]);
  }, worldWith({}));
  assert.match(
    withZoneMerged(mapOf(withZoneMerged(twice, 'eu-105')), 'eu-106') as string,
    /merge of eu-105 isn't finished/,
  );
});
