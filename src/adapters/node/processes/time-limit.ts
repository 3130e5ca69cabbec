// Ends synchronous work that doesn't return in time.
//
// `restore` replays entries under it, because a studio's rule may hang.
import { runInNewContext } from 'node:vm';
import { abandonRule } from '../../../base/rule-guard.ts';
import { abandonBudget } from '../../../base/step-budget.ts';

/** Returns false if it ended `work`. No `finally` of `work` has run then, so drop everything that it was changing. */
export function endsWithin(limitMs: number, work: () => void): boolean {
  try {
    runInNewContext('work()', { work }, { timeout: limitMs });
    return true;
  } catch (cause) {
    // The error belongs to the new context, so it's no instance of this one's `Error`.
    const code = typeof cause === 'object' && cause !== null && 'code' in cause ? cause.code : undefined;
    if (code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw cause;
    abandonRule();
    abandonBudget();
    return false;
  }
}
