// Checks the values of a layer's tile, turns them into one code, and says what a code stops and shows.
//
// Codes live only in memory and on the way to players. Stored edits describe themselves: see `packed-values.ts`.
import { InvalidInputError } from '../../base/errors.ts';
import { bitsOf, type LayerColumn, STOPS_STEPS, type TileValue, valueOf } from '../../base/tile-layers.ts';
import { shown } from '../tables/row-form.ts';

export type Tile = Readonly<Record<string, TileValue>>;

export interface TileField {
  readonly column: LayerColumn;
  readonly isSeen: boolean;
  readonly initial: TileValue | undefined;
  /** Holds `STOPS_STEPS` and `STOPS_SIGHT` for each value that blocks. */
  readonly stops: ReadonlyMap<TileValue, number>;
}

interface PlacedField extends TileField {
  /** A code holds the column's index times `unit`. Each index is below `size`. */
  readonly unit: number;
  readonly size: number;
}

/** Returns the number that stands for a value, or -1 if the column can't hold the value. */
export function indexIn(column: LayerColumn, value: unknown): number {
  if (column.kind === 'flag') return typeof value === 'boolean' ? Number(value) : -1;
  if (column.kind === 'word') return typeof value === 'string' ? column.words.indexOf(value) : -1;
  const fits = typeof value === 'number' && Number.isInteger(value) && value >= column.min && value <= column.max;
  return fits ? value - column.min : -1;
}

/** `path` names the column for the author. */
export function misfit(path: string, column: LayerColumn, value: unknown): InvalidInputError {
  const given = typeof value === 'number' ? String(value) : shown(value);
  return new InvalidInputError(`${path} must be ${allowedIn(column)}, and can't be ${given}`);
}

function allowedIn(column: LayerColumn): string {
  if (column.kind === 'flag') return 'true or false';
  return column.kind === 'word'
    ? `one of ${shown(column.words)}`
    : `a whole number from ${column.min} to ${column.max}`;
}

export class TileForm {
  readonly fields: readonly PlacedField[];
  readonly seen: readonly LayerColumn[];
  readonly canBlock: boolean;
  readonly #names: readonly string[];

  constructor(fields: readonly TileField[]) {
    let units = 1;
    this.fields = fields.map((field) => {
      const placed = { ...field, unit: units, size: 2 ** bitsOf(field.column) };
      units *= placed.size;
      return placed;
    });
    this.seen = fields.filter(({ isSeen }) => isSeen).map(({ column }) => column);
    this.canBlock = fields.some(({ stops }) => stops.size > 0);
    this.#names = fields.map(({ column }) => column.name);
  }

  /** A missing column comes from the code of `former`, or else from its default. Throws `InvalidInputError`. */
  codeOf(layer: string, given: unknown, former?: () => number): number {
    if (typeof given !== 'object' || given === null || 'then' in given)
      throw new InvalidInputError(`a tile of ${layer} must be an object with the columns ${this.#names.join(', ')}`);
    for (const name in given) {
      if (!this.#names.includes(name))
        throw new InvalidInputError(`${layer} has no column ${shown(name)}: it has ${this.#names.join(', ')}`);
    }
    let code = 0;
    let kept: number | undefined;
    for (const field of this.fields) {
      const { column, unit, initial } = field;
      let value = (given as Tile)[column.name];
      if (value === undefined) value = former === undefined ? initial : valueIn(field, (kept ??= former()));
      const index = indexIn(column, value);
      if (index < 0) throw misfit(`${layer}.${column.name}`, column, value);
      code += index * unit;
    }
    return code;
  }

  tileOf(code: number): Tile {
    const tile: Record<string, TileValue> = {};
    for (const field of this.fields) tile[field.column.name] = valueIn(field, code);
    return Object.freeze(tile);
  }

  stopsOf(code: number): number {
    let stops = 0;
    for (const field of this.fields) if (field.stops.size > 0) stops |= field.stops.get(valueIn(field, code)) ?? 0;
    return stops;
  }

  /** Takes `undefined` for a tile that is reset. Generating that one would cost the rule steps. */
  mayStopSteps(tile: Tile | undefined): boolean {
    if (tile === undefined) return this.canBlock;
    return this.fields.some(
      ({ column, stops }) => ((stops.get(tile[column.name] as TileValue) ?? 0) & STOPS_STEPS) > 0,
    );
  }

  /** Returns the code of the `seen` columns alone. */
  seenCodeOf(code: number): number {
    let seen = 0;
    let units = 1;
    for (const { isSeen, unit, size } of this.fields) {
      if (!isSeen) continue;
      seen += (Math.floor(code / unit) % size) * units;
      units *= size;
    }
    return seen;
  }
}

function valueIn({ column, unit, size }: PlacedField, code: number): TileValue {
  return valueOf(column, Math.floor(code / unit) % size);
}
