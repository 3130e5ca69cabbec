// `settings()`: typed values that staff change while the game runs, as a part of features.
//
// This file has the part and its types. `settings-kind.ts` plugs it in, and `calendar/` has the features behind it.
import { InvalidInputError } from '../../base/errors.ts';
import type { Call } from '../../wire/calls/offer.ts';
import type { AnyColumn, Shown, TraitsOf, ValueOf } from '../../wire/columns.ts';
import { DataRows } from '../data/data-rows.ts';
import type { OverridableSheet } from '../data/overridable-sheet.ts';
import type { SomeParts } from '../core/some-part.ts';
import { mustBeColumns } from '../core/table.ts';
import { checkedValue, type DeclaredSettings } from './tunables.ts';

declare const TYPES: unique symbol;

/** The part that `settings()` makes. `Values` is what rules read, `Seen` what clients watch, and `Named` what staff set. */
export interface Settings<Values = unknown, Seen = unknown, Named = unknown> {
  readonly kind: 'settings';
  readonly [TYPES]?: { readonly values: Values; readonly seen: Seen; readonly named: Named };
}

type Sheet = { readonly '~overridable': { readonly table: unknown; readonly cells: unknown } };
type Fitting<Given> = Given extends Sheet
  ? Given
  : Given extends AnyColumn
    ? ('default' | 'optional') & TraitsOf<Given> extends never
      ? 'a setting needs a value until staff set one: write .default(value)'
      : Given
    : "a setting is a column, or a dataTable with { overridable: ['price'] }";

/** Marks the values of a part in a rule's context. It's only a type. */
export interface SettingsMark {
  readonly '~settings'?: true;
}
type ValuesOf<S> = Shown<{
  readonly [Name in keyof S]: S[Name] extends Sheet ? S[Name]['~overridable']['table'] : ValueOf<S[Name]>;
}>;
type SeenOf<S> = Shown<{
  readonly [
    Name in keyof S as S[Name] extends Sheet ? never : 'seen' extends TraitsOf<S[Name]> ? Name : never
  ]: ValueOf<S[Name]>;
}>;
/** Pairs each name with the type of its value. */
type NamedOf<S> = {
  [Name in keyof S & string]: S[Name] extends { readonly '~overridable': { readonly cells: infer Cells } }
    ? { [Column in keyof Cells & string]: [`${Name}.${string}.${Column}`, Cells[Column]] }[keyof Cells & string]
    : [Name, ValueOf<S[Name]>];
}[keyof S & string];

/** The second argument of `costs`: the feature's settings, under the names of their parts. */
export type SettingsIn<Context> = {
  readonly [Name in keyof Context as '~settings' extends keyof Context[Name] ? Name : never]: Context[Name];
};
/** Clients get a query for each part with `.seen` settings, under the part's name. */
export type SeenQueries<P> = {
  [
    Name in keyof P as P[Name] extends Settings<unknown, infer Seen>
      ? [keyof Seen] extends [never]
        ? never
        : Name
      : never
  ]: P[Name] extends Settings<unknown, infer Seen> ? Call<null, Seen> : never;
};
/** Pairs the full name of each setting and cell in these parts with the type of its value. */
export type NamedSettings<P> = {
  [Name in keyof P & string]: P[Name] extends Settings<unknown, unknown, infer Named>
    ? Named extends [infer Own extends string, infer Value]
      ? [`${Name}.${Own}`, Value]
      : never
    : never;
}[keyof P & string];

/** Dots separate the pieces of a setting's name. */
const NAME = /^[A-Za-z][\w-]{0,63}$/;
const ALLOWED_TRAITS: readonly string[] = ['default', 'optional', 'seen', 'time', 'set'];

/**
 * Declares values that staff can change and plan without a publish. List the result among the parts of each feature
 * that reads them. Each column needs a default, and clients can watch those with `.seen`. A `dataTable` with the option
 * `overridable` lets staff override its cells.
 *
 * @example
 * const tuning = settings({ lootTimes: t.int(1, 5).default(1), winterFair: t.flag.default(false).seen });
 */
export function settings<S extends object>(
  given: S & { readonly [Name in keyof S]: NoInfer<Fitting<S[Name]>> },
): Settings<ValuesOf<S> & SettingsMark, SeenOf<S>, NamedOf<S>> {
  const all = Object.entries(Object(given) as object) as [string, unknown][];
  if (all.length === 0)
    throw new InvalidInputError('settings() needs columns: write settings({ lootTimes: t.int(1, 5).default(1) })');
  const [columns, sheets] = [new Map<string, AnyColumn>(), new Map<string, OverridableSheet>()];
  for (const [name, each] of all) {
    if (!NAME.test(name))
      throw new InvalidInputError(`"${name}" can't name a setting: write up to 64 letters, digits, _ and -`);
    const sheet = DataRows.sheetOf(each);
    if (sheet !== undefined) sheets.set(name, sheet);
    else if (each instanceof DataRows)
      throw new InvalidInputError(
        `say which columns of "${name}" staff may change: give dataTable { overridable: ['price'] }`,
      );
    else columns.set(name, mustBeColumns({ [name]: each })[name] as AnyColumn);
  }
  const defaults = Object.fromEntries(Array.from(columns, ([name, column]) => [name, defaultOf(name, column)]));
  const declared: DeclaredSettings = { kind: 'settings', columns, defaults, sheets };
  return declared;
}

/** Returns the parts of a feature that are settings, by name. */
export function settingsAmong(parts: SomeParts): readonly (readonly [string, DeclaredSettings])[] {
  return Object.entries(parts).filter((entry): entry is [string, DeclaredSettings] => entry[1].kind === 'settings');
}

function defaultOf(name: string, column: AnyColumn): unknown {
  const { traits, initial, formerly, personal } = column['~column'];
  const wrong = (rest: string): Error => new InvalidInputError(`the setting "${name}" ${rest}`);
  const odd = traits.find((trait) => !ALLOWED_TRAITS.includes(trait));
  if (odd !== undefined) throw wrong(`can't be marked as ${odd}: only columns of tables can`);
  if (formerly !== undefined)
    throw wrong("can't have .was(): end the old name's entries, and plan them under the new one");
  if (JSON.stringify(personal ?? null).includes('"player"'))
    throw wrong('names players, whom a designer may not see: keep them in a table');
  if (initial === undefined) throw wrong('needs a value until staff set one: write .default(value)');
  try {
    return checkedValue(column, initial);
  } catch (cause) {
    throw cause instanceof InvalidInputError ? wrong(`has a default that doesn't fit: ${cause.message}`) : cause;
  }
}
