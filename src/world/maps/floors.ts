// Records which instances are floors of one dungeon. A player on any floor keeps all of them open.
//
// `instances.ts` keeps the timers. In a region with zones, each log has a copy of all rows.
import { integer } from '../../wire/schema.ts';
import { createTable } from '../tables/of-tables.ts';
import type { RowOf } from '../tables/plan.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import type { PlotRegister } from './plot-register.ts';
import { PLOTS } from '../terrain/terrain.ts';

const count = integer(0, Number.MAX_SAFE_INTEGER);
/** `first` is the ID of the dungeon's first floor, which may have closed. */
const columns = { id: count, first: count };
export type Floor = RowOf<typeof columns>;

export class Floors {
  readonly rows: Table<Floor, number>;
  readonly #plots: PlotRegister;

  constructor(plots: PlotRegister, undoLog: UndoLog) {
    this.#plots = plots;
    this.rows = createTable(
      { name: `${PLOTS}.floors`, columns, key: 'id', by: ['first'], told: [], isFrozen: false },
      undoLog,
    );
  }

  add(floor: Floor): void {
    this.#plots.mark('floors');
    this.rows.put(floor);
  }

  /** Lists the floors of this instance's dungeon, in the same order in every log. The first floor leads. */
  idsWith(id: number): readonly number[] {
    const first = this.firstOf(id);
    const ids = first === undefined ? [] : this.rows.by('first', first).map((floor) => floor.id);
    return ids.sort((one, other) => Number(other === first) - Number(one === first) || one - other);
  }

  /** Returns `undefined` for an instance that stands alone. */
  firstOf(id: number): number | undefined {
    return this.rows.get(id)?.first;
  }
}
