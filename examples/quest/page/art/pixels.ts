// A small sheet of pixels to draw on. Every picture of the game starts as one, so the page needs no image files.
import { hash } from './noise.ts';
import { INK, mix, type Ramp, tone } from './palette.ts';

/** The side of a tile, in pixels of the art. */
export const TILE = 16;

/** A finished picture. In the world, it stands on the middle of its lower edge. */
export type Sprite = HTMLCanvasElement;
/** Left, top, width and height. */
export type Box = readonly [number, number, number, number];

const EMPTY = -1;

export class Pixels {
  readonly width: number;
  readonly height: number;
  readonly #colours: Int32Array;

  constructor(width: number, height: number) {
    this.width = width;
    this.height = height;
    this.#colours = new Int32Array(width * height).fill(EMPTY);
  }

  dot(x: number, y: number, colour: number): this {
    if (this.#has(x, y)) this.#colours[Math.floor(y) * this.width + Math.floor(x)] = colour;
    return this;
  }

  /** Fills a box with one colour, or asks for the colour of each pixel. */
  box([left, top, width, height]: Box, paint: number | ((x: number, y: number) => number | undefined)): this {
    for (let y = 0; y < height; y++) {
      for (let x = 0; x < width; x++) {
        const colour = typeof paint === 'number' ? paint : paint(x, y);
        if (colour !== undefined) this.dot(left + x, top + y, colour);
      }
    }
    return this;
  }

  /** Draws a box that is lit from the top left. */
  block(box: Box, ramp: Ramp): this {
    const [, , width, height] = box;
    return this.box(box, (x, y) => ramp[y === height - 1 || x === width - 1 ? 0 : y === 0 || x === 0 ? 2 : 1]);
  }

  /** Draws an ellipse that is lit from the top left. `roughness` breaks it up, as for leaves or fur. */
  ball(box: Box, ramp: Ramp, roughness = 0): this {
    const [left, top, width, height] = box;
    return this.box(box, (x, y) => {
      const u = ((x + 0.5) / width) * 2 - 1;
      const v = ((y + 0.5) / height) * 2 - 1;
      const grain = (hash((left + x + (y & 2)) >> 1, (top + y) >> 1) - 0.5) * roughness;
      if (u * u + v * v > 1 + grain) return undefined;
      return tone(ramp, 1.02 - Math.hypot(u + 0.3, v + 0.5) * 0.6 + grain);
    });
  }

  /** Draws a line from `[x, y]` to `[x, y]`. */
  line([fromX, fromY, toX, toY]: readonly [number, number, number, number], colour: number, thickness = 1): this {
    const steps = Math.max(Math.abs(toX - fromX), Math.abs(toY - fromY), 1);
    for (let step = 0; step <= steps; step++) {
      const x = Math.round(fromX + ((toX - fromX) * step) / steps);
      this.box([x, Math.round(fromY + ((toY - fromY) * step) / steps), thickness, thickness], colour);
    }
    return this;
  }

  /** Draws a pattern of letters, with a space after each row. Letters without a colour stay clear. */
  stamp(left: number, top: number, pattern: string, colours: Readonly<Record<string, number>>): this {
    for (const [y, row] of pattern.trim().split(/\s+/).entries()) {
      this.box([left, top + y, row.length, 1], (x) => colours[row.charAt(x)]);
    }
    return this;
  }

  /** Puts a dark edge around everything drawn so far. */
  outline(): this {
    const before = this.#colours.slice();
    const at = (x: number, y: number) => (this.#has(x, y) ? (before[y * this.width + x] ?? EMPTY) : EMPTY);
    return this.box([0, 0, this.width, this.height], (x, y) => {
      const beside = Math.max(at(x - 1, y), at(x + 1, y), at(x, y - 1), at(x, y + 1));
      return at(x, y) === EMPTY && beside !== EMPTY ? mix(beside, INK, 0.85) : undefined;
    });
  }

  finish(): Sprite {
    const image = new ImageData(this.width, this.height);
    const bytes = new DataView(image.data.buffer);
    this.#colours.forEach((colour, index) => colour === EMPTY || bytes.setUint32(index * 4, colour * 256 + 255));
    const pen = newPen(this.width, this.height);
    pen.putImageData(image, 0, 0);
    return pen.canvas;
  }

  #has(x: number, y: number): boolean {
    return x >= 0 && y >= 0 && x < this.width && y < this.height;
  }
}

/** Names a ramp's tones `0` to `3`, for `stamp`. */
export function digits(ramp: Ramp): Record<string, number> {
  return { 0: ramp[0], 1: ramp[1], 2: ramp[2], 3: ramp[3] };
}

export function penOf(canvas: HTMLCanvasElement): CanvasRenderingContext2D {
  const pen = canvas.getContext('2d');
  if (!pen) throw new Error('This browser cannot draw on a canvas.');
  return pen;
}

export function newPen(width: number, height: number): CanvasRenderingContext2D {
  return penOf(Object.assign(document.createElement('canvas'), { width, height }));
}

/** Draws each picture once, and keeps it. The arguments must be texts or numbers with few values. */
export function cached<Args extends readonly (string | number | boolean)[]>(
  draw: (...args: Args) => Pixels,
): (...args: Args) => Sprite {
  const sprites = new Map<string, Sprite>();
  return (...args) => {
    const sprite = sprites.get(args.join()) ?? draw(...args).finish();
    sprites.set(args.join(), sprite);
    return sprite;
  };
}
