// Draws the walls and water of a world file's maps, or of one map file, as text.
//
// `bluemarble feature maps` calls it. It reads the files as `up` does, so it shows what servers would enforce.
import { LDTK_FILE } from '../../adapters/ldtk/ldtk-project.ts';
import { readLevelNames } from '../../adapters/node/code/map-files.ts';
import { readObstacles } from '../../adapters/node/code/map-import.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { mustFitSomeMap } from '../../base/blocks-option.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Blocks } from '../../base/map-blocks.ts';
import { edgeStops, withEdges } from '../../base/tile-edges.ts';
import { GROUND, gridOf, isBlank, type Point, TILE_LETTERS, type TileGrid, WALL, WATER } from '../../base/tile-grid.ts';
import { plainText, printResult } from '../core/lines.ts';
import { orRefuse } from '../core/refusals.ts';
import { atlasOf } from '../../world/maps/maps-change.ts';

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
  /** For each row, a sign for the edge at the right of each tile, and for the one below. It's absent without edges. */
  readonly edges?: Readonly<Record<'right' | 'below', readonly string[]>>;
}

/** Returns the exit code. Throws `StartError` for a file that can't be used. */
export async function drawMaps(options: DrawOptions, terminal: Terminal): Promise<number> {
  const maps = /\.(?:tm[jx]|json|ldtk)$/i.test(options.file)
    ? orRefuse(() => fileDrawings(options), withHint)
    : await worldDrawings(options);
  printResult(terminal, options.isJson, { maps }, maps.flatMap(linesOf).slice(0, -1));
  if (maps.length > 0) return 0;
  terminal.note(`${options.file} has no maps. List the result of tilemaps() among the parts of a regional feature.\n`);
  return 1;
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

async function worldDrawings({ file, only, blocks }: DrawOptions): Promise<readonly Drawing[]> {
  if (blocks !== undefined)
    throw new StartError('--blocks is for a map file. A world file has blocks in the options of tilemaps().');
  // A single map doesn't wait for the engine to load.
  const { readWorldFile } = await import('../core/world-file.ts');
  const { features } = await readWorldFile(file, 'name your world file, or a map file');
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
