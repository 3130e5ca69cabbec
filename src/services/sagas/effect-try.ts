// Runs one try of a studio's effect, and turns whatever its function does into one answer.
//
// `outside.ts` calls it on the leader of the effects' log. Gateways run the studio's mailer with it.
// Invariant: a failure's reason has only our own words, because logs keep it and `/v1/audit` shows it to everybody.
// The node's own log gets the error's place and codes. Its message could hold a secret in any encoding.
import { withinBudget } from '../../base/step-budget.ts';
import { whereOf } from '../../base/where-of.ts';
import type { EffectHost, Logger } from '../../runtime/ports.ts';
import type { StepToDo } from '../../wire/calls/saga-calls.ts';
import {
  EFFECTS_OFF,
  fromJsonBytes,
  type KnownEffect,
  NO_SUCH_EFFECT,
  RESULT_BYTES_MAX,
  type RetryAfter,
  toJsonBytes,
} from '../../world/sagas/effects.ts';
import { type Answer, answerWithin, done, failed, refused, type StepClock } from './step-answer.ts';

/** A shorter value may stand in a result by chance. */
const SECRET_LENGTH_MIN = 16;
/** Matches an HTTP status, or a code such as `ECONNREFUSED` or `CERT_HAS_EXPIRED`. */
const CODE = /^(?:\d{3}|[A-Z_]{4,40})$/;
const ASKS_FOR_PAUSE = 'the service asks for a pause';
/** A start waits this long for a leader that has its secrets. */
const NO_SECRET_MS = 5_000;

export interface TryPorts {
  readonly clock: StepClock;
  readonly effects?: EffectHost | undefined;
  readonly logger?: Logger | undefined;
}

export type TriedEffect = Omit<KnownEffect, 'tries' | 'withinMs' | 'atOnce' | 'result'>;

/** Calls `answer` exactly once. `effect` is `undefined` if a publish has removed it. */
export function tryEffect(
  effect: TriedEffect | undefined,
  { call, key, args }: Pick<StepToDo, 'call' | 'key' | 'args'>,
  { clock, effects: host, logger }: TryPorts,
  answer: (said: Answer) => void,
): void {
  if (host === undefined) return answer(refused(EFFECTS_OFF));
  if (effect === undefined) return answer(failed(NO_SUCH_EFFECT));
  const secrets = Object.fromEntries(effect.secrets.map((name) => [name, host.secret(name) ?? '']));
  const pretended = isPretended(effect, host) ? pretendedAnswer(effect, args, host.pretends?.checkout) : undefined;
  if (pretended !== undefined) return answer(pretended);
  const controller = new AbortController();
  let [fault, message] = ['its input no longer fits `takes`', ''];
  const end = answerWithin(clock, effect.tryMs, (said) => {
    if (said.outcome === 'failed' && said.reason !== ASKS_FOR_PAUSE)
      logger?.log('warn', 'effect-failed', { at: call, key, stack: said.reason + message });
    // This also frees the connections of responses that the function didn't read.
    host.contain(() => controller.abort());
    answer(said);
  });
  const missing = effect.secrets.find((name) => secrets[name] === '');
  if (missing !== undefined) return end(paused(`the leader's environment lacks ${missing}`, NO_SECRET_MS));
  const run = async (): Promise<Answer> => {
    try {
      const input = effect.readInput(fromJsonBytes(args));
      fault = 'its function threw';
      const means = { key, secrets, retryAfter, signal: controller.signal, isRealWorld: host.pretends === undefined };
      const said: unknown = await withinBudget(call, () => effect.run(input, means));
      fault = "its result doesn't fit `returns`";
      return answerFor(said, effect, Object.values(secrets));
    } catch (cause) {
      message = `: ${describe(cause, host)}`;
      return failed(fault);
    }
  };
  void host.contain(run).then(end);
}

/** Under `dev`, an effect that can pretend does so while none of its secrets is set. */
export function isPretended({ pretend, secrets }: TriedEffect, host: NonNullable<TryPorts['effects']>): boolean {
  return (
    host.pretends !== undefined && pretend !== undefined && secrets.every((name) => (host.secret(name) ?? '') === '')
  );
}

/** Returns `undefined` for an effect that can't pretend. Only stock features have effects that can. */
export function pretendedAnswer(effect: TriedEffect, args: Uint8Array, checkout?: string): Answer | undefined {
  return effect.pretend && answerFor(effect.pretend(effect.readInput(fromJsonBytes(args)), checkout), effect, []);
}

/** Such an answer uses up none of the effect's `tries`. */
function paused(reason: string, ms: number): Answer {
  return { ...failed(reason), value: toJsonBytes(ms) };
}

/** The number often comes from a service, so `answerFor` checks it. */
function retryAfter(ms: number): RetryAfter {
  return { '~retryAfterMs': Math.ceil(ms) };
}

function answerFor(said: unknown, effect: TriedEffect, secrets: readonly string[]): Answer {
  const { kind, reason, '~retryAfterMs': pauseMs } = Object(said) as Readonly<Record<string, unknown>>;
  if (pauseMs !== undefined) {
    if (!Number.isSafeInteger(pauseMs)) return failed('it passed no number to retryAfter');
    return paused(ASKS_FOR_PAUSE, pauseMs as number);
  }
  if (kind === 'rejected' && typeof reason === 'string')
    return effect.refuses.includes(reason) ? refused(reason) : failed('it gave a reason that `refuses` lacks');
  const result = effect.readResult(said);
  const json = JSON.stringify(result);
  if (secrets.some((each) => each.length >= SECRET_LENGTH_MIN && json.includes(JSON.stringify(each).slice(1, -1))))
    return failed('its result contains a secret');
  return done(toJsonBytes(result), RESULT_BYTES_MAX);
}

function describe(error: unknown, { logsMessages }: EffectHost): string {
  try {
    const { cause, stack } = Object(error) as Partial<Error>;
    const codes = [error, cause].flatMap((each) => {
      const { code, status } = Object(each) as Readonly<Record<string, unknown>>;
      return [code, status].map(String).filter((word) => CODE.test(word));
    });
    return [...codes, logsMessages ? String(stack ?? error) : whereOf(error)].join(' ');
  } catch {
    return "something that can't be read";
  }
}
