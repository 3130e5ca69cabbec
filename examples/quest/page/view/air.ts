// Draws the light and the air over a scene: torchlight in the dark, smoke, drifting clouds and butterflies.
import { hash } from '../art/noise.ts';
import { BLOSSOM, css, GOLD, WHITE } from '../art/palette.ts';
import { type Box, newPen, type Sprite } from '../art/pixels.ts';
import { oval } from './figures.ts';

/** A light, in pixels. */
export interface Light {
  readonly x: number;
  readonly y: number;
  readonly radius: number;
  readonly colour: number;
}

const GLOOM = 0x54508a;
const glows = new Map<number, Sprite>();
const darkness = newPen(1, 1);

/** Darkens everything that no light reaches. */
export function drawGloom(pen: CanvasRenderingContext2D, view: Box, lights: readonly Light[]): void {
  const [left, top, width, height] = view;
  // Setting the size also resets the pen.
  Object.assign(darkness.canvas, { width, height });
  darkness.fillStyle = css(GLOOM);
  darkness.fillRect(0, 0, width, height);
  darkness.translate(-left, -top);
  drawGlows(darkness, lights, 1);
  pen.globalCompositeOperation = 'multiply';
  pen.drawImage(darkness.canvas, left, top);
  pen.globalCompositeOperation = 'source-over';
}

export function drawGlows(pen: CanvasRenderingContext2D, lights: readonly Light[], strength: number): void {
  pen.save();
  pen.globalCompositeOperation = 'lighter';
  pen.globalAlpha = strength;
  for (const { x, y, radius, colour } of lights)
    pen.drawImage(glowOf(colour), x - radius, y - radius, radius * 2, radius * 2);
  pen.restore();
}

function glowOf(colour: number): Sprite {
  const known = glows.get(colour);
  if (known) return known;
  const pen = newPen(128, 128);
  const fade = pen.createRadialGradient(64, 64, 0, 64, 64, 64);
  for (const share of [0, 0.25, 0.5, 0.75, 1]) fade.addColorStop(share, css(colour, (1 - share) ** 1.5));
  pen.fillStyle = fade;
  pen.fillRect(0, 0, 128, 128);
  glows.set(colour, pen.canvas);
  return pen.canvas;
}

export function drawSmoke(pen: CanvasRenderingContext2D, x: number, y: number, nowMs: number): void {
  for (let puff = 0; puff < 5; puff++) {
    const age = (nowMs / 3_500 + puff / 5) % 1;
    const radius = 1.5 + age * 4;
    oval(
      pen,
      [x + age * 10 + Math.sin(age * 7 + puff) * 2, y - age * 26, radius, radius],
      css(WHITE, 0.55 * (1 - age)),
    );
  }
}

/** Each square of 160 pixels has a butterfly, and some have the shadow of a cloud. */
export function drawSky(pen: CanvasRenderingContext2D, [left, top, width, height]: Box, nowMs: number): void {
  const drift = nowMs / 220;
  for (let row = Math.floor(top / 160) - 1; row * 160 < top + height + 80; row++) {
    for (let column = Math.floor(left / 160) - 1; column * 160 < left + width + 160; column++) {
      const phase = hash(column, row) * 99 + nowMs / 2_600;
      const x = Math.round(column * 160 + Math.sin(phase) * 60);
      const y = Math.round(row * 160 + Math.sin(phase * 1.7) * 40 + Math.sin(phase * 14) * 2);
      const flap = Math.floor(nowMs / 110 + column) % 2;
      pen.fillStyle = css(column % 2 === 0 ? GOLD[3] : BLOSSOM[3]);
      for (const side of [-1 - flap, 1]) pen.fillRect(x + side, y, 1 + flap, 2);
      if (hash(column - Math.floor(drift / 160), row, 1) > 0.3) continue;
      for (const size of [1, 0.8])
        oval(pen, [column * 160 + (drift % 160), row * 160, 78 * size, 38 * size], 'rgb(30 50 110 / 0.05)');
    }
  }
}
