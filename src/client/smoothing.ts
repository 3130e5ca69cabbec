// Turns a figure's predicted positions into positions for drawing, which never leap.
//
// `figures.ts` calls it for each figure that a game reads. It's pure. News about a turn comes late, so the prediction
// jumps. The figure keeps that jump as an error, which fades.
import type { Point } from '../base/tile-grid.ts';

/** An error shrinks to 37 % in this time. */
const FADE_MS = 120;
/** A game may read its own figure more often than it moves it. */
const STEP_MS = 80;
const ZERO: Point = { x: 0, y: 0 };
const DOWN: Point = { x: 0, y: 1 };

export interface Course {
  readonly point: Point;
  /** Per second. */
  readonly velocity: Point;
  readonly atMs: number;
}

export interface Smoothed extends Course {
  /** The drawn position minus `point`. */
  readonly error: Point;
  readonly facing: Point;
  readonly isMoving: boolean;
  readonly movedAtMs: number;
}

/** A jump that takes over a second at `speed`, or at the figure's own, is a teleport. It shows at once. */
export function smoothed(last: Smoothed | undefined, next: Course, speed: number): Smoothed {
  const isMoving = lengthOf(next.velocity) > 0;
  const facing = isMoving ? unit(next.velocity) : (last?.facing ?? DOWN);
  return { ...next, facing, isMoving, movedAtMs: 0, error: last === undefined ? ZERO : errorAfter(last, next, speed) };
}

/** The player's own figure is exact. Its steps say where it faces. */
export function stepped(last: Smoothed | undefined, next: Course): Smoothed {
  const step = last === undefined ? ZERO : plus(next.point, last.point, -1);
  const hasMoved = lengthOf(step) > 0;
  const movedAtMs = hasMoved ? next.atMs : (last?.movedAtMs ?? -Infinity);
  const facing = hasMoved ? unit(step) : (last?.facing ?? DOWN);
  return { ...next, facing, isMoving: next.atMs - movedAtMs < STEP_MS, movedAtMs, error: ZERO };
}

/** Returns `a + b * times`. */
export function plus(a: Point, b: Point, times: number = 1): Point {
  return { x: a.x + b.x * times, y: a.y + b.y * times };
}

function errorAfter(last: Smoothed, next: Course, speed: number): Point {
  const { velocity } = last;
  const elapsedMs = next.atMs - last.atMs;
  const moved = plus(next.point, last.point, -1);
  // The figure may have stopped between two frames, at a wall or at the end of its way.
  const along = (moved.x * velocity.x + moved.y * velocity.y) / (lengthOf(velocity) ** 2 || 1);
  const jump = plus(moved, velocity, -Math.max(0, Math.min(along, elapsedMs / 1_000)));
  if (lengthOf(jump) > Math.max(speed, lengthOf(velocity), lengthOf(next.velocity))) return ZERO;
  return plus(ZERO, plus(last.error, jump, -1), Math.exp(-elapsedMs / FADE_MS));
}

function unit(vector: Point): Point {
  const length = lengthOf(vector);
  return { x: vector.x / length, y: vector.y / length };
}

function lengthOf({ x, y }: Point): number {
  return Math.hypot(x, y);
}
