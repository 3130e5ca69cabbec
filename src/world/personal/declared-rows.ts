// Reads what a feature declares about its data of players: by the marks of its columns, or by its `PersonalRules`.
//
// Exports, erasures and the search for idle guests ask here.
import type { PersonalMarks } from '../../wire/personal-marks.ts';
import type { PersonalRow } from '../../wire/personal.ts';
import type { Feature } from '../core/feature.ts';
import { traitsOf } from '../core/stock-mark.ts';
import type { Table } from '../tables/table.ts';
import type { PersonalRules, PersonalTable } from '../hooks/personal-rules.ts';

/** A feature with its state. */
export interface HeldFeature {
  readonly feature: Feature;
  readonly state: unknown;
  /** The feature was removed from its log. */
  readonly isRetired?: boolean;
  /** The log's events have it, because only former code may know a skipped one. */
  readonly allKept?: (event: string) => Iterable<Feature>;
}

/** A table with its rules, and the marks that apply to it. */
export interface MarkedTable extends PersonalTable {
  readonly table: Table;
  readonly marks: PersonalMarks;
}

/** The features that `world()` adds have rules too, although they go with a studio's code. */
export function personalRulesOf({ feature }: Pick<HeldFeature, 'feature'>): PersonalRules {
  return (feature.name.startsWith('$') ? feature.stockTraits : traitsOf(feature))?.personal ?? {};
}

export function tablesOf({ feature, state }: HeldFeature): readonly Table[] {
  return feature.tables?.(state) ?? [];
}

/** A studio's copy of a stock feature has the same tables, so their rules apply to the copy too. */
export function markedTablesOf(part: HeldFeature, hasAllTexts: boolean = true): readonly MarkedTable[] {
  const declared = part.feature.stockTraits?.personal?.tables;
  return tablesOf(part).map((table) => ({
    table,
    marks: (hasAllTexts ? table.plan.erased : undefined) ?? table.plan.personal ?? {},
    ...declared?.[table.name],
  }));
}

/** Returns a function that lists a player's rows that no marks find. */
export function unmarkedRowsIn(part: HeldFeature): (player: number) => readonly PersonalRow[] {
  const rules = personalRulesOf(part);
  const tables = new Map(tablesOf(part).map((table) => [table.name, table]));
  return (player) => [
    ...(rules.rowsOf?.(player, part.state, tables) ?? []),
    ...((part.isRetired === true ? rules.retiredRowsOf?.(player, tables) : undefined) ?? []),
  ];
}
