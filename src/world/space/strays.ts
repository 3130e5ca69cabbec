// Decides when a log hands a player over who stands outside its tiles.
//
// `zone-edges.ts` has one. A log keeps a player for some steps beyond its edge, so that a walk along the edge causes no
// hand-overs. Time is the primary's monotonic clock.
import type { PlayerId } from '../../base/id.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { boxAt, widened } from './cells.ts';
import type { TileIndex } from './tile-index.ts';

/** A player is handed over once they are this far beyond the edge, or have been beyond it for `STRAY_MS`. */
export const STRAY_METRES = 8;
export const STRAY_MS = 5_000;
/** The gateway is told again after this time, because a message may be lost. */
const REPEAT_MS = 500;

interface Stray {
  /** The last place inside the log's tiles, if the player has walked out. */
  readonly back: Place | null;
  dueAtMs: number;
  isTold: boolean;
}

export class Strays {
  readonly #log: number;
  readonly #all = new Map<PlayerId, Stray>();

  constructor(log: number) {
    this.#log = log;
  }

  /** Takes a step of a player. Without `from`, they have appeared or the tile has moved, so they go at once. */
  stands(
    player: PlayerId,
    { from, to }: { readonly from: Place | undefined; readonly to: Place },
    tiles: TileIndex,
    nowMs: number,
  ): void {
    if (tiles.logAt(to) === this.#log) return void this.#all.delete(player);
    const stray = this.#all.get(player) ?? { back: from ?? null, dueAtMs: nowMs + STRAY_MS, isTold: false };
    this.#all.set(player, stray);
    if (!stray.isTold && (from === undefined || !this.#isNearEdge(to, tiles))) stray.dueAtMs = nowMs;
  }

  has(player: PlayerId): boolean {
    return this.#all.has(player);
  }

  /** Whether the player's gateway was told to hand them over. */
  isTold(player: PlayerId): boolean {
    return this.#all.get(player)?.isTold === true;
  }

  forget(player: PlayerId): void {
    this.#all.delete(player);
  }

  /** Returns at most `max` players whose gateways must be told now. */
  takeDue(max: number, nowMs: number): readonly { readonly player: PlayerId; readonly back: Place | null }[] {
    const due = [];
    for (const [player, stray] of this.#all) {
      if (due.length >= max) break;
      if (stray.dueAtMs > nowMs) continue;
      stray.dueAtMs = nowMs + REPEAT_MS;
      stray.isTold = true;
      due.push({ player, back: stray.back });
    }
    return due;
  }

  #isNearEdge(place: Place, tiles: TileIndex): boolean {
    const { south, north, west, east } = widened(boxAt(place), STRAY_METRES);
    return [south, north].some((lat) => [west, east].some((lon) => tiles.logAt({ lat, lon }) === this.#log));
  }
}
