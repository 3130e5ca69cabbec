// Cuts the updates that another copy lacks into parts, and holds the next part back until the link has room.
//
// `gossip.ts` keeps one for each copy that it's helping. The receiver confirms each part with a receipt, once the part
// is on its disk. So a slow link or disk slows the feed, and no queue overflows.
// Invariant: at most `PARTS_IN_FLIGHT_MAX` parts lack a receipt.

/** A part carries about so much, so that no other message waits long behind it. */
const PART_BYTES: number = 128 * 1024;
/** About 2 MB, an eighth of what a link queues. */
export const PARTS_IN_FLIGHT_MAX = 8;

/** Updates that are made as they are read. `undefined` marks the end of a slice of work. */
export type UpdateSlices = Iterator<Uint8Array | undefined, void>;

export interface FeedPart {
  readonly updates: readonly Uint8Array[];
  readonly isLast: boolean;
}

export class Feed {
  readonly #slices: UpdateSlices;
  #updates: Uint8Array[] = [];
  #bytes = 0;
  /** The tickets of the receipts that haven't come yet, oldest first. */
  #awaited: number[] = [];
  /** When the receiver was last sent a part, even an empty one. */
  sentMs: number = Number.NEGATIVE_INFINITY;

  constructor(slices: UpdateSlices) {
    this.#slices = slices;
  }

  get hasRoom(): boolean {
    return this.#awaited.length < PARTS_IN_FLIGHT_MAX;
  }

  /** The ticket of the newest receipt that hasn't come yet. */
  get lastAwaited(): number | undefined {
    return this.#awaited.at(-1);
  }

  /** Does one slice of work. Returns a part if one is complete. */
  step(): FeedPart | undefined {
    while (this.#bytes <= PART_BYTES) {
      const { done, value } = this.#slices.next();
      if (done === true) return this.#cut(true);
      if (value === undefined) return undefined;
      this.#updates.push(value);
      this.#bytes += value.length;
    }
    return this.#cut(false);
  }

  /** A part has left. Tickets rise from part to part. */
  expectReceipt(ticket: number): void {
    this.#awaited.push(ticket);
  }

  /** A receipt also stands for the earlier ones, which may be lost. */
  takeReceipt(ticket: number): void {
    this.#awaited = this.#awaited.filter((awaited) => awaited > ticket);
  }

  #cut(isLast: boolean): FeedPart {
    const updates = this.#updates;
    [this.#updates, this.#bytes] = [[], 0];
    return { updates, isLast };
  }
}
