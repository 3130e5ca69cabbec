// Gives the tick frames of all logs of a region with zones the time of one clock, this gateway's.
//
// `presences.ts` has one. A client reads a frame's time by the clock of its region's primary, and hears of no zones.
// With two clocks that differ by less than half a second, it would draw all other players several metres ahead.
import { RemoteClock } from '../../base/dead-reckoning.ts';

/** The time follows the frame's first byte. */
const TIME_AT = 1;
/** A jump this large makes a client start over with the clock, when a region gets its first zone or loses its last. */
const APART_MS: number = 2 ** 31;

export class TickStamps {
  readonly #clocks = new Map<number, RemoteClock>();

  /** The log has another primary, or is gone. */
  forget(log: number): void {
    this.#clocks.delete(log);
  }

  /** Returns a copy of the frame, because other gateways may get the same bytes. */
  restamped(log: number, frame: Uint8Array, nowMs: number): Uint8Array {
    if (frame.length < TIME_AT + Uint32Array.BYTES_PER_ELEMENT) return frame;
    const clock = this.#clocks.get(log) ?? new RemoteClock();
    this.#clocks.set(log, clock);
    const copy = new Uint8Array(frame);
    const view = new DataView(copy.buffer);
    view.setUint32(TIME_AT, clock.localMs(view.getUint32(TIME_AT, true), nowMs) + APART_MS, true);
    return copy;
  }
}
