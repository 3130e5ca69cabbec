// Says what a walker needs to know about the ground. All that differs between tiles and levels lies behind it.
//
// `walker.ts` has one course for each player: a `TileCourse` or a `LevelCourse`.
import type { Track } from '../../../base/dead-reckoning.ts';
import type { Movement } from '../../../base/levels/level.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import type { OpenMap } from '../../terrain/terrain.ts';

export const NO_BENDS: readonly Place[] = [];

/** A course's view of its player. */
export interface OnCourse {
  readonly map: OpenMap;
  /** In metres per second. */
  readonly speed: number;
}

/** A way that no wall blocks, from the last accepted place to a new one. */
export interface Way {
  readonly to: Place;
  readonly bends: readonly Place[];
  /** The length that the pace must allow. */
  readonly mm: number;
  /** It passes no doorway, and the player can walk back. */
  readonly isInRoom: boolean;
  /** The player may fly or swim, so their climb counts as speed. */
  readonly mayFloat?: boolean;
}

export interface Course {
  /** Returns `undefined` if it finds no free way within its limits. */
  wayTo(from: Place, reported: Track, nowMs: number): Way | undefined;
  /** Takes the way that `wayTo` has just found. Returns false if the player would have to fly for it. */
  take(way: Way, dashedMm: number, nowMs: number): boolean;
  /** Returns where a player ends who stops at this accepted place. Without `isOnFoot`, they are put back there. */
  rest(place: Place, nowMs: number): { readonly place: Place; readonly isOnFoot: boolean };
  /** From then on, a player who sends no step must `rest`. */
  readonly dropsAtMs: number;
  /** Returns what the log may keep for a player at this accepted place. */
  toSave(place: Place): Place;
  /** A rule has said how the player may move. */
  permit(movement: Movement | undefined, nowMs: number): void;

  /** Predicts the player from this track on. Returns the track that viewers get first. */
  predict(track: Track, nowMs: number): Track;
  /** Returns the predicted place for rules. It ends wherever the player couldn't turn back. */
  predictedAt(atMs: number): Place;
  /** Returns the same for a trail that has got to `from`, and whose straight line leads to `to` by `atMs`. */
  trailTo(from: Place, to: Place, atMs: number): Place;
  /** Returns what viewers must predict for the next `aheadMs`, or `undefined` if they can go on. Call it each tick. */
  redirected(nowMs: number, aheadMs: number): Track | undefined;
  /** A rule may have built an obstacle on the predicted way. */
  lookAgain(): void;

  canStep(from: Place, to: Place): boolean;
  /** Returns whether rules may follow a player straight to the end of a way with these bends. */
  canFollow(from: Place, bends: readonly Place[], to: Place): boolean;
  /** Returns `to` itself if the line is free. Otherwise returns a place before the obstacle. */
  untilWall(from: Place, to: Place): Place;
  /** Returns whether a place of a free line is still free after rounding. */
  isOnWay(from: Place, place: Place): boolean;
  /** Returns where rules see a player who is at this place of their way. */
  seen(place: Place): Place;
}
