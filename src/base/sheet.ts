// The cells of a spreadsheet's export, and how to find its heading and its rows.
//
// `adapters/csv/tables.ts` splits the text. Lists of players and designers' data are both read with these functions.
// Kept code calls them again in a replay, so a change that reads accepted cells differently changes stored worlds.

const SUM = /^(?:(?:grand |sub)?totals?|sum|summe|gesamt):?$/i;
/** Pasted cells bring invisible characters along. */
const BLANK_ENDS = /^[\s\u200b\u200e\u200f]+|[\s\u200b\u200e\u200f]+$/g;

export interface Row {
  /** The line on which the row begins. */
  readonly line: number;
  readonly cells: readonly string[];
}

/** A text as one delimiter splits it. */
export interface Sheet {
  /** Empty rows are left out. */
  readonly rows: readonly Row[];
  /** Says why the reading ended early. */
  readonly fault?: string | undefined;
}

export interface HeadedSheet extends Sheet {
  readonly head: Row | undefined;
}

export function filledIn(row: Row | undefined): readonly string[] {
  return row?.cells.filter((cell) => cell !== '') ?? [];
}

export function trimmedCell(cell: string): string {
  return cell.replaceAll(BLANK_ENDS, '');
}

/** `Player ID`, `player_id` and `playerId` are the same heading. */
export function headingKey(heading: string): string {
  return heading.toLowerCase().replaceAll(/[\s_:-]/g, '');
}

/**
 * Chooses among the readings of one text. The right delimiter finds a heading earliest, and splits it into the most
 * cells. On a tie, the widest reading wins, because it exposes stray cells.
 */
export function chooseSheet(readings: readonly Sheet[], isHead: (row: Row) => boolean): HeadedSheet {
  const headed = readings.map((sheet) => {
    const head = sheet.rows.find(isHead);
    const width = sheet.rows.reduce((most, { cells }) => Math.max(most, cells.length), 0);
    return { ...sheet, head, width, line: head?.line ?? Number.MAX_SAFE_INTEGER };
  });
  const [best] = headed.toSorted(
    (a, b) => a.line - b.line || filledIn(b.head).length - filledIn(a.head).length || b.width - a.width,
  );
  return best ?? { rows: [], head: undefined };
}

/** Joined exports and printed pages repeat the heading. Those repeats are left out. */
export function rowsUnder(head: Row, rows: readonly Row[]): readonly Row[] {
  const repeat = filledIn(head).length > 1 ? head.cells.join() : undefined;
  return rows.filter(({ line, cells }) => line > head.line && cells.join() !== repeat);
}

/** Says why a row's cells don't line up with the heading. The sentence lacks its subject. */
export function shapeFault({ cells }: Row, head: Row): string | undefined {
  const columns = head.cells.findLastIndex((cell) => cell !== '') + 1;
  if (cells.slice(columns).some((cell) => cell !== '')) {
    return 'has more cells than the heading. Give each column a heading, and put cells with separators in quotes';
  }
  if (cells.length === 1 && columns > 1) return 'is no row of the table. Delete it, or add its other cells';
  return undefined;
}

/** Whether the cell labels a row of totals. */
export function isSumLabel(cell: string): boolean {
  return SUM.test(cell);
}
