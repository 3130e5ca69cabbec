// Says how a region's maps tie rows at a restore.
//
// `tied-rows.ts` shows it each written row.
// 1. A kept row never lies on a map that has gone back. A row that goes back never lies on a map that stays closed.
// 2. Counters and saved places tie nothing. All players share those entries, so nearly every row would stay.
// 3. A player's heights stay or go back together with the places that they belong to.
import { plotAt } from '../../world/terrain/plot-grid.ts';
import { LEVEL_STAYS } from '../../world/maps/level-stays.ts';
import type { PlotRow } from '../../world/maps/plot-register.ts';
import type { Plots } from '../../world/maps/plots.ts';
import { NEWCOMER_MOVES, type StayRow, STAYS } from '../../world/maps/stays.ts';
import { WAITING_MOVES } from '../../world/maps/waiting-moves.ts';
import { PLOTS } from '../../world/terrain/terrain.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';

/** `stays`: the row adds a map. Other rows may hold the IDs of its objects, so the map keeps its own ID and plot. */
export type PlotWrite = 'ties' | 'ties-nothing' | 'stays';

const UNMOVED = stateOfStay({ instance: 0, moves: NEWCOMER_MOVES, speed: null });
const WITH_HEIGHTS = [STAYS, WAITING_MOVES, LEVEL_STAYS];

export class LaterPlots {
  /** On these plots, an instance has opened, or an instance or a map has closed. */
  readonly changed: Set<number> = new Set();
  readonly #restoredIds: ReadonlySet<number>;
  readonly #stays: Map<number, string>;
  readonly #movements: Map<number, string>;
  readonly #codes: Map<unknown, unknown>;
  #plots: Plots | undefined;

  /** `parts` have the restored state. */
  constructor(parts: readonly RunningFeature[]) {
    const { register, stays } = plotsIn(parts) ?? {};
    this.#restoredIds = new Set(Array.from(register?.rows ?? [], ({ id }) => id));
    this.#stays = new Map(Array.from(stays?.rows ?? [], (row) => [row.player, stateOfStay(row)]));
    this.#movements = new Map(Array.from(stays?.onLevels.rows ?? [], (row) => [row.player, row.movement]));
    this.#codes = new Map(Array.from(register?.totals ?? [], ({ key, code }) => [key, code]));
  }

  follow(parts: readonly RunningFeature[]): void {
    this.#plots = plotsIn(parts);
  }

  /** It must get each written row, in order. */
  see(table: string, row: AnyRow): PlotWrite {
    const register = this.#plots?.register;
    if (table === STAYS) return noteChange(this.#stays, row['player'], stateOfStay(row as StayRow), UNMOVED);
    if (table === LEVEL_STAYS) return noteChange(this.#movements, row['player'], row['movement'], 'walk');
    if (table === register?.totals.name) return noteChange(this.#codes, row['key'], row['code'], '');
    if (table !== register?.rows.name) return 'ties';
    const { id, plot, isInstance, isClosing } = row as PlotRow;
    const isNew = !this.#restoredIds.has(id);
    if (isClosing || (isNew && isInstance)) this.changed.add(plot);
    return isNew && !isInstance ? 'stays' : 'ties';
  }

  /** Returns the tables whose rows of the same key belong to a row of this one. */
  partnersOf(table: string): readonly string[] {
    return WITH_HEIGHTS.includes(table) && this.#plots?.register.isMarked('levelStays') === true ? WITH_HEIGHTS : [];
  }

  /** Returns the plots that a row lies on, or describes. */
  of(table: string, row: AnyRow): readonly number[] {
    const register = this.#plots?.register;
    if (table === register?.rows.name) return [(row as PlotRow).plot];
    if (table !== STAYS) return register?.placed.plotsOf(table, row) ?? [];
    const { instance, instanceLat: lat, instanceLon: lon } = row as StayRow;
    return instance === 0 ? [] : [plotAt({ lat, lon })];
  }
}

export function plotsIn(parts: readonly RunningFeature[]): Plots | undefined {
  return parts.find(({ feature }) => feature.name === PLOTS)?.state as Plots | undefined;
}

function stateOfStay({ instance, moves, speed }: Pick<StayRow, 'instance' | 'moves' | 'speed'>): string {
  return `${instance} ${moves} ${speed}`;
}

function noteChange(known: Map<unknown, unknown>, key: unknown, value: unknown, first: string): PlotWrite {
  if ((known.get(key) ?? first) === value) return 'ties-nothing';
  known.set(key, value);
  return 'ties';
}
