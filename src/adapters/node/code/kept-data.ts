// Lists the data tables of a world's kept code, with the file that each comes from.
//
// The dashboard shows them, so that support knows which data is in force.
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { CsvFile } from '../../../base/data-file.ts';
import type { ShownDataTable } from '../../../wire/page/table-questions.ts';
import { sha256 } from './code-digest.ts';
import { keptSources, keptTables } from './kept-module.ts';

const DIGEST_CHARS = 12;

/** Throws `StartError` if the code isn't kept or can't be loaded. Code without a data file isn't loaded. */
export function keptDataTables(folder: string, digest: string): readonly ShownDataTable[] {
  const sources = keptSources(folder, digest);
  if (!sources.some(({ place }) => /\.(csv|tsv|json)$/i.test(place))) return [];
  const tables = keptTables(folder, digest);
  const root = posix.dirname(sources[0]?.place ?? '');
  // A kept JSON file doesn't mark its lists, so a list's file is found by its content.
  const jsonFiles = (tables.some(({ given }) => Array.isArray(given)) ? sources : [])
    .filter(({ place }) => /\.json$/i.test(place))
    .map(({ place, path }) => ({ file: posix.relative(root, place), value: jsonIn(path) }));
  const fileOf = (given: unknown): string | null =>
    Array.isArray(given) ? (jsonFiles.find(({ value }) => has(value, given))?.file ?? null) : (given as CsvFile).file;
  return tables.map(({ given, rows }) => ({
    file: fileOf(given),
    rows: rows.length,
    digest: sha256(JSON.stringify(rows)).slice(0, DIGEST_CHARS),
  }));
}

function jsonIn(path: string): unknown {
  return JSON.parse(readFileSync(path, 'utf8').replace(/^\ufeff/, ''));
}

/** Whether the value is this list, or has it in a field at any depth. */
function has(value: unknown, list: readonly unknown[]): boolean {
  if (Array.isArray(value)) return isDeepStrictEqual(value, list);
  return typeof value === 'object' && value !== null && Object.values(value).some((inner) => has(inner, list));
}
