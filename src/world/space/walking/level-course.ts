// Checks one player's ways through a level, and knows the ground that they go back to.
//
// `walker.ts` has one for each player on a level. The game runs the physics, and this only bounds them.
// Invariants: (1) the body's core is free all along the accepted way; (2) `air.ts` has allowed each height on it;
// (3) a player who stops rests on something, so no correction leaves them in the air;
// (4) one player's checks take at most `SWEEPS_PER_SECOND`, after a burst of `SWEEPS_BURST`.
import { placeOnTrack, type Track, velocityBetween } from '../../../base/dead-reckoning.ts';
import { hasHeight, LEVEL_UP, straightMm } from '../../../base/height.ts';
import {
  better,
  BodyRoom,
  flatCm,
  isWithinLevel,
  LINE_CM_MAX,
  SOLE_CM,
  type Support,
} from '../../../base/levels/body-room.ts';
import type { At, Movement } from '../../../base/levels/level.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import { SILENT_MS } from '../../../wire/space/motion.ts';
import type { OpenLevel } from '../../terrain/open-level.ts';
import {
  after,
  type Air,
  airAt,
  ceilingOf,
  type Jump,
  jumpOf,
  supportOf,
  type Surroundings,
  waterUnder,
} from './air.ts';
import { type Course, NO_BENDS, type OnCourse, type Way } from './course.ts';
import { Forecast, type Leg } from './forecast.ts';
import { bendsBetween } from './level-detours.ts';
import { standing } from './lines.ts';
import { SLOWER_AFTER_MS, TOLERANCE } from './pace.ts';

/** A player in the air who sends nothing for this long is put on the ground. */
export const DROP_MS = 1_500;
/** A player this far below the level's lowest point has fallen off it. */
export const VOID_CM = 2_000;
/** An honest player needs about 50 sweeps a second. Beyond this limit, a player's steps are refused unseen. */
export const SWEEPS_PER_SECOND = 1_500;
export const SWEEPS_BURST = 4_500;
/** A client sends an update about this long after it has left its predicted line. */
const HINTS_MS = [100, 200] as const;
/** Viewers keep their line into the next leg, until it strays this far from the forecast. */
const REDIRECT_MM = 30;
/** A player who is rooted in mid-jump still flies on a little. In metres per second. */
const SPEED_MIN = 1;

interface LevelWay extends Way {
  readonly ends: readonly At[];
  readonly under: Support | undefined;
}

export class LevelCourse implements Course {
  dropsAtMs = Infinity;
  readonly #player: OnCourse;
  #level: OpenLevel;
  #room: BodyRoom;
  #jump: Jump;
  #air: Air;
  #movement: Movement = 'walk';
  /** A player keeps their former movement for a moment, until their client has heard of the change. */
  #former: { readonly movement: Movement; readonly untilMs: number } | undefined;
  /** The last ground that was checked, and a later place with firm ground below it. */
  #ground: Place;
  #overGround: Place | undefined;
  #way: LevelWay | undefined;
  #sweeps: number = SWEEPS_BURST;
  #sweepsAtMs: number;
  /** As the client has sent it, and as the speed allows it. */
  #reported: Track;
  #track: Track;
  #forecast: Forecast;
  #forecastMs: number;
  /** Viewers have this leg. It's `undefined` while they have a line between two legs. */
  #shown: Leg | undefined;
  /** The last track that viewers were to get. */
  #line: Track;
  #isSilent = false;

  /** `saved` is where the log has the player. */
  constructor(player: OnCourse, level: OpenLevel, start: { place: Place; saved: Place }, nowMs: number) {
    this.#player = player;
    this.#level = level;
    this.#room = roomOn(level);
    this.#jump = jumpOf(level.body);
    this.#ground = start.saved;
    this.#overGround = start.place;
    this.#air = this.#airAt(level.frame.atOf(start.place), nowMs);
    this.#sweepsAtMs = this.#forecastMs = nowMs;
    this.#reported = this.#track = this.#line = standing(start.place, nowMs);
    this.#forecast = this.#foresee(nowMs);
  }

  wayTo(_from: Place, reported: Track, nowMs: number): Way | undefined {
    const room = this.#roomNow();
    const { frame, solids, doors } = this.#level;
    const from = this.#air.at;
    const at = frame.atOf(reported);
    if (!hasHeight(reported) || !isWithinLevel(at) || at.y < solids.lowest - VOID_CM) return undefined;
    if (Math.abs(at.y - from.y) > LINE_CM_MAX || !this.#mayCheck(nowMs)) return undefined;
    const bends = room.isFree(from, at) ? [] : bendsBetween({ room, frame }, from, at, this.#hints(reported.atMs));
    if (bends === undefined) return undefined;
    const under = room.under(at, this.#jump.reachCm);
    if ((under === undefined || under.y > at.y + SOLE_CM) && room.isSunk(at)) return undefined;
    const ends = [...bends, at];
    const mayFloat = this.#movementAt(nowMs) !== 'walk';
    const isAloft = mayFloat && under === undefined;
    let [flat, climb, isInRoom] = [0, 0, at.y > from.y - this.#jump.reachCm];
    for (const [leg, end] of ends.entries()) {
      const start = ends[leg - 1] ?? from;
      flat += flatCm(start, end);
      climb += Math.max(0, end.y - start.y);
      isInRoom &&= !room.meets(doors, start, end);
    }
    const cm = isAloft ? Math.sqrt(flat * flat + climb * climb) : Math.max(flat, climb - this.#jump.reachCm);
    const to = { lat: reported.lat, lon: reported.lon, up: reported.up };
    const places = bends.length === 0 ? NO_BENDS : bends.map((bend) => frame.placeAt(bend));
    this.#reported = reported;
    this.#way = { to, bends: places, mm: 10 * cm, isInRoom, mayFloat, ends, under };
    return this.#way;
  }

  take({ to, mm }: Way, dashedMm: number, nowMs: number): boolean {
    const { ends = [], under } = this.#way ?? {};
    const movement = this.#movementAt(nowMs);
    const { room, jump, water } = this.#around(nowMs);
    const walked = dashedMm === 0 ? 1 : 1 - dashedMm / mm;
    const msPerCm = (10 * walked) / (Math.max(SPEED_MIN, this.#player.speed) * TOLERANCE);
    const air =
      movement === 'fly'
        ? airAt(this.#level.frame.atOf(to), under, jump, nowMs)
        : after(this.#air, ends, under, { room, jump, water, msPerCm, nowMs });
    if (air === undefined) return false;
    if (under?.kind === 'firm' || movement !== 'walk') this.#overGround = to;
    // Otherwise a player who steps only on rough spots would stay saved in front of the doors that they pass.
    else if (air.overFirm !== undefined && air.overFirm !== this.#air.overFirm)
      this.#overGround = this.#level.frame.placeAt(air.overFirm);
    this.#air = air;
    return true;
  }

  rest(place: Place, nowMs: number): ReturnType<Course['rest']> {
    const { room, water } = this.#around(nowMs);
    const { frame } = this.#level;
    const { at, support, steepTop } = this.#air;
    if (this.#standsAt(at, nowMs)) return { place, isOnFoot: true };
    const bottom = room.fall(at);
    const surface = water && bottom && waterUnder(water, at, Math.max(0, at.y - bottom.y));
    const end = surface === undefined ? bottom : { ...at, y: surface };
    const back = frame.atOf(this.toSave());
    // A jump across a gap must not end at its bottom, only because the connection has stalled.
    const isJumping = at.y >= back.y && (support === undefined || support.y < at.y - SOLE_CM);
    const isOverGap = end === undefined || (isJumping && end.y < back.y - this.#jump.reachCm);
    const air = this.#airAt(isOverGap ? back : end, nowMs);
    // Otherwise a cheat could climb a cliff by one correction after another.
    const top = Math.min(steepTop, air.last.top);
    const isHeld = isOverGap || (air.support !== undefined && air.support.kind !== 'steep');
    this.#air = isHeld ? air : { ...air, last: { ...air.last, top }, steepTop: top };
    if (isOverGap) return { place: this.#ground, isOnFoot: false };
    const landed = end.y === at.y ? place : { lat: place.lat, lon: place.lon, up: LEVEL_UP + end.y };
    if (air.support?.kind === 'firm') this.#overGround = landed;
    return { place: landed, isOnFoot: true };
  }

  toSave(): Place {
    const over = this.#overGround;
    const landing = over && this.#roomNow().landing(this.#level.frame.atOf(over));
    if (over !== undefined && landing !== undefined)
      this.#ground = { lat: over.lat, lon: over.lon, up: LEVEL_UP + landing.y };
    this.#overGround = undefined;
    return this.#ground;
  }

  permit(movement: Movement = 'walk', nowMs: number): void {
    if (movement === this.#movement) return;
    const former = this.#movementAt(nowMs);
    const isLess = former !== 'walk' && movement !== 'fly';
    const hasFlown = this.#movement === 'fly';
    // A further change must not prolong a movement that has been taken away already.
    if (!isLess) this.#former = undefined;
    else if (former === this.#movement) this.#former = { movement: former, untilMs: nowMs + SLOWER_AFTER_MS };
    this.#movement = movement;
    if (!isLess) return this.#noticeWater(nowMs);
    // A flyer may have hovered in silence for a long time. Their fall begins now.
    if (hasFlown) this.#air = airAt(this.#air.at, this.#air.support, this.#jump, nowMs + SLOWER_AFTER_MS);
    this.dropsAtMs = nowMs + DROP_MS;
  }

  predict(track: Track, nowMs: number): Track {
    const { at } = this.#air;
    this.#track = track;
    this.#forecast = this.#foresee(nowMs);
    this.#forecastMs = nowMs;
    this.#shown = this.#forecast.legAt(track.atMs);
    this.#isSilent = false;
    // A door may open under a player, and a player who floats may be about to lose that right.
    const mayLoseHold = this.#air.support?.kind !== 'firm' && this.#level.doors.near(at, at, 0).length > 0;
    const isAdrift = this.#forecast.beginsInAir || mayLoseHold || nowMs < (this.#former?.untilMs ?? -Infinity);
    this.dropsAtMs = isAdrift || !this.#standsAt(at, nowMs) ? nowMs + DROP_MS : Infinity;
    return (this.#line = this.#forecast.withEnd(this.#shown.track, track.atMs));
  }

  predictedAt(atMs: number): Place {
    return this.#forecastNow().sureAt(atMs);
  }

  trailTo(_from: Place, _to: Place, atMs: number): Place {
    return this.seen(this.predictedAt(atMs));
  }

  /** Before a leg ends, viewers get a line to the place that the forecast has `aheadMs` later. */
  redirected(nowMs: number, aheadMs: number): Track | undefined {
    if (this.#isSilent) return undefined;
    const forecast = this.#forecastNow();
    const silentAtMs = this.#track.atMs + SILENT_MS;
    if (nowMs >= silentAtMs) {
      this.#isSilent = true;
      return standing(this.seen(forecast.sureAt(silentAtMs)), nowMs);
    }
    const leg = forecast.legAt(nowMs + aheadMs);
    if (leg === this.#shown) return undefined;
    // A late frame would carry the player into the wall, so they stand there early.
    const isEnd = leg.untilMs === Infinity;
    const ahead = forecast.shownAt(nowMs + aheadMs);
    if (!isEnd && straightMm(placeOnTrack(this.#line, nowMs + aheadMs), ahead) < REDIRECT_MM) return undefined;
    this.#shown = isEnd || leg.track.atMs <= nowMs ? leg : undefined;
    if (this.#shown !== undefined)
      return (this.#line = isEnd ? standing(leg.track, nowMs) : forecast.withEnd(leg.track, nowMs));
    const place = forecast.shownAt(nowMs);
    const velocity = velocityBetween(place, ahead, aheadMs);
    return (this.#line = forecast.withEnd({ ...place, ...velocity, atMs: nowMs }, nowMs + aheadMs));
  }

  lookAgain(): void {
    // A level has no layers, and the forecast watches its doors.
  }

  canStep(from: Place, to: Place): boolean {
    const { frame } = this.#level;
    return this.#roomNow().isFree(frame.atOf(from), frame.atOf(to));
  }

  /** `isOnWay` checks each place at which the follower halts, and that is seldom. */
  canFollow(from: Place, bends: readonly Place[], to: Place): boolean {
    return bends.length === 0 || this.canStep(from, to);
  }

  untilWall(from: Place, to: Place): Place {
    return this.canStep(from, to) ? to : from;
  }

  isOnWay(from: Place, place: Place): boolean {
    return this.canStep(from, place);
  }

  /** A straight leg cuts through steps and bumps, so the feet are lifted onto them. */
  seen(place: Place): Place {
    const { frame, solids } = this.#level;
    const { x, y, z } = frame.atOf(place);
    const { bottom } = this.#room.core;
    const floor = solids.below({ x, y: y + bottom, z }, bottom - 1);
    return floor === undefined ? place : { lat: place.lat, lon: place.lon, up: LEVEL_UP + floor };
  }

  /** A restore or a publish may have replaced the level's object. Other triangles get another course. */
  #roomNow(): BodyRoom {
    const { level = this.#level } = this.#player.map;
    if (level === this.#level) return this.#room;
    this.#level = level;
    this.#room = roomOn(level);
    this.#jump = jumpOf(level.body);
    return this.#room;
  }

  /** A player who may swim from now on can be in water already. */
  #noticeWater(nowMs: number): void {
    const { water } = this.#around(nowMs);
    const y = water && waterUnder(water, this.#air.at, this.#jump.reachCm);
    if (y !== undefined) this.#air = { ...this.#air, support: better(this.#air.support, { y, kind: 'edge' }) };
  }

  #forecastNow(): Forecast {
    if (this.#forecast.isStale) this.#forecast = this.#foresee(this.#forecastMs);
    return this.#forecast;
  }

  #foresee(nowMs: number): Forecast {
    const { room, jump, water } = this.#around(nowMs);
    const { at, support, last } = this.#air;
    const isFlying = this.#movementAt(nowMs) === 'fly';
    const ceiling = ceilingOf(this.#air, jump, nowMs);
    // No fall is faster than one from the top of the last jump, and no jump than one up to there.
    const speed = (this.#player.speed * TOLERANCE) / 10;
    const fall = speed + Math.sqrt(2 * jump.gravity * Math.max(0, last.top - at.y));
    const rise = isFlying || water !== undefined ? speed : speed + jump.gravity * jump.riseMs;
    const track = { ...this.#track, rise: Math.max(-1_000 * fall, Math.min(1_000 * rise, this.#track.rise ?? 0)) };
    const isOnGround = support !== undefined && support.y >= at.y - 2 * SOLE_CM;
    return new Forecast({ level: this.#level, room, jump, water, isFlying, isOnGround, ceiling }, track);
  }

  #around(nowMs: number): Surroundings {
    const room = this.#roomNow();
    return { room, jump: this.#jump, water: this.#movementAt(nowMs) === 'swim' ? this.#level.water : undefined };
  }

  #movementAt(nowMs: number): Movement {
    return this.#former !== undefined && nowMs < this.#former.untilMs ? this.#former.movement : this.#movement;
  }

  #airAt(at: At, nowMs: number): Air {
    const around = this.#around(nowMs);
    return airAt(at, supportOf(around, at, around.room.under(at, around.jump.reachCm)), around.jump, nowMs);
  }

  #standsAt(at: At, nowMs: number): boolean {
    const known = this.#air.support;
    if (this.#movementAt(nowMs) === 'fly' || (known?.kind === 'firm' && known.y >= at.y - SOLE_CM)) return true;
    if (known === undefined) return false;
    const around = this.#around(nowMs);
    return (supportOf(around, at, around.room.under(at, SOLE_CM))?.y ?? -Infinity) >= at.y - SOLE_CM;
  }

  /** The player was still on their predicted line shortly before this update. */
  #hints(atMs: number): readonly At[] {
    const track = this.#reported;
    const times = HINTS_MS.map((ms) => atMs - ms).filter((ms) => ms > track.atMs && ms < track.atMs + SILENT_MS);
    return times.map((ms) => this.#level.frame.atOf(placeOnTrack(track, ms)));
  }

  /** Charges the sweeps since the last call, also those of the forecast. */
  #mayCheck(nowMs: number): boolean {
    const gained = (Math.max(0, nowMs - this.#sweepsAtMs) * SWEEPS_PER_SECOND) / 1_000;
    this.#sweeps = Math.min(SWEEPS_BURST, this.#sweeps - this.#room.sweeps + gained);
    this.#room.sweeps = 0;
    this.#sweepsAtMs = nowMs;
    return this.#sweeps > 0;
  }
}

/** Looking for closed doors reads rows, so it first asks whether any door is near. */
function roomOn(level: OpenLevel): BodyRoom {
  return new BodyRoom(level.solids, level.body, {
    near: (from, to, marginCm) => {
      const doors = level.doors.near(from, to, marginCm);
      return doors.length === 0 ? doors : level.closed.near(from, to, marginCm);
    },
  });
}
