// Joins the players and things in sight into one list of figures, with positions for drawing.
//
// `client.ts` owns one, and `typed-figures.ts` gives it the world's types. It works only while a game reads it.
import { type Seen, untilObstacle } from './motion.ts';
import { headed, type Heading, minus, stepped } from './headings.ts';
import type { Velocity } from '../base/dead-reckoning.ts';
import { cosine, MM_PER_UNIT, normalLon } from '../base/earth.ts';
import { placeFrom } from '../base/height.ts';
import type { Point3 } from '../base/levels/level.ts';
import type { Point } from '../base/tile-grid.ts';
import type { Walls } from '../base/tile-map.ts';
import type { Place } from '../wire/calls/calls.ts';
import type { ShownPast } from '../wire/space/shown-past.ts';
import type { SeenThing } from '../wire/space/things.ts';
import { placeAt, type Spot } from '../wire/spot.ts';

/** No table has this name, because it has no dot. */
export const PLAYERS = 'players';
/** A figure that the game hasn't read for this long starts anew. */
const FORGET_MS = 5_000;
/** In metres per second. */
const EARTH_SPEED = 12;
/** On the Earth, a player who is this many metres from the origin gets a new one. */
const ORIGIN_METRES_MAX = 20_000;
const NO_PLAYER = { player: undefined, isMe: false, rows: {}, pose: undefined };
const STANDING: Velocity = { north: 0, east: 0 };

type Row = Readonly<Record<string, unknown>>;

/**
 * A player or a thing in sight, as a game draws it. On a map, `x` and `y` are tiles. On the Earth, they are metres east
 * and south of the player's first place.
 */
export interface Figure extends Point {
  /** No other figure in sight has this ID. It stays the same while the figure is in sight. */
  readonly id: string;
  /** The figure's table, as `feature.table`, or `players`. */
  readonly of: string;
  /** The row's key, or the player's number. */
  readonly key: unknown;
  /** The `.seen` columns. A figure of `players` has none. */
  readonly row: Row;
  /** The same position as `x` and `y`, in latitude and longitude. */
  readonly place: Place;
  /** The direction in which the figure moves, or moved last. Its length is 1, and at first it points down. */
  readonly facing: Point;
  /** Whether the figure is walking now. */
  readonly isMoving: boolean;
  /** The player's number. It's `undefined` for a thing. */
  readonly player: number | undefined;
  /** Whether this is the client's own player. */
  readonly isMe: boolean;
  /** The rows that move with a player, by table. A thing has none. */
  readonly rows: Readonly<Partial<Record<string, Row>>>;
  /** A player's last pose. It's `undefined` for a thing, and for a player who has set none. */
  readonly pose: Row | undefined;
}

/** A figure on a level. `x`, `y` and `z` are the position of its feet, in metres, with `y` up. */
export interface LevelFigure extends Figure, Point3 {
  /** The direction in which the figure moves, or moved last. Its length is 1 and its `y` is 0. At first its `z` is 1. */
  readonly facing: Point3;
}

/** All that the client knows of its surroundings at one moment. */
export interface Surroundings {
  readonly nowMs: number;
  readonly player: number;
  /** It's `undefined` while the player isn't in the world, and while a map loads. */
  readonly place: Place | undefined;
  /** The own player's position, as the game gave it. It's only needed on a level. */
  readonly point?: Point | undefined;
  readonly map: MapGround | undefined;
  readonly others: ReadonlyMap<number, Seen>;
  readonly things: ReadonlyMap<number, SeenThing>;
  readonly playersPast: ShownPast<number>;
  readonly thingsPast: ShownPast<number>;
  /** By player. The own one is `pose`, because it shows at once. */
  readonly poses: ReadonlyMap<unknown, Row>;
  readonly pose: Row | undefined;
}

interface Ground {
  pointOf(place: Place): Point;
}

interface MapGround extends Ground {
  readonly news: { readonly speed: number };
  readonly walls: Walls | undefined;
  holds(place: Place): boolean;
}

type Identity = Omit<Figure, keyof Point | 'place' | 'facing' | 'isMoving'>;

export class Figures {
  readonly #headings = new Map<string, Heading>();
  #earth: Ground | undefined;

  /** Without `of`, it returns all players and things. The rows of `playerTables` move with their players. */
  list(around: Surroundings, playerTables: readonly string[], of: string | undefined): readonly Figure[] {
    const { nowMs, place, map } = around;
    for (const [id, { atMs }] of this.#headings) if (nowMs - atMs > FORGET_MS) this.#headings.delete(id);
    if (place === undefined) return [];
    const ground = map ?? this.#earthAround(place);
    const view = { atMs: nowMs, metresPerSecond: map?.news.speed ?? EARTH_SPEED };
    const walls = map?.walls;
    const walled = { ...view, predict: (spot: Spot, atMs: number) => untilObstacle(walls, spot, placeAt(spot, atMs)) };
    const figures: Figure[] = [];
    const rowsOf = new Map<unknown, Record<string, Row>>();
    for (const { thing, of: table, key, row, place: at } of around.things.values()) {
      if (playerTables.includes(table)) rowsOf.set(key, { ...rowsOf.get(key), [table]: row });
      else if ((of ?? table) === table && map?.holds(at) !== false) {
        const identity = { id: `thing ${thing}`, of: table, key, row, ...NO_PLAYER };
        const shown = around.thingsPast.shownAt(thing, view) ?? at;
        figures.push(this.#figure(identity, { ...STANDING, ...at.way, ...shown }, ground, around));
      }
    }
    for (const [player, seen] of [[around.player, { ...place, ...STANDING }] as const, ...around.others]) {
      const rows = rowsOf.get(player) ?? {};
      const row = of === undefined || of === PLAYERS ? {} : rows[of];
      if (row === undefined) continue;
      const isMe = player === around.player;
      const pose = isMe ? around.pose : around.poses.get(player);
      const identity = { id: `player ${player}`, of: of ?? PLAYERS, key: player, row, player, isMe, rows, pose };
      const shown = isMe ? undefined : around.playersPast.shownAt(player, walled);
      figures.push(this.#figure(identity, { ...seen, ...shown }, ground, around));
    }
    return figures;
  }

  #figure(identity: Identity, at: Place & Velocity, ground: Ground, around: Surroundings): Figure {
    const place = placeFrom(at);
    const shown = (identity.isMe ? around.point : undefined) ?? ground.pointOf(place);
    const point = fromAbove(shown);
    const ahead = ground.pointOf({ ...place, lat: at.lat + at.north, lon: at.lon + at.east });
    const course = { point, velocity: minus(fromAbove(ahead), point), atMs: around.nowMs };
    const next = (identity.isMe ? stepped : headed)(this.#headings.get(identity.id), course);
    this.#headings.set(identity.id, next);
    const facing = point === shown ? next.facing : { x: next.facing.x, y: 0, z: next.facing.y };
    return { ...identity, ...shown, place, facing, isMoving: next.isMoving };
  }

  #earthAround(place: Place): Ground {
    const { x, y } = this.#earth?.pointOf(place) ?? { x: Infinity, y: 0 };
    if (this.#earth === undefined || Math.hypot(x, y) > ORIGIN_METRES_MAX) this.#earth = groundAround(place);
    return this.#earth;
  }
}

/** Figures turn in the plane of the ground, which is `x` and `z` on a level. */
function fromAbove(point: Point & Partial<Point3>): Point {
  return point.z === undefined ? point : { x: point.x, y: point.z };
}

function groundAround({ lat, lon }: Place): Ground {
  const north = MM_PER_UNIT / 1_000;
  const east = north * cosine(lat) || north;
  return {
    pointOf: (place) => ({ x: normalLon(place.lon - lon) * east, y: (lat - place.lat) * north }),
  };
}

/** Draws one figure. `position.track` asks for one when the figure comes into sight. */
export interface FigureView<Drawn = Figure> {
  /** Gets the figure in each frame, also in its first. */
  draw(figure: Drawn): void;
  /** The figure has gone out of sight. */
  remove?(): void;
}

/** Keeps one view for each figure. `position.track` returns it. */
export interface Tracker {
  /** Adds, draws and removes views. Call it in each frame, after `walk`. */
  draw(): void;
  /** Removes all views. The next `draw` adds them again. */
  clear(): void;
}

export function tracker(figures: () => readonly Figure[], add: (figure: Figure) => FigureView): Tracker {
  const views = new Map<string, FigureView>();
  const show = (shown: readonly Figure[]): void => {
    const ids = new Set(shown.map(({ id }) => id));
    for (const [id, view] of views) if (!ids.has(id) && views.delete(id)) view.remove?.();
    for (const figure of shown) {
      const view = views.get(figure.id) ?? add(figure);
      views.set(figure.id, view);
      view.draw(figure);
    }
  };
  return { draw: () => show(figures()), clear: () => show([]) };
}
