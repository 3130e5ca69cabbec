// Draws the walls and water of a world file's maps, or of one Tiled file, as text.
//
// `bluemarble maps` calls it. It reads the files as `up` does, so it shows what servers would enforce.
import { readMapFile } from '../../adapters/node/code/map-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { pickedRows, usualRows } from '../../adapters/tiled/map-walls.ts';
import type { TiledMap } from '../../adapters/tiled/tiled-map.ts';
import type { Blocks } from '../../base/map-blocks.ts';
import { gridOf, isBlank, type Point, TILE_LETTERS, type TileGrid, WALL, WATER } from '../../base/tile-grid.ts';
import { plainText, printResult } from '../lines.ts';
import { orRefuse } from '../refusals.ts';
import { atlasOf } from './map-changes.ts';

export interface DrawOptions {
  /** An absolute path. */
  readonly file: string;
  readonly only: readonly string[] | undefined;
  readonly blocks: Blocks | undefined;
  readonly isJson: boolean;
}

interface Drawing {
  readonly name: string;
  readonly width: number;
  readonly height: number;
  /** These two count tiles. */
  readonly walls: number;
  readonly water: number;
  /** Only the maps of a world file have one. */
  readonly spawn: Point | null;
  /** A blank map has none. */
  readonly rows: readonly string[];
}

/** Returns the exit code. Throws `StartError` for a file that can't be used. */
export async function drawMaps(options: DrawOptions, terminal: Terminal): Promise<number> {
  const maps = /\.tm[jx]$/i.test(options.file) ? [fileDrawing(options)] : await worldDrawings(options);
  printResult(terminal, options.isJson, { maps }, maps.flatMap(linesOf).slice(0, -1));
  if (maps.length > 0) return 0;
  terminal.note(`${options.file} has no maps. List the result of tilemaps() among the parts of a regional feature.\n`);
  return 1;
}

function fileDrawing({ file, only, blocks }: DrawOptions): Drawing {
  if (only !== undefined) throw new StartError('--only picks maps of a world file. Leave it out for a map file.');
  const name = file.split(/[/\\]/).at(-1) ?? file;
  const rowsOf = (map: TiledMap): readonly string[] => {
    if (blocks !== undefined) return pickedRows(map, blocks);
    const { rows, doubt } = usualRows(map);
    if (doubt !== undefined) throw new StartError(`${doubt} Try a choice here with --blocks.`);
    return rows;
  };
  const mapFile = { file: name, folder: file.slice(0, -name.length), found() {} };
  const rows = orRefuse(
    () => readMapFile(mapFile, `drawing ${JSON.stringify(blocks)}`, rowsOf),
    (why) => why,
  );
  return drawingOf(name, gridOf(rows), null);
}

async function worldDrawings({ file, only, blocks }: DrawOptions): Promise<readonly Drawing[]> {
  if (blocks !== undefined)
    throw new StartError('--blocks is for a map file. A world file has blocks in the options of tilemaps().');
  // A single map doesn't wait for the engine to load.
  const { readWorldFile } = await import('./world-file.ts');
  const { features } = await readWorldFile(file, 'name your world file, or a .tmx or .tmj file');
  const blueprints = atlasOf(features)?.blueprints;
  if (blueprints === undefined) return [];
  return (only ?? [...blueprints.keys()]).map((name) => {
    const map = blueprints.get(name);
    if (map !== undefined) return drawingOf(name, map.grid, map.spawn);
    throw new StartError(`${file} has no map "${name}". Its maps are: ${[...blueprints.keys()].join(', ')}.`);
  });
}

function drawingOf(name: string, grid: TileGrid, spawn: Point | null): Drawing {
  const { width, height, tiles } = grid;
  const count = (value: number): number => tiles.reduce((sum, tile) => sum + Number(tile === value), 0);
  const rows = Array.from({ length: isBlank(grid) ? 0 : height }, (_, y) =>
    Array.from(tiles.subarray(y * width, (y + 1) * width), (tile) => TILE_LETTERS[tile]).join(''),
  );
  return { name, width, height, walls: count(WALL), water: count(WATER), spawn, rows };
}

function linesOf({ name, width, height, walls, water, spawn, rows }: Drawing): readonly string[] {
  const [x, y] = spawn === null ? [-1, -1] : [Math.floor(spawn.x), Math.floor(spawn.y)];
  return [
    `${plainText(name)}: ${width} by ${height} tiles, ${walls} of wall, ${water} of water`,
    ...rows.map((row, at) => (at === y ? `${row.slice(0, x)}@${row.slice(x + 1)}` : row)),
    '',
  ];
}
