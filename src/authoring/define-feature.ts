// `feature()`: starts a feature that can have every kind of part. `feature.ts` has its further steps.
import type { Parts } from './builder/context.ts';
import { type Feature, startFeature } from './builder/feature.ts';
import type { Faults, Fitting, Supported } from './builder/fitting.ts';
import { PART_KINDS } from './part-kinds.ts';
import type { Guarantee } from './core/plan.ts';
import type { SeenQueries, Settings } from './settings/settings.ts';
import type { Shown } from '../wire/columns.ts';

// A studio's declarations couldn't name these two types if a file exported them.
type None = Record<never, never>;
/** A feature with a mirror waits for its players as one with `joined` does. One with maps answers `not-here` too. */
type FirstCommands<P> = [
  Extract<P[keyof P], { readonly '~source': unknown } | { readonly '~atlas': unknown }>,
] extends [never]
  ? None
  : { readonly '~joined': true };
type FirstQueries<P> = [Extract<P[keyof P], Settings>] extends [never] ? None : Shown<SeenQueries<P>>;

/**
 * Starts a feature with its guarantee and its parts. Parts are tables, pushes, events, `holdings`, and other features
 * whose tables it reads and writes. Add calls with `.commands()` and `.queries()`.
 */
export function feature<const K extends Guarantee, P extends Parts>(
  guarantee: Supported<K>,
  parts: [Faults<K, P>] extends [never] ? P : Fitting<K, P>,
): Feature<K, P, FirstCommands<P>, FirstQueries<P>> {
  return startFeature(PART_KINDS, guarantee, parts) as Feature<K, P, FirstCommands<P>, FirstQueries<P>>;
}
