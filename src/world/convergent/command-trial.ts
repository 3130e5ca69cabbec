// Tries a convergent command under a query's time limit, up to its first change.
//
// `states.ts` calls it while another copy is silent, because the same command may hang there. The limit may end a rule
// anywhere, and nothing can undo half a change. So only the trial has the limit, and it changes nothing.
import { type QueryCaller, runQueryRule } from '../../base/query-runner.ts';
import { withoutOutput } from '../../base/rule-output.ts';
import { withoutChanges } from '../../protocols/crdt/transaction.ts';

/** Throws if `apply` hangs. It may run several times. */
export function tryCommand(caller: QueryCaller, apply: () => unknown): void {
  const attempt = (): unknown => {
    try {
      return apply();
    } catch (cause) {
      // The first change ends the trial. Any other exception comes again in the real run, which reports it.
      return cause;
    }
  };
  withoutOutput(() => withoutChanges(() => void runQueryRule(caller, attempt)));
}
