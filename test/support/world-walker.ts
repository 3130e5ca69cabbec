// A player of a `SeedWorld` who walks and sees things, as a client would.
import assert from 'node:assert/strict';
import type { Place } from '../../src/wire/calls/calls.ts';
import { encodeUpdate } from '../../src/wire/space/motion.ts';
import { decodeThings, type SeenThing, THINGS } from '../../src/wire/space/things.ts';
import { REGION, type SeedWorld } from './seed-world.ts';
import type { TestLink } from './tiny-world.ts';

export const PARIS: Place = { lat: 488_566_000, lon: 23_522_000 };
/** Units of latitude. */
export const METRE = 90;

export class WorldWalker {
  readonly link: TestLink;
  place: Place;
  readonly #world: SeedWorld;
  readonly session: number;
  #number = 0;
  #sequence = 0;

  private constructor(o: { world: SeedWorld; link: TestLink; session: number; place: Place }) {
    this.#world = o.world;
    this.link = o.link;
    this.session = o.session;
    this.place = o.place;
  }

  static async enter(at: SeedWorld, name: string, place: Place): Promise<WorldWalker> {
    const walker = new WorldWalker({ world: at, place, ...(await at.player(name)) });
    assert.equal((await walker.link.call('position.scene', null))['kind'], 'done');
    assert.equal((await walker.link.call('position.enter', place))['kind'], 'done');
    return walker;
  }

  ask(call: string, args: unknown): Promise<Record<string, unknown>> {
    this.#number += 1;
    return this.link.call(call, args, `${this.session}.${this.#number}`, this.#number);
  }

  /** To so many metres north of `PARIS`, at once. */
  walkTo(metres: number): Promise<void> {
    return this.goTo({ lat: PARIS.lat + metres * METRE, lon: PARIS.lon });
  }

  async goTo(place: Place): Promise<void> {
    this.place = place;
    const timeMs = this.#world.clock.monotonicMs();
    const update = { sequence: ++this.#sequence, timeMs, ...this.place, north: 0, east: 0 };
    this.#world.node(REGION).players?.binary(this.link, encodeUpdate(update));
    await this.#world.clock.live(200);
  }

  async leave(): Promise<void> {
    await this.link.call('position.leave', null);
  }

  get things(): readonly SeenThing[] {
    return thingsShownTo(this.link);
  }
}

/** Returns the things in sight, as a client keeps them. */
export function thingsShownTo(link: TestLink): readonly SeenThing[] {
  const things = new Map<number, SeenThing>();
  for (const bytes of link.motion.filter(([kind]) => kind === THINGS)) {
    const { isAll, things: put, moved, gone } = decodeThings(bytes, 0);
    if (isAll) things.clear();
    for (const number of gone) things.delete(number);
    for (const thing of put) things.set(thing.thing, thing);
    for (const { thing, place } of moved) {
      const known = things.get(thing);
      if (known !== undefined) things.set(thing, { ...known, place });
    }
  }
  return [...things.values()];
}
