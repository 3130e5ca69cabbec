// Finds the stock features that the last publish removes, and the logs that refuse their removal.
//
// `publishing.ts` asks before its last step, and `catching-up.ts` before it repeats the steps. A log refuses to remove a
// feature that got goods after the trial. Players then need that feature's calls to take their goods out.
import { worldFeatures } from '../../presets/registry.ts';
import { isRefusedRules } from '../../services/core/open-rules.ts';
import { holdersIn } from '../../world/changes/removed-stock.ts';
import { includesStock } from '../../world/core/stock-mark.ts';
import type { WorldView } from '../status/view.ts';
import type { World } from '../core/world-folder.ts';
import { isCodeKept, keptFeatures } from '../core/kept-code.ts';

/** Returns the sentences of the logs that refuse the world's last removal, because the feature holds goods. */
export function removalRefusals({ troubles }: WorldView, stored: World): readonly string[] {
  const texts = troubles.filter(isRefusedRules).map(({ text }) => text);
  return [...new Set(texts)].filter((text) => holdersIn(text).some((name) => lastRemoved(stored).includes(name)));
}

/** Returns the digest of the code that the world had before its current code, if that code is kept. */
export function previousDigest({ folder, own, inForce }: World): string | undefined {
  const digest = inForce?.findLast((each) => each !== own?.digest);
  return digest !== undefined && isCodeKept(folder, digest) ? digest : undefined;
}

/** Returns the stock features that the previous code had and the current code lacks. */
export function lastRemoved(world: World): readonly string[] {
  const removed = (world.topology.removed ?? []).map(({ name }) => name);
  if (removed.length === 0) return [];
  const digest = previousDigest(world);
  const previous = worldFeatures(digest === undefined ? [] : keptFeatures(world.folder, digest));
  return removed.filter((name) => includesStock(previous, name));
}
