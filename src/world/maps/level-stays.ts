// Keeps what a player's stay has only on levels: its heights, and how the player may move.
//
// `stays.ts` and `waiting-moves.ts` write it beside their own rows, whose columns are released.
// Invariant: a player has no row while all its values are empty. So a world without levels saves no such table.
import type { LatLon } from '../../base/earth.ts';
import { hasHeight, LEVEL_UP, LEVEL_UP_SPAN } from '../../base/height.ts';
import { type Movement, MOVEMENTS } from '../../base/levels/level.ts';
import { integer, oneOf } from '../../wire/schema.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Plan, RowOf } from '../tables/plan.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import { PLOTS } from '../terrain/terrain.ts';
import type { PlotRegister } from './plot-register.ts';

export const LEVEL_STAYS: string = `${PLOTS}.levelStays`;

/** It's 0 for a flat place. */
const height = integer(0, LEVEL_UP + LEVEL_UP_SPAN);
const columns = {
  player: integer(0, Number.MAX_SAFE_INTEGER),
  up: height,
  instanceUp: height,
  waitingUp: height,
  movement: oneOf(MOVEMENTS),
};
type Row = RowOf<typeof columns>;
type Height = 'up' | 'instanceUp' | 'waitingUp';

export const levelStaysPlan: Plan<typeof columns, 'player'> = {
  name: LEVEL_STAYS,
  columns,
  key: 'player',
  personal: { player: { kind: 'player' } },
  told: [],
  isFrozen: false,
};

const EMPTY: Omit<Row, 'player'> = { up: 0, instanceUp: 0, waitingUp: 0, movement: 'walk' };

export class LevelStays {
  readonly rows: Table<Row, number>;
  readonly #plots: PlotRegister;

  constructor(plots: PlotRegister, undoLog: UndoLog) {
    this.#plots = plots;
    this.rows = createTable(levelStaysPlan, undoLog);
  }

  /** Adds the stored height to a place, if it has one. */
  placeOf(player: number, which: Height, lat: number, lon: number): LatLon {
    const up = this.rows.get(player)?.[which] ?? 0;
    return up === 0 ? { lat, lon } : { lat, lon, up };
  }

  movementOf(player: number): Movement {
    return (this.rows.get(player) ?? EMPTY).movement;
  }

  set(player: number, change: Partial<typeof EMPTY>): void {
    const row = { player, ...(this.rows.get(player) ?? EMPTY), ...change };
    if (row.up + row.instanceUp + row.waitingUp === 0 && row.movement === 'walk') return void this.rows.delete(player);
    if (!this.#plots.isMarked('levelStays')) this.#plots.mark('levelStays');
    this.rows.put(row);
  }
}

export function upOf(place: LatLon): number {
  return hasHeight(place) ? place.up : 0;
}
