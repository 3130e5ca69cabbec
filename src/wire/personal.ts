// What rows say of players: whose they are, and which texts players wrote. Exports and erasures go by it.
//
// Columns have these marks (`columns.ts`): `t.player` says who, and a text belongs to the first player of its row, or of the object in
// which it stands. `world/personal` finds the rows of a player with them, and blanks what the player wrote.
import type { AuditLine } from './staff/audit-log.ts';
import { shape } from './calls/call-shape.ts';
import { column, schemaOf, t } from './columns.ts';
import { COMMAND_BYTES_MAX } from './calls/command.ts';
import { InvalidInputError } from '../base/errors.ts';
import { checkedFields, checkedKey, isObject } from './json-checks.ts';
import type { PersonalMarks } from './personal-marks.ts';
import { list, nothing, nullable, object, type Schema, text } from './schema.ts';
import type { RowTraffic } from './staff/row-traffic.ts';

/** Calls of each log that no feature has: our own services make them. */
export const FIND_PERSONAL = '$personal';
export const EDIT_ROWS = '$edit-rows';
/** Of each feature whose copies are changed apart. It blanks its own rows, since what it has done there travels as it is. */
export const ERASE_PLAYER = '$erase';

/** Staff name the store by this where they would name a log. No group or region can have the name. */
export const STORE_AS_LOG = '$store';

/** With a log's name behind it, this names the trouble that stops erasures and exports in that log. */
export const ERASURES_OF = 'erasures of ';

/** One entry edits no more rows. */
export const EDITS_MAX = 500;

/** Columns and their values, as JSON has them. */
export type RowValues = Readonly<Record<string, unknown>>;

/** A change of one row, whatever feature has it. */
export interface RowEdit {
  /** The table, as the archive calls it. */
  readonly of: string;
  readonly key: unknown;
  /** Columns that must still have these values. Else the row stays as it is. */
  readonly was: RowValues;
  /** The columns to change; `null` deletes the row. */
  readonly set: RowValues | null;
}

/** Where a row stands in one compound index, among the rows that have the same values in all but the last column. */
export interface RowRank {
  readonly index: string;
  readonly columns: readonly string[];
  /** The rank if the highest value comes first. Rows that tie share a rank. */
  readonly descending: number;
  readonly ascending: number;
  /** How many rows it's ranked among. */
  readonly among: number;
}

/** A row that says something of a player. */
export interface PersonalRow {
  readonly of: string;
  readonly key: unknown;
  /** What the player may read of it. */
  readonly row: RowValues;
  /** Absent if its table has no compound index. */
  readonly ranks?: readonly RowRank[];
  /** What the row becomes if the player is erased. Absent if it says nothing that has to go. */
  readonly erased?: Pick<RowEdit, 'was' | 'set'> & Partial<Pick<RowEdit, 'of'>>;
}

/** Where the next page begins: in this table, behind this row. */
export interface PersonalPlace {
  readonly of: string;
  readonly after: unknown;
}

export interface PersonalPage {
  readonly rows: readonly PersonalRow[];
  /** `null` at the end. */
  readonly next: PersonalPlace | null;
  /** The first page of the store lists all its features that have data of players. */
  readonly features?: readonly string[];
  /** A log whose rows can move says which moves it has seen. */
  readonly traffic?: RowTraffic | undefined;
}

const BYTES = '~bytes';
/** Of a feature's name and a table's together. */
const TABLE_NAME_MAX = 256;

/** Travels as the text of its JSON, with bytes in it. `parse` checks what callers send; answers need none. */
export function jsonText<Value>(max: number, parse: Schema<Value>['parse'] = (input) => input as Value): Schema<Value> {
  return {
    form: { kind: 'any', isText: true },
    parse,
    encode: (writer, value) =>
      void writer.text(
        JSON.stringify(value, (_name, each: unknown) => (each instanceof Uint8Array ? { [BYTES]: [...each] } : each)),
      ),
    decode(reader) {
      const json = reader.text(max);
      try {
        return JSON.parse(json, (_name, each: unknown) => bytesIn(each)) as Value;
      } catch (cause) {
        throw new InvalidInputError('the text is no JSON', { cause });
      }
    },
  };
}

function bytesIn(value: unknown): unknown {
  const isBytes = typeof value === 'object' && value !== null && BYTES in value && Array.isArray(value[BYTES]);
  return isBytes ? Uint8Array.from(value[BYTES] as readonly number[]) : value;
}

const tableName = text(1, TABLE_NAME_MAX);
const rowKey = jsonText(COMMAND_BYTES_MAX, checkedKey);
const rowValues = jsonText(COMMAND_BYTES_MAX, checkedFields);
const place = nullable(
  object({ of: tableName, after: jsonText(COMMAND_BYTES_MAX, (input, path) => checkedKey(input ?? null, path)) }),
);
const placeAsText = jsonText<PersonalPlace | null>(COMMAND_BYTES_MAX, place.parse);
/** The log checks it too, because entries from before 0.2.0 may hold any JSON. */
export const checkedPlace: Schema<PersonalPlace | null> = {
  ...placeAsText,
  decode: (reader) => place.parse(placeAsText.decode(reader), 'from'),
};
/** A `set` that is left out must not delete the row. */
const changes = jsonText(COMMAND_BYTES_MAX, (input, path) => (input === null ? null : checkedFields(input, path)));
const rowEdits = list(object({ of: tableName, key: rowKey, was: rowValues, set: changes }), EDITS_MAX);

/** All rows that name a player, page by page. A page may be empty and not the last. */
export const findPersonal = shape(
  schemaOf({ player: t.player, from: column(checkedPlace) }),
  jsonText<PersonalPage>(Number.MAX_SAFE_INTEGER),
  [],
);

/** Changes rows as people or our services want it. Which rows, and what becomes of them, stands in the command: so all copies do the same. */
export const editRows = shape(
  jsonText<readonly RowEdit[]>(COMMAND_BYTES_MAX, rowEdits.parse),
  schemaOf({ edited: t.int }),
  [],
);

export const erasePlayer = shape(schemaOf({ player: t.player }), nothing, []);
/** All rows of such a feature that name the player who asks. */
export const findMerged = shape(schemaOf({}), jsonText<readonly PersonalRow[]>(Number.MAX_SAFE_INTEGER), []);

/**
 * The table of a fact that is about no thing: from this line of the audit log on, the log has nothing of the player with this key. What the
 * archive and older lines have of them goes, too.
 */
export const ERASED = '$erased';

/** Which columns of a table have texts of players. A fact of `ERASED` has it as JSON, by table. */
export interface WrittenColumns {
  /** The columns of its key, with a slash between them. */
  readonly key: string;
  readonly marks: PersonalMarks;
  /** Rows of an erased player go as a whole, with their key. */
  readonly areDeleted?: boolean;
  /** Names all columns of a studio's table. An older line may have others, whose texts then go too. */
  readonly known?: readonly string[];
}

/** The players who are erased by a line. */
export function erasedBy({ facts = [] }: Pick<AuditLine, 'facts'>): readonly number[] {
  return facts.flatMap(({ of, key }) => (of === ERASED ? [Number(key)] : []));
}

/** The log's own check. It's looser than the schema, and must stay so: old entries replay by it. */
export function areEdits(edits: unknown): edits is readonly RowEdit[] {
  return Array.isArray(edits) && edits.length <= EDITS_MAX && edits.every(isEdit);
}

function isEdit(edit: unknown): boolean {
  if (!isObject(edit)) return false;
  const { of, was, set } = edit;
  return typeof of === 'string' && isObject(was) && (set === null || isObject(set));
}
