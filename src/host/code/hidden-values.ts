// Names the tables and columns of convergent features that a change hides.
//
// `publish.ts` calls it. These values aren't in any log, so no trial finds them. Copies store them by name and never
// move them.
import { isConvergent } from '../../world/convergent/feature.ts';
import type { Feature } from '../../world/core/feature.ts';

export function hiddenValueLines(former: readonly Feature[], next: readonly Feature[]): readonly string[] {
  return former.filter(isConvergent).flatMap(({ name, promise, shownTables = {} }) => {
    const tables = next.find((each) => each.name === name)?.shownTables ?? {};
    const hidden = Object.entries(shownTables).flatMap(([table, { columns, key }]) => {
      const kept = tables[table]?.columns;
      if (kept === undefined) return [table];
      const gone = Object.keys(columns).filter((column) => !key.includes(column) && !Object.hasOwn(kept, column));
      return gone.map((column) => `${table}.${column}`);
    });
    return hidden.map(
      (path) =>
        `This change hides the values of ${name}.${path}. A ${promise} feature can't move them with .was. ` +
        'The previous file shows them again.',
    );
  });
}
