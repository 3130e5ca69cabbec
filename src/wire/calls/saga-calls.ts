// Describes the calls that every feature with sagas offers to its log's leader and to operators.
import { type Shape, shape } from './call-shape.ts';
import { type Infer, integer, list, nothing, nullable, object, octets, oneOf, text } from '../schema.ts';

/** Steps that are told at once. */
export const STEPS_TOLD_MAX = 256;
export const SAGAS_TOLD_MAX = 100;
export const STEP_BYTES_MAX = 4_096;
/** Of a saga, a step, and what it asks. */
export const SAGA_NAME_MAX = 64;
export const REASON_MAX = 256;
const KEY_MAX = 200;
const CODE_MAX = 64;
/** Enough for a purchase; longer ones are several sagas. */
export const STEPS_MAX = 16;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const name = text(1, SAGA_NAME_MAX);
const reason = text(0, REASON_MAX);
const ofSaga = object({ saga: count });

/**
 * - `running`: goes on step by step. `done`: all steps were.
 * - `undoing`: a step refused, failed, or took too long; what was done is taken back, the last first.
 * - `undone`: it is as if nothing had been. `stuck`: an undo fails again and again; it is tried each minute.
 */
export const sagaStates = ['running', 'done', 'undoing', 'undone', 'stuck'] as const;
export type SagaState = (typeof sagaStates)[number];

export const stepStates = ['waiting', 'asked', 'done', 'refused', 'failed', 'undone'] as const;
export type StepState = (typeof stepStates)[number];

/** Something to ask, of a log or of the outside, until there is an answer. */
const stepToDo = (bytesMax: number) =>
  object({
    /** Rises with each thing to do. */
    ticket: count,
    /** What the outside knows it by: the same whenever it is asked again. */
    key: text(1, KEY_MAX),
    /** The number of the log that is asked; 0: the outside is. */
    home: count,
    call: name,
    args: octets(bytesMax),
    /** By whose former code its saga goes on, functions outside included; `null`: by that of today. */
    began: nullable(object({ name, version: count, code: text(0, CODE_MAX) })),
    /** Of a log's command: its session, its number for that log, and below which all have had their answers. */
    session: count,
    number: count,
    answeredBelow: count,
  });
export type StepToDo = Infer<ReturnType<typeof stepToDo>>;

const stepAnswer = (bytesMax: number) =>
  object({
    ticket: count,
    /** `failed`: nobody can say any more, or yet, what came of it; it may have happened. */
    outcome: oneOf(['done', 'refused', 'failed']),
    value: octets(bytesMax),
    reason,
  });
export type StepAnswer = Infer<ReturnType<typeof stepAnswer>>;

const seen = {
  saga: count,
  name,
  version: count,
  player: count,
  state: oneOf(sagaStates),
  /** Why it is undone; empty while it is not. Of a step: what it said last, where it did not succeed. */
  reason,
  startedAtMs: count,
  steps: list(object({ name, state: oneOf(stepStates), tries: count, reason }), STEPS_MAX),
};
const sagaView = object(seen);
export type SagaView = Infer<typeof sagaView>;

/**
 * `failed`: nobody knows whether it happened. `not-undone`: taking it back did not work. `skipped`: an operator has seen to
 * it. `given-up`: of the saga itself, which goes no further.
 */
export const sagaDeeds = ['done', 'refused', 'failed', 'undone', 'not-undone', 'skipped', 'given-up'] as const;

const deed = object({
  /** Empty where it is about the saga itself. */
  step: text(0, SAGA_NAME_MAX),
  what: oneOf(sagaDeeds),
  /** By the log's time, Unix ms: when it happened first, and last where it did so several times in a row. */
  atMs: count,
  lastAtMs: count,
  times: count,
  /** What was said the last time. */
  reason,
});
export type SagaAction = Infer<typeof deed>;

/** `history`: by the time at which each happened first. */
const sagaStory = object({ ...seen, history: list(deed, 1 + STEPS_MAX * sagaDeeds.length) });
export type SagaHistory = Infer<typeof sagaStory>;

export const startedSaga = ofSaga;
/** Those after a ticket. `bytesMax`: of the arguments of each. */
export function stepsUpTo(bytesMax: number): Shape<{ readonly after: number }, readonly StepToDo[], never> {
  return shape(object({ after: count }), list(stepToDo(bytesMax), STEPS_TOLD_MAX), []);
}
/** Several at once, since each entry costs a sync. An answer that came before changes nothing. `bytesMax`: of each value. */
export function answersUpTo(bytesMax: number): Shape<readonly StepAnswer[], null, never> {
  return shape(list(stepAnswer(bytesMax), STEPS_TOLD_MAX), nothing, []);
}
export const stepsToDo: ReturnType<typeof stepsUpTo> = stepsUpTo(STEP_BYTES_MAX);
export const answerSteps: ReturnType<typeof answersUpTo> = answersUpTo(STEP_BYTES_MAX);
/** An operator's word on an undo that fails: it counts as done. */
export const skipUndo = shape(object({ saga: count, why: text(1, REASON_MAX) }), nothing, ['not-stuck']);
export const findSaga = shape(ofSaga, sagaView, ['no-such-saga']);
/** Those that need somebody's eye first, then the newest. */
export const listSagas = shape(nothing, list(sagaView, SAGAS_TOLD_MAX), []);
/** Any that is remembered, with all that happened to it: for an operator. */
export const describeSaga = shape(ofSaga, sagaStory, ['no-such-saga']);
