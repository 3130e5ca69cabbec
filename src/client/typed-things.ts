// Gives the things in a player's sight the types of their tables.
//
// `player.ts` adds these methods to `position`, and so does `simulate`. `position.things` keeps its loose type, because
// programs may read any column from it.
import type { Shown } from './stock-world.ts';
import type { KnownOffer } from './world-calls.ts';

type TablesIn<Name, Offer> = Offer extends { readonly things: infer Tables }
  ? { [Table in keyof Tables]: { readonly of: `${Name & string}.${Table & string}` } & Tables[Table] }[keyof Tables]
  : never;
type AllThings<Offers> = { [Name in keyof Offers]: TablesIn<Name, Offers[Name]> }[keyof Offers];

/** The `of`, `key` and `row` of a table's things. `row` has only the `.seen` columns. */
export type ThingOf<World, Table> = Extract<AllThings<KnownOffer<World>>, { readonly of: Table }>;

interface TableMethods<Thing extends Named, Seen> {
  /** Returns one table's things in sight, with typed keys and rows: `thingsOf('woods.herbs')`. */
  thingsOf(table: Thing['of']): readonly Shown<Omit<Seen, 'of' | 'key' | 'row'> & Thing>[];
  /** Returns whether a thing belongs to this table, and narrows its type. Use it in `onThing`, or on `map.things`. */
  isOf(thing: Named, table: Thing['of']): thing is Thing;
}
type Takers<Thing, Seen> = Thing extends Named ? (methods: TableMethods<Thing, Seen>) => void : never;

/**
 * The methods of `position` that know your tables. Each table adds an overload, so a player still fits a function that
 * was written for a world with fewer features.
 */
export type TypedThings<World, Seen> =
  Takers<AllThings<KnownOffer<World>>, Seen> extends (methods: infer All) => void ? All : unknown;

interface Named {
  readonly of: string;
}

/** Returns the methods of `TypedThings`. `complete` adds further fields to each thing that `thingsOf` returns. */
export function typedThings<Thing extends Named>(
  inSight: () => Iterable<Thing>,
  complete: (thing: Thing) => Thing = (thing) => thing,
): object {
  const isOf = (thing: Named, table: string): boolean => thing.of === table;
  return { isOf, thingsOf: (table: string) => [...inSight()].filter((thing) => isOf(thing, table)).map(complete) };
}
