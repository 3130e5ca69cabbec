// Draws the ground. It paints each patch once, when the patch first comes into view.
import { dungeonPainter } from '../art/dungeon.ts';
import type { Land } from '../art/land.ts';
import { meadowPainter } from '../art/meadow.ts';
import { type Box, Pixels, type Sprite, TILE } from '../art/pixels.ts';

const PATCH_TILES = 2;
const PATCH = PATCH_TILES * TILE;
/** A patch with water has this many pictures. */
const WAVES = 6;

export class Ground {
  readonly #land: Land;
  readonly #paint: (x: number, y: number, wave: number) => number;
  readonly #patches = new Map<string, (Sprite | undefined)[]>();

  constructor(land: Land) {
    this.#land = land;
    this.#paint = land.isDungeon ? dungeonPainter(land) : meadowPainter(land);
  }

  draw(pen: CanvasRenderingContext2D, [left, top, width, height]: Box, nowMs: number): void {
    for (let y = Math.floor(top / PATCH) * PATCH; y < top + height; y += PATCH) {
      for (let x = Math.floor(left / PATCH) * PATCH; x < left + width; x += PATCH) {
        const pictures = this.#patches.get(`${x},${y}`) ?? new Array(this.#hasWater(x, y) ? WAVES : 1);
        this.#patches.set(`${x},${y}`, pictures);
        const wave = Math.floor(nowMs / 260) % pictures.length;
        const paint = (u: number, v: number) => this.#paint(x + u, y + v, wave / WAVES);
        pen.drawImage((pictures[wave] ??= new Pixels(PATCH, PATCH).box([0, 0, PATCH, PATCH], paint).finish()), x, y);
      }
    }
  }

  #hasWater(x: number, y: number): boolean {
    for (let row = -1; row <= PATCH_TILES; row++) {
      for (let column = -1; column <= PATCH_TILES; column++) {
        if (this.#land.isWater(x / TILE + column, y / TILE + row)) return true;
      }
    }
    return false;
  }
}
