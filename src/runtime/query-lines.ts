// Decides where a query waits while its node is busy.
//
// The world's own queries never wait: they are few, and events and placement depend on them. Live queries have a line
// of their own. A gateway rests a slow one for a long time, so a backlog of other queries must not slow them.
import { isLiveQuery, payerOf } from '../wire/calls/query-caller.ts';
import { type GroupAnswer, overloaded } from '../wire/peers/peer.ts';
import type { Clock } from './ports.ts';
import { WorkLine } from './work-line.ts';

export class QueryLines {
  readonly #asked: WorkLine;
  readonly #live: WorkLine;

  /** `guarded` runs the queries of later turns. */
  constructor(clock: Clock, guarded: (work: () => void) => void) {
    this.#asked = new WorkLine(clock, guarded);
    this.#live = new WorkLine(clock, guarded);
  }

  get length(): number {
    return this.#asked.length + this.#live.length;
  }

  offer(request: Uint8Array, answer: (answer: GroupAnswer) => void, run: () => void): void {
    const refuse = (retryAfterMs: number): void => answer(overloaded(retryAfterMs));
    const payer = payerOf('query', request);
    if (payer > 0) this.#asked.offer(payer, run, refuse);
    else if (isLiveQuery(request)) this.#live.offer(payer, run, refuse);
    else run();
  }

  refuseAll(): void {
    this.#asked.refuseAll();
    this.#live.refuseAll();
  }
}
