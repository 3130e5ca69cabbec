// Finds the logs that lack the latest sanctions, such as those of a realm that is cut off.
//
// A gateway answers `UNREACHED_LOGS` with it. Staff commands ask after each sanction, so they claim only what holds.
import { done, type Outcome } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';
import { type ServiceCall, serviceRequest } from '../../wire/calls/command.ts';
import { decidedSanctions, SANCTIONS_AT_ONCE, sanctionsKnown } from '../../wire/staff/sanction-calls.ts';
import type { GroupCalls } from '../calls/group-calls.ts';

/** Elections are over by then. */
const REACHED_MS_MAX = 3_000;
const AGAIN_MS = 50;

export interface ReachOptions {
  readonly calls: Pick<GroupCalls, 'find' | 'hasStock' | 'ask'>;
  readonly clock: Clock;
}

export interface NamedLog {
  readonly number: number;
  readonly name: string;
}

/** Waits a little for each log to get all sanctions that are decided by now. Returns the names of those that don't. */
export async function unreachedLogs(logs: readonly NamedLog[], o: ReachOptions): Promise<Outcome<readonly string[]>> {
  const home = o.calls.find(decidedSanctions.name)?.group;
  if (home === undefined || !o.calls.hasStock(sanctionsKnown.name)) return done([]);
  const latest = await latestChange(home, o);
  if (latest.kind !== 'done') return latest;
  const hasLatest = async (log: number): Promise<boolean> => {
    const known = await askLog(sanctionsKnown, { log, args: {} }, o);
    return known.kind === 'done' && known.value.upTo >= latest.value;
  };
  return done(await logsWithout(logs, hasLatest, o));
}

/** Repeats `confirms` for each log until it's true, or the time is up. Returns the names of the remaining logs. */
export async function logsWithout(
  logs: readonly NamedLog[],
  confirms: (log: number) => Promise<boolean>,
  { clock }: ReachOptions,
): Promise<readonly string[]> {
  const endMs = clock.monotonicMs() + REACHED_MS_MAX;
  const isReached = async ({ number }: NamedLog): Promise<boolean> => {
    while (!(await confirms(number))) {
      if (clock.monotonicMs() >= endMs) return false;
      await new Promise<void>((resolve) => void clock.wakeAt(clock.monotonicMs() + AGAIN_MS, resolve));
    }
    return true;
  };
  const reached = await Promise.all(logs.map(isReached));
  return logs.filter((_, place) => reached[place] !== true).map(({ name }) => name);
}

/** The deciding log has a copy of the list too, which lacks only the last few changes. */
async function latestChange(home: number, o: ReachOptions): Promise<Outcome<number>> {
  const known = await askLog(sanctionsKnown, { log: home, args: {} }, o);
  if (known.kind !== 'done') return known;
  for (let after = known.value.upTo; ;) {
    const page = await askLog(decidedSanctions, { log: home, args: { after } }, o);
    if (page.kind !== 'done') return page;
    after = page.value.list.at(-1)?.change ?? after;
    if (page.value.list.length < SANCTIONS_AT_ONCE) return done(after);
  }
}

/** Asks one log's leader, as the world's own services do. A query of a built-in feature needs its `mode`. */
export function askLog<Args, Value>(
  asked: ServiceCall<Args, Value>,
  { log, args, mode }: { readonly log: number; readonly args: Args; readonly mode?: 'query' },
  { calls }: ReachOptions,
): Promise<Outcome<Value>> {
  // Gateways don't list the calls of built-in features. Any query of a log's own takes the same way.
  const call = calls.find(mode === undefined ? asked.name : sanctionsKnown.name);
  if (call === undefined) return Promise.resolve({ kind: 'unavailable', retryAfterMs: AGAIN_MS });
  const [value, body] = [asked.shape.value, serviceRequest(call.mode, asked, args)];
  const bound = call.mode === 'query' ? ({ kind: 'primary' } as const) : undefined;
  return new Promise((settle) => calls.ask({ call, value, body, log, bound, settle }));
}
