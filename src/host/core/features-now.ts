// Finds the studio's features that a running world has now.
//
// The dashboard and the console read tables and forms from them.
import type { Feature } from '../../world/core/feature.ts';
import { isCodeKept, keptFeatures } from './kept-code.ts';
import type { World } from './world-folder.ts';

/** Returns those that it was started with, or that were published since. */
export function featuresNow({ folder, file, own }: World): readonly Feature[] {
  const isPublished = own !== undefined && own.digest !== file?.digest && isCodeKept(folder, own.digest);
  return isPublished ? keptFeatures(folder, own.digest) : (file?.features ?? []);
}
