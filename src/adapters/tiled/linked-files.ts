// Finds the tiles and templates that a map uses, in the map or in the files that it links to.
//
// A file is read only on demand. So a server needs no images, and only the tilesets that objects or `blocks` use.
import { posix, win32 } from 'node:path';
import { isObject } from '../../wire/json-checks.ts';
import { parseWithOrigins } from '../json/json-origins.ts';
import { TILE_ID_BITS } from './tile-layers.ts';
import { damaged, TiledPart } from './tiled-part.ts';
import { xmlAsJson } from './xml-as-json.ts';

/** Returns a parsed file, or `undefined` if there is none. Paths have forward slashes. */
export type ReadPart = (file: string) => TiledPart | undefined;

export interface InheritedTile {
  /** The tile's number in its tileset. */
  readonly id: number;
  readonly tileset: TiledPart;
  /** It has no fields if the tileset says nothing about this tile. */
  readonly tile: TiledPart;
}

/** A map or a template. Each numbers its tiles by its own list of tilesets. */
export interface TileOwner {
  readonly file: string;
  readonly tilesets: readonly TiledPart[];
}

export interface Template extends TileOwner {
  readonly object: TiledPart;
}

export class LinkedFiles {
  readonly #read: ReadPart;
  readonly #files = new Map<string, TiledPart>();
  readonly #tiles = new Map<TiledPart, ReadonlyMap<number, TiledPart>>();

  constructor(read: ReadPart) {
    this.#read = read;
  }

  templateOf(object: TiledPart, map: TileOwner): Template | undefined {
    if (!object.has('template')) return undefined;
    const { place: file, fields } = this.#linked('template', linkedPath(map.file, object.text('template')), object);
    const tilesets = fields['tileset'] === undefined ? [] : [new TiledPart(fields['tileset'], file)];
    return { file, tilesets, object: new TiledPart(fields['object'], file) };
  }

  /** Returns `undefined` for an object that shows no tile. */
  tileOf(object: TiledPart, owner: TileOwner): InheritedTile | undefined {
    const gid = object.has('gid') ? object.integer('gid', 0) & TILE_ID_BITS : 0;
    return gid === 0 ? undefined : this.tileWith(gid, owner, object);
  }

  /** Messages name `user`, which shows the tile. */
  tileWith(gid: number, owner: TileOwner, user: TiledPart): InheritedTile {
    const firstOf = (tileset: TiledPart): number => tileset.integer('firstgid', 1);
    const before = owner.tilesets.filter((tileset) => firstOf(tileset) <= gid);
    const [listed] = before.toSorted((one, other) => firstOf(other) - firstOf(one));
    if (listed === undefined) throw user.damage(`no tileset has its tile ${gid}`);
    const tileset = this.#tileset(listed, owner, user);
    const tiles = this.#tiles.get(tileset) ?? tilesOf(tileset);
    this.#tiles.set(tileset, tiles);
    const id = gid - firstOf(listed);
    return { id, tileset, tile: tiles.get(id) ?? new TiledPart({}, tileset.place) };
  }

  /** Returns the tiles that one of the owner's tilesets says something about. */
  tilesIn(listed: TiledPart, owner: TileOwner): readonly InheritedTile[] {
    const tileset = this.#tileset(listed, owner, listed);
    return Array.from(tilesOf(tileset), ([id, tile]) => ({ id, tileset, tile }));
  }

  #tileset(listed: TiledPart, owner: TileOwner, user: TiledPart): TiledPart {
    const source = listed.text('source');
    return source === '' ? listed : this.#linked('tileset', linkedPath(owner.file, source), user);
  }

  #linked(kind: 'tileset' | 'template', file: string, user: TiledPart): TiledPart {
    const part = this.#files.get(file) ?? this.#read(file);
    if (part === undefined) {
      const option = kind === 'tileset' ? 'Embed tilesets' : 'Detach templates';
      throw user.refusal(`its ${kind} ${file} doesn't exist. Add that file, or export the map with "${option}".`);
    }
    if (part.text('type', kind) !== kind) throw user.refusal(`${file} is no ${kind}. Fix the link in Tiled.`);
    this.#files.set(file, part);
    return part;
  }
}

/** Parses a map, a tileset or a template. The text decides between XML and JSON, whatever the file's ending. */
export function parseTiled(text: string, file: string): TiledPart {
  if (text.trim() === '') throw damaged(file, 'the file is empty');
  return new TiledPart(/^\s*<[?!a-z]/i.test(text) ? xmlAsJson(text, file) : parseWithOrigins(text, file), file);
}

export function linkedPath(from: string, link: string): string {
  const path = link.replaceAll('\\', '/');
  return win32.isAbsolute(path) ? path : posix.join(posix.dirname(from), path);
}

function tilesOf(tileset: TiledPart): ReadonlyMap<number, TiledPart> {
  const { tiles = {}, tileproperties = {} } = tileset.fields;
  if (!isObject(tiles) || !isObject(tileproperties)) {
    return new Map(tileset.parts('tiles', []).map((tile) => [tile.integer('id', 0), tile]));
  }
  // Before 1.2, Tiled kept tiles and their properties in two objects, by ID.
  return new Map(
    Object.keys({ ...tiles, ...tileproperties }).map((id) => {
      const { fields } = new TiledPart(tiles[id] ?? {}, tileset.place);
      return [Number(id), new TiledPart({ ...fields, properties: tileproperties[id] }, tileset.place)];
    }),
  );
}
