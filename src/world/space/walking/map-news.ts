// Describes a player's map and speed for their client.
//
// `map-region.ts` sends it to the player's gateway, which adds the place.
import { isBlank } from '../../../base/tile-grid.ts';
import { EDGES_ENDING, type MapNews } from '../../../wire/space/map-calls.ts';
import type { Stay, Terrain } from '../../terrain/terrain.ts';

export function newsOf(stay: Stay, { doorColumns: doors, hasDashes }: Terrain): Omit<MapNews, 'place'> {
  const { map, speed, baseSpeed, glideMs, movement } = stay;
  const { id, name, isInstance, hash, metresPerTile } = map;
  const { width, height } = map.tiles.grid;
  const { origin, unitsPerTile } = map.tiles.plot;
  const traits = {
    ...(map.level === undefined ? isBlank(map.tiles.grid) && { isBlank: true } : { body: map.level.body }),
    ...(map.level !== undefined && movement !== undefined && { movement }),
    ...(hasDashes === true && { hasDashes }),
    ...(baseSpeed !== undefined && { baseSpeed }),
    ...(glideMs !== undefined && { glideMs }),
    ...(map.layers && { hasLayers: true }),
    ...(map.tiles.grid.edges && { edgesHash: hash + EDGES_ENDING }),
  };
  return { id, name, isInstance, hash, width, height, origin, unitsPerTile, metresPerTile, doors, speed, ...traits };
}
