// Blanks an erased player's names and texts in the archive's records of staff. Both databases use it.
//
// The archive keeps these records after the world has forgotten them, so no edit of a log can reach them.
import { blankedRecord, LOOKS, STAFF_CALLS } from '../../wire/staff/staff-records.ts';

export const STAFF_KINDS: readonly string[] = [STAFF_CALLS, LOOKS];

export interface StaffThing {
  readonly kind: string;
  readonly id: string;
  /** The row as JSON. */
  readonly row: string;
}

/** Returns only the records that change. */
export function blankedThings(things: readonly StaffThing[], players: readonly number[]): readonly StaffThing[] {
  const erased = new Set(players);
  return things.flatMap(({ kind, id, row }) => {
    const values = JSON.parse(row) as Readonly<Record<string, unknown>>;
    const changes = blankedRecord(kind, values, erased);
    return Object.keys(changes).length === 0 ? [] : [{ kind, id, row: JSON.stringify({ ...values, ...changes }) }];
  });
}

/** The statements for PostgreSQL. A call has its players as a JSON list in a text, and a look has one player. */
export const POSTGRES_STAFF = {
  find: `select kind, id, "row"::text from things where log = $1 and kind = any($2) and
    string_to_array(btrim(coalesce("row" ->> 'players', "row" ->> 'player'), '[]'), ',') && $3::text[]`,
  update: 'update things set "row" = $1 where log = $2 and kind = $3 and id = $4',
} as const;

/** The same for SQLite, with lists as JSON. */
export const SQLITE_STAFF = {
  find: `select kind, id, "row" from things where log = ? and kind in (select value from json_each(?)) and exists
    (select 1 from json_each(?) where instr(',' || trim(coalesce("row" ->> 'players', "row" ->> 'player'), '[]') || ',',
    ',' || value || ',') > 0)`,
  update: 'update things set "row" = ? where log = ? and kind = ? and id = ?',
} as const;
