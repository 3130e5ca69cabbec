// Says when two groups of a map both have layers named walls or water, and one of them may be only art.
//
// `map-walls.ts` asks. Each IntGrid of LDtk is such a group, and may paint a room's back wall with a value `Walls`.
import { WALL, WATER } from '../../base/tile-grid.ts';
import { forEachTile } from './tile-layers.ts';
import type { DrawnLayer, TiledMap } from './tiled-map.ts';

/** In Tiled, groups usually sort walls by house or floor. Only such a name suggests art. */
const ART = /back|(?<![a-z])[bf]g(?![a-z])|foreground|deco|parallax|overlay|shadow|(?<![a-z])art(?![a-z])/i;

/** Returns the sentences for that case. `valueOf` gives `WALL` or `WATER` for a layer that blocks by its name. */
export function doubtAboutGroups(
  map: TiledMap,
  valueOf: (layer: DrawnLayer) => number | undefined,
): string | undefined {
  const named = map.layers.filter((layer) => valueOf(layer) !== undefined);
  const groupOf = ({ path }: DrawnLayer): string => (path.length > 1 ? (path[0] ?? '') : '');
  if (new Set(named.map(groupOf)).size < 2) return undefined;
  const painted = named.filter((layer) => isPainted(map, layer));
  const isArt = (layer: DrawnLayer): boolean => ART.test(groupOf(layer));
  const rivalsOf = (layer: DrawnLayer): readonly DrawnLayer[] =>
    (isArt(layer) ? named : painted).filter(
      (other) => valueOf(other) === valueOf(layer) && groupOf(other) !== groupOf(layer),
    );
  const suspect = painted.find((layer) => (isArt(layer) || map.areGroupsApart === true) && rivalsOf(layer).length > 0);
  if (suspect === undefined) return undefined;
  const likely = named.filter((layer) => !isArt(layer));
  const parts = Object.entries({ walls: WALL, water: WATER }).flatMap(([part, value]) => {
    const picks = likely.filter((layer) => valueOf(layer) === value).map(quotedPath);
    return picks.length === 0 ? [] : `${part}: [${picks.join(', ')}]`;
  });
  return (
    `it's unclear whether ${[suspect, ...rivalsOf(suspect)].map(quotedPath).join(' and ')} all block, or one is only art. ` +
    `List all that blocks in the options of tilemaps(), as in blocks: { ${parts.join(', ')} }.`
  );
}

function quotedPath({ path }: DrawnLayer): string {
  return JSON.stringify(path.join('/'));
}

function isPainted(map: TiledMap, { part }: DrawnLayer): boolean {
  let count = 0;
  forEachTile(map.part, part, () => count++);
  return count > 0;
}
