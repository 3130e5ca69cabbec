// Gives a studio's feature the command `$correct`, by which staff change or delete one row.
//
// It runs as a rule, so shards and zones bring it to its row, and timers, bags and mirrors follow.
// A convergent feature also gets its search here, because no log has its tables.
import { type Decision, done, InvalidInputError, rejected } from '../../base/errors.ts';
import { shortened } from '../../base/shortened.ts';
import {
  CHANGED_SINCE,
  compareKeys,
  correctRow,
  isSameValue,
  type LogRows,
  NOT_CORRECTABLE,
  type RowCorrection,
  type RowSearch,
} from '../../wire/staff/row-search.ts';
import { type Correctable, SENTENCE_MAX } from '../../world/rows/corrections.ts';
import { type Command, command, type CommandContext } from '../../world/core/feature.ts';
import { isRevised } from '../../world/core/revision.ts';
import { RowFilter, visibleRow } from '../../world/rows/row-filter.ts';
import { RowKey } from '../../world/tables/compound-key.ts';
import { type Fields, keysOf, type Plan } from '../../world/tables/plan.ts';
import type { Parts } from '../context.ts';
import { type RuleOptions, runRule } from '../entry.ts';
import type { FeatureState } from '../feature-state.ts';
import type { MergedTable } from '../merged-table.ts';
import { reject } from '../reject.ts';
import { tableIn } from '../row-edits.ts';
import { type Row, WrittenRows } from '../rows.ts';

type Rules = Pick<Correctable, 'plans' | 'editFault'>;

export function correctCommand(rules: Rules, options: RuleOptions): Command<FeatureState> {
  const apply = (state: FeatureState, edit: RowCorrection, context: CommandContext): Decision<unknown> => {
    // Copies of 0.2.0 give this answer too.
    if (!isRevised(context.here, 'row-corrections')) return rejected('unknown-call');
    const rows = state.parts[edit.table];
    if (!(rows instanceof WrittenRows)) return refusal(`there is no table ${edit.table}`);
    return runRule(state, context, options, () =>
      orRefusal(() => {
        // A key alone may not name the row's player.
        rows.watch?.writes(edit.was);
        return corrected(rules, rows, edit, context.nowMs);
      }),
    );
  };
  return command('operator', correctRow, apply as never);
}

export function correctMerged(
  rules: Rules & { readonly parts: Parts },
  rows: MergedTable,
  edit: RowCorrection,
  nowMs: number,
): Decision<null> {
  const columns = Object.entries(tableIn(rules.parts, edit.table)?.columns ?? {});
  const [counter] =
    columns.find(([name, column]) => column['~column'].traits.includes('counter') && name in (edit.set ?? {})) ?? [];
  if (counter !== undefined) return refusal(`${counter} is a counter, and two copies could both add the difference`);
  return orRefusal(() => corrected(rules, rows, edit, nowMs)) ?? done(null);
}

function corrected(
  { plans, editFault }: Rules,
  rows: Pick<WrittenRows, 'get' | 'update' | 'delete'>,
  { table, was, set }: RowCorrection,
  nowMs: number,
): Decision<never> | null {
  const plan = plans.get(table);
  if (plan === undefined) return refusal(`there is no table ${table}`);
  const before = rows.get(checkedKeyOf(plan, was));
  if (before === undefined || !isAsSeen(plan, before, was))
    return reject(CHANGED_SINCE, 'the row is not as it was seen. Find it again');
  const fault = editFault({ table, before, set, nowMs });
  if (fault !== undefined) return refusal(fault);
  if (set === null) rows.delete(before);
  else rows.update(before, set);
  return null;
}

/** Returns the key columns of a row from outside. Throws `InvalidInputError` if one doesn't fit. */
export function checkedKeyOf(plan: Plan<Fields>, row: Row): Row {
  return Object.fromEntries(keysOf(plan).map((name) => [name, plan.columns[name]?.parse(row[name], name)]));
}

/** `was` must have all columns that a search shows. It may have the hidden ones too. */
function isAsSeen(plan: Plan<Fields>, row: Row, was: Row): boolean {
  const visible = visibleRow(plan, row);
  return Object.keys({ ...visible, ...was }).every(
    (name) => isSameValue(was[name], visible[name]) || isSameValue(was[name], row[name]),
  );
}

export function refusal(sentence: string): Decision<never> {
  return reject(NOT_CORRECTABLE, shortened(sentence, SENTENCE_MAX));
}

/** A value that doesn't fit is the caller's mistake, and no fault of the feature. */
export function orRefusal<Result>(work: () => Result): Result | Decision<never> {
  try {
    return work();
  } catch (cause) {
    if (cause instanceof InvalidInputError) return refusal(cause.message);
    throw cause;
  }
}

/** A merged table has no indexes, so only a search by key is quick. */
export function searchMerged(plan: Plan<Fields>, rows: MergedTable, search: RowSearch): Decision<LogRows> {
  try {
    const [filter, names] = [new RowFilter(plan, search), keysOf(plan)];
    const keys = new RowKey(names);
    const hasKey = filter.leading(names).length === names.length;
    const rest = (hasKey ? [rows.get(Object.fromEntries(filter.columns)) ?? []].flat() : rows.all())
      .filter((row) => filter.has(row) && (search.after === null || compareKeys(keys.of(row), search.after) > 0))
      .sort((one, other) => compareKeys(keys.of(one), keys.of(other)));
    return done(filter.page(rest, true, search.max));
  } catch (cause) {
    if (cause instanceof InvalidInputError) return rejected('invalid-input', shortened(cause.message, SENTENCE_MAX));
    throw cause;
  }
}
