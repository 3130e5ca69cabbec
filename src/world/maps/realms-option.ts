// Tells whether a world's code is written for several realms.
import type { Feature } from '../core/feature.ts';
import { PLOTS } from '../terrain/terrain.ts';
import type { PlotsFeature } from './maps-change.ts';

/** Returns whether the world's `tilemaps` has `realms: true`. */
export function allowsRealms(features: readonly Feature[]): boolean {
  return features.some((feature) => feature.name === PLOTS && (feature as PlotsFeature).atlas.hasRealms === true);
}
