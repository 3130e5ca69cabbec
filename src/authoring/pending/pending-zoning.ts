// Lets the lock on an unpaid row reach each zone to which that row's thing goes.
//
// `$orders` and `$replies` have this `Zoning`. `outcomes.ts` releases the copies.
// 1. A lock arrives ahead of its thing. Its first log keeps it too, because the row may go back to a place there.
// 2. A release takes the same way as the lock, so it never arrives first.
import { TableZoning, type ZonedState, type ZonedTable } from '../../world/partitions/table-zoning.ts';
import type { CarriedRow, Departure } from '../../world/partitions/zoning.ts';
import { type Lock, pendingTables, type WithPending } from './pending-rows.ts';

const SHARED_LOCKS = 'shared locks';

export class PendingZoning<State extends ZonedState & WithPending> extends TableZoning<State> {
  /** `tables` are the feature's other zoned tables. */
  constructor(feature: string, tables: readonly ZonedTable[]) {
    super([...tables, ...pendingTables(feature)]);
  }

  sendsAhead({ pending }: State, { from, to, things }: Departure): readonly CarriedRow[] {
    return (pending.hasLocks ? pending.share(to, things) : []).map((lock) => ({
      table: SHARED_LOCKS,
      key: lock.record,
      bytes: new TextEncoder().encode(JSON.stringify({ ...lock, sharedWith: [from] })),
    }));
  }

  override put(state: State, row: CarriedRow): string | undefined {
    if (row.table !== SHARED_LOCKS) return super.put(state, row);
    return void state.pending.takeShared(JSON.parse(new TextDecoder().decode(row.bytes)) as Lock);
  }

  override understands(row: CarriedRow): boolean {
    return row.table === SHARED_LOCKS || super.understands(row);
  }
}
