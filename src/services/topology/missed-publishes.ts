// Records the code that the logs of an absent realm must pass on their way to the published code.
//
// A supervisor stores the list with each publish, and `live-features.ts` gives it to the logs. A file may drop a `.was`,
// a `removed` or a migration that the file before it had. So a log that skipped a publish could lose values.
// Invariant: a log's list begins with the last code that was tried on its rows, and has no gap.
import { integer, list, object, text } from '../../wire/schema.ts';
import { LOG_NUMBER_MAX } from '../../wire/topology/topology-calls.ts';
import { FEATURES_MAX } from '../../world/core/feature-versions.ts';
import { shardsOf } from './homes.ts';
import type { Topology } from './topology.ts';

/** Every supervisor's report carries the list. A further publish must wait for the realm. */
export const MISSED_MAX = 64;

export interface MissedPublish {
  readonly digest: string;
  /** The numbers of the logs that may lack it. If it's empty, only events or owned rows of this code may still wait. */
  readonly by: readonly number[];
  /** The names of the features by that code, for these logs and for those from which they get theirs. */
  readonly logs: readonly { readonly number: number; readonly features: readonly string[] }[];
}

const logNumber = integer(0, LOG_NUMBER_MAX);
const missedPublishes = list(
  object({
    digest: text(1, 64),
    by: list(logNumber, LOG_NUMBER_MAX),
    logs: list(object({ number: logNumber, features: list(text(1, 64), FEATURES_MAX) }), LOG_NUMBER_MAX),
  }),
  MISSED_MAX,
);

/** Throws `InvalidInputError`. */
export function parseMissed(value: unknown): readonly MissedPublish[] {
  return missedPublishes.parse(value, 'published.missed');
}

/**
 * Returns the list for a publish that wasn't tried on the logs `untried`. All other logs go straight to its code.
 * `replaced` is the code before it, unless the publish only repeats that. While events are held up between logs, the
 * list also keeps code that no log must pass. Later publishes must still read its events.
 */
export function missedAfter(
  missed: readonly MissedPublish[],
  untried: readonly string[],
  {
    topology,
    replaced,
    isHeldUp = false,
  }: { readonly topology: Topology; readonly replaced: string | undefined; readonly isHeldUp?: boolean },
): readonly MissedPublish[] {
  const all = [...topology.groups, ...topology.regions];
  const plans = all.filter(({ name }) => untried.includes(name));
  const numbers = plans.map(({ number }) => number);
  const parents = [shardsOf(topology)[0]?.number, ...plans.map((plan) => ('zoneOf' in plan ? plan.zoneOf : undefined))];
  const logs = all
    .filter(({ number }) => numbers.includes(number) || parents.includes(number))
    .map(({ number, features }) => ({ number, features }));
  return [...missed, ...(replaced === undefined ? [] : [{ digest: replaced, by: numbers, logs }])]
    .map((each) => ({ ...each, by: each.by.filter((number) => numbers.includes(number)) }))
    .filter(({ by }) => by.length > 0 || isHeldUp);
}
