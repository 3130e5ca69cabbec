// Tells the simulator which behaviours a studio's world has opted into.
import { API_LEVEL, supports } from '../../base/api-level.ts';
import type { Feature } from '../../world/feature.ts';

/** Returns whether any feature was written at an API level that has the behaviour. */
export function authoredWith(
  features: readonly (Feature & { readonly authoredLevel?: number })[],
  behaviour: Parameters<typeof supports>[1],
): boolean {
  return features.some(({ authoredLevel: apiLevel = API_LEVEL }) => supports({ apiLevel }, behaviour));
}
