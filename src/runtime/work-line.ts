// Does work that no log orders, a few milliseconds at a time: queries, and calls of the CRDT store.
//
// Without it a node would do all that has arrived before it reads its links again, and others would take it for dead.
// Work runs at once while the turn has time left. The rest waits in a `WaitingLine`.
// Invariant: each piece of work either runs or is refused, once.
import type { Clock } from './ports.ts';
import { type WaitingCall, WaitingLine } from './waiting-line.ts';

/** After so much work the node reads its links again. */
export const TURN_MS_MAX = 5;

interface Work extends WaitingCall {
  readonly run: () => void;
}

export class WorkLine {
  readonly #clock: Clock;
  readonly #guarded: (work: () => void) => void;
  readonly #line = new WaitingLine<Work>();
  #spentMs = 0;
  #isTurnDue = false;

  /** `guarded` runs the work of later turns. */
  constructor(clock: Clock, guarded: (work: () => void) => void) {
    this.#clock = clock;
    this.#guarded = guarded;
  }

  get length(): number {
    return this.#line.length;
  }

  offer(player: number, run: Work['run'], refuse: Work['refuse']): void {
    if (this.#line.length === 0 && this.#spentMs < TURN_MS_MAX) this.#runTimed(run);
    else this.#line.join({ player, run, refuse, sinceMs: this.#clock.monotonicMs() });
    this.#awaitTurn();
  }

  refuseAll(): void {
    this.#line.refuseAll(this.#clock.monotonicMs());
  }

  #runTimed(run: Work['run']): void {
    const beganMs = this.#clock.monotonicMs();
    run();
    this.#spentMs += this.#clock.monotonicMs() - beganMs;
  }

  #awaitTurn(): void {
    if (this.#isTurnDue || (this.#spentMs === 0 && this.#line.length === 0)) return;
    this.#isTurnDue = true;
    this.#clock.defer(() => this.#guarded(() => this.#turn()));
  }

  #turn(): void {
    this.#isTurnDue = false;
    this.#spentMs = 0;
    this.#line.refuseOverdue(this.#clock.monotonicMs());
    while (this.#spentMs < TURN_MS_MAX) {
      const work = this.#line.next();
      if (work === undefined) break;
      this.#runTimed(work.run);
    }
    this.#awaitTurn();
  }
}
