// Sorts the logs of a world's view into regions and their zones.
//
// `status` and the dashboard both list a region's zones under it. The view has all regions first, as the topology does.
import type { RegionView } from './world-view.ts';

export interface RegionWithZones {
  readonly region: RegionView;
  /** Spare zones come last. */
  readonly zones: readonly RegionView[];
}

export function regionsWithZones(logs: readonly RegionView[]): readonly RegionWithZones[] {
  const byRegion = Map.groupBy(logs, ({ zone }) => zone?.of);
  const isSpare = ({ zone }: RegionView): number => Number(zone?.isSpare);
  return (byRegion.get(undefined) ?? []).map((region) => ({
    region,
    zones: (byRegion.get(region.region) ?? []).toSorted((a, b) => isSpare(a) - isSpare(b)),
  }));
}

/** Returns up to `max` of these zones, in their order. It prefers those without a primary, and then the busiest. */
export function notableZones(zones: readonly RegionView[], max: number): readonly RegionView[] {
  const isDown = ({ isAnswering, isSought }: RegionView): number => Number(!isAnswering || isSought);
  const chosen = new Set(zones.toSorted((a, b) => isDown(b) - isDown(a) || b.players - a.players).slice(0, max));
  return zones.filter((zone) => chosen.has(zone));
}
