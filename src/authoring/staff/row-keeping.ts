// Tells a restore how the hidden tables of a feature record its row numbers and timers.
//
// `logged-feature.ts` hands it to the engine. A rule of `.at` may send goods without writing its row. Only the hidden
// tables then show that the rule has run.
import type { RowKeeping, TimedRow } from '../../world/hooks/row-keeping.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { EARLIER } from '../core/hidden-names.ts';

export const rowKeeping: RowKeeping<FeatureState> = {
  tables: ({ tables, hidden }) =>
    tables.filter(({ name }) => name !== hidden?.reached.name && name !== hidden?.again.name),
  timers: ({ timers }) => timers,
  followTimers({ hidden }) {
    if (hidden === undefined) return () => undefined;
    const { reached, again } = hidden;
    const known = new Map(Array.from(reached, ({ name, count, key }) => [name, `${count} ${key}`]));
    const rowOf = (column: string, key: unknown): TimedRow => ({
      table: `${reached.name.split('.', 1).join()}.${column.split('.', 1).join()}`,
      key: JSON.parse(String(key)) as Value,
    });
    return (row, table) => {
      if (table === again.name) return rowOf(String(row['at']), row['key']);
      const [name, progress] = [String(row['name']), `${String(row['count'])} ${String(row['key'])}`];
      // The progress before an entry names a row that an earlier entry has handled.
      if (!isTimer(name) || known.get(name) === progress) return undefined;
      known.set(name, progress);
      return rowOf(name, row['key']);
    };
  },
  continueNumbers({ hidden }, newest, formerName) {
    for (const row of newest.hidden?.reached ?? []) {
      const name = formerName(row.name);
      if (!isTimer(name) && row.count > (hidden?.reached.get(name)?.count ?? 0)) hidden?.reached.put({ ...row, name });
    }
  },
};

function isTimer(name: string): boolean {
  return name.includes('.') && !name.startsWith(EARLIER);
}
