// Casts a ray over tiles until it meets an obstacle.
//
// `tile-ground.ts` calls it for `maps.ray`. Replays depend on its results, so it uses only exactly rounded arithmetic.
// Invariant: the straight line from a ray's start to its end is free.
import { InvalidInputError } from '../../base/errors.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import type { Point } from '../../base/tile-grid.ts';
import type { Walls } from '../../base/tile-map.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { GroundRay, RayPlan } from '../terrain/ground.ts';

/** Throws `InvalidInputError` with a sentence for the author. */
export function rayOnTiles(
  { tiles, closed, metresPerTile }: Walls & { readonly metresPerTile: number },
  start: Place,
  { direction, metres, stops }: RayPlan,
): GroundRay {
  addSteps(STEPS_OF.read * (1 + Math.ceil(metres / metresPerTile)));
  const { x, y } = unitOf(direction);
  const unitsPerMetre = tiles.plot.unitsPerTile / metresPerTile;
  const units = metres * unitsPerMetre;
  const wanted = { lat: start.lat - Math.round(y * units), lon: start.lon + Math.round(x * units) };
  const end = tiles.reach(start, wanted, closed, stops);
  const offsetOf = ({ lat, lon }: Place): Point => ({
    x: (lon - start.lon) / unitsPerMetre,
    y: (start.lat - lat) / unitsPerMetre,
  });
  const reached = end === wanted && (x !== 0 || y !== 0) ? metres : lengthOf(offsetOf(end));
  return {
    end: { lat: end.lat, lon: end.lon },
    metres: reached,
    isBlocked: end !== wanted,
    hits(place, radius) {
      const offset = offsetOf(place);
      const along = offset.x * x + offset.y * y;
      if (reached === 0 || along < 0) return undefined;
      if (along <= reached) return Math.abs(offset.x * y - offset.y * x) <= radius ? along : undefined;
      // An obstacle can end the ray inside a body, before its middle. The body may also stand behind a thin wall.
      const beyond = lengthOf({ x: offset.x - x * reached, y: offset.y - y * reached });
      if (end === wanted || !(beyond <= radius)) return undefined;
      addSteps(STEPS_OF.read * Math.ceil(beyond / metresPerTile));
      return tiles.reach(end, place, closed, stops) === place ? reached : undefined;
    },
  };
}

/** A player may send a direction without a length. It leads nowhere. */
function unitOf(direction: Point): Point {
  const { x, y } = Object(direction) as Point;
  if (!Number.isFinite(x) || !Number.isFinite(y))
    throw new InvalidInputError(`a direction needs two numbers, and got ${x} and ${y}: pass one like { x: 1, y: 0 }`);
  const longer = Math.max(Math.abs(x), Math.abs(y));
  if (longer === 0) return { x: 0, y: 0 };
  const length = lengthOf({ x: x / longer, y: y / longer });
  return { x: x / longer / length, y: y / longer / length };
}

function lengthOf({ x, y }: Point): number {
  return Math.sqrt(x * x + y * y);
}
