// Keeps figures from hiding each other. The server lets them share a spot, so the page shows them a little apart.
import { distance, type Land, type Point } from '../art/land.ts';
import { type Actor, BOSS } from './scene.ts';

/** The gap between two figures, in tiles. A hero's strike must still reach across it. */
const GAP = { usual: 0.95, boss: 1.4 };

/** Returns where to show an actor who stands at `point`, so that it leaves room for the `others`. */
export function withRoom(actor: Actor, point: Point, others: readonly Actor[], land?: Land): Point {
  let shown = point;
  for (const other of others) {
    const gap = actor.kind === BOSS || other.kind === BOSS ? GAP.boss : GAP.usual;
    if (distance(shown, other) >= gap) continue;
    // Figures are seen from the side, so they step sideways. Each keeps the side that it's on.
    const dy = shown.y - other.y;
    shown = { x: other.x + Math.sign(actor.x - other.x || 1) * Math.sqrt(gap * gap - dy * dy), y: shown.y };
  }
  return land?.tiles.tileAt(shown) === 'ground' ? shown : point;
}
