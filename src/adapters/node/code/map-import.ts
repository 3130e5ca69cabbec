// Gives a studio's code one imported map, and writes the text that a world keeps of it.
//
// `map-modules.ts` calls it. A module asks this process for the map, so `tilemaps` can still say what blocks. The kept
// text has the rows that `tilemaps` got, so no replay needs the reader. Without `blocks`, it's the text of 0.2.0.
import { refuseNewCode } from '../../../base/former-code.ts';
import { type Blocks, type Obstacles, READ_ROWS, type ReadReport, type ReadRows } from '../../../base/map-blocks.ts';
import type { MapData } from '../../../base/tile-grid.ts';
import { obstaclesOn, type ReadObstacles } from '../../tiled/map-obstacles.ts';
import { usualRows } from '../../tiled/map-walls.ts';
import { objectsOn, type TiledMap } from '../../tiled/tiled-map.ts';
import { sha256 } from './code-digest.ts';
import { warnOnce } from './data-text.ts';
import { type MapFile, readMapFile } from './map-files.ts';
import { withReader } from './routed-reads.ts';

type Picked = readonly string[] | Obstacles;

interface Reading {
  readonly map: MapData;
  readonly text: Uint8Array;
  readonly hash: string;
  /** The last text that had picked rows. All versions of an unchanged map share it. */
  picked?: { readonly all: readonly ReadObstacles[]; readonly text: Uint8Array };
}

export interface MapImportOptions extends MapFile {
  /** Gets the size of the kept text, and then each change of that size. */
  count(bytes: number): void;
}

export class MapImport {
  /** The text of the ES module that a world keeps. `tilemaps` adds to it. */
  text: Uint8Array;
  readonly #o: MapImportOptions;
  readonly #reading: Reading;
  /** The rows that differ from the imported ones, by the JSON of their `Blocks`. */
  readonly #picked = new Map<string | undefined, ReadObstacles>();

  /** Throws `InvalidInputError` for a map that no option could make usable. */
  constructor(options: MapImportOptions) {
    this.#o = options;
    this.#reading = readMapFile(options, '', readingOf);
    this.text = this.#reading.text;
    options.count(this.text.length);
  }

  get hash(): string {
    return this.#reading.hash;
  }

  /** The kept text as an expression, for a module that has more than this map. JSON has no line break. */
  get expression(): string {
    return `(() => {\n${Buffer.from(this.text)
      .toString()
      .replace(/(?<=^|\n)export default /, 'return ')}})()`;
  }

  /** Returns a copy, because a studio's code may change it. */
  map(): MapData {
    const { map } = this.#reading;
    const value: ReadRows = (blocks, reports) => this.#pick(blocks, reports);
    const objects = map.objects.map((object) => ({ ...object, properties: { ...object.properties } }));
    return { ...map, rows: Object.defineProperty([...map.rows], Symbol.for(READ_ROWS), { value }), objects };
  }

  #pick(blocks: Blocks | undefined, reports: ReadReport[]): Picked | undefined {
    const [reading, key] = [this.#reading, blocks && JSON.stringify(blocks)];
    const read = readObstacles(this.#o, blocks);
    if (read.doubt !== undefined) (read.isContradicted === true ? refuseNewCode : warnOnce)(read.doubt);
    reports.push(read);
    if (read.edges.length === 0 && isSame(read.rows, reading.map.rows)) return undefined;
    const all = [...this.#picked.set(key, read).values()];
    if (reading.picked === undefined || !isSame(all, reading.picked.all))
      reading.picked = { all, text: pickedText(reading.map, this.#picked) };
    this.#o.count(reading.picked.text.length - this.text.length);
    this.text = reading.picked.text;
    return pickedOf(read);
  }
}

/** Prints the map's warnings. Throws `InvalidInputError`. */
export function readObstacles(mapFile: MapFile, blocks: Blocks | undefined): ReadObstacles {
  const purpose = `blocks ${JSON.stringify(blocks)}`;
  // The world must not keep these files as if the studio's code had read them.
  const read = withReader(undefined, () => readMapFile(mapFile, purpose, (map) => obstaclesOn(map, blocks)));
  read.warnings.forEach(warnOnce);
  return read;
}

/** Without edges, the kept text has only rows, so stored maps keep their digest. */
function pickedOf({ rows, edges }: Obstacles): Picked {
  return edges.length === 0 ? rows : { rows, edges };
}

function readingOf(tiled: TiledMap): Reading {
  const { rows } = usualRows(tiled);
  const map: MapData = { kind: 'map', file: tiled.file, rows, objects: objectsOn(tiled) };
  const text = Buffer.from(`export default ${literalOf(map)};\n`);
  return { map, text, hash: sha256(text) };
}

function pickedText(map: MapData, picked: ReadonlyMap<string | undefined, Obstacles>): Uint8Array {
  const entries = Array.from(picked, ([key, read]) => `[${JSON.stringify(key)},${JSON.stringify(pickedOf(read))}]`);
  return Buffer.from(
    `const map = ${literalOf(map)};\nconst picked = new Map([${entries.join()}]);\n` +
      `Object.defineProperty(map.rows, Symbol.for('${READ_ROWS}'), { value: (blocks) => picked.get(JSON.stringify(blocks)) });\n` +
      'export default map;\n',
  );
}

/** In a literal, only a computed `__proto__` makes a field. No text matches, because its quotes are escaped. */
export function literalOf(map: object): string {
  return JSON.stringify(map).replaceAll(/(?<=[{,])"__proto__":/g, '["__proto__"]:');
}

function isSame(one: readonly unknown[], other: readonly unknown[]): boolean {
  return one.length === other.length && one.every((item, at) => item === other[at]);
}
