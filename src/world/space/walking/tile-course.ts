// Finds one player's ways between the walls of a map of tiles, and predicts them up to the first wall.
//
// `walker.ts` has one for each player on tiles. Its places have no height, whatever a client sends.
import { placeOnTrack, type Track } from '../../../base/dead-reckoning.ts';
import { drawnAt, GROUND } from '../../../base/tile-grid.ts';
import { NO_DOORS } from '../../../base/tile-map.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import { HEARTBEAT_MS, SILENT_MS } from '../../../wire/space/motion.ts';
import type { OpenMap } from '../../terrain/terrain.ts';
import { type Course, NO_BENDS, type OnCourse, type Way } from './course.ts';
import { Detours } from './detours.ts';
import { mmPerUnit, standing, unitsAlong, untilLedge, untilWall } from './lines.ts';

export class TileCourse implements Course {
  readonly dropsAtMs: number = Infinity;
  readonly #player: OnCourse;
  #detours: Detours | undefined;
  #track: Track;
  /** Until then, viewers can predict the track without meeting a wall or a door. */
  #clearUntilMs = Infinity;
  /** Viewers see the player stand in front of an obstacle. */
  #isStopped = false;

  constructor(player: OnCourse, place: Place, nowMs: number) {
    this.#player = player;
    this.#track = standing(place, nowMs);
  }

  wayTo(from: Place, { lat, lon }: Track, nowMs: number): Way | undefined {
    const { map } = this.#player;
    const { tiles, doors, closed } = map;
    const to = { lat, lon };
    const isPlain = tiles.canStep(from, to, doors);
    const isStraight = isPlain || tiles.canStep(from, to, closed);
    const bends = isStraight ? NO_BENDS : (this.#detours ??= new Detours()).find(map, from, to, nowMs);
    if (bends === undefined) return undefined;
    const staysInRoom = isPlain ? tiles.canReturn(from, to, doors) : isWithinRoom(map, from, [...bends, to]);
    const isInRoom = staysInRoom && !doors.has(tiles.tileAt(from));
    return { to, bends, mm: unitsAlong(from, bends, to) * mmPerUnit(map), isInRoom };
  }

  take(): boolean {
    return true;
  }

  rest(place: Place): ReturnType<Course['rest']> {
    return { place, isOnFoot: true };
  }

  toSave(place: Place): Place {
    return place;
  }

  permit(): void {
    // Players only walk on tiles.
  }

  predict(track: Track, nowMs: number): Track {
    this.#track = track;
    this.#isStopped = false;
    this.#clearUntilMs = track.north === 0 && track.east === 0 ? Infinity : nowMs;
    return track;
  }

  predictedAt(atMs: number): Place {
    const track = this.#track;
    return untilLedge(this.#player.map, track, placeOnTrack(track, atMs));
  }

  trailTo(from: Place, to: Place): Place {
    return untilLedge(this.#player.map, from, to);
  }

  /** A player who would reach an obstacle within `aheadMs` stands in front of it. */
  redirected(nowMs: number, aheadMs: number): Track | undefined {
    if (nowMs < this.#clearUntilMs) return undefined;
    const { map } = this.#player;
    const track = this.#track;
    const silentAtMs = track.atMs + SILENT_MS;
    if (nowMs >= silentAtMs) {
      this.#clearUntilMs = Infinity;
      return standing(untilWall(map, track, placeOnTrack(track, silentAtMs)), nowMs);
    }
    if (!this.#isStopped) {
      // Any door may close meanwhile, so this look ends at open doors too.
      const farMs = Math.min(nowMs + HEARTBEAT_MS, silentAtMs) + aheadMs;
      const share = map.tiles.freeShare(track, placeOnTrack(track, farMs), map.doors);
      this.#clearUntilMs = track.atMs + Math.floor(share * (farMs - track.atMs)) - aheadMs;
      if (nowMs < this.#clearUntilMs) return undefined;
    }
    const wanted = placeOnTrack(track, nowMs + aheadMs);
    const isStopped = !map.tiles.canStep(track, wanted, map.closed);
    if (isStopped === this.#isStopped) return undefined;
    this.#isStopped = isStopped;
    return isStopped ? standing(untilWall(map, track, wanted), nowMs) : track;
  }

  lookAgain(): void {
    if (this.#clearUntilMs < Infinity) this.#clearUntilMs = -Infinity;
  }

  canStep(from: Place, to: Place): boolean {
    const { tiles, closed } = this.#player.map;
    return tiles.canStep(from, to, closed);
  }

  canFollow(from: Place, _bends: readonly Place[], to: Place): boolean {
    return this.canStep(from, to);
  }

  untilWall(from: Place, to: Place): Place {
    return untilWall(this.#player.map, from, to);
  }

  /** The corner of a thin wall has ground behind it. */
  isOnWay(from: Place, place: Place): boolean {
    const { tiles } = this.#player.map;
    if (tiles.grid.edges !== undefined && !tiles.canStep(from, place, NO_DOORS)) return false;
    return drawnAt(tiles.grid, tiles.tileAt(place)) === GROUND;
  }

  seen(place: Place): Place {
    return place;
  }
}

function isWithinRoom({ tiles, doors }: OpenMap, from: Place, ends: readonly Place[]): boolean {
  return ends.every((end, leg) => {
    const start = ends[leg - 1] ?? from;
    return tiles.canStep(start, end, doors) && tiles.canReturn(start, end, doors);
  });
}
