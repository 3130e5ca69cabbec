// Translates between today's files and the paths by which kept code imports this package.
//
// `kept-module.ts` calls it. Frozen: stored worlds have these paths, so only add rules.
import { extname } from 'node:path';

/**
 * Returns today's path of a module of this package. Sources and builds use the same paths, with different endings.
 * Kept code names an export by its path, so add a rule here and in `asKept` whenever the file behind an export moves.
 */
export function asHere(place: string): string {
  // Before 0.2.0, the file of `bluemarble/feature` was in the folder `world`.
  return place.replace(/^world\/index\./, 'feature.').replace(/\.[jt]s$/, extname(import.meta.url));
}

/** Returns the path that kept code names. It never changes, so that an upgrade can go back. */
export function asKept(place: string): string {
  return place.replace(/^feature\./, 'world/index.');
}
