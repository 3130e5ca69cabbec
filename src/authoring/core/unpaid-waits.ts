// Lets the kinds of rules wait for changes that a refusal may still take back.
//
// `pending/pending-work.ts` gives a feature's state these methods. Timers, visits and `.changed` call them.
import { type Decision, rejected } from '../../base/errors.ts';
import { PENDING_ROWS, UNDER_WAY } from '../../wire/calls/under-way.ts';
import type { DueRow } from './due-rows.ts';
import type { Entry, RuleOptions } from './entry.ts';
import type { Row } from './rows.ts';

/** The decision of a rule that has changed nothing, because it must wait for the outcome of another. */
export const WAITS_FOR_ROWS: Decision<never> = rejected(UNDER_WAY, PENDING_ROWS);

/** A rule that has met an unpaid change runs again after this time. */
export const UNPAID_MS = 50;

type Work = (context: object) => unknown;

export interface DueCall {
  readonly due: DueRow;
  readonly isTimer: boolean;
  readonly run: (context: object, row: Row) => unknown;
}

/** These replace `runRule` in a feature whose rules can meet an unpaid change. */
export interface WithPendingWork {
  /** Returns `WAITS_FOR_ROWS` if the rule must run again. */
  readonly runDue?: (entry: Entry, options: RuleOptions, due: DueCall) => Decision<unknown>;
  /** Runs any other rule. If it `mayWait`, the result can be `WAITS_FOR_ROWS`. */
  readonly runOther?: (entry: Entry, options: RuleOptions, work: Work, mayWait?: boolean) => Decision<unknown>;
}
