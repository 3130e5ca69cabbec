// Keeps what the page knows of a world's maps: the list, the chosen map with its tiles, and the selection.
//
// `map-stage.ts` owns one and draws it. The stream sends `request` after each change. It's pure: time comes in.
import type { Point, TileGrid } from '../../base/tile-grid.ts';
import { type FetchedGrid, KeptTiles } from '../../client/kept-tiles.ts';
import type { Figure, MapList, MapScene, SceneRequest, SceneMap, SeenRow } from '../../wire/page/map-views.ts';
import { LayerBlocks } from './layer-blocks.ts';

/** Scenes come this often, so a figure takes as long to glide to its new position. */
const GLIDE_MS = 250;
/** A longer step between two scenes is a portal, and the figure jumps. */
const STEP_METRES_MAX = 12;
/** Without a scene for so long, the picture counts as old. */
const FRESH_MS = 1_500;

/** A player or a thing where it's drawn now. */
export interface Mark extends Point {
  readonly number: number;
  /** The thing's table. A player has none. */
  readonly of: string | undefined;
  readonly isDoor: boolean;
}

type Choice = Omit<SceneRequest, 'tilesFrom' | 'blocks'>;

const START: Choice = { map: null, player: 0, thing: null };

export class MapModel {
  readonly blocks: LayerBlocks = new LayerBlocks();
  readonly #kept = new KeptTiles();
  #choice = START;
  #list: MapList | undefined;
  #map: SceneMap | undefined;
  #grid: FetchedGrid | undefined;
  /** The choice that the last scene answered. */
  #answered = START;
  #isClosed = false;
  #heardAtMs = 0;
  /** Where the figures were drawn when the last scene came. */
  #starts = new Map<string, Point>();

  get request(): SceneRequest {
    const isChosenShown = this.#choice.map === null || this.#choice.map === this.#map?.id;
    const tilesFrom = isChosenShown && this.#grid !== undefined ? this.#grid.next : 0;
    const blocks = isChosenShown && this.#map?.layers && this.blocks.wanted(this.#heardAtMs);
    return { ...this.#choice, tilesFrom, ...(blocks && { blocks }) };
  }

  get list(): MapList | undefined {
    return this.#list;
  }

  /** The last scene. It stays when the instance closes. */
  get map(): SceneMap | undefined {
    return this.#map;
  }

  /** The tiles of `map`. Those from `loadedTiles` on are still missing. */
  get grid(): TileGrid | undefined {
    return this.#grid;
  }

  get loadedTiles(): number {
    return this.#grid?.next ?? this.#grid?.tiles.length ?? 0;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Whether the view goes with the selected player from map to map. */
  get isFollowing(): boolean {
    return this.#choice.map === null && this.#choice.player > 0;
  }

  /** The rows of the selection. It's `undefined` until a scene has answered it. */
  get selectedRows(): readonly SeenRow[] | undefined {
    return isSame(this.#answered, this.#choice) && !this.#isClosed ? this.#map?.selected : undefined;
  }

  /** Returns the age of the picture, or `undefined` while it's live. */
  staleMs(nowMs: number): number | undefined {
    return this.#map === undefined || nowMs - this.#heardAtMs < FRESH_MS ? undefined : nowMs - this.#heardAtMs;
  }

  isGliding(nowMs: number): boolean {
    return nowMs - this.#heardAtMs < 2 * GLIDE_MS;
  }

  choose(map: number): void {
    this.#choice = { ...START, map };
  }

  follow(player: number): void {
    this.#choice = { ...START, player };
  }

  /** Selects a figure on the shown map, or nothing. */
  select(mark: Pick<Mark, 'number' | 'of'> | undefined): void {
    const map = this.#map?.id ?? null;
    if (mark === undefined) this.#choice = { ...START, map };
    else if (mark.of === undefined) this.#choice = { ...START, map, player: mark.number };
    else this.#choice = { ...START, map, thing: mark.number };
  }

  isSelected({ number, of }: Mark): boolean {
    return number === (of === undefined ? this.#choice.player : this.#choice.thing);
  }

  heard(frame: MapList | MapScene, nowMs: number): void {
    if (frame.kind === 'maps') this.#list = frame;
    else if (!isSame(frame.wish, this.#choice)) return;
    else if (frame.map === null) this.#lost(nowMs);
    else this.#show(frame.map, frame.wish, nowMs);
  }

  /** Returns the things, and then the players. With `Infinity`, they stand where the last scene has them. */
  marks(nowMs: number): readonly Mark[] {
    if (this.#map === undefined || this.#isClosed) return [];
    const share = Math.min(1, Math.max(0, nowMs - this.#heardAtMs) / GLIDE_MS);
    const leapTiles = STEP_METRES_MAX / this.#map.metresPerTile;
    const markOf = ([number, x, y]: Figure, of: string | undefined, isDoor: boolean): Mark => {
      const start = this.#starts.get(nameOf({ number, of }));
      if (start === undefined || Math.hypot(x - start.x, y - start.y) > leapTiles) return { number, of, isDoor, x, y };
      return { number, of, isDoor, x: start.x + (x - start.x) * share, y: start.y + (y - start.y) * share };
    };
    return [
      ...this.#map.tables.flatMap(({ of, isDoors, things }) => things.map((thing) => markOf(thing, of, isDoors))),
      ...this.#map.players.map((player) => markOf(player, undefined, false)),
    ];
  }

  #show(map: SceneMap, request: SceneRequest, nowMs: number): void {
    const drawn = map.id === this.#map?.id ? this.marks(nowMs) : [];
    this.#starts = new Map(drawn.map((mark) => [nameOf(mark), mark]));
    this.#grid = this.#kept.of(map);
    // After a publish or a portal, the page may be one that the former grid lacked.
    if (map.page !== undefined && request.tilesFrom === this.#grid.next) this.#grid.add(map.page);
    this.blocks.heard(map, request.blocks?.step, nowMs);
    this.#map = map;
    this.#answered = request;
    this.#isClosed = false;
    this.#heardAtMs = nowMs;
  }

  /** A closed instance stays in view, so that the reader sees what has happened. Otherwise the start map follows. */
  #lost(nowMs: number): void {
    this.#heardAtMs = nowMs;
    const isShownInstance = this.#map?.id === this.#choice.map && this.#map.isInstance;
    this.#isClosed = isShownInstance;
    this.#choice = { ...START, map: isShownInstance ? this.#choice.map : null };
  }
}

function isSame(one: Choice, other: Choice): boolean {
  return one.map === other.map && one.player === other.player && one.thing === other.thing;
}

function nameOf({ number, of }: Pick<Mark, 'number' | 'of'>): string {
  return of === undefined ? `player ${number}` : `thing ${number}`;
}
