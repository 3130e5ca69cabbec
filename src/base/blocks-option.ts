// Checks the option `blocks` of `tilemaps`, and gives an imported map the walls that it names.
import { InvalidInputError } from './errors.ts';
import { type Blocks, type MapPick, READ_ROWS, type ReadRows } from './map-blocks.ts';

const KINDS = ['walls', 'water', 'ground'];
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

/** Says what blocks in Tiled maps. A text names a layer. Picks alone are walls, and `ground` frees what lies below it. */
export type BlocksOption = Picks | { readonly walls?: Picks; readonly water?: Picks; readonly ground?: Picks };

/** Returns the option without its short forms. Throws `InvalidInputError`. */
export function checkedBlocks(given: unknown): Blocks | undefined {
  if (given === undefined) return undefined;
  const keys = Object.keys(Object(given) as object);
  if (!keys.some((key) => KINDS.includes(key))) return { walls: checkedPicks(given), water: [], ground: [] };
  const unknown = keys.find((key) => !KINDS.includes(key));
  if (unknown !== undefined) refuse(unknown, `put each pick under one of ${KINDS.join(', ')}`);
  const { walls, water, ground } = given as Readonly<Record<string, unknown>>;
  return { walls: checkedPicks(walls), water: checkedPicks(water), ground: checkedPicks(ground) };
}

/** Other maps than imported ones stay as they are. Throws `InvalidInputError` if the map's walls are in doubt. */
export function withBlocks<Given>(map: Given, blocks: Blocks | undefined): Given {
  const { rows: imported } = Object(map) as { readonly rows?: unknown };
  const read = Reflect.get(Object(imported) as object, Symbol.for(READ_ROWS)) as ReadRows | undefined;
  const rows = read?.(blocks);
  return rows === undefined ? map : { ...map, rows };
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
