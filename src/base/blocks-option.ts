// Checks the option `blocks` of `tilemaps`, and gives an imported map the walls that it names.
import { InvalidInputError } from './errors.ts';
import {
  type Blocks,
  type MapPick,
  type OneWay,
  READ_MAP,
  READ_ROWS,
  type ReadReport,
  type ReadRows,
} from './map-blocks.ts';
import { type MapEdge, SIDES } from './tile-edges.ts';

const KINDS = ['walls', 'water', 'ground', 'thinWalls', 'fences', 'oneWay'];
const SIDE_LISTS = ['enter', 'exit'];
/** The types of each field. Kept code finds its walls by JSON with the fields in this order, so only append. */
const PICK_FIELDS: Readonly<Record<keyof MapPick, readonly string[]>> = {
  layer: ['string'],
  class: ['string'],
  property: ['string'],
  value: ['string', 'number', 'boolean'],
  tileset: ['string'],
  tile: ['number'],
  hasShape: ['boolean'],
};

type Picks = string | MapPick | readonly (string | MapPick)[];

/** Says what blocks in map files. A text names a layer. Picks alone are walls, and `ground` frees what lies below it. */
export type BlocksOption =
  | Picks
  | {
      readonly walls?: Picks;
      readonly water?: Picks;
      readonly ground?: Picks;
      /** The outlines of these objects stop steps and sight between tiles. */
      readonly thinWalls?: Picks;
      /** The outlines of these objects stop only steps. */
      readonly fences?: Picks;
      /** Says which tiles are open only at some sides. */
      readonly oneWay?: OneWay<Picks>;
    };

/** Returns the option without its short forms. Throws `InvalidInputError`. */
export function checkedBlocks(given: unknown): Blocks | undefined {
  if (given === undefined) return undefined;
  const keys = Object.keys(Object(given) as object);
  if (!keys.some((key) => KINDS.includes(key))) return { walls: checkedPicks(given), water: [], ground: [] };
  const unknown = keys.find((key) => !KINDS.includes(key));
  if (unknown !== undefined) refuse(unknown, `put each pick under one of ${KINDS.join(', ')}`);
  const { walls, water, ground, thinWalls, fences, oneWay } = given as Readonly<Record<string, unknown>>;
  const whole = { walls: checkedPicks(walls), water: checkedPicks(water), ground: checkedPicks(ground) };
  if ((thinWalls ?? fences ?? oneWay) === undefined) return whole;
  const lines = { thinWalls: checkedPicks(thinWalls), fences: checkedPicks(fences) };
  return {
    ...whole,
    edges: { ...lines, oneWay: checkedOneWay(oneWay), isAlone: (walls ?? water ?? ground) === undefined },
  };
}

/** Other maps than imported ones stay as they are. Throws `InvalidInputError` if the map's walls are unknown. */
export function withBlocks(
  given: unknown,
  blocks: Blocks | undefined,
  reports: ReadReport[],
): { readonly map: unknown; readonly edges: readonly MapEdge[] } {
  const map = (Object(given) as { [READ_MAP]?(): unknown })[READ_MAP]?.() ?? given;
  const fields = Object(map) as { readonly rows?: unknown };
  const read = Reflect.get(Object(fields.rows) as object, Symbol.for(READ_ROWS)) as ReadRows | undefined;
  const picked = read?.(blocks, reports);
  if (picked === undefined) return { map, edges: [] };
  const { rows, edges } = 'edges' in picked ? picked : { rows: picked, edges: [] };
  return { map: { ...fields, rows }, edges };
}

/** Throws `InvalidInputError` if a part of the option fits none of the maps, because it's probably misspelled. */
export function mustFitSomeMap(reports: readonly ReadReport[]): void {
  for (const [part, sentence] of Object.entries(reports[0]?.misfits ?? {}))
    if (reports.every(({ misfits }) => part in misfits)) throw new InvalidInputError(sentence);
}

function checkedOneWay(given: unknown): OneWay<readonly MapPick[]> {
  if (given === undefined) return {};
  const parts = new Map<string, unknown>(Object.entries(Object(given) as object));
  const lists = SIDE_LISTS.filter((name) => typeof parts.get(name) === 'string');
  const ledges = SIDES.filter((side) => parts.has(side));
  if (parts.size === 0 || lists.length + ledges.length < parts.size)
    refuse(
      given,
      "write oneWay: { enter: 'enter_from', exit: 'exit_from' } for properties, or oneWay: { down: 'ledges' }",
    );
  return Object.fromEntries([
    ...lists.map((name) => [name, parts.get(name)]),
    ...ledges.map((side) => [side, checkedPicks(parts.get(side))]),
  ]);
}

function checkedPicks(given: unknown = []): readonly MapPick[] {
  return [given].flat().map((pick: unknown) => checkedPick(typeof pick === 'string' ? { layer: pick } : pick));
}

function checkedPick(given: unknown): MapPick {
  const pick = new Map<string, unknown>(Object.entries(Object(given) as object));
  const fields = Object.entries(PICK_FIELDS).filter(([field]) => pick.has(field));
  if (fields.length === 0 || fields.length < pick.size)
    refuse(given, `pass a layer's name, or an object with some of ${Object.keys(PICK_FIELDS).join(', ')}`);
  for (const [field, types] of fields)
    if (!types.includes(typeof pick.get(field))) refuse(given, `${field} must be a ${types.join(' or a ')}`);
  if (pick.has('value') && !pick.has('property')) refuse(given, 'add the property that has this value');
  return Object.fromEntries(fields.map(([field]) => [field, pick.get(field)]));
}

function refuse(given: unknown, advice: string): never {
  throw new InvalidInputError(`tilemaps() got ${JSON.stringify(given)} under blocks: ${advice}`);
}
