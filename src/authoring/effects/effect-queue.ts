// Keeps the effects that are under way, and decides when each is tried, tried again, or given up.
//
// It's the state of `$effects`. Logs replay by the figures here.
// 1. Each try has its own ticket, and only the first answer for a ticket counts.
// 2. The entry that sends an outcome also deletes its row. So each start gets one outcome.
// 3. Each effect has its own line and limit, so a failing service delays no other.
// 4. A row keeps the marks of its start, and stays while the code lacks its effect. So erasures always find its texts.
import { InvalidInputError } from '../../base/errors.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import { REASON_MAX, SAGA_NAME_MAX, type StepAnswer } from '../../wire/calls/saga-calls.ts';
import { ownerOf, type PersonalMarks } from '../../wire/personal-marks.ts';
import { integer, nullable, type Schema, text } from '../../wire/schema.ts';
import type { EntryContext, EventContext } from '../../world/core/feature.ts';
import { PLAYER_MARK } from '../../world/hooks/personal-rules.ts';
import {
  type EffectLimits,
  type EffectOutcome,
  EFFECTS,
  EFFECTS_OFF,
  fromJsonBytes,
  NO_SUCH_EFFECT,
  TOO_MANY_EFFECTS,
} from '../../world/sagas/effects.ts';
import { createTable } from '../../world/tables/of-tables.ts';
import type { RowOf } from '../../world/tables/plan.ts';
import type { Table } from '../../world/tables/table.ts';
import { isRevised } from '../../world/core/revision.ts';
import { UndoLog } from '../../world/tables/undo-log.ts';
import { anything } from '../core/answer.ts';
import {
  type ByEffect,
  fieldsMark,
  finished,
  outcomeMark,
  type Started,
  type Values,
  type WorkMarks,
} from './effect-events.ts';
import { DEFAULT_LIMITS, type Effects } from './effect.ts';

/** One effect's rows then take about 20 MB at most. A further start is rejected. */
export const OPEN_EFFECTS_MAX = 10_000;
/** So many open starts of one effect may name the same player. Other players' starts wait behind them. */
export const PLAYER_EFFECTS_MAX = 256;
const DUE_PER_ENTRY_MAX = 256;
const PAUSE_MS_MIN = 1_000;
const PAUSE_MS_MAX = 60_000;
/** A function that always asks for no pause must not flood the log. */
const RETRY_AFTER_MS_MIN = 100;
/** An outcome waits this long if too many events wait for its log. */
const CROWDED_MS = 5_000;
/** All outcomes of a removed effect look for its return together, this often. */
const REMOVED_MS = 60_000;
/** `status` reports work that still fails this long after its start. */
const STUCK_MS = 30_000;
const NO_MARKS: WorkMarks = { takes: {}, returns: {} };

/** An `active` row takes a place of `atOnce`: it has a ticket, or waits for `retryAfter`. A `paused` row has failed. */
type Stage = 'queued' | 'active' | 'paused' | 'ended';

const count = integer(0, Number.MAX_SAFE_INTEGER);
const name = text(1, SAGA_NAME_MAX);
const columns = {
  id: count,
  effect: name,
  key: name,
  origin: count,
  player: nullable(count),
  input: anything as Schema<ByEffect<Values>>,
  outcome: anything as Schema<ByEffect<EffectOutcome>>,
  marks: anything as Schema<WorkMarks>,
  /** Names the stage and the effect. */
  line: text(1, 2 * SAGA_NAME_MAX),
  ticket: nullable(count),
  failures: count,
  reason: text(0, REASON_MAX),
  startedAtMs: count,
  untilMs: count,
  stuckAtMs: nullable(count),
  dueMs: count,
};
export type OpenEffect = RowOf<typeof columns>;

const UNARCHIVED = { told: [], isFrozen: false } as const;
const countsPlan = { ...UNARCHIVED, name: `${EFFECTS}.counts`, columns: { name, last: count }, key: 'name' } as const;
const openPlan = {
  ...UNARCHIVED,
  name: `${EFFECTS}.open`,
  columns,
  key: 'id',
  isOrdered: true,
  by: ['effect', 'line'],
  many: { own: ({ effect, player }: OpenEffect) => (player === null ? [] : [`${player} ${effect}`]) },
  manyOf: ['effect', 'player'],
  ordered: ['ticket', 'stuckAtMs'],
  personal: { player: PLAYER_MARK, marks: { kind: 'other', isUnexported: true } },
  timer: { column: 'dueMs', of: 'id', isInRow: true },
} as const;

type Entry = Pick<EntryContext, 'nowMs' | 'emit'>;

export class EffectQueue {
  readonly undoLog: UndoLog = new UndoLog();
  readonly open: Table<OpenEffect, number>;
  readonly tables: readonly Table[];
  readonly #counts = createTable(countsPlan, this.undoLog);
  readonly #effects: Effects;

  constructor(effects: Effects) {
    this.#effects = effects;
    this.open = createTable({ ...openPlan, personalOf: (row: OpenEffect) => this.#marksOf(row) }, this.undoLog);
    this.tables = [this.open, this.#counts] as readonly unknown[] as readonly Table[];
  }

  start(started: Started, entry: Entry & Pick<EventContext, 'origin'> & Partial<Pick<EventContext, 'here'>>): void {
    const { effect, key, input, marks = this.#effects.get(effect)?.marks ?? NO_MARKS } = started;
    const { origin, nowMs } = entry;
    const player = ownerOf(marks.takes, input[effect] ?? {}) ?? null;
    const isGreedy =
      this.open.count('own', `${player} ${effect}`) >= PLAYER_EFFECTS_MAX && isRevised(entry.here, 'player-shares');
    if (isGreedy || this.open.count('effect', effect) >= OPEN_EFFECTS_MAX) {
      noteLimit('open-effects', effect);
      if (sendOutcome({ effect, input, origin }, { kind: 'rejected', reason: TOO_MANY_EFFECTS }, entry)) return;
      throw new InvalidInputError(`the refusal of ${effect} found no room, because too many events wait`);
    }
    const untilMs = nowMs + this.#limitsOf(effect).withinMs;
    this.open.insert({
      id: this.#next('id'),
      effect,
      // The zones of a region share their secret, so two of them can draw the same numbers.
      key: `${key}-${origin.toString(36)}`,
      origin,
      player,
      input,
      outcome: {},
      marks,
      line: lineOf('queued', effect),
      ticket: null,
      failures: 0,
      reason: '',
      startedAtMs: nowMs,
      untilMs,
      stuckAtMs: null,
      dueMs: untilMs,
    });
    this.#askQueued(effect, entry);
  }

  answered(answer: StepAnswer, entry: Entry): void {
    const { ticket, outcome, value, reason } = answer;
    const [row] = this.open.inOrder('ticket', { from: ticket, below: ticket + 1 });
    if (row === undefined) return;
    if (outcome === 'done') this.#end(row, { kind: 'done', value: fromJsonBytes(value) }, entry);
    // Another node may have tried it before.
    else if (reason === EFFECTS_OFF) this.#end(row, { kind: 'uncertain', key: row.key }, entry);
    else if (outcome === 'refused') this.#end(row, { kind: 'rejected', reason }, entry);
    else this.#pause(row, answer, entry);
    this.#askQueued(row.effect, entry);
  }

  /** Gives up stuck work for an operator, or drops all work of a removed effect. Returns `false` for any other work. */
  skip(id: number, entry: Entry): boolean {
    const row = this.open.get(id);
    if (row === undefined || row.stuckAtMs === null) return false;
    if (!this.#effects.has(row.effect)) {
      for (const each of this.open.by('effect', row.effect)) this.open.delete(each.id);
      return true;
    }
    if (row.line === lineOf('ended', row.effect)) return false;
    this.#end(row, { kind: 'uncertain', key: row.key }, entry);
    this.#askQueued(row.effect, entry);
    return true;
  }

  advance(entry: Entry): void {
    for (let left = DUE_PER_ENTRY_MAX; left > 0; left--) {
      const row = this.open.first('dueMs');
      if (row === undefined || row.dueMs > entry.nowMs) return;
      const outcome = row.outcome[row.effect];
      if (outcome !== undefined) this.#end(row, outcome, entry);
      else if (row.untilMs <= entry.nowMs) this.#giveUp(row, entry);
      else this.open.update(row.id, { line: lineOf('queued', row.effect), dueMs: row.untilMs });
      this.#askQueued(row.effect, entry);
    }
  }

  /** Gives the oldest queued rows their tickets. A try that began in time may finish. */
  #askQueued(effect: string, { nowMs }: Entry): void {
    const { atOnce, tryMs } = this.#limitsOf(effect);
    const line = lineOf('active', effect);
    const max = atOnce - this.open.count('line', line);
    for (const { id, untilMs } of max > 0 ? this.open.by('line', lineOf('queued', effect), { max }) : [])
      if (untilMs > nowMs) this.open.update(id, { line, ticket: this.#next('ticket'), dueMs: untilMs + tryMs });
  }

  /** A failed answer with a value comes from `retryAfter`, or from a leader without a secret. */
  #pause(row: OpenEffect, { value, reason }: StepAnswer, entry: Entry): void {
    const { nowMs } = entry;
    const isWanted = value.length > 0;
    const failures = row.failures + Number(!isWanted);
    if (failures >= this.#limitsOf(row.effect).tries) return this.#giveUp(row, entry);
    const pauseMs = isWanted
      ? Math.max(RETRY_AFTER_MS_MIN, fromJsonBytes(value) as number)
      : Math.min(PAUSE_MS_MAX, PAUSE_MS_MIN * 2 ** Math.min(row.failures, 16));
    this.open.update(row.id, {
      line: lineOf(isWanted ? 'active' : 'paused', row.effect),
      ticket: null,
      failures,
      reason,
      stuckAtMs: row.stuckAtMs ?? (nowMs - row.startedAtMs >= STUCK_MS ? nowMs : null),
      dueMs: Math.min(row.untilMs, nowMs + pauseMs),
    });
  }

  /** Even a row without a try is uncertain, because the world may have tried it before a restore. */
  #giveUp(row: OpenEffect, entry: Entry): void {
    noteLimit('effect-tries', row.effect);
    this.#end(row, { kind: 'uncertain', key: row.key }, entry);
  }

  #end(row: OpenEffect, outcome: EffectOutcome, entry: Entry): void {
    const { nowMs } = entry;
    const isRemoved = !this.#effects.has(row.effect);
    if (!isRemoved && sendOutcome(row, outcome, entry)) return void this.open.delete(row.id);
    this.open.update(row.id, {
      outcome: { [row.effect]: outcome },
      line: lineOf('ended', row.effect),
      ticket: null,
      reason: isRemoved ? NO_SUCH_EFFECT : 'its outcome waits for the log that started it',
      stuckAtMs: row.stuckAtMs ?? nowMs,
      dueMs: isRemoved ? nowMs - (nowMs % REMOVED_MS) + REMOVED_MS : nowMs + CROWDED_MS,
    });
  }

  /** A publish may have removed the effect. Its tries then fail until it returns. */
  #limitsOf(effect: string): EffectLimits {
    return this.#effects.get(effect) ?? DEFAULT_LIMITS;
  }

  /** Newer code may have marked more fields, and may have made the result. The start's first player stays the owner. */
  #marksOf({ effect, marks }: OpenEffect): PersonalMarks {
    const { takes, returns } = this.#effects.get(effect)?.erased ?? NO_MARKS;
    const added = Object.entries(takes).filter(([field]) => !Object.hasOwn(marks.takes, field));
    return {
      ...openPlan.personal,
      input: fieldsMark({ [effect]: fieldsMark({ ...marks.takes, ...Object.fromEntries(added) }) }),
      outcome: fieldsMark({ [effect]: outcomeMark({ ...marks.returns, ...returns }) }),
    };
  }

  #next(counted: 'id' | 'ticket'): number {
    return this.#counts.put({ name: counted, last: (this.#counts.get(counted)?.last ?? 0) + 1 }).last;
  }
}

function lineOf(stage: Stage, effect: string): string {
  return `${stage} ${effect}`;
}

function sendOutcome(
  { effect, input, origin }: Pick<OpenEffect, 'effect' | 'input' | 'origin'>,
  outcome: EffectOutcome,
  { emit }: Entry,
): boolean {
  return emit(finished(effect), { ...input[effect], $outcome: outcome }, { to: origin, keep: 'always' });
}
