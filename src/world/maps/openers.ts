// Records for whom each instance was opened, so that one player can't fill the region with empty ones.
//
// `instances.ts` closes the surplus. In a region with zones, each log has a copy of all rows, and judges its own instances.
import { integer } from '../../wire/schema.ts';
import { createTable } from '../tables/of-tables.ts';
import type { RowOf } from '../tables/plan.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import { PLOTS } from '../terrain/terrain.ts';
import type { Floors } from './floors.ts';
import type { PlotRegister } from './plot-register.ts';

// Logs are replayed to what they came to, so these figures stay as they are.
/** A player keeps this many empty runs. A run is a dungeon with all its floors, or the instances of one entry. */
export const EMPTY_RUNS_MAX = 3;
/** A player keeps this many empty instances in all. That bounds a dungeon without a last floor. */
export const EMPTY_INSTANCES_MAX = 64;

const count = integer(0, Number.MAX_SAFE_INTEGER);
/** `player` has made the command that opened the instance, or else has entered it first. `order` names that entry. */
const columns = { id: count, player: count, order: count };
export type Opener = RowOf<typeof columns>;

export class Openers {
  readonly rows: Table<Opener, number>;
  readonly #plots: PlotRegister;
  readonly #floors: Floors;

  constructor(plots: PlotRegister, floors: Floors, undoLog: UndoLog) {
    this.#plots = plots;
    this.#floors = floors;
    this.rows = createTable(
      { name: `${PLOTS}.openers`, columns, key: 'id', by: ['player'], told: [], isFrozen: false },
      undoLog,
    );
  }

  /** Returns false if the instance has an opener, or is gone. */
  add(opener: Opener): boolean {
    const isOpen = this.#plots.open(opener.id)?.isInstance === true;
    if (!isOpen || this.rows.has(opener.id) || !this.#plots.isRevised) return false;
    if (!this.#plots.isMarked('openers')) this.#plots.mark('openers');
    this.rows.insert(opener);
    return true;
  }

  /** Lists the player's instances that should close: those that have been empty for longest, but never the latest. */
  surplusOf(player: number): readonly number[] {
    const own = this.rows.by('player', player);
    if (own.length <= EMPTY_RUNS_MAX) return [];
    const emptySinceMs = (id: number): number => this.#plots.rows.get(id)?.emptySinceMs ?? Infinity;
    const isOpen = (id: number): boolean => this.#plots.open(id) !== undefined;
    const isEmpty = (id: number): boolean => emptySinceMs(id) < Infinity;
    const empty = own
      .filter(({ id }) => isOpen(id) && isEmpty(id))
      .sort((one, other) => emptySinceMs(one.id) - emptySinceMs(other.id));
    const runs = Map.groupBy(empty, ({ id, order }) => this.#floors.firstOf(id) ?? -order);
    const left = [...runs].filter(([first]) =>
      this.#floors.rows.by('first', first).every(({ id }) => !isOpen(id) || isEmpty(id)),
    );
    const ofOldRuns = new Set(left.slice(0, -EMPTY_RUNS_MAX).flatMap(([, run]) => run));
    const beyondMax = empty.filter((each) => !ofOldRuns.has(each)).slice(0, -EMPTY_INSTANCES_MAX);
    return [...ofOldRuns, ...beyondMax].filter(({ order }) => order !== own.at(-1)?.order).map(({ id }) => id);
  }
}
