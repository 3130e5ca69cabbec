// Hands the guard of a zoned log to its tables, timers and turns, by way of the surroundings of each rule.
//
// `group-machine.ts` attaches one holder to its surroundings, and fills it while the log has `$zones`.
import type { Surroundings } from '../feature.ts';
import type { ZoneGuard } from './zoning.ts';

/** A timer that needed an absent player runs again after this time. A claim usually takes less. */
export const ABSENT_MS = 100;

/** A symbol keeps the guard out of the type that studios see. */
const HOLDER: unique symbol = Symbol('zone guard');

export interface GuardHolder {
  guard: ZoneGuard | undefined;
}

interface WithGuard {
  readonly [HOLDER]?: GuardHolder;
}

export function withGuard(here: Surroundings, holder: GuardHolder): Surroundings & WithGuard {
  return { ...here, [HOLDER]: holder };
}

/** Takes the context of a command, event, timer or query. Returns `undefined` in a log without `$zones`. */
export function zoneGuardOf(context: {
  readonly here?: (Surroundings & WithGuard) | undefined;
}): ZoneGuard | undefined {
  return context.here?.[HOLDER]?.guard;
}
