// Passes the news of a slow rule to the log that runs it.
//
// A node's meter and its watchdog measure rules, but know no log. `services/core/call-reports.ts` listens while a call
// runs, which costs a fast call two assignments. No decision reads this.

export interface SlowRun {
  readonly rule: string;
  /** It's 0 if no player has made the call. */
  readonly player: number;
  readonly tookMs: number;
}

export interface SlowRunListener {
  ranSlowly(run: SlowRun): void;
}

let listener: SlowRunListener | undefined;

export function hearSlowRuns(given: SlowRunListener | undefined): void {
  listener = given;
}

/** Nobody hears of a rule that runs outside of a log's calls, such as `.sight`. */
export function noteSlowRun(run: SlowRun): void {
  listener?.ranSlowly(run);
}
