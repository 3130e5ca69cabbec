// Ties the `isIdle` of BlueMarble's features to the hooks that it was written for.
//
// A studio may copy one of these features and replace a hook, as in `{ ...made, advance }`. The copy inherits `isIdle`, but its
// author has promised nothing. So every entry visits such a copy.

/**
 * The key of the hook that lets entries skip a feature: `[isIdle]: () => true`. It's a symbol, because a feature may have a
 * method named `isIdle` for its own use.
 */
export const isIdle: unique symbol = Symbol.for('bluemarble.isIdle');

const HOOKS = ['advance', 'after', 'due', 'moves', 'facts', 'undoLog', 'faultUndoLog'] as const;
type Hooks = { readonly [Hook in (typeof HOOKS)[number] | typeof isIdle]?: unknown };

/** For each `isIdle` of ours, the sets of hooks for which it holds. */
const vouchedFor = new WeakMap<object, readonly (readonly unknown[])[]>();

/** Notes that the feature's `isIdle` holds for the hooks that it has now. Returns the same feature. */
export function vouched<Made extends Hooks>(feature: Made): Made {
  const promise = feature[isIdle];
  if (typeof promise !== 'function') return feature;
  vouchedFor.set(promise, [...(vouchedFor.get(promise) ?? []), HOOKS.map((hook) => feature[hook])]);
  return feature;
}

/** Whether the log may rely on the feature's `isIdle`. A studio answers for one that it wrote itself. */
export function promisesIdle(feature: Hooks): boolean {
  const promise = feature[isIdle];
  if (typeof promise !== 'function') return false;
  return vouchedFor.get(promise)?.some((hooks) => HOOKS.every((hook, at) => feature[hook] === hooks[at])) ?? true;
}
