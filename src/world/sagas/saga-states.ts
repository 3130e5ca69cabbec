// The sagas of one feature: which run, what is to be asked for them, and what was said.
//
// `feature.ts` keeps one as its state, and `services/sagas` asks what is to do.
// 1. A step is asked under one number, or key, until it is answered; its answer is one entry.
// 2. Steps begin when all before them are done. Once one has refused or failed no other begins, and what was done is
//    taken back, the last first, when all answers that were awaited have come.
// 3. Whoever waits for a time waits in `timers`, and holds no number that others would have to wait for.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { ForeignDataError } from '../../base/errors.ts';
import { noteLimit, textWithin } from '../../base/reached-limits.ts';
import type { Loading } from '../../base/slices.ts';
import { SERVICE_SESSIONS } from '../../wire/calls/command.ts';
import {
  REASON_MAX,
  type SagaHistory,
  type SagaView,
  type StepAnswer,
  STEPS_TOLD_MAX,
  STEPS_MAX,
  type StepToDo,
} from '../../wire/calls/saga-calls.ts';
import { boolean, integer } from '../../wire/schema.ts';
import type { FeatureRegistry, FeatureVersion } from '../core/feature-versions.ts';
import type { Surroundings } from '../core/feature.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Fields, Plan, RowOf } from '../tables/plan.ts';
import { SingleRow } from '../tables/single-row.ts';
import { UndoLog } from '../tables/undo-log.ts';
import { Timers } from './timers.ts';
import {
  begin,
  type BeganBy,
  compareByNeed,
  copyOfSaga,
  note,
  placeToUndo,
  type RunningSaga,
  type RunningStep,
  savedSaga,
  storyOf,
  viewOf,
} from './running-saga.ts';
import type { Saga } from './saga.ts';
import { type Question, SendWindows } from './send-windows.ts';

/** Of those that are over: for players who ask what became of theirs. */
const REMEMBERED_MAX = 1_000;
const UNDO_TRIES_MAX = 20;
const PAUSE_MS_MIN = 200;
const PAUSE_MS_MAX = 60_000;
/** No log of a group becomes longer. */
const LOG_PLACES: number = 2 ** 40;
/** Timers of one saga: its own, and one of each step. */
const TIMERS_OF_SAGA: number = 1 + STEPS_MAX;
/** No log: the outside has none. */
const OUTSIDE = 0;
const NONE: Uint8Array = new Uint8Array(0);

const id = integer(0, Number.MAX_SAFE_INTEGER);
/** `session`: under which other logs know what is asked from here. */
const heads = { session: id, lastTicket: id };
/** Something that was asked and has no answer yet. `home`: the number of the group that answers, or `OUTSIDE`. */
const questions = { ticket: id, saga: id, step: id, isUndo: boolean(), home: id, number: id };
type QuestionRow = RowOf<typeof questions>;
const sagas = { saga: id, rest: savedSaga };

/** What an entry knows. */
export interface SagaContext {
  /** The number of the sagas' own log. */
  readonly log: number;
  readonly nowMs: number;
  /** The number of the group that holds a feature. */
  readonly homeOf: Surroundings['homeOf'];
  /** The saga is over. */
  readonly ended: (saga: RunningSaga) => void;
}

export class SagaStates {
  readonly #definitions: readonly Saga[];
  #rules: Pick<FeatureRegistry, 'find' | 'allBy'> | undefined;
  /** Each saga that starts after this time has its start in its keys, whatever code runs it. */
  crossedAtMs = 0;
  readonly undoLog: UndoLog = new UndoLog();
  readonly #heads = new SingleRow(
    { name: 'heads', columns: heads, first: { session: 0, lastTicket: 0 } },
    this.undoLog,
  );
  readonly #sagas = this.#table({ name: 'sagas', columns: sagas, key: 'saga', many: { player: playerOf } });
  /** Those that are over, the oldest first. */
  readonly #over = this.#table({ name: 'over', columns: { saga: id }, key: 'saga' });
  /** In the order of their tickets. */
  readonly #asked = this.#table({ name: 'asked', columns: questions, key: 'ticket' });
  readonly #windows: SendWindows = new SendWindows(this.undoLog);
  #timers: Timers = new Timers(this.undoLog);

  constructor(definitions: readonly Saga[]) {
    this.#definitions = definitions;
  }

  /** `rules` finds former code. The log has had revision 3 since `crossedAtMs`. */
  knows(rules: Pick<FeatureRegistry, 'find' | 'allBy'>, crossedAtMs: number = 0): void {
    this.crossedAtMs = crossedAtMs;
    this.#rules = rules;
  }

  /** The code has changed: those that run end by this one, which they began with. */
  keepCode({ name, version, code }: FeatureVersion): void {
    for (const { saga, rest } of [...this.#sagas]) {
      const isOver = rest.state === 'done' || rest.state === 'undone';
      if (!isOver && rest.began === undefined)
        this.#sagas.update(saga, { rest: { ...rest, began: { name, version, code } } });
    }
    this.undoLog.commit();
  }

  get timers(): Timers {
    return this.#timers;
  }

  get running(): number {
    return this.#sagas.size - this.#over.size;
  }

  /** Whether this player has at least so many running sagas. */
  runsAtLeast(player: number, count: number): boolean {
    if (this.running < count || this.#sagas.count('player', player) < count) return false;
    return this.#sagas.by('player', player).filter(({ saga }) => !this.#over.has(saga)).length >= count;
  }

  find(saga: number): SagaView | undefined {
    const found = this.#sagaOf(saga);
    return found && viewOf(found);
  }

  /** Returns how a saga was started. */
  startOf(saga: number): Pick<RunningSaga, 'name' | 'version' | 'player' | 'input' | 'startedAtMs'> | undefined {
    return this.#sagas.get(saga)?.rest;
  }

  describe(saga: number): SagaHistory | undefined {
    const found = this.#sagaOf(saga);
    return found && storyOf(found);
  }

  /** Those that need an eye first, then the newest. */
  list(max: number): readonly SagaView[] {
    const all = Array.from(this.#sagas, ({ saga, rest }) => ({ saga, ...rest }));
    return all.sort(compareByNeed).slice(0, max).map(viewOf);
  }

  start(saga: RunningSaga, withinMs: number, context: SagaContext): void {
    // No other feature of any log has had its first saga at this place.
    const session = SERVICE_SESSIONS + context.log * LOG_PLACES + saga.saga;
    if (this.#heads.get().session === 0) this.#heads.update({ session });
    this.timers.set(timerOf(saga.saga), context.nowMs + withinMs);
    // The undo log removes the whole row, so a new saga needs no copy.
    this.#sagas.insert({ saga: saga.saga, rest: saga });
    this.#goOn(saga, context);
  }

  /** `feature`: the name of today. */
  toDo(after: number, feature: string): readonly StepToDo[] {
    const steps: StepToDo[] = [];
    const { session, lastTicket } = this.#heads.get();
    if (after >= lastTicket) return steps;
    // Tickets rise by one, so no older question is wanted.
    for (const { ticket, saga, step: place, isUndo, home, number } of this.#asked.newest(lastTicket - after)) {
      if (ticket <= after) continue;
      const { steps: all = [], began = null } = this.#sagas.get(saga)?.rest ?? {};
      const step = all[place];
      steps.push({
        ticket,
        key: `${began?.name ?? feature}/${saga}/${step?.name ?? ''}${isUndo ? '/undo' : ''}`,
        home,
        call: (isUndo ? step?.undo : step?.call)?.name ?? '',
        args: step?.args ?? NONE,
        began,
        session,
        number,
        answeredBelow: home === OUTSIDE ? 0 : this.#windows.answeredBelow(home),
      });
      if (steps.length === STEPS_TOLD_MAX) break;
    }
    return steps;
  }

  answered(answer: StepAnswer, context: SagaContext): void {
    const asked = this.#asked.get(answer.ticket);
    if (asked === undefined) return;
    const { home, number } = asked;
    this.#asked.delete(answer.ticket);
    this.#windows.answered(home, number);
    this.#askNext(home);
    const saga = this.#toChange(asked.saga);
    if (saga !== undefined) this.#take(saga, { asked, answer }, context);
  }

  #take(
    saga: RunningSaga,
    { asked, answer }: { readonly asked: QuestionRow; readonly answer: StepAnswer },
    context: SagaContext,
  ): void {
    const { home, isUndo } = asked;
    const { outcome, value, reason } = answer;
    const step = saga.steps[asked.step];
    if (step === undefined) return;
    // An operator has seen to it meanwhile.
    if (isUndo && placeToUndo(saga) !== asked.step) return;
    step.reason = outcome === 'done' ? '' : textWithin(reason, REASON_MAX, 'stored-reason');
    if (isUndo) {
      // A log that can't tell its answer any more has done it: refusals it can tell.
      const isDone = outcome === 'done' || (outcome === 'failed' && home !== OUTSIDE);
      this.#undoAnswered(saga, asked.step, isDone, context);
    } else if (outcome === 'failed' && home === OUTSIDE && this.#mayTryAgain(saga, step)) {
      step.state = 'waiting';
      note(saga, { place: asked.step, what: 'failed', reason }, context.nowMs);
      this.#pause(saga, asked.step, context);
    } else {
      // A log that can't tell what came of a step has done it, and behind the last ones nobody needs to know.
      const isDone = outcome === 'failed' && home !== OUTSIDE && saga.steps.length === saga.stepCount;
      step.state = isDone ? 'done' : outcome;
      step.value = value;
      note(saga, { place: asked.step, what: step.state, reason: step.reason }, context.nowMs);
      this.#goOn(saga, context);
    }
  }

  /** A timer has ended: the saga's time is over, or something is to be asked again. */
  timeOver(timer: number, context: SagaContext): void {
    const step = (timer % TIMERS_OF_SAGA) - 1;
    const saga = this.#toChange(Math.floor(timer / TIMERS_OF_SAGA));
    if (saga === undefined) return;
    if (step >= 0) return this.#ask(saga, { step, isUndo: saga.state !== 'running' }, context);
    if (saga.state !== 'running') return;
    if (saga.reason === '') this.#giveUp(saga, 'too-late', context);
    this.#goOn(saga, context);
  }

  /** An operator has seen to what could not be undone. */
  skip(number: number, why: string, context: SagaContext): boolean {
    const stuck = this.#sagaOf(number);
    const place = stuck?.state === 'stuck' ? placeToUndo(stuck) : -1;
    const saga = place < 0 ? undefined : this.#toChange(number);
    if (saga === undefined) return false;
    this.timers.cancel(timerOf(number, place));
    Object.assign(saga.steps[place] ?? {}, {
      state: 'undone',
      reason: textWithin(`by an operator: ${why}`, REASON_MAX, 'stored-reason'),
    });
    note(saga, { place, what: 'skipped', reason: why }, context.nowMs);
    this.#undo(saga, context);
    return true;
  }

  save(writer: ByteWriter): void {
    for (const part of [this.#heads, this.#sagas, this.#over, this.#asked, this.timers, this.#windows])
      part.save(writer);
  }

  static *load(reader: ByteReader, definitions: readonly Saga[]): Loading<SagaStates> {
    const states = new SagaStates(definitions);
    states.#heads.load(reader);
    for (const table of [states.#sagas, states.#over, states.#asked]) yield* table.load(reader);
    states.#timers = Timers.load(reader, states.undoLog);
    states.#windows.load(reader);
    states.undoLog.commit();
    return states;
  }

  #goOn(saga: RunningSaga, context: SagaContext): void {
    const wrong = saga.steps.find(({ state }) => state === 'refused' || state === 'failed');
    if (saga.reason === '' && wrong !== undefined) saga.reason = wrong.reason || wrong.state;
    if (saga.reason !== '') this.#giveUpWaiting(saga);
    if (saga.steps.some(({ state }) => state === 'asked' || state === 'waiting')) return;
    if (saga.reason === '') this.#next(saga, context);
    else this.#undo(saga, context);
  }

  /** What is not asked again is left as it is: nobody knows. */
  #giveUpWaiting({ saga, steps }: RunningSaga): void {
    for (const [place, step] of steps.entries()) {
      if (step.state !== 'waiting') continue;
      step.state = 'failed';
      this.timers.cancel(timerOf(saga, place));
    }
  }

  /** Begins the next step and those beside it, or ends the saga. */
  #next(saga: RunningSaga, context: SagaContext): void {
    const from = saga.steps.length;
    if (from === saga.stepCount) return this.#end(saga, 'done', context);
    const definition = this.#definitionOf(saga);
    const next = definition?.steps[from];
    if (definition === undefined || next === undefined) {
      this.#giveUp(saga, 'code-gone', context);
      return this.#undo(saga, context);
    }
    // Steps beside each other all begin before any of them joins the saga, so none sees another's result.
    const begun = [begin(definition, saga, next)];
    for (let step = definition.steps[from + 1]; step?.isBeside === true; step = definition.steps[from + begun.length]) {
      begun.push(begin(definition, saga, step));
    }
    saga.steps.push(...begun);
    let place = from;
    for (const { state, reason } of begun) {
      if (state === 'asked') this.#ask(saga, { step: place, isUndo: false }, context);
      else note(saga, { place, what: 'refused', reason }, context.nowMs);
      place += 1;
    }
    this.#goOn(saga, context);
  }

  #undo(saga: RunningSaga, context: SagaContext): void {
    saga.state = 'undoing';
    for (;;) {
      const place = placeToUndo(saga);
      const step = saga.steps[place];
      if (step === undefined) return this.#end(saga, 'undone', context);
      if (step.undo !== undefined) {
        step.tries = 0;
        return this.#ask(saga, { step: place, isUndo: true }, context);
      }
      step.state = 'undone';
    }
  }

  #undoAnswered(saga: RunningSaga, place: number, isDone: boolean, context: SagaContext): void {
    const step = saga.steps[place];
    if (step === undefined) return;
    note(saga, { place, what: isDone ? 'undone' : 'not-undone', reason: isDone ? '' : step.reason }, context.nowMs);
    if (isDone) {
      step.state = 'undone';
      return this.#undo(saga, context);
    }
    if (step.tries + 1 >= UNDO_TRIES_MAX) saga.state = 'stuck';
    this.#pause(saga, place, context);
  }

  #mayTryAgain(saga: RunningSaga, step: RunningStep): boolean {
    const tries = this.#definitionOf(saga)?.steps.find(({ name }) => name === step.name)?.tries ?? 0;
    return saga.reason === '' && step.tries + 1 < tries;
  }

  #giveUp(saga: RunningSaga, reason: string, { nowMs }: SagaContext): void {
    saga.reason = reason;
    note(saga, { place: -1, what: 'given-up', reason }, nowMs);
  }

  #definitionOf(saga: RunningSaga): Saga | undefined {
    const sagas = saga.began === undefined ? this.#definitions : this.#formerly(saga.began);
    return sagas.find(({ name, version }) => name === saga.name && version === saga.version);
  }

  #formerly(began: BeganBy): readonly Saga[] {
    const feature = this.#rules?.find({ ...began, isAsleep: false });
    if (feature !== undefined && 'sagas' in feature) return feature.sagas as readonly Saga[];
    throw new ForeignDataError(`sagas of "${began.name}" run by the code ${began.code}, which is not kept here`);
  }

  /** It is asked again later, each time after twice as long. */
  #pause(saga: RunningSaga, place: number, { nowMs }: SagaContext): void {
    const step = saga.steps[place];
    if (step === undefined) return;
    step.tries += 1;
    const pauseMs = Math.min(PAUSE_MS_MAX, PAUSE_MS_MIN * 2 ** Math.min(step.tries, 16));
    this.timers.set(timerOf(saga.saga, place), nowMs + pauseMs);
  }

  #ask(saga: RunningSaga, asked: Omit<Question, 'saga'>, context: SagaContext): void {
    const question = { saga: saga.saga, step: asked.step, isUndo: asked.isUndo };
    const step = saga.steps[question.step];
    const call = question.isUndo ? step?.undo : step?.call;
    if (step === undefined || call === undefined) return;
    if (!question.isUndo) step.state = 'asked';
    if (call.isOutside) return this.#notify(question, OUTSIDE, 0);
    const own = saga.began && this.#rules?.allBy?.(saga.began.code);
    const home = context.homeOf(call.name.slice(0, call.name.lastIndexOf('.')), own);
    if (home === undefined) {
      // No group has such a feature.
      step.reason = 'no-such-call';
      if (question.isUndo) this.#undoAnswered(saga, question.step, false, context);
      else {
        step.state = 'refused';
        note(saga, { place: question.step, what: 'refused', reason: step.reason }, context.nowMs);
      }
      return;
    }
    this.#windows.wait(home, question);
    this.#askNext(home);
  }

  #askNext(home: number): void {
    for (let next = this.#windows.next(home); next !== undefined; next = this.#windows.next(home)) {
      this.#notify(next, home, next.number);
    }
  }

  /** Whoever leads the log hears of it. */
  #notify({ saga, step, isUndo }: Question, home: number, number: number): void {
    const ticket = this.#heads.get().lastTicket + 1;
    this.#heads.update({ lastTicket: ticket });
    this.#asked.insert({ ticket, saga, step, isUndo, home, number });
  }

  #end(saga: RunningSaga, state: 'done' | 'undone', { ended }: SagaContext): void {
    saga.state = state;
    this.timers.cancel(timerOf(saga.saga));
    this.#over.insert({ saga: saga.saga });
    const { oldest } = this.#over;
    if (this.#over.size > REMEMBERED_MAX && oldest !== undefined) {
      noteLimit('ended-sagas');
      this.#over.delete(oldest.saga);
      this.#sagas.delete(oldest.saga);
    }
    ended(saga);
  }

  #sagaOf(saga: number): RunningSaga | undefined {
    const row = this.#sagas.get(saga);
    return row && { saga, ...row.rest };
  }

  /** Stores a copy and returns it, which the caller may change in this entry. The undo log keeps the former saga. */
  #toChange(number: number): RunningSaga | undefined {
    const row = this.#sagas.get(number);
    if (row === undefined) return undefined;
    const saga = copyOfSaga(number, row.rest);
    this.#sagas.update(number, { rest: saga });
    return saga;
  }

  #table<Columns extends Fields, Key extends keyof Columns>(
    plan: Plan<Columns, Key>,
  ): ReturnType<typeof createTable<Columns, Key>> {
    return createTable({ ...plan, told: [], isFrozen: false }, this.undoLog);
  }
}

/** Of a saga, or of a step by its place. */
function playerOf({ rest: { player } }: RowOf<typeof sagas>): readonly number[] {
  return player === 0 ? [] : [player];
}

function timerOf(saga: number, place: number = -1): number {
  return saga * TIMERS_OF_SAGA + 1 + place;
}
