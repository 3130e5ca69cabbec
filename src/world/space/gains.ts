// Announces the tiles that a log has opened, and waits until their former owners have shown it their players.
//
// `zone-edges.ts` has one. Rules don't look around a new tile before that, or a creature would forget whom it hunts.
// The topology tells the other nodes later. Time is the primary's monotonic clock.
import type { TileOwner } from '../../base/zone-tiles.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { OWNERS_MAX, type ZoneMessage } from '../../wire/zones/zone-space.ts';
import { boxAt, widened } from './cells.ts';
import { touches } from './tile-index.ts';

const REPEAT_MS = 200;
/** A former owner whose primary has died has a new one by then, with its players back. */
export const ANNOUNCE_MS_MAX = 6_000;

interface Gain {
  readonly serial: number;
  readonly owner: TileOwner;
  /** The logs near the tile that have yet to answer. */
  readonly unheard: Set<number>;
  /** The logs that had a part of the tile. */
  readonly formers: readonly number[];
  readonly untilMs: number;
}

export class Gains {
  readonly #log: number;
  #gains: readonly Gain[] = [];
  #serial = 0;
  #repeatAtMs = 0;

  constructor(log: number) {
    this.#log = log;
  }

  /** Whether players of a new tile may still be unknown here. */
  get isWaiting(): boolean {
    return this.#gains.some(isWaiting);
  }

  isWaitingNear(place: Place, metres: number): boolean {
    return this.#gains.some((gain) => isWaiting(gain) && touches(widened(boxAt(place), metres), gain.owner));
  }

  /** Of more than `OWNERS_MAX` tiles at once, the oldest are left to the topology. */
  add(
    owner: TileOwner,
    logs: { readonly near: readonly number[]; readonly formers: readonly number[] },
    nowMs: number,
  ): void {
    const { near, formers } = logs;
    const unheard = new Set([...near, ...formers].filter((log) => log !== this.#log));
    // An answer to a former primary must not count, and their clocks differ.
    this.#serial = Math.max(this.#serial + 1, Math.floor(nowMs));
    const gain = { serial: this.#serial, owner, unheard, formers, untilMs: nowMs + ANNOUNCE_MS_MAX };
    this.#gains = [...this.#gains, gain].slice(-OWNERS_MAX);
    this.#repeatAtMs = nowMs;
  }

  heard(log: number, serial: number): void {
    for (const gain of this.#gains) if (gain.serial <= serial) gain.unheard.delete(log);
  }

  /** Returns the announcements that are due. */
  take(nowMs: number): readonly { readonly to: number; readonly message: ZoneMessage }[] {
    if (this.#gains.length === 0 || nowMs < this.#repeatAtMs) return [];
    this.#repeatAtMs = nowMs + REPEAT_MS;
    this.#gains = this.#gains.filter(({ unheard, untilMs }) => unheard.size > 0 && nowMs < untilMs);
    return Array.from(new Set(this.#gains.flatMap(({ unheard }) => [...unheard])), (to) => {
      const owners = this.#gains.filter(({ unheard }) => unheard.has(to)).map(({ owner }) => owner);
      return { to, message: { kind: 'owners', from: this.#log, serial: this.#serial, owners } };
    });
  }
}

function isWaiting({ formers, unheard }: Gain): boolean {
  return formers.some((log) => unheard.has(log));
}
