// Says why a change must wait until a world on one node has grown to three.
//
// The command, the supervisor and the node each ask this first. Any other refusal, or the twin test, would send the
// operator on a detour that ends here.
import { GROW_TO_THREE, hasOnlyCopy, onlyCopies } from '../topology/one-copy.ts';
import type { Topology } from '../topology/topology.ts';
import { logsOf } from './unfinished-changes.ts';

const NEEDING_THREE: Readonly<Record<string, string>> = {
  'add-shard': 'further shards',
  'add-site': 'sites',
  'add-realm-nodes': 'realms',
  'add-realm': 'realms',
  'split-zone': 'zones',
  'zones-by-load': 'zones',
};

/** Returns a sentence with the step that helps, or `undefined` if the number of copies is no obstacle. */
export function onlyCopyHindrance(
  now: Topology,
  { kind, isOn }: { readonly kind: string; readonly isOn?: boolean },
): string | undefined {
  const needing = NEEDING_THREE[kind];
  if (needing === undefined || isOn === false || !hasOnlyCopy(now)) return undefined;
  const { groups, regions } = onlyCopies(now);
  const single = logsOf(now).filter(({ name }) => groups.includes(name) || regions.includes(name));
  const isGrowing = single.every(({ wanted }) => wanted !== undefined);
  const step = isGrowing ? 'Wait until `bluemarble status` lists no more changes.' : GROW_TO_THREE;
  return `This world has one copy, and ${needing} need three. ${step}`;
}
