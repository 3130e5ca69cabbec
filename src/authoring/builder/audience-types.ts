// Defines the types of `.sight`, and those by which clients know the rows of things.
import type { Shown } from '../../wire/columns.ts';
import type { ReadParts } from './context.ts';
import type { Other } from '../core/plan.ts';
import type { KeyOf, Marked, Table } from '../core/table.ts';

/** The result of a feature's `.sight`. */
export interface PlayerGroups {
  /** The player belongs to these groups, and sees all that is shown to one of them. Name up to 32. */
  readonly groups?: readonly string[];
  /** Only members of these groups see the player. Name up to 8. `[]` means nobody, and `null` everybody. */
  readonly shownTo?: readonly string[] | null;
}

type OwnRows<Part> =
  Part extends Table<infer Row, infer Key, unknown, unknown, unknown>
    ? [Key] extends ['player']
      ? { get(player: number): Readonly<Row> | undefined }
      : never
    : Part extends Other<string, infer Parts>
      ? OwnTables<Parts>
      : never;
type OwnTables<P> = {
  readonly [Name in keyof P as [OwnRows<P[Name]>] extends [never] ? never : Name]: OwnRows<P[Name]>;
};
type Mirrors<P> = { [Name in keyof P]: P[Name] extends { readonly '~source': unknown } ? Name : never }[keyof P];

/** The argument of `.sight`: `player`, the feature's mirrors, and the tables whose only key is `player`. */
export type SightContext<P> = Shown<
  OwnTables<P> & Pick<ReadParts<P>, Mirrors<P> & keyof ReadParts<P>> & { readonly player: number }
>;

/** Holds the key and the `.seen` columns of each table that players see. Several key columns travel as one text. */
export type ThingsIn<P> = {
  readonly [Name in keyof P]: P[Name] extends Table<infer Row, infer Key, unknown, unknown, infer Marks>
    ? [Marked<Marks, 'seen'>] extends [never]
      ? never
      : {
          readonly key: KeyOf<Row, Key> extends object ? string : KeyOf<Row, Key>;
          readonly row: {
            readonly [Column in Exclude<Marked<Marks, 'seen'>, PlaceOf<Marks>> & keyof Row]: Row[Column];
          };
        }
    : never;
};
/** The column that says where a row is doesn't travel with the others. */
type PlaceOf<Marks> = [Marked<Marks, 'place'>] extends [never] ? 'player' : Marked<Marks, 'place'>;
