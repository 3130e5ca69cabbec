// A bot of `examples/quest` that holds all seven live queries of the page, and computes little.
//
// `map.things` copies everything in sight at each look. Hundreds of bots can't afford that on the servers' cores.
import { Bot, type Me } from '../../examples/quest/bots/bot.ts';
import type { MapThing, SeenThing } from '../../src/client/index.ts';
import { placeAt } from '../../src/wire/spot.ts';

/** No bot reads a thing's velocity. */
const STANDING = { x: 0, y: 0 };
const TABLES = ['field.monsters', 'field.drops', 'places.doors', 'places.scenery'];

export class LightBot extends Bot {
  /** The things in sight by table. A bot never looks at other tables. */
  readonly #seen = new Map(TABLES.map((of) => [of, new Map<number, SeenThing>()]));
  best: unknown;
  around: unknown;
  /** All tasks end, but the bot stays connected. */
  isResting = false;

  constructor(me: Me) {
    super(me);
    const ignore = (): void => {};
    me.shop.catalogue.watch((wares) => (this.catalogue = wares), ignore);
    me.seasons.top.watch({}, (board) => (this.best = board), ignore);
    me.seasons.around.watch({}, (board) => (this.around = board), ignore);
    for (const [number, thing] of me.position.things) this.#seen.get(thing.of)?.set(number, thing);
    me.position.onThing(({ kind, thing }) => {
      const table = this.#seen.get(thing.of);
      if (kind === 'went') table?.delete(thing.thing);
      else table?.set(thing.thing, thing);
    });
  }

  override get isOnline(): boolean {
    return !this.isResting && super.isOnline;
  }

  override thing(number: number): MapThing | undefined {
    for (const table of this.#seen.values()) {
      const seen = table.get(number);
      if (seen) return this.#onMap(seen);
    }
    return undefined;
  }

  override things(of: string, fits: (row: MapThing['row']) => boolean = () => true): MapThing[] {
    const found: { readonly thing: MapThing; readonly tiles: number }[] = [];
    for (const seen of this.#seen.get(of)?.values() ?? []) {
      const thing = fits(seen.row) ? this.#onMap(seen) : undefined;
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
