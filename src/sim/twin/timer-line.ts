// Checks that each timer of the divided world runs once, and before the calls that find its row.
//
// `twin-judge.ts` has one for each whole log. It takes the due rows from that log's own timers.
import type { DueRow } from '../../authoring/core/due-rows.ts';
import type { Row } from '../../authoring/core/rows.ts';
import { contrasted, type Effects, hasEffect, textOf } from './effects.ts';
import { isAuthored } from './feature-roles.ts';
import type { RuleRun } from './rule-run.ts';
import { AT_THE_END, type Contrast, type TwinDifference } from './twin-report.ts';
import type { WholeLog } from './whole-log.ts';
import { OTHER_REALM } from '../../world/findings/realm-bounds.ts';

/** One log runs at most this many timers before a call. With more, it lets calls overtake them too. */
const DUE_PER_ENTRY_MAX = 256;

interface Waiting extends DueRow {
  readonly rule: string;
  readonly table: string;
  readonly column: string;
  /** The rule has failed, so the row rests before it runs again. */
  isResting: boolean;
}

export class TimerLine {
  /** Names the timers that have run. A refused order can bring such a row back, and its timer then rests. */
  readonly #ran = new Set<string>();
  readonly #whole: WholeLog;
  readonly #due = new Map<string, Waiting>();
  readonly #perRealm: ReadonlySet<string>;

  constructor(whole: WholeLog) {
    this.#perRealm = new Set(whole.features.all.flatMap(({ feature }) => feature.slots?.perRealm ?? []));
    this.#whole = whole;
  }

  /** Notes the rows that are due. Call it once before each entry: one log would run just these timers first. */
  advance(nowMs: number): void {
    this.#take(nowMs);
    for (const [id, waiting] of this.#due) if (this.#rowOf(waiting) === undefined) this.#due.delete(id);
    const open = [...this.#due.values()].filter(({ isResting }) => !isResting);
    if (open.length > DUE_PER_ENTRY_MAX) for (const waiting of open) waiting.isResting = true;
  }

  /** Checks a timer or a turn before the whole log repeats it. */
  runs({ kind, name, feature, due, context, effects }: RuleRun): Contrast | undefined {
    if (due === undefined) return undefined;
    const row = this.#whole.tables.get(`${feature}.${due.at.split('.')[0]}`)?.get(due.key);
    const state = this.#whole.partNamed(feature)?.state;
    if (!isAuthored(state) || state.timers === undefined) return undefined;
    if (textOf(row) !== textOf(due.row)) return { kind: 'rows', ...contrasted(textOf(due.row), textOf(row)) };
    if (kind === 'turn') return undefined;
    const id = `${name} ${due.key}`;
    if (this.#due.get(id)?.forMs !== due.forMs) this.#take(context.nowMs);
    const waiting = this.#due.get(id);
    if (waiting?.forMs !== due.forMs)
      return { kind: 'count', divided: 'the timer runs', whole: 'the timer is not due' };
    this.#ran.add(`${id} ${due.forMs}`);
    if (hasEffect(effects)) this.#due.delete(id);
    else waiting.isResting = true;
    return undefined;
  }

  /** Checks a call by the rows that it has found in the whole log. */
  overtaken({ kind, context, choices }: RuleRun, { found, foundByKey, decision }: Effects): Contrast | undefined {
    if (kind !== 'command' && kind !== 'request') return undefined;
    // Only the whole log has found the other realm's row, and the answer doesn't depend on it.
    if (decision?.kind === 'rejected' && decision.reason === OTHER_REALM) return undefined;
    for (const { rule, table: name, column, key, forMs, isResting } of this.#due.values()) {
      const table = this.#whole.tables.get(name);
      if (isResting || this.#ran.has(`${rule} ${key} ${forMs}`) || forMs >= context.nowMs || table === undefined)
        continue;
      // A timer with `perRealm` waits for its slot to come home. A realm's list waits for no timer.
      if (choices.realm === undefined && this.#perRealm.has(rule)) continue;
      const rows = [...(choices.realm === undefined ? (found.get(table) ?? []) : foundByKey)] as Row[];
      if (!rows.some((row) => found.get(table)?.has(row) && table.keyOf(row) === key && row[column] === forMs))
        continue;
      const divided = `it finds row ${key}, although ${rule} was due ${context.nowMs - forMs} ms earlier`;
      return { kind: 'order', divided, whole: `${rule} runs first` };
    }
    return undefined;
  }

  /** Returns the timers that were due by this time, and have never run. */
  lost(byMs: number): readonly TwinDifference[] {
    this.advance(byMs);
    const lost = [...this.#due.values()].filter(
      ({ rule, key, isResting, forMs }) => !isResting && forMs <= byMs && !this.#ran.has(`${rule} ${key} ${forMs}`),
    );
    const contrast = { kind: 'count', divided: 'the timer never runs', whole: 'the timer runs' } as const;
    return lost.map(({ rule, key }) => ({ rule, where: `for row ${key} ${AT_THE_END}`, ...contrast }));
  }

  #take(nowMs: number): void {
    for (const { feature, state } of this.#whole.features.all) {
      if (!isAuthored(state) || state.timers === undefined || feature.isEverywhere === true) continue;
      for (let due = state.due.take(nowMs); due !== undefined; due = state.due.take(nowMs)) {
        const [part, column = ''] = due.at.split('.');
        const rule = `${feature.name}.${due.at}`;
        this.#due.set(`${rule} ${due.key}`, {
          ...due,
          rule,
          table: `${feature.name}.${part}`,
          column,
          isResting: false,
        });
      }
      state.undoLog.commit();
    }
  }

  #rowOf({ table, key, column, forMs }: Waiting): Row | undefined {
    const row = this.#whole.tables.get(table)?.get(key) as Row | undefined;
    return row?.[column] === forMs ? row : undefined;
  }
}
