// A studio's own features beside the stock ones: which may stand there, and in which logs they live.
//
// The simulator and the host place them with it, so that what was simulated is what runs.
import { InvalidInputError } from '../../base/errors.ts';
import type { PromiseKind } from '../../wire/feature-calls.ts';
import { firstFeatures } from '../../wire/stock-facts.ts';
import { worldFeatures } from '../../presets/catalogue.ts';
import { isOwnFeature } from '../../world/stock-mark.ts';
import type { Feature } from '../../world/feature.ts';
import { featureFaults, inOrderOfNeeds } from './feature-faults.ts';
import type { GroupPlan, RegionPlan, Topology } from './topology.ts';

/** The group that takes what is `linearizable` and needs nothing: the one of five. */
const HOME = 'economy';

/** Throws `InvalidInputError` with all that keeps them from standing beside the stock ones in any world. */
export function refuseUnsound(given: readonly unknown[]): asserts given is readonly Feature[] {
  const faults = featureFaults(given);
  if (faults.length > 0) throw new InvalidInputError(faults.join('; '));
}

/**
 * The topology with these features: what is `linearizable` in the group of those that it needs, else in
 * `economy`, what is `regional` in every region, what is everywhere in each log, unless the topology names it itself. `validateTopology`
 * tells whether that can be run.
 */
export function withOwnFeatures(topology: Topology, features: readonly Feature[]): Topology {
  const { ordered, circular } = inOrderOfNeeds(features);
  const promising = (promise: PromiseKind): readonly Feature[] =>
    [...ordered, ...circular].filter((feature) => feature.promise === promise);
  const regional = promising('regional').map(({ name }) => name);
  const everywhere = features.filter(({ isEverywhere }) => isEverywhere === true).map(({ name }) => name);
  const grouped = promising('linearizable').filter(({ name }) => !everywhere.includes(name));
  const groups = topology.groups.map((group) => withFeatures(withoutOthers(group, features), everywhere));
  return {
    ...topology,
    groups: grouped.reduce<readonly GroupPlan[]>(
      (all, { name, needs }) =>
        withFeature(
          all,
          name,
          needs.filter((need) => !everywhere.includes(need)),
        ),
      groups,
    ),
    regions: topology.regions.map((region) => withFeatures(region, [...everywhere, ...regional])),
  };
}

function withFeatures<Plan extends GroupPlan | RegionPlan>(plan: Plan, names: readonly string[]): Plan {
  const further = names.filter((name) => !plan.features.includes(name));
  return further.length === 0 ? plan : { ...plan, features: [...plan.features, ...further] };
}

/** The same for a whole new world, which has the stock features too that came after the first release. */
export function withAllFeatures(topology: Topology, own: readonly Feature[]): Topology {
  return withOwnFeatures(topology, [...worldFeatures(own).filter(isLater), ...own]);
}

/** Topologies of the first release do not name them: a world may do without. */
export function isLater(feature: Feature): boolean {
  return !isOwnFeature(feature) && !firstFeatures.includes(feature.name);
}

/** A stock feature that makes way for one of another promise leaves its group. */
function withoutOthers(group: GroupPlan, own: readonly Feature[]): GroupPlan {
  const isOther = (name: string): boolean =>
    own.some((feature) => feature.name === name && feature.promise !== 'linearizable');
  return group.features.some(isOther) ? { ...group, features: group.features.filter((name) => !isOther(name)) } : group;
}

/** `needs`: without those that every group has. */
function withFeature(groups: readonly GroupPlan[], name: string, needs: readonly string[]): readonly GroupPlan[] {
  if (groups.some(({ features }) => features.includes(name))) return groups;
  const needed = groups.find(({ features }) => needs.some((need) => features.includes(need)));
  const home = needed?.name ?? HOME;
  return groups.map((group) => (group.name === home ? { ...group, features: [...group.features, name] } : group));
}
