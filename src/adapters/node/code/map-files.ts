// Reads Tiled maps and LDtk projects from disk, and remembers each result until one of its files changes.
//
// `map-import.ts` calls it. So a save in `dev` parses only the changed maps, and all maps share a parsed tileset.
import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { InvalidInputError } from '../../../base/errors.ts';
import { isLoadingFormerCode } from '../../../base/former-code.ts';
import { levelNames, openLevel } from '../../ldtk/ldtk-project.ts';
import { parseTiled, type ReadPart } from '../../tiled/linked-files.ts';
import { openTiledMap, type TiledMap } from '../../tiled/tiled-map.ts';
import { editorOf, type TiledPart } from '../../tiled/tiled-part.ts';
import { sha256 } from './code-digest.ts';
import { dataTextOf } from './data-text.ts';
import { hashOfFile, remember } from './file-hashes.ts';

/** A map's file is larger than what the world keeps of it, because it also has the layers that only clients draw. */
const FILE_BYTES_MAX: number = 64 * 1024 * 1024;
const MISSING = '';

interface Result {
  readonly value: unknown;
  /** The hash of each file that it came from, by path. */
  readonly hashes: ReadonlyMap<string, string>;
}

/** Parsed files are large, so they may go whenever memory is needed. */
const parsed = new Map<string, WeakRef<TiledPart>>();
const results = new Map<string, Result>();

export interface MapFile {
  /** The path from `folder`, with forward slashes. */
  readonly file: string;
  readonly folder: string;
  /** The map's name in an LDtk project. */
  readonly level?: string | undefined;
  /** Gets each file that the map needs, also a missing one. */
  found(path: string): void;
}

/** Returns what `read` makes of the map. The same `purpose` must mean the same `read`. Throws `InvalidInputError`. */
export function readMapFile<Value>(mapFile: MapFile, purpose: string, read: (map: TiledMap) => Value): Value {
  const { file, level } = mapFile;
  return readFiles(mapFile, purpose, (parts) =>
    read(level === undefined ? openTiledMap(file, parts) : openLevel(file, level, parts)),
  );
}

/** Lists the maps of an LDtk project. Throws `InvalidInputError`. */
export function readLevelNames(project: MapFile): readonly string[] {
  return readFiles(project, 'levels', (parts) => levelNames(project.file, parts));
}

function readFiles<Value>(
  { file, folder, level, found }: MapFile,
  purpose: string,
  read: (parts: ReadPart) => Value,
): Value {
  // New code must not get a map that only former code may decode.
  const key = JSON.stringify([folder, file, level, purpose, isLoadingFormerCode()]);
  const watchedHash = (path: string): string => {
    found(path);
    return hashOfFile(path, FILE_BYTES_MAX) ?? MISSING;
  };
  const last = results.get(key);
  if (last?.hashes.entries().every(([path, hash]) => watchedHash(path) === hash) === true) return last.value as Value;
  const used = new Map<string, string>();
  const value = read((name) => {
    const path = resolve(folder, name);
    const hash = watchedHash(path);
    used.set(path, hash);
    return hash === MISSING ? undefined : parsedFile(path, name, hash);
  });
  remember(results, key, { value, hashes: used });
  return value;
}

function parsedFile(path: string, file: string, hash: string): TiledPart {
  const key = `${hash} ${isLoadingFormerCode()} ${file}`;
  const known = parsed.get(key)?.deref();
  if (known !== undefined) return known;
  if (statSync(path).size > FILE_BYTES_MAX) {
    throw new InvalidInputError(
      `${file} exceeds ${FILE_BYTES_MAX / 1024 / 1024} MB. ` +
        (editorOf(file) === 'LDtk'
          ? 'In LDtk, save smaller levels to separate files.'
          : 'In Tiled, choose a compressed Tile Layer Format under Map > Map Properties.'),
    );
  }
  const bytes = readFileSync(path);
  if (sha256(bytes) !== hash) throw new InvalidInputError(`${file} changed while it was read. Try again.`);
  const part = parseTiled(dataTextOf(bytes, file), file);
  remember(parsed, key, new WeakRef(part));
  return part;
}
