// Remembers where players stood when they left the Earth, so that closing a connection is no way out of a fight.
//
// `services/space/connections.ts` has one for each region whose primary runs here. Only rules see these players. Other
// players don't, and `left` doesn't wait for them. Time is the primary's monotonic clock.
// Invariant: rules see a quitter for `QUIT_MS` at most, and never once they see the player again.
import { mayBeWithin, UNITS_PER_METRE } from '../../base/earth.ts';
import { straightMm } from '../../base/height.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { NearPlayer } from '../../wire/space/turns.ts';
import { REGION_PLAYERS_MAX } from './region.ts';

/** Rules see a player for this long after they have left. */
export const QUIT_MS = 10_000;
/** A look reads only the stripes of latitude that it touches. Each is about 100 metres wide. */
const STRIPE_UNITS = 10_000;

export class Quitters {
  readonly #isBack: (player: number) => boolean;
  /** The oldest comes first. It's forgotten early if there are more than a full region's players. */
  readonly #all = new Map<number, { readonly person: NearPlayer; readonly untilMs: number }>();
  readonly #stripes = new Map<number, Set<NearPlayer>>();

  /** `isBack` returns whether rules see the player in the region again. */
  constructor(isBack: (player: number) => boolean) {
    this.#isBack = isBack;
  }

  add(person: NearPlayer, nowMs: number): void {
    this.#forget(person.player);
    this.#all.set(person.player, { person, untilMs: nowMs + QUIT_MS });
    const stripe = stripeOf(person.lat);
    this.#stripes.set(stripe, (this.#stripes.get(stripe) ?? new Set<NearPlayer>()).add(person));
    this.#expire(nowMs);
  }

  /** Returns where the player quit, or `undefined` if that's too long ago. */
  placeOf(player: number, nowMs: number): Place | undefined {
    this.#expire(nowMs);
    return this.#all.get(player)?.person;
  }

  /** Returns the players of `near` and the quitters within `metres` of the place, the nearest first. */
  among(near: readonly NearPlayer[], place: Place, metres: number, nowMs: number): readonly NearPlayer[] {
    this.#expire(nowMs);
    if (this.#all.size === 0) return near;
    const found: NearPlayer[] = [];
    const [mm, units] = [metres * 1_000, metres * UNITS_PER_METRE];
    for (let stripe = stripeOf(place.lat - units) - 1; stripe <= stripeOf(place.lat + units) + 1; stripe++) {
      for (const person of this.#stripes.get(stripe) ?? []) {
        if (!mayBeWithin(place, person, mm) || straightMm(place, person) > mm) continue;
        if (this.#isBack(person.player)) this.#forget(person.player);
        else found.push(person);
      }
    }
    if (found.length === 0) return near;
    const measured = [...near, ...found].map((person) => ({ person, mm: straightMm(place, person) }));
    return measured.sort((a, b) => a.mm - b.mm || a.person.player - b.person.player).map(({ person }) => person);
  }

  #expire(nowMs: number): void {
    for (const [player, { untilMs }] of this.#all) {
      if (untilMs > nowMs && this.#all.size <= REGION_PLAYERS_MAX) return;
      this.#forget(player);
    }
  }

  #forget(player: number): void {
    const person = this.#all.get(player)?.person;
    if (person === undefined) return;
    this.#all.delete(player);
    const stripe = this.#stripes.get(stripeOf(person.lat));
    stripe?.delete(person);
    if (stripe?.size === 0) this.#stripes.delete(stripeOf(person.lat));
  }
}

function stripeOf(lat: number): number {
  return Math.floor(lat / STRIPE_UNITS);
}
