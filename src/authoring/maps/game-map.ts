// Shows a map on its plot to a studio's rules. All values are frozen, because later rules get the same ones.
import type { Point } from '../../base/tile-grid.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { OBJECT_IDS } from '../../world/terrain/atlas.ts';
import type { LaidMap } from '../../world/maps/laid-map.ts';
import type { GameMap, MapObject } from './maps-api.ts';

const shownMaps = new WeakMap<LaidMap, GameMap>();
const shownObjects = new WeakMap<LaidMap, ReadonlyMap<number, MapObject>>();

export function gameMapOf(laid: LaidMap): GameMap {
  const known = shownMaps.get(laid);
  if (known !== undefined) return known;
  const { id, name, isInstance, spawn, tiles } = laid;
  const map = Object.freeze({
    id,
    name,
    isInstance,
    spawn,
    width: tiles.grid.width,
    height: tiles.grid.height,
    objects: (type?: string) => [...objectsOf(laid).values()].filter((each) => (type ?? each.type) === each.type),
    pointOf: (place: Place) => tiles.pointOf(place),
    placeOf: (point: Point) => tiles.placeOf(point),
  });
  shownMaps.set(laid, map);
  return map;
}

/** Returns the objects by their IDs in the world. */
export function objectsOf(laid: LaidMap): ReadonlyMap<number, MapObject> {
  const known = shownObjects.get(laid);
  if (known !== undefined) return known;
  const objects = new Map<number, MapObject>();
  for (const object of laid.blueprint.objects) {
    const id = laid.id * OBJECT_IDS + object.id;
    objects.set(id, Object.freeze({ ...object, id, place: Object.freeze(laid.tiles.placeOf(object)) }));
  }
  shownObjects.set(laid, objects);
  return objects;
}
