// Counts the online players of each map, in a world with channels. Stays can't, because offline players have them too.
//
// `channels.ts` writes the rows. In a region with zones, a seat travels with its player.
import { boolean, integer, nullable } from '../../wire/schema.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Plan, RowOf } from '../tables/plan.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import { PLOTS } from '../terrain/terrain.ts';
import type { PlotRegister } from './plot-register.ts';

export const SEATS: string = `${PLOTS}.seats`;
/** No map has this ID. The next sweep seats the players who have it. */
export const WAITING = 0;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const columns = {
  player: count,
  /** The map that the player is on, or goes back to. It's `null` until a sent player has entered. */
  map: nullable(count),
  /** Whether a log has chosen the channel without knowing if it has room. */
  isSent: boolean(),
};
type Seat = RowOf<typeof columns>;

export const seatsPlan: Plan<typeof columns, 'player'> = {
  name: SEATS,
  columns,
  key: 'player',
  by: ['map'],
  personal: { player: { kind: 'player' } },
  told: [],
  isFrozen: false,
};

export class Seats {
  readonly rows: Table<Seat, number>;
  readonly #plots: PlotRegister;

  constructor(plots: PlotRegister, undoLog: UndoLog) {
    this.#plots = plots;
    this.rows = createTable(seatsPlan, undoLog);
  }

  put(seat: Seat): void {
    if (!this.#plots.isMarked('seats')) this.#plots.mark('seats');
    this.rows.put(seat);
  }

  isSent(player: number): boolean {
    return this.rows.get(player)?.isSent === true;
  }

  takenOn(map: number): number {
    return this.rows.count('map', map);
  }
}
