// Turns the CSV files, JSON files and maps that a studio's code imports into modules.
//
// `import-trace.ts` uses it while a world file loads, and `register.ts` for a whole process. A world keeps the cells of a
// CSV file and not its bytes. So a newer parser can't change a replay, and encodings and line ends don't change a digest.
// For the same reasons, it keeps the rows and objects of a map.
import { readFileSync, statSync } from 'node:fs';
import { registerHooks, type ResolveFnOutput, type ResolveHookContext } from 'node:module';
import { relative, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { CsvCells } from '../../../base/data-file.ts';
import { InvalidInputError } from '../../../base/errors.ts';
import { tablesIn } from '../../csv/tables.ts';
import { parseWithOrigins } from '../../json/json-origins.ts';
import { plainText } from './code-digest.ts';
import { dataTextOf, refuseUnreadable } from './data-text.ts';
import type { MapImportOptions } from './map-import.ts';
import { type DataModule, jsonMapModule, mapModule } from './map-modules.ts';

/** Machines send each other kept code in one message. The limit is for all data files of a world file together. */
const DATA_BYTES_MAX: number = 16 * 1024 * 1024;
/** The resolve hook gives these formats to the load hook. */
const [CSV, JSON_FILE, MAP] = ['bluemarble-csv', 'bluemarble-json', 'bluemarble-map'];
/** A generated module calls the JSON parser under this global symbol, because a build has no path to import it by. */
const PARSER = 'bluemarble.parse-json';

export type { DataModule };

export class DataImports {
  readonly #folder: string;
  readonly #found: (path: string) => void;
  #bytes = 0;
  #hasParsedFile = false;

  /** Messages name files by their path from `folder`. `found` gets each file that a map needs, also a missing one. */
  constructor(folder: string, found: (path: string) => void) {
    this.#folder = folder;
    this.#found = found;
    Reflect.set(globalThis, Symbol.for(PARSER), parseWithOrigins);
  }

  /** Marks the import of a data file for `load`. Node keeps `require`, the JSON of packages, and other import types. */
  marked(resolved: ResolveFnOutput, specifier: string, context: ResolveHookContext): ResolveFnOutput {
    const [url = ''] = resolved.url.split('?', 1);
    if (!url.startsWith('file:') || ![...context.conditions].includes('import')) return resolved;
    const { type } = context.importAttributes ?? {};
    if (/\.[ct]sv$/i.test(url) && type === undefined) return { ...resolved, format: CSV };
    if (/\.(?:tm[jx]|ldtk|glb|gltf)$/i.test(url) && type === undefined) {
      return { ...resolved, format: MAP };
    }
    // JSON that is imported by its URL is never a map. Stored digests rely on that.
    const isStudios = !url.includes('/node_modules/') && !specifier.startsWith('file:');
    if (!/\.json$/i.test(url) || !isStudios || (type ?? 'json') !== 'json') return resolved;
    // Without the attribute, Node caches this module apart from a `require` of the same file.
    return { ...resolved, format: JSON_FILE, importAttributes: {} };
  }

  /** Returns `undefined` for a module that isn't marked. Throws `InvalidInputError` for a file that can't be read. */
  load(url: string, { format }: Pick<ResolveFnOutput, 'format'>): DataModule | undefined {
    if (format !== CSV && format !== JSON_FILE && format !== MAP) return undefined;
    const path = fileURLToPath(url);
    const file = relative(this.#folder, path).replaceAll(sep, '/');
    if (format === MAP) return mapModule(this.#mapOptions(file));
    return format === CSV ? this.#csvModule(path, file) : this.#jsonModule(path, file);
  }

  #csvModule(path: string, file: string): DataModule {
    if (statSync(path).size > DATA_BYTES_MAX) throw new InvalidInputError(tooLarge(file));
    const limit = { bytesMax: DATA_BYTES_MAX - this.#bytes, refusal: tooLarge(file) };
    const cells: CsvCells = { kind: 'csv', file, readings: tablesIn(dataTextOf(readFileSync(path), file), limit) };
    const source = `export default ${JSON.stringify(cells)};\n`;
    const text = Buffer.from(source);
    this.#countParsed(text.length, file);
    return { source, kept: () => ({ text, format: 'module' }) };
  }

  #mapOptions(file: string): MapImportOptions {
    const count = (bytes: number): void => this.#countParsed(bytes, file);
    return { file, folder: this.#folder, found: this.#found, count };
  }

  #countParsed(bytes: number, file: string): void {
    this.#hasParsedFile = true;
    this.#bytes += bytes;
    if (this.#bytes > DATA_BYTES_MAX) throw new InvalidInputError(tooLarge(file));
  }

  /** JSON has only one reading, so the world keeps the file itself, as releases before 0.2.0 did. */
  #jsonModule(path: string, file: string): DataModule {
    const bytes = readFileSync(path);
    refuseUnreadable(bytes, file);
    this.#bytes += bytes.length;
    // Releases before 0.2.0 imported JSON of any size. So a world with only JSON is refused only when `dataTable` gets
    // the list.
    const refusal = this.#bytes > DATA_BYTES_MAX ? [tooLarge(file)] : [];
    if (this.#hasParsedFile && refusal.length > 0) throw new InvalidInputError(tooLarge(file));
    const words = JSON.stringify([Buffer.from(plainText(bytes)).toString(), file, ...refusal]);
    const parsed = `globalThis[Symbol.for('${PARSER}')](...${words})`;
    if (words.includes('tilewidth')) return jsonMapModule(this.#mapOptions(file), bytes, parsed);
    return { source: `export default ${parsed};\n`, kept: () => ({ text: bytes, format: 'json' }) };
  }
}

/** From now on, every module of this process can import data files. Each becomes a `data:` URL. */
export function registerDataImports(): void {
  const folder = process.cwd();
  registerHooks({
    resolve(specifier, context, next) {
      // A process may load many worlds, so each file has the whole limit here.
      const data = new DataImports(folder, (path) => reportToWatch(pathToFileURL(path).href));
      const resolved = data.marked(next(specifier, context), specifier, context);
      const source = data.load(resolved.url, resolved)?.source;
      if (source === undefined) return resolved;
      reportToWatch(resolved.url);
      return {
        ...resolved,
        format: 'module',
        url: `data:text/javascript;base64,${Buffer.from(source).toString('base64')}`,
      };
    },
  });
}

/** `node --watch` learns of imported files by this message, and would only get the `data:` URL. */
function reportToWatch(url: string): void {
  if (process.env['WATCH_REPORT_DEPENDENCIES']) process.send?.({ 'watch:import': [url] });
}

function tooLarge(file: string): string {
  return (
    `With ${file}, the world's maps, CSV and JSON data exceed ${DATA_BYTES_MAX / 1024 / 1024} MB. ` +
    'A CSV file counts as its cells, which take several times its size. A map counts a byte for each tile, ' +
    'and a level up to ten for each triangle. ' +
    'Remove columns that no rule reads, or shrink a map.'
  );
}
