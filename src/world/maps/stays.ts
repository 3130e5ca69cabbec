// Keeps one stay for each player: their map, their place and their speed.
//
// A row may name a map that has closed, or a place that a publish has walled up. `of` corrects that as it reads. So a
// closing or a publish moves any number of players in one entry.
// 1. A stay is on an open map, and on ground.
// 2. `moves` never falls, and rises with each move, closing or removal. After new tiles, the primary decides who moves.
// 3. A saved place never undoes a move, and never changes the map.
// 4. A player who gets the same spot of another channel never stands behind its closed doors.
import type { LatLon } from '../../base/earth.ts';
import { integer, nullable } from '../../wire/schema.ts';
import { createTable } from '../tables/of-tables.ts';
import type { Plan, RowOf } from '../tables/plan.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import { isBehindClosedDoors } from './closed-doors.ts';
import type { LaidMap } from './laid-map.ts';
import { LevelStays, upOf } from './level-stays.ts';
import type { PlotRegister } from './plot-register.ts';
import { PLOTS, type SavedStay, type Stay } from '../terrain/terrain.ts';

export const STAYS: string = `${PLOTS}.stays`;

/** The stamp of a world's first code. A player without a row keeps it, so no publish sends them to the spawn point. */
export const NEWCOMER_MOVES = 1;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const coordinate = integer(-1_800_000_000, 1_800_000_000);

const columns = {
  player: count,
  /** The map that the player is on, or goes back to. For a channel, the place lies on the first, which outlasts it. */
  map: count,
  lat: coordinate,
  lon: coordinate,
  /** The instance that the player is in, or 0. */
  instance: count,
  instanceLat: coordinate,
  instanceLon: coordinate,
  moves: count,
  /** The `moves` before the player entered the instance, if the entry didn't know where they stood. */
  movesBefore: nullable(count),
  /** In millimetres per second. It's `null` while the world's speed applies. */
  speed: nullable(count),
};
export type StayRow = RowOf<typeof columns>;

const personal = { player: { kind: 'player' } } as const;
export const staysPlan: Plan<typeof columns, 'player'> = {
  name: STAYS,
  columns,
  key: 'player',
  by: ['instance'],
  personal,
  told: [],
  isFrozen: false,
};

export interface LaidStay extends Stay {
  readonly map: LaidMap;
}

export class Stays {
  readonly rows: Table<StayRow, number>;
  readonly onLevels: LevelStays;
  readonly #plots: PlotRegister;
  readonly #speed: number;

  /** `speed` is that of players for whom no rule has set one. */
  constructor(plots: PlotRegister, speed: number, undoLog: UndoLog) {
    this.#plots = plots;
    this.#speed = speed;
    this.rows = createTable(staysPlan, undoLog);
    this.onLevels = new LevelStays(plots, undoLog);
  }

  of(player: number): LaidStay {
    const stay = this.#corrected(player);
    const movement = stay.map.level && this.onLevels.movementOf(player);
    return movement === undefined || movement === 'walk' ? stay : { ...stay, movement };
  }

  #corrected(player: number): LaidStay {
    const plots = this.#plots;
    const row = this.rows.get(player);
    if (row === undefined) return stayOn(plots.start, plots.start.spawn, this.#speed, NEWCOMER_MOVES);
    const speed = row.speed === null ? this.#speed : row.speed / 1_000;
    let moves = row.moves;
    if (row.instance > 0) {
      moves = Math.max(moves, plots.changeOf(row.instance));
      const instance = plots.open(row.instance);
      if (instance !== undefined) return stayOn(instance, this.#placeIn(row, instance), speed, moves);
    }
    const map = plots.open(row.map);
    if (plots.hasChannels) {
      const { map: channel, place } = this.#outsideOf(row, map);
      // A closed channel leaves no stamp behind. Its closing has drawn one, so no later stamp is this low.
      if (channel.channelSize !== undefined && channel.name === plots.at(row)?.name)
        return stayOn(channel, place, speed, channel.id === row.map ? moves : moves + 1);
    }
    const stay = map && stayOn(map, this.#placeIn(row, map), speed, Math.max(moves, plots.changeOf(map.id)));
    // A publish may have left the map without any ground.
    if (stay !== undefined && (stay.isWalledUp !== true || stay.map.isGround(stay.place))) return stay;
    return stayOn(plots.start, plots.start.spawn, speed, Math.max(moves, plots.settledStamp));
  }

  /** Returns the player's last saved place outside all instances. */
  wayBack(player: number): LatLon {
    const { map, place } = this.outside(player);
    return map.isGround(place) ? place : map.spawn;
  }

  /** As `wayBack`, with the map. The place may be walled up. A closed channel gives way to the first. */
  outside(player: number): Pick<LaidStay, 'map' | 'place'> {
    const row = this.rows.get(player);
    return this.#outsideOf(row, row && this.#plots.open(row.map));
  }

  /** `open` is the row's map, if that is open. */
  #outsideOf(row: StayRow | undefined, open: LaidMap | undefined): Pick<LaidStay, 'map' | 'place'> {
    const plots = this.#plots;
    const map = open ?? (row && this.#firstChannelAt(row));
    if (row === undefined || map === undefined) return { map: plots.start, place: plots.start.spawn };
    const place = this.#placeIn(row, map);
    return { map, place: map.isFurtherChannel ? map.sameSpot(plots.firstChannelOf(map), place) : place };
  }

  /** `map` is the row's map or its instance. */
  #placeIn(row: StayRow, { isInstance, level }: LaidMap): LatLon {
    const lat = isInstance ? row.instanceLat : row.lat;
    const lon = isInstance ? row.instanceLon : row.lon;
    if (level === undefined) return { lat, lon };
    return this.onLevels.placeOf(row.player, isInstance ? 'instanceUp' : 'up', lat, lon);
  }

  /** Puts a player on the same spot of this channel. A player in an instance stays there, and goes back to the channel. */
  seat(player: number, channel: LaidMap): void {
    const [stay, { map, place }] = [this.of(player), this.outside(player)];
    const spot = channel.sameSpot(map, place);
    const isShutIn = this.rows.get(player)?.map !== channel.id && this.#shutsIn(channel, spot);
    const to = { map: channel, place: isShutIn ? channel.spawn : spot };
    if (stay.map.isInstance) this.#writeWayBack(player, to);
    else if (map === channel && !isShutIn) this.#write(player, stay);
    else this.move(player, to, undefined);
  }

  /** The place must be on the ground of an open map. `from` is where the player stands, if the entry knows that. */
  move(player: number, to: Pick<LaidStay, 'map' | 'place'>, from: LatLon | undefined): void {
    const stay = to.map.isInstance ? this.#checked(player) : this.of(player);
    // This leaves in the row where the player goes back to.
    this.#write(player, from !== undefined && stay.map.isGround(from) ? { ...stay, place: from } : stay);
    // A stay from another zone may be ahead of this log's stamps.
    this.#write(player, { ...to, moves: Math.max(this.#plots.nextStamp(), stay.moves + 1) });
    const entersUnseen = to.map.isInstance && !stay.map.isInstance && from === undefined;
    if (entersUnseen) this.rows.update(player, { movesBefore: stay.moves });
  }

  save(saved: SavedStay): void {
    const stay = this.#checked(saved.player);
    if (saved.moves === stay.moves && stay.map.isGround(saved)) this.#write(saved.player, { ...stay, place: saved });
    else if (stay.map.isInstance) this.#saveWayBack(saved);
  }

  setSpeed(player: number, metresPerSecond: number): void {
    if (!this.rows.has(player)) this.#write(player, this.of(player));
    this.rows.update(player, { speed: Math.round(metresPerSecond * 1_000) });
  }

  playersIn(instance: number): readonly number[] {
    return this.rows.by('instance', instance).map(({ player }) => player);
  }

  /** Writes down where up to `max` players of a closed instance are now. Returns how many it wrote. */
  release(instance: number, max: number): number {
    const players = this.playersIn(instance).slice(0, max);
    for (const player of players) this.#write(player, this.#checked(player));
    return players.length;
  }

  /** Writes down where a player is whose map has closed. Another log would correct the row with another stamp. */
  settle(player: number): void {
    const row = this.rows.get(player);
    if (row !== undefined && this.#plots.open(row.instance || row.map) === undefined)
      this.#write(player, this.#checked(player));
  }

  /** As `of`, for a stay that is about to be written. If its channel has closed, the first one may have closed doors. */
  #checked(player: number): LaidStay {
    const stay = this.of(player);
    const hasLostChannel = stay.map.channelSize !== undefined && this.rows.get(player)?.map !== stay.map.id;
    if (!hasLostChannel || !this.#shutsIn(stay.map, stay.place)) return stay;
    return { ...stay, place: stay.map.spawn, moves: stay.moves + 1 };
  }

  #shutsIn(channel: LaidMap, place: LatLon): boolean {
    return this.#plots.isRevised && isBehindClosedDoors(this.#plots, channel, place);
  }

  /** The primary learns of a move after the log. It then reports where the player stood before. */
  #saveWayBack(saved: SavedStay): void {
    const row = this.rows.get(saved.player);
    const map = row?.movesBefore === saved.moves ? this.#plots.open(row.map) : undefined;
    if (map?.isGround(saved) === true) this.#writeWayBack(saved.player, { map, place: saved });
  }

  #writeWayBack(player: number, to: Pick<LaidStay, 'map' | 'place'>): void {
    const { lat, lon } = this.#stored(to);
    this.rows.update(player, { map: to.map.id, lat, lon });
    this.onLevels.set(player, { up: upOf(to.place) });
  }

  #firstChannelAt(place: LatLon): LaidMap | undefined {
    const map = this.#plots.hasChannels ? this.#plots.at(place) : undefined;
    return map?.channelSize === undefined ? undefined : this.#plots.open(map.id);
  }

  #stored({ map, place }: Pick<LaidStay, 'map' | 'place'>): LatLon {
    return map.isFurtherChannel ? this.#plots.firstChannelOf(map).sameSpot(map, place) : place;
  }

  #write(player: number, { map, place, moves }: Omit<LaidStay, 'speed'>): void {
    const { lat, lon } = this.#stored({ map, place });
    if (map.level !== undefined || this.onLevels.rows.size > 0)
      this.onLevels.set(player, map.isInstance ? { instanceUp: upOf(place) } : { up: upOf(place), instanceUp: 0 });
    if (map.isInstance) {
      this.rows.update(player, { instance: map.id, instanceLat: lat, instanceLon: lon, moves });
      return;
    }
    const speed = this.rows.get(player)?.speed ?? null;
    const outside = { instance: 0, instanceLat: 0, instanceLon: 0, movesBefore: null };
    this.rows.put({ player, map: map.id, lat, lon, ...outside, moves, speed });
  }
}

function stayOn(map: LaidMap, place: LatLon, speed: number, moves: number): LaidStay {
  const kept = map.ground.keptAt(place);
  return { map, place: kept ?? map.spawn, speed, moves, isWalledUp: kept === undefined };
}
