// What a studio's features throw, as a node reports it: in its log with the stack, and as a trouble, which `status` shows.
//
// The roles of nodes hand it to the state machines of their logs. Players can make a call throw as often as they
// ask it, so each is logged once in a while; how often it threw stands in the trouble.
import type { Fault } from '../world/entry-work.ts';
import type { NodeSetting } from './node-role.ts';

const LOG_EVERY_MS = 10_000;
/** Of what was thrown: a status stays readable, whatever a studio puts into an error. */
const CAUSE_MAX = 500;

export function failedFeatures({ doors, troubles }: NodeSetting): (fault: Fault) => void {
  const { clock, logger } = doors;
  /** As many as there are calls in the logs of this node. */
  const silentUntilMs = new Map<string, number>();
  return ({ log, at, cause }) => {
    const about = `${at} in ${log}`;
    const what = textOf(cause);
    troubles.report(
      about,
      `your feature code failed in ${at}: ${what}. The call was rolled back. Fix the code and publish it. The stack trace is in log.jsonl, event feature-threw`,
    );
    const nowMs = clock.monotonicMs();
    if (nowMs < (silentUntilMs.get(about) ?? 0)) return;
    silentUntilMs.set(about, nowMs + LOG_EVERY_MS);
    const stack = cause instanceof Error ? (cause.stack ?? what) : what;
    logger.log('error', 'feature-threw', { log, at, stack });
  };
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
