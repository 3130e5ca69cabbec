// Checks the answers of a region that is split during a drill.
//
// `own-drill.ts` has one. Such an answer doesn't name its log, and a repeat may get it from another log. So the model
// `log` can't judge it, and this book compares the answers with all logs of the region together.
import type { Outcome } from '../base/errors.ts';
import { check, type Check } from './check.ts';
import { type CountedCall, isRefusal, surplusOf, wordsOf } from './counted-calls.ts';
import type { GrowthPlan } from './growth-plan.ts';
import type { LoggedAnswer, OwnTruth } from './own-truth.ts';
import type { LostPlaces } from './promotions.ts';

const SENTENCES_MAX = 10;

export interface ZonedCall extends CountedCall {
  readonly kind: 'command' | 'query';
  /** One disk was to acknowledge it, so a failover may lose it. */
  readonly isAtOne: boolean;
  readonly outcome: Outcome<unknown>;
}

export class ZoneBook {
  readonly #split: NonNullable<GrowthPlan['split']>;
  readonly #calls: ZonedCall[] = [];

  constructor(split: NonNullable<GrowthPlan['split']>) {
    this.#split = split;
  }

  /** Whether this book checks the call. `log` names a region or a zone. */
  covers(log: string, call: string): boolean {
    return this.#isOfRegion(log) && this.#split.features.includes(call.slice(0, call.indexOf('.')));
  }

  add(call: ZonedCall): void {
    this.#calls.push(call);
  }

  judge(truth: Pick<OwnTruth, 'applied' | 'shown' | 'unknown'>, lost: readonly LostPlaces[]): Check {
    const name = 'each call in a split region ran once, and got the answer of its log';
    if (truth.unknown.length > 0) return { name, result: 'unknown', sentences: truth.unknown };
    const isCovered = ({ log, value }: LoggedAnswer): boolean => this.covers(log, value.f);
    const ran = truth.applied.filter((each) => isCovered(each) && !isRefusal(each.value.answer));
    const faults = [...this.#unexplained(ran, truth.shown.filter(isCovered), lost), ...this.#surplus(ran)];
    if (faults.length > 0) return check(name, faults.slice(0, SENTENCES_MAX));
    const inZones = ran.filter(({ log }) => log !== this.#split.region).length;
    return { name, result: 'held', sentences: [`${ran.length} commands ran, ${inZones} of them in a zone`] };
  }

  /** Finds answers that no log gave. */
  *#unexplained(ran: readonly LoggedAnswer[], shown: readonly LoggedAnswer[], lost: readonly LostPlaces[]) {
    const unclaimed = Map.groupBy(ran, ({ value }) => wordsOf(value, value.answer));
    const read = new Set(shown.map(({ order, value }) => `${wordsOf(value, value.answer)} at ${order}`));
    const ranges = lost.filter(({ key }) => this.#isOfRegion(key)).map(({ value }) => value);
    for (const call of this.#calls) {
      const { kind, isAtOne, outcome } = call;
      if (outcome.kind !== 'done') continue;
      const { order = 0, value } = outcome;
      if ((kind === 'query' || isAtOne) && ranges.some(({ from, to }) => from <= order && order <= to)) continue;
      const words = wordsOf(call, value);
      const isLogged = kind === 'query' ? read.has(`${words} at ${order}`) : unclaimed.get(words)?.pop() !== undefined;
      if (!isLogged) yield `${words} at ${order}, but no log gave that answer`;
    }
  }

  /** Finds commands that ran more often than their outcomes allow. */
  *#surplus(ran: readonly LoggedAnswer[]) {
    // A lost refusal at `one` may be decided again.
    const mayHaveRun = ({ outcome: { kind }, isAtOne }: ZonedCall): boolean =>
      kind === 'done' || kind === 'uncertain' || (kind === 'rejected' && isAtOne);
    yield* surplusOf(
      ran.map(({ value }) => value),
      this.#calls.filter(mayHaveRun),
    );
  }

  #isOfRegion(log: string): boolean {
    return log.replace(/-\d+$/, '') === this.#split.region;
  }
}
