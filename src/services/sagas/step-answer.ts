// Makes the answers that a log records for its steps, and ends an outside step that takes too long.
//
// Sagas and effects share it.
import { shortened } from '../../base/shortened.ts';
import type { Clock } from '../../runtime/ports.ts';
import { REASON_MAX, STEP_BYTES_MAX, type StepAnswer } from '../../wire/calls/saga-calls.ts';

const NONE: Uint8Array = new Uint8Array(0);

/** What came of a step, as the log of its saga keeps it: short, whoever answered. */
export type Answer = Omit<StepAnswer, 'ticket'>;

export type StepClock = Pick<Clock, 'wakeAt' | 'monotonicMs'>;

/** Returns a function that passes on only its first answer. After `limitMs` without one, the step fails. */
export function answerWithin(clock: StepClock, limitMs: number, answer: (said: Answer) => void): typeof answer {
  let isOver = false;
  const end = (said: Answer): void => {
    if (isOver) return;
    isOver = true;
    cancel();
    answer(said);
  };
  const cancel = clock.wakeAt(clock.monotonicMs() + limitMs, () => end(failed(`no answer in ${limitMs} ms`)));
  return end;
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
