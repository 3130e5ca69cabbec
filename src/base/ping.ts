// Decides when the frames of a connection arrive, if a studio asks for a ping.
//
// `dev --ping` and `simulate` share it, so a game feels the same in both.
// Invariant: a frame never overtakes an earlier one in its direction, as with TCP.
import { InvalidInputError } from './errors.ts';
import type { Random } from './random.ts';

/** A client gives up a gateway that stays silent for a few seconds, so a longer ping would only show reconnects. */
export const PING_MS_MAX = 1_000;

export interface Ping {
  /** The mean time of a round trip. */
  readonly pingMs: number;
  /** A round trip takes up to this much more or less. */
  readonly jitterMs: number;
}

/** Returns `undefined` for no delay. Throws `InvalidInputError` for numbers out of range. */
export function pingOf(pingMs: number = 0, jitterMs: number = 0): Ping | undefined {
  if (!Number.isInteger(pingMs) || pingMs < 0 || pingMs > PING_MS_MAX)
    throw new InvalidInputError(`The ping must be a whole number from 0 to ${PING_MS_MAX} ms, but is ${pingMs}.`);
  if (!Number.isInteger(jitterMs) || jitterMs < 0 || jitterMs > pingMs)
    throw new InvalidInputError(
      `The jitter must be a whole number from 0 to the ping of ${pingMs} ms, but is ${jitterMs}.`,
    );
  return pingMs === 0 ? undefined : { pingMs, jitterMs };
}

/** One direction of one connection. It has half of the ping and half of the jitter. */
export class OneWay {
  readonly #ping: Ping;
  readonly #random: Random;
  #lastMs = -Infinity;

  constructor(ping: Ping, random: Random) {
    this.#ping = ping;
    this.#random = random;
  }

  /** Returns when a frame arrives that leaves now. */
  arrivalMs(nowMs: number): number {
    const { pingMs, jitterMs } = this.#ping;
    this.#lastMs = Math.max(this.#lastMs, nowMs + (pingMs + this.#random.integer(0, 2 * jitterMs) - jitterMs) / 2);
    return this.#lastMs;
  }
}
