// Builds a hidden feature of `seasons`, whose state is in tables, and belongs to one log.
//
// `tally.ts` and `board-feature.ts` use it. Each shard, region and zone has a state of its own, and no row moves.
import type { EntryContext, EventTaker, Feature, NeededStates } from '../../world/core/feature.ts';
import { isIdle, vouched } from '../../world/core/idle-promise.ts';
import { TableZoning } from '../../world/partitions/table-zoning.ts';
import type { Zoning } from '../../world/partitions/zoning.ts';
import { ofTables, type TablesState } from '../../world/tables/of-tables.ts';
import type { Table } from '../../world/tables/table.ts';

/** The archive gets no rows of these tables. */
export const OWN = { told: [], isFrozen: false } as const;

const NO_ROWS_MOVE: Zoning = new TableZoning([]);

export interface Helper<State> extends Pick<Feature, 'name' | 'needs'> {
  readonly promise: 'linearizable' | 'regional';
  readonly events: readonly EventTaker<State>[];
  create(needed: NeededStates): State;
  refusesRemoval?(state: State): string | undefined;
  /** Returns when `work` must run next. */
  dueMs(state: State): number;
  work(state: State, context: EntryContext): void;
}

export function helperFeature<State extends TablesState>({ create, dueMs, work, ...own }: Helper<State>): Feature {
  const feature = vouched<Feature<State>>({
    ...ofTables(create),
    ...own,
    ...(own.promise === 'regional' ? { zoning: NO_ROWS_MOVE } : { slots: { owned: [], watch() {} } }),
    version: 1,
    commands: {},
    queries: {},
    tables: ({ tables }) => tables as readonly Table[],
    // oxlint-disable-next-line eslint/max-params -- logs hand the context to those that name it
    advance(state, nowMs, _tell, _here, context) {
      if (context !== undefined && dueMs(state) <= nowMs) work(state, context);
    },
    due: dueMs,
    [isIdle]: () => true,
  });
  return feature as Feature;
}
