// Says where a figure faces, and whether it moves.
//
// `figures.ts` calls it for each figure that a game reads. It's pure.
import type { Point } from '../base/tile-grid.ts';

/** A game may read its own figure more often than it moves it. */
const STEP_MS = 80;
/** Physics lets a standing body tremble. No step on tiles is this short. */
const TREMOR = 1e-4;
const ZERO: Point = { x: 0, y: 0 };
const DOWN: Point = { x: 0, y: 1 };

export interface Course {
  readonly point: Point;
  /** Per second. */
  readonly velocity: Point;
  readonly atMs: number;
}

export interface Heading extends Course {
  readonly facing: Point;
  readonly isMoving: boolean;
  readonly movedAtMs: number;
}

/** Another figure faces where its prediction goes. */
export function headed(last: Heading | undefined, next: Course): Heading {
  const isMoving = lengthOf(next.velocity) > 0;
  return { ...next, facing: isMoving ? unit(next.velocity) : (last?.facing ?? DOWN), isMoving, movedAtMs: 0 };
}

/** The player's own steps say where their figure faces. */
export function stepped(last: Heading | undefined, next: Course): Heading {
  const step = last === undefined ? ZERO : minus(next.point, last.point);
  const hasMoved = lengthOf(step) > TREMOR;
  const movedAtMs = hasMoved ? next.atMs : (last?.movedAtMs ?? -Infinity);
  const facing = hasMoved ? unit(step) : (last?.facing ?? DOWN);
  return { ...next, facing, isMoving: next.atMs - movedAtMs < STEP_MS, movedAtMs };
}

export function minus(a: Point, b: Point): Point {
  return { x: a.x - b.x, y: a.y - b.y };
}

function unit(vector: Point): Point {
  const length = lengthOf(vector);
  return { x: vector.x / length, y: vector.y / length };
}

function lengthOf({ x, y }: Point): number {
  return Math.hypot(x, y);
}
