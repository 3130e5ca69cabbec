// A bot of `examples/quest` that holds all seven live queries of the page, and computes little.
//
// `map.things` copies everything in sight at each look. Hundreds of bots can't afford that on the servers' cores.
import { Bot, type Me } from '../../examples/quest/bots/bot.ts';
import type { MapThing, SeenThing } from '../../src/client/index.ts';
import { placeAt } from '../../src/wire/spot.ts';

/** No bot reads a thing's velocity. */
const STANDING = { x: 0, y: 0 };

export class LightBot extends Bot {
  readonly #seen = new Map<number, SeenThing>();
  best: unknown;
  around: unknown;
  /** All tasks end, but the bot stays connected. */
  isResting = false;

  constructor(me: Me) {
    super(me);
    const ignore = (): void => {};
    me.shop.catalogue.watch((wares) => (this.catalogue = wares), ignore);
    me.ladder.best.watch((board) => (this.best = board), ignore);
    me.ladder.around.watch((board) => (this.around = board), ignore);
    for (const [number, thing] of me.position.things) this.#seen.set(number, thing);
    me.position.onThing(({ kind, thing }) => {
      if (kind === 'went') this.#seen.delete(thing.thing);
      else this.#seen.set(thing.thing, thing);
    });
  }

  override get isOnline(): boolean {
    return !this.isResting && super.isOnline;
  }

  override thing(number: number): MapThing | undefined {
    const seen = this.#seen.get(number);
    return seen && this.#onMap(seen);
  }

  override things(of: string, fits: (row: MapThing['row']) => boolean = () => true): MapThing[] {
    const found: { readonly thing: MapThing; readonly tiles: number }[] = [];
    for (const seen of this.#seen.values()) {
      const thing = seen.of === of && fits(seen.row) ? this.#onMap(seen) : undefined;
      if (thing) found.push({ thing, tiles: this.distanceTo(thing) });
    }
    return found.sort((a, b) => a.tiles - b.tiles).map(({ thing }) => thing);
  }

  #onMap({ thing, region, of, key, row, place }: SeenThing): MapThing | undefined {
    const { map } = this;
    if (map === undefined) return undefined;
    const { x, y } = map.pointOf(placeAt(place, performance.now()));
    const isInside = x >= 0 && y >= 0 && x < map.width && y < map.height;
    return isInside ? { thing, region, of, key, row, x, y, velocity: STANDING } : undefined;
  }
}
