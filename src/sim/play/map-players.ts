// Lets the simulator's players look around their map, and go to where their next action takes place.
//
// `workload.ts` uses it. They don't walk, but arrive at once, even past walls.
import type { PlayerId } from '../../base/id.ts';
import type { Point } from '../../base/tile-grid.ts';
import { nearestFirst, standingPoint } from '../../world/test-players/test-sight.ts';
import type { KnownThing } from '../../world/test-players/deed.ts';
import type { VirtualSpace } from '../cluster/virtual-space.ts';

/** Returns the things nearest first. A player who is on no map sees none. */
export function thingsSeenBy(space: VirtualSpace, player: PlayerId): readonly KnownThing[] {
  const stay = space.stays?.of(player);
  if (stay === undefined) return [];
  const { tiles } = stay.map;
  const things = space.seenBy(player).flatMap((shown) => {
    const place = space.placeIn(shown);
    return place === undefined ? [] : [{ of: shown.of, key: shown.key, row: shown.row, ...tiles.pointOf(place) }];
  });
  return nearestFirst(things, tiles.pointOf(stay.place));
}

/** A player stays where they are if their speed is 0, or if no free tile is at the goal or beside it. */
export function goTo({ stays }: VirtualSpace, player: PlayerId, goal: Point): void {
  const stay = stays?.of(player);
  if (stay === undefined || stay.speed === 0) return;
  const { tiles, closed } = stay.map;
  const isFree = (point: Point): boolean => tiles.isFree(tiles.tileAt(tiles.placeOf(point)), closed);
  const to = standingPoint(goal, tiles.pointOf(stay.place), isFree);
  const place = to && tiles.placeOf(to);
  if (place === undefined || (place.lat === stay.place.lat && place.lon === stay.place.lon)) return;
  stays?.walk(player, stay, place);
}
