// Turns one import of a Tiled map into a module, and into the text that a world keeps of it.
//
// `data-imports.ts` calls it. The module asks this process for the map, so `tilemaps` can still say what blocks. The kept
// text has the rows that `tilemaps` got, so no replay needs the reader. Without `blocks`, it's the text of 0.2.0.
import { resolve } from 'node:path';
import { InvalidInputError } from '../../../base/errors.ts';
import { type Blocks, READ_ROWS, type ReadRows } from '../../../base/map-blocks.ts';
import type { MapData } from '../../../base/tile-grid.ts';
import { pickedRows, usualRows } from '../../tiled/map-walls.ts';
import { objectsOn, type TiledMap } from '../../tiled/tiled-map.ts';
import { sha256 } from './code-digest.ts';
import { type MapFile, readMapFile } from './map-files.ts';
import { withReader } from './routed-reads.ts';

/** A generated module finds `imports` under this global symbol, because a build has no path to import it by. */
const IMPORTS = 'bluemarble.map-imports';
/** The latest import of each file, by its path. All copies of this package in a process share it. */
const imports = (Reflect.get(globalThis, Symbol.for(IMPORTS)) ?? new Map()) as Map<string, MapImport>;

type Rows = readonly string[];

interface Reading {
  readonly map: MapData;
  readonly doubt: string | undefined;
  readonly text: Uint8Array;
  readonly hash: string;
  /** The last text that had picked rows. All versions of an unchanged map share it. */
  picked?: { readonly rows: readonly Rows[]; readonly text: Uint8Array };
}

export interface MapImportOptions extends MapFile {
  /** Gets the text to keep, and again whenever that changes. */
  keep(text: Uint8Array): void;
  /** Gets the doubt about a map that 0.2.0 accepted. Without it, `tilemaps` throws. */
  readonly doubted?: ((sentence: string) => void) | undefined;
}

export class MapImport {
  /** The text of an ES module. It's short, because Node never frees a module. */
  readonly source: string;
  readonly #o: MapImportOptions;
  readonly #reading: Reading;
  /** The rows that differ from the imported ones, by the JSON of their `Blocks`. */
  readonly #picked = new Map<string, Rows>();

  /** Throws `InvalidInputError` for a map that no option could make usable. */
  constructor(options: MapImportOptions) {
    this.#o = options;
    this.#reading = readMapFile(options, '', readingOf);
    options.keep(this.#reading.text);
    const path = resolve(options.folder, options.file);
    Reflect.set(globalThis, Symbol.for(IMPORTS), imports.set(path, this));
    // The hash gives an edited map another `data:` URL.
    this.source = `export default globalThis[Symbol.for('${IMPORTS}')].get(${JSON.stringify(path)}).map(); // ${this.#reading.hash}\n`;
  }

  /** Returns a copy, because a studio's code may change it. */
  map(): MapData {
    const { map } = this.#reading;
    const value: ReadRows = (blocks) => (blocks === undefined ? this.#checkDoubt() : this.#rowsWith(blocks));
    const objects = map.objects.map((object) => ({ ...object, properties: { ...object.properties } }));
    return { ...map, rows: Object.defineProperty([...map.rows], Symbol.for(READ_ROWS), { value }), objects };
  }

  #checkDoubt(): undefined {
    const { map, doubt } = this.#reading;
    if (doubt === undefined) return;
    if (map.rows.length === 0 || this.#o.doubted === undefined) throw new InvalidInputError(doubt);
    this.#o.doubted(doubt);
  }

  #rowsWith(blocks: Blocks): Rows | undefined {
    const [reading, key] = [this.#reading, JSON.stringify(blocks)];
    // The world must not keep these files as if the studio's code had read them.
    const rows = withReader(undefined, () => readMapFile(this.#o, key, (map) => pickedRows(map, blocks)));
    if (isSame(rows, reading.map.rows)) return undefined;
    const all = [...this.#picked.set(key, rows).values()];
    if (reading.picked === undefined || !isSame(all, reading.picked.rows))
      reading.picked = { rows: all, text: pickedText(reading.map, this.#picked) };
    this.#o.keep(reading.picked.text);
    return rows;
  }
}

function readingOf(tiled: TiledMap): Reading {
  const { rows, doubt } = usualRows(tiled);
  const map: MapData = { kind: 'map', file: tiled.file, rows, objects: objectsOn(tiled) };
  const text = Buffer.from(`export default ${literalOf(map)};\n`);
  return { map, doubt, text, hash: sha256(text) };
}

function pickedText(map: MapData, picked: ReadonlyMap<string, Rows>): Uint8Array {
  return Buffer.from(
    `const map = ${literalOf(map)};\nconst picked = new Map(${JSON.stringify([...picked])});\n` +
      `Object.defineProperty(map.rows, Symbol.for('${READ_ROWS}'), { value: (blocks) => picked.get(JSON.stringify(blocks)) });\n` +
      'export default map;\n',
  );
}

/** In a literal, only a computed `__proto__` makes a field. No text matches, because its quotes are escaped. */
function literalOf(map: MapData): string {
  return JSON.stringify(map).replaceAll(/(?<=[{,])"__proto__":/g, '["__proto__"]:');
}

function isSame(one: readonly unknown[], other: readonly unknown[]): boolean {
  return one.length === other.length && one.every((item, at) => item === other[at]);
}
