// Lets a process decide how the rules of queries run.
//
// Logs and the CRDT store call `runQueryRule`. A real node puts a time limit there (`adapters/node/processes/query-limit.ts`).
// That limit may end a rule anywhere, so code that queries call must publish a cache only once it's whole.

export interface QueryCaller {
  readonly call: string;
  readonly player: number;
}

export interface QueryRunner {
  isLimited(query: QueryCaller): boolean;
  /** It may run `read` more than once, or throw in its place. */
  run<Result>(query: QueryCaller, read: () => Result): Result;
}

/** Gives a player's query a time limit. Call the result once, when the query has its answer. */
export type LimitQuery = (query: QueryCaller) => () => void;

let runner: QueryRunner | undefined;

/** With `undefined`, rules run directly again. */
export function useQueryRunner(next: QueryRunner | undefined): void {
  runner = next;
}

/** Returns whether `runQueryRule` would give this call a time limit. */
export function hasTimeLimit(query: QueryCaller): boolean {
  return runner?.isLimited(query) === true;
}

export function runQueryRule<Result>(query: QueryCaller, read: () => Result): Result {
  return runner === undefined ? read() : runner.run(query, read);
}
