// `tilemaps()`: checks a world's maps and their options, and returns the part by which regional features use them.
import { type BlocksOption, checkedBlocks, mustFitSomeMap, withBlocks } from '../../base/blocks-option.ts';
import { UNITS_PER_METRE } from '../../base/earth.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { type Body, LEVEL_CM_MAX, type LevelData } from '../../base/levels/level.ts';
import type { Blocks, ReadReport } from '../../base/map-blocks.ts';
import type { MapEdge } from '../../base/tile-edges.ts';
import { type MapData, type Point, SIDE_TILES_MAX } from '../../base/tile-grid.ts';
import type { Mapped } from '../../wire/calls/offer.ts';
import { type Atlas, type Blueprint, MAPS_MAX, PLAYER_SPEED_MAX } from '../../world/terrain/atlas.ts';
import type { MapPoint } from '../../world/terrain/ground.ts';
import { LARGE_MAPS_MAX, MAP_METRES_MAX } from '../../world/terrain/plot-grid.ts';
import type { Plots } from '../../world/maps/plots.ts';
import { PLOTS } from '../../world/terrain/terrain.ts';
import type { Capability } from '../core/capability.ts';
import type { Call } from '../core/entry.ts';
import { blankBlueprintOf, type BlankMap, isBlankMap } from './blank-map.ts';
import { blueprintOf, type MapUse } from './blueprint.ts';
import { checkedBody } from './body-option.ts';
import { checkedChannels } from './channels-option.ts';
import { isLevel, levelBlueprintOf } from './level-blueprint.ts';
import { checkedEdges, mapDataOf, type PlainGrid, type TiledJson } from './map-data.ts';
import type { LevelMaps, LevelNames } from './levels-api.ts';
import type { Maps } from './maps-api.ts';
import { mapsApi, readMaps } from './rule-maps.ts';
import { checkedTogether } from './together-option.ts';

const OPTIONS = [
  'start',
  'instanced',
  'channels',
  'realms',
  'metresPerTile',
  'speed',
  'dashes',
  'formerly',
  'removed',
  'together',
  'shifted',
  'acceptedEdits',
  'blocks',
  'edges',
  'spawns',
  'body',
];
const NAME_BYTES_MAX = 64;
const TILE_METRES_MIN = 0.25;
const TILE_METRES_MAX = 100;

/** The options of `tilemaps`. */
export interface TilemapsOptions<Name extends string = string, Instanced extends string = string> {
  /** The map on which new players appear, at its `spawn` object. */
  readonly start: Name;
  /** The maps that exist only as instances, which `maps.open` makes. Each needs a `spawn` object. */
  readonly instanced?: readonly Instanced[];
  /** Spreads a map's players over copies of this size, as in `{ town: 25 }`. */
  readonly channels?: { readonly [Each in Name]?: number };
  /** Lets the world have several realms, each with its own copy of these maps. */
  readonly realms?: boolean;
  /** Lists maps that stay in one zone, as in `[['inn', 'cellar']]`, so one rule may use them all. */
  readonly together?: readonly (readonly Name[])[];
  /** Says what blocks in map files, as in `'Collision'` or `{ property: 'collides' }`. By default, layers' names do. */
  readonly blocks?: BlocksOption;
  /** Adds thin walls, fences and one-way edges, by map. */
  readonly edges?: { readonly [Each in Name]?: readonly MapEdge[] };
  /** The point at which players appear, by map. With this option, `spawn` objects mean something only to your rules. */
  readonly spawns?: { readonly [Each in Name]?: MapPoint };
  /** The measures of a player on levels, as your game's physics has them. */
  readonly body?: Partial<Body>;
  /** The side of a tile, from 0.25 to 100 metres. The default is 1. */
  readonly metresPerTile?: number;
  /** The players' top speed, up to 15 metres per second. The default is 5. */
  readonly speed?: number;
  /** Gives rules `maps.allowDash`, and checks speed so strictly that a faked dash fails. */
  readonly dashes?: boolean;
  /** The former names of renamed maps, as in `{ woods: 'forest' }`. Such a map keeps its rows and its players. */
  readonly formerly?: { readonly [Each in Name]?: string };
  /** The maps that the world may delete, with their things. It refuses a file that lacks any other of its maps. */
  readonly removed?: readonly string[];
  /**
   * How many tiles each map's drawing has moved right and down since its first version. After you add four columns at
   * the left, write `{ town: { x: 4, y: 0 } }`, and keep it. Players and rows then keep their spots.
   */
  readonly shifted?: { readonly [Each in Name]?: Point };
  /** The refused edits that the world may take as they are. Each refusal prints the name of its edit. */
  readonly acceptedEdits?: readonly string[];
}

/** The part that `tilemaps` returns. */
export interface Tilemaps<Name extends string = string, Instanced extends string = string> extends Capability<
  Maps<Name, Instanced>,
  'regional'
> {
  /** Describes the maps to BlueMarble. Your rules don't use it. */
  readonly '~atlas': Atlas;
}

/** The part that `tilemaps` returns if some of its maps are levels. `Level` has their names. */
export interface TilemapsWithLevels<Name extends string = string, Instanced extends string = string, Level = Name>
  extends Capability<LevelMaps<Name, Instanced, Level>, 'regional'>, Mapped<Name extends Level ? 'level' : 'tiles'> {
  /** Describes the maps to BlueMarble. Your rules don't use it. */
  readonly '~atlas': Atlas;
}

type TileSource = MapData | TiledJson | PlainGrid | BlankMap;

/**
 * Makes a world take place on maps instead of the Earth. Pass levels, map files or plain grids by name. Call it once,
 * and list the result among the parts of each regional feature that uses maps.
 */
export function tilemaps<Name extends string, Given, const Instanced extends NoInfer<Name> = never>(
  maps: Given &
    Readonly<Record<Name, TileSource | LevelData>> &
    ([LevelNames<Given>] extends [never] ? never : unknown),
  options: TilemapsOptions<NoInfer<Name>, Instanced>,
): TilemapsWithLevels<Name, Instanced, LevelNames<Given>>;
/**
 * Makes a world take place on maps instead of the Earth. Pass map files or plain grids by name. Call it once, and list
 * the result among the parts of each regional feature that uses maps.
 */
export function tilemaps<Name extends string, const Instanced extends NoInfer<Name> = never>(
  maps: Readonly<Record<Name, TileSource>>,
  options: TilemapsOptions<NoInfer<Name>, Instanced>,
): Tilemaps<Name, Instanced>;
export function tilemaps(
  maps: Readonly<Record<string, unknown>>,
  options: TilemapsOptions,
): Tilemaps | TilemapsWithLevels {
  const names = Object.keys(Object(maps) as object).sort();
  const { start, instanced, metresPerTile, speed, formerly, removed, shifted, acceptedEdits } = checkedOptions(
    names,
    options,
  );
  const levels = names.filter((name) => isLevel(maps[name]));
  const body = checkedBody(options.body, levels.length > 0);
  mustFitLevels(names, levels, options);
  const shifts = checkedShifts(names, shifted, metresPerTile);
  const renamed = checkedRenames(names, formerly, removed);
  const [blocks, spawns] = [checkedBlocks(options.blocks), checkedSpawns(names, levels, options.spawns)];
  const unitsPerTile = Math.round(metresPerTile * UNITS_PER_METRE);
  const edges = edgesByMap(names, options.edges);
  const reports: ReadReport[] = [];
  const blueprints = names.map((name) => {
    const shift = shifts.get(name) ?? { x: 0, y: 0 };
    const use = { name, isStart: name === start, isInstanced: instanced.includes(name), metresPerTile, shift, spawns };
    return [name, prepared(maps[name], use, { blocks, reports, body, edges: edges.get(name) })] as const;
  });
  mustFitSomeMap(reports);
  mustStayApart([...new Map(blueprints).values()], metresPerTile);
  const together = checkedTogether(names, instanced, options.together);
  return {
    kind: 'capability',
    of: PLOTS,
    guarantee: 'regional',
    '~atlas': {
      blueprints: new Map(blueprints),
      start,
      metresPerTile,
      unitsPerTile,
      speed,
      renamed,
      removed,
      acceptedEdits,
      together,
      channels: checkedChannels({ blueprints: new Map(blueprints), together }, options.channels),
      ...(options.dashes === true && { hasDashes: true }),
      ...(checkedRealms(options.realms) && { hasRealms: true }),
      doubt: reports.find(({ doubt }) => doubt !== undefined)?.doubt,
    },
    open: (state: unknown, call: unknown) => mapsApi(state as Plots, call as Call),
    look: (state: unknown) => readMaps(state as Plots),
  };
}

function checkedRealms(given: unknown = false): boolean {
  if (typeof given !== 'boolean') refuse('takes realms: true. Name the realms in `bluemarble realm add` or simulate()');
  return given;
}

function prepared(
  given: unknown,
  use: MapUse,
  o: {
    readonly blocks: Blocks | undefined;
    readonly edges: unknown;
    readonly reports: ReadReport[];
    readonly body: Body;
  },
): Blueprint {
  if (isLevel(given)) return levelBlueprintOf(given, use, o.body);
  if (isBlankMap(given)) {
    if (o.edges !== undefined) refuse(`got edges for "${use.name}", which has no drawing: give that map rows`);
    return blankBlueprintOf(given, use);
  }
  const { map, edges } = withBlocks(given, o.blocks, o.reports);
  const data = mapDataOf(map, use.name);
  return blueprintOf(data, use, [...edges, ...checkedEdges(o.edges, data)]);
}

/** Refuses the options that only tiles have. */
function mustFitLevels(names: readonly string[], levels: readonly string[], options: TilemapsOptions): void {
  const instead = { edges: 'build its walls in its file', shifted: 'keep its origin where it is' };
  for (const option of ['edges', 'shifted'] as const) {
    const level = levels.find((name) => Object.hasOwn(Object(options[option]) as object, name));
    if (level !== undefined) refuse(`got ${option} for "${level}", but a level has no tiles: ${instead[option]}`);
  }
  if (levels.length === names.length && options.blocks !== undefined)
    refuse('got blocks, but levels have no tiles: mark the solids in their files');
}

function edgesByMap(names: readonly string[], edges: unknown): ReadonlyMap<string, unknown> {
  const lists = new Map<string, unknown>(Object.entries(Object(edges) as object));
  const unknown = lists.keys().find((name) => !names.includes(name));
  if (unknown !== undefined) refuse(`got "${unknown}" under edges: name one of ${names.join(', ')}`);
  return lists;
}

/** Node runs world files without checking their types. */
function checkedOptions(
  names: readonly string[],
  options: TilemapsOptions,
): Required<
  Omit<TilemapsOptions, 'blocks' | 'body' | 'edges' | 'spawns' | 'together' | 'dashes' | 'channels' | 'realms'>
> {
  const {
    start,
    instanced = [],
    metresPerTile = 1,
    speed = 5,
    dashes = false,
    formerly = {},
    removed = [],
    shifted = {},
    acceptedEdits = [],
  } = Object(options) as TilemapsOptions;
  const unknown = Object.keys(Object(options) as object).find((option) => !OPTIONS.includes(option));
  const long = names.find((name) => new TextEncoder().encode(name).length > NAME_BYTES_MAX);
  if (names.length === 0 || names.length > MAPS_MAX)
    refuse(`got ${names.length} maps: pass 1 to ${MAPS_MAX}, as in tilemaps({ town }, { start: 'town' })`);
  if (long !== undefined) refuse(`got the name "${long}": shorten it to ${NAME_BYTES_MAX} bytes`);
  if (unknown !== undefined) refuse(`has no option "${unknown}": it has ${OPTIONS.join(', ')}`);
  if (!names.includes(start)) refuse(`needs the map on which players start: set start to one of ${names.join(', ')}`);
  if (!Array.isArray(instanced) || instanced.some((name) => !names.includes(name)))
    refuse(`got ${JSON.stringify(instanced)} for instanced: pass a list with some of ${names.join(', ')}`);
  if (instanced.includes(start)) refuse(`can't start players on "${start}", which is instanced: choose another map`);
  if (!isBetween(metresPerTile, TILE_METRES_MIN, TILE_METRES_MAX))
    refuse(`got ${metresPerTile} for metresPerTile: pass ${TILE_METRES_MIN} to ${TILE_METRES_MAX}`);
  if (!isBetween(speed, 0, PLAYER_SPEED_MAX))
    refuse(`got ${speed} for speed: pass 0 to ${PLAYER_SPEED_MAX} metres per second`);
  if (typeof dashes !== 'boolean') refuse(`got ${JSON.stringify(dashes)} for dashes: pass true or false`);
  if (!Array.isArray(removed) || removed.some((name) => typeof name !== 'string' || names.includes(name)))
    refuse(`got ${JSON.stringify(removed)} for removed: pass a list with names that none of your maps has any more`);
  if (!Array.isArray(acceptedEdits) || acceptedEdits.some((name) => typeof name !== 'string'))
    refuse(
      `got ${JSON.stringify(acceptedEdits)} for acceptedEdits: pass a list with the names that refusals have printed`,
    );
  return { start, instanced, metresPerTile, speed, formerly, removed, shifted, acceptedEdits };
}

function checkedSpawns(names: readonly string[], levels: readonly string[], spawns: unknown): MapUse['spawns'] {
  if (spawns === undefined) return undefined;
  const points = Object.entries(Object(spawns) as Readonly<Record<string, unknown>>).map(([name, point]) => {
    const { x, y, z } = Object(point) as Required<MapPoint>;
    const checked = levels.includes(name) ? { x, y, z } : { x, y };
    if (!names.includes(name)) refuse(`got "${name}" under spawns: name one of ${names.join(', ')}`);
    const form = 'z' in checked ? '{ x, y, z } in metres' : '{ x, y } in tiles';
    if (!Object.values(checked).every(Number.isFinite))
      refuse(`got ${JSON.stringify(point)} for the spawn point of "${name}": pass ${form}`);
    return [name, checked] as const;
  });
  return new Map(points);
}

function checkedShifts(names: readonly string[], shifted: unknown, metresPerTile: number): ReadonlyMap<string, Point> {
  // The map must stay on its plot.
  const max = Math.min(SIDE_TILES_MAX, Math.floor(MAP_METRES_MAX / 2 / metresPerTile));
  const shifts = Object.entries(Object(shifted) as Readonly<Record<string, unknown>>).map(([name, shift]) => {
    const { x, y } = Object(shift) as Point;
    if (!names.includes(name)) refuse(`got "${name}" under shifted: name one of ${names.join(', ')}`);
    if (![x, y].every((tiles) => Number.isInteger(tiles) && isBetween(tiles, -max, max)))
      refuse(
        `got ${JSON.stringify(shift)} for the shift of "${name}": pass { x, y } in whole tiles, from -${max} to ${max}`,
      );
    return [name, { x, y }] as const;
  });
  return new Map(shifts);
}

/** Any two maps can be neighbours. Their shifts must not narrow the gap that keeps players from seeing across. */
function mustStayApart(all: readonly Blueprint[], metresPerTile: number): void {
  // A large plot has room for any shift.
  const blueprints = all.filter(({ isLarge }) => isLarge !== true);
  if (all.length - blueprints.length > LARGE_MAPS_MAX)
    refuse(`got more than ${LARGE_MAPS_MAX} maps of over ${MAP_METRES_MAX} metres: make some smaller`);
  for (const [axis, side, levelAxis] of [
    ['x', 'width', 'x'],
    ['y', 'height', 'z'],
  ] as const) {
    const before = Math.max(...blueprints.map(({ shift }) => shift[axis]));
    const far = blueprints.find(({ grid, shift, level }) => {
      const levelCm = level ? LEVEL_CM_MAX + level.known.corner[levelAxis] + level.known.size[levelAxis] : 0;
      return (before + grid[side] - shift[axis]) * metresPerTile + levelCm / 100 > MAP_METRES_MAX;
    });
    if (far !== undefined)
      refuse(
        `got shifts with which "${far.name}" and another map span over ${MAP_METRES_MAX} metres: shift less, or split that map`,
      );
  }
}

/** Returns today's names by the former ones. */
function checkedRenames(names: readonly string[], formerly: unknown, removed: readonly string[]): Atlas['renamed'] {
  const renamed = new Map<string, string>();
  for (const [name, former] of Object.entries(Object(formerly) as Readonly<Record<string, unknown>>)) {
    if (!names.includes(name) || typeof former !== 'string')
      refuse(
        `got ${JSON.stringify(formerly)} for formerly: write { newName: 'oldName' }, with a name of your maps first`,
      );
    if (names.includes(former) || removed.includes(former) || renamed.has(former))
      refuse(`got "${former}" as the former name of "${name}", and in another place too: keep only one of them`);
    renamed.set(former, name);
  }
  return renamed;
}

function isBetween(value: unknown, min: number, max: number): boolean {
  return typeof value === 'number' && value >= min && value <= max;
}

function refuse(sentence: string): never {
  throw new InvalidInputError(`tilemaps() ${sentence}`);
}
