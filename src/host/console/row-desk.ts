// Corrects a row of a studio's table, and says which columns staff can correct.
//
// The console asks for a person, and the dashboard's tab Features for the operator.
import { roleToLook } from '../../services/outside/permissions.ts';
import { t } from '../../wire/columns.ts';
import type { AnswerTo } from '../../wire/console/questions.ts';
import { consoleRefusal } from '../../wire/console/session.ts';
import { isObject } from '../../wire/json-checks.ts';
import type { RowValues } from '../../wire/personal.ts';
import { CORRECT } from '../../wire/staff/row-search.ts';
import { roleReaches, WHY_MAX } from '../../wire/staff/staff-calls.ts';
import type { ShownRow } from '../../wire/staff/support-questions.ts';
import type { Feature } from '../../world/core/feature.ts';
import { studioFeatures } from '../../world/core/stock-mark.ts';
import type { Correctable } from '../../world/rows/corrections.ts';
import { callWorld } from '../staff/calls.ts';
import { correctionOf } from '../staff/rows/row-commands.ts';
import { callId } from './call-desk.ts';
import { anyJson, type Desk, desk } from './desk.ts';

const TABLE = /^[\w-]+\.[\w.-]+$/;

const correctRow = desk(
  'correct-row',
  { row: anyJson, set: anyJson, why: t.text(WHY_MAX), id: callId },
  async ({ row, set, why, id }, { world, clock }) => {
    if (!isRow(row) || !isValues(set))
      return consoleRefusal('bad-question', 'A correction needs the row as it was shown, and its new values.');
    const outcome = await callWorld(world, { ...correctionOf(row.of, row, set), why, id }, clock);
    return { kind: 'staff-call', outcome, changes: [] };
  },
);

const columnsToCorrect = desk('editable-columns', {}, (_, { person, own }) => {
  const role = roleToLook({ call: `*.${CORRECT}` });
  return roleReaches(person.role, role)
    ? editableColumns(own)
    : consoleRefusal('not-allowed', `A correction needs the role ${role}.`);
});

export const rowDesks: readonly Desk[] = [correctRow, columnsToCorrect];

function editableColumns(own: readonly Feature[]): AnswerTo<'editable-columns'> {
  const tables = studioFeatures(own).flatMap((feature: Feature & Partial<Correctable>) =>
    [...(feature.plans?.keys() ?? [])].flatMap((table) => {
      const columns = feature.editableColumns?.(table);
      return columns === undefined ? [] : [[`${feature.name}.${table}`, columns] as const];
    }),
  );
  return { kind: 'editable-columns', tables: Object.fromEntries(tables) };
}

/** The gateway checks the rest. */
function isRow(value: unknown): value is ShownRow {
  return isObject(value) && typeof value['of'] === 'string' && TABLE.test(value['of']) && isValues(value['row']);
}

function isValues(value: unknown): value is RowValues {
  return isObject(value);
}
