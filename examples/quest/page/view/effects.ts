// Short animations: sparks, slashes, bolts, shock waves, level-ups and floating texts.
import type { Point } from '../art/land.ts';
import { hash } from '../art/noise.ts';
import { BLUE, css, GOLD, WHITE } from '../art/palette.ts';
import { TILE } from '../art/pixels.ts';

/** A hidden tab draws nothing, so the oldest effects give way to new ones. */
const EFFECTS_MAX = 200;
export const FLOAT_MS = 1_100;

interface Effect {
  readonly startMs: number;
  readonly lastsMs: number;
  /** `done` goes from 0 to 1. */
  draw(pen: CanvasRenderingContext2D, done: number): void;
}

export interface Float extends Point {
  readonly text: string;
  readonly colour: number;
  readonly size: number;
  readonly startMs: number;
}

export class Effects {
  floats: readonly Float[] = [];
  shakesUntilMs = 0;
  #running: readonly Effect[] = [];

  draw(pen: CanvasRenderingContext2D, nowMs: number): void {
    this.#running = this.#running.filter(({ startMs, lastsMs }) => nowMs < startMs + lastsMs);
    this.floats = this.floats.filter(({ startMs }) => nowMs < startMs + FLOAT_MS);
    for (const { startMs, lastsMs, draw } of this.#running) {
      pen.save();
      draw(pen, Math.max(0, nowMs - startMs) / lastsMs);
      pen.restore();
    }
  }

  /** Texts that start together in one place stack up. */
  float({ x, y }: Point, text: string, colour: number, size = 1): void {
    const startMs = performance.now();
    const others = this.floats.filter((each) => startMs - each.startMs < 350 && Math.abs(each.x - x) < 1.5).length;
    const float = { x: x + Math.random() * 1.2 - 0.6, y: y - others * 0.45, text, colour, size, startMs };
    this.floats = [...this.floats.slice(-EFFECTS_MAX), float];
  }

  burst({ x, y }: Point, colour: number, count: number): void {
    const seed = Math.floor(performance.now());
    this.#start(500, (pen, done) => {
      for (let spark = 0; spark < count; spark++) {
        const angle = hash(spark, seed) * Math.PI * 2;
        const reach = (6 + hash(spark, seed, 1) * (8 + count)) * Math.sqrt(done);
        const side = Math.ceil((1 - done) * (1 + (spark % 3)));
        pen.fillStyle = css(spark % 3 === 0 ? WHITE : colour);
        const top = y * TILE - 6 + Math.sin(angle) * reach * 0.7 + done * done * 8;
        pen.fillRect(Math.round(x * TILE + Math.cos(angle) * reach), Math.round(top), side, side);
      }
    });
  }

  slash(from: Point, to: Point): void {
    const angle = Math.atan2(to.y - from.y, to.x - from.x);
    this.#start(260, (pen, done) => {
      pen.translate(from.x * TILE, from.y * TILE - 6);
      pen.rotate(angle - 0.5 + done);
      pen.fillStyle = css(WHITE, 1 - done * done);
      pen.beginPath();
      pen.arc(4, 0, 17, -1.1, 1.1);
      pen.arc(-4, 0, 21, 0.8, -0.8, true);
      pen.fill();
    });
  }

  bolt(from: Point, to: Point): void {
    this.#start(320, (pen, done) => {
      for (let tail = 9; tail >= 0; tail--) {
        const share = Math.max(0, Math.min(1, done * 1.4 - tail * 0.045));
        const [x, y] = [from.x + (to.x - from.x) * share, from.y + (to.y - from.y) * share];
        pen.fillStyle = css(tail === 0 ? WHITE : BLUE[tail < 4 ? 3 : 2], 1 - tail / 12);
        pen.beginPath();
        pen.arc(x * TILE, y * TILE - 7 + Math.sin(tail * 2), tail === 1 ? 5 : 3.5 - tail / 4, 0, 7);
        pen.fill();
      }
    });
  }

  /** Draws a ring that grows to a radius in tiles. */
  ring({ x, y }: Point, colour: number, radius: number): void {
    this.#start(450, (pen, done) => {
      pen.strokeStyle = css(colour, 1 - done);
      pen.lineWidth = 1 + radius;
      pen.beginPath();
      pen.ellipse(x * TILE, y * TILE, radius * TILE * Math.sqrt(done), radius * TILE * Math.sqrt(done) * 0.8, 0, 0, 7);
      pen.stroke();
    });
  }

  levelUp(hero: Point): void {
    this.float(hero, 'Level up!', GOLD[2], 1.5);
    this.ring(hero, GOLD[3], 2.5);
    this.#start(1_500, (pen, done) => {
      pen.translate(Math.round(hero.x * TILE), Math.round(hero.y * TILE) + 3);
      const beam = pen.createLinearGradient(0, 0, 0, -80);
      beam.addColorStop(0, css(GOLD[3], 0.8 * (1 - done)));
      beam.addColorStop(1, css(GOLD[2], 0));
      pen.fillStyle = beam;
      pen.fillRect(-10, -80, 20, 80);
      pen.fillStyle = css(GOLD[3], 1 - done * done);
      for (let star = 0; star < 16; star++)
        pen.fillRect(Math.round(Math.sin(star * 2.4 + done * 9) * 13), Math.round(-done * (20 + star * 4)), 2, 2);
    });
  }

  shake(forMs: number): void {
    this.shakesUntilMs = performance.now() + forMs;
  }

  #start(lastsMs: number, draw: Effect['draw']): void {
    this.#running = [...this.#running.slice(-EFFECTS_MAX), { startMs: performance.now(), lastsMs, draw }];
  }
}
