// Turns a Tiled map, an LDtk project or a level into a module, and into the text that a world keeps.
//
// `data-imports.ts` calls it. Each module asks this process for its maps. That keeps it short, and Node never frees a module.
import { resolve } from 'node:path';
import { READ_MAP } from '../../../base/map-blocks.ts';
import { isObject } from '../../../wire/json-checks.ts';
import { LDTK_FILE } from '../../ldtk/ldtk-project.ts';
import { plainText, sha256 } from './code-digest.ts';
import { LEVEL_FILE, levelIn } from './level-files.ts';
import { readLevelNames } from './map-files.ts';
import { literalOf, MapImport, type MapImportOptions } from './map-import.ts';
import { withReader } from './routed-reads.ts';

/** A generated module finds `imports` under this global symbol, because a build has no path to import it by. */
const IMPORTS = 'bluemarble.map-imports';

interface Imported {
  /** Returns the module's default export. */
  map(json?: unknown): unknown;
}

export interface DataModule {
  /** The text of an ES module. */
  readonly source: string;
  /** The world stores this, and counts it in the digest. Call it after the load, because `tilemaps` adds to a map. */
  readonly kept: () => { readonly text: Uint8Array; readonly format: string; readonly standIn?: string };
}

/** Throws `InvalidInputError` for a file that no option could make usable. */
export function mapModule(options: MapImportOptions): DataModule {
  if (LDTK_FILE.test(options.file)) return projectModule(options);
  if (LEVEL_FILE.test(options.file)) return levelModule(options);
  const map = new MapImport(options);
  // The hash gives an edited map another `data:` URL.
  const source = `export default ${registered(options, map)}(); // ${map.hash}\n`;
  return { source, kept: () => ({ text: map.text, format: 'module', standIn: source }) };
}

function levelModule(options: MapImportOptions): DataModule {
  const { file, folder, found } = options;
  const level = levelIn(resolve(folder, file), { file, found });
  const text = Buffer.from(`export default ${literalOf(level)};\n`);
  options.count(text.length);
  const map = (): unknown => ({ ...level, objects: structuredClone(level.objects) });
  const source = `export default ${registered(options, { map })}(); // ${sha256(text)}\n`;
  return { source, kept: () => ({ text, format: 'module', standIn: source }) };
}

function projectModule(options: MapImportOptions): DataModule {
  const levels = readLevelNames(options).map((level) => [level, new MapImport({ ...options, level })] as const);
  const map = (): unknown => Object.fromEntries(levels.map(([name, level]) => [name, level.map()]));
  const source = `export default ${registered(options, { map })}(); // ${sha256(levels.map(([, { hash }]) => hash).join())}\n`;
  const fields = (): string => levels.map(([name, level]) => `[${JSON.stringify(name)}]: ${level.expression}`).join();
  return { source, kept: () => keptAs(`{${fields()}}`, source) };
}

/**
 * The file stays plain JSON, with its digest, unless `tilemaps` gets it. Then the kept value has the fields of a map too.
 * `parsed` is the expression that parses the file.
 */
export function jsonMapModule(options: MapImportOptions, bytes: Uint8Array, parsed: string): DataModule {
  let imported: MapImport | undefined;
  const value = (): unknown => {
    return (imported ??= withReader(undefined, () => new MapImport(options))).map();
  };
  const map = (json: unknown): unknown =>
    isObject(json) && 'layers' in json && !('rows' in json) ? Object.defineProperty(json, READ_MAP, { value }) : json;
  const source = `export default ${registered(options, { map })}(${parsed});\n`;
  const kept: DataModule['kept'] = () => {
    if (imported === undefined) return { text: bytes, format: 'json' };
    const compact = JSON.stringify(JSON.parse(Buffer.from(plainText(bytes)).toString()));
    return keptAs(`Object.assign(JSON.parse(${JSON.stringify(compact)}), ${imported.expression})`, source);
  };
  return { source, kept };
}

function keptAs(expression: string, standIn: string): ReturnType<DataModule['kept']> {
  return { text: Buffer.from(`export default ${expression};\n`), format: 'module', standIn };
}

/** Returns the expression by which a module reaches `map`. All copies of this package share each file's latest import. */
function registered({ folder, file }: MapImportOptions, imported: Imported): string {
  const path = resolve(folder, file);
  const imports = (Reflect.get(globalThis, Symbol.for(IMPORTS)) ?? new Map()) as Map<string, Imported>;
  Reflect.set(globalThis, Symbol.for(IMPORTS), imports.set(path, imported));
  return `globalThis[Symbol.for('${IMPORTS}')].get(${JSON.stringify(path)}).map`;
}
