// Lists the commands that end a region's waits for answers which may never come.
//
// A restore runs them in the region's first new entry. After an accepted loss, the region's primary proposes them.
// Each is safe to repeat.
import type { ServiceCall } from '../../wire/calls/command.ts';
import type { Feature } from '../core/feature.ts';
import { callOf } from '../core/named-calls.ts';
import { isOwnFeature } from '../core/stock-mark.ts';
import { ORDERS } from '../../wire/economy/orders.ts';

/** A stock feature declares this command if its jobs wait for another log. */
const WENT_BACK = 'wentBack';

/** Counts the jobs that wait for the economy. The economy is queried about `asked`. `unasked` didn't fit. */
export interface WaitingJobs {
  readonly asked: number;
  readonly unasked: number;
}

export function settlingCalls(features: readonly Feature[]): readonly ServiceCall<null, WaitingJobs>[] {
  return features
    .filter(
      (feature) => (!isOwnFeature(feature) || feature.name === ORDERS) && Object.hasOwn(feature.commands, WENT_BACK),
    )
    .map((feature) => callOf(feature, WENT_BACK));
}
