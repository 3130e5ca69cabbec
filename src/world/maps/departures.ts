// Lets a player's speed, boosts and movement follow them into another realm.
//
// `homes/realm-moves.ts` tells the regions of both realms about each move. The former region then notes the player here.
// Invariant: a region passes on whatever its rules later set for a player who has left. So a timer that ends a root
// still reaches a traveller.
import type { Movement } from '../../base/levels/level.ts';
import { integer } from '../../wire/schema.ts';
import { MOVEMENT_CARRIED, RELOCATED, SPEED_CARRIED } from '../../wire/space/boosts.ts';
import { type EntryContext, type EventTaker, taker } from '../core/feature.ts';
import { zoneGuardOf } from '../division/zone-guard.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Plan, RowOf } from '../tables/plan.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import { PLOTS } from '../terrain/terrain.ts';
import type { Impulses } from './impulses.ts';
import type { PlotRegister } from './plot-register.ts';
import type { Stays } from './stays.ts';

export const DEPARTURES: string = `${PLOTS}.departures`;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const columns = { player: count, region: count };

export const departuresPlan: Plan<typeof columns, 'player'> = {
  name: DEPARTURES,
  columns,
  key: 'player',
  personal: { player: { kind: 'player' } },
  told: [],
  isFrozen: false,
};

interface Parts {
  readonly register: PlotRegister;
  readonly stays: Stays;
  readonly impulses: Impulses;
}

export class Departures {
  readonly rows: Table<RowOf<typeof columns>, number>;
  readonly #parts: Parts;

  constructor(parts: Parts, undoLog: UndoLog) {
    this.#parts = parts;
    this.rows = createTable(departuresPlan, undoLog);
  }

  /** The player now lives in this region. */
  relocate(player: number, region: number, context: EntryContext): void {
    if (region === (context.here.zoneOf ?? context.here.number)) return void this.rows.delete(player);
    this.#parts.register.mark('departures');
    this.rows.put({ player, region });
    this.passOn(player, context);
    const movement = this.#parts.stays.onLevels.movementOf(player);
    if (movement !== 'walk') this.setMovement(player, movement, context);
  }

  /** Sets it here, or in the region to which the player has gone. Returns `false` if the outbox has no room. */
  setMovement(player: number, movement: Movement, { emit }: Pick<EntryContext, 'emit'>): boolean {
    const to = this.rows.get(player)?.region;
    if (to !== undefined && !emit(MOVEMENT_CARRIED, { player, movement }, { to, keep: 'always' })) return false;
    this.#parts.stays.onLevels.set(player, { movement: to === undefined ? movement : 'walk' });
    return true;
  }

  /** Moves the speed and boosts of a player who has left. Returns `false` if the outbox has no room. */
  passOn(player: number, { emit }: Pick<EntryContext, 'emit'>): boolean {
    const to = this.rows.get(player)?.region;
    if (to === undefined) return true;
    const { stays, impulses } = this.#parts;
    const [speed, boosts] = [stays.rows.get(player)?.speed ?? null, impulses.boostsOf(player)];
    if (speed === null && boosts.length === 0) return true;
    if (!emit(SPEED_CARRIED, { player, speed, boosts }, { to, keep: 'always' })) return false;
    if (speed !== null) stays.rows.update(player, { speed: null });
    impulses.setBoosts(player, []);
    return true;
  }
}

type State = Parts & { readonly departures: Departures };

/** `$plots` takes these events in a world with `realms: true`. */
export const departureTakers: readonly EventTaker<State>[] = [
  taker(RELOCATED, ({ departures }: State, { player, region }, context) => {
    zoneGuardOf(context)?.touches(player);
    departures.relocate(player, region, context);
  }),
  taker(SPEED_CARRIED, ({ stays, impulses, departures }: State, { player, speed, boosts }, context) => {
    zoneGuardOf(context)?.touches(player);
    if (speed !== null) stays.setSpeed(player, speed / 1_000);
    for (const boost of boosts) if (boost.untilMs > context.nowMs) impulses.boost(player, boost);
    // The player may have travelled on.
    departures.passOn(player, context);
  }),
  taker(MOVEMENT_CARRIED, ({ departures }: State, { player, movement }, context) => {
    zoneGuardOf(context)?.touches(player);
    departures.setMovement(player, movement, context);
  }),
];
