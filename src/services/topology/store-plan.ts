// Where the features without one order live: which nodes have a copy, and which features are in it.
//
// No topology names them: a world that gets its first one finds a place for it by itself.
import type { NodeId } from '../../base/id.ts';
import { type ConvergentFeature, isConvergent } from '../../world/convergent/feature.ts';
import type { Feature } from '../../world/core/feature.ts';
import { setupOf } from '../../world/core/world-setup.ts';
import { namedRegions } from './growth.ts';
import type { Topology } from './topology.ts';

export const STORE_NAME = 'store';

/**
 * Returns the nodes with a copy of a region, by ID, so that each region has a copy nearby. A topology from the log
 * names the nodes itself.
 */
export function storeCopies({ regions, store }: Pick<Topology, 'regions' | 'store'>): readonly NodeId[] {
  return store ?? [...new Set(namedRegions({ regions }).flatMap(({ copies }) => copies))].sort((a, b) => a - b);
}

export function storeFeatures(features: readonly Feature[]): readonly ConvergentFeature[] {
  return features.filter(isConvergent);
}

/**
 * A world with options has a store even if no feature runs there. Erasures wait for its answer, and it drops the events
 * that stock features send to a feature that the world lacks.
 */
export function hasStore(features: readonly Feature[]): boolean {
  return features.some(isConvergent) || setupOf(features) !== undefined;
}

/** Returns whether nodes open the store. A world that takes new code while it runs may get its first such feature. */
export function runsStore(code: {
  readonly features: readonly Feature[];
  readonly studio?: { readonly live?: unknown } | undefined;
}): boolean {
  return code.studio?.live !== undefined || hasStore(code.features);
}

type StorePlan = Pick<Topology, 'regions' | 'store' | 'storeWanted' | 'storeChange'>;

/** Returns the nodes that run a copy of the store: its copies, and those that it's changing to. */
export function storeHolders(plan: StorePlan): readonly NodeId[] {
  return [...new Set([...storeCopies(plan), ...(plan.storeWanted ?? [])])];
}

/** Returns the copy that leaves next. None leaves before another has taken its place. */
export function leavingCopy({ store = [], storeWanted = store }: StorePlan): NodeId | undefined {
  return store.length > storeWanted.length ? store.find((node) => !storeWanted.includes(node)) : undefined;
}

/** Returns the copies that take calls. A new one takes none until all count it, and a leaving one takes no more. */
export function servingCopies(plan: StorePlan): readonly NodeId[] {
  const resting = [leavingCopy(plan), plan.storeChange?.node];
  return storeCopies(plan).filter((node) => !resting.includes(node));
}
