// Says what a player may see in a simulated world whose tests place the players.
//
// `virtual-space.ts` asks. The answers come from the primaries' own logs, as they do in a real space.
import type { Place } from '../../wire/calls/calls.ts';
import { isAmong, NO_GROUPS } from '../../wire/space/audiences.ts';
import { IN_THE_OPEN, type PlayerSight } from '../../world/hooks/player-sight.ts';
import type { ShownRow } from '../../world/hooks/shown-rows.ts';
import type { Cluster } from './cluster.ts';
import { isInRegionOf } from './virtual-zones.ts';

/** Returns a test for rows. A player counts as a row whose place is that player. It throws if `.sight` does. */
export function shownToViewer(
  cluster: Cluster | undefined,
  viewer: number,
  placeOf: (player: number) => Place | undefined,
  isInRealm: (log: number) => boolean,
): (row: Pick<ShownRow, 'place' | 'shownTo'>) => boolean {
  const hasSight = cluster?.world.features.some(({ sight }) => sight !== undefined) === true;
  const sightOf = (player: number) => (hasSight ? sightIn(cluster, player, placeOf(player), isInRealm) : IN_THE_OPEN);
  const groups = sightOf(viewer)?.groups ?? NO_GROUPS;
  return ({ place, shownTo }) => {
    if (typeof place !== 'number') return isAmong(shownTo ?? undefined, viewer, groups);
    const sight = sightOf(place);
    return sight !== undefined && (place === viewer || isAmong(sight.shownTo, viewer, groups));
  };
}

function sightIn(
  cluster: Cluster,
  player: number,
  place: Place | undefined,
  isInRealm: (log: number) => boolean,
): PlayerSight | undefined {
  const { topology } = cluster.world;
  for (const { number } of topology.regions.filter((plan) => isInRealm(plan.number))) {
    const rules = cluster.regions.get(cluster.primaryOf(number) ?? 0)?.spaceRules.get(number);
    if (rules === undefined || place === undefined || !isInRegionOf(topology, number, place)) continue;
    const sight = rules.sight === undefined ? IN_THE_OPEN : rules.sight.of(player, fail);
    if (sight !== undefined) return sight;
  }
  return undefined;
}

function fail(at: string, cause: unknown): never {
  throw new Error(`${at} threw ${String(cause)}`, { cause });
}
