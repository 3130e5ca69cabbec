// Walks a test player around their map: to a free tile nearby, and after a rest to the next one.
//
// `test-player.ts` uses it in a world with maps, in place of `walker.ts`. The client finds the paths.
import type { Random } from '../base/random.ts';
import type { Point } from '../base/tile-grid.ts';
import type { Client } from '../client/index.ts';

/** Short ways keep the search for a path cheap. */
const REACH_TILES = 12;
const REST_MS_MAX = 3_000;

export class Stroll {
  readonly #client: Pick<Client, 'map' | 'point' | 'walkTo'>;
  readonly #random: Random;
  #goal: Point | undefined;
  #restMs = 0;

  constructor(client: Pick<Client, 'map' | 'point' | 'walkTo'>, random: Random) {
    this.#client = client;
    this.#random = random;
  }

  step(milliseconds: number): void {
    this.#restMs -= milliseconds;
    if (this.#restMs > 0) return;
    this.#goal ??= this.#drawGoal();
    if (this.#goal === undefined || this.#client.walkTo(this.#goal, milliseconds) === 'walking') return;
    this.#goal = undefined;
    this.#restMs = this.#random.integer(0, REST_MS_MAX);
  }

  /** Returns `undefined` if the drawn tile is blocked. The next step draws again. */
  #drawGoal(): Point | undefined {
    const { map, point } = this.#client;
    // These players don't know a level's floor, so they stand still there.
    if (map === undefined || point === undefined || 'z' in point) return undefined;
    const near = (at: number): number => Math.floor(at) + this.#random.integer(0, 2 * REACH_TILES) - REACH_TILES + 0.5;
    const goal = { x: near(point.x), y: near(point.y) };
    return map.isFree(goal) ? goal : undefined;
  }
}
