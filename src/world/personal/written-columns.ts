// Lists the columns of the audit log that have texts of players, and says whose texts they are.
//
// A log records this with each erasure. So any later release can blank older audit files without the features' code.
import { namesPlayers, type PersonalMark } from '../../wire/personal-marks.ts';
import type { WrittenColumns } from '../../wire/personal.ts';
import { keyName, keysOf } from '../tables/plan.ts';
import { type HeldFeature, type MarkedTable, markedTablesOf, personalRulesOf } from './declared-rows.ts';

/** Returns the columns as JSON, by table. */
export function writtenColumns(parts: readonly HeldFeature[]): Readonly<Record<string, string>> {
  const written: Record<string, string> = {};
  for (const part of parts) {
    for (const [name, columns] of Object.entries(personalRulesOf(part).written ?? {}))
      written[name] = JSON.stringify(columns);
    for (const marked of markedTablesOf(part)) {
      const columns = marked.written ?? columnsOf(marked);
      if (hasTexts(columns)) written[marked.table.name] = JSON.stringify(columns);
    }
  }
  return written;
}

function columnsOf({ table, marks, areDeleted }: MarkedTable): WrittenColumns {
  const hasTextKey = keysOf(table.plan).some((name) => marks[name]?.kind === 'text');
  return { key: keyName(table.plan), marks, ...(hasTextKey || areDeleted === true ? { areDeleted: true } : {}) };
}

function hasTexts({ marks, areDeleted: isWhole = false }: WrittenColumns): boolean {
  const all = Object.values(marks);
  return all.some(namesPlayers) && (isWhole || all.some(isWritten));
}

function isWritten(mark: PersonalMark): boolean {
  if (mark.kind === 'fields') return Object.values(mark.of).some(isWritten);
  return mark.kind === 'list' ? isWritten(mark.of) : mark.kind === 'text';
}
