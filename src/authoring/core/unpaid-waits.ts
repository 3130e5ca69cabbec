// Lets the kinds of rules wait for changes that a refusal may still take back.
//
// `pending/pending-work.ts` gives a feature's state these methods. Each kind of rule without a player's call uses them.
import { type Decision, rejected } from '../../base/errors.ts';
import { PENDING_ROWS, UNDER_WAY } from '../../wire/calls/under-way.ts';
import type { DueRow } from './due-rows.ts';
import { type Call, type Entry, type RuleOptions, runRule } from './entry.ts';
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

/** Says how a rule waits. */
export interface Waiting {
  /** No refusal takes this rule back. */
  readonly isFinal?: true;
  /** The rule hears the outcome of this record. It waits neither for that record, nor for others that have an outcome. */
  readonly hears?: string;
  /**
   * A rule that can't give up keeps new orders off its rows until its next try, or they could make it wait for good.
   * `undo` first takes back the caller's whole step.
   */
  readonly goesFirst?: { readonly undo: () => void; readonly againMs: number };
}

/** These replace `runRule` in a feature whose rules can meet an unpaid change. */
export interface WithPendingWork {
  /** Returns `WAITS_FOR_ROWS` if the rule must run again. */
  readonly runDue?: (entry: Entry, options: RuleOptions, due: DueCall) => Decision<unknown>;
  /** Runs any other rule, with the same answer. */
  readonly runOther?: RunOther;
}

type RunOther = (entry: Entry, options: RuleOptions, work: Work, waiting?: Waiting) => Decision<unknown>;

/** Returns `runRule` for this state, but a rule that must run again ends with `WAITS_FOR_ROWS`. */
export function waitingRunOf(state: { readonly call: Call } & WithPendingWork): RunOther {
  return state.runOther ?? runRule.bind(undefined, state);
}
