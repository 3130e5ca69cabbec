// Finds the tiles and templates that a map's objects inherit from, in the map or in the files that it links to.
//
// A file is read only if an object needs it. So a server needs neither images nor the tilesets of tile layers.
import { posix, win32 } from 'node:path';
import { parseWithOrigins } from '../json/json-origins.ts';
import { TILE_ID_BITS } from './tile-layers.ts';
import { isFields, TiledPart } from './tiled-part.ts';
import { xmlAsJson } from './xml-as-json.ts';

/** Returns the text of a file, or `undefined` if there is none. Paths have forward slashes. */
export type ReadText = (file: string) => string | undefined;

export interface InheritedTile {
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
  readonly #read: ReadText;
  readonly #files = new Map<string, TiledPart>();
  readonly #tiles = new Map<TiledPart, ReadonlyMap<number, TiledPart>>();

  constructor(read: ReadText) {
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
    if (gid === 0) return undefined;
    const firstOf = (tileset: TiledPart): number => tileset.integer('firstgid', 1);
    const before = owner.tilesets.filter((tileset) => firstOf(tileset) <= gid);
    const [listed] = before.toSorted((one, other) => firstOf(other) - firstOf(one));
    if (listed === undefined) throw object.damage(`no tileset has its tile ${gid}`);
    const source = listed.text('source');
    const tileset = source === '' ? listed : this.#linked('tileset', linkedPath(owner.file, source), object);
    const tiles = this.#tiles.get(tileset) ?? tilesOf(tileset);
    this.#tiles.set(tileset, tiles);
    return { tileset, tile: tiles.get(gid - firstOf(listed)) ?? new TiledPart({}, tileset.place) };
  }

  #linked(kind: 'tileset' | 'template', file: string, user: TiledPart): TiledPart {
    const part = this.#files.get(file) ?? this.#parsed(file);
    if (part === undefined) {
      const option = kind === 'tileset' ? 'Embed tilesets' : 'Detach templates';
      throw user.refusal(`its ${kind} ${file} doesn't exist. Add that file, or export the map with "${option}".`);
    }
    if (part.text('type', kind) !== kind) throw user.refusal(`${file} is no ${kind}. Fix the link in Tiled.`);
    this.#files.set(file, part);
    return part;
  }

  #parsed(file: string): TiledPart | undefined {
    const text = this.#read(file);
    if (text === undefined) return undefined;
    return new TiledPart(isXml(text) ? xmlAsJson(text, file) : parseWithOrigins(text, file), file);
  }
}

export function isXml(text: string): boolean {
  return /^\s*<[?!a-z]/i.test(text);
}

function linkedPath(from: string, link: string): string {
  const path = link.replaceAll('\\', '/');
  return win32.isAbsolute(path) ? path : posix.join(posix.dirname(from), path);
}

function tilesOf(tileset: TiledPart): ReadonlyMap<number, TiledPart> {
  const { tiles = {}, tileproperties = {} } = tileset.fields;
  if (!isFields(tiles) || !isFields(tileproperties)) {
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
