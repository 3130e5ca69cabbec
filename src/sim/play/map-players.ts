// Lets the simulator's players look around their map, and go to where their next action takes place.
//
// `workload.ts` uses it. They don't walk, but arrive at once, even past walls.
import { isSamePlace } from '../../base/height.ts';
import type { PlayerId } from '../../base/id.ts';
import type { MapPoint } from '../../world/terrain/ground.ts';
import { nearestFirst, standingPoint } from '../../world/test-players/test-sight.ts';
import type { KnownThing } from '../../world/test-players/deed.ts';
import type { VirtualSpace } from '../cluster/virtual-space.ts';

/** Returns the things nearest first. A player who is on no map sees none. */
export function thingsSeenBy(space: VirtualSpace, player: PlayerId): readonly KnownThing[] {
  const stay = space.stays?.of(player);
  if (stay === undefined) return [];
  const { ground } = stay.map;
  const things = space.seenBy(player).flatMap((shown) => {
    const place = space.placeIn(shown);
    return place === undefined ? [] : [{ of: shown.of, key: shown.key, row: shown.row, ...ground.pointOf(place) }];
  });
  return nearestFirst(things, ground.pointOf(stay.place));
}

/** A player stays where they are if their speed is 0, or if no free tile is at the goal or beside it. */
export function goTo({ stays }: VirtualSpace, player: PlayerId, goal: MapPoint): void {
  const stay = stays?.of(player);
  if (stay === undefined || stay.speed === 0) return;
  const { ground } = stay.map;
  const to = standingPoint(goal, ground.pointOf(stay.place), (point) => ground.isFree(ground.placeOf(point)));
  const place = to && ground.landingAt(ground.placeOf(to));
  if (place === undefined || isSamePlace(place, stay.place)) return;
  stays?.walk(player, stay, place);
}
