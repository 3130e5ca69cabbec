// Writes tables for spreadsheets. A player's text stays text there. Pure.
import { plainText } from '../../base/plain-text.ts';

export type CsvValue = string | number | undefined;

/** Spreadsheets run a cell that begins so, also in quotes. East Asian ones accept the wide signs too. */
const FORMULA = /^[\s\p{Cf}]*[=+\-@＝＋－＠]/u;

/** The first row has the titles. The text begins with the mark by which Excel recognizes UTF-8. */
export function csvOf(rows: readonly (readonly CsvValue[])[]): string {
  return `\ufeff${rows.map((row) => `${row.map(cellOf).join(',')}\r\n`).join('')}`;
}

function cellOf(value: CsvValue): string {
  if (typeof value !== 'string') return String(value ?? '');
  // In many countries, Excel splits at semicolons, and then ignores the quotes of all columns but the first.
  const pieces = plainText(value.replaceAll(/[\t\r\n]+/g, ' ')).split(';');
  const safe = pieces.map((piece) => (FORMULA.test(piece.replaceAll('"', '')) ? `'${piece}` : piece));
  return `"${safe.join(';').replaceAll('"', '""')}"`;
}
