// Makes the worlds and states that only code of an older release can have.
import type { SomeFeature } from '../../src/authoring/core/plan.ts';
import { stockFeature } from '../../src/authoring/stock-feature.ts';
import { enterLoad } from '../../src/base/former-code.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { asOwn } from '../../src/world/core/stock-mark.ts';

/** Loads a world as if a stored world had kept its code. */
export function asKeptCode<Loaded>(load: () => Loaded): Loaded {
  const leave = enterLoad(true);
  try {
    return load();
  } finally {
    leave();
  }
}

/** Its rules record no held goods, and free the locks of any feature. Code of 0.1.0 has done that. */
export function withoutLockChecks(name: string, feature: SomeFeature): Feature {
  return asOwn(stockFeature(name, feature) as Feature);
}
