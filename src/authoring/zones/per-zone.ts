// Implements `{ perZone: true }`, by which an author accepts that a rule finds only the rows of one zone.
//
// `feature.ts` passes each rule through here.
import { reach } from '../../world/findings/rule-reach.ts';
import { type DeclaredSteps, withSteps } from '../core/declared-steps.ts';
import { type PerRealm, withPerRealm } from '../homes/per-realm.ts';

/** The options of every rule. With `perZone`, a regional rule accepts the rows of one zone. */
export interface PerZone extends DeclaredSteps, PerRealm {
  /** Says whether one zone's rows are enough for the rule. Its scans and its `near` then leave out those of other zones. */
  readonly perZone?: boolean | undefined;
}

type Rule = ((...words: never[]) => unknown) & PerZone & { readonly written?: unknown };

/** Returns the rule itself, unless it or `options` sets `perZone`, `perRealm` or `steps`. */
export function withPerZone<Run extends Rule>(given: Run, options: PerZone | undefined): Run {
  const run = withPerRealm(withSteps(given, options), options);
  if (typeof run !== 'function' || (run.perZone ?? options?.perZone) !== true) return run;
  const accepting = (...words: never[]): unknown => {
    // The rule's `locates` may have run already.
    reach.forget();
    reach.isPerZone = true;
    reach.perZoneRuns += 1;
    return run(...words);
  };
  return Object.assign(accepting, run, { written: run.written ?? run });
}

export function allWithPerZone<Run extends Rule>(
  runs: Readonly<Record<string, Run>>,
  options: PerZone | undefined,
): Readonly<Record<string, Run>> {
  return Object.fromEntries(Object.entries({ ...runs }).map(([name, run]) => [name, withPerZone(run, options)]));
}
