// Reports the exceptions of features: in the log with the stack, and as a trouble, which `status` shows.
//
// The roles of nodes hand it to the state machines of their logs. Players can make a call throw as often as they
// ask it, so each is logged once in a while; how often it threw stands in the trouble.
import { ForeignDataError } from '../base/errors.ts';
import { ERASURES_OF, FIND_PERSONAL } from '../wire/personal.ts';
import type { Fault } from '../world/entry-work.ts';
import type { NodeSetting } from './node-role.ts';

const LOG_EVERY_MS = 10_000;
/** Of what was thrown: a status stays readable, whatever a studio puts into an error. */
const CAUSE_MAX = 500;
const OF_STUDIO = 'your feature code failed in';

export function failedFeatures({ ports, troubles, threw }: NodeSetting): (fault: Fault) => void {
  const { clock, logger } = ports;
  /** As many as there are calls in the logs of this node. */
  const silentUntilMs = new Map<string, number>();
  return (fault) => {
    const { log, at, cause, isStock } = fault;
    // No code has failed here: the code of a removed feature is missing.
    if (at === FIND_PERSONAL && cause instanceof ForeignDataError)
      return troubles.report(ERASURES_OF + log, cause.message);
    threw?.(fault);
    const about = `${at} in ${log}`;
    const what = textOf(cause);
    troubles.report(about, isStock === true ? stockTrouble(at, what) : studioTrouble(at, what));
    const nowMs = clock.monotonicMs();
    if (nowMs < (silentUntilMs.get(about) ?? 0)) return;
    silentUntilMs.set(about, nowMs + LOG_EVERY_MS);
    const stack = cause instanceof Error ? (cause.stack ?? what) : what;
    if (isStock === true) logger.log('error', 'stock-feature-threw', { log, at, stack });
    else logger.log('error', 'feature-threw', { log, at, stack });
  };
}

/** Ends the troubles of a studio's former code in a log. Code that still throws reports them again. */
export function forgetFailures(troubles: NodeSetting['troubles'], log: string): void {
  troubles.endAll((about, text) => about.endsWith(` in ${log}`) && text.startsWith(OF_STUDIO));
}

function studioTrouble(at: string, what: string): string {
  return `${OF_STUDIO} ${at}: ${what}. The call was rolled back. Fix the code and publish it. The stack trace is in log.jsonl, event feature-threw`;
}

function stockTrouble(at: string, what: string): string {
  return `BlueMarble's own code failed in ${at}: ${what}. The call was rolled back, and other calls go on. Report this bug with the stack trace from log.jsonl, event stock-feature-threw`;
}

/** Anything can be thrown, also what has no text. */
function textOf(cause: unknown): string {
  try {
    const text = String(cause);
    return text.length > CAUSE_MAX ? `${text.slice(0, CAUSE_MAX)}...` : text;
  } catch {
    return 'something without a text';
  }
}
