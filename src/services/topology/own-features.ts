// Places features in the logs of a topology.
//
// The simulator and the host both use it, so a simulated world has the same layout as a real one.
import type { PromiseKind } from '../../wire/calls/feature-calls.ts';
import { SHARDS } from '../../wire/economy/journeys.ts';
import { GOODS_SENDER } from '../../wire/events/mirrors.ts';
import { firstFeatures } from '../../wire/calls/stock-facts.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import type { Feature } from '../../world/core/feature.ts';
import { inOrderOfNeeds } from './feature-faults.ts';
import type { GroupPlan, RegionPlan, Topology } from './topology.ts';

/** A linearizable feature that needs no other goes into this group, which has five members. */
const HOME = 'economy';

/**
 * Adds the features that the topology doesn't name yet. A linearizable feature joins the group of the features that it
 * needs, or else `economy`. A regional feature joins every region, and `withZoneFeatures` passes it on to zones.
 * `validateTopology` says whether the result can run.
 */
export function withOwnFeatures(topology: Topology, features: readonly Feature[]): Topology {
  const { ordered, circular } = inOrderOfNeeds(features);
  const promising = (promise: PromiseKind): readonly Feature[] =>
    [...ordered, ...circular].filter((feature) => feature.promise === promise);
  const regional = promising('regional').map(({ name }) => name);
  const generated = regional.filter((name) => name.startsWith('$'));
  const everywhere = features.filter(({ isEverywhere }) => isEverywhere === true).map(({ name }) => name);
  const grouped = promising('linearizable').filter(({ name }) => !everywhere.includes(name));
  const groups = topology.groups.map((group) =>
    everywhere.reduce(
      (plan, name) => withFirst(plan, name, features),
      withFeatures(withoutOthers(group, features), everywhere),
    ),
  );
  const filled = grouped.reduce<readonly GroupPlan[]>((all, feature) => withFeature(all, feature, features), groups);
  const regions = topology.regions.map((region) => {
    if (region.zoneOf !== undefined) return region;
    const whole = [...everywhere, ...generated].reduceRight(
      (plan, name) => withFirst(plan, name, features),
      withFeatures(region, [...everywhere, ...regional]),
    );
    return withNeedsFirst(whole, features);
  });
  return { ...topology, groups: filled.map((group) => withNeedsFirst(group, features)), regions };
}

/** A publish can make a generated feature need a later one, as `$replies` needs each new regional feature. */
function withNeedsFirst<Plan extends GroupPlan | RegionPlan>(plan: Plan, all: readonly Feature[]): Plan {
  const held = plan.features.map((name) => ({ name, needs: all.find((each) => each.name === name)?.needs ?? [] }));
  const isEarly = held.some(
    ({ name, needs }, at) => name.startsWith('$') && needs.some((need) => plan.features.includes(need, at + 1)),
  );
  if (!isEarly) return plan;
  const { ordered, circular } = inOrderOfNeeds(held);
  return { ...plan, features: [...ordered, ...circular].map(({ name }) => name) };
}

function withFeatures<Plan extends GroupPlan | RegionPlan>(plan: Plan, names: readonly string[]): Plan {
  const further = names.filter((name) => !plan.features.includes(name));
  return further.length === 0 ? plan : { ...plan, features: [...plan.features, ...further] };
}

/** A publish can make an existing feature need a generated one, or one that every log has. That one then moves before it. */
function withFirst<Plan extends GroupPlan | RegionPlan>(plan: Plan, name: string, all: readonly Feature[]): Plan {
  const before = plan.features.slice(0, plan.features.indexOf(name));
  const first = before.findIndex((other) => all.some((each) => each.name === other && each.needs.includes(name)));
  if (first < 0) return plan;
  return { ...plan, features: plan.features.filter((each) => each !== name).toSpliced(first, 0, name) };
}

/** Topologies of the first release don't name the stock features that came later, so a topology may lack them. */
export function mayBeLeftOut(feature: Feature): boolean {
  return !isOwnFeature(feature) && !firstFeatures.includes(feature.name);
}

/** A stock feature leaves its group if a studio's feature with another guarantee replaces it. */
function withoutOthers(group: GroupPlan, own: readonly Feature[]): GroupPlan {
  const isOther = (name: string): boolean =>
    own.some((feature) => feature.name === name && feature.promise !== 'linearizable');
  return group.features.some(isOther) ? { ...group, features: group.features.filter((name) => !isOther(name)) } : group;
}

function withFeature(groups: readonly GroupPlan[], feature: Feature, all: readonly Feature[]): readonly GroupPlan[] {
  // Every shard sends the equipment of its own players to mirrors.
  if (feature.name === GOODS_SENDER)
    return groups.map((group) => (group.features.includes(SHARDS) ? withFeatures(group, [feature.name]) : group));
  if (groups.some(({ features }) => features.includes(feature.name))) return groups;
  // A feature that every group has says nothing about the right group.
  const needs = feature.needs.filter((need) => !all.some(({ name, isEverywhere }) => name === need && isEverywhere));
  const home = groups.find(({ features }) => needs.some((need) => features.includes(need)))?.name ?? HOME;
  return groups.map((group) =>
    group.name === home ? { ...group, features: withInserted(group.features, feature, all) } : group,
  );
}

/** Adds the feature at the end, or before the first feature that needs it. */
function withInserted(names: readonly string[], feature: Feature, all: readonly Feature[]): readonly string[] {
  const first = names.findIndex((name) => all.some((each) => each.name === name && each.needs.includes(feature.name)));
  return names.toSpliced(first < 0 ? names.length : first, 0, feature.name);
}
