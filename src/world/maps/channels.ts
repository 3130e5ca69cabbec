// Seats the players of a busy map on its channels: copies that open as players come, and close like instances.
//
// The map itself is the original. It gives its channels their address, and players only pass through it.
// 1. A player in an instance keeps their seat, so they come back to the same channel.
// 2. Only online players count. The others get a seat when they enter.
import type { Visitors } from '../visits/region-visits.ts';
import type { Instances, Moment } from './instances.ts';
import type { LaidMap } from './laid-map.ts';
import type { PlotRegister } from './plot-register.ts';
import type { Stays } from './stays.ts';

// Logs are replayed to what they came to, so this figure stays as it is.
/** A channel takes its own players back until it has this many times its size. */
const RETURN_SHARE = 1.25;

interface Parts {
  readonly register: PlotRegister;
  readonly stays: Stays;
  readonly instances: Instances;
}

export class Channels {
  readonly #plots: Parts;
  readonly #visitors: Visitors;

  constructor(plots: Parts, visitors: Visitors) {
    this.#plots = plots;
    this.#visitors = visitors;
  }

  /** Returns where a move to this map leads. Only an original leads elsewhere. */
  targetOf(map: LaidMap, player: number, moment: Moment): LaidMap {
    if (map.channelSize === undefined || map.isChannel) return map;
    const { map: own } = this.#plots.stays.outside(player);
    if (own.isChannel && own.name === map.name) return own;
    return this.#visitors.players.has(player) ? this.#withRoom(map, this.#seats(player), moment) : map;
  }

  /** Seats a player who enters the world. */
  admit(player: number, moment: Moment): void {
    const { map } = this.#plots.stays.outside(player);
    if (map.channelSize === undefined) return;
    const seats = this.#seats(player);
    if (!map.isChannel || (seats.get(map.id) ?? 0) + 1 > map.channelSize * RETURN_SHARE)
      this.#seat(player, seats, moment);
    this.#plots.instances.review(map.id, moment.nowMs);
  }

  /** Seats the online players whom a publish has left on an original. */
  admitAll(moment: Moment): void {
    const seats = this.#seats();
    for (const { player } of this.#visitors.players) {
      const { map } = this.#plots.stays.outside(player);
      if (map.channelSize !== undefined && !map.isChannel) this.#seat(player, seats, moment);
    }
  }

  #seat(player: number, seats: Map<number, number>, moment: Moment): void {
    const { stays, instances } = this.#plots;
    const { map, place } = stays.outside(player);
    const channel = this.#withRoom(map, seats, moment);
    if (channel === map) return;
    seats.set(channel.id, (seats.get(channel.id) ?? 0) + 1);
    stays.seat(player, { map: channel, place: channel.sameSpot(map, place) });
    instances.review(channel.id, moment.nowMs);
  }

  /** The oldest channels fill first, so the newest ones empty. Without a free plot, the emptiest takes the player. */
  #withRoom(map: LaidMap, seats: ReadonlyMap<number, number>, moment: Moment): LaidMap {
    const { register, instances } = this.#plots;
    const taken = ({ id }: LaidMap): number => seats.get(id) ?? 0;
    const channels = register.channelsOf(map.name);
    const roomy = channels.find((channel) => taken(channel) < (map.channelSize ?? 0));
    if (roomy !== undefined) return roomy;
    const opened = register.withId(instances.open(map.blueprint, moment, {}) ?? 0);
    return opened ?? channels.toSorted((one, other) => taken(one) - taken(other))[0] ?? map;
  }

  /** Counts the online players by the IDs of their maps. */
  #seats(without?: number): Map<number, number> {
    const seats = new Map<number, number>();
    for (const { player } of this.#visitors.players) {
      const id = player === without ? undefined : this.#plots.stays.rows.get(player)?.map;
      if (id !== undefined) seats.set(id, (seats.get(id) ?? 0) + 1);
    }
    return seats;
  }
}
