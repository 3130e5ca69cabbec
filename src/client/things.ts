// The things that a player sees, as the client keeps them: herbs on the ground, or whatever rows a world shows.
//
// `connection.ts` hands in each frame, and tells the game what has changed. Pure.
// Invariant: a thing keeps its number here over links and gateways, for as long as it is in sight.
import { RemoteClock } from '../base/dead-reckoning.ts';
import type { Point } from '../base/tile-grid.ts';
import { POSES } from '../wire/space/poses.ts';
import { notedAtMs, type ShownPast } from '../wire/space/shown-past.ts';
import { isSameSpot, spotFrom } from '../wire/spot.ts';
import { decodeThings, type SeenThing, type ThingsFrame } from '../wire/space/things.ts';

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
  /** It's absent until the game reads figures. */
  past: ShownPast<number> | undefined;
  /** By the numbers of this client. */
  readonly #things = new Map<number, SeenThing>();
  /** The same by those of the gateway. */
  #numbers = new Map<number, number>();
  /** All that is in sight, of which only a part has come. */
  #coming: Map<number, SeenThing> | undefined;
  #last = 0;
  #clock = new RemoteClock();
  /** The changes of the last frame count from this time. */
  #notedAtMs = 0;

  /** Where they are by then. */
  at(nowMs: number): ReadonlyMap<number, SeenThing> {
    const things = new Map<number, SeenThing>();
    for (const [number, thing] of this.#things)
      if (thing.of !== POSES) things.set(number, { ...thing, place: spotFrom(thing.place, nowMs, nowMs) });
    return things;
  }

  /** Poses travel as things, but a game never gets them as things. The keys are players. */
  get poses(): ReadonlyMap<unknown, SeenThing['row']> {
    return new Map([...this.#things.values()].filter(({ of }) => of === POSES).map(({ key, row }) => [key, row]));
  }

  /** A new link may lead to another gateway, which has a clock of its own. */
  linked(): void {
    this.#clock = new RemoteClock();
  }

  /** Ways begin when their frame was sent, so jitter doesn't shift them. */
  received(bytes: Uint8Array, nowMs: number): readonly ThingChange[] {
    const frame = decodeThings(bytes, (stampMs) => {
      const sentAtMs = this.#clock.localMs(stampMs, nowMs);
      this.#notedAtMs = notedAtMs(sentAtMs, nowMs);
      return sentAtMs;
    });
    return this.saw(frame);
  }

  saw({ isAll, isMore, things, moved, gone }: ThingsFrame): readonly ThingChange[] {
    if (isAll) this.#coming = new Map();
    const coming = this.#coming;
    if (coming === undefined) {
      const whole = things.slice();
      for (const { thing, place } of moved) {
        const former = this.#things.get(this.#numbers.get(thing) ?? 0);
        if (former !== undefined) whole.push(seenAs(thing, former, place));
      }
      const changes = gone.flatMap((number) => this.#went(number));
      for (const thing of whole) this.#put(thing, changes);
      return changes;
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
    const changes = left.map((thing): ThingChange => ({ kind: 'went', thing }));
    for (const thing of things) this.#put(thing, changes);
    return changes;
  }

  #put(given: SeenThing, changes: ThingChange[]): void {
    const known = this.#numbers.get(given.thing);
    const number = known ?? ++this.#last;
    const thing = seenAs(number, given, given.place);
    const former = this.#things.get(number);
    if (known === undefined) this.#numbers.set(given.thing, number);
    this.#things.set(number, thing);
    if (this.past && former && !isSameSpot(former.place, thing.place))
      this.past.note(number, former.place, thing.place, this.#notedAtMs);
    if (former === undefined) changes.push({ kind: 'came', thing });
    else if (!isSame(former, thing)) changes.push({ kind: 'changed', thing });
  }

  #went(given: number): readonly ThingChange[] {
    const number = this.#numbers.get(given) ?? 0;
    const thing = this.#things.get(number);
    this.#numbers.delete(given);
    this.#things.delete(number);
    return thing === undefined ? [] : [{ kind: 'went', thing }];
  }
}

function seenAs(thing: number, { region, of, key, row }: SeenThing, place: SeenThing['place']): SeenThing {
  return { thing, region, of, key, place, row };
}

/** Nearly every change shows in the place or in a plain column, which spares the comparison as JSON. */
function isSame(one: SeenThing, other: SeenThing): boolean {
  if (!isSameSpot(one.place, other.place)) return false;
  for (const column in one.row) {
    const value = one.row[column];
    if (typeof value !== 'object' && value !== other.row?.[column]) return false;
  }
  return JSON.stringify(one) === JSON.stringify(other);
}

/** Each region gives its rows keys of its own. */
function idOf({ region, of, key }: SeenThing): string {
  return `${region} ${of} ${JSON.stringify(key)}`;
}
