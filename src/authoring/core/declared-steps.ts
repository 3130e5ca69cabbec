// Implements `{ steps: 100_000_000 }`, by which a rule gets a larger budget.
import { InvalidInputError } from '../../base/errors.ts';
import { DECLARED_STEPS_MAX, raiseBudget, STEPS_MAX } from '../../base/step-budget.ts';

/** The option by which a rule gets more steps. */
export interface DeclaredSteps {
  /**
   * The rule's budget, from the usual 20,000,000 steps up to 500,000,000. Its log decides nothing else meanwhile.
   */
  readonly steps?: number | undefined;
}

type Rule = ((...words: never[]) => unknown) & DeclaredSteps & { readonly written?: unknown };

/** Returns the rule itself, unless it or `options` sets `steps`. */
export function withSteps<Run extends Rule>(run: Run, options: DeclaredSteps | undefined): Run {
  const steps = run?.steps ?? options?.steps;
  if (typeof run !== 'function' || steps === undefined) return run;
  if (!Number.isInteger(steps) || steps < STEPS_MAX || steps > DECLARED_STEPS_MAX) {
    throw new InvalidInputError(
      `steps is ${String(steps)}: give a whole number from ${STEPS_MAX} to ${DECLARED_STEPS_MAX}`,
    );
  }
  const raising = (...words: never[]): unknown => {
    raiseBudget(steps);
    return run(...words);
  };
  return Object.assign(raising, run, { steps, written: run.written ?? run });
}

export function allWithSteps<Run extends Rule>(runs: Readonly<Record<string, Run>>): Readonly<Record<string, Run>> {
  return Object.fromEntries(Object.entries({ ...runs }).map(([name, run]) => [name, withSteps(run, undefined)]));
}

/** Lists the rules of every kind in a feature's plan. */
export function rulesIn(plan: object): readonly Rule[] {
  return Object.values(plan)
    .flatMap((all: unknown) => (all instanceof Map ? [...all.values()] : Object.values(Object(all))))
    .map((each) => each?.run ?? each)
    .filter((rule) => typeof rule === 'function');
}
