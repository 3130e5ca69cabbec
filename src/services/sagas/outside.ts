// Functions outside of the world, as sagas ask them: a payment, a webhook.
//
// `saga-outbox.ts` calls it. A function that never ends is given up, one that throws has not said what happened, and
// what does not fit its description is as good as a throw.
import type { Decision } from '../../base/errors.ts';
import { earlyMs, type Pace, paidAfter } from '../../base/pace.ts';
import { withinBudget } from '../../base/step-budget.ts';
import type { Clock, Logger } from '../../runtime/ports.ts';
import type { StepToDo } from '../../wire/calls/saga-calls.ts';
import { decodeWith, encodeExactly, nothing, type Schema } from '../../wire/schema.ts';
import type { SagaFeature } from '../../world/sagas/feature.ts';
import { hasEffects } from '../../world/sagas/effects.ts';
import { tryEffect, type TryPorts } from './effect-try.ts';
import { type Answer, answerWithin, done, failed, refused } from './step-answer.ts';

const ANSWER_MS_MAX = 30_000;
/** A service that is down fails thousands of tries a minute. They must not push all other events out of the log. */
const FAILURE_PACE: Pace = { everyMs: 10_000, burst: 20 };

/** Asks a function outside of the world, and calls `answer` exactly once. */
export type AskOutside = (feature: SagaFeature, step: StepToDo, answer: (answer: Answer) => void) => void;

/** What is asked and answered, as its description says. */
export interface OutsideShape {
  readonly args: Schema<unknown>;
  readonly value: Schema<unknown>;
}

export function openOutside(clock: Clock, { effects, logger }: Omit<TryPorts, 'clock'> = {}): AskOutside {
  const ports = { effects, clock, logger: logger && paced(logger, clock) };
  return (feature, step, answer) => {
    if (hasEffects(feature)) return tryEffect(feature.effects.get(step.call), step, ports, answer);
    const end = answerWithin(clock, ANSWER_MS_MAX, answer);
    ask(feature, step).then(end, (cause: unknown) => end(failed(String(cause))));
  };
}

/** Each effect has its own pace. */
function paced(logger: Logger, clock: Clock): Logger {
  const paidAtMs = new Map<unknown, number>();
  return {
    log(level, event, facts) {
      const [paid = 0, nowMs] = [paidAtMs.get(facts?.['at']), clock.monotonicMs()];
      if (earlyMs(FAILURE_PACE, paid, nowMs) > 0) return;
      paidAtMs.set(facts?.['at'], paidAfter(FAILURE_PACE, paid, nowMs));
      logger.log(level, event, facts);
    },
  };
}

/** Of a function that a step asks, or that takes one back; `undefined` where no step does. */
export function shapeOf({ sagas }: SagaFeature, call: string): OutsideShape | undefined {
  const steps = sagas.flatMap((saga) => saga.steps);
  const step = steps.find(({ call: { name, isOutside } }) => isOutside === true && name === call);
  if (step !== undefined) return step.call;
  // What takes a step back has its arguments, and nothing to say.
  const undone = steps.find(({ undo }) => undo?.isOutside === true && undo.name === call);
  return undone && { args: undone.call.args, value: nothing };
}

async function ask(feature: SagaFeature, { call, args, key }: StepToDo): Promise<Answer> {
  const outside = Object.hasOwn(feature.outside, call) ? feature.outside[call] : undefined;
  const shape = shapeOf(feature, call);
  if (outside === undefined || shape === undefined) return failed(`there is no function "${call}"`);
  const said: Decision<unknown> = await withinBudget(call, outside, {
    key,
    args: decodeWith(shape.args, args) as never,
  });
  if (said.kind === 'rejected') return refused(said.reason);
  return said.kind === 'done'
    ? done(encodeExactly(shape.value, said.value))
    : failed(`"${call}" gave neither done(...) nor rejected(...)`);
}
