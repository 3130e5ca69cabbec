// `layer()`: checks a tile layer's columns and options, and describes the table that stores its edits.
//
// Each column of the layer is a column of that table. So publishes rename, add, check and drop them as in any table.
import { InvalidInputError } from '../../base/errors.ts';
import {
  bitsOf,
  CODE_BITS_MAX,
  type LayerColumn,
  STOPS_SIGHT,
  STOPS_STEPS,
  type TileValue,
} from '../../base/tile-layers.ts';
import {
  type ColumnFacts,
  column as columnOf,
  type Columns,
  type Named,
  type ObjectOf,
  type Removed,
  type SaidOf,
  t,
  type ValueOf,
} from '../../wire/columns.ts';
import { formOf } from '../../wire/schema.ts';
import { hiddenTiles } from '../../world/layers/layer-edits.ts';
import { packedSchema, packValues } from '../../world/layers/packed-values.ts';
import { indexIn, misfit, type TileField, TileForm } from '../../world/layers/tile-form.ts';
import { unawaited } from '../core/rule.ts';
import { keptColumns, type Table, table } from '../core/table.ts';
import type { Layer, LayerOptions } from './layer-api.ts';

const COLUMNS_MAX = 8;
/** Each player gets the words of a layer's `seen` columns. */
const WORDS_MAX = 256;
const WORD_LENGTH_MAX = 64;
const NAME = /^[a-z]\w{0,63}$/i;
const STOPS = { steps: STOPS_STEPS, sight: STOPS_SIGHT } as const;

type Kept<C extends Columns> = { [Name in keyof C as C[Name] extends Removed ? never : Name]: C[Name] };
type Options = LayerOptions<Record<string, unknown>, unknown>;

/**
 * Defines a layer of tiles that rules read and write, as a part of a regional feature in a world with maps. Its columns
 * are `t.word`, `t.flag` or `t.int(min, max)`, with 32 bits in all. Players get the columns that are `.seen`.
 */
export function layer<C extends Columns>(
  columns: C,
  options?: NoInfer<LayerOptions<ObjectOf<Kept<C>>, SaidOf<Kept<C>>>>,
): Layer<{ [Name in keyof C as C[Name] extends Removed ? never : Name]: ValueOf<C[Name]> }, Named<C, 'seen'>> {
  const kept = keptColumns(columns).columns;
  const given = Object.entries(kept);
  const { generate, blocks, on } = checkedOptions(options ?? {}, Object.keys(kept));
  const fields = given.map(([name, each]) => fieldOf(name, each['~column'], blocks));
  const bits = fields.reduce((sum, { column }) => sum + bitsOf(column), 0);
  const open = fields.find(({ initial }) => initial === undefined);
  if (fields.length === 0 || fields.length > COLUMNS_MAX)
    refuse(`got ${fields.length} columns: pass 1 to ${COLUMNS_MAX}`);
  if (bits > CODE_BITS_MAX)
    refuse(`got columns of ${bits} bits, and a tile has ${CODE_BITS_MAX}: give numbers bounds, as in t.int(0, 100)`);
  if (generate === undefined && open !== undefined)
    refuse(`has no first value for "${open.column.name}": write .default(value) behind it, or pass generate`);
  return described({
    form: new TileForm(fields),
    generate: generate === undefined ? () => ({}) : (tile) => unawaited(generate(tile)),
    on,
    table: editsTable(fields, columns),
  });
}

function described(facts: Layer['~layer']): Layer<never, never> {
  return { kind: 'layer', '~layer': facts, was: (name) => described({ ...facts, table: facts.table.was(name) }) };
}

function editsTable(fields: readonly TileField[], columns: Columns): Table {
  const packed = fields.map(({ column, initial }) => {
    const formerly = columns[column.name]?.['~column'].formerly;
    const forAll = initial === undefined ? undefined : packValues(column, [initial]);
    return [
      column.name,
      columnOf({ ...packedSchema(column), ...hiddenTiles(column) }, { formerly, initial: forAll }),
    ] as const;
  });
  const gone = Object.entries(columns).filter(([name]) => !fields.some(({ column }) => column.name === name));
  const own = { $key: t.int.key, $place: t.place, $tiles: columnOf(packedSchema()) };
  return table({ ...own, ...Object.fromEntries([...packed, ...gone]) } as typeof own).zonedBy('$place');
}

/** Node runs world files without checking their types. */
function checkedOptions(options: unknown, columns: readonly string[]): Options {
  mustHaveOnly(options, ['generate', 'blocks', 'on'], 'its options');
  const { generate, blocks = {}, on } = options as Options;
  mustHaveOnly(blocks, Object.keys(STOPS), 'blocks');
  for (const [what, matching] of Object.entries(blocks)) mustHaveOnly(matching ?? {}, columns, `blocks.${what}`);
  if (generate !== undefined && typeof generate !== 'function')
    refuse("needs a function for generate, such as ({ x, y }) => ({ kind: 'grass' })");
  if (on !== undefined && (!Array.isArray(on) || on.length === 0)) refuse('needs a list with names of maps for on');
  return options as Options;
}

function mustHaveOnly(given: unknown, names: readonly string[], where: string): void {
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    refuse(`needs an object for ${where}, with some of ${names.join(', ')}`);
  const unknown = Object.keys(given).find((name) => !names.includes(name));
  if (unknown !== undefined) refuse(`got "${unknown}" in ${where}: name one of ${names.join(', ')}`);
}

function fieldOf(name: string, facts: ColumnFacts, blocks: Options['blocks']): TileField {
  const column = layerColumnOf(name, facts);
  const checked = (value: unknown, where: string): TileValue => {
    if (indexIn(column, value) < 0) throw misfit(`in layer(), ${where}`, column, value);
    return value as TileValue;
  };
  const stops = new Map<TileValue, number>();
  for (const what of ['steps', 'sight'] as const) {
    const [values, where] = [blocks?.[what]?.[name] ?? [], `blocks.${what}.${name}`];
    if (!Array.isArray(values)) refuse(`needs a list of values for ${where}`);
    for (const value of values.map((each) => checked(each, where)))
      stops.set(value, (stops.get(value) ?? 0) | STOPS[what]);
  }
  const initial = facts.initial === undefined ? undefined : checked(facts.initial, `the default of ${name}`);
  return { column, isSeen: facts.traits.includes('seen'), initial, stops };
}

function layerColumnOf(name: string, { kept, traits, personal }: ColumnFacts): LayerColumn {
  const form = formOf(kept);
  const trait = traits.find((each) => each !== 'seen' && each !== 'default');
  if (!NAME.test(name) || name === 'then' || name in Object.prototype)
    refuse(`can't name a column "${name}": choose another name of letters and digits`);
  if (personal !== undefined)
    refuse(`can't keep a player's data in "${name}", because erasures don't search tiles: keep owners in a table`);
  if (trait !== undefined) refuse(`can't make "${name}" ${trait}: its columns can only have .seen, .default and .was`);
  switch (form.kind) {
    case 'flag':
      return { name, kind: 'flag' };
    case 'integer':
      return { name, kind: 'integer', min: form.min, max: form.max };
    case 'word': {
      const { words } = form;
      if (words.length === 0 || words.length > WORDS_MAX || words.some(({ length }) => length > WORD_LENGTH_MAX))
        refuse(`needs 1 to ${WORDS_MAX} words for "${name}", each with up to ${WORD_LENGTH_MAX} characters`);
      return { name, kind: 'word', words };
    }
    case 'decimal':
      return refuse(`can't store a t.decimal in "${name}": count its smallest unit in a t.int, as 15 for 0.15`);
    case 'text':
    case 'nothing':
    case 'list':
    case 'optional':
    case 'object':
    case 'any':
      return refuse(`can't store "${name}": make it t.word(…), t.flag or t.int(min, max)`);
  }
}

function refuse(sentence: string): never {
  throw new InvalidInputError(`layer() ${sentence}`);
}
