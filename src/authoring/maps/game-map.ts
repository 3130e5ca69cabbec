// Shows a map on its plot to a studio's rules. All values are frozen, because later rules get the same ones.
import type { Place } from '../../wire/calls/calls.ts';
import { OBJECT_IDS } from '../../world/terrain/atlas.ts';
import type { MapPoint } from '../../world/terrain/ground.ts';
import type { LaidMap } from '../../world/maps/laid-map.ts';
import type { GameMap, MapObject } from './maps-api.ts';

const shownMaps = new WeakMap<LaidMap, GameMap>();
const shownObjects = new WeakMap<LaidMap, ReadonlyMap<number, MapObject>>();

export function gameMapOf(laid: LaidMap): GameMap {
  const known = shownMaps.get(laid);
  if (known !== undefined) return known;
  const { id, name, isInstance, spawn, ground, blueprint } = laid;
  const [{ width, height }, cm] = [blueprint.grid, blueprint.level?.known.size];
  const map = Object.freeze({
    id,
    name,
    isInstance,
    spawn,
    ...(cm === undefined ? { width, height } : { width: cm.x / 100, height: cm.y / 100, depth: cm.z / 100 }),
    objects: (type?: string) => [...objectsOf(laid).values()].filter((each) => (type ?? each.type) === each.type),
    pointOf: (place: Place) => ground.pointOf(place),
    placeOf: (point: MapPoint) => ground.placeOf(point),
  });
  shownMaps.set(laid, map);
  return map;
}

/** Returns the objects by their IDs in the world. */
export function objectsOf(laid: LaidMap): ReadonlyMap<number, MapObject> {
  const known = shownObjects.get(laid);
  if (known !== undefined) return known;
  const objects = new Map<number, MapObject>();
  for (const { box: _, ...object } of laid.blueprint.objects) {
    const id = laid.id * OBJECT_IDS + object.id;
    objects.set(id, Object.freeze({ ...object, id, place: Object.freeze(laid.ground.placeOf(object)) }));
  }
  shownObjects.set(laid, objects);
  return objects;
}
