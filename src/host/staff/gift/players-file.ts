// Reads a list of players, as people save it from a spreadsheet, a form or an editor.
//
// `listed-players.ts` looks the entries up. A list has one player per line, or is a table whose heading names the
// players' column. The reader never guesses: a wrong guess pays the wrong player. It's pure.
import { tablesIn } from '../../../adapters/csv/tables.ts';
import { InvalidInputError } from '../../../base/errors.ts';
import { chooseSheet, filledIn, headingKey, isSumLabel, type Row, rowsUnder, shapeFault } from '../../../base/sheet.ts';
import { plainText } from '../../core/lines.ts';

/** Says how to read a cell of digits: as a player's number, as a name, or as whichever fits. */
export type Digits = 'number' | 'name' | 'either';

/** These headings clearly mean players. If a table has several, the first of this list counts. */
const CLEAR: ReadonlyMap<string, Digits> = new Map([
  ['player', 'either'],
  ['players', 'either'],
  ['playerid', 'number'],
  ['playernumber', 'number'],
  ['login', 'name'],
  ['loginname', 'name'],
  ['username', 'name'],
  ['playername', 'name'],
]);
/** These headings mean players only if no other column could. */
const VAGUE: ReadonlyMap<string, Digits> = new Map([
  ['name', 'name'],
  ['account', 'either'],
  ['id', 'number'],
  ['number', 'number'],
]);
const HEADINGS_SHOWN_MAX = 10;

export interface Entry {
  /** The line on which the row begins. */
  readonly line: number;
  readonly text: string;
  /** In a table with a column of numbers beside the names, this cell must name the same player. */
  readonly number?: string;
}

export interface PlayerList {
  readonly entries: readonly Entry[];
  readonly digits: Digits;
  /** The heading of the players' column, if the list has one. */
  readonly heading: Entry | undefined;
  /** The cells above the heading, which were taken for titles. */
  readonly titles: readonly Entry[];
}

/** `column` is a heading that the operator has named. Throws `InvalidInputError` with the line and the fix. */
export function playersInFile(text: string, column?: string): PlayerList {
  const isHeading = (cell: string): boolean =>
    column === undefined
      ? CLEAR.has(headingKey(cell)) || VAGUE.has(headingKey(cell))
      : headingKey(cell) === headingKey(column);
  const { rows, head, fault } = chooseSheet(tablesIn(text), ({ cells }) => cells.some(isHeading));
  if (fault !== undefined) throw new InvalidInputError(fault);
  const paired = head !== undefined && column === undefined ? pairedList(head, rows) : undefined;
  if (paired !== undefined) return paired;
  if (head !== undefined) return listUnder(head, column === undefined ? columnIn(head) : only(head, column), rows);
  if (column === undefined) return plainList(rows);
  throw new InvalidInputError(`no column has the heading "${plainText(column)}". Correct --column`);
}

/** Reads a table such as `id,name`. Either column could mean the players, so it counts only if both agree. */
function pairedList(head: Row, rows: readonly Row[]): PlayerList | undefined {
  const keys = head.cells.map(headingKey);
  const vague = keys.filter((key) => VAGUE.has(key));
  const numbers = keys.findIndex((key) => VAGUE.get(key) === 'number');
  const names = keys.findIndex((key) => VAGUE.has(key) && VAGUE.get(key) !== 'number');
  if (keys.some((key) => CLEAR.has(key)) || vague.length !== 2 || numbers < 0 || names < 0) return undefined;
  const [list, body] = [listUnder(head, names, rows), rowsUnder(head, rows)];
  return { ...list, entries: list.entries.map((entry, at) => ({ ...entry, number: body[at]?.cells[numbers] ?? '' })) };
}

function columnIn(head: Row): number {
  const keys = head.cells.map(headingKey);
  const clear = [...CLEAR.keys()].find((key) => keys.includes(key));
  if (clear !== undefined) return only(head, clear);
  const [vague = '', ...others] = keys.filter((key) => VAGUE.has(key));
  // Forms and spreadsheets number their rows in a column "Id".
  const mayCountRows = VAGUE.get(vague) === 'number' && filledIn(head).length > 1;
  if (others.length === 0 && !mayCountRows) return keys.indexOf(vague);
  throw new InvalidInputError(
    `line ${head.line} doesn't say which column has the players (${shown(head)}). Name its heading with --column`,
  );
}

function only({ line, cells }: Row, heading: string): number {
  const keys = cells.map(headingKey);
  const place = keys.indexOf(headingKey(heading));
  if (place === keys.lastIndexOf(headingKey(heading))) return place;
  throw new InvalidInputError(`line ${line} has two columns "${plainText(cells[place] ?? '')}". Rename one of them`);
}

function listUnder(head: Row, column: number, rows: readonly Row[]): PlayerList {
  const entryOf = ({ line, cells }: Row): Entry => ({ line, text: cells[column] ?? '' });
  const [heading, body] = [entryOf(head), rowsUnder(head, rows)];
  for (const row of body) {
    const fault = shapeFault(row, head) ?? faultOf(row, head, column);
    if (fault !== undefined) throw new InvalidInputError(`line ${row.line} (${shown(row)}) ${fault}`);
  }
  const titles = rows.filter(({ line }) => line < head.line).map(entryOf);
  const digits = CLEAR.get(headingKey(heading.text)) ?? VAGUE.get(headingKey(heading.text)) ?? 'either';
  return { entries: body.map(entryOf), digits, heading, titles: titles.filter(({ text }) => text !== '') };
}

function faultOf({ cells }: Row, head: Row, column: number): string | undefined {
  const [text = '', heading = ''] = [cells[column], head.cells[column]];
  if (text === '') return 'names no player. Fill it in, or delete the line';
  if (text === heading || isSumLabel(text)) {
    return "looks like a heading or a sum. Delete the line, or write the player's number, such as #12";
  }
  return undefined;
}

function plainList(rows: readonly Row[]): PlayerList {
  const wide = rows.find((row) => filledIn(row).length > 1);
  if (wide !== undefined) {
    throw new InvalidInputError(
      `line ${wide.line} has several cells (${shown(wide)}). Write one player in each line, and numbers without ` +
        'separators. In a table, call the players\' column "player", or name its heading with --column',
    );
  }
  const entries = rows.map((row) => ({ line: row.line, text: filledIn(row).join('') }));
  return { entries, digits: 'either', heading: undefined, titles: [] };
}

function shown(row: Row): string {
  const cells = filledIn(row);
  const more = cells.length > HEADINGS_SHOWN_MAX ? ` and ${cells.length - HEADINGS_SHOWN_MAX} more` : '';
  return plainText(cells.slice(0, HEADINGS_SHOWN_MAX).join(' | ')) + more;
}
