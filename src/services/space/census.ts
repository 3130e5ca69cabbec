// Counts a log's players by the smallest tiles that a zone can have.
//
// `overload.ts` takes a census each second while its primary is overloaded.
import type { LatLon } from '../../base/earth.ts';
import { smallestShift, tileAt, tileName, type ZoneTile } from '../../base/zone-tiles.ts';
import { CROWD_PLAYERS } from '../../wire/status/status.ts';

/** If one tile has this share of the players, a split would take too few of them away. */
const ONE_TILE_SHARE = 0.9;
const NEIGHBOURS = [-1, 0, 1].flatMap((east) => [-1, 0, 1].map((north) => ({ east, north })));

export class Census {
  readonly #sightMetres: number;
  readonly #counts = new Map<string, number>();
  #players = 0;
  #fullest = 0;

  constructor(places: Iterable<{ readonly place: LatLon }>, sightMetres: number) {
    this.#sightMetres = sightMetres;
    for (const { place } of places) {
      const name = tileName(this.#tileAt(place));
      const count = (this.#counts.get(name) ?? 0) + 1;
      this.#counts.set(name, count);
      this.#players += 1;
      this.#fullest = Math.max(this.#fullest, count);
    }
  }

  /** Whether nearly all players stand in one tile. */
  get isOneTile(): boolean {
    return this.#fullest > 0 && this.#fullest >= this.#players * ONE_TILE_SHARE;
  }

  /** Returns whether a crowd stands in the tile of this place and the eight around it. */
  isCrowded(place: LatLon): boolean {
    const { shift, x, y } = this.#tileAt(place);
    const counts = NEIGHBOURS.map(({ east, north }) =>
      this.#counts.get(tileName({ shift, x: x + east, y: y + north })),
    );
    return counts.reduce((sum: number, count) => sum + (count ?? 0), 0) >= CROWD_PLAYERS;
  }

  #tileAt(place: LatLon): ZoneTile {
    return tileAt(place, smallestShift(place.lat, this.#sightMetres));
  }
}
