// Functions outside of the world, as sagas ask them: a payment, a webhook.
//
// `saga-outbox.ts` calls it. A function that never ends is given up, one that throws has not said what happened, and
// what does not fit its description is as good as a throw.
import type { Decision } from '../../base/errors.ts';
import { shortened } from '../../base/shortened.ts';
import { withinBudget } from '../../base/step-budget.ts';
import type { Clock } from '../../runtime/ports.ts';
import { REASON_MAX, STEP_BYTES_MAX, type StepAnswer, type StepToDo } from '../../wire/calls/saga-calls.ts';
import { decodeWith, encodeExactly, nothing, type Schema } from '../../wire/schema.ts';
import type { SagaFeature } from '../../world/sagas/feature.ts';

const ANSWER_MS_MAX = 30_000;
const NONE: Uint8Array = new Uint8Array(0);

/** What came of a step, as the log of its saga keeps it: short, whoever answered. */
export type Answer = Omit<StepAnswer, 'ticket'>;

/** Asks a function outside of the world, and calls `answer` exactly once. */
export type AskOutside = (feature: SagaFeature, step: StepToDo, answer: (answer: Answer) => void) => void;

/** What is asked and answered, as its description says. */
export interface OutsideShape {
  readonly args: Schema<unknown>;
  readonly value: Schema<unknown>;
}

export function openOutside(clock: Clock): AskOutside {
  return (feature, step, answer) => {
    let isOver = false;
    const end = (said: Answer): void => {
      if (isOver) return;
      isOver = true;
      cancel();
      answer(said);
    };
    const cancel = clock.wakeAt(clock.monotonicMs() + ANSWER_MS_MAX, () =>
      end(failed(`no answer in ${ANSWER_MS_MAX} ms`)),
    );
    ask(feature, step).then(end, (cause: unknown) => end(failed(String(cause))));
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

/** Where the value has no room the step was done, and its saga can't go on with it. */
export function done(value: Uint8Array, bytesMax: number = STEP_BYTES_MAX): Answer {
  if (value.length > bytesMax) return failed(`an answer of ${value.length} bytes`);
  return { outcome: 'done', value, reason: '' };
}

/** Nothing has happened. */
export function refused(reason: string): Answer {
  return { outcome: 'refused', value: NONE, reason: shortened(reason, REASON_MAX) };
}

/** It may have happened. */
export function failed(reason: string): Answer {
  return { outcome: 'failed', value: NONE, reason: shortened(reason, REASON_MAX) };
}
