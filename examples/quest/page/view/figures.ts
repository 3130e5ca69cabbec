// Animates what moves: heroes with their weapons, monsters, and loot.
import { hero, weapon } from '../art/heroes.ts';
import { icon } from '../art/items.ts';
import { monster } from '../art/monsters.ts';
import { css, INK, RED, WHITE } from '../art/palette.ts';
import { newPen, type Sprite, TILE } from '../art/pixels.ts';
import type { Actor, Drop } from './scene.ts';

const STRIKE_MS = 260;
const FLASH_MS = 110;
/** The boss's slam, as `rules/monster-turns.ts` has it. */
export const SLAM = { windUpMs: 1_500, tiles: 3.5 };
const flashes = new WeakMap<Sprite, Sprite>();

/** Returns the height of an actor, in pixels. */
export function heightOf({ kind }: Actor): number {
  return kind === 'hero' ? 21 : monster(kind, 0).height - 2;
}

export function drawActor(pen: CanvasRenderingContext2D, actor: Actor, nowMs: number): void {
  const { isWalking } = actor;
  const strike = (nowMs - actor.struckMs) / STRIKE_MS;
  const lunge = strike < 1 ? Math.round(Math.sin(strike * Math.PI) * (actor.kind === 'hero' ? 3 : 7)) : 0;
  const frame = Math.floor(nowMs / (isWalking ? 120 : 240) + actor.id) % 4;
  const floats = actor.kind === 'slime' || actor.kind === 'ghost';
  const sprite =
    actor.kind === 'hero'
      ? hero(actor.id, actor.armor, isWalking ? frame + 1 : 0, actor.facesAway && isWalking)
      : monster(actor.kind, isWalking || floats ? frame : 0);
  pen.save();
  pen.translate(Math.round(actor.x * TILE), Math.round(actor.y * TILE) + 3);
  pen.scale(actor.facesLeft ? -1 : 1, 1);
  pen.translate(lunge, actor.windsUpMs === undefined ? 0 : -Math.round(Math.min(8, (nowMs - actor.windsUpMs) / 150)));
  if (actor.isDead) pen.transform(0, -1, 1, 0, 10, -5);
  if (actor.kind === 'ghost' || actor.isDead) pen.globalAlpha = 0.8;
  // A figure at rest breathes.
  const height = sprite.height - (!isWalking && !floats && frame > 1 ? 1 : 0);
  const shown = nowMs - actor.woundedMs < FLASH_MS ? flashOf(sprite) : sprite;
  pen.drawImage(shown, -(sprite.width >> 1), -height, sprite.width, height);
  if (actor.weapon !== '') {
    const held = weapon(actor.weapon);
    pen.translate(6, isWalking ? -5 - (frame % 2) : -5);
    pen.rotate(strike < 1 ? -0.9 + Math.sqrt(Math.max(0, strike)) * 3 : 0.45);
    pen.drawImage(held, -4, 3 - held.height);
  }
  pen.restore();
}

function flashOf(sprite: Sprite): Sprite {
  const known = flashes.get(sprite);
  if (known) return known;
  const pen = newPen(sprite.width, sprite.height);
  pen.drawImage(sprite, 0, 0);
  pen.globalCompositeOperation = 'source-atop';
  // Several heroes hit the boss all the time, so it flashes less.
  pen.fillStyle = css(WHITE, sprite.width > 40 ? 0.35 : 0.8);
  pen.fillRect(0, 0, sprite.width, sprite.height);
  flashes.set(sprite, pen.canvas);
  return pen.canvas;
}

/** Draws what lies under an actor: the shadow, the mark of the player's foe, and the warning of a slam. */
export function drawFooting(pen: CanvasRenderingContext2D, actor: Actor, isFoe: boolean, nowMs: number): void {
  const [x, y] = [Math.round(actor.x * TILE), Math.round(actor.y * TILE) + 2];
  const radius = actor.kind === 'hero' ? 6 : monster(actor.kind, 0).width / 3;
  pen.strokeStyle = css(RED[2]);
  oval(pen, [x, y, radius, radius / 2.4], css(INK, 0.28));
  if (isFoe) {
    oval(pen, [x, y, radius + 4, radius / 2 + 2], css(RED[2], 0.25));
    pen.stroke();
  }
  if (actor.windsUpMs === undefined) return;
  const reach = SLAM.tiles * TILE;
  const filled = reach * Math.max(0, Math.min(1, (nowMs - actor.windsUpMs) / SLAM.windUpMs));
  oval(pen, [x, y, filled, filled], css(RED[2], 0.35));
  oval(pen, [x, y, reach, reach], css(RED[2], 0.2));
  pen.stroke();
}

export function drawDrop(pen: CanvasRenderingContext2D, drop: Drop, nowMs: number): void {
  const [x, y] = [Math.round(drop.x * TILE), Math.round(drop.y * TILE)];
  const fall = (nowMs - drop.fellMs) / 450;
  const lift = Math.round(fall < 1 ? Math.sin(fall * Math.PI) * 16 : 1 + Math.sin(nowMs / 260 + drop.id));
  const beam = pen.createLinearGradient(0, y, 0, y - 34);
  beam.addColorStop(0, css(drop.colour, drop.isMine ? 0.6 : 0.2));
  beam.addColorStop(1, css(drop.colour, 0));
  pen.fillStyle = beam;
  pen.fillRect(x - 3, y - 34, 6, 35);
  oval(pen, [x, y + 1, 7, 3], css(drop.colour, 0.35));
  pen.drawImage(icon(drop.kind), x - 8, y - 13 - lift);
  const glint = Math.round(Math.sin(nowMs / 200 + drop.id) * 3);
  if (glint <= 0) return;
  pen.fillStyle = css(WHITE);
  pen.fillRect(x + 4 - glint, y - 10, glint * 2 + 1, 1);
  pen.fillRect(x + 4, y - 10 - glint, 1, glint * 2 + 1);
}

/** Fills an ellipse, given as its middle and two radii. */
export function oval(
  pen: CanvasRenderingContext2D,
  shape: readonly [number, number, number, number],
  fill: string,
): void {
  pen.fillStyle = fill;
  pen.beginPath();
  pen.ellipse(...shape, 0, 0, Math.PI * 2);
  pen.fill();
}
