// Keeps a node's moment: a number that only rises, by the clock, by messages, and by the markers in the node's logs.
//
// `node.ts` has one. Its links send the moment along (`moment-links.ts`), and its logs append it (`runtime/log-markers`).
// So an effect never has a lower moment than its cause. Clocks only decide how well a moment matches its time.
// While no log of the node needs a marker, the backup lets the moment rest. An idle world then uploads nothing.
// Source: Lai and Yang, "On distributed snapshots" (1987), with a counter in place of two colours.
import { MOMENT_EVERY_MS, momentAt } from '../../base/moment.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { NodeMoment } from '../../runtime/log-markers.ts';
import type { Clock } from '../../runtime/ports.ts';

/** A node whose clock nobody has checked yet looks again this often. */
const UNCHECKED_MS = 100;
/** A moment that is ahead of the clock lasts at least this long. It then rises by a second, so the clock catches up. */
const AHEAD_LASTS_MS_MIN = 1_500;
/** A gateway may name any moment up to this far ahead of this node's clock. */
const GATEWAY_AHEAD_MS_MAX = 10_000;
/** Beyond that, gateways may raise the moment by one step in this time. */
const GATEWAY_STEP_MS = 1_000;

export interface MomentClockOptions {
  /** The common clock of the nodes, which `steady-clock.ts` guards. */
  readonly clock: Clock;
  /** Returns whether the clock should raise the moment. Messages and markers always do. */
  readonly isTicking: () => boolean;
  /** Returns whether other nodes would have corrected a wrong clock here. */
  readonly isChecked: () => boolean;
}

export class MomentClock implements NodeMoment {
  readonly #o: MomentClockOptions;
  #now = 0;
  #risenMs = Number.NEGATIVE_INFINITY;
  #cancel: (() => void) | undefined;
  #isStopped = false;
  #isResting = false;
  /** An entry may follow the marker of this moment, so only a higher one may rest. */
  #wokenAt = 0;

  constructor(options: MomentClockOptions) {
    this.#o = options;
  }

  get now(): number {
    return this.#now;
  }

  reach(moment: number): void {
    if (moment <= this.#now) return;
    this.#now = moment;
    this.#risenMs = this.#o.clock.monotonicMs();
  }

  wake(): void {
    if (this.#isResting) {
      this.#isResting = false;
      if (this.#o.isTicking() && this.#o.isChecked()) this.reach(momentAt(this.#o.clock.wallMs()));
    }
    this.#wokenAt = this.#now;
  }

  rest(): void {
    if (this.#now > this.#wokenAt) this.#isResting = true;
  }

  /** Gateways only pass moments on. One that could name any moment would give all later backups a wrong time. */
  isPlausible(moment: number): boolean {
    const { clock } = this.#o;
    if (moment <= Math.max(this.#now, momentAt(clock.wallMs() + GATEWAY_AHEAD_MS_MAX))) return true;
    return moment === this.#now + 1 && clock.monotonicMs() - this.#risenMs >= GATEWAY_STEP_MS;
  }

  /** Call it at the start, and with each later topology. */
  adopt(): void {
    if (this.#cancel === undefined) this.#tick();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
  }

  #tick(): void {
    this.#cancel = undefined;
    const { clock, isChecked, isTicking } = this.#o;
    if (this.#isStopped || !isTicking()) return;
    const nowMs = clock.monotonicMs();
    if (!isChecked()) return this.#tickAt(nextTickMs(nowMs, UNCHECKED_MS));
    // The check may have corrected the clock.
    const wallMs = clock.wallMs();
    if (!this.#isResting) this.#rise(momentAt(wallMs), nowMs);
    this.#tickAt(nowMs + nextTickMs(wallMs, MOMENT_EVERY_MS) - wallMs);
  }

  #rise(due: number, nowMs: number): void {
    if (due > this.#now) this.reach(due);
    else if (nowMs - this.#risenMs >= AHEAD_LASTS_MS_MIN) this.reach(this.#now + 1);
  }

  #tickAt(atMs: number): void {
    this.#cancel = this.#o.clock.wakeAt(atMs, () => this.#tick());
  }
}
