// Refuses a studio's features if no world could run them. The host and the simulator call it for each world file.
import { InvalidInputError } from '../base/errors.ts';
import { featureFaults } from '../services/topology/feature-faults.ts';
import type { Feature } from '../world/core/feature.ts';
import { worldFeatures } from './registry.ts';

/** Throws `InvalidInputError` with all faults. */
export function refuseUnsound(given: readonly unknown[]): asserts given is readonly Feature[] {
  const faults = featureFaults(given, worldFeatures);
  if (faults.length > 0) throw new InvalidInputError(faults.join('; '));
}
