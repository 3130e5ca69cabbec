// Checks that a world with shards of the older protocol has no feature that would fail there unnoticed.
//
// It holds for each start, each change of the topology and each publish.
import { keepsDebts } from '../../world/core/debt-collector.ts';
import type { Feature } from '../../world/core/feature.ts';
import { hasOlderShards } from './homes.ts';
import type { Topology } from './topology.ts';

const NO_REFUNDS =
  "purchases needs shards with homes, because a refund can't reach the goods in an older shard. " +
  'Run `bluemarble shard switch` before you add it: see docs/reference/older-shards.md.';

export function olderShardFaults(topology: Topology, features: readonly Feature[]): readonly string[] {
  return hasOlderShards(topology) && features.some(keepsDebts) ? [NO_REFUNDS] : [];
}
