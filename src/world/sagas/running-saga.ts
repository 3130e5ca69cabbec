// One saga as its log keeps it: what was asked with which arguments, and what became of it.
//
// `saga-states.ts` keeps them and moves them on. Arguments, and what takes a step back, are written down before
// anything is asked, so that a saga whose code is gone can still be undone.
import { type ByteReader, readList } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { textWithin } from '../../base/reached-limits.ts';
import { withinBudget } from '../../base/step-budget.ts';
import {
  REASON_MAX,
  type SagaAction,
  sagaDeeds,
  type SagaState,
  sagaStates,
  type SagaHistory,
  type SagaView,
  STEP_BYTES_MAX,
  type StepToDo,
  type StepState,
  stepStates,
} from '../../wire/calls/saga-calls.ts';
import { decodeWith, encodeExactly, type Schema } from '../../wire/schema.ts';
import type { Saga, Step } from './saga.ts';

const NONE: Uint8Array = new Uint8Array(0);
const BY_NEED: readonly SagaState[] = ['stuck', 'undoing', 'running', 'undone', 'done'];

/** `feature.call` of another log, or a function outside of the world. */
export interface CallName {
  readonly name: string;
  readonly isOutside: boolean;
}

export interface RunningStep {
  readonly name: string;
  readonly call: CallName;
  readonly args: Uint8Array;
  readonly undo: CallName | undefined;
  state: StepState;
  value: Uint8Array;
  /** How often it has failed, or what takes it back has since then. */
  tries: number;
  reason: string;
}

/** What has happened, with the place of its step; -1 for the saga itself. */
export interface Happened extends Omit<SagaAction, 'step'> {
  readonly place: number;
}

/** A feature with sagas, as the log named it when one of them began. */
export type BeganBy = NonNullable<StepToDo['began']>;

export interface RunningSaga {
  readonly saga: number;
  readonly name: string;
  readonly version: number;
  readonly player: number;
  readonly input: Uint8Array;
  readonly startedAtMs: number;
  /** The feature by whose former code it goes on; absent where that of today does. */
  readonly began?: BeganBy | undefined;
  /** How many its definition has: once all are done it is, also where its code is gone. */
  readonly stepCount: number;
  state: SagaState;
  /** Why it goes no further; empty while it does. */
  reason: string;
  readonly steps: RunningStep[];
  /** Of each step a few: what happens again and again is one. */
  readonly history: Happened[];
}

type Compared = Pick<SagaView, 'saga' | 'state' | 'startedAtMs'>;

/** A step with its arguments; one whose description fails has refused before it was asked. */
export function begin(definition: Saga, saga: RunningSaga, step: Step): RunningStep {
  try {
    const results = Object.fromEntries(
      saga.steps.map((before, place) => {
        const schema = definition.steps[place]?.call.value;
        return [before.name, schema && decodeWith(schema, before.value)];
      }),
    );
    const known = { input: decodeWith(definition.input, saga.input), results, player: saga.player };
    // One entry answers many sagas, so a step must not use up that entry's budget.
    const given = withinBudget(`the step ${step.name} of ${saga.name}`, step.args, known);
    const args = encodeExactly(step.call.args, given);
    if (args.length > STEP_BYTES_MAX) throw new InvalidInputError(`arguments of ${args.length} bytes`);
    return stepOf(step, args, '');
  } catch (cause) {
    const reason = `faulty-step: ${cause instanceof Error ? cause.message : String(cause)}`;
    return stepOf(step, NONE, textWithin(reason, REASON_MAX, 'stored-reason'));
  }
}

function stepOf({ name, call, undo }: Step, args: Uint8Array, reason: string): RunningStep {
  const asked = { name: call.name, isOutside: call.isOutside ?? false };
  return { name, call: asked, args, undo, state: reason === '' ? 'asked' : 'refused', value: NONE, tries: 0, reason };
}

export function note(
  { history }: RunningSaga,
  { place, what, reason = '' }: Pick<Happened, 'place' | 'what'> & { readonly reason?: string },
  nowMs: number,
): void {
  const why = textWithin(reason, REASON_MAX, 'stored-reason');
  const last = history.findLastIndex((each) => each.place === place);
  const before = history[last];
  if (before?.what !== what) history.push({ place, what, atMs: nowMs, lastAtMs: nowMs, times: 1, reason: why });
  else history[last] = { ...before, lastAtMs: nowMs, times: before.times + 1, reason: why };
}

/** The last step that was done, or of which nobody knows; -1 when nothing is left to take back. */
export function placeToUndo({ steps }: RunningSaga): number {
  return steps.findLastIndex(({ state }) => state === 'done' || state === 'failed');
}

/** Those that need an eye first, then the newest. */
export function compareByNeed(a: Compared, b: Compared): number {
  return BY_NEED.indexOf(a.state) - BY_NEED.indexOf(b.state) || b.startedAtMs - a.startedAtMs || b.saga - a.saga;
}

export function viewOf({ saga, name, version, player, state, reason, startedAtMs, steps }: RunningSaga): SagaView {
  const seen = steps.map((step) => ({ name: step.name, state: step.state, tries: step.tries, reason: step.reason }));
  return { saga, name, version, player, state, reason, startedAtMs, steps: seen };
}

export function storyOf(saga: RunningSaga): SagaHistory {
  const history = saga.history.map(({ place, ...deed }) => ({ step: saga.steps[place]?.name ?? '', ...deed }));
  return { ...viewOf(saga), history };
}

/** Returns a saga that may be changed. Each answer makes a copy, and literals cost much less than spreads. */
export function copyOfSaga(saga: number, kept: Omit<RunningSaga, 'saga'>): RunningSaga {
  const { name, version, player, input, startedAtMs, began, stepCount, state, reason } = kept;
  const steps = kept.steps.map(copyOfStep);
  const history = kept.history.slice();
  return { saga, name, version, player, input, startedAtMs, began, stepCount, state, reason, steps, history };
}

function copyOfStep({ name, call, args, undo, state, value, tries, reason }: RunningStep): RunningStep {
  return { name, call, args, undo, state, value, tries, reason };
}

/** All of a saga but its number, as its log keeps it. Nobody outside says what it is, so it isn't checked. */
export const savedSaga: Schema<Omit<RunningSaga, 'saga'>> = {
  parse: (saga) => saga as Omit<RunningSaga, 'saga'>,
  encode(writer, saga) {
    // An empty name marks a saga that former code began. Other sagas save no bytes for `began`.
    if (saga.began !== undefined)
      writer.text('').text(saga.began.name).varint(saga.began.version).text(saga.began.code);
    writer.text(saga.name).varint(saga.version).varint(saga.player).bytes(saga.input);
    writer
      .varint(saga.startedAtMs)
      .varint(saga.stepCount)
      .u8(sagaStates.indexOf(saga.state))
      .text(saga.reason)
      .varint(saga.steps.length);
    for (const { name, call, args, undo, state, value, tries, reason } of saga.steps) {
      writer.text(name).bytes(args).u8(stepStates.indexOf(state)).bytes(value).varint(tries).text(reason);
      for (const each of [call, undo]) writer.text(each?.name ?? '').u8(each?.isOutside === true ? 1 : 0);
    }
    writer.varint(saga.history.length);
    for (const { place, what, atMs, lastAtMs, times, reason } of saga.history) {
      writer
        .varint(place + 1)
        .u8(sagaDeeds.indexOf(what))
        .varint(atMs)
        .varint(lastAtMs)
        .varint(times)
        .text(reason);
    }
  },
  decode(reader) {
    const first = reader.text();
    const began = first === '' ? { name: reader.text(), version: reader.varint(), code: reader.text() } : undefined;
    const [name, version, player] = [began === undefined ? first : reader.text(), reader.varint(), reader.varint()];
    const [input, startedAtMs, stepCount] = [reader.bytes(), reader.varint(), reader.varint()];
    const [state, reason] = [sagaStates[reader.u8()] ?? 'stuck', reader.text()];
    const steps = readList(reader, (): RunningStep => {
      const [step, args, stepState] = [reader.text(), reader.bytes(), stepStates[reader.u8()] ?? 'failed'];
      const [value, tries, why] = [reader.bytes(), reader.varint(), reader.text()];
      const [call, undo] = [loadCall(reader), loadCall(reader)];
      const reported = { value, tries, reason: why };
      return { name: step, call, args, undo: undo.name === '' ? undefined : undo, state: stepState, ...reported };
    });
    const history = readList(reader, (): Happened => {
      const [place, what] = [reader.varint() - 1, sagaDeeds[reader.u8()] ?? 'failed'];
      const [atMs, lastAtMs, times] = [reader.varint(), reader.varint(), reader.varint()];
      return { place, what, atMs, lastAtMs, times, reason: reader.text() };
    });
    return {
      name,
      version,
      player,
      input,
      startedAtMs,
      stepCount,
      state,
      reason,
      steps,
      history,
      ...(began && { began }),
    };
  },
};

function loadCall(reader: ByteReader): CallName {
  return { name: reader.text(), isOutside: reader.u8() === 1 };
}
