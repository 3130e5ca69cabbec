// Answers the queries that a group has confirmed, from its applied state.
//
// `raft-group.ts` and `external-log-group.ts` have one each. A confirmed read may be served at any later time, because the
// state only gets newer. So queries of players wait in `QueryLines` while the node is busy.
import type { AppliedState } from './applied-state.ts';
import type { Clock } from './ports.ts';
import type { RulesBarrier, WaitingCall } from './rules-barrier.ts';
import { QueryLines } from './query-lines.ts';

type Answer = WaitingCall['answer'];

interface ConfirmedReadsOptions {
  readonly clock: Clock;
  readonly guarded: (work: () => void) => void;
  readonly state: AppliedState;
  readonly rulesBarrier: RulesBarrier;
  readonly tap?: ((group: string, query: ReturnType<AppliedState['query']>) => void) | undefined;
  /** A query that needs new rules waits for them, and the group then confirms it again. */
  readonly group: { readonly name: string; changeRules(): boolean; query(request: Uint8Array, answer: Answer): void };
}

export class ConfirmedReads {
  readonly #options: ConfirmedReadsOptions;
  readonly #line: QueryLines;
  #served = 0;

  constructor(options: ConfirmedReadsOptions) {
    this.#options = options;
    this.#line = new QueryLines(options.clock, options.guarded);
  }

  get served(): number {
    return this.#served;
  }

  get waiting(): number {
    return this.#line.length;
  }

  offer(request: Uint8Array, answer: Answer): void {
    this.#line.offer(request, answer, () => this.#serve(request, answer));
  }

  refuseAll(): void {
    this.#line.refuseAll();
  }

  #serve(request: Uint8Array, answer: Answer): void {
    const { state, rulesBarrier, tap, group } = this.#options;
    if (rulesBarrier.holdsBack(request, 'query')) {
      return rulesBarrier.wait({ request, answer, askAgain: () => group.query(request, answer) }, group.changeRules());
    }
    this.#served += 1;
    const query = state.query(request);
    tap?.(group.name, query);
    answer({ kind: 'answered', reply: query.asked.reply });
  }
}
