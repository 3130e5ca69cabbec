// Saves and loads the tables of `$plots`.
//
// The last table holds the reservations of zones. A region without zones leaves it out, and the earlier tables say so.
import type { Feature, NeededStates } from '../feature.ts';
import { ofTables, type TablesState } from '../tables/of-tables.ts';
import type { Plots } from './plots.ts';

type Saved = ReturnType<typeof ofTables<Plots>>;

export function savedPlots(create: (needed: NeededStates) => Plots): Saved {
  const inUse = ofTables<TablesState>(create);
  const load: Feature<Plots>['load'] = function* (reader, needed) {
    const plots = create(needed);
    for (const table of plots.tables)
      if (table !== plots.tables.at(-1) || plots.copies.isInUse) yield* table.load(reader);
    plots.undoLog.follow();
    return plots;
  };
  return {
    ...ofTables(create),
    save: (plots, writer) => inUse.save(tablesInUse(plots), writer),
    slices: (plots) => inUse.slices(tablesInUse(plots)),
    load,
  };
}

function tablesInUse({ undoLog, tables, copies }: Plots): TablesState {
  return { undoLog, tables: copies.isInUse ? tables : tables.slice(0, -1) };
}
