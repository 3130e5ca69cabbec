// Walks the hero up to something. The client finds the path, and the hero opens the doors on the way.
import type { PlayerMap } from 'bluemarble/client';
import { distance, type Point } from '../art/land.ts';
import type { Door } from '../view/scene.ts';
import type { Game } from './game.ts';

export class Walker {
  readonly #game: Game;
  /** The closed door that the hero passes first, and the tile in front of it. */
  #detour: { readonly door: Door; readonly step: Point; isAsked: boolean } | undefined;

  constructor(game: Game) {
    this.#game = game;
  }

  forgetDetour(): void {
    this.#detour = undefined;
  }

  /** Takes one frame's step. */
  toward(goal: Point, elapsedMs: number): 'walking' | 'arrived' | 'no-way' {
    const { position } = this.#game.me;
    const { map, point } = position;
    if (!map || !point) return 'walking';
    if (this.#detour && map.isClosed(this.#detour.door)) {
      const progress = position.walkTo(this.#detour.step, elapsedMs);
      if (progress === 'arrived') void this.#open();
      return progress === 'no-way' ? progress : 'walking';
    }
    const progress = position.walkTo(goal, elapsedMs);
    this.#detour =
      progress === 'no-way' && map.tileAt(goal) === 'ground' ? this.#detourTo(goal, map, point) : undefined;
    return this.#detour ? 'walking' : progress;
  }

  async #open(): Promise<void> {
    const detour = this.#detour;
    if (!detour || detour.isAsked) return;
    detour.isAsked = true;
    const opened = await this.#game.me.places.open({ door: detour.door.id });
    detour.isAsked = opened.kind === 'done';
  }

  /** Of the closed doors that the hero can reach, picks the one nearest to the goal. */
  #detourTo(goal: Point, map: PlayerMap, from: Point) {
    const closed = this.#game.scene.doors.filter(({ isClosed }) => isClosed);
    for (const door of closed.sort((a, b) => distance(a, goal) - distance(b, goal))) {
      const sides = [-1, 1].flatMap((by) => [
        { x: door.x + by, y: door.y },
        { x: door.x, y: door.y + by },
      ]);
      const step = sides.find((side) => map.isFree(side) && map.path(from, side));
      if (step) return { door, step, isAsked: false };
    }
    return undefined;
  }
}

/** Returns the point itself if it's ground, and otherwise the nearest ground around it. */
export function groundNear(map: PlayerMap, point: Point): Point {
  const around = [-2, -1, 0, 1, 2].flatMap((dy) =>
    [-2, -1, 0, 1, 2].map((dx) => ({ x: point.x + dx, y: point.y + dy })),
  );
  return (
    around.sort((a, b) => distance(a, point) - distance(b, point)).find((each) => map.tileAt(each) === 'ground') ??
    point
  );
}
