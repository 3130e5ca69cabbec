// Decides under which replica number a copy of the CRDT store writes, and spends as few numbers as it can.
//
// `store-copy.ts` owns one. A folder may have gone back in time, and only the other copies can reveal that. So a copy
// keeps its number only after all others have sent what they know. Otherwise it needs a new one before it writes.
// States remember each number for good, and copies exchange these lists. So once the lists are long, a copy puts the
// new number off: another copy may take its commands, or the missing copy may return.
// Invariant: a copy never refuses a command to save a number.

/** With fewer numbers in each state, a new one costs less than a detour over another copy. */
const FEW_REPLICAS = 64;

export interface ReplicaChoiceOptions {
  readonly states: {
    /** The number on this copy's disk, or 0. */
    readonly replica: number;
    /** How many numbers the state with the most has. */
    readonly replicaCount: number;
  };
  /** Draws a new number, and stages its record. */
  readonly draw: () => void;
}

export class ReplicaChoice {
  readonly #o: ReplicaChoiceOptions;
  #isChosen = false;

  constructor(options: ReplicaChoiceOptions) {
    this.#o = options;
  }

  /** The number under which the copy may write. It's 0 until the copy has kept its number or drawn one. */
  get replica(): number {
    return this.#isChosen ? this.#o.states.replica : 0;
  }

  /** Call this when all other copies have sent what they know. Returns whether the copy has a number. */
  keep(): boolean {
    return (this.#isChosen ||= this.#o.states.replica > 0);
  }

  /** Call this when the copy stops waiting for the others. */
  drawIfCheap(): void {
    const { replica, replicaCount } = this.#o.states;
    if (replica === 0 || replicaCount < FEW_REPLICAS) this.drawIfNeeded();
  }

  /** Call this before the copy decides a command. */
  drawIfNeeded(): void {
    if (this.#isChosen) return;
    this.#isChosen = true;
    this.#o.draw();
  }
}
