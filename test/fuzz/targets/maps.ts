// Mutates Tiled and LDtk files, the maps that a world keeps of them, and the chunks of layers.
import assert from 'node:assert/strict';
import { levelNames, openLevel } from '../../../src/adapters/ldtk/ldtk-project.ts';
import { parseTiled } from '../../../src/adapters/tiled/linked-files.ts';
import { obstaclesOn } from '../../../src/adapters/tiled/map-obstacles.ts';
import { usualRows } from '../../../src/adapters/tiled/map-walls.ts';
import { objectsOn, openTiledMap } from '../../../src/adapters/tiled/tiled-map.ts';
import { blueprintOf } from '../../../src/authoring/maps/blueprint.ts';
import { mapDataOf } from '../../../src/authoring/maps/map-data.ts';
import { checkedBlocks } from '../../../src/base/blocks-option.ts';
import type { Blocks } from '../../../src/base/map-blocks.ts';
import { drawnAt, GROUND, type MapData, WALL } from '../../../src/base/tile-grid.ts';
import { CHUNK_TILES } from '../../../src/base/tile-layers.ts';
import { readChunkNews } from '../../../src/client/chunk-news.ts';
import { packPlane, visitPlane } from '../../../src/wire/space/chunks.ts';
import { anyOf } from '../../support/odd-values.ts';
import { drawLdtkFiles, PROJECT } from '../ldtk-files.ts';
import { mutatedJson, mutatedText } from '../mutated-text.ts';
import { type Draw, judge, type Verdict } from '../target.ts';
import { drawTiledFiles } from '../tiled-files.ts';

const EVERYTHING = checkedBlocks('*');
const PICKS = checkedBlocks({
  walls: [{ class: 'rock' }, { property: 'collides' }, { hasShape: true }],
  ground: 'low',
});
const EDGES = checkedBlocks({ walls: [], fences: '*', oneWay: { enter: 'collides', down: { class: 'rock' } } });
const USE = { name: 'fuzzed', isStart: false, isInstanced: false, metresPerTile: 1, shift: { x: 0, y: 0 } };

const drawTiled: Draw = (random) => {
  const files = drawTiledFiles(random);
  const name = anyOf(random, ['map', 'map', 'map', 'tileset', 'template']);
  files[name] = mutatedText(files[name] ?? '', random);
  return () => judgeMap(() => imported(files, anyOf(random, [undefined, EVERYTHING, PICKS, EDGES])));
};

const drawLdtk: Draw = (random) => {
  const files = drawLdtkFiles(random);
  const name = anyOf(random, [PROJECT, PROJECT, 'level']);
  files[name] = mutatedText(files[name] ?? '', random);
  return () => judgeMap(() => imported(files, anyOf(random, [undefined, EVERYTHING, PICKS, EDGES])));
};

const drawKept: Draw = (random) => {
  const text = mutatedJson(imported(drawTiledFiles(random), EVERYTHING), random);
  return () => judgeMap(() => JSON.parse(text));
};

const drawChunk: Draw = (random) => {
  const plane = new Uint32Array(CHUNK_TILES).fill(7, random.integer(0, 99), random.integer(0, CHUNK_TILES));
  const planes = [packPlane(plane), packPlane(plane, new Uint32Array(CHUNK_TILES))];
  const text = mutatedJson({ keep: [0, 0, 3, 3], chunks: [{ x: 1, y: 2, planes }] }, random);
  const check = (tile: number, value: number): void => assert.ok(tile < CHUNK_TILES && value === value >>> 0);
  return () =>
    judge(
      () => readChunkNews(JSON.parse(text)),
      ({ chunks }) => chunks.flatMap((chunk) => chunk.planes).forEach((packed) => visitPlane(packed, check)),
    );
};

export const draw: Draw = (random, seed) =>
  anyOf(random, random.chance(4, 5) ? [drawTiled, drawTiled, drawLdtk] : [drawKept, drawChunk])(random, seed);

function imported(files: Readonly<Record<string, string>>, blocks: Blocks | undefined): MapData {
  const read = (file: string) => (Object.hasOwn(files, file) ? parseTiled(files[file] ?? '', file) : undefined);
  const map =
    PROJECT in files ? openLevel(PROJECT, levelNames(PROJECT, read)[0] ?? '', read) : openTiledMap('map', read);
  return {
    kind: 'map',
    file: 'map',
    rows: blocks ? obstaclesOn(map, blocks).rows : usualRows(map).rows,
    objects: objectsOn(map),
  };
}

function judgeMap(read: () => MapData): Verdict {
  return judge(
    () => blueprintOf(mapDataOf(read(), USE.name), USE),
    ({ grid, spawn, objects }) => {
      assert.ok(grid.tiles.length === grid.width * grid.height && grid.tiles.every((tile) => tile <= WALL));
      // A map of open sea is valid, and nobody gets onto it.
      const under = drawnAt(grid, Math.floor(spawn.y) * grid.width + Math.floor(spawn.x));
      assert.ok(under === GROUND || !grid.tiles.includes(GROUND));
      assert.ok(objects.every(({ x, y }) => x >= 0 && x < grid.width && y >= 0 && y < grid.height));
    },
  );
}
