// Turns the CSV and JSON files that a studio's code imports into modules.
//
// `import-trace.ts` uses it while a world file loads, and `register.ts` for a whole process. A world keeps the cells of a
// CSV file and not its bytes. So a newer parser can't change a replay, and encodings and line ends don't change a digest.
import { readFileSync, statSync } from 'node:fs';
import {
  type LoadFnOutput,
  type LoadHookContext,
  registerHooks,
  type ResolveFnOutput,
  type ResolveHookContext,
} from 'node:module';
import { relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DESIGNERS_DATA, needApiLevel } from '../../base/api-level.ts';
import type { CsvCells } from '../../base/data-file.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { tablesIn } from '../csv/tables.ts';
import { parseWithOrigins } from '../json/json-origins.ts';
import { plainText } from './code-digest.ts';
import { decodeText } from './text-files.ts';

/** Machines send each other kept code in one message. The limit is for all CSV files of a world file together. */
const CELL_BYTES_MAX: number = 16 * 1024 * 1024;
/** The resolve hook gives these formats to the load hook. */
const [CSV, JSON_FILE] = ['bluemarble-csv', 'bluemarble-json'];
/** A generated module calls the JSON parser under this global symbol, because a build has no path to import it by. */
const PARSER = 'bluemarble.parse-json';

export interface DataModule {
  readonly loaded: LoadFnOutput;
  /** The world stores this, and counts it in the digest. */
  readonly kept: { readonly text: Uint8Array; readonly format: string };
}

export class DataImports {
  readonly #folder: string;
  #cellBytes = 0;

  /** Messages name files by their path from `folder`. */
  constructor(folder: string) {
    this.#folder = folder;
    Reflect.set(globalThis, Symbol.for(PARSER), parseWithOrigins);
  }

  /** Marks the import of a data file for `load`. Node keeps `require`, the JSON of packages, and other import types. */
  marked(resolved: ResolveFnOutput, specifier: string, context: ResolveHookContext): ResolveFnOutput {
    const [url = ''] = resolved.url.split('?', 1);
    if (!url.startsWith('file:') || ![...context.conditions].includes('import')) return resolved;
    const { type } = context.importAttributes ?? {};
    if (/\.[ct]sv$/i.test(url) && type === undefined) return { ...resolved, format: CSV };
    // Node.js 24 passes on a `require` in an imported CommonJS module as the import of a URL.
    const isStudios = !url.includes('/node_modules/') && !specifier.startsWith('file:');
    if (!url.endsWith('.json') || !isStudios || (type ?? 'json') !== 'json') return resolved;
    if (type === undefined) needApiLevel(DESIGNERS_DATA, "a JSON import that lacks with { type: 'json' }");
    return { ...resolved, format: JSON_FILE };
  }

  /** Returns `undefined` for a module that isn't marked. Throws `InvalidInputError` for a file that can't be read. */
  load(url: string, { format }: LoadHookContext): DataModule | undefined {
    if (format !== CSV && format !== JSON_FILE) return undefined;
    const path = fileURLToPath(url);
    const file = relative(this.#folder, path).replaceAll(sep, '/');
    return format === CSV ? this.#csvModule(path, file) : jsonModule(path, file);
  }

  #csvModule(path: string, file: string): DataModule {
    if (statSync(path).size > CELL_BYTES_MAX) throw tooLarge(file);
    const cells: CsvCells = { kind: 'csv', file, readings: tablesIn(textOf(path, file)) };
    const source = `export default ${JSON.stringify(cells)};\n`;
    const text = Buffer.from(source);
    this.#cellBytes += text.length;
    if (this.#cellBytes > CELL_BYTES_MAX) throw tooLarge(file);
    return { loaded: { format: 'module', source, shortCircuit: true }, kept: { text, format: 'module' } };
  }
}

/** From now on, every module of this process can import data files. */
export function registerDataImports(): void {
  const folder = process.cwd();
  const data = new DataImports(folder);
  registerHooks({
    resolve: (specifier, context, next) => data.marked(next(specifier, context), specifier, context),
    // A process may load many worlds, so each file has the whole limit here.
    load: (url, context, next) => new DataImports(folder).load(url, context)?.loaded ?? next(url, context),
  });
}

/** JSON has only one reading, so the world keeps the file itself, as earlier releases did. */
function jsonModule(path: string, file: string): DataModule {
  const bytes = readFileSync(path);
  const words = JSON.stringify([Buffer.from(plainText(bytes)).toString(), file]);
  const source = `export default globalThis[Symbol.for('${PARSER}')](...${words});\n`;
  return { loaded: { format: 'module', source, shortCircuit: true }, kept: { text: bytes, format: 'json' } };
}

function textOf(path: string, file: string): string {
  try {
    return decodeText(readFileSync(path));
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    throw new InvalidInputError(`${file} can't be read: ${cause.message}.`);
  }
}

function tooLarge(file: string): InvalidInputError {
  return new InvalidInputError(
    `With ${file}, the cells of all CSV files exceed ${CELL_BYTES_MAX / 1024 / 1024} MB. Remove columns that no rule reads.`,
  );
}
