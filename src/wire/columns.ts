// Columns: what the rows of a table, the arguments of a call, pushes and events are made of.
//
// A column is a type, its check and its bytes at once (`schema.ts`), and a Standard Schema, so that web forms can use
// it. Its traits, such as `key`, stand in its type: `authoring` derives tables from them, `offer.ts` what clients say.
// Source: the interface of https://standardschema.dev, version 1.
import { InvalidInputError } from '../base/errors.ts';
import type { Place } from './calls/calls.ts';
import { type Parcel, surveyedParcel } from './calls/land-calls.ts';
import { decimalForm, exactSchema, roundingSchema } from './decimal-schemas.ts';
import { exactDecimals, hasDecimals } from './decimals.ts';
import { markOfFields, type PersonalMark } from './personal-marks.ts';
import { boolean, distinct, formOf, integer, list, nullable, object, oneOf, type Schema, text } from './schema.ts';
import { type Spot, spot } from './spot.ts';
import { visibleText } from './visible-text.ts';

declare const VALUE: unique symbol;
declare const TRAITS: unique symbol;

export type Trait =
  | 'key'
  | 'auto'
  | 'bag'
  | 'index'
  | 'unique'
  | 'optional'
  | 'default'
  | 'time'
  | 'counter'
  | 'set'
  | 'place'
  | 'seen'
  | 'blocks';

/** What is known of a column at run time. */
export interface ColumnFacts<Value = unknown> {
  /** Checks what comes from outside. */
  readonly schema: Schema<Value>;
  /** Checks what a rule writes, on every copy: without patterns that two versions of Node may judge apart. */
  readonly kept: Schema<Value>;
  readonly traits: readonly Trait[];
  /** `undefined` for a column without a default. */
  readonly initial: unknown;
  /** The name that the column had before. */
  readonly formerly: string | undefined;
  /** What its values say of players. */
  readonly personal: PersonalMark | undefined;
  /** The fields of its object, or of the objects in its list. */
  readonly fields?: Columns | undefined;
  /** The column of the values in its list or set. */
  readonly each?: AnyColumn | undefined;
  /** It's a `t.text`, so a player may have written it. */
  readonly isFreeText?: boolean | undefined;
  /** Its texts stay after an erasure. */
  readonly isKept?: boolean | undefined;
  /** This column of its row or object names the player who wrote its texts. */
  readonly author?: string | undefined;
  /** Names the fields in it that are `removed`, as `field` or `field.field`. */
  readonly removedFields?: readonly string[] | undefined;
  /** A bag column gives each new row a bag with this many places. */
  readonly bagSize?: number;
  /** These four are the options of `goods.bag()`. */
  readonly bagOwner?: string | undefined;
  readonly bagGuild?: string | null | undefined;
  readonly bagHeir?: string | null | undefined;
  readonly ifOwnerGone?: 'keep' | undefined;
}

/**
 * The type of a table column, an argument, or a field of a push or event. `t` has all of them. Chain its properties to
 * refine it, as in `t.player.key`.
 */
export interface Column<Value = unknown, Traits extends Trait = never> {
  readonly [VALUE]?: Value;
  readonly [TRAITS]?: Traits;
  readonly '~column': ColumnFacts<Value>;
  readonly '~standard': {
    readonly version: 1;
    readonly vendor: 'bluemarble';
    readonly validate: (value: unknown) => Validated<Value>;
    readonly types?: { readonly input: Value; readonly output: Value };
  };
  /**
   * Makes this column the table's key, so no two rows have the same value. Several key columns form one key together.
   */
  readonly key: Column<Value, Traits | 'key'>;
  /** Lets `by` and `range` find rows by this column. */
  readonly index: Column<Value, Traits | 'index'>;
  /** Works like `index`, and also ensures that no two rows have the same value. */
  readonly unique: Column<Value, Traits | 'index' | 'unique'>;
  /** Shows this column to players who have the row's place in sight. They don't see columns without `.seen`. */
  readonly seen: Column<Value, Traits | 'seen'>;
  /** Makes a `t.flag` a door: while it's true, the row closes its tile, or its object's tiles. It's also `.seen`. */
  readonly blocks: Column<Value, Traits | 'seen' | 'blocks'>;
  /** Marks any text as one that its player's erasure blanks. A `t.text` or `t.visibleText` in a table needs no mark. */
  readonly personal: Column<Value, Traits>;
  /** Marks a text that stays when its player is erased, such as the reason for a ban. */
  readonly kept: Column<Value, Traits>;
  /** Leaves this column out of the exports of other players that the row names. */
  readonly withheld: Column<Value, Traits>;
  /** Leaves this column out of every export. Use it for staff notes and for digests of secrets. */
  readonly unexported: Column<Value, Traits>;
  /** Allows `null`. If you leave the column out, its value is `null`. */
  readonly optional: Column<Value | null, Traits | 'optional'>;
  /** Sets the value that the column has if you leave it out. Rows that are older than the column get it, too. */
  default(value: Value): Column<Value, Traits | 'default'>;
  /** Names the `t.player` column whose player wrote this text. A row with several players needs it, for erasures. */
  writtenBy(column: string): Column<Value, Traits>;
  /** Names the column's former name. Rows that were saved under that name keep their values. */
  was(name: string): Column<Value, Traits>;
}

/** The type of `removed`, which marks a table, a column or a field whose values a publish deletes. */
export interface Removed extends Column<never> {
  readonly kind: 'removed';
}
/** The values of these columns, without the removed ones. */
export type KeptValues<C extends Columns> = {
  [Name in keyof C as C[Name] extends Removed ? never : Name]: ValueOf<C[Name]>;
};

export type Validated<Value> = { readonly value: Value } | { readonly issues: readonly { readonly message: string }[] };

export type AnyColumn = Column<unknown, Trait>;
/** An object of columns, by name. It describes a table, a call's arguments, a push or an event. */
export type Columns = Readonly<Record<string, AnyColumn>>;

/** The type of a column's value. */
export type ValueOf<C> = C extends { readonly [VALUE]?: infer Value } ? Exclude<Value, undefined> : never;
export type TraitsOf<C> = C extends { readonly [TRAITS]?: infer Traits } ? Exclude<Traits, undefined> : never;
/** A row, or the value of a push. */
export type ObjectOf<C extends Columns> = { readonly [Name in keyof C]: ValueOf<C[Name]> };
/** The names of the columns that have one of these traits. */
export type Named<C extends Columns, T extends Trait, All = keyof C> = All extends keyof C & string
  ? T & TraitsOf<C[All]> extends never
    ? never
    : All
  : never;

/** What a caller says for a column: clients name a place, and the gateway finds its parcel. */
type SaidAs<Value> = Value extends Parcel
  ? Place
  : true extends HasParcel<Value>
    ? { [Key in keyof Value]: SaidAs<Value[Key]> }
    : Value;
type HasParcel<Value> = unknown extends Value
  ? never
  : Value extends Parcel
    ? true
    : Value extends readonly (infer Each)[]
      ? HasParcel<Each>
      : Value extends Readonly<Record<string, unknown>>
        ? { [Key in keyof Value]-?: HasParcel<Value[Key]> }[keyof Value]
        : never;
type FreeIn<C extends Columns> = Named<C, 'optional' | 'default'>;
/** What a caller says for these columns; one with a default may be left out. */
export type SaidOf<C extends Columns> = [FreeIn<C>] extends [never]
  ? { [Name in keyof C]: SaidAs<ValueOf<C[Name]>> }
  : Shown<
      { [Name in Exclude<keyof C, FreeIn<C>>]: SaidAs<ValueOf<C[Name]>> } & {
        [Name in FreeIn<C>]?: SaidAs<ValueOf<C[Name]>>;
      }
    >;

/** Has the compiler spell a type out, so that messages and editors show plain fields. */
export type Shown<Type> = Type extends infer Known ? { [Name in keyof Known]: Known[Name] } : never;

/** A column for whole numbers. It allows 0 or more, unless you call it with bounds. */
export interface WholeColumn extends Column<number> {
  (min: number, max?: number): Column<number>;
}

interface DecimalColumn {
  (places: number): Column<number>;
  (places: number, min: number, max: number): Column<number>;
}

interface TextColumn {
  (max: number): Column<string>;
  (min: number, max: number): Column<string>;
}

const MAX: number = Number.MAX_SAFE_INTEGER;
/** Of a number that may be negative: see `integer`. */
const SIGNED_MAX: number = 2 ** 52 - 1;
const SET_MAX = 1_000;

/** A column out of its check and its bytes. */
export function column<Value, Traits extends Trait = never>(
  schema: Schema<Value>,
  {
    kept = schema,
    traits = [],
    initial,
    formerly,
    personal,
    fields,
    ...more
  }: Partial<Omit<ColumnFacts, 'schema'>> = {},
): Column<Value, Traits> {
  return described({}, { ...more, schema, kept, traits, initial, formerly, personal, fields }) as Column<Value, Traits>;
}

/** All columns share these getters, because a process keeps the columns of each version that it has loaded. */
const REFINEMENTS: PropertyDescriptorMap = {
  key: refinement(({ traits, kept }) => {
    refuseDecimals(kept, 'a key', 'give it .unique beside another key');
    return { traits: [...traits, 'key'] };
  }),
  index: refinement(({ traits }) => ({ traits: [...traits, 'index'] })),
  unique: refinement(({ traits }) => ({ traits: [...traits, 'index', 'unique'] })),
  seen: refinement(({ traits }) => ({ traits: [...traits, 'seen'] })),
  blocks: refinement(({ traits, kept }) => ({ traits: [...traits, ...doorTraits(kept)] })),
  personal: refinement(({ personal, kept }) => ({
    personal: { ...withheldMark(personal), kind: 'text', blank: blankOf(kept) },
  })),
  kept: refinement(({ personal }) => ({ personal: withheldMark(personal), isKept: true })),
  unexported: refinement(({ personal }) => ({
    personal: { ...(personal ?? { kind: 'other' }), isWithheld: true, isUnexported: true },
  })),
  withheld: refinement(({ personal }) => ({ personal: { ...(personal ?? { kind: 'other' }), isWithheld: true } })),
  optional: refinement(({ schema, kept, traits, personal }) => ({
    schema: nullable(schema),
    kept: nullable(kept),
    traits: [...traits, 'optional'],
    initial: null,
    personal: personal?.kind === 'text' ? { ...personal, blank: null } : personal,
  })),
};

function refinement(changesOf: (facts: ColumnFacts) => Partial<ColumnFacts>): PropertyDescriptor {
  return {
    get(this: AnyColumn): object {
      return described({}, { ...this['~column'], ...changesOf(this['~column']) });
    },
  };
}

function described(target: object, facts: ColumnFacts): object {
  const { schema, traits } = facts;
  return Object.defineProperties(target, {
    '~column': { value: facts },
    '~standard': {
      value: { version: 1, vendor: 'bluemarble', validate: (value: unknown) => validated(schema, value) },
    },
    ...REFINEMENTS,
    default: {
      value(given: unknown) {
        const initial = exactDecimals(formOf(schema), given, 'a default');
        return column(schema, { ...facts, traits: [...traits, 'default'], initial });
      },
    },
    writtenBy: { value: (author: string) => column(schema, { ...facts, author: String(author) }) },
    was: { value: (formerly: string) => column(schema, { ...facts, formerly }) },
  });
}

/** Returns only the part of a mark that keeps a column out of exports. */
function withheldMark(mark: PersonalMark | undefined): PersonalMark | undefined {
  if (mark?.isWithheld !== true) return undefined;
  return { isWithheld: true, isUnexported: mark.isUnexported === true, kind: 'other' };
}

function doorTraits(kept: Schema<unknown>): readonly Trait[] {
  const form = formOf(kept);
  if ((form.kind === 'optional' ? form.of : form).kind === formOf(boolean()).kind) return ['seen', 'blocks'];
  throw new InvalidInputError('only a flag can close a tile: write t.flag.blocks');
}

/** Keys and members are found by equality, and a computed number may round to its neighbour. */
function refuseDecimals(kept: Schema<unknown>, use: string, advice: string): void {
  if (hasDecimals(formOf(kept)))
    throw new InvalidInputError(`a t.decimal can't be ${use}: count its smallest unit in a t.int, or ${advice}`);
}

/** The shortest text that such a column can have. */
export function blankOf(kept: Schema<unknown>): string | null {
  const form = formOf(kept);
  if (form.kind === 'optional') return null;
  if (form.kind !== 'text') throw new InvalidInputError('only a text can be .personal: players are named by t.player');
  return '-'.repeat(form.min);
}

/** The value as the schema reads it, or why it doesn't fit. */
export function validated<Value>(schema: Schema<Value>, value: unknown): Validated<Value> {
  try {
    return { value: schema.parse(value, 'it') };
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return { issues: [{ message: cause.message }] };
  }
}

function whole(min: number, max: number = min < 0 ? SIGNED_MAX : MAX): Column<number> {
  if (!(min <= max)) throw new InvalidInputError(`t.int(${min}, ${max}) allows no number: write the lower bound first`);
  if (min < 0 && Math.max(-min, max) > SIGNED_MAX)
    throw new InvalidInputError(
      `a t.int that may be negative ends at ±${SIGNED_MAX}: write t.int(${Math.max(min, -SIGNED_MAX)})`,
    );
  if (max > MAX) throw new InvalidInputError(`a t.int ends at ${MAX}: write t.int(${Math.min(min, MAX)})`);
  return column(integer(min, max));
}

function decimal(places: number, ...bounds: readonly number[]): Column<number> {
  const form = decimalForm(places, bounds);
  return column(exactSchema(form), { kept: roundingSchema(form) });
}

/** As the stock feature `land` describes a surveyed place. Versions of features are made of forms, so it stays `any`. */
const parcel: Schema<Parcel> = { ...surveyedParcel, form: { kind: 'any', looks: formOf(surveyedParcel) } };

/** The types that you can give to columns, arguments, pushes and events, such as `t.int` and `t.text(40)`. */
export const t = {
  /** A whole number. `t.int` allows 0 or more, and `t.int(min, max)` sets bounds. */
  int: described(whole.bind(undefined), {
    schema: integer(0, MAX),
    kept: integer(0, MAX),
    traits: [],
    initial: undefined,
    formerly: undefined,
    personal: undefined,
  }) as WholeColumn,
  /**
   * A text. `t.text(max)` allows up to `max` characters, and `t.text(min, max)` also sets a minimum. An erasure of its
   * row's player blanks it, unless it's `.kept`.
   */
  text: ((...bounds: readonly number[]) =>
    column(text(bounds.at(-2) ?? 0, bounds.at(-1) ?? 0), { isFreeText: true })) as TextColumn,
  /** An identifier in your rules, such as a quest's name. It has 1 to `max` characters: a to z, and hyphens. See also `t.identifier`. */
  slug: (max: number): Column<string> => column(text(1, max, /^[a-z-]+$/, 'a-z and -'), { kept: text(1, max) }),
  /** A designer's key, such as `Iron_Sword2` or `mod:ore/tin`. It has 1 to `max` ASCII letters, digits, and `_ - . : /`. */
  identifier(max: number): Column<string> {
    return column(text(1, max, /^[\w.:/-]+$/, 'A-Z, a-z, 0-9 and _ - . : /'), { kept: text(1, max) });
  },
  /**
   * A text that other players see, with up to `max` characters. It can't be blank, or have characters that hide or
   * distort the text around it. An erasure of its player blanks it.
   */
  visibleText: (max: number): Column<string> =>
    column(visibleText(max), { kept: text(1, max), personal: { kind: 'text', blank: '-' } }),
  /** `true` or `false`. */
  flag: column<boolean>(boolean()),
  /** One of the given words. */
  word: <const Word extends string>(...words: readonly Word[]): Column<Word> => column(oneOf(words)),
  /** A player's number. */
  player: column<number>(integer(1, MAX), { personal: { kind: 'player' } }),
  /** A point in the world's time, in Unix milliseconds. `.at()` runs a rule when that time comes. */
  time: column<number, 'time'>(integer(0, MAX), { traits: ['time'] }),
  /** The position of a thing. `lat` and `lon` are in units of 1e-7 degree, and `up` is the height in centimetres. */
  place: column<Spot, 'place'>(spot, { traits: ['place'] }),
  /** A key that counts up. The world gives each new row the next number. */
  id: column<number, 'key' | 'auto'>(integer(1, MAX), { traits: ['key', 'auto'] }),
  /** A unique number that counts up, for a table whose key is another column. */
  serial: column<number, 'auto' | 'index' | 'unique'>(integer(1, MAX), { traits: ['auto', 'index', 'unique'] }),
  /** A number that starts at 0, and that calls change with `add`. Merging copies sum up what each has added. */
  counter: column<number, 'counter' | 'default'>(integer(-SIGNED_MAX, SIGNED_MAX), {
    traits: ['counter', 'default'],
    initial: 0,
  }),
  /** A set of up to 1,000 values. Merging copies keep the values that each has added. */
  set: <Value extends string | number>(of: Column<Value>): Column<readonly Value[], 'set' | 'default'> => {
    refuseDecimals(of['~column'].kept, 'in a t.set', 'use t.distinct');
    return column(distinct(list(of['~column'].schema, SET_MAX)), {
      kept: distinct(list(of['~column'].kept, SET_MAX)),
      traits: ['set', 'default'],
      initial: [],
      each: of,
      personal: listMark(of),
    });
  },
  /** A list of up to `max` item IDs, without duplicates. */
  items: (max: number): Column<readonly number[]> => t.distinct(column(integer(1, MAX)), max),
  /** A parcel of land. Clients pass `{ lat, lon }`, and the call gets the parcel at that place. */
  parcel: column<Parcel>(parcel),
  /** A list of up to `max` values, without duplicates. */
  distinct: <Value extends string | number>(of: Column<Value>, max: number): Column<readonly Value[]> =>
    column(distinct(list(of['~column'].schema, max)), {
      kept: distinct(list(of['~column'].kept, max)),
      each: of,
      personal: listMark(of),
    }),
  /** A list of up to `max` values. */
  list: <Value>(of: Column<Value>, max: number): Column<readonly Value[]> =>
    column(list(of['~column'].schema, max), {
      kept: list(of['~column'].kept, max),
      personal: listMark(of),
      each: of,
      fields: of['~column'].fields,
      removedFields: of['~column'].removedFields,
    }),
  /** An object with these fields. */
  object: <C extends Columns>(given: C): Column<Readonly<KeptValues<C>>> => {
    const { columns: fields, removed: removedFields } = withoutRemoved(given);
    const facts = { kept: keptSchema(fields), personal: markOfFields(personalMarks(fields)), fields, removedFields };
    return column(innerSchema(fields), facts) as Column<unknown> as Column<Readonly<KeptValues<C>>>;
  },
  /**
   * A number with 1 to 9 decimal places, stored exactly. `t.decimal(2)` allows 0 or more, and `t.decimal(2, 0, 1)` sets
   * bounds. A rule's value is rounded to these places, and a player's must fit them.
   */
  decimal: decimal as DecimalColumn,
};

/** Returns the columns that stay, and the paths of all removed columns and fields. */
export function withoutRemoved(given: Columns): { readonly columns: Columns; readonly removed: readonly string[] } {
  // Node runs world files without checking their types, so a value may be anything.
  const isRemoved = (each: AnyColumn): boolean => (each as Partial<Removed> | null)?.kind === 'removed';
  const all = Object.entries(given);
  const removed = all.flatMap(([name, each]) =>
    isRemoved(each) ? [name] : (each?.['~column']?.removedFields ?? []).map((path) => `${name}.${path}`),
  );
  return {
    columns: removed.length === 0 ? given : Object.fromEntries(all.filter(([, each]) => !isRemoved(each))),
    removed,
  };
}

function listMark({ '~column': { personal } }: Pick<AnyColumn, '~column'>): PersonalMark | undefined {
  return personal && { kind: 'list', of: personal };
}

/** By column; `undefined` for those that say nothing of players. */
export function personalMarks(columns: Columns): Readonly<Record<string, PersonalMark | undefined>> {
  return Object.fromEntries(
    Object.entries(columns).map(
      ([
        name,
        {
          '~column': { personal },
        },
      ]) => [name, personal],
    ),
  );
}

/** The columns as one object. */
export function schemaOf<C extends Columns>(columns: C): Schema<ObjectOf<C>> {
  return object(
    Object.fromEntries(Object.entries(columns).map(([name, each]) => [name, each['~column'].schema])),
  ) as Schema<unknown> as Schema<ObjectOf<C>>;
}

/** As `schemaOf`, for what a rule hands over. */
export function keptSchema<C extends Columns>(columns: C): Schema<ObjectOf<C>> {
  return object(
    Object.fromEntries(Object.entries(columns).map(([name, each]) => [name, each['~column'].kept])),
  ) as Schema<unknown> as Schema<ObjectOf<C>>;
}

/** As `schemaOf`, for what comes from a caller: what is left out has its default. */
export function saidSchema(columns: Columns): Schema<Readonly<Record<string, unknown>>> {
  const [schema, defaults] = [schemaOf(columns), defaultsOf(columns)];
  if (defaults.length === 0) return schema;
  const form = formOf(schema);
  return {
    ...schema,
    form: form.kind === 'object' ? { ...form, defaults: Object.fromEntries(defaults) } : form,
    parse(input, path) {
      if (typeof input !== 'object' || input === null || Array.isArray(input)) {
        return schema.parse(input ?? Object.fromEntries(defaults), path);
      }
      const said: Record<string, unknown> = { ...input };
      for (const [name, initial] of defaults) said[name] ??= initial;
      return schema.parse(said, path);
    },
  };
}

/**
 * Only the form knows the defaults, and gateways fill them in by it. So no log decides by them.
 * They stay out of the form's JSON, because logs keep digests of that.
 */
function innerSchema<C extends Columns>(fields: C): Schema<ObjectOf<C>> {
  const [schema, defaults] = [schemaOf(fields), defaultsOf(fields)];
  if (defaults.length > 0) Object.defineProperty(schema.form, 'defaults', { value: Object.fromEntries(defaults) });
  return schema;
}

function defaultsOf(columns: Columns): readonly (readonly [string, unknown])[] {
  return Object.entries(columns).flatMap(([name, each]) => {
    const { initial } = each['~column'];
    return initial === undefined || initial === null ? [] : [[name, initial] as const];
  });
}
