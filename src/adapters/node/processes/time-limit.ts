// Ends synchronous work that doesn't return in time.
//
// `region restore` replays entries under it, and `query-limit.ts` runs queries, because a studio's rule may hang.
import { type Context, createContext, Script } from 'node:vm';
import { markHeights } from '../../../base/height.ts';
import { abandonRule } from '../../../base/rule-guard.ts';
import { runDepth } from '../../../base/running-rule.ts';
import { markBudget } from '../../../base/step-budget.ts';

const CALL = new Script('work()');
/** A new context takes about a millisecond, so all runs share one. */
let context: Context | undefined;

/** Returns false if it ended `work`. No `finally` of `work` has run then, so drop everything that it was changing. */
export function endsWithin(limitMs: number, work: () => void): boolean {
  return progressAtLimit(limitMs, work) === undefined;
}

/** Like `endsWithin`, but returns how far the work came before it was ended, or `undefined` if it finished. */
export function progressAtLimit(limitMs: number, work: () => void): number | undefined {
  const depth = runDepth;
  const [abandonBudget, restoreHeights] = [markBudget(), markHeights()];
  context ??= createContext();
  context['work'] = work;
  try {
    CALL.runInContext(context, { timeout: limitMs, displayErrors: false });
    return undefined;
  } catch (cause) {
    // The error belongs to the other context, so it's no instance of this one's `Error`.
    const code = typeof cause === 'object' && cause !== null && 'code' in cause ? cause.code : undefined;
    if (code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw cause;
    abandonRule(depth);
    restoreHeights();
    return abandonBudget();
  } finally {
    context['work'] = undefined;
  }
}
