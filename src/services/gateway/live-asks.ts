// Asks a log for the result of a watched query, or for its changes.
//
// `live-queries.ts` calls it.
import type { Outcome } from '../../base/errors.ts';
import { DETAIL_MAX, type GroupRefusal, REASON_MAX, serviceQuery } from '../../wire/calls/command.ts';
import { ANY_READ, type News, news, type NewsQuestion, run, type RunResult } from '../../wire/clients/live-news.ts';
import { ELSEWHERE } from '../../wire/economy/journeys.ts';
import { type CallAsk, type GroupCalls, isOfStore } from '../calls/group-calls.ts';
import { isRedirect } from '../calls/zone-calls.ts';
import { TOO_LONG } from './long-answers.ts';
import type { AskedRequest } from './live-requests.ts';
import { type LiveSource } from './live-source.ts';
import type { Watch } from './live-query.ts';
import { GATHERED } from '../../wire/economy/query-ways.ts';

type Calls = Pick<GroupCalls, 'ask'>;
type Settle<Value> = CallAsk<Value>['settle'];

const UNTRACKED = { reads: [ANY_READ], maxAgeMs: 0 } as const;

export function askNews(calls: Calls, source: LiveSource, question: NewsQuestion, settle: Settle<News>): void {
  const body = serviceQuery({ name: source.news.name, shape: news }, question);
  // Where any member answers, another one would have no record of the changes.
  calls.ask({ ...placeOf(source), call: source.news, value: news.value, body, prefer: source.teller, settle });
}

export function askResult(
  calls: Calls,
  asked: AskedRequest,
  { watcher: { player }, place }: Watch,
  settle: Settle<RunResult>,
): void {
  const { call, args, source } = asked;
  // The player may use a former name of the feature.
  const request = { player, call: call.name.slice(call.name.indexOf('.') + 1), args };
  const bound = place?.mustGather === true ? GATHERED : undefined;
  calls.ask({
    bound,
    ...placeOf(source),
    call: source.run,
    runs: call.name,
    value: run.value,
    body: serviceQuery({ name: source.run.name, shape: run }, request),
    settle,
  });
}

/** Returns `undefined` if the query must be asked again. A query that threw may have thrown for this player alone. */
export function shownOf(outcome: Outcome<RunResult>): RunResult | undefined {
  if (outcome.kind === 'done') return withShortRefusal(outcome.value);
  if (outcome.kind !== 'rejected') return undefined;
  const { reason } = outcome;
  if (reason === ELSEWHERE || reason === ('unknown-call' satisfies GroupRefusal) || isRedirect(outcome))
    return undefined;
  const refused = { reason, detail: reason === TOO_LONG.reason ? (outcome.detail ?? null) : null };
  return { ...UNTRACKED, isOwn: true, isTimed: false, refused, isList: false, rows: [] };
}

/** A refusal has the same limits as when a player asks the query. */
function withShortRefusal(result: RunResult): RunResult {
  if (result.refused === null) return result;
  const { reason, detail } = result.refused;
  if (new TextEncoder().encode(reason).length > REASON_MAX)
    return { ...result, refused: { reason: 'faulty-call' satisfies GroupRefusal, detail: null } };
  return { ...result, refused: { reason, detail: detail && detail.slice(0, DETAIL_MAX).toWellFormed() } };
}

function placeOf({ log, run: call }: LiveSource): Pick<CallAsk<unknown>, 'log' | 'bound'> {
  if (isOfStore(call)) return { bound: { kind: 'copies', level: 'one' } };
  if (log === undefined) return {};
  return call.group === undefined ? { log, bound: { kind: 'primary' } } : { log };
}
