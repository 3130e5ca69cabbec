// Defines how a stock feature says where it keeps data of players, if its columns are older than personal marks.
//
// Features declare these rules in their `stockTraits`. Exports and erasures read them through `declared-rows.ts`.
// A new feature needs none, because its columns say it (`wire/columns.ts`).
import type { PersonalMark, PersonalMarks } from '../../wire/personal-marks.ts';
import type { PersonalRow, RowEdit, RowValues, WrittenColumns } from '../../wire/personal.ts';
import type { Table } from '../tables/table.ts';

export const PLAYER_MARK: PersonalMark = { kind: 'player' };
export const TEXT_MARK: PersonalMark = { kind: 'text', blank: '' };

export interface PersonalRules<State = unknown> {
  /** The rules of single tables, by their saved names. */
  readonly tables?: Readonly<Record<string, PersonalTable>>;
  /** Returns the player's rows that no marks find. */
  rowsOf?(player: number, state: State, tables: ReadonlyMap<string, Table>): readonly PersonalRow[];
  /** No command runs in a retired feature. So this returns rows whose edits do the work of `beforeErasing`. */
  retiredRowsOf?(player: number, tables: ReadonlyMap<string, Table>): readonly PersonalRow[];
  /** Edits a row that is in no table. Returns `false` if there is no such row. `log` is the log's name. */
  edit?(state: State, edit: RowEdit, log: string): boolean;
  /** Describes the players' texts in the audit log that come from no table, by the name of their facts. */
  readonly written?: Readonly<Record<string, WrittenColumns>>;
  /** Returns a service command that must run before this row of the player is erased, or `undefined`. */
  beforeErasing?(row: PersonalRow, player: number): Uint8Array | undefined;
  /** The feature gets rows when a player only enters, or when staff act. So its rows don't show that a guest played. */
  readonly showsNoPlay?: true;
}

export interface PersonalTable {
  /** These marks replace those of the columns. Each marked player must be the key, or have an index. */
  readonly marks?: PersonalMarks;
  /** An erasure deletes the player's rows instead of blanking them. */
  readonly areDeleted?: true;
  /** This column tells a row from a later one with the same key, which an erasure must leave alone. */
  readonly versionColumn?: string;
  /** Describes the table's rows in the audit log, if the marks don't. */
  readonly written?: WrittenColumns;
}

/** Returns the row with this key, if any. `blank` returns its columns after an erasure, or `null` to delete it. */
export function keyedRow(
  table: Table | undefined,
  key: number,
  blank: (row: RowValues) => RowEdit['set'],
): readonly PersonalRow[] {
  const found = table?.get(key) as RowValues | undefined;
  if (table === undefined || found === undefined) return [];
  const set = blank(found);
  const isSame = set !== null && Object.entries(set).every(([name, value]) => found[name] === value);
  const row = Object.fromEntries(
    Object.entries(found).filter(([name, value]) => name !== 'nonce' && !(value instanceof Uint8Array)),
  );
  return [{ of: table.name, key, row, ...(isSame ? {} : { erased: { was: {}, set } }) }];
}
