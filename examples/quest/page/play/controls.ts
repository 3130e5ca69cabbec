// Turns clicks on the scene and the arrow keys into orders. Other keys press the button that has them as `data-key`.
import { distance, nearest, type Point } from '../art/land.ts';
import { TILE } from '../art/pixels.ts';
import { part } from '../panels/elements.ts';
import { isUsable, use } from '../panels/signposts.ts';
import { heightOf } from '../view/figures.ts';
import type { Stage } from '../view/stage.ts';
import type { Game } from './game.ts';
import type { Orders } from './orders.ts';

/** Returns a function that gives the direction of the keys that are held. */
export function listen(game: Game, orders: Orders, stage: Stage): () => Point {
  const screen = part('labels');
  const orderAt = (event: PointerEvent) => orderFor(game, orders, stage.toTiles(event));
  screen.addEventListener('pointerdown', (event) => {
    const order = orderAt(event);
    if (order) order();
    else orders.walk(stage.toTiles(event));
  });
  screen.addEventListener('pointermove', (event) => (screen.style.cursor = orderAt(event) ? 'pointer' : ''));

  // A clicked button gives the focus back, so that Enter opens the chat.
  addEventListener('pointerup', () => document.querySelector<HTMLElement>('button:focus')?.blur());

  const held = new Set<string>();
  addEventListener('keydown', (event) => {
    if (event.target instanceof HTMLInputElement || event.ctrlKey || event.metaKey || event.altKey) return;
    held.add(event.code);
    if (!event.repeat) document.querySelector<HTMLElement>(`[data-key="${event.code}"]`)?.click();
  });
  addEventListener('keyup', (event) => held.delete(event.code));
  addEventListener('blur', () => held.clear());
  const isHeld = (...codes: string[]) => Number(codes.some((code) => held.has(code)));
  return () => ({
    x: isHeld('KeyD', 'ArrowRight') - isHeld('KeyA', 'ArrowLeft'),
    y: isHeld('KeyS', 'ArrowDown') - isHeld('KeyW', 'ArrowUp'),
  });
}

/** Returns what a click does to the monster, the loot or the trader at a point. */
function orderFor(game: Game, orders: Orders, point: Point): (() => void) | undefined {
  const { scene } = game;
  const monsters = [...scene.monsters.values()].filter((monster) => {
    const half = heightOf(monster) / TILE / 2;
    return distance(point, { x: monster.x, y: monster.y - half }) < half + 0.5;
  });
  const foe = nearest(monsters, point);
  if (foe) return () => orders.fight(foe);
  const drop = nearest(scene.drops.values(), point);
  if (drop && distance(point, { x: drop.x, y: drop.y - 0.4 }) < 0.7) return () => orders.pick(drop);
  const thing = scene.land?.landmarks.find(
    (each) => isUsable(each) && distance(point, { x: each.x, y: each.y - 0.5 }) < 0.9,
  );
  return thing && (() => use(game, orders, thing));
}
