// The things that a player sees, as the client keeps them: herbs on the ground, or whatever rows a world shows.
//
// `connection.ts` hands in each frame, and tells the game what has changed. Pure.
// Invariant: a thing keeps its number here over links and gateways, for as long as it is in sight.
import type { Point } from '../base/tile-grid.ts';
import { spotFrom } from '../wire/spot.ts';
import type { SeenThing, ThingsFrame } from '../wire/space/things.ts';

/** Reports that a thing came into sight, changed, or went out of sight. */
export interface ThingChange {
  /** Says whether the thing came into sight, changed or went. */
  readonly kind: 'came' | 'changed' | 'went';
  /** The thing as it is now. If it went out of sight, this is its last known state. */
  readonly thing: SeenThing;
  /** The thing's position in tiles, if it's on the player's map. */
  readonly point?: Point;
}

export class ThingsInSight {
  /** By the numbers of this client. */
  readonly #things = new Map<number, SeenThing>();
  /** The same by those of the gateway. */
  #numbers = new Map<number, number>();
  /** All that is in sight, of which only a part has come. */
  #coming: Map<number, SeenThing> | undefined;
  #last = 0;

  /** Where they are by then. */
  at(nowMs: number): ReadonlyMap<number, SeenThing> {
    return new Map(
      Array.from(this.#things, ([number, thing]) => [number, { ...thing, place: spotFrom(thing.place, nowMs, nowMs) }]),
    );
  }

  saw({ isAll, isMore, things, moved, gone }: ThingsFrame): readonly ThingChange[] {
    if (isAll) this.#coming = new Map();
    const coming = this.#coming;
    if (coming === undefined) {
      const whole = [...things, ...moved.flatMap((move) => this.#moved(move))];
      return [...gone.flatMap((number) => this.#went(number)), ...whole.flatMap((thing) => this.#put(thing))];
    }
    for (const thing of things) coming.set(thing.thing, thing);
    if (isMore) return [];
    this.#coming = undefined;
    return this.#replace([...coming.values()]);
  }

  /** The player has left the world. */
  forget(): readonly ThingChange[] {
    this.#coming = undefined;
    return this.#replace([]);
  }

  #replace(things: readonly SeenThing[]): readonly ThingChange[] {
    const known = new Map(Array.from(this.#things.values(), (thing) => [idOf(thing), thing.thing]));
    const numbers = new Map<number, number>();
    for (const thing of things) {
      const number = known.get(idOf(thing));
      if (number !== undefined) numbers.set(thing.thing, number);
    }
    this.#numbers = numbers;
    const here = new Set(numbers.values());
    const left = [...this.#things.values()].filter(({ thing }) => !here.has(thing));
    for (const { thing } of left) this.#things.delete(thing);
    return [...left.map((thing) => ({ kind: 'went', thing }) as const), ...things.flatMap((thing) => this.#put(thing))];
  }

  #put(given: SeenThing): readonly ThingChange[] {
    const known = this.#numbers.get(given.thing);
    const number = known ?? ++this.#last;
    const thing = { ...given, thing: number };
    const former = this.#things.get(number);
    this.#numbers.set(given.thing, number);
    this.#things.set(number, thing);
    if (former === undefined) return [{ kind: 'came', thing }];
    return JSON.stringify(former) === JSON.stringify(thing) ? [] : [{ kind: 'changed', thing }];
  }

  #moved({ thing, place }: ThingsFrame['moved'][number]): readonly SeenThing[] {
    const former = this.#things.get(this.#numbers.get(thing) ?? 0);
    return former === undefined ? [] : [{ ...former, thing, place }];
  }

  #went(given: number): readonly ThingChange[] {
    const number = this.#numbers.get(given) ?? 0;
    const thing = this.#things.get(number);
    this.#numbers.delete(given);
    this.#things.delete(number);
    return thing === undefined ? [] : [{ kind: 'went', thing }];
  }
}

/** Each region gives its rows keys of its own. */
function idOf({ region, of, key }: SeenThing): string {
  return `${region} ${of} ${JSON.stringify(key)}`;
}
