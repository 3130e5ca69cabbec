// Remembers a figure's recent changes, and works out where a screen shows it.
//
// News about a turn comes late, so the prediction jumps. The figure keeps that jump as an error, which fades.
// The client draws by this. In a world with `rewinds`, the primary runs it on the news that it has sent.
// Invariant: the result depends on when news was sent, and not on when it arrived or when a game drew its frames.
import { LAT_MAX, normalLon } from '../../base/earth.ts';
import type { Track } from '../../base/dead-reckoning.ts';
import { clampedUp, climbMm, hasHeight, straightMm } from '../../base/height.ts';
import type { Place } from '../calls/calls.ts';
import { placeAt, type Spot, waySpeed } from '../spot.ts';

/** A figure keeps its former way for this long after a change was sent. So that much jitter alters no screen. */
export const HOLD_MS = 30;
/** Covers the longest rewind, and the errors that still fade then. */
export const PAST_MS = 1_200;
/** A figure's error shrinks to 37 % in this time. */
const FADE_MS = 120;
/** One figure keeps at most this many changes. Older ones have faded. */
const CHANGES_MAX = 64;

/** `at` is a time or a round, whichever the owner counts in. */
interface Change {
  readonly spot: Spot;
  readonly at: number;
}

/** One viewer's screen at one moment. */
export interface View {
  readonly atMs: number;
  /** A figure jumps at once if it's farther off than a second of its own speed, or of this one. */
  readonly metresPerSecond: number;
  /** Replaces `placeAt`. A client stops its predictions at walls, because the news of a stop may be late. */
  readonly predict?: (spot: Spot, atMs: number) => Place;
}

export class ShownPast<Id> {
  /** Each list begins with the spot before its changes. */
  readonly #changes = new Map<Id, Change[]>();
  readonly #keptFor: number;
  /** A figure whose last change is older counts as forgotten. The next sweep deletes it. */
  #keptFrom = -Infinity;
  #sweptAt = -Infinity;

  constructor(keptFor: number) {
    this.#keptFor = keptFor;
  }

  note(id: Id, former: Spot, spot: Spot, at: number): void {
    const changes = this.#changesOf(id) ?? [{ spot: former, at: -Infinity }];
    if (changes.length === 1) this.#changes.set(id, changes);
    changes.push({ spot, at });
    while (changes.length > CHANGES_MAX || (changes[1]?.at ?? at) < at - this.#keptFor) changes.shift();
    this.#keptFrom = at - this.#keptFor;
    if (Math.abs(at - this.#sweptAt) < this.#keptFor) return;
    this.#sweptAt = at;
    for (const each of this.#changes.keys()) if (this.#changesOf(each) === undefined) this.#changes.delete(each);
  }

  forget(id: Id): void {
    this.#changes.delete(id);
  }

  /** Returns `undefined` for a figure without recent changes. `sentAtMs` says when the viewer was sent a change. */
  shownAt(id: Id, view: View, sentAtMs: (at: number) => number = (at) => at): Place | undefined {
    const { atMs: viewMs, metresPerSecond, predict = placeAt } = view;
    const [first, ...later] = this.#changesOf(id) ?? [];
    if (first === undefined) return undefined;
    let [shown, north, east, above] = [first.spot, 0, 0, 0];
    for (const { spot, at } of later) {
      const sentMs = sentAtMs(at);
      if (sentMs > viewMs) break;
      const atMs = Math.min(viewMs, sentMs + HOLD_MS);
      const [before, after] = [predict(shown, atMs), predict(spot, atMs)];
      const mm = straightMm(before, after);
      const isJump = mm > metresPerSecond * 1_000 && mm > Math.max(speedOf(shown), speedOf(spot)) * 1_000;
      const left = leftAfter(viewMs - atMs);
      north = isJump ? 0 : north + (before.lat - after.lat) * left;
      east = isJump ? 0 : east + normalLon(before.lon - after.lon) * left;
      above = isJump ? 0 : above + (climbMm(after, before) / 10) * left;
      shown = spot;
    }
    const place = predict(shown, viewMs);
    const flat = { lat: clampedLat(place.lat + Math.round(north)), lon: normalLon(place.lon + Math.round(east)) };
    return hasHeight(place) ? { ...flat, up: clampedUp(place.up + Math.round(above)) } : flat;
  }

  #changesOf(id: Id): Change[] | undefined {
    const changes = this.#changes.get(id);
    return (changes?.at(-1)?.at ?? -Infinity) < this.#keptFrom ? undefined : changes;
  }
}

/** Returns a player's track as a way without an end. */
export function spotOf(track: Track): Spot {
  const { lat, lon, north, east, atMs } = track;
  const way = { north, east, since: atMs, until: Infinity };
  if (!hasHeight(track)) return { lat, lon, way };
  const climb = { ...way, rise: track.rise ?? 0, riseCm: track.riseCm };
  return { lat, lon, up: track.up, way: climb };
}

/** Returns the time that a client notes for a change. A very late one fades from its arrival, so that nothing leaps. */
export function notedAtMs(sentAtMs: number, arrivedAtMs: number): number {
  return Math.max(sentAtMs, arrivedAtMs - HOLD_MS);
}

/** Approximates `exp(-ms / FADE_MS)`, whose last digits would depend on the machine. */
function leftAfter(ms: number): number {
  let left = 1 / (1 + ms / FADE_MS / 256);
  for (let squarings = 0; squarings < 8; squarings++) left *= left;
  return left;
}

function speedOf({ way, lat }: Spot): number {
  return way ? waySpeed(way, lat) : 0;
}

function clampedLat(lat: number): number {
  return Math.max(-LAT_MAX, Math.min(LAT_MAX, lat));
}
