// Fragments of the pages on figures, poses and dashes, so that the compiler reads them. `fragments.test.ts` compares them.
import { feature, t, table, world } from 'bluemarble';
import type { Player, PlayerMap, Point } from 'bluemarble/client';
import type archers from '../../examples/archers.ts';
import type duel from '../../examples/duel.ts';
import { DASH } from '../../examples/duel.ts';

const arena = feature('regional', {
  heroes: table({ player: t.player.key, weapon: t.word('bow', 'sword').seen, readyAt: t.time.seen }),
});
export const game = world({ arena }, { stock: [] });

interface Sprite {
  show(...look: [x: number, y: number, facing: Point, isMoving: boolean, weapon: 'bow' | 'sword']): void;
  destroy(): void;
}

declare function addSprite(kind: string): Sprite;
declare function onFrame(run: (elapsedMs: number) => void): void;
declare function showPing(ms: number): void;
declare function drawBow(x: number, y: number, aim: number): void;

export function drawHeroes(me: Player<typeof game>, keys: Point): void {
  const heroes = me.position.track('arena.heroes', (hero) => {
    const sprite = addSprite(hero.isMe ? 'me' : 'hero');
    return {
      draw: ({ x, y, facing, isMoving, row }) => sprite.show(x, y, facing, isMoving, row.weapon),
      remove: () => sprite.destroy(),
    };
  });

  onFrame((elapsedMs) => {
    me.position.walk(keys, elapsedMs);
    heroes.draw();
  });
}

export function cooldownOf(me: Player<typeof game>): number {
  const [hero] = me.position.figuresOf('arena.heroes');
  if (hero === undefined) return 0;
  const leftMs = Math.max(0, hero.row.readyAt - me.session.now);
  showPing(me.session.pingMs);
  return leftMs;
}

export function aim(me: Player<typeof archers>, degrees: number): void {
  me.position.setPose({ aim: Math.round(degrees), animation: 'draw' }); // in each frame, if you like
  for (const { x, y, pose } of me.position.figuresOf('players')) drawBow(x, y, pose?.aim ?? 0);
}

export function fight(me: Player<typeof duel>, map: PlayerMap, facing: Point, pointer: Point): void {
  if (me.position.dash(facing, DASH)) me.duel.dash();
  me.duel.shoot({ to: map.placeOf(pointer), seenAt: me.position.seenAt });
}
