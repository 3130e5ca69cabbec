// Checks the rules of `.met`, and lets the region's primary find their rows.
//
// `turns.ts` calls it. The rows come from the log's own tables, so players needn't see them.
import { InvalidInputError } from '../../base/errors.ts';
import { refuseNewCode } from '../../base/former-code.ts';
import type { Spot } from '../../wire/spot.ts';
import type { MetRow, MetRows, MetRule } from '../../world/hooks/looking.ts';
import type { ResetRows } from '../../world/terrain/reset-rows.ts';
import type { Table } from '../../world/tables/table.ts';
import { type FeatureState, tableNamed } from '../core/feature-state.ts';
import { dueRules } from '../timers/due-work.ts';
import type { Described } from '../core/described.ts';
import { cellCountWithin, cellsWithin, NEAR } from '../core/near-rows.ts';
import type { Row } from '../core/rows.ts';
import { mustHaveOneKey, partWith } from './shown-parts.ts';

/** Clients report their ways to within 0.3 metres. */
const MET_METRES_MIN = 0.5;

/** Returns the rules in the author's order. Throws `InvalidInputError` with a sentence for the author. */
export function metRules(o: Described): readonly MetRule[] {
  const { name, plan } = o;
  return [...dueRules(o)].flatMap(([id, { at, metres, sees = 0, table: of }]) => {
    if (metres === undefined) return [];
    const column = partWith(plan.parts, at, 'place');
    if (metres < MET_METRES_MIN)
      throw new InvalidInputError(`"${name}" is met within ${metres} metres: say ${MET_METRES_MIN} or more`);
    if (!at.endsWith(`.${column}`))
      refuseNewCode(`players can't meet ${at}, because a row stands at its first place: name ${column}`);
    mustHaveOneKey(plan.parts, at);
    return [{ at: id, of, column, metres, sees }];
  });
}

/** The result reads each cell once, so use it only until the next entry. */
export function metRows(state: FeatureState, { of, column }: MetRule, resets?: ResetRows): MetRows {
  const table = tableNamed(state, of) as unknown as Table<Row>;
  const described = (row: Row): MetRow => {
    const key = JSON.stringify(table.keyOf(row));
    const place = row[column] as Spot;
    return { key, place, reset: resets?.of(table.name, key, place) };
  };
  const known = new Map<number, readonly MetRow[]>();
  const inCell = (cell: number): readonly MetRow[] => {
    const rows = known.get(cell) ?? table.by(NEAR, cell).map(described);
    known.set(cell, rows);
    return rows;
  };
  let every: readonly MetRow[] | undefined;
  const all = (): readonly MetRow[] => (every ??= [...table].filter((row) => row[column] !== null).map(described));
  return {
    all,
    around(places, metres) {
      if (places.length * cellCountWithin(metres) > table.size) return all();
      return [...new Set(places.flatMap((place) => cellsWithin(place, metres)))].flatMap(inCell);
    },
  };
}
