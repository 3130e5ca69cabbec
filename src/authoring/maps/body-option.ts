// Checks the option `body` of `tilemaps`, and fills in its defaults.
import { InvalidInputError } from '../../base/errors.ts';
import { type Body, USUAL_BODY } from '../../base/levels/level.ts';

const RANGES: Readonly<Record<keyof Body, readonly [min: number, max: number, unit: string]>> = {
  radius: [0.1, 2, 'metres'],
  height: [0.5, 8, 'metres'],
  step: [0, 2, 'metres'],
  slope: [1, 80, 'degrees'],
  jump: [0, 20, 'metres'],
  gravity: [1, 100, 'metres per second squared'],
};

/** Throws `InvalidInputError` with a sentence for the author. */
export function checkedBody(given: unknown, hasLevels: boolean): Body {
  if (given === undefined) return USUAL_BODY;
  if (!hasLevels) refuse('got a body, but only levels have one: pass a .glb file among the maps, or leave body out');
  if (typeof given !== 'object' || given === null) refuse(`got ${String(given)} for body: pass one like { jump: 2 }`);
  const stated = Object.entries(given).filter(([, value]) => value !== undefined);
  for (const [name, value] of stated) {
    if (!Object.hasOwn(RANGES, name)) refuse(`has no body.${name}: a body has ${Object.keys(RANGES).join(', ')}`);
    const [min, max, unit] = RANGES[name as keyof Body];
    if (typeof value !== 'number' || !(value >= min && value <= max))
      refuse(`got ${String(value)} for body.${name}: pass ${min} to ${max} ${unit}`);
  }
  const body: Body = { ...USUAL_BODY, ...Object.fromEntries(stated) };
  if (2 * body.radius > body.height || 2 * body.step > body.height)
    refuse(`got a body that is ${body.height} metres high: make its radius and its step at most half of that`);
  return Object.freeze(body);
}

function refuse(sentence: string): never {
  throw new InvalidInputError(`tilemaps() ${sentence}`);
}
