// Saves and loads the tables of `$plots`.
//
// A region leaves out most tables, such as floors and impulses, until it has such a row. The first table says so.
import type { Feature, NeededStates } from '../core/feature.ts';
import { ofTables, type TablesState } from '../tables/of-tables.ts';
import type { Plots } from './plots.ts';

type Saved = ReturnType<typeof ofTables<Plots>>;

export function savedPlots(create: (needed: NeededStates) => Plots): Saved {
  const inUse = ofTables<TablesState>(create);
  const load: Feature<Plots>['load'] = function* (reader, needed) {
    const plots = create(needed);
    for (const table of plots.tables) if (isInUse(plots, table)) yield* table.load(reader);
    plots.impulses.mayHaveRows = plots.impulses.isInUse;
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

function tablesInUse(plots: Plots): TablesState {
  return { undoLog: plots.undoLog, tables: plots.tables.filter((table) => isInUse(plots, table)) };
}

function isInUse(
  { register, copies, floors, impulses, seats, departures, openers, edits, waitingMoves, stays }: Plots,
  table: unknown,
): boolean {
  if (table === impulses.rows) return impulses.isInUse;
  if (table === impulses.stacks) return register.isMarked('boosts');
  if (table === departures.rows) return register.isMarked('departures');
  if (table === openers.rows) return register.isMarked('openers');
  if (table === edits.rows) return register.isMarked('edits');
  if (table === waitingMoves.rows) return register.isMarked('waitingMoves');
  if (table === stays.onLevels.rows) return register.isMarked('levelStays');
  if (table === seats.rows) return register.isMarked('seats');
  return table === copies.reserved ? copies.isInUse : table !== floors.rows || register.isMarked('floors');
}
