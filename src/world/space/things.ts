// The things of one region that players see, by the cells of its grid, and the gateways that look at each cell.
//
// `services/space/sights.ts` has one where the region's primary runs. It hands in rows once a majority has them, and sends
// gateways what has changed. `scenes.ts` is the other side.
// 1. A gateway that has the version of a cell has all that is in it. Versions are never used twice.
// 2. Changes name the version that they follow, so that a gateway notices a message that was lost.
// 3. Every row with a place is shown. Only the size of the log's state limits their number.
import type { NodeId } from '../../base/id.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { isSameSpot, placeAt, restOfWay } from '../../wire/spot.ts';
import { isSameAudience } from '../../wire/space/audiences.ts';
import { type CellNews, MOVING, type Thing, thingId, type WatchedCell } from '../../wire/space/things.ts';
import { Cells } from './cells.ts';

/** Gateways name the cells that they look at each second: after so long without it they look away. */
export const UNWATCHED_MS_MAX = 3_500;

interface Cell {
  readonly key: number;
  version: number;
  readonly things: Map<string, Thing>;
  /** When each gateway last named the cell. */
  readonly gateways: Map<NodeId, number>;
  /** Gateways that lack more than the changes since the last `take`. */
  readonly behind: Set<NodeId>;
  /** Since the last `take`, and the version before them. */
  readonly changed: Set<string>;
  changedFrom: number;
}

export class Things {
  readonly #grid: Cells;
  readonly #cells = new Map<number, Cell>();
  readonly #cellOf = new Map<string, Cell>();
  /** Those that may come into another cell by themselves. */
  readonly #walking = new Set<string>();
  /** To be told of by the next `take`. */
  readonly #news = new Set<Cell>();
  /** Holds the results of `around` by cell, since the last change. */
  readonly #around = new Map<number, readonly Thing[]>();
  /** The things that have left for another log since the last `take`. */
  readonly #moving = new Set<string>();
  #version: number;
  #hasHidden = false;

  /** Versions count up from `version`, which is above those of all former primaries. */
  constructor(sightMetres: number, version: number) {
    this.#grid = new Cells(sightMetres);
    this.#version = version;
  }

  get count(): number {
    return this.#cellOf.size;
  }

  /** Whether `take` has something to send. */
  get hasNews(): boolean {
    return this.#news.size > 0;
  }

  /** Shows a thing that is new or has changed. Its way is by the clock of `nowMs`. */
  put(thing: Thing, nowMs: number): void {
    const id = thingId(thing);
    const former = this.#cellOf.get(id);
    const cell = this.#cellFor(this.#grid.at(placeAt(thing.place, nowMs)));
    if ((thing.place.way?.until ?? 0) > nowMs) this.#walking.add(id);
    else this.#walking.delete(id);
    // Most turns of a creature change only columns that nobody sees.
    const shown = cell.things.get(id);
    if (
      shown?.row === thing.row &&
      isSameSpot(shown.place, thing.place) &&
      isSameAudience(shown.shownTo, thing.shownTo)
    )
      return;
    if (former !== undefined && former !== cell) this.#takeOut(id, former);
    this.#cellOf.set(id, cell);
    cell.things.set(id, thing);
    this.#hasHidden ||= thing.shownTo !== undefined;
    this.#note(cell, id);
  }

  /** Whether the thing is in the cell that holds the place. */
  isIn(id: string, place: Place): boolean {
    return this.#cellOf.get(id)?.key === this.#grid.at(place);
  }

  versionOf(cell: number): number {
    return this.#cells.get(cell)?.version ?? 0;
  }

  get(id: string): Thing | undefined {
    return this.#cellOf.get(id)?.things.get(id);
  }

  /** Returns the number of things in each cell that everybody sees, with the place of one of them. */
  *counts(): Iterable<{ readonly place: Place; readonly count: number }> {
    for (const { things } of this.#cells.values()) {
      const [first] = things.values();
      const count = this.#hasHidden ? [...things.values()].filter(isPublic).length : things.size;
      if (first !== undefined) yield { place: first.place, count };
    }
  }

  /** Returns the things of all cells within so many metres of the place. */
  within(place: Place, metres: number): readonly Thing[] {
    return this.#allIn(this.#grid.within(place, metres));
  }

  /** Visits the things of `within`, each with its `thingId`. Building that id again would cost more than its use. */
  eachWithin(place: Place, metres: number, visit: (thing: Thing, id: string) => void): void {
    for (const key of this.#grid.within(place, metres)) this.#cells.get(key)?.things.forEach(visit);
  }

  /** `isMoving` says that another log of the region will show the thing. */
  remove(id: string, isMoving: boolean = false): void {
    const cell = this.#cellOf.get(id);
    if (cell === undefined) return;
    if (isMoving && cell.gateways.size > 0) this.#moving.add(id);
    this.#cellOf.delete(id);
    this.#walking.delete(id);
    this.#takeOut(id, cell);
  }

  /** The gateway looks at these cells, and has these versions of them. */
  watched(gateway: NodeId, cells: readonly WatchedCell[], nowMs: number): void {
    for (const { cell: key, version } of cells) {
      const cell = this.#cellFor(key);
      cell.gateways.set(gateway, nowMs);
      if (version > cell.version) {
        // It has what a former primary said later than this one began. Messages overtake each other, so it takes newer ones only.
        this.#version = Math.max(this.#version, version) + 1;
        cell.version = this.#version;
      }
      const expected = cell.changed.size > 0 ? cell.changedFrom : cell.version;
      if (version === expected) continue;
      cell.behind.add(gateway);
      this.#news.add(cell);
    }
  }

  /** The gateway still looks at these cells, but more of them is on its way, so its versions say nothing. */
  stillWatched(gateway: NodeId, cells: readonly WatchedCell[], nowMs: number): void {
    for (const { cell } of cells) this.#cellFor(cell).gateways.set(gateway, nowMs);
  }

  /** What each gateway has to be sent since the last call. Ways begin at 0 there. */
  take(nowMs: number): ReadonlyMap<NodeId, readonly CellNews[]> {
    const all = new Map<NodeId, CellNews[]>();
    for (const cell of this.#news) {
      let changes: CellNews | undefined;
      let whole: CellNews | undefined;
      for (const gateway of cell.gateways.keys()) {
        const isBehind = cell.behind.has(gateway);
        // Others have nothing to hear then, and what they lack themselves they have to ask for.
        if (!isBehind && cell.changed.size === 0) continue;
        const news = isBehind ? (whole ??= wholeOf(cell, nowMs)) : (changes ??= changesOf(cell, this.#moving, nowMs));
        const mine = all.get(gateway);
        if (mine === undefined) all.set(gateway, [news]);
        else mine.push(news);
      }
      cell.changed.clear();
      cell.behind.clear();
    }
    this.#news.clear();
    if (this.#moving.size > 0) this.#moving.clear();
    return all;
  }

  /** Has things that have walked into another cell seen there. To be called about once a second. */
  walk(nowMs: number): void {
    for (const id of this.#walking) {
      const cell = this.#cellOf.get(id);
      const thing = cell?.things.get(id);
      if (cell === undefined || thing === undefined) continue;
      if (this.#grid.at(placeAt(thing.place, nowMs)) !== cell.key) this.put(thing, nowMs);
      else if ((thing.place.way?.until ?? 0) <= nowMs) this.#walking.delete(id);
    }
  }

  /** Forgets gateways that look at a cell no more. To be called about once a second. */
  expire(nowMs: number): void {
    for (const cell of this.#cells.values()) {
      for (const [gateway, atMs] of cell.gateways) if (nowMs - atMs >= UNWATCHED_MS_MAX) cell.gateways.delete(gateway);
      this.#drop(cell);
    }
  }

  /**
   * All that is in sight of a place, and some beyond, the nearest cells first. Until something changes, the list is the same one
   * for all places in a cell.
   */
  around(place: Place): readonly Thing[] {
    const key = this.#grid.at(place);
    const known = this.#around.get(key);
    if (known !== undefined) return known;
    const found = this.#allIn(this.#grid.around(key));
    this.#around.set(key, found);
    return found;
  }

  #allIn(keys: readonly number[]): readonly Thing[] {
    return keys.flatMap((key) => {
      const cell = this.#cells.get(key);
      return cell === undefined ? [] : [...cell.things.values()];
    });
  }

  #cellFor(key: number): Cell {
    const known = this.#cells.get(key);
    if (known !== undefined) return known;
    // 0 is the version of every cell in which nothing is or was.
    const cell: Cell = {
      key,
      version: 0,
      things: new Map(),
      gateways: new Map(),
      behind: new Set(),
      changed: new Set(),
      changedFrom: 0,
    };
    this.#cells.set(key, cell);
    return cell;
  }

  #takeOut(id: string, cell: Cell): void {
    cell.things.delete(id);
    this.#note(cell, id);
    this.#drop(cell);
  }

  /** The thing has come into the cell, changed there, or left it. */
  #note(cell: Cell, id: string): void {
    if (this.#around.size > 0) this.#around.clear();
    if (cell.gateways.size > 0) {
      if (cell.changed.size === 0) cell.changedFrom = cell.version;
      cell.changed.add(id);
      this.#news.add(cell);
    }
    this.#version += 1;
    cell.version = this.#version;
  }

  #drop(cell: Cell): void {
    if (cell.things.size === 0 && cell.gateways.size === 0) this.#cells.delete(cell.key);
  }
}

/** Returns whether everybody may see the thing. */
export function isPublic({ shownTo }: Thing): boolean {
  return shownTo === undefined;
}

function wholeOf({ key: cell, version, things }: Cell, nowMs: number): CellNews {
  return {
    cell,
    from: undefined,
    version,
    put: Array.from(things.values(), (thing) => sentAt(thing, nowMs)),
    gone: [],
  };
}

function changesOf(of: Cell, moving: ReadonlySet<string>, nowMs: number): CellNews {
  const { key: cell, changedFrom: from, version, things, changed } = of;
  const ids = [...changed];
  const put = ids.flatMap((id) => things.get(id) ?? []).map((thing) => sentAt(thing, nowMs));
  const gone = ids.filter((id) => !things.has(id)).map((id) => (moving.has(id) ? MOVING + id : id));
  return { cell, from, version, put, gone };
}

function sentAt(thing: Thing, nowMs: number): Thing {
  return { ...thing, place: restOfWay(thing.place, nowMs) };
}
