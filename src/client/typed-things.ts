// Gives the things in a player's sight the types of their tables.
//
// `player.ts` adds these methods to `position`, and so does `simulate`. `position.things` keeps its loose type, because
// released programs read any column from it.
import type { Shown } from './stock-world.ts';
import type { KnownOffer } from './world-calls.ts';

type TablesIn<Name, Offer> = Offer extends { readonly things: infer Tables }
  ? { [Table in keyof Tables]: { readonly of: `${Name & string}.${Table & string}` } & Tables[Table] }[keyof Tables]
  : never;
type AllThings<Offers> = { [Name in keyof Offers]: TablesIn<Name, Offers[Name]> }[keyof Offers];

/** Names the tables of your own features that players see, as `feature.table`. */
export type ThingTable<World> = AllThings<KnownOffer<World>>['of' & keyof AllThings<KnownOffer<World>>] & string;

/** The `of`, `key` and `row` of a table's things. `row` has only the `.seen` columns. */
export type ThingOf<World, Table> = Extract<AllThings<KnownOffer<World>>, { readonly of: Table }>;

/** The methods of `position` that know the world's tables. */
export type TypedThings<World, Seen> = [AllThings<KnownOffer<World>>] extends [never]
  ? unknown
  : {
      /** Returns one table's things in sight, with typed keys and rows: `thingsOf('woods.herbs')`. */
      thingsOf<Table extends ThingTable<World>>(
        table: Table,
      ): readonly Shown<Omit<Seen, 'of' | 'key' | 'row'> & ThingOf<World, Table>>[];
      /** Returns whether a thing belongs to this table, and narrows its type. Use it in `onThing`, or on `map.things`. */
      isOf<Thing extends { readonly of: string }, Table extends ThingTable<World>>(
        thing: Thing,
        table: Table,
      ): thing is Thing & ThingOf<World, Table>;
    };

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
