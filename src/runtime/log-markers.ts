// Tells the copy that appends to a log when a marker must come first.
//
// `raft-group.ts`, `external-log.ts`, `replica-set.ts` and `store-copy.ts` ask it right before each append, and at each tick.
// Invariant: an entry that is appended at a node's moment follows a marker of that moment or a higher one.
import { encodeMarker, momentOfEntry } from '../base/moment.ts';
import type { Entry } from '../protocols/state-machine.ts';

/** A node's moment, as its logs see it. */
export interface NodeMoment {
  /** It only rises. It's 0 in a world that never had a continuous backup. */
  readonly now: number;
  /** Raises it to `moment`, if that is higher. */
  reach(moment: number): void;
  /** Ends a rest: the moment catches up with the clock, and then rises at least once more. */
  wake?(): void;
  /** The clock stops raising the moment, until `wake`. Messages and markers still raise it. */
  rest?(): void;
}

/** Other nodes learn how long a log is before its entries are applied. So a start counts all markers on the disk. */
export function reachMarkers(node: NodeMoment | undefined, entries: readonly Entry[]): void {
  for (const entry of entries) if (entry.kind === 'noop') node?.reach(momentOfEntry(entry));
}

export class LogMarkers {
  readonly #node: NodeMoment;
  readonly #append: (marker: Uint8Array) => boolean;
  #term = 0;
  #marked = 0;

  /** `append` returns whether the log has taken the marker. It may refuse only while it refuses commands too. */
  constructor(node: NodeMoment, append: (marker: Uint8Array) => boolean) {
    this.#node = node;
    this.#append = append;
  }

  /** Call it before each entry. It ends a rest first, so that no time within that rest has the entry. */
  appendIfDue(term: number): void {
    this.#node.wake?.();
    this.tick(term);
  }

  /** Appends a marker if the moment has risen. A marker of an earlier term doesn't count, because it may be lost. */
  tick(term: number): void {
    const { now } = this.#node;
    if (now === 0 || (now === this.#marked && term === this.#term) || !this.#append(encodeMarker(now))) return;
    this.#term = term;
    this.#marked = now;
  }
}
