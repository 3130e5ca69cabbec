// Refuses a publish that the logs of a region with zones would refuse, before any log has the new code.
//
// `publish.ts` and `publishing.ts` ask it. A trial reads only this machine's copies, and a split may begin after it.
// So this goes by the topology and the code alone. Only the trial and the logs know whether a table has rows.
import { worldFeatures } from '../../presets/registry.ts';
import { isOfRules } from '../../services/core/open-rules.ts';
import { isZone, zonesOf } from '../../services/topology/growth.ts';
import type { RegionPlan, Topology } from '../../services/topology/topology.ts';
import type { Feature } from '../../world/core/feature.ts';
import { strandings, zoningFaults } from '../../world/zones/zoned-rule-changes.ts';
import type { WorldView } from '../status/view.ts';

/** A studio's features, and the logs that have them. */
export interface HeldCode {
  readonly topology: Topology;
  readonly features: readonly Feature[];
}

/** Returns why the world can't change from `former` to `next`, or `undefined`. */
export function zonedChangeFault(
  former: HeldCode,
  next: HeldCode,
  view: Pick<WorldView, 'troubles'>,
): string | undefined {
  for (const region of next.topology.regions) {
    const zones = zonesOf(former.topology, region.number);
    if (isZone(region) || (zones.length === 0 && former.topology.zonesByLoad !== true)) continue;
    const [before, after] = [featuresIn(former, region), featuresIn(next, region)];
    // During an unfinished change, the logs don't run the former code. Publishing the file before it is the way back.
    const isDivided = !view.troubles.some(isOfRules) && zones.some(({ isSpare }) => isSpare !== true);
    const faults = [...zoningFaults(after), ...(isDivided ? strandings(before, after, before, () => true) : [])];
    if (faults.length > 0)
      return `${region.name} has zones${zones.length === 0 ? ' by load' : ''}, and ${faults.join('. ')}`;
  }
  return undefined;
}

/** Returns whether zones take the change only while some tables are empty. A first row must then reach no log that took it. */
export function needsEmptyTables(
  { regions, zonesByLoad = false }: Topology,
  former: readonly Feature[],
  next: readonly Feature[],
): boolean {
  const regional = (own: readonly Feature[]) => worldFeatures(own).filter(({ promise }) => promise === 'regional');
  const before = regional(former);
  return (zonesByLoad || regions.some(isZone)) && strandings(before, regional(next), before, () => false).length > 0;
}

function featuresIn({ topology, features }: HeldCode, { number }: RegionPlan): readonly Feature[] {
  const all = worldFeatures(features);
  const names = topology.regions.find((plan) => plan.number === number)?.features ?? [];
  return names.flatMap((name) => all.find((feature) => feature.name === name) ?? []);
}
