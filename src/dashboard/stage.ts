// The stage: the globe, what lies over it, and the hands and keys that turn it or cut the world.
//
// `main.tsx` has one and hands it what the world sends. It decides nothing: its listener learns who is cut off, found or
// followed. Names of players become text of elements, never markup.
import type { Topology } from 'topojson-specification';
import { Others } from '../client/motion.ts';
import { ThingsInSight } from '../client/things.ts';
import { InvalidInputError } from '../base/errors.ts';
import { decodeServerMotion } from '../wire/space/motion.ts';
import { decodeThings, type SeenThing, THINGS } from '../wire/space/things.ts';
import type { PlayerActions, WorldFacts } from '../wire/page/watch.ts';
import { Bubbles } from './bubbles.ts';
import { degreesBetween, type Town } from './crowd-map.ts';
import { Gestures, type ViewMove } from './gestures.ts';
import { Camera, type LatLon, type Point, TILES_ZOOM_MAX, ZOOM_MAX } from './globe/camera.ts';
import { Globe } from './globe/globe.ts';
import { cornersOf, degreesOf, regionAt, sidesOf } from './land.ts';
import { type Ground, Lens } from './lens.ts';
import { lookOf } from './look.ts';
import { partOf } from './part-of.ts';
import { nearestTown } from './town-names.ts';
import { span } from './words.ts';
import type { WorldModel } from './world-model.ts';
import { drawZones } from './zone-layer.ts';
import { areasOf, extentOf } from './zone-shapes.ts';

const LENS_EVERY_MS = 66;
/** Where a frame takes longer, as without a graphics card, the page rests in between. */
const FRAME_MS_MAX = 30;
const RESTS_FRAMES = 2;
/** Meridians from which most of the crowd may be seen. */
const SIDES = 12;
const CALM_EVERY_MS = 1_000;
/** There is little land and hardly anybody: names of regions hide nothing. */
const LABEL_LAT = -46;
/** Who is farther from a town's middle is elsewhere. */
const TOWN_DEGREES = 1;
const UNITS = 1e7;
/** Land that is farther north or south is not seen in the magnifier: some 400 metres. */
const STREETS = 40_000;
/** Dots stand around their town's middle. From this near, they would seem to stand in certain tiles. */
const DOTS_ZOOM_MAX = 32;

/** What the page's own player sees, while they are in the world. */
export interface Eyes {
  readonly player: number;
  /** In units of 1e-7 degree, themselves included. */
  people(): ReadonlyMap<number, LatLon>;
  readonly things: ReadonlyMap<number, SeenThing>;
  /** They are to go there, in the same units. */
  walkTo(place: LatLon): void;
  /** They are to pick that thing up, or to fight it. False if neither can be done with it. */
  seek(thing: number): boolean;
}

export interface StageListener {
  /** A line was drawn that parts these nodes from all others; nobody where it parts nothing. */
  cut(nodes: readonly string[]): void;
  /** Whose surroundings are shown from now on. */
  follows(player: number): void;
  /** Somebody in the magnifier was pressed. */
  pressed(player: number): void;
  nameOf(player: number): string;
}

export class Stage {
  #model: WorldModel;
  readonly #listener: StageListener;
  readonly #camera = new Camera();
  readonly #lens: Lens;
  readonly #gestures: Gestures;
  readonly #parts = partsOf();
  readonly #bubbles = new Bubbles(this.#parts.bubbles);
  readonly #calm: MediaQueryList = matchMedia('(prefers-reduced-motion: reduce)');
  #globe: Globe | undefined;
  #others = new Others();
  #things = new ThingsInSight();
  #town: Town | undefined;
  /** Who was looked for, until the globe is turned. */
  #found = 0;
  #thenMs: number | undefined;
  #isCutting = false;
  #drawnAtMs = 0;
  /** What the last drawn frames took, and until when the next one waits. */
  #frameMs = 0;
  #frameAtMs = 0;
  #isDrawn = false;
  #restsUntilMs = 0;
  /** Something has another place since the last frame. */
  #isStale = true;
  #isTouched = false;
  #eyes: Eyes | undefined;
  #areasShown = 0;

  constructor(model: WorldModel, listener: StageListener) {
    this.#model = model;
    this.#listener = listener;
    this.#lens = new Lens(this.#parts.lensCanvas);
    this.#gestures = new Gestures(this.#parts.stage, {
      moved: (move) => this.#moved(move),
      released: (from, to) => this.#released(from, to),
    });
    this.#listen();
    const frame = (ms: number): void => {
      this.#frame(ms);
      requestAnimationFrame(frame);
    };
    requestAnimationFrame(frame);
  }

  /** Whether the next drag draws a line instead of turning the Earth. */
  set isCutting(isCutting: boolean) {
    this.#isCutting = isCutting;
    this.#parts.stage.classList.toggle('cutting', isCutting);
  }

  /** A world with maps has no globe. A hidden stage draws nothing and follows nobody. */
  set isHidden(isHidden: boolean) {
    this.#parts.stage.hidden = isHidden;
    if (isHidden) this.#listener.follows(0);
  }

  /** While somebody plays, the magnifier is what they see, and larger. */
  set eyes(eyes: Eyes | undefined) {
    this.#eyes = eyes;
    this.#parts.stage.classList.toggle('playing', eyes !== undefined);
  }

  /** What is shown from now on: the world as it is, or as it was at a moment of which nobody has seen the streets. */
  show(model: WorldModel, thenMs: number | undefined): void {
    this.#model = model;
    this.#thenMs = thenMs;
    this.refresh();
  }

  /** Once it is known which regions there are. Throws where the browser shows no globe. */
  open(land: Topology, { regions }: WorldFacts): void {
    this.#parts.labels.replaceChildren(...regions.map(() => document.createElement('p')));
    // With the former canvas goes all that the graphics card kept for it.
    const canvas = document.createElement('canvas');
    canvas.id = 'globe';
    document.querySelector('#globe')?.replaceWith(canvas);
    this.#globe = new Globe({
      canvas,
      camera: this.#camera,
      land,
      spans: regions.map(({ westLon, eastLon }) => [westLon / UNITS, eastLon / UNITS]),
      look: lookOf(regions.length),
    });
    this.refresh();
  }

  themed(): void {
    if (this.#globe !== undefined) this.#globe.look = lookOf(this.#model.facts?.regions.length ?? 0);
  }

  /** After whatever the model was told. */
  refresh(): void {
    if (this.#parts.stage.hidden) return;
    const nowMs = this.#nowMs;
    if (!this.#isTouched && this.#model.crowd.count > 0) this.#faceCrowd();
    const regions = this.#model.facts?.regions ?? [];
    const estates = (this.#model.land?.parcels ?? []).map((parcel) => ({
      ...degreesOf(parcel),
      region: regionAt(parcel, regions) ?? 0,
    }));
    this.#camera.zoomMax = this.#model.facts?.zones === undefined ? ZOOM_MAX : TILES_ZOOM_MAX;
    this.#camera.nearer(1);
    this.#globe?.setDots(this.#model.crowd.dots(estates));
    // Before anything was told nobody is cut off.
    const isKnown = this.#model.look !== undefined;
    for (const [region] of regions.entries()) {
      this.#globe?.setAlive(region, !isKnown || this.#model.isLive(region, nowMs));
    }
    this.#place();
  }

  notify({ trades, said }: PlayerActions): void {
    if (this.#parts.stage.hidden) return;
    const { crowd } = this.#model;
    for (const [from, to] of this.#calm.matches ? [] : trades) {
      const [start, end] = [crowd.placeOf(from), crowd.placeOf(to)];
      if (start === undefined || end === undefined) continue;
      this.#globe?.addArc({
        from: start,
        to: end,
        region: crowd.regionOf(from) ?? 0,
        seconds: performance.now() / 1_000,
      });
    }
    for (const { player, text } of said) {
      const place = crowd.placeOf(player);
      const at = place && this.#camera.project(place);
      if (at !== undefined) this.#bubbles.add(text, at);
    }
  }

  /** A frame of those around who is followed, or of the things there. */
  near(bytes: Uint8Array): void {
    try {
      // An onlooker is sent one frame: what has no room in it is left out.
      if (bytes[0] === THINGS)
        return void this.#things.saw({ ...decodeThings(bytes, performance.now()), isMore: false });
      const motion = decodeServerMotion(bytes);
      if (motion.kind !== 'tick') return;
      this.#others.saw({ avatars: motion.avatars, stampMs: motion.timeMs }, 0, performance.now());
    } catch (cause) {
      // As good as lost: the next one comes in a moment.
      if (!(cause instanceof InvalidInputError)) throw cause;
    }
  }

  /** Turns the Earth to the player and follows them; false when they are not in the world. */
  find(player: number): boolean {
    const place = this.#model.crowd.placeOf(player);
    if (place === undefined) return false;
    this.#found = player;
    this.#camera.lookAt(place);
    this.#place();
    return true;
  }

  /** Turns the Earth to a zone, and zooms in on its tiles. Each call shows the next of its areas. */
  showZone(zone: string): void {
    const areas = areasOf(this.#model.facts?.zones?.find(({ name }) => name === zone)?.tiles ?? []);
    const extent = extentOf(areas[this.#areasShown++ % areas.length] ?? []);
    if (extent === undefined) return;
    this.#camera.frame(extent);
    this.#turn(0, 0);
  }

  /** For the keys that walk. */
  focusStreets(): void {
    this.#parts.lensCanvas.focus();
  }

  /** Where somebody who enters now appears: in the town that is looked at, in units of 1e-7 degree. */
  get middle(): LatLon {
    const seen = this.#others.at(performance.now()).get(this.#followed);
    if (seen !== undefined) return { lat: seen.lat, lon: seen.lon };
    const { lat, lon } = this.#town ?? this.#camera;
    return { lat: Math.round(lat * UNITS), lon: Math.round(lon * UNITS) };
  }

  get #nowMs(): number {
    return this.#thenMs ?? Date.now();
  }

  get #followed(): number {
    return this.#eyes?.player ?? (this.#found || this.#town?.player || 0);
  }

  /** Where the page's own player stands, in degrees: the page knows it even while the world does not. */
  get #ownPlace(): LatLon | undefined {
    const place = this.#eyes?.people().get(this.#eyes.player);
    return place && degreesOf(place);
  }

  /** After every change of the camera, the page's size, or the crowd. */
  #place(): void {
    const { stage, lens, thread, found, town, count } = this.#parts;
    if (stage.hidden) return;
    this.#isStale = true;
    this.#camera.fit(stage.clientWidth, stage.clientHeight);
    const before = this.#followed;
    const { crowd } = this.#model;
    if (this.#found > 0 && crowd.placeOf(this.#found) === undefined) this.#found = 0;
    this.#town = crowd.townNear(this.#ownPlace ?? crowd.placeOf(this.#followed) ?? this.#camera);
    if (this.#followed !== before) [this.#others, this.#things] = [new Others(), new ThingsInSight()];
    this.#listener.follows(this.#eyes === undefined ? this.#followed : 0);
    const place = this.#ownPlace ?? crowd.placeOf(this.#followed) ?? this.#town;
    const at = place && this.#camera.project(place);
    const [x, y] = [lens.offsetLeft + lens.offsetWidth * 0.86, lens.offsetTop + lens.offsetWidth * 0.14];
    thread.setAttribute(
      'd',
      at === undefined || this.#thenMs !== undefined
        ? ''
        : `M${x} ${y}L${at.x} ${at.y}m-11 0a11 11 0 1 0 22 0a11 11 0 1 0 -22 0`,
    );
    found.style.display = this.#found > 0 && at !== undefined ? '' : 'none';
    if (at !== undefined) found.style.translate = `${at.x}px ${at.y}px`;
    lens.hidden = this.#town === undefined || this.#thenMs !== undefined;
    town.textContent = place === undefined ? '' : nearestTown(place);
    const isHere = place !== undefined && this.#town !== undefined && degreesBetween(place, this.#town) < TOWN_DEGREES;
    count.textContent = this.#found > 0 ? this.#listener.nameOf(this.#found) : isHere ? playersIn(this.#town) : '';
    this.#label();
    drawZones(this.#parts.zones, this.#model, this.#camera, this.#nowMs);
  }

  /** Once, unless the reader has turned the Earth before anybody was there. */
  #faceCrowd(): void {
    this.#isTouched = true;
    const sides = Array.from({ length: SIDES }, (_, side) => ({
      lat: this.#camera.lat,
      lon: (side * 360) / SIDES - 180,
    }));
    const seen = sides.map((side) => ({ side, players: this.#model.crowd.facing(side) }));
    const best = seen.reduce((most, each) => (each.players > most.players ? each : most));
    this.#camera.lookAt(best.side);
  }

  #label(): void {
    const nowMs = this.#nowMs;
    for (const [region, { name, westLon, eastLon }] of (this.#model.facts?.regions ?? []).entries()) {
      const label = this.#parts.labels.children[region];
      if (!(label instanceof HTMLElement)) continue;
      const width = ((eastLon - westLon) / UNITS + 360) % 360 || 360;
      const at = this.#camera.project({ lat: LABEL_LAT, lon: westLon / UNITS + width / 2 });
      label.hidden = at === undefined;
      const age = this.#model.isLive(region, nowMs) ? undefined : this.#model.ageOf(region, nowMs);
      label.textContent = age === undefined ? name : `${name}, ${span(age)} old`;
      if (at !== undefined) label.style.translate = `${at.x}px ${at.y}px`;
    }
  }

  #frame(ms: number): void {
    if (this.#parts.stage.hidden) return;
    const isCalm = this.#calm.matches;
    this.#rest(ms);
    this.#isDrawn = ms >= this.#restsUntilMs && (this.#isStale || !isCalm);
    if (this.#isDrawn) {
      this.#isStale = false;
      this.#globe?.draw(isCalm ? 0 : ms / 1_000, this.#camera.zoom <= DOTS_ZOOM_MAX);
    }
    if (ms - this.#drawnAtMs < (isCalm ? CALM_EVERY_MS : LENS_EVERY_MS) || this.#parts.lens.hidden) return;
    this.#drawnAtMs = ms;
    const eyes = this.#eyes;
    const place = this.#ownPlace;
    const region =
      (place && regionAt(place, this.#model.facts?.regions ?? [])) ?? this.#model.crowd.regionOf(this.#followed) ?? 0;
    const isLive = this.#model.isLive(region, this.#nowMs);
    this.#lens.draw(
      {
        people: eyes?.people() ?? this.#others.at(ms),
        things: [...(eyes?.things ?? this.#things.at(ms)).values()],
        followed: this.#followed,
        self: eyes?.player ?? 0,
        land: this.#landNear(eyes?.people().get(eyes.player) ?? this.#others.at(ms).get(this.#followed)),
        colour: isLive ? (lookOf(region + 1).regions[region] ?? '') : getComputedStyle(this.#parts.stage).color,
      },
      ms,
    );
  }

  #landNear(place: LatLon | undefined): readonly Ground[] {
    if (place === undefined) return [];
    const near = (this.#model.land?.parcels ?? []).filter(
      ({ lat, lon }) => Math.abs(lat - place.lat) < STREETS && Math.abs(lon - place.lon) < 4 * STREETS,
    );
    return near.map((parcel) => ({
      corners: cornersOf(parcel),
      middle: parcel,
      owner: this.#listener.nameOf(parcel.owner),
    }));
  }

  #rest(ms: number): void {
    const tookMs = ms - this.#frameAtMs;
    this.#frameAtMs = ms;
    if (!this.#isDrawn) return;
    this.#frameMs = this.#frameMs * 0.7 + Math.min(tookMs, 1_000) * 0.3;
    if (this.#frameMs > FRAME_MS_MAX && !this.#gestures.isGripped)
      this.#restsUntilMs = ms + this.#frameMs * RESTS_FRAMES;
  }

  #turn(x: number, y: number, nearer: number = 1): void {
    this.#found = 0;
    this.#isTouched = true;
    this.#restsUntilMs = 0;
    this.#camera.turn(x, y);
    this.#camera.nearer(nearer);
    this.#place();
  }

  #listen(): void {
    const { stage, lensCanvas } = this.#parts;
    const sizes = new ResizeObserver(() => this.#place());
    for (const part of [stage, lensCanvas]) sizes.observe(part);
    lensCanvas.addEventListener('pointerdown', ({ offsetX, offsetY }) => {
      const { player = 0, thing } = this.#lens.at(offsetX, offsetY);
      if (player > 0 && player !== this.#eyes?.player) return this.#listener.pressed(player);
      if (thing !== undefined && this.#eyes?.seek(thing) === true) return;
      const place = this.#lens.placeAt(offsetX, offsetY);
      if (place !== undefined) this.#eyes?.walkTo(place);
    });
  }

  /** A drag turns the Earth, or draws a line. */
  #moved({ by, nearer, at, from }: ViewMove): void {
    if (this.#isCutting && from !== undefined && at !== undefined) this.#draw(from, at);
    else this.#turn(by.x, by.y, nearer);
  }

  #released(from: Point, to: Point): void {
    this.#parts.knife.setAttribute('d', '');
    if (this.#isCutting) this.#listener.cut(this.#partedBy(from, to));
  }

  #draw(from: Point, to: Point): void {
    this.#parts.knife.setAttribute('d', `M${from.x} ${from.y}L${to.x} ${to.y}`);
  }

  #partedBy(from: Point, to: Point): readonly string[] {
    const nodes = this.#model.facts?.nodes ?? [];
    const seen = nodes.flatMap(({ name, lat, lon }) => {
      const at = this.#camera.project({ lat: lat / UNITS, lon: lon / UNITS });
      return at === undefined ? [] : [{ name, ...at }];
    });
    return sidesOf(seen, from, to);
  }
}

function playersIn(town: Town | undefined): string {
  if (town === undefined) return '';
  return town.players === 1 ? '1 player' : `${town.players} players`;
}

function partsOf() {
  return {
    stage: partOf<HTMLElement>('#stage'),
    labels: partOf<HTMLElement>('#labels'),
    bubbles: partOf<HTMLElement>('#bubbles'),
    lens: partOf<HTMLElement>('#lens'),
    lensCanvas: partOf<HTMLCanvasElement>('#lens canvas'),
    town: partOf<HTMLElement>('#lens b'),
    count: partOf<HTMLElement>('#lens span'),
    zones: partOf<SVGGElement>('#zones'),
    thread: partOf<SVGPathElement>('#thread'),
    knife: partOf<SVGPathElement>('#knife'),
    found: partOf<SVGCircleElement>('#found'),
  };
}
