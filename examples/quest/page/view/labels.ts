// Writes over the scene at the screen's full resolution: names, health bars, speech bubbles and floating numbers.
import type { Point } from '../art/land.ts';
import { BLUE, css, GOLD, INK, LIME, RED, WHITE } from '../art/palette.ts';
import { TILE } from '../art/pixels.ts';
import { FLOAT_MS } from './effects.ts';
import { heightOf } from './figures.ts';
import { type Actor, BOSS, type Scene } from './scene.ts';

const FONT = '"Trebuchet MS", "DejaVu Sans", sans-serif';
const BUBBLE_LETTERS_MAX = 26;

export function drawLabels(pen: CanvasRenderingContext2D, scene: Scene, toScreen: (point: Point) => Point): void {
  const nowMs = performance.now();
  const overHead = (actor: Actor) => toScreen({ x: actor.x, y: actor.y - heightOf(actor) / TILE });
  Object.assign(pen, { textAlign: 'center', lineJoin: 'round', strokeStyle: css(INK), lineWidth: 3.5 });
  for (const monster of scene.monsters.values()) {
    if (monster.kind === BOSS || (monster.hp === monster.maxHp && monster !== scene.foe)) continue;
    drawBar(pen, overHead(monster), monster, RED[2]);
  }
  for (const hero of scene.heroes.values()) {
    const { x, y } = overHead(hero);
    const isHurt = hero.hp < hero.maxHp;
    const colour = hero === scene.self ? GOLD[2] : scene.party.includes(hero.id) ? BLUE[3] : WHITE;
    if (isHurt) drawBar(pen, { x, y }, hero, LIME[2]);
    write(pen, hero.name, { x, y: y - (isHurt ? 10 : 1), size: 12, colour });
  }
  for (const hero of scene.heroes.values()) {
    if (nowMs < hero.speech.untilMs) drawBubble(pen, overHead(hero), hero.speech.text);
  }
  for (const float of scene.effects.floats) {
    const done = (nowMs - float.startMs) / FLOAT_MS;
    const at = toScreen({ x: float.x, y: float.y - 1.3 - Math.sqrt(done) });
    pen.globalAlpha = Math.max(0, Math.min(1, 3 - done * 3));
    write(pen, float.text, { ...at, colour: float.colour, size: Math.round(float.size * (done < 0.1 ? 22 : 17)) });
  }
  pen.globalAlpha = 1;
}

function write(pen: CanvasRenderingContext2D, text: string, at: Point & { size: number; colour: number }): void {
  pen.font = `bold ${at.size}px ${FONT}`;
  pen.fillStyle = css(at.colour);
  pen.strokeText(text, at.x, at.y);
  pen.fillText(text, at.x, at.y);
}

function drawBar(pen: CanvasRenderingContext2D, { x, y }: Point, { hp, maxHp }: Actor, colour: number): void {
  pen.fillStyle = css(INK);
  pen.fillRect(x - 21, y - 7, 42, 8);
  pen.fillStyle = css(colour);
  pen.fillRect(x - 19, y - 5, Math.ceil((38 * hp) / maxHp), 4);
}

function drawBubble(pen: CanvasRenderingContext2D, { x, y }: Point, text: string): void {
  const lines = text.match(new RegExp(`\\S.{0,${BUBBLE_LETTERS_MAX}}(?=\\s|$)|\\S{${BUBBLE_LETTERS_MAX}}`, 'gu')) ?? [];
  const shown = lines.length > 3 ? [...lines.slice(0, 2), '…'] : lines;
  pen.font = `13px ${FONT}`;
  const width = Math.max(12, ...shown.map((line) => pen.measureText(line).width)) + 18;
  const top = y - 38 - shown.length * 16;
  pen.beginPath();
  pen.roundRect(x - width / 2, top, width, shown.length * 16 + 10, 8);
  pen.moveTo(x + 6, y - 29);
  pen.lineTo(x, y - 20);
  pen.lineTo(x - 6, y - 29);
  pen.stroke();
  pen.fillStyle = css(WHITE);
  pen.fill();
  pen.fillStyle = css(INK);
  for (const [index, line] of shown.entries()) pen.fillText(line, x, top + 17 + index * 16);
}
