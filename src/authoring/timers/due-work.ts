// Runs the timers of a feature: the rules of `.at` for rows whose time has come.
//
// `due-rows.ts` finds those rows. Each timer runs as one rule of an entry.
import { laterWatcher, timerWork } from '../../base/later-work.ts';
import { refuseNewCode } from '../../base/former-code.ts';
import { countsAsFormer } from '../../base/rule-memory.ts';
import { enterRow, leaveRow } from '../../base/running-rule.ts';
import { StepLimitError } from '../../base/step-budget.ts';
import { type ArgumentShape, noteCall } from '../../base/rule-call.ts';
import { shapeOfPart } from '../core/argument-shapes.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { rowId } from '../../world/zones/pointers.ts';
import { keyText } from '../../world/partitions/table-zoning.ts';
import { ABSENT_MS, attempt, zoneHooksOf } from '../../world/division/zone-guard.ts';
import { type DueRow, DueRows, type DueWork } from '../core/due-rows.ts';
import { type Entry, type FollowedRule, type RuleOptions, runRule } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import type { DueRun } from '../core/plan.ts';
import type { ReadRows, Row } from '../core/rows.ts';
import { UNPAID_MS, WAITS_FOR_ROWS, type WithPendingWork } from '../core/unpaid-waits.ts';
import { type Described, optionsOf } from '../core/described.ts';
import { noteGiven, textMarks } from '../core/typed-texts.ts';
import { isTable } from '../core/table.ts';
import { erasedMarks } from '../core/written-texts.ts';
import type { PersonalMarks } from '../../wire/personal-marks.ts';

// Logs replay by these figures, so they must stay.
/** One entry runs this many timers, and the next entry goes on. */
const DUE_PER_ENTRY_MAX = 256;
/** A row waits this long after its rule has rejected or thrown. */
export const AGAIN_MS = 60_000;
/** A row that had a reduced budget waits this much longer, so that it doesn't follow the same endless rows again. */
const APART_MS = 11_000;

/** Runs the timers that are due. One that fails is postponed, and the others go on. */
export function dueWork(o: Described): (state: FeatureState, entry: EntryContext) => void {
  const rules = dueRules(o);
  refuseSecondTimers(o);
  return (state, entry) => {
    for (let count = duePerEntry(o); count > 0; count--) {
      const due = state.due.take(entry.nowMs);
      const rule = due && rules.get(due.at);
      if (due === undefined || rule === undefined) return;
      seeTo(state, entry, { due, rule, work: state.due });
    }
  };
}

function refuseSecondTimers({ name, plan: { due } }: Described): void {
  for (const [index, { at, metres }] of due.entries()) {
    if (metres === undefined && due.findIndex((each) => each.at === at) < index)
      refuseNewCode(`"${name}" has two rules for ${at}, and only one can run: join them`);
  }
}

export function duePerEntry({ plan }: Described): number {
  return plan.saved?.duePerEntry ?? DUE_PER_ENTRY_MAX;
}

interface DueRule extends DueRun {
  readonly options: RuleOptions;
  /** Its rows travel under this name. */
  readonly table: string;
  readonly rowShape: ArgumentShape;
  /** Only such a rule can bring a debtor goods. */
  readonly isInEconomy: boolean;
  /** Has the marks of its rows, if they have texts. */
  readonly texts: PersonalMarks | undefined;
}

interface DueTask {
  readonly due: DueRow;
  readonly rule: DueRule;
  readonly work: Pick<DueWork, 'done' | 'postpone'>;
}

/**
 * Names the rules by their columns. A further `.met` for a column gets a number, as in `guards.place#2`. Only kept code
 * can have a further `.at`, which never runs.
 */
export function dueRules(o: Described): ReadonlyMap<string, DueRule> {
  const rules = new Map<string, DueRule>();
  for (const [index, rule] of o.plan.due.entries()) {
    const earlier = o.plan.due.slice(0, index).filter(({ at }) => at === rule.at).length;
    if (earlier > 0 && rule.metres === undefined) continue;
    const name = earlier === 0 ? rule.at : `${rule.at}#${earlier + 1}`;
    const options = { ...optionsOf(o, `${o.name}.${name}`), staysHere: true } as const;
    const [part = ''] = rule.at.split('.');
    const rows = o.plan.parts[part];
    const [rowShape, texts] = [shapeOfPart(rows), isTable(rows) ? textMarks(erasedMarks(rows)) : undefined];
    const [table, isInEconomy] = [`${o.name}.${part}`, o.plan.guarantee === 'linearizable'];
    rules.set(name, { ...rule, run: fromOwnRow(o, rule), options, table, rowShape, texts, isInEconomy });
  }
  return rules;
}

/** A timer's own row counts as the first thing of its rule. */
function fromOwnRow({ plan }: Described, { at, run }: DueRun): DueRun['run'] {
  if (plan.findings === undefined || plan.guarantee !== 'regional') return run;
  const [part = ''] = at.split('.');
  return (context, row, player) => {
    (context as Readonly<Record<string, ReadRows | undefined>>)[part]?.watch?.startsAt(row as Row);
    return run(context, row, player);
  };
}

/**
 * Runs a rule with its row. Afterwards the row has another time: that of the rule, or a later one where it failed.
 * Returns `false` if the rule was undone, because another zone has rows of a player that it needs.
 */
export function seeTo(state: FeatureState, entry: Entry, task: DueTask): boolean {
  const zoned = state.call.guard;
  const guard = zoned?.follow(entry, true);
  if (zoned === undefined || guard === undefined) return runDue(state, entry, task, guard);
  const { due, rule, work } = task;
  // A turn waits for its primary's look in any log, so calls may come before it.
  const isTimer = work instanceof DueRows;
  return attempt(entry, { subject: rowId(rule.table, keyText(due.key)), rule: rule.options.at, isTimer }, () => {
    zoned.runsFor(rule.table, due.row);
    return runDue(state, entry, task, guard);
  });
}

/** Runs the timers that have waited for another zone, in the order in which they came due. */
export function waitingWork(o: Described): (state: FeatureState, entry: EntryContext) => void {
  const rules = new Map(Array.from(dueRules(o).values(), (rule) => [rule.options.at, rule]));
  return (state, entry) => {
    const [work, reruns] = [state.due, zoneHooksOf(entry)?.reruns];
    if (reruns === undefined || !(work instanceof DueRows)) return;
    let room = DUE_PER_ENTRY_MAX;
    for (const timer of reruns.waitingTimers()) {
      const rule = rules.get(timer.rule);
      if (rule === undefined) continue;
      const key = timer.subject.slice(rowId(rule.table, '').length);
      // An empty try ends the holds of a timer that an older one has cancelled.
      if (work.isCancelled(rule.at, key)) reruns.attempt(timer, () => true);
      const due = timer.isReady ? work.takeEarly(rule.at, key) : undefined;
      if (due === undefined) continue;
      seeTo(state, entry, { due, rule, work });
      if (--room === 0) return;
    }
  };
}

function runDue(state: FeatureState, entry: Entry, { due, rule, work }: DueTask, guard?: FollowedRule): boolean {
  const againMs = entry.nowMs + AGAIN_MS;
  state.call.tap?.due(due);
  noteCall(rule.options.at, 0, due.row, rule.rowShape);
  const within = nestedContextOf(entry);
  const takeBack = within.mark();
  const moved = within.moved();
  const waitForRows = (): false => {
    takeBack();
    work.postpone(due, entry.nowMs + ABSENT_MS);
    return false;
  };
  // A creature's turns are the world's work, whoever is near.
  const watcher = work instanceof DueRows ? laterWatcher : undefined;
  watcher?.begin(undefined, timerWork(rule.table, due.key), rule.rowShape.playerIn?.(due.row as never) || 0);
  if (!countsAsFormer) enterRow(numberOf(due));
  try {
    const run = (context: object, row: Row): unknown => {
      const player = rule.rowShape.playerIn?.(due.row as never) || 0;
      state.call.payer = { kind: work instanceof DueRows ? 'timer' : 'turn', player };
      noteGiven(rule.texts, due.row);
      return rule.run(context, row);
    };
    const isTimer = work instanceof DueRows;
    const decision =
      (state as WithPendingWork).runDue?.(entry, rule.options, { due, isTimer, run }) ??
      runRule(state, entry, rule.options, (given) => run(given, due.row));
    if (guard?.wasAbsent() === true) return waitForRows();
    if (decision === WAITS_FOR_ROWS) {
      work.postpone(due, entry.nowMs + UNPAID_MS);
      // Only the primary can repeat a meeting.
      return isTimer;
    }
    if (decision.kind === 'rejected') work.postpone(due, againMs);
    else work.done(due);
    if (rule.isInEconomy) within.collectDebts(moved);
  } catch (cause) {
    if (guard?.wasAbsent() === true) return waitForRows();
    takeBack();
    const atMs = cause instanceof StepLimitError && cause.isReduced ? againMs + APART_MS : againMs;
    within.failed(rule.options.at, cause, atMs);
    work.postpone(due, atMs);
  } finally {
    within.nameMoves(moved, rule.options.at);
    leaveRow();
    watcher?.end();
  }
  return true;
}

/** Names a row in a skip. */
function numberOf({ key }: DueRow): number {
  if (typeof key === 'number' && Number.isSafeInteger(key) && key >= 0) return key;
  let hash = 0;
  const text = typeof key === 'string' ? key : keyText(key);
  for (let at = 0; at < text.length; at++) hash = (Math.imul(hash, 65_599) + text.charCodeAt(at)) >>> 0;
  return hash;
}
