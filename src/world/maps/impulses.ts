// Keeps each player's current boosts, dash and shove, and ends them on time.
//
// `plots.ts` adds them to a player's stay, which the primary follows. They are rows, so they survive a failover and
// travel with their player to another zone. Only the log's own time ends them, so the primary needs no clock for that.
import { integer } from '../../wire/schema.ts';
import { boostList, BOOSTS_MAX, type StoredBoost } from '../../wire/space/boosts.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Plan, RowOf } from '../tables/plan.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import { PLAYER_SPEED_MAX } from '../terrain/atlas.ts';
import { PLOTS, type Stay } from '../terrain/terrain.ts';
import { permilleOf, stacked } from './boost-stack.ts';
import type { PlotRegister } from './plot-register.ts';

export const IMPULSES: string = `${PLOTS}.impulses`;
export const BOOSTS: string = `${PLOTS}.boosts`;
/** A player has this long to use a dash, and to hear of a shove. */
export const LASTS_MS = 2_000;
/** Dashes and shoves end at multiples of this time, so that those of many players share an entry. */
const ENDS_EVERY_MS = 500;
/** An entry ends at most this many rows. The next one goes on. */
const ENDED_MAX = 256;
/** Further players get their news with the next tick. */
const CHANGED_MAX = 64;

const count = integer(0, Number.MAX_SAFE_INTEGER);
/** Each `UntilMs` is 0 while the player has no such impulse. */
const columns = {
  player: count,
  /** The factor of all boosts together, until the first of them ends. */
  boostPermille: count,
  boostUntilMs: count,
  /** Adds up all dashes since `dashSinceMs`, so that a primary can't miss one. */
  dashMm: count,
  lastDashMm: count,
  dashSinceMs: count,
  dashUntilMs: count,
  /** The stay's `moves` after the shove. */
  shoveMoves: count,
  shoveMs: count,
  shoveUntilMs: count,
  dueAtMs: count,
};
type Row = RowOf<typeof columns>;

export const impulsesPlan: Plan<typeof columns, 'player'> = {
  name: IMPULSES,
  columns,
  key: 'player',
  ordered: ['dueAtMs'],
  personal: { player: { kind: 'player' } },
  told: [],
  isFrozen: false,
};

const boostColumns = { player: count, boosts: boostList };

/** A player with a single boost without a name has no row here. Their row of impulses says it all. */
export const boostsPlan: Plan<typeof boostColumns, 'player'> = {
  name: BOOSTS,
  columns: boostColumns,
  key: 'player',
  personal: { player: { kind: 'player' } },
  told: [],
  isFrozen: false,
};

const NO_BOOST = { boostPermille: 0, boostUntilMs: 0 };
const NO_DASH = { dashMm: 0, lastDashMm: 0, dashSinceMs: 0, dashUntilMs: 0 };
const NO_SHOVE = { shoveMoves: 0, shoveMs: 0, shoveUntilMs: 0 };

export class Impulses {
  readonly rows: Table<Row, number>;
  readonly stacks: Table<RowOf<typeof boostColumns>, number>;
  /** Lists the players whose rows were written last. It's no part of the state, and the primary empties it. */
  readonly changed: number[] = [];
  /** It stays `false` in a game without impulses, which then pays nothing for them. */
  mayHaveRows = false;
  readonly #plots: PlotRegister;

  constructor(plots: PlotRegister, undoLog: UndoLog) {
    this.#plots = plots;
    this.rows = createTable(impulsesPlan, undoLog);
    this.stacks = createTable(boostsPlan, undoLog);
  }

  get isInUse(): boolean {
    return this.#plots.isMarked('impulses');
  }

  /** Call it before the first row comes. */
  use(): void {
    if (!this.isInUse) this.#plots.mark('impulses');
    this.mayHaveRows = true;
  }

  boostsOf(player: number): readonly StoredBoost[] {
    const { boostPermille: permille, boostUntilMs: untilMs } = this.rows.get(player) ?? NO_BOOST;
    return untilMs === 0 ? [] : (this.stacks.get(player)?.boosts ?? [{ name: '', permille, untilMs }]);
  }

  isStunned(player: number): boolean {
    const row = this.rows.get(player);
    return row !== undefined && row.boostUntilMs > 0 && row.boostPermille === 0;
  }

  /** The player must be stunned. Several strong slows can stun too, until the first of them ends. */
  stunEndOf(player: number): number {
    const stuns = this.boostsOf(player).filter(({ permille }) => permille === 0);
    return Math.max(this.rows.get(player)?.boostUntilMs ?? 0, ...stuns.map(({ untilMs }) => untilMs));
  }

  /** Returns `false`, and changes nothing, if the player would have too many boosts. */
  boost(player: number, added: StoredBoost): boolean {
    const boosts = stacked(this.boostsOf(player), added);
    if (boosts.length > BOOSTS_MAX) return false;
    this.setBoosts(player, boosts);
    if (added.permille === 0) this.endDash(player);
    return true;
  }

  setBoosts(player: number, boosts: readonly StoredBoost[]): void {
    if (boosts.length > 1 || boosts.some(({ name }) => name !== '')) {
      if (!this.#plots.isMarked('boosts')) this.#plots.mark('boosts');
      this.stacks.put({ player, boosts });
    } else this.stacks.delete(player);
    const boostUntilMs = Math.min(...boosts.map(({ untilMs }) => untilMs));
    this.#write(player, boosts.length === 0 ? NO_BOOST : { boostPermille: permilleOf(boosts), boostUntilMs });
  }

  endDash(player: number): void {
    if (this.rows.has(player)) this.#write(player, NO_DASH);
  }

  allowDash(player: number, metres: number, nowMs: number): void {
    const { dashMm, dashSinceMs } = this.rows.get(player) ?? NO_DASH;
    const lastDashMm = Math.round(metres * 1_000);
    const dash = { dashMm: dashMm + lastDashMm, lastDashMm, dashSinceMs: dashSinceMs || nowMs };
    this.#write(player, { ...dash, dashUntilMs: endAfter(nowMs) });
  }

  /** The player's last move was a shove. */
  shoved(player: number, { moves }: Stay, overMs: number, nowMs: number): void {
    this.#write(player, { shoveMoves: moves, shoveMs: overMs, shoveUntilMs: endAfter(nowMs) });
  }

  /** Returns the stay as the player's impulses change it. */
  addTo<Given extends Stay>(player: number, stay: Given): Given {
    const row = this.rows.get(player);
    if (row === undefined) return stay;
    const boosted = Math.min(PLAYER_SPEED_MAX, (stay.speed * row.boostPermille) / 1_000);
    return {
      ...stay,
      speed: row.boostUntilMs > 0 ? boosted : stay.speed,
      baseSpeed: row.boostUntilMs > 0 ? stay.speed : undefined,
      dashes: row.dashUntilMs > 0 ? { sinceMs: row.dashSinceMs, mm: row.dashMm, lastMm: row.lastDashMm } : undefined,
      glideMs: row.shoveMoves === stay.moves ? row.shoveMs : undefined,
    };
  }

  get dueAtMs(): number {
    return Number(this.rows.least('dueAtMs') ?? Infinity);
  }

  advance(nowMs: number): void {
    for (let room = ENDED_MAX; room > 0; room--) {
      const row = this.rows.first('dueAtMs');
      if (row === undefined || row.dueAtMs > nowMs) return;
      const lasting = this.boostsOf(row.player).filter(({ untilMs }) => untilMs > nowMs);
      this.setBoosts(row.player, lasting);
      this.#write(row.player, {
        ...(row.dashUntilMs <= nowMs && NO_DASH),
        ...(row.shoveUntilMs <= nowMs && NO_SHOVE),
      });
    }
  }

  #write(player: number, change: Partial<Row>): void {
    const row = { player, ...NO_BOOST, ...NO_DASH, ...NO_SHOVE, ...this.rows.get(player), ...change };
    const ends = [row.boostUntilMs, row.dashUntilMs, row.shoveUntilMs].filter((ms) => ms > 0);
    this.use();
    if (ends.length === 0) this.rows.delete(player);
    else this.rows.put({ ...row, dueAtMs: Math.min(...ends) });
    if (this.changed.push(player) > CHANGED_MAX) this.changed.shift();
  }
}

function endAfter(nowMs: number): number {
  return Math.ceil((nowMs + LASTS_MS) / ENDS_EVERY_MS) * ENDS_EVERY_MS;
}
