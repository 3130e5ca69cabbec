// Splits a text into rows and cells, once for each delimiter that spreadsheets use.
//
// `base/sheet.ts` chooses the reading that has the expected heading. `csv-parse` handles quotes and cells of several
// lines (RFC 4180). Pure.
import { CsvError, parse } from 'csv-parse/sync';
import { filledIn, type Row, type Sheet, trimmedCell } from '../../base/sheet.ts';

const DELIMITERS = [',', ';', '\t', '|'];
/** Excel takes the delimiter from such a first line. */
const SEPARATOR_LINE = /^"?sep=([^\n"])"?[,;\t ]*(?=\n|$)/i;
/** Exports write `="002"`, so that Excel keeps the zeros. */
const TEXT_FORMULA = /^="(.*)"$/;

export function tablesIn(text: string): readonly Sheet[] {
  const plain = text.replaceAll(/\r\n?/g, '\n');
  const [, named] = SEPARATOR_LINE.exec(plain) ?? [];
  if (named !== undefined) return [tableOf(plain.replace(SEPARATOR_LINE, ''), named)];
  const used = DELIMITERS.filter((delimiter) => plain.includes(delimiter));
  return (used.length === 0 ? [','] : used).map((delimiter) => tableOf(plain, delimiter));
}

function tableOf(text: string, delimiter: string): Sheet {
  const rows: Row[] = [];
  let line = 1;
  const lines = text.split('\n');
  const keep = (record: string[], { lines: last }: { readonly lines: number }): null => {
    // The lenient parser leaves the quotes in a cell that goes on behind its closing quote.
    const isDoubtful = record.some((cell) => cell.startsWith('"'));
    const cells = isDoubtful ? strictCells(lines.slice(line - 1, last), delimiter) : undefined;
    const row = { line, cells: (cells ?? record).map(cleaned) };
    if (filledIn(row).length > 0) rows.push(row);
    line = last + 1;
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
