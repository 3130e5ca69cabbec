// Runs a feature's due rows in a shard with homes, where each may have to wait for slots.
//
// A row that waits stays due in the feature's own state. So a publish or a shard that is away can't lose its timer.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import type { HomeHooks } from '../../world/division/home-hooks.ts';
import { rowName, type RowTimers } from '../../world/partitions/slot-part.ts';
import { type DueRow, TimedRows } from '../core/due-rows.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { duePerEntry, dueRules, seeTo } from '../timers/due-work.ts';
import type { Described } from '../core/described.ts';

/** A row whose job was given up is due again after this time. No job waits that long for a shard. */
const REST_MS = 25_000;
const WAITING_MAX = 512;

type WaitingRow = Omit<DueRow, 'row'>;

export interface TimersAtHome extends Omit<RowTimers<FeatureState>, 'advance'> {
  /** Hands the due rows to the log. */
  submit(state: FeatureState, entry: EntryContext, homes: HomeHooks): void;
}

export interface WithCarriedRows extends Described {
  /** Returns whose slot has a row of a table without an owner, or 0. Only the engine's own features have such rows. */
  readonly carrierOf?: (row: DueRow['row'], guard: HomeHooks['guard']) => number;
}

export function rowTimers(o: WithCarriedRows): TimersAtHome {
  const rules = dueRules(o);
  const runRow = (state: FeatureState, entry: EntryContext, due: DueRow | undefined): void => {
    const rule = due && rules.get(due.at);
    if (due !== undefined && rule !== undefined) seeTo(state, entry, { due, rule, work: state.due });
  };
  const runs = (state: FeatureState, homes: HomeHooks, due: DueRow, run: () => void): boolean => {
    const { name, plan } = state.due.tableOf(due.at);
    const player =
      plan.owner === undefined ? (o.carrierOf?.(due.row, homes.guard) ?? 0) : (due.row[plan.owner] as number);
    const timer = {
      feature: o.name,
      rule: `${o.name}.${due.at}`,
      player,
      row: rowName(name, due.key),
      body: encoded(due),
    };
    return homes.runsTimer(timer, run);
  };
  return {
    // The rows of `TimedRows` stay first until they have run, so their feature pauses while any waits.
    waitingMax: o.plan.saved === undefined ? WAITING_MAX : 1,
    run: (state, row, entry) => runRow(state, entry, state.due.resume(decoded(row))),
    rest({ due: work }, row, nowMs) {
      const due = work instanceof TimedRows ? work.resume(decoded(row)) : undefined;
      if (due === undefined) return;
      const saved = o.plan.saved?.tables[due.at.split('.')[0] as string];
      work.tableOf(due.at).update(due.key, { ...saved?.delayed?.(due.row as never, nowMs) });
      work.postpone(due, nowMs + REST_MS);
    },
    submit(state, entry, homes) {
      const { due: work } = state;
      if (work instanceof TimedRows) {
        const all = work.all(entry.nowMs, duePerEntry(o)).toSorted((a, b) => a.forMs - b.forMs);
        for (const due of all) runs(state, homes, due, () => runRow(state, entry, work.resume(due)));
        return;
      }
      for (let count = duePerEntry(o); count > 0; count--) {
        const due = work.take(entry.nowMs);
        if (due === undefined) return;
        // The row's slot may leave with the job, so the row must be marked first.
        work.postpone(due, entry.nowMs + REST_MS);
        runs(state, homes, due, () => runRow(state, entry, work.resume(due)));
      }
    },
  };
}

function encoded({ at, key, forMs }: WaitingRow): Uint8Array {
  return new ByteWriter().text(JSON.stringify({ at, key, forMs })).finish();
}

function decoded(row: Uint8Array): WaitingRow {
  return JSON.parse(new ByteReader(row).text()) as WaitingRow;
}
