// Finds the tiles that are open only at some sides, and turns their closed sides into edges.
//
// `map-obstacles.ts` calls it. The topmost tile or object that names sides decides. Its byte has a bit for each closed
// entry, and above them one for each closed exit.
import type { Blocks, EdgeBlocks, MapPick, Obstacles } from '../../base/map-blocks.ts';
import { type MapEdge, OPPOSITE, type Side, SIDES, tileBeside } from '../../base/tile-edges.ts';
import type { Point } from '../../base/tile-grid.ts';
import { giving, isNamed, Painter, pickedValue, picksOn, type Traits, UNPICKED } from './blocked-rows.ts';
import { checkEdgeCount } from './line-edges.ts';
import type { DrawnLayer, TiledMap } from './tiled-map.ts';
import { shown } from './tiled-part.ts';

const ALL_SIDES = 0b1111;
const EXITS_SHIFT = 4;
/** In the order of `SIDES`. */
const SIDE_WORDS = [/^(?:up|top|north)$/i, /^(?:right|east)$/i, /^(?:down|bottom|south)$/i, /^(?:left|west)$/i];

/** Returns the picks for each part of `oneWay`, by its name. */
export function oneWayPicks({ oneWay }: EdgeBlocks): readonly (readonly [string, readonly MapPick[]])[] {
  return Object.entries(oneWay).map(([name, part]: [string, string | readonly MapPick[]]) => [
    name,
    typeof part === 'string' ? [{ property: part }, { property: `${part}.0` }] : part,
  ]);
}

/** Ground that nobody can enter becomes a wall. Throws `InvalidInputError`. */
export function withOneWayTiles(map: TiledMap, drawn: readonly string[], blocks: Required<Blocks>): Obstacles {
  if (Object.keys(blocks.edges.oneWay).length === 0) return { rows: drawn, edges: [] };
  const grid = paintSides(map, blocks);
  const { width } = map.size;
  const closedAt = ({ x, y }: Point): number => grid[y * width + x] ?? 0;
  const rows = drawn.map((row, y) =>
    row.replaceAll('.', (_, x: number) => ((closedAt({ x, y }) & ALL_SIDES) === ALL_SIDES ? '#' : '.')),
  );
  const isGround = ({ x, y }: Point): boolean => rows[y]?.[x] === '.';
  const isBarred = (from: Point, side: Side): boolean =>
    ((closedAt(from) >> EXITS_SHIFT) & bitOf(side)) !== 0 ||
    (closedAt(tileBeside(from, side)) & bitOf(OPPOSITE[side])) !== 0;
  const edgeAt = (tile: Point, side: Side): readonly MapEdge[] => {
    const next = tileBeside(tile, side);
    if (!isGround(tile) || !isGround(next)) return [];
    const isBackBarred = isBarred(next, OPPOSITE[side]);
    if (isBarred(tile, side)) return [{ ...tile, side, kind: isBackBarred ? 'fence' : 'no-exit' }];
    return isBackBarred ? [{ ...next, side: OPPOSITE[side], kind: 'no-exit' }] : [];
  };
  const edges: MapEdge[] = [];
  for (let at = 0; at < grid.length; at++) {
    if (!grid[at] && !grid[at + 1] && !grid[at + width]) continue;
    const tile = { x: at % width, y: Math.floor(at / width) };
    checkEdgeCount(map, edges.push(...edgeAt(tile, 'right'), ...edgeAt(tile, 'down')));
  }
  return { rows, edges };
}

function paintSides(map: TiledMap, { ground, edges: { oneWay } }: Required<Blocks>): Uint8Array {
  const ledges = SIDES.flatMap((side) => giving(oneWay[side] ?? [], closedExcept(bitOf(OPPOSITE[side]), bitOf(side))));
  const picks = [...giving(ground, 0), ...ledges];
  const hasLists = (oneWay.enter ?? oneWay.exit) !== undefined;
  const valueOn = (layer: DrawnLayer, traits: () => Traits): number => {
    const picked = pickedValue(picksOn(layer, picks), traits);
    if (picked !== UNPICKED || !hasLists) return picked;
    const [entries, exits] = [oneWay.enter, oneWay.exit].map((name) => listedSides(layer, traits(), name));
    // An empty list of exits would trap a player, so it counts as absent. Exits alone leave the other sides as entries.
    return (entries ?? exits) === undefined
      ? UNPICKED
      : closedExcept(entries ?? ALL_SIDES ^ (exits ?? 0), exits || ALL_SIDES);
  };
  const painter = new Painter(map, (_, value) => value);
  const layers = map.layers.filter((layer) => hasLists || picksOn(layer, picks).length > 0);
  painter.paint(layers.map((layer) => [layer, (traits) => valueOn(layer, traits)]));
  return painter.grid;
}

/** Reads a text such as `up,left`, or a list. Returns `undefined` without the property. */
function listedSides(
  { part }: DrawnLayer,
  { properties, tile }: Traits,
  property: string | undefined,
): number | undefined {
  if (property === undefined) return undefined;
  const lists = Object.entries(properties).filter(([name]) => isNamed(name.replace(/\.\d+$/, ''), property));
  if (lists.length === 0) return undefined;
  let sides = 0;
  for (const word of lists.flatMap(([, value]) => String(value).match(/[^\s,;|]+/g) ?? [])) {
    const side = SIDE_WORDS.findIndex((words) => words.test(word));
    const owner = tile === undefined ? 'an object' : `tile ${tile.id} of ${shown(tile.tileset.text('name'))}`;
    if (side < 0) throw part.refusal(`${owner} has ${shown(word)} in ${property}. List some of ${SIDES.join(', ')}.`);
    sides |= 1 << side;
  }
  return sides;
}

function bitOf(side: Side): number {
  return 1 << SIDES.indexOf(side);
}

function closedExcept(entries: number, exits: number): number {
  return (ALL_SIDES ^ entries) | ((ALL_SIDES ^ exits) << EXITS_SHIFT);
}
