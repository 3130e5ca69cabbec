// Keeps each state within the replica numbers that copies of 0.4.0 can read, until the upgrade has finished.
//
// `states.ts` owns one. Such a copy refuses every message that names more numbers, also for its other features.
// This file goes with the gate `many-replicas`.
import { ByteReader } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { decode } from '../../protocols/crdt/codec.ts';
import type { Context } from '../../protocols/crdt/context.ts';
import { typeOf } from '../../protocols/crdt/field-types.ts';
import type { Holdings } from './holdings.ts';
import { decodeUpdate } from './records.ts';

const FORMER_REPLICAS_MAX = 1_024;

type Taking = Generator<undefined, boolean>;

export class FormerReplicaLimit {
  readonly #holdings: Holdings;
  readonly #isUpgrading: () => boolean;

  constructor(holdings: Holdings, isUpgrading: () => boolean = () => false) {
    this.#holdings = holdings;
    this.#isUpgrading = isUpgrading;
  }

  /** Returns whether every running feature can take a change under this number. 0 stands for a new one. */
  hasRoomFor(replica: number): boolean {
    if (!this.#applies) return true;
    return this.#holdings.awake
      .values()
      .every(({ state: { context } }) => context.pagedRows.length < FORMER_REPLICAS_MAX || context.last(replica) > 0);
  }

  /** Throws `InvalidInputError` before `taking` joins an update with too many numbers. Its sender repeats it later. */
  guard(update: Uint8Array, taking: Taking): Taking {
    return this.#applies ? this.#guarded(update, taking) : taking;
  }

  /** A node that has just started may not know that the upgrade has finished. A larger state proves it. */
  get #applies(): boolean {
    return this.#isUpgrading() && this.#holdings.replicaCount <= FORMER_REPLICAS_MAX;
  }

  *#guarded(update: Uint8Array, taking: Taking): Taking {
    const { feature, delta } = decodeUpdate(update);
    const type = typeOf(delta);
    if (type === undefined) return yield* taking;
    const named = Math.floor(new ByteReader(delta.subarray(1 + type.shape.codes.length)).varint() / 2);
    let theirs: Context | undefined;
    const fits = (): boolean => {
      const mine = this.#holdings.stateOf(feature)?.context;
      if (mine === undefined || mine.pagedRows.length + named <= FORMER_REPLICAS_MAX) return true;
      const read = theirs === undefined ? decode(type, delta) : undefined;
      if (read?.kind === 'done') theirs = read.value.context;
      return theirs === undefined || mine.replicasWith(theirs) <= FORMER_REPLICAS_MAX;
    };
    try {
      // The state may get further numbers between two slices.
      while (fits()) {
        const step = taking.next();
        if (step.done === true) return step.value;
        yield undefined;
      }
    } finally {
      taking.return(false);
    }
    throw new InvalidInputError(`${feature} has no room for more replica numbers until all nodes run this release`);
  }
}
