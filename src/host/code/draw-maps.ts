// Draws the walls and water of a world file's maps, or of one map file, as text. For a level, it says what can be reached.
//
// `bluemarble feature maps` calls it. It reads the files as `up` does, so it shows what servers would enforce.
import { LDTK_FILE } from '../../adapters/ldtk/ldtk-project.ts';
import { LEVEL_FILE, levelIn } from '../../adapters/node/code/level-files.ts';
import { readLevelNames } from '../../adapters/node/code/map-files.ts';
import { readObstacles } from '../../adapters/node/code/map-import.ts';
import { writeLevelPage } from '../../adapters/node/files/level-page.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { mustFitSomeMap } from '../../base/blocks-option.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Blocks } from '../../base/map-blocks.ts';
import { edgeStops, withEdges } from '../../base/tile-edges.ts';
import { GROUND, gridOf, isBlank, type Point, TILE_LETTERS, type TileGrid, WALL, WATER } from '../../base/tile-grid.ts';
import type { Blueprint } from '../../world/terrain/atlas.ts';
import { prepareLevel } from '../../world/terrain/known-level.ts';
import { plainText, printResult } from '../core/lines.ts';
import { orRefuse } from '../core/refusals.ts';
import { atlasOf } from '../../world/maps/maps-change.ts';
import { levelLines, reportOn, type SurveyedLevel, viewOf } from './level-reach.ts';

export interface DrawOptions {
  /** An absolute path. */
  readonly file: string;
  readonly only: readonly string[] | undefined;
  readonly blocks: Blocks | undefined;
  readonly isJson: boolean;
  /** The path of a page for the levels. */
  readonly page?: string | undefined;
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
  /** For each row, a sign for the edge at the right of each tile, and for the one below. It's absent without edges. */
  readonly edges?: Readonly<Record<'right' | 'below', readonly string[]>>;
}

/** Returns the exit code. Throws `StartError` for a file that can't be used. */
export async function drawMaps(options: DrawOptions, terminal: Terminal): Promise<number> {
  const { file, page, isJson } = options;
  const found = await mapsIn(options);
  const levels = found.filter((map) => 'solids' in map);
  if (page !== undefined && levels.length === 0)
    throw new StartError(`--page shows levels, and ${file} has none. Leave the option out to draw tiles.`);
  if (page !== undefined) writeLevelPage(page, levels.map(viewOf));
  const maps = found.map((map) => ('solids' in map ? reportOn(map) : map));
  const lines = maps.flatMap((map) => ('kind' in map ? levelLines(map) : linesOf(map)));
  const advice =
    page === undefined ? 'To see the solids and the floor, add --page levels.html.' : `Open ${page} in a browser.`;
  printResult(terminal, isJson, { maps, page }, levels.length === 0 ? lines.slice(0, -1) : [...lines, advice]);
  if (maps.length > 0) return 0;
  terminal.note(`${file} has no maps. List the result of tilemaps() among the parts of a regional feature.\n`);
  return 1;
}

async function mapsIn(options: DrawOptions): Promise<readonly (Drawing | SurveyedLevel)[]> {
  if (LEVEL_FILE.test(options.file)) return [orRefuse(() => fileLevel(options), withHint)];
  if (/\.(?:tm[jx]|json|ldtk)$/i.test(options.file)) return orRefuse(() => fileDrawings(options), withHint);
  return await worldDrawings(options);
}

function fileLevel({ file, only, blocks }: DrawOptions): SurveyedLevel {
  if (only !== undefined || blocks !== undefined)
    throw new StartError('A level file takes neither --only nor --blocks. Leave them out.');
  const { file: name, packed, objects } = levelIn(file);
  const spawn = objects.find(({ type }) => type === 'spawn');
  return {
    ...prepareLevel(packed, ''),
    name,
    objects,
    spawn: spawn && { x: spawn.x, y: spawn.y, z: spawn.z },
  };
}

function worldMapOf({ name, grid, level, objects, spawn }: Blueprint): Drawing | SurveyedLevel {
  if (level === undefined) return drawingOf(name, grid, spawn);
  const marked = objects.map(({ width: _width, height: _height, depth: _depth, ...object }) => ({ z: 0, ...object }));
  return { ...level.known, name, objects: marked, spawn: { z: 0, ...spawn } };
}

function withHint(why: string): string {
  return why.includes('blocks: ') ? `${why} Try a choice here with --blocks.` : why;
}

function fileDrawings({ file, only, blocks }: DrawOptions): readonly Drawing[] {
  const isProject = LDTK_FILE.test(file);
  if (only !== undefined && !isProject)
    throw new StartError('--only picks maps of a world file. Leave it out for a map file.');
  const name = file.split(/[/\\]/).at(-1) ?? file;
  const mapFile = { file: name, folder: file.slice(0, -name.length), found() {} };
  const levels = isProject ? (only ?? readLevelNames(mapFile)) : [undefined];
  const maps = levels.map((level) => ({ level, ...readObstacles({ ...mapFile, level }, blocks) }));
  // A world's other files may have the edges that this one lacks.
  mustFitSomeMap(maps.map(({ misfits: { walls } }) => ({ misfits: walls === undefined ? {} : { walls } })));
  return maps.map(({ level, rows, edges, doubt }) => {
    if (doubt !== undefined) throw new InvalidInputError(doubt);
    return drawingOf(level ?? name, withEdges(gridOf(rows), edges), null);
  });
}

async function worldDrawings({ file, only, blocks }: DrawOptions): Promise<readonly (Drawing | SurveyedLevel)[]> {
  if (blocks !== undefined)
    throw new StartError('--blocks is for a map file. A world file has blocks in the options of tilemaps().');
  // A single map doesn't wait for the engine to load.
  const { readWorldFile } = await import('../core/world-file.ts');
  const { features } = await readWorldFile(file, 'name your world file, or a map file');
  const blueprints = atlasOf(features)?.blueprints;
  if (blueprints === undefined) return [];
  return (only ?? [...blueprints.keys()]).map((name) => {
    const map = blueprints.get(name);
    if (map !== undefined) return worldMapOf(map);
    throw new StartError(`${file} has no map "${name}". Its maps are: ${[...blueprints.keys()].join(', ')}.`);
  });
}

function drawingOf(name: string, grid: TileGrid, spawn: Point | null): Drawing {
  const { width, height, tiles } = grid;
  const count = (value: number): number => tiles.reduce((sum, tile) => sum + Number(tile === value), 0);
  const rows = Array.from({ length: isBlank(grid) ? 0 : height }, (_, y) =>
    Array.from(tiles.subarray(y * width, (y + 1) * width), (tile) => TILE_LETTERS[tile]).join(''),
  );
  const edges = grid.edges && {
    right: edgeSigns(grid, { x: 1, y: 0 }, ' <>:|'),
    below: edgeSigns(grid, { x: 0, y: 1 }, ' ^v-='),
  };
  return { name, width, height, walls: count(WALL), water: count(WATER), spawn, rows, ...(edges && { edges }) };
}

/** The signs stand for an open edge, one that is open only backwards, one only forwards, a fence and a wall. */
function edgeSigns(grid: TileGrid, step: Point, signs: string): readonly string[] {
  const { width, height } = grid;
  const signAt = (tile: number): string => {
    const forth = edgeStops(grid, tile, step.x, step.y);
    const back = edgeStops(grid, tile + step.x + step.y * width, -step.x, -step.y);
    return signs.charAt(forth === WALL ? 4 : Number(forth !== GROUND) + 2 * Number(back !== GROUND));
  };
  return Array.from({ length: height - step.y }, (_, y) =>
    Array.from({ length: width - step.x }, (_unused, x) => signAt(y * width + x)).join(''),
  );
}

/** Spreads the tiles, so that the edges fit between them. */
function withSigns(rows: readonly string[], edges: Drawing['edges']): readonly string[] {
  if (edges === undefined) return rows;
  const lines = rows.flatMap((row, y) => [
    Array.from(row, (tile, x) => tile + (edges.right[y]?.[x] ?? '')).join(''),
    Array.from(edges.below[y] ?? '')
      .join(' ')
      .trimEnd(),
  ]);
  return lines.slice(0, -1);
}

function linesOf({ name, width, height, walls, water, spawn, rows, edges }: Drawing): readonly string[] {
  const [x, y] = spawn === null ? [-1, -1] : [Math.floor(spawn.x), Math.floor(spawn.y)];
  return [
    `${plainText(name)}: ${width} by ${height} tiles, ${walls} of wall, ${water} of water`,
    ...withSigns(
      rows.map((row, at) => (at === y ? `${row.slice(0, x)}@${row.slice(x + 1)}` : row)),
      edges,
    ),
    '',
  ];
}
