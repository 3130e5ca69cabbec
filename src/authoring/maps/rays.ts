// Checks the options of `maps.ray`, and shows the ground's ray to a studio's rule.
import { InvalidInputError } from '../../base/errors.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { placeAt } from '../../wire/spot.ts';
import type { Ground, MapPoint } from '../../world/terrain/ground.ts';
import type { Ray, RayOptions } from './maps-api.ts';

export const RAY_METRES_MAX = 500;
const START_HEIGHT_MAX = 100;

/** Throws `InvalidInputError` with a sentence for the author. */
export function castRay(
  { ground, nowMs, isAloft }: { readonly ground: Ground; readonly nowMs: number; readonly isAloft: boolean },
  start: Place,
  direction: MapPoint,
  options: RayOptions,
): Ray {
  const { metres, stops = 'sight', startHeight } = Object(options) as RayOptions;
  if (!isUpTo(metres, RAY_METRES_MAX))
    throw new InvalidInputError(`a ray can't be ${metres} metres long: pass { metres } from 0 to ${RAY_METRES_MAX}`);
  if (stops !== 'sight' && stops !== 'steps')
    throw new InvalidInputError(`a ray got ${String(stops)} for stops: pass 'sight' or 'steps'`);
  if (startHeight !== undefined && !isUpTo(startHeight, START_HEIGHT_MAX))
    throw new InvalidInputError(`a ray got ${startHeight} for startHeight: pass 0 to ${START_HEIGHT_MAX} metres`);
  const ray = ground.ray(start, { direction, metres, stops, startHeight, isAloft });
  return Object.freeze({
    ...ray,
    end: Object.freeze(ray.end),
    hits: (target, radius, height) => (target ? ray.hits(placeAt(target, nowMs), radius, height) : undefined),
  } satisfies Ray);
}

function isUpTo(value: unknown, max: number): boolean {
  return typeof value === 'number' && value >= 0 && value <= max;
}
