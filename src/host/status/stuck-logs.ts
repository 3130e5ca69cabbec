// Finds logs that lost their nodes at a bad moment, and names the command that lets them go on.
//
// `view.ts` shows them as troubles. Such a log waits forever if its nodes don't return.
import { majority } from '../../base/quorum.ts';
import { holdersOf } from '../../services/topology/growth.ts';
import { isNewGroup } from '../../services/topology/sites.ts';
import { nodeName, type Topology } from '../../services/topology/topology.ts';
import type { NodeView, RegionView, TroubleView } from '../../wire/status/world-view.ts';
import type { NodeStatus } from '../../wire/status/status.ts';

const GONE: readonly NodeView['condition'][] = ['down', 'failed', 'away'];

/** Finds new sites whose group has no running member. */
export function emptySites(
  topology: Topology,
  nodes: readonly Pick<NodeView, 'name' | 'condition'>[],
): readonly TroubleView[] {
  const isGone = (name: string): boolean => nodes.some((node) => node.name === name && GONE.includes(node.condition));
  return topology.groups.flatMap((plan) => {
    if (plan.site === undefined || !isNewGroup(topology, plan)) return [];
    const members = holdersOf(plan).map((id) => nodeName(topology, id));
    if (!members.every(isGone)) return [];
    const text =
      `no member runs, so site ${plan.site} can't take over its regions. Start ${members.join(', ')}. If they are ` +
      `gone for good, name three other global nodes in \`bluemarble world site add ${plan.site} NODES --accept-loss\``;
    return [{ node: plan.name, about: 'lost', text, times: 1, lastsMs: 0 }];
  });
}

/** Finds regions that have data, but too many blank copies to elect a primary. */
export function mostlyBlankRegions(
  regions: readonly Pick<RegionView, 'region' | 'isSought' | 'copies' | 'copiesNeeded'>[],
  statuses: ReadonlyMap<string, NodeStatus>,
): readonly TroubleView[] {
  return regions.flatMap(({ region, isSought, copies, copiesNeeded }) => {
    if (!isSought || copiesNeeded !== undefined) return [];
    const isBlank = (name: string): boolean =>
      statuses.get(name)?.copies.some((copy) => copy.region === region && copy.role === 'blank') === true;
    const filled = longestFirst(copies);
    const [best] = filled;
    if (best === undefined || filled.length >= majority(copies.length) || !copies.some(({ name }) => isBlank(name)))
      return [];
    const text =
      `only ${filled.length} of ${copies.length} copies run with data, and a blank copy can't elect a primary. ` +
      promotionAdvice(region, best.name);
    return [{ node: region, about: 'blank copies', text, times: 1, lastsMs: 0 }];
  });
}

/** Finds regions whose change of copies was interrupted by an accepted loss, and that lack copies for an election. */
export function stalledRecounts(
  regions: readonly Pick<RegionView, 'region' | 'copies' | 'copiesNeeded'>[],
): readonly TroubleView[] {
  return regions.flatMap(({ region, copies, copiesNeeded = 0 }) => {
    const filled = longestFirst(copies);
    const [best] = filled;
    if (best === undefined || filled.length >= copiesNeeded) return [];
    const text =
      `only ${filled.length} of ${copies.length} copies run with data. An accepted loss has interrupted their ` +
      `change, so a new primary needs ${copiesNeeded}. ${promotionAdvice(region, best.name)}`;
    return [{ node: region, about: 'missing copies', text, times: 1, lastsMs: 0 }];
  });
}

/** Returns the copies that run with data. */
function longestFirst(copies: RegionView['copies']): RegionView['copies'] {
  return copies.filter(({ last }) => last !== undefined).toSorted((a, b) => (b.last ?? 0) - (a.last ?? 0));
}

function promotionAdvice(region: string, node: string): string {
  return (
    `Bring back another copy with its data. If none is left, run \`bluemarble node promote ${region} ${node}\`. ` +
    'It says what you may lose, and goes on with --accept-loss'
  );
}
