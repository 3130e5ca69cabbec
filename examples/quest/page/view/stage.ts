// Draws a scene, from the ground up. The art goes on a small canvas that CSS enlarges, and the labels on a sharp one.
import { door } from '../art/dungeon.ts';
import type { Land, Point } from '../art/land.ts';
import { css, INK, VIOLET } from '../art/palette.ts';
import { type Box, penOf, TILE } from '../art/pixels.ts';
import { wicket } from '../art/town.ts';
import { drawGloom, drawGlows, drawSky, drawSmoke, type Light } from './air.ts';
import { drawActor, drawDrop, drawFooting, oval } from './figures.ts';
import { Ground } from './ground.ts';
import { drawLabels } from './labels.ts';
import { BOSS, type Scene } from './scene.ts';
import { Scenery, type Standee } from './scenery.ts';

/** The stage shows at least this many pixels of art, unless the window is tiny. */
const VIEW = { width: 400, height: 230 };

export class Stage {
  readonly #art: CanvasRenderingContext2D;
  readonly #labels: CanvasRenderingContext2D;
  #set: { readonly land: Land; readonly ground: Ground; readonly scenery: Scenery } | undefined;
  #view: Box = [0, 0, 1, 1];
  #zoom = 1;

  constructor(art: HTMLCanvasElement, labels: HTMLCanvasElement) {
    this.#art = penOf(art);
    this.#labels = penOf(labels);
    this.#resize();
    addEventListener('resize', () => this.#resize());
  }

  /** Converts tiles to the window's pixels. */
  toScreen({ x, y }: Point): Point {
    return {
      x: (Math.round(x * TILE) - this.#view[0]) * this.#zoom,
      y: (Math.round(y * TILE) - this.#view[1]) * this.#zoom,
    };
  }

  toTiles({ x, y }: Point): Point {
    return { x: (x / this.#zoom + this.#view[0]) / TILE, y: (y / this.#zoom + this.#view[1]) / TILE };
  }

  draw(scene: Scene): void {
    const { land, self, effects } = scene;
    if (!land) return;
    if (this.#set?.land !== land) this.#set = { land, ground: new Ground(land), scenery: new Scenery(land) };
    const [pen, nowMs] = [this.#art, performance.now()];
    const { width, height } = pen.canvas;
    const shake = nowMs < effects.shakesUntilMs ? Math.round(Math.sin(nowMs / 14) * 2) : 0;
    const left = Math.round(self.x * TILE) - (width >> 1) + shake;
    const top = Math.round(self.y * TILE) - (height >> 1) - 8;
    this.#view = [left, top, width, height];
    pen.setTransform(1, 0, 0, 1, -left, -top);
    pen.imageSmoothingEnabled = false;

    const standees = [...this.#set.scenery.within(this.#view), ...doorsOf(scene, land)];
    this.#set.ground.draw(pen, this.#view, nowMs);
    drawUpright(pen, scene, standees, nowMs);
    for (const { x, y, smoke } of standees) if (smoke) drawSmoke(pen, x + smoke[0], y + smoke[1], nowMs);
    const lights = lightsOf(standees, land.isDungeon ? 84 : 24, nowMs);
    if (land.isDungeon) drawGloom(pen, this.#view, [...lights, ...lanternsOf(scene)]);
    else drawSky(pen, this.#view, nowMs);
    drawGlows(pen, lights, land.isDungeon ? 0.16 : 0.22);
    effects.draw(pen, nowMs);

    this.#labels.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
    this.#labels.clearRect(0, 0, innerWidth, innerHeight);
    drawLabels(this.#labels, scene, (point) => this.toScreen(point));
  }

  #resize(): void {
    this.#zoom = Math.max(2, Math.floor(Math.min(innerWidth / VIEW.width, innerHeight / VIEW.height)));
    const [width, height] = [Math.ceil(innerWidth / this.#zoom), Math.ceil(innerHeight / this.#zoom)];
    Object.assign(this.#art.canvas, { width, height }).style.width = `${width * this.#zoom}px`;
    const sharp = { width: innerWidth * devicePixelRatio, height: innerHeight * devicePixelRatio };
    Object.assign(this.#labels.canvas, sharp);
  }
}

/** Draws the shadows, and then everything that stands, from the back to the front. */
function drawUpright(pen: CanvasRenderingContext2D, scene: Scene, standees: readonly Standee[], nowMs: number): void {
  const actors = [...scene.monsters.values(), ...scene.heroes.values()];
  for (const { x, y, shadow } of standees) {
    if (shadow) oval(pen, [x + 2, y - 2, shadow / 2, Math.min(7, shadow / 4.5)], css(INK, 0.22));
  }
  for (const actor of actors) drawFooting(pen, actor, actor === scene.foe, nowMs);
  const figures = [
    ...standees.map((standee) => ({ y: standee.y, draw: () => drawStandee(pen, standee, scene.self, nowMs) })),
    ...actors.map((actor) => ({ y: actor.y * TILE + 2, draw: () => drawActor(pen, actor, nowMs) })),
    ...Array.from(scene.drops.values(), (drop) => ({ y: drop.y * TILE, draw: () => drawDrop(pen, drop, nowMs) })),
  ];
  for (const { draw } of figures.sort((a, b) => a.y - b.y)) draw();
}

/** A tall thing fades while the player stands behind it. */
function drawStandee(pen: CanvasRenderingContext2D, standee: Standee, self: Point, nowMs: number): void {
  const sprite = standee.sprite(nowMs);
  const behind = standee.y - self.y * TILE;
  const isInLine = Math.abs(standee.x - self.x * TILE) < sprite.width / 2 - 4;
  pen.globalAlpha = isInLine && sprite.height > 36 && behind > 2 && behind < sprite.height - 8 ? 0.55 : 1;
  pen.drawImage(sprite, standee.x - (sprite.width >> 1), standee.y - sprite.height - (standee.lift ?? 0));
  pen.globalAlpha = 1;
}

function doorsOf({ doors }: Scene, land: Land): Standee[] {
  return doors.map(({ x, y, isClosed }) => {
    const [column, row] = [Math.floor(x), Math.floor(y)];
    if (land.solidOf(column - 1, row) === 'fence')
      return { x: x * TILE, y: (row + 1) * TILE, sprite: () => wicket(isClosed) };
    const isSideways = [-1, 1].some((dy) => land.tiles.tileAt({ x, y: y + dy }) === 'wall');
    const sunk = isSideways && !isClosed ? 14 : 0;
    return {
      x: (column + 0.5) * TILE,
      y: (row + 1) * TILE - sunk,
      lift: -sunk,
      sprite: () => door(isClosed, isSideways),
    };
  });
}

function lightsOf(standees: readonly Standee[], radius: number, nowMs: number): Light[] {
  return standees.flatMap(({ x, y, glow }) => {
    const flicker = 1 + Math.sin(nowMs / 110 + x) * 0.025 + Math.sin(nowMs / 47 + y) * 0.015;
    return glow === undefined ? [] : [{ x, y: y - (radius > 30 ? 10 : 22), colour: glow, radius: radius * flicker }];
  });
}

/** Heroes, the boss and loot light the floor around them. */
function lanternsOf({ heroes, monsters, drops }: Scene): Light[] {
  const at = ({ x, y }: Point, radius: number, colour: number) => ({ x: x * TILE, y: y * TILE - 8, radius, colour });
  return [
    ...Array.from(heroes.values(), (hero) => at(hero, 84, 0xc8a070)),
    ...Array.from(monsters.values(), (foe) => (foe.kind === BOSS ? at(foe, 90, VIOLET[2]) : at(foe, 24, 0x607080))),
    ...Array.from(drops.values(), (drop) => at(drop, 24, drop.colour)),
  ];
}
