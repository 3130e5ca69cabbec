// Takes a regional call to the log that can run it, among a region's own log and its zones.
//
// `region-calls.ts` and `outside-calls.ts` ask through it. A player's remembered answers travel with their rows, so any
// log of the region may get any attempt. Callers never see the two refusals by which logs redirect a call.
// Invariant: a command ends as `unavailable` only if no attempt at any log can have run.
import type { Outcome } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';
import { UNDER_WAY } from '../../wire/calls/under-way.ts';
import { ELSEWHERE } from '../../wire/zones/zones.ts';
import type { CallAsk, GroupCalls } from './group-calls.ts';
import { ASK_DEADLINE_MS } from './route.ts';

/** Rows usually arrive within three commits. */
const PAUSE_MS_MIN = 4;
const PAUSE_MS_MAX = 50;
/** Two logs may point at each other while rows are between them, so later hops wait too. */
const QUICK_HOPS_MAX = 3;
/** Clients expect an answer within about 3 s, and the last attempt needs its time too. */
const FOLLOW_MS_MAX: number = ASK_DEADLINE_MS / 3;
const RETRY_AFTER_MS = 20;

export interface Gathering {
  /** A query can't fetch rows, so its refusal names the players whose rows its next log must be told to fetch. */
  gather(log: number, refusal: Redirect): void;
}

export interface ZoneCallsOptions {
  readonly calls: Pick<GroupCalls, 'ask'>;
  readonly clock: Pick<Clock, 'monotonicMs' | 'wakeAt'>;
  readonly zones?: Gathering | undefined;
}

export interface ZoneAsk<Value> extends Omit<CallAsk<Value>, 'settle' | 'doubted'> {
  /** The first log to ask. */
  readonly log: number;
  /** Staff's commands have no player whose answers could travel. So they stay at their log, and get its `ELSEWHERE`. */
  readonly staysAtLog?: boolean;
  /** `log` is the one that has answered. */
  settle(outcome: Outcome<Value>, epoch: number | undefined, log: number): void;
}

export type Redirect = Extract<Outcome<never>, { kind: 'rejected' }> & {
  readonly reason: typeof ELSEWHERE | typeof UNDER_WAY;
};

interface Way {
  readonly sinceMs: number;
  hops: number;
  mayHaveRun: boolean;
}

export function askZones<Value>(o: ZoneCallsOptions, ask: ZoneAsk<Value>): void {
  let way: Way | undefined;
  const begin = (): Way => (way ??= { sinceMs: o.clock.monotonicMs(), hops: 0, mayHaveRun: false });
  const doubted = (): void => void (begin().mayHaveRun = ask.call.mode === 'command');
  /** Returns `undefined` if no time is left for another try. */
  const pauseBefore = ({ retryAfterMs = 0 }: { readonly retryAfterMs?: number }): number | undefined => {
    const pauseMs = Math.max(retryAfterMs, RETRY_AFTER_MS);
    return o.clock.monotonicMs() + pauseMs - begin().sinceMs > FOLLOW_MS_MAX ? undefined : pauseMs;
  };
  const attempt = (asked: ZoneAsk<Value>): void => {
    const settle = (outcome: Outcome<Value>, epoch?: number): void => {
      // A new attempt would begin at the first log, and could fetch the player's rows back from this one.
      const pauseMs = outcome.kind === 'unavailable' && asked.log !== ask.log ? pauseBefore(outcome) : undefined;
      if (pauseMs !== undefined) return void o.clock.wakeAt(o.clock.monotonicMs() + pauseMs, () => attempt(asked));
      if (!isRedirect(outcome) || (outcome.reason === ELSEWHERE && ask.staysAtLog === true)) {
        const isDoubtful = outcome.kind === 'unavailable' && way?.mayHaveRun === true;
        return ask.settle(isDoubtful ? { kind: 'uncertain' } : outcome, epoch, asked.log);
      }
      const { sinceMs, hops } = begin();
      const nowMs = o.clock.monotonicMs();
      if (nowMs - sinceMs > FOLLOW_MS_MAX) return settle({ kind: 'unavailable', retryAfterMs: RETRY_AFTER_MS });
      begin().hops += 1;
      o.zones?.gather(asked.log, outcome);
      const next = redirected(ask, nextLogOf(outcome, asked.log));
      if (outcome.reason === ELSEWHERE && hops < QUICK_HOPS_MAX) return attempt(next);
      o.clock.wakeAt(nowMs + Math.min(PAUSE_MS_MIN * (hops + 1), PAUSE_MS_MAX), () => attempt(next));
    };
    o.calls.ask({ ...asked, doubted, settle });
  };
  attempt(ask);
}

export function isRedirect(outcome: Outcome<unknown>): outcome is Redirect {
  return outcome.kind === 'rejected' && (outcome.reason === ELSEWHERE || outcome.reason === UNDER_WAY);
}

/** Returns the log to ask after `log` has given this refusal. */
export function nextLogOf({ reason, detail = '' }: Redirect, log: number): number {
  return reason === ELSEWHERE ? Number.parseInt(detail, 10) : log;
}

/** A position in one log means nothing in another, so the primary answers, and a majority stores. */
function redirected<Value>(ask: ZoneAsk<Value>, log: number): ZoneAsk<Value> {
  const isCommand = ask.call.mode === 'command';
  const level = ask.level === 'one' ? 'quorum' : ask.level;
  return { ...ask, log, level, prefer: undefined, bound: isCommand ? undefined : { kind: 'primary' } };
}
