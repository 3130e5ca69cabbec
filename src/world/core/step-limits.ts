// Decides how many steps each rule of an entry or a query gets (`base/step-budget.ts`).
//
// One endless call costs its log a moment. A thousand creatures with the same endless rule would cost minutes. So a rule
// that keeps running out of steps gets a reduced budget for a while. Ordinary calls of that rule still fit into it.
// A player's overruns reduce only that player's budget, unless a crowd overruns the rule.
import { REDUCED_STEPS_MAX, type StepLimits, STEPS_MAX, useStepLimits } from '../../base/step-budget.ts';
import { Faults, playersRule } from './faults.ts';

const NO_RULES: ReadonlySet<string> = new Set();
const NOBODY = (): number => 0;

export class ReducingLimits implements StepLimits {
  #reduced = NO_RULES;
  #faults: (() => Faults) | undefined;
  #nowMs = 0;
  /** Returns whether the rule under way lacks rows of another log. Its overrun then says nothing about the rule. */
  isLacking: () => boolean = () => false;
  /** Returns the player of the rule under way. It's below 1 for a rule without one. */
  player: () => number = NOBODY;

  /**
   * Begins an entry or a query. `reduced` names the rules with a reduced budget.
   * `faults` counts the overruns. A repeated entry passes none, because its overruns were counted the first time.
   */
  begin(reduced: ReadonlySet<string>, faults: (() => Faults) | undefined, nowMs: number): void {
    this.#reduced = reduced;
    this.#faults = faults;
    this.#nowMs = nowMs;
  }

  of(rule: string): number {
    return this.#reduced.size > 0 && this.#isReduced(rule) ? REDUCED_STEPS_MAX : STEPS_MAX;
  }

  exceeded(rule: string): void {
    if (this.#isReduced(rule) || this.isLacking()) return;
    const key = playersRule(rule, this.player());
    this.#reduced = new Set(this.#reduced).add(key);
    this.#faults?.().ranOutOfSteps(key, this.#nowMs);
  }

  #isReduced(rule: string): boolean {
    return this.#reduced.has(rule) || this.#reduced.has(playersRule(rule, this.player()));
  }
}

/** Limits the rules that only this copy runs: queries and convergent calls. Their overruns are part of no log's state. */
export class LocalLimits {
  readonly #limits = new ReducingLimits();
  readonly #overruns = new Faults();

  /** Limits the following rules. Returns the previous limits, which the caller must restore. */
  use(nowMs: number, player: () => number = NOBODY): StepLimits {
    this.#limits.player = player;
    this.#overruns.expire(nowMs);
    this.#limits.begin(this.#overruns.reducedRules(nowMs), () => this.#overruns, nowMs);
    return useStepLimits(this.#limits);
  }

  during<Result>(nowMs: number, run: () => Result, player?: () => number): Result {
    const outerLimits = this.use(nowMs, player);
    try {
      return run();
    } finally {
      useStepLimits(outerLimits);
    }
  }
}
