// Lists the columns of the audit log that have texts of players, and says whose texts they are.
//
// A log records this with each erasure. So any later release can blank older audit files without the features' code.
import { hasTexts, namesPlayers } from '../../wire/personal-marks.ts';
import type { WrittenColumns } from '../../wire/personal.ts';
import { REVISION, revisionHas } from '../core/revision.ts';
import { type Fields, keyName, keysOf, type Plan } from '../tables/plan.ts';
import { type HeldFeature, type MarkedTable, markedTablesOf, personalRulesOf } from './declared-rows.ts';

/** Returns the columns as JSON, by table. */
export function writtenColumns(
  parts: readonly HeldFeature[],
  revision: number = REVISION,
): Readonly<Record<string, string>> {
  const written: Record<string, string> = {};
  const hasAllTexts = revisionHas(revision, 'all-texts-erased');
  for (const part of parts) {
    for (const [name, columns] of Object.entries(personalRulesOf(part).written ?? {}))
      written[name] = JSON.stringify(columns);
    for (const marked of markedTablesOf(part, hasAllTexts)) {
      const columns = marked.written ?? columnsOf(marked);
      const { plan, name } = marked.table;
      if (hasAllTexts && Object.values(plan.erased ?? {}).some((mark) => namesPlayers(mark) || hasTexts(mark))) {
        const json = JSON.stringify(withFormerColumns(columns, plan));
        written[plan.wasNamed ?? name] ??= json;
        written[name] = json;
        continue;
      }
      if (hasPlayersTexts(columns)) written[marked.table.name] = JSON.stringify(columns);
    }
  }
  return written;
}

function columnsOf({ table, marks, areDeleted }: MarkedTable): WrittenColumns {
  const hasTextKey = keysOf(table.plan).some((name) => marks[name]?.kind === 'text');
  return { key: keyName(table.plan), marks, ...(hasTextKey || areDeleted === true ? { areDeleted: true } : {}) };
}

/** Older lines may have a column under its former name, or one that a publish has hidden or deleted since. */
function withFormerColumns(columns: WrittenColumns, { was = {}, columns: all }: Plan<Fields>): WrittenColumns {
  const former = Object.entries(was).flatMap(([name, before = name]) =>
    columns.marks[name]?.kind === 'player' && !Object.hasOwn(all, before)
      ? [[before, columns.marks[name]] as const]
      : [],
  );
  return {
    ...columns,
    marks: { ...columns.marks, ...Object.fromEntries(former) },
    known: [...Object.keys(all), ...former.map(([name]) => name)],
  };
}

function hasPlayersTexts({ marks, areDeleted: isWhole = false }: WrittenColumns): boolean {
  const all = Object.values(marks);
  return all.some(namesPlayers) && (isWhole || all.some(hasTexts));
}
