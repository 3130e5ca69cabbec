// Describes what the dashboard shows of a world's maps, and how a page asks for it.
//
// `services/space/map-views.ts` makes the views on the primary of the maps' region. `host/page/map-feed.ts` passes them
// to the pages unread. Every question is complete in itself, so a new primary answers it like the old one.
import { InvalidInputError } from '../../base/errors.ts';
import { BLANK_SIDE_TILES_MAX, SIDE_TILES_MAX } from '../../base/tile-grid.ts';
import type { LayerDescription } from '../../base/tile-layers.ts';
import { integer, nullable, object, type Schema } from '../schema.ts';
import type { PackedChunk } from '../space/chunks.ts';

/** A scene leaves out further players, things and doors. It then has less than 300 kB. */
export const SCENE_PLAYERS_MAX = 2_000;
export const SCENE_THINGS_MAX = 4_000;
export const SCENE_DOORS_MAX = 2_000;
/** Each open page has one request. */
export const SCENES_MAX = 16;

/** A page shows at most this many blocks in a row, and as many rows. */
export const ROW_BLOCKS_MAX = 8;

/** A block is a chunk that holds every `step`th tile. `x` and `y` count blocks, and name the first of `count`. */
export interface BlockRow {
  readonly step: number;
  readonly x: number;
  readonly y: number;
  readonly count: number;
}

/** What one page looks at. */
export interface SceneRequest {
  /** The ID of a map or an instance. `null` means the map of `player`, which is the start map for player 0. */
  readonly map: number | null;
  /** The selected player, or 0. */
  readonly player: number;
  /** The selected thing, by its number in the scene. */
  readonly thing: number | null;
  /** The first tile that the page still lacks. */
  readonly tilesFrom: number | null;
  /** The part of the layers that the page wants next. */
  readonly blocks?: BlockRow | null;
}

const count = integer(0, Number.MAX_SAFE_INTEGER);
const side = integer(0, BLANK_SIDE_TILES_MAX);

export const sceneRequest: Schema<SceneRequest> = object({
  map: nullable(count),
  player: count,
  thing: nullable(count),
  tilesFrom: nullable(integer(0, SIDE_TILES_MAX * SIDE_TILES_MAX)),
  blocks: nullable(
    object({ step: integer(1, BLANK_SIDE_TILES_MAX), x: side, y: side, count: integer(1, ROW_BLOCKS_MAX) }),
  ),
});

/** One open map or instance. Tuples keep a list of 2,000 small. */
export type ListedMap = readonly [id: number, players: number, things: number];

/** A map, or all open instances of one. */
export interface MapKind {
  readonly name: string;
  readonly isInstance: boolean;
  readonly open: readonly ListedMap[];
}

export interface MapList {
  readonly kind: 'maps';
  /** The maps come first, and then the instances. */
  readonly kinds: readonly MapKind[];
  readonly instancesMax: number;
}

/** A player or a thing, with its position in tiles. A thing's number is a checksum of its table and key. */
export type Figure = readonly [number: number, x: number, y: number];

/** The things of one table. */
export interface SceneTable {
  /** `feature.table`. */
  readonly of: string;
  /** Whether the rows are doors, which the scene lists as tiles too. */
  readonly isDoors: boolean;
  readonly things: readonly Figure[];
}

/** A row as players see it. `key` and `row` are JSON, and a long key is cut. */
export interface SeenRow {
  readonly of: string;
  readonly key: string;
  readonly row: string;
}

/** An open map at this moment. */
export interface SceneMap {
  readonly id: number;
  readonly name: string;
  readonly isInstance: boolean;
  readonly hash: string;
  readonly width: number;
  readonly height: number;
  readonly metresPerTile: number;
  readonly isBlank?: boolean;
  /** The tiles show a level's walkable floor from above. */
  readonly isLevel?: boolean;
  /** Only the log that serves a map has its layers. */
  readonly layers?: readonly LayerDescription[];
  /** The row that the page has asked for, unless it's another page's turn. */
  readonly blocks?: readonly PackedChunk[];
  /** The page of tiles from `tilesFrom` on, as `position.tiles` returns it. */
  readonly page?: { readonly tiles: string; readonly next: number | null };
  readonly doors: readonly (readonly [tile: number, isClosed: boolean])[];
  readonly players: readonly Figure[];
  readonly tables: readonly SceneTable[];
  /** How many players and things the limits have left out. */
  readonly omitted: number;
  /** The selected thing's row, and the rows that move with the selected player. */
  readonly selected: readonly SeenRow[];
}

export interface MapScene {
  readonly kind: 'scene';
  readonly wish: SceneRequest;
  /** It's `null` if the instance has closed, or a publish has removed the map. */
  readonly map: SceneMap | null;
}

export interface MapsQuestion {
  readonly wantsList: boolean;
  readonly requests: readonly SceneRequest[];
}

export interface MapViews {
  readonly list: MapList | undefined;
  /** One for each request. */
  readonly scenes: readonly MapScene[];
}

/** Tells a page that the player whom it follows stands in another realm. */
export interface FollowedRealm {
  readonly kind: 'realm';
  readonly realm: string;
  readonly player: number;
}

/** Equal requests get equal texts. */
export function sceneRequestText({ map, player, thing, tilesFrom, blocks }: SceneRequest): string {
  const row = blocks ? [blocks.step, blocks.x, blocks.y, blocks.count] : [];
  return [map, player, thing, tilesFrom, ...row].join('.');
}

/** Writes a question as the query of an address. */
export function mapsQuery({ wantsList, requests }: MapsQuestion): string {
  return [...(wantsList ? ['list'] : []), ...requests.map(sceneRequestText)].join('&');
}

/** Throws `InvalidInputError` for a query that `mapsQuery` wouldn't write. */
export function parseMapsQuery(query: string): MapsQuestion {
  const words = query.split('&');
  const texts = words.filter((word) => word !== 'list' && word !== '');
  if (texts.length > SCENES_MAX) throw new InvalidInputError(`ask for ${SCENES_MAX} scenes at most`);
  const requests = texts.map((text) => {
    const [map, player, thing, tilesFrom, step, x, y, length] = text
      .split('.')
      .map((part) => (part === '' ? null : Number(part)));
    const blocks = step === undefined ? null : { step, x, y, count: length };
    return sceneRequest.parse({ map, player, thing, tilesFrom, blocks }, 'wish');
  });
  return { wantsList: words.includes('list'), requests };
}

/** Writes a line of JSON for the list, and one for each scene. A node without the maps sends no bytes. */
export function encodeMapViews(views: MapViews | undefined): Uint8Array {
  if (views === undefined) return new Uint8Array(0);
  const lines = [views.list, ...views.scenes].map((frame) => (frame === undefined ? '' : JSON.stringify(frame)));
  return new TextEncoder().encode(lines.join('\n'));
}

/** Splits a node's answer into frames for pages. `list` is empty unless the question wanted it. */
export function framesOfMapViews(bytes: Uint8Array): { readonly list: string; readonly scenes: readonly string[] } {
  const [list = '', ...scenes] = new TextDecoder().decode(bytes).split('\n');
  return { list, scenes };
}
