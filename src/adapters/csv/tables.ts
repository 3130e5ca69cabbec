// Splits a text into rows and cells, once for each delimiter that spreadsheets use.
//
// `base/sheet.ts` chooses the reading that has the expected heading. `csv-parse` handles quotes and cells of several
// lines (RFC 4180). Pure.
import { CsvError, parse } from 'csv-parse/sync';
import { InvalidInputError } from '../../base/errors.ts';
import { filledIn, type Row, type Sheet, trimmedCell } from '../../base/sheet.ts';

const DELIMITERS = [',', ';', '\t', '|'];
/** Excel takes the delimiter from such a first line. */
const SEPARATOR_LINE = /^"?sep=([^\n"])"?[,;\t ]*(?=\n|$)/i;
/** Exports write `="002"`, so that Excel keeps the zeros. */
const TEXT_FORMULA = /^="(.*)"$/;

/** Excel saves at most half as many, also if it adds empty rows. */
const LINES_MAX: number = 2 ** 21;
/** In JSON, a row and each of its cells take at least this much beside their text. */
const [ROW_BYTES, CELL_BYTES] = [20, 3];

/** Bounds all readings of a text together, counted as JSON. Tiny cells take many times their size in memory. */
export interface CellLimit {
  readonly bytesMax: number;
  readonly refusal: string;
}

/** It holds a million rows with a few short cells each. */
const USUAL_LIMIT = {
  bytesMax: 64 * 1024 * 1024,
  refusal: 'it has too many cells. Remove further columns, or split it',
};

/** Throws `InvalidInputError` with the limit's refusal, before the cells fill the memory. */
export function tablesIn(text: string, { bytesMax, refusal }: CellLimit = USUAL_LIMIT): readonly Sheet[] {
  const plain = text.replaceAll(/\r\n?/g, '\n');
  if (plain.split('\n', LINES_MAX + 1).length > LINES_MAX) throw new InvalidInputError(refusal);
  let bytes = 0;
  const count = (cells: readonly string[]): void => {
    bytes += cells.reduce((sum, cell) => sum + CELL_BYTES + cell.length, ROW_BYTES);
    if (bytes > bytesMax) throw new InvalidInputError(refusal);
  };
  const [, named] = SEPARATOR_LINE.exec(plain) ?? [];
  if (named !== undefined) return [tableOf(plain.replace(SEPARATOR_LINE, ''), named, count)];
  const used = DELIMITERS.filter((delimiter) => plain.includes(delimiter));
  return (used.length === 0 ? [','] : used).map((delimiter) => tableOf(plain, delimiter, count));
}

function tableOf(text: string, delimiter: string, count: (cells: readonly string[]) => void): Sheet {
  const rows: Row[] = [];
  let line = 1;
  const lines = text.split('\n');
  const keep = (record: string[], { lines: last }: { readonly lines: number }): null => {
    // The lenient parser leaves the quotes in a cell that goes on behind its closing quote.
    const isDoubtful = record.some((cell) => cell.startsWith('"'));
    const cells = isDoubtful ? strictCells(lines.slice(line - 1, last), delimiter) : undefined;
    const row = { line, cells: (cells ?? record).map(cleaned) };
    line = last + 1;
    if (filledIn(row).length === 0) return null;
    count(row.cells);
    rows.push(row);
    return null;
  };
  const lenient = { relax_column_count: true, relax_quotes: true, ltrim: delimiter !== '\t' };
  try {
    parse(text, { delimiter, record_delimiter: '\n', ...lenient, on_record: keep });
    return { rows, fault: undefined };
  } catch (cause) {
    if (!(cause instanceof CsvError)) throw cause;
    return { rows, fault: `line ${line} has a quote that doesn't end with its cell. Close the quote, or remove it` };
  }
}

/**
 * Returns `undefined` if one line has stray quotes, which are then part of its text. Throws `CsvError` if the row has
 * several lines, because a stray quote has then swallowed other rows.
 */
function strictCells(lines: readonly string[], delimiter: string): readonly string[] | undefined {
  try {
    return parse(lines.join('\n'), { delimiter, record_delimiter: '\n', trim: delimiter !== '\t' })[0];
  } catch (cause) {
    if (cause instanceof CsvError && lines.length === 1) return undefined;
    throw cause;
  }
}

function cleaned(cell: string): string {
  return trimmedCell(cell).replace(TEXT_FORMULA, '$1').normalize('NFC');
}
