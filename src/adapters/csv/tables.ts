// Splits a text into rows and cells, once for each delimiter that spreadsheets use.
//
// `base/sheet.ts` chooses the reading that has the expected heading. `csv-parse` handles quotes and cells of several
// lines (RFC 4180). Pure.
import { CsvError, parse } from 'csv-parse/sync';
import { filledIn, type Row, type Sheet } from '../../base/sheet.ts';

const DELIMITERS = [',', ';', '\t', '|'];
/** Excel takes the delimiter from such a first line. */
const SEPARATOR_LINE = /^"?sep=([^\n"])"?[,;\t ]*(?=\n|$)/i;
/** Exports write `="002"`, so that Excel keeps the zeros. */
const TEXT_FORMULA = /^="(.*)"$/;
/** Pasted cells bring invisible characters along. */
const BLANK_ENDS = /^[\s\u200b\u200e\u200f]+|[\s\u200b\u200e\u200f]+$/g;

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
  const keep = (record: string[], { lines }: { readonly lines: number }): null => {
    const row = { line, cells: record.map(cleaned) };
    if (filledIn(row).length > 0) rows.push(row);
    line = lines + 1;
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

function cleaned(cell: string): string {
  return cell.replaceAll(BLANK_ENDS, '').replace(TEXT_FORMULA, '$1').normalize('NFC');
}
