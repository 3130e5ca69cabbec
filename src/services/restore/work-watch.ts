// Replays entries of a past log, and reports the outside work that they start or answer.
//
// `find-lost-work.ts` calls it for the entries after a restored moment. It reports no reason of a failure or a refusal,
// because a saga's function may have put a secret there.
import { InvalidInputError } from '../../base/errors.ts';
import type { Entry } from '../../protocols/state-machine.ts';
import { decodeCommand } from '../../wire/calls/command.ts';
import { answerSteps, type StepAnswer, type StepToDo } from '../../wire/calls/saga-calls.ts';
import { type PersonalMarks, playersNamedIn } from '../../wire/personal-marks.ts';
import { decodeWith, formOf, type Schema } from '../../wire/schema.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';
import { EFFECTS, EFFECTS_OFF, fromJsonBytes, hasEffects } from '../../world/sagas/effects.ts';
import { isSagaFeature, type SagaFeature } from '../../world/sagas/feature.ts';
import { SagaStates } from '../../world/sagas/saga-states.ts';
import type { Table } from '../../world/tables/table.ts';
import { type KeyFacts, outsideKey } from '../sagas/outside-key.ts';
import { shapeOf } from '../sagas/outside.ts';
import { HIDDEN, hideMarked, hideTexts } from './hidden-values.ts';
import type { OutsideWork } from './lost-work.ts';
import type { PastLog } from './past-log.ts';

const ANSWER = '.answer';
const OUTCOMES = { done: 'done', refused: 'rejected', failed: 'uncertain' } as const;

/** The columns of `$effects.open` that this file reads. */
type OpenEffect = {
  readonly id: number;
  readonly effect: string;
  readonly key: string;
  readonly input: Readonly<Record<string, unknown>>;
};

export interface WatchOptions extends KeyFacts {
  report(work: OutsideWork): void;
}

export class WorkWatch {
  readonly #log: PastLog;
  readonly #o: WatchOptions;
  /** Has the newest effect's ID, and the newest ticket of each feature with sagas. */
  readonly #newest = new Map<string, number>();
  /** Has the sagas' outside steps that have no answer yet, by feature and ticket. */
  readonly #asked = new Map<string, StepToDo>();

  /** Work that is already open counts only once it gets an answer, unless `reportsOpen` is set. */
  constructor(log: PastLog, options: WatchOptions, reportsOpen: boolean) {
    this.#log = log;
    this.#o = options;
    this.#findStarts(reportsOpen);
  }

  /** Returns whether the entry was costly, because it needed a copy of a former engine's state. */
  apply({ index, term, timeMs, kind, data }: Entry): boolean {
    if (kind !== 'command') return false;
    const isAnswer = this.#findAnswers(data);
    this.#log.machine.machine.apply({ index, term, timeMs, command: data });
    // Each look into a former engine copies the state. Work stays open until its answer, so a later look finds it.
    if (this.#log.machine.former() !== undefined) return isAnswer;
    this.look();
    return false;
  }

  /** Reports the work that has started since the last look. Call it after the last entry. */
  look(): void {
    this.#findStarts(true);
  }

  /** An answer removes its question, so this runs before the entry. Returns whether the command is one. */
  #findAnswers(command: Uint8Array): boolean {
    const { call = '', args } = readable(() => decodeCommand(command)) ?? {};
    if (args === undefined || !call.endsWith(ANSWER)) return false;
    this.look();
    const part = this.#log.machine.parts().find(({ feature }) => feature.name + ANSWER === call);
    if (part === undefined || !(hasEffects(part.feature) || isSagaFeature(part.feature))) return true;
    for (const answer of readable(() => decodeWith(answerSteps.args, args)) ?? []) {
      const { ticket } = answer;
      const open = openEffectsOf(part);
      const [row] = open?.inOrder('ticket', { from: ticket, below: ticket + 1 }) ?? [];
      if (open !== undefined && row !== undefined) this.#o.report(effectWork(open, row, answer));
      const step = this.#asked.get(`${part.feature.name} ${ticket}`);
      this.#asked.delete(`${part.feature.name} ${ticket}`);
      if (step !== undefined) this.#reportStep(part, step, answer);
    }
    return true;
  }

  #findStarts(isReported: boolean): void {
    for (const part of this.#log.machine.parts()) {
      if (part.state instanceof SagaStates) this.#findSteps(part, part.state, isReported);
      const open = openEffectsOf(part);
      if (open === undefined) continue;
      for (const row of open.inOrder('id', { from: (this.#newest.get(EFFECTS) ?? 0) + 1 })) {
        this.#newest.set(EFFECTS, row.id);
        if (isReported) this.#o.report(effectWork(open, row, undefined));
      }
    }
  }

  #findSteps(part: RunningFeature, sagas: SagaStates, isReported: boolean): void {
    const { name } = part.feature;
    const next = (): readonly StepToDo[] => sagas.toDo(this.#newest.get(name) ?? 0, name);
    for (let steps = next(); steps.length > 0; steps = next()) {
      for (const step of steps) {
        this.#newest.set(name, step.ticket);
        if (step.home !== 0) continue;
        this.#asked.set(`${name} ${step.ticket}`, step);
        if (isReported) this.#reportStep(part, step, undefined);
      }
    }
  }

  #reportStep({ feature, state: sagas }: RunningFeature, step: StepToDo, answer: StepAnswer | undefined): void {
    if (!(sagas instanceof SagaStates) || !isSagaFeature(feature)) return;
    const saga = sagas.startOf(Number(step.key.split('/')[1]));
    if (saga === undefined) return;
    const code: SagaFeature = (step.began && this.#o.former?.(step.began)) ?? feature;
    const shape = shapeOf(code, step.call);
    const definition = code.sagas.find(({ name, version }) => name === saga.name && version === saga.version);
    this.#o.report({
      call: `${feature.name}.${step.call}`,
      key: outsideKey(step, { feature, sagas }, this.#o),
      startedAtMs: saga.startedAtMs,
      players: saga.player > 0 ? [saga.player] : [],
      input: withoutTexts(shape?.args, step.args),
      outcome: outcomeOf(answer),
      result: answer?.outcome === 'done' ? withoutTexts(shape?.value, answer.value) : null,
      saga: { name: `${feature.name}.${saga.name}`, input: withoutTexts(definition?.input, saga.input) },
    });
  }
}

function openEffectsOf({ feature, state }: RunningFeature): Table<OpenEffect, number> | undefined {
  if (!hasEffects(feature)) return undefined;
  const table: unknown = feature.tables?.(state).find(({ name }) => name === `${EFFECTS}.open`);
  return table as Table<OpenEffect, number> | undefined;
}

/** The table's marks describe the input and the outcome as its columns hold them, under the effect's name. */
function effectWork(open: Table<OpenEffect, number>, row: OpenEffect, answer: StepAnswer | undefined): OutsideWork {
  const { effect, key } = row;
  const value = answer?.outcome === 'done' ? fromJsonBytes(answer.value) : null;
  const values = { input: row.input, outcome: { [effect]: { value } } };
  const marks: PersonalMarks = open.plan.personalOf?.(row) ?? {};
  const { input, outcome } = hideMarked({ kind: 'fields', of: marks }, values) as typeof values;
  return {
    call: effect,
    key,
    // The key begins with the time of the rule that started the effect. That rule may have run in another log.
    startedAtMs: Number.parseInt(key, 36),
    players: [...new Set(playersNamedIn(marks, values))],
    input: input[effect],
    outcome: outcomeOf(answer),
    result: outcome[effect]?.value ?? null,
    saga: null,
  };
}

function outcomeOf(answer: StepAnswer | undefined): OutsideWork['outcome'] {
  return answer === undefined || answer.reason === EFFECTS_OFF ? 'uncertain' : OUTCOMES[answer.outcome];
}

function withoutTexts(schema: Schema<unknown> | undefined, bytes: Uint8Array): unknown {
  const shown = schema && readable(() => hideTexts(formOf(schema), decodeWith(schema, bytes)));
  return shown === undefined ? HIDDEN : shown;
}

/** A log may hold commands that it can't read. It refuses them, so they change nothing. */
function readable<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return undefined;
  }
}
