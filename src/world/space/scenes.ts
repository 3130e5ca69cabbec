// What the players of a gateway see of things, whichever regions these are in.
//
// `services/space/sights.ts` has one. It hands in where players stand and what regions send, asks regions for the cells that
// are named here, and sends players their frames. `things.ts` is a region's side. Players in one cell see the same, so each
// change is one frame for all of them.
// 1. A player has been sent exactly the things in the cells around them, or is sent all of them anew.
//    In a crowd, their changes may come later: see `waiting-changes.ts`.
// 2. A change that does not follow what is here is not taken: the region is asked for the whole cell. Messages may come late,
//    and what is older than what is here changes nothing.
// 3. A thing is shown once and keeps its number, whichever logs of its region show it.
// 4. A hidden thing has a negative number here, and reaches players only through `hidden-things.ts`.
import { distanceMm } from '../../base/earth.ts';
import type { PlayerId } from '../../base/id.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { CheckedCells } from '../../wire/space/audiences.ts';
import { CellParts } from '../../wire/space/cell-parts.ts';
import { POSES } from '../../wire/space/poses.ts';
import { isSameSpot, placeAt, spotFrom, WAY_METRES_MAX } from '../../wire/spot.ts';
import {
  type CellNews,
  MOVING,
  type NumberedThing,
  type Thing,
  thingId,
  type ThingsShown,
  WATCHED_CELLS_MAX,
  type WatchedCell,
} from '../../wire/space/things.ts';
import { type Box, Cells, widened } from './cells.ts';
import { type HiddenScene, HiddenThings, type Membership, NO_MEMBERSHIP, PUBLIC_NUMBER_MAX } from './hidden-things.ts';
import { nearestFrames, type SceneFrames } from './nearest-frames.ts';
import { lookersInto, DEFAULT_SIGHT_METRES } from './region.ts';
import { type Meridians, regionAt } from './region-map.ts';
import { SightChecks } from './sight-checks.ts';
import type { Territory } from './territory.ts';
import { WaitingChanges } from './waiting-changes.ts';

/** Above all keys of cells, so that one number names a cell of a region. */
const CELLS = 2 ** 42;
/** A thing that has left a log for another is shown for at most this long, until the other log shows it. */
export const LINGER_MS = 1_000;

const NO_FRAMES: readonly SceneFrames[] = [];

export interface SceneRegion extends Meridians {
  readonly number: number;
  readonly name: string;
  readonly sightMetres?: number;
}

/** A cell that somebody here sees. */
interface SeenCell {
  readonly region: SceneRegion;
  /** The region's own log, or one of its zones. Each has its own things in the cell. */
  readonly log: number;
  readonly key: number;
  version: number;
  readonly parts: CellParts;
  readonly things: Set<Shown>;
  readonly views: Set<View>;
  /** Its version has to be asked for before the next second. */
  isAsked: boolean;
  /** See `HiddenThing.cell`. */
  checkedIn: number;
}

/** A thing under its number here. */
interface Shown extends NumberedThing {
  number: number;
  thing: Thing;
  cell: SeenCell;
}

/** What all players see who stand in one cell. */
interface View {
  readonly key: number;
  /** The regions in sight, each with the keys of its cells, and the logs that may have things there. */
  readonly parts: readonly {
    readonly region: SceneRegion;
    readonly keys: readonly number[];
    logs: readonly number[];
  }[];
  /** Holds the places from which a thing can walk into sight. */
  readonly box: () => Box;
  readonly cells: Set<SeenCell>;
  /** Those who have been sent all that is here. */
  readonly settled: Set<PlayerId>;
  /** Those who have to be. */
  readonly fresh: Set<PlayerId>;
  /** Players who come from a view next to this one, each with the numbers of the things that differ. */
  readonly arriving: Map<PlayerId, readonly number[]>;
  /** These things have come into sight, or left it, since the last `take`. They never wait. */
  readonly changed: Set<number>;
  /** It holds only things that are in sight, and not in `changed`. */
  readonly waiting: WaitingChanges;
  /** These hidden things have come, changed or gone since the last `take`. */
  readonly hidden: Set<number>;
  /** The last round in which its players got motion, and whether they did in the round before too. */
  motionIn: number;
  hasSteadyMotion: boolean;
}

export class Scenes {
  readonly #regions: readonly SceneRegion[];
  /** By sight: regions with the same one have the same cells. */
  readonly #grids = new Map<number, Cells>();
  readonly #views = new Map<number, View>();
  readonly #viewOf = new Map<PlayerId, View>();
  readonly #places = new Map<PlayerId, Place>();
  /** By log and key. */
  readonly #cells = new Map<string, SeenCell>();
  /** By region and `thingId`, and by number. */
  readonly #known = new Map<string, Shown>();
  readonly #numbered = new Map<number, Shown>();
  readonly #dirty = new Set<View>();
  readonly #territory: Pick<Territory, 'logsIn' | 'tilesOf'> | undefined;
  /** The tables of all things so far. */
  readonly #tables = new Set<string>();
  /** For a thing that several cells show, what the others say. The cell that said something last counts. */
  readonly #doubles = new Map<Shown, readonly Pick<Shown, 'cell' | 'thing'>[]>();
  /** When each thing goes that no log shows now. */
  readonly #lingering = new Map<Shown, number>();
  /** When each view drops the cells of logs that have lost their tiles. */
  readonly #shrinking = new Map<View, number>();
  #number = 0;
  #hiddenNumber = 0;
  readonly #hiddenOf = new Map<PlayerId, HiddenThings>();
  readonly #membershipOf: (player: PlayerId) => Membership;
  readonly #checks = new SightChecks();
  /** Each `take` ends a round. */
  #round = 1;

  /** Without `territory`, no region has zones. */
  constructor(
    regions: readonly SceneRegion[],
    territory?: Pick<Territory, 'logsIn' | 'tilesOf'>,
    membershipOf: (player: PlayerId) => Membership = () => NO_MEMBERSHIP,
  ) {
    this.#membershipOf = membershipOf;
    this.#regions = regions;
    this.#territory = territory;
  }

  /** Tiles have other owners. Views look at the new logs at once, and at the former ones for a moment longer. */
  tilesMoved(nowMs: number): void {
    for (const view of this.#views.values()) {
      for (const part of view.parts) {
        const logs = this.#logsIn(part.region, view.box);
        if (logs.join() === part.logs.join()) continue;
        part.logs = logs;
        this.#shrinking.set(view, nowMs + LINGER_MS);
        for (const cell of this.#cellsOf(part)) if (!view.cells.has(cell)) this.#widen(view, cell);
      }
    }
  }

  /**
   * Returns the log of the nearest thing with this key in sight of a place. `key` is JSON, and `of` names its table.
   * Only things that a player of this gateway is shown count.
   */
  logOf(
    place: Place,
    { of, key }: { readonly of?: string | undefined; readonly key: string },
    nowMs: number,
  ): number | undefined {
    const region = regionAt(this.#regions, place);
    if (region === undefined) return undefined;
    const sightMm = 1_000 * (region.sightMetres ?? DEFAULT_SIGHT_METRES);
    let nearest: { readonly mm: number; readonly log?: number | undefined } = { mm: 2 * sightMm };
    for (const table of of === undefined ? this.#tables : [of]) {
      const shown = this.#known.get(`${region.number} ${thingId({ of: table, key })}`);
      const mm = shown === undefined ? Infinity : distanceMm(place, placeAt(shown.thing.place, nowMs));
      if (mm < nearest.mm) nearest = { mm, log: shown?.cell.log };
    }
    return nearest.log;
  }

  /** The player stands there: whoever comes into another cell is sent all that is around it. */
  stands(player: PlayerId, place: Place): void {
    const last = this.#places.get(player);
    if (last?.lat === place.lat && last.lon === place.lon) return;
    const region = regionAt(this.#regions, place);
    if (region === undefined) return this.leaves(player);
    const key = this.#regions.indexOf(region) * CELLS + this.#gridOf(region).at(place);
    const former = this.#viewOf.get(player);
    this.#places.set(player, { lat: place.lat, lon: place.lon });
    if (former?.key === key) return;
    this.#hiddenOf.get(player)?.lookAgain();
    const view = this.#viewFor(key, region);
    const differing = former?.settled.has(player) === true ? differingThings(former, view) : undefined;
    if (former !== undefined && differing !== undefined)
      view.waiting.adopt(
        former.waiting,
        (number) => !view.changed.has(number) && this.#shownIn(view, number) !== undefined,
      );
    if (former !== undefined) this.#remove(player, former);
    if (differing !== undefined) view.arriving.set(player, differing);
    else view.fresh.add(player);
    this.#viewOf.set(player, view);
    this.#dirty.add(view);
  }

  leaves(player: PlayerId): void {
    const view = this.#viewOf.get(player);
    if (view === undefined) return;
    this.#viewOf.delete(player);
    this.#places.delete(player);
    this.#hiddenOf.delete(player);
    this.#remove(player, view);
  }

  /** The player could not take a frame: the next one holds everything. */
  missed(player: PlayerId): void {
    const view = this.#viewOf.get(player);
    if (view === undefined) return;
    view.settled.delete(player);
    view.arriving.delete(player);
    view.fresh.add(player);
    this.#dirty.add(view);
  }

  /** What a log sends of its cells. */
  received(log: number, news: readonly CellNews[], nowMs: number): void {
    const next: (readonly [SeenCell, CellNews])[] = [];
    for (const part of news) {
      const cell = this.#cells.get(cellKey(log, part.cell));
      const each = cell?.parts.join(part);
      if (cell === undefined || each === undefined) continue;
      const isNext = each.from === undefined ? each.version >= cell.version : each.from === cell.version;
      if (isNext) next.push([cell, each]);
      else if (each.version > cell.version) cell.isAsked = false;
    }
    // A thing that went from one cell into another keeps its number.
    const here = new Set(
      next.flatMap(([cell, { put, version }]) =>
        put.map((thing) => this.#put(cell, { ...thing, place: spotFrom(thing.place, 0, nowMs) }, version)),
      ),
    );
    for (const [cell, { from, version, gone }] of next) {
      cell.version = version;
      if (from === undefined) this.#keepOnly(cell, here, nowMs);
      else for (const id of gone) this.#gone(cell, id, here, nowMs);
    }
  }

  /** The cells that each log has to be asked for: all of them, or only those that were not asked for yet. */
  asks(isAll: boolean): ReadonlyMap<number, readonly (readonly WatchedCell[])[]> {
    const asked = new Map<number, WatchedCell[][]>();
    for (const cell of this.#cells.values()) {
      if (!isAll && cell.isAsked) continue;
      cell.isAsked = true;
      const messages = asked.get(cell.log) ?? [[]];
      asked.set(cell.log, messages);
      const last = messages.at(-1);
      const watched = { cell: cell.key, version: cell.version };
      if (last === undefined || last.length >= WATCHED_CELLS_MAX) messages.push([watched]);
      else last.push(watched);
    }
    return asked;
  }

  /** Returns the checks for which hidden things wait, if there are any. Call it after `take`. */
  takeChecks(): ReturnType<SightChecks['take']> | undefined {
    return this.#checks.isEmpty ? undefined : this.#checks.take(this.#round);
  }

  /** The player's log has answered a check with their groups. */
  playerChecked(player: PlayerId, round: number): void {
    this.#hiddenOf.get(player)?.checked(round);
  }

  /** The log has answered a check. If a cell has another version there, a message was lost. */
  cellsChecked(log: number, { round, cells }: CheckedCells): void {
    // An earlier process of this node has asked.
    if (round > this.#round) return;
    for (const { cell: key, version } of cells) {
      const cell = this.#cells.get(cellKey(log, key));
      if (cell?.version === version) cell.checkedIn = Math.max(cell.checkedIn, round);
      else if (cell !== undefined) cell.isAsked = false;
    }
  }

  /** What players have to be sent since the last call. Changes wait one round for motion, if that comes steadily. */
  *take(nowMs: number): Iterable<SceneFrames> {
    this.#expire(nowMs);
    for (const [player, hidden] of this.#hiddenOf) {
      const view = this.#viewOf.get(player);
      if (view !== undefined && hidden.isBehind(this.#membershipOf(player))) this.#dirty.add(view);
    }
    const round = this.#round;
    for (const view of [...this.#dirty]) {
      const waits = view.motionIn === round && view.hasSteadyMotion && view.fresh.size + view.arriving.size === 0;
      if (!waits && this.#dirty.delete(view)) yield* this.#takeFrom(view, nowMs);
    }
    this.#round += 1;
  }

  /** The player gets motion now. Returns what everybody in their cell has to be sent, once in each round. */
  takeWithMotion(player: PlayerId, nowMs: number): readonly SceneFrames[] {
    const view = this.#viewOf.get(player);
    if (view === undefined || view.motionIn === this.#round) return NO_FRAMES;
    view.hasSteadyMotion = view.motionIn === this.#round - 1;
    view.motionIn = this.#round;
    return this.#dirty.delete(view) ? this.#takeFrom(view, nowMs) : NO_FRAMES;
  }

  /** Returns what players have to be sent, without waiting for motion or for the next round. */
  takeAtOnce(nowMs: number): readonly SceneFrames[] {
    const views = [...this.#dirty];
    this.#dirty.clear();
    return views.flatMap((view) => this.#takeFrom(view, nowMs));
  }

  #takeFrom(view: View, nowMs: number): readonly SceneFrames[] {
    const { settled, fresh, arriving, changed, waiting } = view;
    const sightMetres = view.parts[0]?.region.sightMetres ?? DEFAULT_SIGHT_METRES;
    const all: SceneFrames[] = [];
    const show = (shown: ThingsShown, players: readonly PlayerId[]): void => {
      if (shown.isAll || shown.put.length + shown.gone.length > 0)
        all.push(...nearestFrames(shown, { players, places: this.#places, sightMetres }, nowMs));
    };
    const last = this.#hiddenNumber === 0 ? undefined : this.#showHidden(view, show, nowMs);
    const due = waiting.take(nowMs);
    if (!waiting.isEmpty) this.#dirty.add(view);
    if (settled.size > 0) show(this.#changesIn(view, changed, due), [...settled]);
    for (const [player, numbers] of arriving)
      show(this.#changesIn(view, new Set([...numbers, ...changed]), due), [player]);
    if (fresh.size > 0) show({ isAll: true, put: thingsIn(view.cells), gone: [] }, [...fresh]);
    for (const [player, shown] of last ?? []) {
      show(shown, [player]);
      settled.add(player);
    }
    for (const player of [...fresh, ...arriving.keys()]) settled.add(player);
    for (const done of [fresh, arriving, changed]) done.clear();
    return all;
  }

  /**
   * Shows which hidden things are gone, and returns what must follow the shared frames. So a thing that turns hidden or
   * public goes under its old number first. A fresh player with hidden things gets a whole scene of their own.
   */
  #showHidden(
    view: View,
    show: (shown: ThingsShown, players: readonly PlayerId[]) => void,
    nowMs: number,
  ): ReadonlyMap<PlayerId, ThingsShown> {
    let numbers: readonly number[] | undefined;
    const scene: HiddenScene = {
      changed: view.hidden,
      all: () => (numbers ??= thingsIn(view.cells, true).map(({ number }) => number)),
      get: (number) => this.#shownIn(view, number),
      isLingering: (number) => {
        const shown = this.#numbered.get(number);
        return shown !== undefined && this.#lingering.has(shown);
      },
      round: this.#round,
      checks: this.#checks,
    };
    const last = new Map<PlayerId, ThingsShown>();
    for (const player of [...view.settled, ...view.arriving.keys(), ...view.fresh]) {
      const [hidden, membership] = [this.#hiddenOf.get(player) ?? new HiddenThings(player), this.#membershipOf(player)];
      if (view.hidden.size === 0 && !view.fresh.has(player) && !hidden.isBehind(membership)) continue;
      this.#hiddenOf.set(player, hidden);
      const { put, gone } = hidden.take(scene, membership, nowMs);
      if (!view.fresh.has(player)) {
        show({ isAll: false, put: [], gone }, [player]);
        last.set(player, { isAll: false, put, gone: [] });
      } else if (hidden.all().length > 0) {
        view.fresh.delete(player);
        last.set(player, { isAll: true, put: [...thingsIn(view.cells), ...hidden.all()], gone: [] });
      }
    }
    view.hidden.clear();
    return last;
  }

  #numberFor({ shownTo }: Thing): number {
    return shownTo === undefined ? (this.#number = (this.#number % PUBLIC_NUMBER_MAX) + 1) : --this.#hiddenNumber;
  }

  #changesIn(view: View, changed: ReadonlySet<number>, due: readonly NumberedThing[]): ThingsShown {
    const put = due.filter(({ number }) => !changed.has(number));
    const gone: number[] = [];
    for (const number of changed) {
      const shown = this.#shownIn(view, number);
      if (shown !== undefined) put.push(shown);
      else gone.push(number);
    }
    return { isAll: false, put, gone };
  }

  #shownIn(view: View, number: number): Shown | undefined {
    const shown = this.#numbered.get(number);
    return shown !== undefined && view.cells.has(shown.cell) ? shown : undefined;
  }

  #put(cell: SeenCell, thing: Thing, version: number): Shown {
    const id = `${cell.region.number} ${thingId(thing)}`;
    const known = this.#known.get(id);
    if (known === undefined) {
      const shown: Shown = { number: this.#numberFor(thing), region: cell.region.name, thing, cell };
      this.#known.set(id, shown);
      if (thing.of !== POSES) this.#tables.add(thing.of);
      this.#numbered.set(shown.number, shown);
      cell.things.add(shown);
      this.#changed(cell, shown);
      return shown;
    }
    const isClaimed = !this.#lingering.delete(known);
    if (known.cell !== cell) {
      const others = [...this.#doublesOf(known), ...(isClaimed ? [{ cell: known.cell, thing: known.thing }] : [])];
      // A late message may name a cell that the thing has left. The newer cell won't name the thing again.
      const stillShow = others.filter((other) => other.cell.log !== cell.log || other.cell.version > version);
      this.#setDoubles(known, stillShow);
    }
    return this.#change(known, cell, thing);
  }

  #change(known: Shown, cell: SeenCell, thing: Thing): Shown {
    const former = known.cell;
    if (known.number < 0 || thing.shownTo !== undefined) return this.#changeHidden(known, cell, thing);
    const isWhole = known.thing.row !== thing.row;
    const isNews = isWhole || !isSameSpot(known.thing.place, thing.place);
    known.thing = thing;
    if (former !== cell) {
      former.things.delete(known);
      known.cell = cell;
      cell.things.add(known);
      for (const view of former.views.symmetricDifference(cell.views)) this.#cameOrWent(view, known);
    }
    if (!isNews) return known;
    for (const view of cell.views) {
      if (!view.changed.has(known.number)) view.waiting.add(known, isWhole);
      this.#dirty.add(view);
    }
    return known;
  }

  /** The thing is hidden, or was until now. */
  #changeHidden(known: Shown, cell: SeenCell, thing: Thing): Shown {
    this.#changed(known.cell, known);
    known.cell.things.delete(known);
    if (known.number > 0 || thing.shownTo === undefined) {
      this.#numbered.delete(known.number);
      known.number = this.#numberFor(thing);
      this.#numbered.set(known.number, known);
    }
    [known.cell, known.thing] = [cell, thing];
    cell.things.add(known);
    this.#changed(cell, known);
    return known;
  }

  /** A whole cell doesn't say why a thing is missing. In a region with zones, it may be on its way to another log. */
  #keepOnly(cell: SeenCell, here: ReadonlySet<Shown>, nowMs: number): void {
    const untilMs = this.#territory?.tilesOf(cell.region.number) && nowMs + LINGER_MS;
    for (const shown of [...cell.things, ...this.#doubles.keys()])
      if (shown.cell !== cell || !here.has(shown)) this.#withdraw(shown, cell, untilMs);
  }

  #gone(cell: SeenCell, id: string, here: ReadonlySet<Shown>, nowMs: number): void {
    const isMoving = id.startsWith(MOVING);
    const shown = this.#known.get(`${cell.region.number} ${isMoving ? id.slice(MOVING.length) : id}`);
    if (shown !== undefined && (shown.cell !== cell || !here.has(shown)))
      this.#withdraw(shown, cell, isMoving ? nowMs + LINGER_MS : undefined);
  }

  /** The cell doesn't have the thing any more. Unless another log shows it, it goes at `untilMs`, or at once. */
  #withdraw(shown: Shown, cell: SeenCell, untilMs: number | undefined): void {
    const others = this.#doublesOf(shown).filter((other) => other.cell !== cell);
    const next = shown.cell === cell ? others.pop() : undefined;
    this.#setDoubles(shown, others);
    if (next !== undefined) this.#change(shown, next.cell, next.thing);
    else if (shown.cell !== cell) return;
    else if (untilMs === undefined) this.#forget(shown);
    else if (!this.#lingering.has(shown)) this.#lingering.set(shown, untilMs);
  }

  #doublesOf(shown: Shown): readonly Pick<Shown, 'cell' | 'thing'>[] {
    return this.#doubles.get(shown) ?? [];
  }

  #setDoubles(shown: Shown, others: readonly Pick<Shown, 'cell' | 'thing'>[]): void {
    if (others.length > 0) this.#doubles.set(shown, others);
    else this.#doubles.delete(shown);
  }

  #expire(nowMs: number): void {
    for (const [shown, untilMs] of this.#lingering) if (nowMs >= untilMs) this.#forget(shown);
    for (const [view, atMs] of this.#shrinking) {
      if (nowMs < atMs) continue;
      this.#shrinking.delete(view);
      for (const cell of view.cells) {
        if (view.parts.some(({ logs }) => logs.includes(cell.log))) continue;
        view.cells.delete(cell);
        this.#renew(view, cell);
        this.#lookAway(view, cell);
      }
    }
  }

  #forget(shown: Shown): void {
    const { cell, number, thing } = shown;
    this.#lingering.delete(shown);
    cell.things.delete(shown);
    this.#known.delete(`${cell.region.number} ${thingId(thing)}`);
    this.#numbered.delete(number);
    this.#changed(cell, shown);
  }

  #changed(cell: SeenCell, shown: Shown): void {
    for (const view of cell.views) this.#cameOrWent(view, shown);
  }

  #cameOrWent(view: View, shown: Shown): void {
    (shown.number < 0 ? view.hidden : view.changed).add(shown.number);
    view.waiting.delete(shown);
    this.#dirty.add(view);
  }

  #remove(player: PlayerId, view: View): void {
    view.settled.delete(player);
    view.fresh.delete(player);
    view.arriving.delete(player);
    if (view.settled.size + view.fresh.size + view.arriving.size > 0) return;
    this.#views.delete(view.key);
    this.#dirty.delete(view);
    this.#shrinking.delete(view);
    for (const cell of view.cells) this.#lookAway(view, cell);
  }

  #lookAway(view: View, cell: SeenCell): void {
    cell.views.delete(view);
    if (cell.views.size > 0) return;
    for (const shown of [...cell.things, ...this.#doubles.keys()]) this.#withdraw(shown, cell, undefined);
    this.#cells.delete(cellKey(cell.log, cell.key));
  }

  #widen(view: View, cell: SeenCell): void {
    view.cells.add(cell);
    cell.views.add(view);
    this.#renew(view, cell);
  }

  /** The view has gained or lost a cell, so its players get that cell's things, or hear that they are gone. */
  #renew(view: View, { things }: SeenCell): void {
    for (const shown of things) this.#cameOrWent(view, shown);
  }

  #viewFor(key: number, region: SceneRegion): View {
    const known = this.#views.get(key);
    if (known !== undefined) return known;
    const [grid, own] = [this.#gridOf(region), key % CELLS];
    const box = (): Box => widened(grid.box(own), (region.sightMetres ?? DEFAULT_SIGHT_METRES) + WAY_METRES_MAX);
    const parts = this.#partsAround(own, region).map((part) => ({ ...part, logs: this.#logsIn(part.region, box) }));
    const cells = new Set(parts.flatMap((part) => this.#cellsOf(part)));
    const view: View = {
      key,
      parts,
      box,
      cells,
      settled: new Set(),
      fresh: new Set(),
      arriving: new Map(),
      changed: new Set(),
      hidden: new Set(),
      waiting: new WaitingChanges(),
      motionIn: -1,
      hasSteadyMotion: false,
    };
    for (const cell of cells) cell.views.add(view);
    this.#views.set(key, view);
    return view;
  }

  /** Also those beyond an edge, by the grid of the region that has them. */
  #partsAround(key: number, region: SceneRegion): readonly Omit<View['parts'][number], 'logs'>[] {
    const grid = this.#gridOf(region);
    const others = this.#regions.filter((other) => other !== region);
    const beyond = new Set(lookersInto(key, grid, others));
    return [region, ...others.filter(({ number }) => beyond.has(number))].map((near) => {
      const own = this.#gridOf(near);
      return { region: near, keys: own === grid ? grid.around(key) : own.around(own.at(grid.centre(key))) };
    });
  }

  #logsIn({ number }: SceneRegion, box: () => Box): readonly number[] {
    return this.#territory?.logsIn(number, box) ?? [number];
  }

  #cellsOf({ region, keys, logs }: View['parts'][number]): readonly SeenCell[] {
    return logs.flatMap((log) => keys.map((key) => this.#cellFor(region, log, key)));
  }

  #cellFor(region: SceneRegion, log: number, key: number): SeenCell {
    const known = this.#cells.get(cellKey(log, key));
    if (known !== undefined) return known;
    const cell: SeenCell = {
      region,
      log,
      key,
      version: 0,
      parts: new CellParts(),
      things: new Set(),
      views: new Set(),
      isAsked: false,
      checkedIn: this.#round,
    };
    this.#cells.set(cellKey(log, key), cell);
    return cell;
  }

  #gridOf({ sightMetres = DEFAULT_SIGHT_METRES }: SceneRegion): Cells {
    const known = this.#grids.get(sightMetres) ?? new Cells(sightMetres);
    this.#grids.set(sightMetres, known);
    return known;
  }
}

/**
 * Returns the numbers of the things that change for a player who walks from one view into the other. If the views share
 * no things, it returns `undefined`: all newcomers then get the same frames.
 */
function differingThings(from: View, to: View): readonly number[] | undefined {
  if (![...from.cells].some((cell) => to.cells.has(cell) && cell.things.values().some(({ number }) => number > 0)))
    return undefined;
  return [...from.changed, ...thingsIn(from.cells.symmetricDifference(to.cells)).map(({ number }) => number)];
}

function thingsIn(cells: ReadonlySet<SeenCell>, areHidden = false): readonly Shown[] {
  return [...cells].flatMap(({ things }) => [...things]).filter(({ number }) => (areHidden ? number < 0 : number > 0));
}

function cellKey(log: number, key: number): string {
  return `${log} ${key}`;
}
