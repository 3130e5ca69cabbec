// Tells which columns of a table name players, and whether an index finds a player's rows.
//
// `find-rows.ts` reads other tables page by page. So `authoring/core/table-plans.ts` keeps those in the order of their keys.
import { namesPlayers, type PersonalMarks } from '../../wire/personal-marks.ts';
import { type Fields, keyName, type Plan } from '../tables/plan.ts';

export function namingColumns(marks: PersonalMarks): readonly string[] {
  return Object.entries(marks).flatMap(([name, mark]) => (namesPlayers(mark) ? [name] : []));
}

/** Whether a search for a player must read all rows. */
export function isScanned(plan: Plan<Fields>, marks: PersonalMarks = plan.personal ?? {}): boolean {
  const indexed = [keyName(plan), ...(plan.by ?? []), ...(plan.unique ?? [])];
  return namingColumns(marks).some((name) => marks[name]?.kind !== 'player' || !indexed.includes(name));
}
