// Says where a viewer's screen showed another player a moment ago.
//
// `interest.ts` has one in a world with `rewinds`. A change reaches a viewer with the next turn of their cell's phase,
// so this counts in rounds, and remembers when each round was turned.
import type { Track } from '../../base/dead-reckoning.ts';
import type { PlayerId } from '../../base/id.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { ShownPast, spotOf, type View } from '../../wire/space/shown-past.ts';
import { placeAt } from '../../wire/spot.ts';

/** Twelve ticks cover the longest rewind, and the errors that still fade then. */
const ROUNDS_KEPT = 120;

type Avatar = Track & { readonly player: PlayerId };

interface Turn {
  readonly round: number;
  readonly phase: number;
  readonly nowMs: number;
}

export class PlayersPast {
  readonly #past = new ShownPast<PlayerId>(ROUNDS_KEPT);
  readonly #turns: Turn[] = [];

  /** Call it before the avatar takes the new track. */
  changes(avatar: Avatar, track: Track, round: number): void {
    this.#past.note(avatar.player, spotOf(avatar), spotOf(track), round);
  }

  turned(turn: Turn): void {
    if (this.#turns.push(turn) > ROUNDS_KEPT) this.#turns.shift();
  }

  forget(player: PlayerId): void {
    this.#past.forget(player);
  }

  shownAt(avatar: Avatar, viewerPhase: number, view: View): Place {
    const turns = this.#turns.filter(({ phase }) => phase === viewerPhase);
    const sentAtMs = (changedIn: number): number => turns.find(({ round }) => round > changedIn)?.nowMs ?? Infinity;
    return this.#past.shownAt(avatar.player, view, sentAtMs) ?? placeAt(spotOf(avatar), view.atMs);
  }
}
