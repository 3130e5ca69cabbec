// Describes a rule that doesn't return, and the decision to skip it.
//
// A node's watchdog writes a `Hang`. Supervisors store each `Skip` in the world's folder, and send both to each other.
import type { Message } from '../../base/running-rule.ts';
import { boolean, integer, object, type Schema, text } from '../schema.ts';

/** Names one run of a rule. `index` is 0 if the rule runs outside an entry, as a query does. */
export interface RuleRun extends Message {
  /** The log's number, or 0 if it isn't known. */
  readonly log: number;
  readonly index: number;
  /** A region may have different entries at one index. The entry's epoch and time distinguish them. */
  readonly term: number;
  readonly timeMs: number;
  readonly rule: string;
  /** It's 0 if no player has called. */
  readonly player: number;
  /** Which of the entry's events the rule handles, from 1. Outside an entry, it's the event's id. It's 0 for any other rule. */
  readonly event: number;
  /** The digest of the studio's code in the entry's log. A read's skip has the world's, which differs during a publish. */
  readonly code: string;
}

export interface Hang extends RuleRun {
  /** No call, event or row names this run of the rule. So the rule would hang again in the next entry. */
  readonly isRecurring: boolean;
  readonly forMs: number;
  /** The node's process has ended in the rule. */
  readonly hasEnded: boolean;
}

export interface Skip extends RuleRun {
  /** The rule also fails in all later runs, until the world gets other code. */
  readonly isOff: boolean;
  /** Rows move between the logs of one family, so the skip holds in all of them. See `familyOf`. */
  readonly family: number;
}

const count = integer(0, Number.MAX_SAFE_INTEGER);
const entry = { log: count, index: count, term: count, timeMs: count, sender: count, number: count };
const run = { ...entry, rule: text(1, 512), player: count, event: count, code: text(0, 64) };

export const hangSchema: Schema<Hang> = object({ ...run, isRecurring: boolean(), forMs: count, hasEnded: boolean() });
export const skipSchema: Schema<Skip> = object({ ...run, isOff: boolean(), family: count });

/** Whether a call, an event or a row names this run. Otherwise a skip must turn the rule off for everybody. */
export function hasCause({ index, player, event, isRecurring }: Hang): boolean {
  return !isRecurring && index + player + event > 0;
}
