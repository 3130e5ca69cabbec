// Seats the players of a busy map on its channels: copies that open as players come, and close like instances.
//
// The first channel is the ordinary map, and never closes. A place on the map's original means "any channel".
// 1. Only online players have a seat. One in an instance keeps theirs, and the others get one when they enter.
// 2. No stay is on an original.
// 3. A log may send a player to any channel of another log. That log then checks if the channel has room.
import type { ZoneGuard } from '../partitions/zoning.ts';
import type { Visitors } from '../visits/region-visits.ts';
import { ChannelChoice, type ChoiceParts, type Seating } from './channel-choice.ts';
import type { LaidMap } from './laid-map.ts';
import { WAITING } from './seats.ts';
import type { Stays } from './stays.ts';

// Logs are replayed to what they came to, so this figure stays as it is.
/** A move looks for this many companions in other zones. Fetching a whole raid would pause all of its members. */
const FETCHED_MAX = 5;

interface Parts extends ChoiceParts {
  readonly stays: Stays;
  readonly zoned: { readonly guard: Pick<ZoneGuard, 'touches'> | undefined } | undefined;
}

export class Channels {
  readonly #plots: Parts;
  readonly #visitors: Visitors;
  readonly #choice: ChannelChoice;

  constructor(plots: Parts, visitors: Visitors) {
    this.#plots = plots;
    this.#visitors = visitors;
    this.#choice = new ChannelChoice(plots);
  }

  get isSweepDue(): boolean {
    return this.#plots.register.isMarked('sweep');
  }

  /** Returns where a move to this map leads. Only an original leads elsewhere. */
  targetOf(map: LaidMap, player: number, seating: Seating): LaidMap {
    if (!map.isOriginal) return map;
    const { register, stays, zoned } = this.#plots;
    const { map: last } = stays.outside(player);
    const own = last.name === map.name ? last : undefined;
    if (!this.#visitors.players.has(player) || stays.of(player).map === own) return own ?? register.firstChannelOf(map);
    for (const companion of seating.companionsOf(player).slice(0, FETCHED_MAX)) zoned?.guard?.touches(companion);
    return this.#choice.withCompanion(map, player, seating) ?? own ?? this.#choice.withRoom(map, player, seating);
  }

  /** Call it after a rule has moved a player to another map. `named` has the place that the rule gave. */
  moved(player: number, named: LaidMap): void {
    const { stays, seats, copies } = this.#plots;
    const { map } = stays.outside(player);
    if (named.isInstance || seats.rows.get(player)?.map === map.id) return;
    this.#count(player, map, named.isOriginal && !copies.serves(map.plot));
  }

  /** Spreads entering players over the zones. Returns whether this one enters in another log. */
  sendsOn(player: number, seating: Seating): boolean {
    const { stays, seats } = this.#plots;
    const { map } = stays.of(player);
    if (map.channelSize === undefined || seats.isSent(player)) return false;
    if (this.#mayKeep(map, player, seating) || this.#withNearCompanion(map, player, seating)) return false;
    const channel = this.#choice.inEmptierLog(map, player, seating);
    if (channel !== undefined) this.#lead(player, channel);
    return channel !== undefined;
  }

  /** Seats a player who enters the world, or who waits for a sweep. */
  seat(player: number, seating: Seating): void {
    const { stays, seats, copies, instances } = this.#plots;
    const { map } = stays.outside(player);
    if (map.channelSize === undefined) return this.#count(player, map, false);
    if (!this.#visitors.players.has(player)) return this.#count(player, map, seats.isSent(player));
    if (this.#mayKeep(map, player, seating)) this.#count(player, map, seats.isSent(player) && !copies.serves(map.plot));
    else
      this.#lead(player, this.#withNearCompanion(map, player, seating) ?? this.#choice.withRoom(map, player, seating));
    instances.review(stays.outside(player).map.id, seating.nowMs);
  }

  /** Call it when a player's stay has come from another log. */
  recount(player: number): void {
    const { stays, seats } = this.#plots;
    if (!this.#visitors.players.has(player)) return;
    const { map } = stays.outside(player);
    const known = seats.rows.get(player)?.map ?? stays.rows.get(player)?.map ?? map.id;
    if (known === map.id && !seats.isSent(player)) this.#count(player, map, false);
    else this.#unseat(player);
  }

  /** Call it after a publish, which may have brought channels or removed a map. */
  recountAll(): void {
    for (const { player } of this.#visitors.players) this.recount(player);
    this.sweepSoon();
  }

  /** A closing channel may have players in the instances of another log. */
  closes(id: number): void {
    for (const { player } of this.#plots.seats.rows.by('map', id)) this.#unseat(player);
    this.sweepSoon();
  }

  /** Call it when the log's plots have changed. */
  sweepSoon(): void {
    this.#plots.register.mark('sweep');
  }

  sweep(seating: Seating): void {
    const { register, stays, seats, copies } = this.#plots;
    register.unmark('sweep');
    copies.askForOwnPlots();
    for (const { player } of seats.rows.by('map', WAITING)) {
      const isStayUnderWay = copies.link?.has(player) === false && !stays.rows.has(player);
      if (!isStayUnderWay) this.seat(player, seating);
    }
  }

  /** A new player, and one whose channel has closed, only waits on the first channel. */
  #mayKeep(channel: LaidMap, player: number, seating: Seating): boolean {
    const { stays, seats, copies } = this.#plots;
    if (stays.rows.get(player)?.map !== channel.id) return false;
    if (!copies.serves(channel.plot)) return true;
    const isStranger = seats.isSent(player) && seating.companionsOf(player).length === 0;
    return isStranger ? this.#choice.hasRoom(channel) : this.#choice.hasSpareRoom(channel);
  }

  /** Two logs with full channels would otherwise send a player back and forth. */
  #withNearCompanion(map: LaidMap, player: number, seating: Seating): LaidMap | undefined {
    const channel = this.#choice.withCompanion(map, player, seating);
    return channel !== undefined && this.#plots.copies.serves(channel.plot) ? channel : undefined;
  }

  #lead(player: number, channel: LaidMap): void {
    const { stays, copies } = this.#plots;
    stays.seat(player, channel);
    this.#count(player, channel, !copies.serves(channel.plot));
  }

  #count(player: number, { id }: LaidMap, isSent: boolean): void {
    const { seats } = this.#plots;
    const isOnline = this.#visitors.players.has(player);
    if (isOnline || isSent) seats.put({ player, map: isOnline ? id : null, isSent });
    else seats.rows.delete(player);
  }

  #unseat(player: number): void {
    const { seats } = this.#plots;
    seats.put({ player, map: WAITING, isSent: seats.isSent(player) });
    this.sweepSoon();
  }
}
