// Decides how many phases of a tick a space with maps turns in one wake-up, and when.
//
// `space.ts` has one. Phases keep a burst of frames short, but each wake-up costs the primary and all its gateways.
// So a tick has only as many bursts as its players need.
import { nextTickMs } from '../../base/ticks.ts';
import { PHASES } from '../../world/space/region.ts';

/** A gateway writes to this many players in a few milliseconds. */
export const BURST_PLAYERS = 250;
/** Each divides `PHASES`, so a cell keeps its moment in the tick. */
const BURSTS: readonly number[] = [1, 2, 5, PHASES];
/** Clients time their steps by their frames, so a player who comes and goes must not shift these each time. */
const MARGIN = 1.25;
/** Creatures get their turns at whole ticks. By now a majority has these, and players get them with the first burst. */
const AFTER_TURNS_MS = 20;

export class TickBursts {
  #bursts: number = PHASES;

  /** The number of phases in the next burst. */
  get phases(): number {
    return PHASES / this.#bursts;
  }

  /** Plans the next burst, and returns its time. It's `undefined` if each phase needs its own wake-up. */
  plan(players: number, tickMs: number, nowMs: number): number | undefined {
    this.#bursts = Math.max(burstsFor(players), Math.min(this.#bursts, burstsFor(players * MARGIN)));
    if (this.#bursts === PHASES) return undefined;
    // Half a millisecond keeps rounding from planning the same burst again.
    return nextTickMs(nowMs + 0.5 - AFTER_TURNS_MS, tickMs / this.#bursts) + AFTER_TURNS_MS;
  }
}

function burstsFor(players: number): number {
  return BURSTS.find((bursts) => players <= bursts * BURST_PLAYERS) ?? PHASES;
}
