// The pieces of code in the guide to levels. `test/processes/levels/guide.test.ts` runs them.
import type world from '../../examples/valley.ts';
import type { Point3 } from '../../src/index.ts';
import { type Player, simulate } from '../../src/sim/simulate/index.ts';
import type { Position } from '../../src/client/player.ts';

export async function walkOntoBridge(valley: typeof world) {
  const game = await simulate(valley, { walking: true, pingMs: 150 });
  const ann = await game.player('ann');
  await ann.position.enter();
  while (ann.position.walkTo({ x: 0, y: 5.5, z: 0 }, 100) === 'walking') await game.pass('100 ms');
  return { game, ann };
}

/** Returns one frame of a game whose physics only falls. */
export function fallingLoop(me: Player<typeof world, Position<Point3>>): (elapsedMs: number) => void {
  let [lastY, fallSpeed] = [0, 0];
  const stepPhysics = (from: Point3, ms: number): Point3 => {
    fallSpeed += (20 * ms) / 1_000;
    return { ...from, y: from.y - (fallSpeed * ms) / 1_000 };
  };
  return (elapsedMs) => {
    const from = me.position.point;
    if (from) {
      if (from.y !== lastY) fallSpeed = 0; // the world has put the player elsewhere
      const next = stepPhysics(from, Math.min(elapsedMs, 100));
      me.position.moveTo(next);
      lastY = next.y;
    }
  };
}
