// The stage of a world with maps: it draws the chosen map, and takes the reader's drags, clicks and keys.
//
// `main.tsx` shows it in place of the globe. It draws only while something moves, and does nothing while it's hidden.
import type { Point } from '../../base/tile-grid.ts';
import type { MapList, MapScene, SceneRequest } from '../../wire/page/map-views.ts';
import { isWay } from '../gait.ts';
import { distance, Gestures, type ViewMove } from '../gestures.ts';
import { partOf } from '../part-of.ts';
import { paintFigures } from './figure-painter.ts';
import { GroundPainter } from './ground-painter.ts';
import { LayerPainter } from './layer-painter.ts';
import { MapCamera } from './map-camera.ts';
import { MapModel, type Mark } from './map-model.ts';

const FRAME_MS = 33;
/** A pointer that moves less between press and release clicks. */
const CLICK_PIXELS = 5;
/** A click selects the nearest figure within this distance, or within half a tile. */
const REACH_PIXELS = 12;
/** The colours of tables. Players have the first colour of the regions, and doors look like the third. */
const TABLE_HUES = ['region-4', 'region-2', 'region-5', 'region-6', 'region-7', 'region-8'];

export interface MapStageListener {
  /** Gets `undefined` while the stage is hidden. */
  requestScene(request: SceneRequest | undefined): void;
  /** Something that the panels show has changed. */
  changed(): void;
  nameOf(player: number): string;
  /** Returns the page's own player while they stand on a map. */
  own(): OwnPlayer | undefined;
}

export interface OwnPlayer {
  readonly player: number;
  readonly map: number;
  readonly point: Point;
  walkTo(point: Point): void;
}

export class MapStage {
  readonly #listener: MapStageListener;
  readonly #stage = partOf<HTMLElement>('#map');
  readonly #groundCanvas = partOf<HTMLCanvasElement>('#map .ground');
  readonly #figureCanvas = partOf<HTMLCanvasElement>('#map .moving');
  readonly #camera = new MapCamera();
  readonly #ground = new GroundPainter();
  readonly #layers = new LayerPainter();
  readonly #calm: MediaQueryList = matchMedia('(prefers-reduced-motion: reduce)');
  readonly #hues = new Map<string, string>();
  readonly #hiddenTables = new Set<string>();
  #model = new MapModel();
  /** Names what the canvas of the ground shows. */
  #groundKey = '';
  #isFrameDue = false;
  #drawnAtMs = 0;

  constructor(listener: MapStageListener) {
    this.#listener = listener;
    new Gestures(this.#stage, {
      moved: (move) => this.#moved(move),
      released: (from, to) => (distance(from, to) < CLICK_PIXELS ? this.#clicked(to) : undefined),
      isTaken: (key) => isWay(key) && listener.own() !== undefined,
    });
    new ResizeObserver(() => this.#drawSoon()).observe(this.#stage);
  }

  get model(): MapModel {
    return this.#model;
  }

  get isWhole(): boolean {
    return this.#camera.isWhole;
  }

  set isHidden(isHidden: boolean) {
    if (isHidden === this.#stage.hidden) return;
    this.#stage.hidden = isHidden;
    this.#changed();
  }

  /** Forgets the maps, because the page now watches another world. */
  forget(): void {
    this.#model = new MapModel();
    this.#changed();
  }

  heard(frame: MapList | MapScene): void {
    const before = this.#model.map?.id;
    this.#model.heard(frame, performance.now());
    if (this.#model.map?.id !== before) this.#camera.showWhole();
    this.#changed();
  }

  choose(map: number): void {
    this.#model.choose(map);
    this.#changed();
  }

  /** Shows the player's map from now on, and keeps them in view. */
  follow(player: number): void {
    this.#model.follow(player);
    this.#changed();
  }

  unselect(): void {
    this.#model.select(undefined);
    this.#changed();
  }

  showWhole(): void {
    if (this.#model.isFollowing) this.#model.select({ number: this.#model.request.player, of: undefined });
    this.#camera.showWhole();
    this.#changed();
  }

  /** Lets the arrow keys reach the page's own player. */
  focus(): void {
    this.#stage.focus();
  }

  themed(): void {
    this.#layers.themed();
    this.#groundKey = '';
    this.#drawSoon();
  }

  /** A table keeps its colour on all maps, for as long as the page is open. */
  hueOf(table: string): string {
    const hue = this.#hues.get(table) ?? TABLE_HUES[this.#hues.size % TABLE_HUES.length] ?? '';
    this.#hues.set(table, hue);
    return hue;
  }

  shows(table: string): boolean {
    return !this.#hiddenTables.has(table);
  }

  toggle(table: string): void {
    if (!this.#hiddenTables.delete(table)) this.#hiddenTables.add(table);
    this.#changed();
  }

  #changed(): void {
    this.#listener.requestScene(this.#stage.hidden ? undefined : this.#model.request);
    this.#listener.changed();
    this.#drawSoon();
  }

  /** A pan ends the following of another player, and a zoom doesn't. */
  #moved({ by, nearer, at }: ViewMove): void {
    const { player } = this.#model.request;
    const leaves = nearer === 1 && this.#model.isFollowing && player !== this.#listener.own()?.player;
    if (leaves) this.#model.select({ number: player, of: undefined });
    this.#camera.move(by, nearer, at);
    this.#changed();
  }

  #clicked(pixel: Point): void {
    const point = this.#camera.pointAt(pixel);
    const reach = Math.max(0.5, REACH_PIXELS / this.#camera.scale);
    const near = this.#marks(performance.now()).filter((mark) => distance(mark, point) <= reach);
    // Among figures on one spot, the one on top wins.
    const [mark] = near.toReversed().toSorted((a, b) => distance(a, point) - distance(b, point));
    const own = this.#listener.own();
    if (mark === undefined && own !== undefined && own.map === this.#model.map?.id) {
      own.walkTo(point);
      this.#model.follow(own.player);
    } else {
      this.#model.select(mark);
    }
    this.#changed();
  }

  /** The page's own player stands where their client has them, which is ahead of the scene. */
  #marks(nowMs: number): readonly Mark[] {
    const own = this.#listener.own();
    const isOwn = ({ of, number }: Mark): boolean =>
      of === undefined && number === own?.player && own.map === this.#model.map?.id;
    return this.#model
      .marks(this.#calm.matches ? Infinity : nowMs)
      .filter(({ of }) => of === undefined || this.shows(of))
      .map((mark) => (isOwn(mark) ? { ...mark, ...own?.point } : mark));
  }

  #drawSoon(): void {
    if (this.#isFrameDue || this.#stage.hidden) return;
    this.#isFrameDue = true;
    requestAnimationFrame(() => {
      this.#isFrameDue = false;
      const nowMs = performance.now();
      const isEarly = nowMs - this.#drawnAtMs < FRAME_MS;
      if (!isEarly) this.#draw(nowMs);
      if (isEarly || (this.#model.isGliding(nowMs) && !this.#calm.matches)) this.#drawSoon();
    });
  }

  #draw(nowMs: number): void {
    this.#drawnAtMs = nowMs;
    const model = this.#model;
    const camera = this.#camera;
    const { map, grid, loadedTiles } = model;
    if (map === undefined || grid === undefined) return;
    camera.resize({ width: this.#stage.clientWidth, height: this.#stage.clientHeight }, map);
    const marks = this.#marks(nowMs);
    const followed = model.isFollowing ? marks.find((mark) => model.isSelected(mark)) : undefined;
    if (followed !== undefined) camera.keepInView(followed);
    const { blocks } = model;
    blocks.lookAt(camera.inView);
    const key = JSON.stringify([
      map.hash,
      loadedTiles,
      blocks.edition,
      camera.canvas,
      camera.scale,
      camera.pixelOf({ x: 0, y: 0 }),
    ]);
    if (key !== this.#groundKey) {
      this.#paint(this.#groundCanvas, (pen) => {
        this.#ground.paint(pen, camera, grid, loadedTiles);
        this.#layers.paint(pen, camera, blocks, map.layers ?? []);
      });
    }
    this.#groundKey = key;
    this.#paint(this.#figureCanvas, (pen) =>
      paintFigures(pen, camera, {
        map,
        marks,
        isSelected: (mark) => model.isSelected(mark),
        hueOf: (table) => this.hueOf(table),
        nameOf: (player) => this.#listener.nameOf(player),
      }),
    );
  }

  /** Clears a canvas, and lets `paint` work in pixels of the page. */
  #paint(canvas: HTMLCanvasElement, paint: (pen: CanvasRenderingContext2D) => void): void {
    const width = Math.round(this.#camera.canvas.width * devicePixelRatio);
    const height = Math.round(this.#camera.canvas.height * devicePixelRatio);
    if (canvas.width !== width) canvas.width = width;
    if (canvas.height !== height) canvas.height = height;
    const pen = canvas.getContext('2d');
    if (pen === null) return;
    pen.reset();
    pen.scale(devicePixelRatio, devicePixelRatio);
    paint(pen);
  }
}
