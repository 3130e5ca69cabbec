// Gives a studio's feature the command `$correct`, by which staff change or delete one row.
//
// It runs as a rule, so shards and zones bring it to its row, and timers, bags and mirrors follow.
import { type Decision, InvalidInputError } from '../../base/errors.ts';
import { shortened } from '../../base/shortened.ts';
import {
  CHANGED_SINCE,
  correctRow,
  isSameValue,
  NOT_CORRECTABLE,
  type RowCorrection,
} from '../../wire/staff/row-search.ts';
import { type Correctable, SENTENCE_MAX } from '../../world/rows/corrections.ts';
import { type Command, command, type CommandContext } from '../../world/core/feature.ts';
import { visibleRow } from '../../world/rows/row-filter.ts';
import { type Fields, keysOf, type Plan } from '../../world/tables/plan.ts';
import type { RuleOptions } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { runForStaff } from '../pending/pending-command.ts';
import { reject } from '../core/reject.ts';
import { type Row, WrittenRows } from '../core/rows.ts';

export type CorrectionRules = Pick<Correctable, 'plans' | 'editFault'>;

export function correctCommand(rules: CorrectionRules, options: RuleOptions): Command<FeatureState> {
  const apply = (state: FeatureState, edit: RowCorrection, context: CommandContext): Decision<unknown> => {
    const rows = state.parts[edit.table];
    if (!(rows instanceof WrittenRows)) return refusal(`there is no table ${edit.table}`);
    return runForStaff(state, context, options, () =>
      orRefusal(() => {
        // A key alone may not name the row's player.
        rows.watch?.writes(edit.was);
        return corrected(rules, rows, edit, context.nowMs);
      }),
    );
  };
  return command('operator', correctRow, apply as never);
}

export function corrected(
  { plans, editFault }: CorrectionRules,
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
