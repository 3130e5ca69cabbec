// The things that a player sees, as the client keeps them: herbs on the ground, or whatever rows a world shows.
//
// `connection.ts` hands in each frame, and tells the game what has changed. Pure.
// Invariant: a thing keeps its number here over links and gateways, for as long as it is in sight.
import { RemoteClock } from '../base/dead-reckoning.ts';
import type { Point } from '../base/tile-grid.ts';
import { POSES } from '../wire/space/poses.ts';
import { notedAtMs, type ShownPast } from '../wire/space/shown-past.ts';
import { isSameSpot, spotFrom } from '../wire/spot.ts';
import { decodeThings, type PlacedThing, type SeenThing, type ThingsFrame } from '../wire/space/things.ts';

/** Reports that a thing came into sight, changed, or went out of sight. */
export interface ThingChange<At extends Point = Point> {
  /** Says whether the thing came into sight, changed or went. */
  readonly kind: 'came' | 'changed' | 'went';
  /** The thing as it is now. If it went out of sight, this is its last known state. */
  readonly thing: SeenThing;
  /** The thing's position on the player's map, if it's there. */
  readonly point?: At;
}

export class ThingsInSight {
  /** It's absent until the game reads figures. */
  past: ShownPast<number> | undefined;
  /** By the gateway's numbers. Each thing has the client's number in it. */
  #things = new Map<number, SeenThing>();
  /** All that is in sight, of which only a part has come. */
  #coming: Map<number, SeenThing> | undefined;
  #last = 0;
  #clock = new RemoteClock();
  /** The changes of the last frame count from this time. */
  #notedAtMs = 0;

  /** Where they are by then. */
  at(nowMs: number): ReadonlyMap<number, SeenThing> {
    const things = new Map<number, SeenThing>();
    for (const thing of this.#things.values())
      if (thing.of !== POSES) things.set(thing.thing, seenAs(thing.thing, thing, spotFrom(thing.place, nowMs, nowMs)));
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
      const changes: ThingChange[] = [];
      for (const number of gone) {
        const thing = this.#things.get(number);
        if (thing !== undefined) changes.push({ kind: 'went', thing });
        this.#things.delete(number);
      }
      for (const thing of things) this.#put(thing, thing, changes);
      for (const thing of moved) this.#put(thing, undefined, changes);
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
    const numbers = new Map(things.map((thing) => [idOf(thing), thing.thing]));
    const kept = new Map<number, SeenThing>();
    const changes: ThingChange[] = [];
    for (const thing of this.#things.values()) {
      const number = numbers.get(idOf(thing));
      if (number === undefined || kept.has(number)) changes.push({ kind: 'went', thing });
      else kept.set(number, thing);
    }
    this.#things = kept;
    for (const thing of things) this.#put(thing, thing, changes);
    return changes;
  }

  /** Without `described`, the thing keeps its row. */
  #put({ thing: given, place }: PlacedThing, described: SeenThing | undefined, changes: ThingChange[]): void {
    const former = this.#things.get(given);
    const source = described ?? former;
    if (source === undefined) return;
    const thing = seenAs(former?.thing ?? ++this.#last, source, place);
    this.#things.set(given, thing);
    if (former === undefined) return void changes.push({ kind: 'came', thing });
    if (!isSameSpot(former.place, place)) this.past?.note(thing.thing, former.place, place, this.#notedAtMs);
    else if (isSame(former, thing)) return;
    changes.push({ kind: 'changed', thing });
  }
}

function seenAs(thing: number, { region, of, key, row }: SeenThing, place: SeenThing['place']): SeenThing {
  return { thing, region, of, key, place, row };
}

/** Nearly every change shows in a plain column, which spares the comparison as JSON. */
function isSame(one: SeenThing, other: SeenThing): boolean {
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
