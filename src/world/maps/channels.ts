// Seats the players of a busy map on its channels: copies that open as players come, and close like instances.
//
// The map itself is the original. It gives its channels their address, and players only pass through it.
// 1. Only online players count. One in an instance keeps their seat, and the others get one when they enter.
// 2. A log can count only its own players, so it fills only the channels that it serves.
// 3. A log may send a player to any channel of another log. That log then gives them their seat.
import type { Visitors } from '../visits/region-visits.ts';
import type { Instances, Moment } from './instances.ts';
import type { LaidMap } from './laid-map.ts';
import type { PlotCopies } from './plot-copies.ts';
import type { PlotRegister } from './plot-register.ts';
import type { Stays } from './stays.ts';

// Logs are replayed to what they came to, so this figure stays as it is.
/** A channel takes its own players back until it has this many times its size. */
const RETURN_SHARE = 1.25;
/** This row of the register's totals says that a sweep is due. Maps, zones and floors have the rows before it. */
const SWEEP = { key: 3, code: '', lastId: 0, lastPlot: 0, stamp: 0, settled: 0 };

interface Parts {
  readonly register: PlotRegister;
  readonly stays: Stays;
  readonly instances: Instances;
  readonly copies: PlotCopies;
}

/** Counts online players by the IDs of their maps. */
type Seats = Map<number, number>;

export class Channels {
  readonly #plots: Parts;
  readonly #visitors: Visitors;

  constructor(plots: Parts, visitors: Visitors) {
    this.#plots = plots;
    this.#visitors = visitors;
  }

  get isSweepDue(): boolean {
    return this.#plots.register.totals.has(SWEEP.key);
  }

  /** Returns where a move to this map leads. Only an original leads elsewhere. */
  targetOf(map: LaidMap, player: number, moment: Moment): LaidMap {
    if (!map.isOriginal) return map;
    const { map: own } = this.#plots.stays.outside(player);
    if (own.isChannel && own.name === map.name) return own;
    if (!this.#visitors.players.has(player)) return map;
    const channel = this.#withRoom(map, this.#seats(), moment);
    if (channel === undefined) this.sweepSoon();
    return channel ?? map;
  }

  /** Spreads entering players over the zones. Returns whether this one enters in another log. */
  sendsOn(player: number, moment: Moment): boolean {
    const { stays, copies } = this.#plots;
    const { map } = stays.of(player);
    if (map.isOriginal) this.#send(player, copies.logsWithPlots(), moment);
    return stays.isSent(player) && !copies.serves(stays.of(player).map.plot);
  }

  /** Seats a player who enters the world. */
  admit(player: number, moment: Moment): void {
    const { stays, instances } = this.#plots;
    const { map } = stays.outside(player);
    if (map.channelSize === undefined) return;
    this.#seat(player, this.#seats(), moment);
    instances.review(map.id, moment.nowMs);
  }

  /** Returns whether the player is on an original, or another log has sent them. */
  lacksSeat(player: number): boolean {
    const { stays } = this.#plots;
    return stays.isSent(player) || stays.outside(player).map.isOriginal;
  }

  /** Call it when online players may lack seats, or the log's plots have changed. */
  sweepSoon(): void {
    this.#plots.register.totals.put(SWEEP);
  }

  sweep(moment: Moment): void {
    const { register, copies } = this.#plots;
    register.totals.delete(SWEEP.key);
    copies.askForOwnPlots();
    const seats = this.#seats();
    for (const { player } of this.#visitors.players) if (this.lacksSeat(player)) this.#seat(player, seats, moment);
  }

  /** `seats` counts this player too. */
  #seat(player: number, seats: Seats, moment: Moment): void {
    const { stays, instances, copies } = this.#plots;
    const { map, place } = stays.outside(player);
    if (map.isChannel && !copies.serves(map.plot)) return;
    const max = (map.channelSize ?? 0) * (stays.isSent(player) ? 1 : RETURN_SHARE);
    if (map.isChannel && (seats.get(map.id) ?? 0) <= max) return stays.markSent(player, false);
    count(seats, map.id, -1);
    const channel = this.#withRoom(map, seats, moment);
    if (channel === undefined) {
      const others = copies.logsWithPlots().filter((log) => log !== copies.link?.number);
      return stays.of(player).map.isInstance ? undefined : this.#send(player, others, moment);
    }
    count(seats, channel.id, 1);
    if (channel === map) return stays.markSent(player, false);
    stays.seat(player, { map: channel, place: channel.sameSpot(map, place) });
    instances.review(channel.id, moment.nowMs);
  }

  /** The oldest channels fill first, so the newest ones empty. Without a free plot, the emptiest takes the player. */
  #withRoom(map: LaidMap, seats: Seats, moment: Moment): LaidMap | undefined {
    const { register, copies } = this.#plots;
    const taken = ({ id }: LaidMap): number => seats.get(id) ?? 0;
    const channels = register.channelsOf(map.name).filter(({ plot }) => copies.serves(plot));
    return (
      channels.find((channel) => taken(channel) < (map.channelSize ?? 0)) ??
      this.#open(map, copies.link?.number, moment) ??
      channels.toSorted((one, other) => taken(one) - taken(other))[0]
    );
  }

  /** Sends a player to one of the emptiest of these logs, unless that is this one. */
  #send(player: number, logs: readonly number[], moment: Moment): void {
    const { register, stays, copies } = this.#plots;
    const open = Map.groupBy(register.rows.by('isInstance', true), ({ plot }) => copies.logOf(plot));
    const loadOf = (log: number): number => open.get(log)?.length ?? 0;
    // News of further channels takes a moment, so a burst of players must not go to one log.
    const least = Math.min(...logs.map(loadOf));
    const emptiest = logs.filter((log) => loadOf(log) <= least + 1);
    const log = emptiest[player % emptiest.length];
    if (log === undefined || log === copies.link?.number) return;
    const { map, place } = stays.outside(player);
    const channels = register.channelsOf(map.name);
    // A zone has only some plots of other logs, so it takes what it can get.
    const channel =
      channels.find(({ plot }) => copies.logOf(plot) === log) ??
      this.#open(map, log, moment) ??
      channels[0] ??
      this.#open(map, undefined, moment);
    if (channel === undefined) return;
    stays.seat(player, { map: channel, place: channel.sameSpot(map, place) });
    stays.markSent(player, true);
  }

  #open({ blueprint }: LaidMap, log: number | undefined, moment: Moment): LaidMap | undefined {
    const { register, instances, copies } = this.#plots;
    const beside = log === undefined ? undefined : copies.freePlotIn(log);
    if (log !== undefined && beside === undefined) return undefined;
    return register.withId(instances.open(blueprint, moment, { beside }) ?? 0);
  }

  #seats(): Seats {
    const seats: Seats = new Map();
    for (const { player } of this.#visitors.players) count(seats, this.#plots.stays.rows.get(player)?.map ?? 0, 1);
    return seats;
  }
}

function count(seats: Seats, id: number, more: number): void {
  seats.set(id, (seats.get(id) ?? 0) + more);
}
