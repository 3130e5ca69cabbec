// Reads the limits that a test has reached. Tests share one process, so take them once before the step under test.
import { type Limit, takeReachedLimits } from '../../src/base/reached-limits.ts';

/** Returns how often this limit was reached since the last call. */
export function timesReached(wanted: Limit): number {
  return takeReachedLimits().reduce((sum, { limit, times }) => sum + (limit === wanted ? times : 0), 0);
}
