// Ends a studio's query that would hang this node while its log can't spare the node.
//
// A gateway marks such a query (`services/calls/route.ts`), or the CRDT store does. Each limited run starts a thread, so a
// mark covers one player until the answer. Once a query has hung, it's limited for all, because a stored row may be the cause.
// A convergent command counts as a query up to its first change (`world/convergent/command-trial.ts`).
import { type LimitQuery, type QueryCaller, type QueryRunner, useQueryRunner } from '../../../base/query-runner.ts';
import { undoOutput } from '../../../base/rule-output.ts';
import type { Clock } from '../../../runtime/ports.ts';
import { endsWithin, progressAtLimit } from './time-limit.ts';

/** This is the longest election timeout. A slower query would cost a leader its place anyway. */
const QUERY_MS_MAX = 300;
/** A query that came no farther after this time is stuck. */
const PROBE_MS = 50;
/** A query that makes progress gets this long. The supervisor would skip it a moment later anyway. */
const SLOW_MS_MAX = 4_000;
/** A query that hung is refused for this long. The supervisor's skip comes within this time. */
export const LIMITED_MS = 10_000;
/** A query that hangs for this many players is refused for all, because each try pauses the node. */
const HUNG_PLAYERS_MAX = 2;
/** A run that a stalled machine has held up gets this many tries. */
const TRIES_MAX = 3;
/** No world has this many queries. Beyond it, the oldest mark ends. */
const CALLS_MAX = 10_000;

interface LimitedCall {
  /** By player: how many marked queries await their answers. The node's limits on open asks bound it. */
  readonly marks: Map<number, number>;
  /** By player: until when the query is refused. */
  readonly hung: Map<number, number>;
  /** Until then the query counts as slow, and skips the short runs. */
  slowUntilMs: number;
}

/** Call it once in a process. Returns the function that marks a query. */
export function startQueryLimit(clock: Pick<Clock, 'monotonicMs'>): LimitQuery {
  const limit = new QueryLimit(clock);
  useQueryRunner(limit);
  return (query) => limit.mark(query);
}

class QueryLimit implements QueryRunner {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** The oldest mark comes first. */
  readonly #calls = new Map<string, LimitedCall>();

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  mark({ call, player }: QueryCaller): () => void {
    const limited: LimitedCall = this.#calls.get(call) ?? { marks: new Map(), hung: new Map(), slowUntilMs: -Infinity };
    const { marks } = limited;
    marks.set(player, (marks.get(player) ?? 0) + 1);
    this.#calls.delete(call);
    this.#calls.set(call, limited);
    const [oldest = call] = this.#calls.keys();
    if (this.#calls.size > CALLS_MAX) this.#calls.delete(oldest);
    return () => {
      const left = (marks.get(player) ?? 0) - 1;
      if (left > 0) marks.set(player, left);
      else marks.delete(player);
    };
  }

  isLimited({ call, player }: QueryCaller): boolean {
    const limited = this.#calls.get(call);
    return limited !== undefined && (limited.hung.size > 0 || limited.marks.has(player));
  }

  run<Result>({ call, player }: QueryCaller, read: () => Result): Result {
    const limited = this.#calls.get(call);
    if (limited === undefined || !this.isLimited({ call, player })) return read();
    const { hung } = limited;
    const nowMs = this.#clock.monotonicMs();
    for (const [each, refusedUntilMs] of hung) if (nowMs >= refusedUntilMs) hung.delete(each);
    if (!hung.has(player) && hung.size < HUNG_PLAYERS_MAX) {
      let finished: { readonly result: Result } | undefined;
      const work = (): void => {
        undoOutput(0);
        finished = { result: read() };
      };
      if (nowMs < limited.slowUntilMs) endsWithin(SLOW_MS_MAX, work);
      else if (needsMoreTime(work) && endsWithin(SLOW_MS_MAX, work)) limited.slowUntilMs = nowMs + LIMITED_MS;
      if (finished !== undefined) return finished.result;
      hung.set(player, nowMs + LIMITED_MS);
    }
    throw new Error(
      `${call} didn't finish in time, so this node refuses it for a few seconds. ` +
        'Look for a slow built-in function, and publish a fix',
    );
  }
}

/** Returns how far the work came, or `undefined` if it finished. */
function runFor(limitMs: number, work: () => void): number | undefined {
  let farthest = 0;
  const before = process.cpuUsage();
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    // The machine has kept the last try from running, so this one gets twice the time.
    const progress = progressAtLimit(limitMs * 2 ** tries, work);
    if (progress === undefined) return undefined;
    farthest = Math.max(farthest, progress);
    const { user, system } = process.cpuUsage(before);
    const hasWorked = (user + system) / 1_000 > limitMs / 2;
    if (hasWorked) break;
  }
  return farthest;
}

/** Node.js can't extend a timeout, so a shorter run tells stuck work from slow work: it ends at the same step. */
function needsMoreTime(work: () => void): boolean {
  const progress = runFor(QUERY_MS_MAX, work);
  if (progress === undefined) return false;
  const earlier = runFor(PROBE_MS, work);
  return earlier !== undefined && earlier !== progress;
}
