// The magnifier: the streets around one player, 300 metres across, with everybody's last twenty seconds.
//
// `stage.ts` has one. On a whole Earth a pixel is 25 km wide and nobody is seen to walk; here everybody is. Who is where
// comes from the world, as a player would be told; in between they go on as they were going.
import type { SeenThing } from '../wire/space/things.ts';
import { narrowingAt } from './gait.ts';
import type { LatLon, Point } from './globe/camera.ts';
import { Labels } from './labels.ts';

const METRES = 300;
const TRAIL_MS = 20_000;
const SAMPLE_MS = 500;
const METRES_PER_UNIT = 0.011_119_5;
const RINGS: readonly number[] = [50, 100];
const DOT_PIXELS = 2.4;
const LABEL_PIXELS = 11;
const LABEL_REACH_METRES = 100;
/** In a smaller magnifier only what lives is named. */
const NAMED_PIXELS = 200;
/** How long a creature is shown to take for most of a leap: news of its way comes a little late. */
const EASES_MS = 150;
const DIAMOND = [
  [0, -1.4],
  [1.4, 0],
  [0, 1.4],
  [-1.4, 0],
] as const;
const TRIANGLE = [
  [0, -1.8],
  [1.6, 1.2],
  [-1.6, 1.2],
] as const;
/** How near a finger must come. */
const REACH_PIXELS = 14;
/** How long the view takes to come most of the way after its player. */
const FOLLOWS_MS = 500;

interface Trail {
  readonly atMs: number;
  readonly lat: number;
  readonly lon: number;
}

/** Places in units of 1e-7 degree. */
export interface Streets {
  readonly people: ReadonlyMap<number, LatLon>;
  readonly things: readonly SeenThing[];
  /** In the middle. */
  readonly followed: number;
  /** The player of this page; 0 for none. */
  readonly self: number;
  readonly land: readonly Ground[];
  readonly colour: string;
}

/** Somebody's land. */
export interface Ground {
  readonly corners: readonly LatLon[];
  readonly middle: LatLon;
  readonly owner: string;
}

interface ShownThing extends Point {
  readonly thing: SeenThing;
  /** Where it was drawn. */
  readonly at: LatLon;
}

export class Lens {
  readonly #canvas: HTMLCanvasElement;
  readonly #trails = new Map<number, Trail[]>();
  #middle: LatLon | undefined;
  #followed = 0;
  #sampledAtMs = 0;
  #drawnAtMs = 0;
  #shown: readonly (readonly [player: number, x: number, y: number])[] = [];
  #things: readonly ShownThing[] = [];
  readonly #labels = new Labels();

  constructor(canvas: HTMLCanvasElement) {
    this.#canvas = canvas;
  }

  draw(streets: Streets, nowMs: number): void {
    const pen = this.#canvas.getContext('2d');
    if (pen === null) return;
    const { people, things, followed, self, land, colour } = streets;
    const sinceMs = nowMs - this.#drawnAtMs;
    this.#follow(people.get(followed), followed, sinceMs);
    this.#drawnAtMs = nowMs;
    this.#sample(people, nowMs);
    const size = Math.round(this.#canvas.clientWidth * devicePixelRatio);
    // A new canvas is 300 by 150 pixels, so its width alone may already fit.
    if (this.#canvas.width !== size || this.#canvas.height !== size)
      [this.#canvas.width, this.#canvas.height] = [size, size];
    const style = getComputedStyle(this.#canvas);
    const scale = size / METRES;
    pen.setTransform(scale, 0, 0, scale, size / 2, size / 2);
    pen.clearRect(-METRES, -METRES, 2 * METRES, 2 * METRES);
    pen.lineWidth = 1 / scale;
    pen.strokeStyle = style.getPropertyValue('--hair');
    for (const radius of RINGS) circle(pen, { x: 0, y: 0 }, radius).stroke();
    const middle = this.#middle;
    if (middle === undefined) return void ([this.#shown, this.#things] = [[], []]);
    pen.lineWidth = devicePixelRatio / scale;
    for (const ground of land) drawGround(pen, ground, { middle, colour });
    const radius = (DOT_PIXELS * devicePixelRatio) / scale;
    this.#things = this.#placed(things, middle, sinceMs);
    pen.strokeStyle = pen.fillStyle = style.color;
    for (const thing of this.#things) drawThing(pen, thing, radius);
    const shown: [number, number, number][] = [];
    for (const [player, place] of people) {
      const [x, y] = metresFrom(middle, place);
      if (Math.hypot(x, y) > METRES / 2) continue;
      shown.push([player, x, y]);
      pen.strokeStyle = pen.fillStyle = player === self ? style.color : colour;
      pen.globalAlpha = 0.45;
      pen.beginPath();
      for (const step of this.#trails.get(player) ?? []) pen.lineTo(...metresFrom(middle, step));
      pen.lineTo(x, y);
      pen.stroke();
      pen.globalAlpha = 1;
      circle(pen, { x, y }, player === self ? radius * 1.6 : radius).fill();
    }
    this.#shown = shown;
    this.#write(pen, { land, colour, middle, ink: style.color });
  }

  /** Names, once it is known where everybody stands. */
  #write(
    pen: CanvasRenderingContext2D,
    o: Pick<Streets, 'land' | 'colour'> & { readonly middle: LatLon; readonly ink: string },
  ): void {
    const pixel = METRES / this.#canvas.clientWidth;
    const height = LABEL_PIXELS * pixel;
    this.#labels.begin([...this.#things, ...this.#shown.map(([, x, y]) => ({ x, y }))], DOT_PIXELS * 1.5 * pixel);
    pen.font = `${height}px system-ui, sans-serif`;
    pen.textAlign = 'center';
    pen.textBaseline = 'middle';
    const write = (id: string, text: string, at: Point): void => {
      const place = this.#labels.place(id, at, { width: pen.measureText(text).width, height, reach: METRES / 2 });
      if (place !== undefined) pen.fillText(text, place.x, place.y);
    };
    pen.fillStyle = o.ink;
    const isSmall = this.#canvas.clientWidth < NAMED_PIXELS;
    const named = this.#things
      .filter(({ thing }) => lives(thing) || !isSmall)
      .toSorted((a, b) => Number(lives(b.thing)) - Number(lives(a.thing)));
    for (const {
      thing: {
        thing,
        row: { kind },
      },
      ...at
    } of named)
      if (typeof kind === 'string') write(`thing ${thing}`, kind, at);
    pen.fillStyle = o.colour;
    for (const { owner, middle } of o.land) {
      // Whose middle lies outside is named at the edge.
      const [x, y] = metresFrom(o.middle, middle);
      const inwards = Math.min(1, LABEL_REACH_METRES / Math.max(1, Math.hypot(x, y)));
      write(`land ${middle.lat} ${middle.lon}`, owner, { x: x * inwards, y: y * inwards });
    }
  }

  /** Those within the magnifier. They go smoothly, though the world tells of turns a moment later. */
  #placed(things: readonly SeenThing[], middle: LatLon, sinceMs: number): readonly ShownThing[] {
    const former = new Map(this.#things.map(({ thing: { thing }, at }) => [thing, at]));
    const part = 1 - Math.exp(-sinceMs / EASES_MS);
    return things.flatMap((thing) => {
      const { lat, lon } = former.get(thing.thing) ?? thing.place;
      const at = { lat: lat + (thing.place.lat - lat) * part, lon: lon + (thing.place.lon - lon) * part };
      const [x, y] = metresFrom(middle, at);
      // A player's looks are no thing of their own.
      return thing.of === 'avatars.avatars' || Math.hypot(x, y) > METRES / 2 ? [] : [{ thing, at, x, y }];
    });
  }

  /** Who or what is at a point of the canvas, in CSS pixels: the nearest one, or nobody. */
  at(x: number, y: number): { readonly player?: number; readonly thing?: number } {
    const scale = METRES / this.#canvas.clientWidth;
    const [east, south] = [x * scale - METRES / 2, y * scale - METRES / 2];
    const all = [
      ...this.#shown.map(([player, px, py]) => ({ player, far: Math.hypot(px - east, py - south) })),
      ...this.#things.map(({ thing: { thing }, x: tx, y: ty }) => ({ thing, far: Math.hypot(tx - east, ty - south) })),
    ];
    const [nearest] = all.sort((a, b) => a.far - b.far);
    return nearest === undefined || nearest.far > REACH_PIXELS * scale ? {} : nearest;
  }

  /** What lies at a point of the canvas; `undefined` while nobody is followed. */
  placeAt(x: number, y: number): LatLon | undefined {
    const middle = this.#middle;
    const scale = METRES / this.#canvas.clientWidth / METRES_PER_UNIT;
    const [east, south] = [(x - this.#canvas.clientWidth / 2) * scale, (y - this.#canvas.clientWidth / 2) * scale];
    return middle && { lat: middle.lat - south, lon: middle.lon + east / narrowingAt(middle) };
  }

  #follow(place: LatLon | undefined, followed: number, sinceMs: number): void {
    if (followed !== this.#followed) {
      this.#middle = undefined;
      this.#trails.clear();
    }
    this.#followed = followed;
    if (place === undefined) return;
    const { lat, lon } = this.#middle ?? place;
    const part = 1 - Math.exp(-sinceMs / FOLLOWS_MS);
    this.#middle = { lat: lat + (place.lat - lat) * part, lon: lon + (place.lon - lon) * part };
  }

  #sample(people: ReadonlyMap<number, LatLon>, nowMs: number): void {
    if (nowMs - this.#sampledAtMs < SAMPLE_MS) return;
    this.#sampledAtMs = nowMs;
    for (const [player, { lat, lon }] of people) {
      const trail = (this.#trails.get(player) ?? []).filter(({ atMs }) => nowMs - atMs < TRAIL_MS);
      this.#trails.set(player, [...trail, { atMs: nowMs, lat, lon }]);
    }
    for (const player of this.#trails.keys()) if (!people.has(player)) this.#trails.delete(player);
  }
}

/** East and south. */
function metresFrom(middle: LatLon, { lat, lon }: LatLon): [number, number] {
  return [(lon - middle.lon) * METRES_PER_UNIT * narrowingAt(middle), (middle.lat - lat) * METRES_PER_UNIT];
}

function drawGround(
  pen: CanvasRenderingContext2D,
  { corners }: Ground,
  { middle, colour }: { readonly middle: LatLon; readonly colour: string },
): void {
  pen.beginPath();
  for (const corner of corners) pen.lineTo(...metresFrom(middle, corner));
  pen.closePath();
  pen.strokeStyle = pen.fillStyle = colour;
  pen.globalAlpha = 0.12;
  pen.fill();
  pen.globalAlpha = 0.8;
  pen.stroke();
  pen.globalAlpha = 1;
}

function lives({ row }: SeenThing): boolean {
  return 'health' in row;
}

/** What lies is a diamond, what lives a triangle. */
function drawThing(pen: CanvasRenderingContext2D, { thing, x, y }: ShownThing, radius: number): void {
  pen.globalAlpha = lives(thing) ? 0.9 : 0.6;
  pen.beginPath();
  for (const [east, south] of lives(thing) ? TRIANGLE : DIAMOND) pen.lineTo(x + east * radius, y + south * radius);
  pen.closePath();
  if (lives(thing)) pen.fill();
  else pen.stroke();
  pen.globalAlpha = 1;
}

function circle(
  pen: CanvasRenderingContext2D,
  at: { readonly x: number; readonly y: number },
  radius: number,
): CanvasRenderingContext2D {
  pen.beginPath();
  pen.arc(at.x, at.y, radius, 0, 7);
  return pen;
}
