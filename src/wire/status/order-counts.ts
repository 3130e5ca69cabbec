// Describes the orders of regional rules that were refused.

/** Counts the runs of one rule whose orders were refused for one reason. */
export interface RefusedOrders {
  /** The rule's name, such as `forge.smelt`. */
  readonly rule: string;
  /** The refusal, such as `bag-full`. */
  readonly reason: string;
  /** The number of refusals. */
  readonly times: number;
  /** The number of those that reached neither a caller nor a rule of `.reported()`. */
  readonly unhandled: number;
}

/** Counts the refusals of one log. */
export interface RefusedInLog extends RefusedOrders {
  /** The number of the log that refused. */
  readonly log: number;
}
