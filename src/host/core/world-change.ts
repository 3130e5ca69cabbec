// Plans the change of a stored world's features, or refuses it before any process starts.
//
// `world-folder` opens worlds with it, and `up` prints the plan.
import { StartError } from '../../adapters/node/start-error.ts';
import { lostFeatures, planFeatureChange, type WorldChange } from '../../presets/changes/feature-change.ts';
import type { FormerWorld, NamedFeatures } from '../../presets/changes/former-world.ts';
import type { Feature } from '../../world/core/feature.ts';

export type { WorldChange } from '../../presets/changes/feature-change.ts';
export type { FormerWorld, NamedFeatures, OwnFeatures } from '../../presets/changes/former-world.ts';

/** Throws `StartError` with all reasons if the world can't change this way. */
export function planChange(
  world: FormerWorld,
  file: NamedFeatures | undefined,
  stock?: readonly Feature[],
): WorldChange {
  const change = planFeatureChange(world, file, stock);
  if (typeof change === 'string') throw new StartError(change);
  return change;
}

/** Throws `StartError` if the world has a feature that the file lacks. A missing file lacks all of them. */
export function refuseLost(world: FormerWorld, file: NamedFeatures | undefined): void {
  const losses = lostFeatures(world, file);
  if (losses.length > 0) throw new StartError(losses.join('\n'));
}
