// Reads a region's things for the dashboard. It tells rows with a place of their own from rows that move with a player.
//
// `sights.ts` makes one for each question, and `map-views.ts` reads it.
import type { PlayerId } from '../../base/id.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { type Thing, thingId } from '../../wire/space/things.ts';
import { isPublic, type Things } from '../../world/space/things.ts';

type PlayerRow = Omit<Thing, 'place'>;

export interface ShownThings {
  readonly things: Things;
  /** The rows that move with each player. */
  readonly avatars: ReadonlyMap<PlayerId, readonly PlayerRow[]>;
  /** The players whose rows are among `things`. */
  readonly here: ReadonlySet<PlayerId>;
}

export class PlacedThings {
  readonly #shown: ShownThings | undefined;
  /** The players' rows, which count as part of their players. */
  readonly #carried: ReadonlySet<Thing>;

  /** A new primary shows no things until its log has named them. */
  constructor(shown: ShownThings | undefined) {
    this.#shown = shown;
    const rows = [...(shown?.here ?? [])].flatMap((player) => this.movingWith(player));
    this.#carried = new Set(rows.flatMap((row) => shown?.things.get(thingId(row)) ?? []).filter(isPublic));
  }

  /** The counts at the places of one map add up to its number of things. The work grows with cells, not with things. */
  *counts(): Iterable<{ readonly place: Place; readonly count: number }> {
    yield* this.#shown?.things.counts() ?? [];
    for (const { place } of this.#carried) yield { place, count: -1 };
  }

  /** Returns the things within so many metres north, south, east or west of the place, and perhaps some beyond. */
  within(place: Place, metres: number): readonly Thing[] {
    return (
      this.#shown?.things.within(place, metres).filter((thing) => isPublic(thing) && !this.#carried.has(thing)) ?? []
    );
  }

  movingWith(player: PlayerId): readonly PlayerRow[] {
    return this.#shown?.avatars.get(player) ?? [];
  }
}
