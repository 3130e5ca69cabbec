// Remembers the rows that `.opened` has changed on an edited map, so that the players beside them meet them again.
//
// `space-rules.ts` has one for its log, which outlasts each publish. No rule reads it and no log saves it, because a
// new primary meets rows again anyway.
import type { LatLon } from '../../base/earth.ts';
import type { Table } from '../tables/table.ts';
import { CHANGES_MAX, type UndoLog } from '../tables/undo-log.ts';
import { plotAt } from './plot-grid.ts';

export class ResetRows {
  readonly #resets = new Map<string, number>();
  #count = 0;

  /** A row counts only on the map that has opened. Otherwise each new instance could trigger its portal again. */
  of(table: string, key: string, place: LatLon): number | undefined {
    return this.#resets.size === 0 ? undefined : this.#resets.get(`${plotAt(place)} ${table} ${key}`);
  }

  /** Call it before the rules of `.opened`, and call the result if they have taken effect. */
  watch(tables: readonly Table[], undoLog: UndoLog, plot: number): () => void {
    const formerRows = ({ name }: Table) => [undoLog.replacedIn(name), undoLog.deletedFrom(name)];
    const watched = tables.map((table) => ({ table, earlier: formerRows(table) }));
    return () => {
      // The primary needs a reset only until its next look.
      if (this.#resets.size > CHANGES_MAX) this.#resets.clear();
      for (const { table, earlier } of watched) {
        const former = formerRows(table).flatMap((rows, at) => rows.slice(earlier[at]?.length));
        if (former.length === 0) continue;
        const written = undoLog.changed().filter((each) => each.table === table.name);
        const texts = new Set(written.map(({ row }) => JSON.stringify(row)));
        for (const row of former.filter((each) => !texts.has(JSON.stringify(each))))
          this.#resets.set(`${plot} ${table.name} ${JSON.stringify(table.keyOf(row))}`, ++this.#count);
      }
    };
  }
}
