// Finds what a Tiled map seems to block only from some sides: fences between tiles, and one-way tiles.
//
// `map-obstacles.ts` warns of these, unless `blocks` names some. Tiled has no standard for them, so names decide.
import type { EdgeBlocks } from '../../base/map-blocks.ts';
import { runsBetweenTiles } from './covered-tiles.ts';
import { describedTiles } from './map-walls.ts';
import type { TiledMap } from './tiled-map.ts';
import { shown } from './tiled-part.ts';

const FENCE = /colli[sd]|fence|wall/i;
const ONE_WAY = /one.?way|^ledge$|^(?:enter|exit).?from$|colli(?:des?|sion).?(?:up|down|left|right|top|bottom)$/i;

/** Returns a sentence for each finding. All maps that share a tileset get the same sentence about it. */
export function partialBlocks(map: TiledMap, edges: EdgeBlocks | undefined): readonly string[] {
  const objects = map.layers.flatMap(({ objects: all, path }) => all.map((object) => ({ ...object, path })));
  const hasFence = objects.some(
    ({ data, path, shape }) => FENCE.test([data.type, ...path].join()) && runsBetweenTiles(shape, map.size),
  );
  const marked =
    Object.keys(edges?.oneWay ?? {}).length > 0
      ? []
      : [
          ...objects.map(({ data }) => ({ ...data, file: map.file })),
          ...describedTiles(map).map((traits) => ({ ...traits, file: traits.tile?.tileset.place })),
        ];
  const findings = marked.flatMap(({ file, type, properties }) =>
    [type, ...Object.keys(properties)]
      .filter((name) => ONE_WAY.test(name))
      .map((name) => `${file} marks one-way tiles with ${shown(name)}. Servers enforce them only with oneWay`),
  );
  if (hasFence && (edges?.fences[0] ?? edges?.thinWalls[0]) === undefined)
    findings.push(`${map.file} has fences between tiles. Servers enforce them only with fences or thinWalls`);
  return Array.from(new Set(findings), (finding) => `${finding} in the option blocks.`);
}
