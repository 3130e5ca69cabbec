// Moves a player's mirrored rows between the logs of a region, together with their partition.
//
// `copies-feature.ts` offers it to `$zones`. The copies travel, so no rule waits for the source after an edge. The log
// that they leave ends its subscription. The next log subscribes with their digests, and gets the changes that they missed.
import { MIRRORS } from '../../wire/events/mirrors.ts';
import { playerTable, TableZoning } from '../../world/partitions/table-zoning.ts';
import type { CarriedRow, Partition } from '../../world/partitions/zoning.ts';
import { type Copies, playersPlan } from './copies.ts';

const AT_ONCE = 0;

export class CopiesZoning extends TableZoning<Copies> {
  constructor() {
    super([playerTable(`${MIRRORS}.players`, playersPlan)]);
  }

  override take(state: Copies, partition: Partition): readonly CarriedRow[] {
    const rows = super.take(state, partition);
    if (partition.kind === 'player' && rows.length > 0) state.asks.put({ player: partition.player, atMs: AT_ONCE });
    return rows;
  }

  override put(state: Copies, row: CarriedRow): string | undefined {
    const player = Number(row.key);
    const mark = state.undoLog.mark();
    // The log makes an empty row for a visitor whose visit has arrived first.
    state.players.delete(player);
    const fault = super.put(state, row);
    if (fault === undefined) state.asks.put({ player, atMs: AT_ONCE });
    else state.undoLog.undo(mark);
    return fault;
  }

  /** A zone must end its subscriptions before it closes. */
  override isEmpty(state: Copies): boolean {
    return super.isEmpty(state) && state.asks.size === 0;
  }
}
