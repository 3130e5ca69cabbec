// Keeps figures from hiding each other. The server lets them share a spot, so the page shows them a little apart.
import { distance, type Point } from '../art/land.ts';
import { type Actor, BOSS, type Scene } from './scene.ts';

/** The gap between two figures, in tiles. A hero's strike must still reach across it. */
const GAP = { usual: 0.95, boss: 1.4 };
/** A figure steps aside in about this time. */
const STEP_MS = 70;

/** Shifts the actors from where their figures stand. Monsters avoid the own hero, and other heroes avoid everybody. */
export function makeRoom({ self, monsters, heroes, land }: Scene, elapsedMs: number): void {
  const placed = [self];
  for (const actor of [...monsters.values(), ...heroes.values()].filter((each) => each !== self)) {
    const clear = clearOf(actor, actor.kind === 'hero' ? placed : [self]);
    const aside = land?.tiles.tileAt(clear) === 'ground' ? clear.x - actor.x : 0;
    actor.aside += (aside - actor.aside) * (1 - Math.exp(-elapsedMs / STEP_MS));
    actor.x += actor.aside;
    placed.push(actor);
  }
}

function clearOf(actor: Actor, others: readonly Actor[]): Point {
  let shown: Point = actor;
  for (const other of others) {
    const gap = actor.kind === BOSS || other.kind === BOSS ? GAP.boss : GAP.usual;
    if (distance(shown, other) >= gap) continue;
    // Figures are seen from the side, so they step sideways. Each keeps the side that it's on.
    const [side, dy] = [Math.sign(actor.x + actor.aside - other.x || 1), shown.y - other.y];
    shown = { x: other.x + side * Math.sqrt(gap * gap - dy * dy), y: shown.y };
  }
  return shown;
}
