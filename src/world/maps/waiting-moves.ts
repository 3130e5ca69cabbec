// Keeps the move of a stunned player until their stun ends. It also carries out every move on maps.
//
// `authoring/maps/rule-stuns.ts` decides which moves wait. Their rules can't be refused, because the player may have paid.
// Invariant: a player has one waiting move at most. A later one replaces it, and so does a move to another map.
import type { LatLon } from '../../base/earth.ts';
import { integer } from '../../wire/schema.ts';
import { movesOf } from '../core/entry-moves.ts';
import type { EntryContext } from '../core/feature.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Plan, RowOf } from '../tables/plan.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import { PLOTS } from '../terrain/terrain.ts';
import type { Channels } from './channels.ts';
import type { Impulses } from './impulses.ts';
import type { Instances } from './instances.ts';
import type { LaidMap } from './laid-map.ts';
import { upOf } from './level-stays.ts';
import type { PlotRegister } from './plot-register.ts';
import type { Stays } from './stays.ts';

export const WAITING_MOVES: string = `${PLOTS}.waitingMoves`;
/** An entry handles at most this many rows. The next one goes on. */
const DUE_MAX = 256;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const coordinate = integer(-1_800_000_000, 1_800_000_000);
/** `firstChannel` takes the player if `map` is a channel that closes meanwhile. */
const columns = { player: count, map: count, firstChannel: count, lat: coordinate, lon: coordinate, dueAtMs: count };

export const waitingMovesPlan: Plan<typeof columns, 'player'> = {
  name: WAITING_MOVES,
  columns,
  key: 'player',
  ordered: ['dueAtMs'],
  personal: { player: { kind: 'player' } },
  told: [],
  isFrozen: false,
};

export interface Destination {
  readonly map: LaidMap;
  readonly place: LatLon;
  /** The map that the rule has named. It's an original if any channel will do. */
  readonly named: LaidMap;
}

interface Parts {
  readonly register: PlotRegister;
  readonly stays: Stays;
  readonly impulses: Impulses;
  readonly instances: Instances;
  readonly channels: Channels | undefined;
}

type Moment = Pick<EntryContext, 'nowMs' | 'order' | 'here'>;

export class WaitingMoves {
  readonly rows: Table<RowOf<typeof columns>, number>;
  readonly #parts: Parts;

  constructor(parts: Parts, undoLog: UndoLog) {
    this.#parts = parts;
    this.rows = createTable(waitingMovesPlan, undoLog);
  }

  get dueAtMs(): number {
    return Number(this.rows.least('dueAtMs') ?? Infinity);
  }

  /** Moves a player at once. `from` is where they stand, if the entry knows that. */
  moveNow(
    player: number,
    { map, place, named }: Destination,
    from: LatLon | undefined,
    { nowMs, order }: Moment,
  ): void {
    const { register, stays, instances, channels } = this.#parts;
    const left = stays.of(player).map;
    stays.move(player, { map, place }, from);
    if (left === map) return;
    this.#delete(player);
    channels?.moved(player, named);
    // A player who takes the stairs must not leave their dungeon empty for a moment.
    for (const { id } of register.isRevised ? [map, left] : [left, map]) instances.review(id, nowMs);
    if (map.isInstance) instances.charge({ id: map.id, player, order }, nowMs);
  }

  /** The player must be stunned. */
  add(player: number, { map, place }: Destination): void {
    const { register, impulses, stays } = this.#parts;
    const { lat, lon } = place;
    const firstChannel = map.isFurtherChannel ? register.firstChannelOf(map).id : 0;
    register.mark('waitingMoves');
    this.rows.put({ player, map: map.id, firstChannel, lat, lon, dueAtMs: impulses.stunEndOf(player) });
    stays.onLevels.set(player, { waitingUp: upOf(place) });
  }

  /** Carries out a player's waiting move, unless they are still stunned. Returns their new place if they have moved. */
  release(player: number, moment: Moment): LatLon | undefined {
    const { register, impulses, stays } = this.#parts;
    const row = this.rows.get(player);
    if (row === undefined) return undefined;
    if (impulses.isStunned(player))
      return void this.rows.update(player, { dueAtMs: Math.max(impulses.stunEndOf(player), moment.nowMs + 1) });
    const saved = stays.onLevels.placeOf(player, 'waitingUp', row.lat, row.lon);
    this.#delete(player);
    const map = register.open(row.map) ?? register.open(row.firstChannel);
    if (map === undefined) return undefined;
    const spot = map.id === row.map ? saved : map.spotFromPlotOf(saved);
    const place = map.isGround(spot) && !map.ground.isInClosedDoor(spot) ? spot : map.spawn;
    if (!map.isGround(place)) return undefined;
    this.moveNow(player, { map, place, named: map }, undefined, moment);
    return place;
  }

  advance(moment: Moment): void {
    for (let room = DUE_MAX; room > 0; room--) {
      const row = this.rows.first('dueAtMs');
      if (row === undefined || row.dueAtMs > moment.nowMs) return;
      const place = this.release(row.player, moment);
      if (place !== undefined) movesOf(moment)?.note(row.player, place, true);
    }
  }

  #delete(player: number): void {
    if (!this.rows.has(player)) return;
    this.rows.delete(player);
    this.#parts.stays.onLevels.set(player, { waitingUp: 0 });
  }
}
