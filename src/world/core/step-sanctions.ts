// Remembers what each step of a rollback scope has read of the sanctions.
//
// `entry-work.ts` uses it for scopes that repeat their steps after an exception. The sanctions may lie in another scope,
// which doesn't go back. A repeated step would then meet later bans, and decide differently.
import type { Sanction, SanctionKind } from '../../wire/staff/sanction-calls.ts';
import type { SanctionList } from './sanctions.ts';

export class StepSanctions {
  readonly #current: () => SanctionList | undefined;
  readonly #read = new WeakMap<object, SanctionList | undefined>();

  constructor(current: () => SanctionList | undefined) {
    this.#current = current;
  }

  /** Returns a list that gives this step the same answers in each run. */
  of(step: object): SanctionList | undefined {
    if (!this.#read.has(step)) {
      const list = this.#current();
      this.#read.set(step, list && new RememberedList(list));
    }
    return this.#read.get(step);
  }
}

class RememberedList implements SanctionList {
  readonly #list: SanctionList;
  readonly #answers = new Map<number | string, unknown>();

  constructor(list: SanctionList) {
    this.#list = list;
  }

  of(player: number): readonly Sanction[] {
    return this.#once(player, () => this.#list.of(player));
  }

  count(): number {
    return this.#once('', () => this.#list.count());
  }

  countOf(kind: SanctionKind): number {
    return this.#once(kind, () => this.#list.countOf(kind));
  }

  #once<Answer>(question: number | string, read: () => Answer): Answer {
    if (!this.#answers.has(question)) this.#answers.set(question, read());
    return this.#answers.get(question) as Answer;
  }
}
