// Finds what a Tiled map seems to block only from some sides: fences between tiles, and one-way tiles.
//
// A world blocks only whole tiles, so `map-files.ts` warns of these. Tiled has no standard for them, so names decide.
import { runsBetweenTiles } from './covered-tiles.ts';
import { describedTiles } from './map-walls.ts';
import type { TiledMap } from './tiled-map.ts';
import { shown } from './tiled-part.ts';

const FENCE = /colli[sd]|fence|wall/i;
const ONE_WAY = /one.?way|^ledge$|^(?:enter|exit).?from$|colli(?:des?|sion).?(?:up|down|left|right|top|bottom)$/i;

/** Returns a sentence for each finding. All maps that share a tileset get the same sentence about it. */
export function partialBlocks(map: TiledMap): readonly string[] {
  const objects = map.layers.flatMap(({ objects: all, path }) => all.map((object) => ({ ...object, path })));
  const hasFence = objects.some(
    ({ data, path, shape }) => FENCE.test([data.type, ...path].join()) && runsBetweenTiles(shape, map.size),
  );
  const marked = [
    ...objects.map(({ data }) => ({ ...data, file: map.file })),
    ...describedTiles(map).map((traits) => ({ ...traits, file: traits.tile?.tileset.place })),
  ];
  const findings = marked.flatMap(({ file, type, properties }) =>
    [type, ...Object.keys(properties)]
      .filter((name) => ONE_WAY.test(name))
      .map((name) => `${file} marks one-way tiles with ${shown(name)}`),
  );
  if (hasFence) findings.push(`${map.file} has fences between tiles`);
  return Array.from(
    new Set(findings),
    (finding) => `${finding}. Servers block only whole tiles, so they don't enforce these.`,
  );
}
