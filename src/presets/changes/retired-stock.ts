// Reads the stock features that a world file names in `retired`.
//
// `world-file.ts` calls it for a file, and `kept-code.ts` for its kept copy. Former code without options gets the
// options that list all other stock features. So the rest of the program knows only one way to leave a stock feature out.
import { listableFeatures, worldFeatures } from '../registry.ts';
import { FIRST_GOODS } from '../../system/holdings.ts';
import { isSystemName } from '../../system/system-features.ts';
import { firstFeatures } from '../../wire/calls/stock-facts.ts';
import type { Feature } from '../../world/core/feature.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { type ListedFeature, listedWith, setupFeature, setupOf } from '../../world/core/world-setup.ts';

export interface RetiringFile {
  /** The file's default export. */
  readonly features: readonly Feature[];
  readonly retired: readonly string[];
}

/** Returns the studio's features, with options that leave the retired stock features out. */
export function withoutRetiredStock({ features, retired }: RetiringFile): readonly Feature[] {
  if (retired.length === 0 || setupOf(features) !== undefined) return features;
  const all = listedIn(features);
  const kept = without(all, retired);
  if (kept.length === all.length) return features;
  return [setupFeature(kept, FIRST_GOODS) as Feature, ...features];
}

/** Also leaves out the features that need a missing one. If the stored world has those, its plan asks to retire them. */
function without(all: readonly ListedFeature[], names: readonly string[]): readonly ListedFeature[] {
  const kept = all.filter(({ name }) => !names.includes(name));
  const gone = all.filter((each) => !kept.includes(each)).map(({ name }) => name);
  const users = kept.filter(({ needs }) => needs.some((name) => gone.includes(name))).map(({ name }) => name);
  return users.length === 0 ? kept : without(kept, users);
}

/**
 * Returns a sentence for each name in `retired` that the world can't do without. In a file without options, most names
 * may have been the studio's. `stock-change.ts` checks those against the stored world.
 */
export function retiredFaults({ features, retired }: RetiringFile): readonly string[] {
  const setup = setupOf(features);
  const kept = listedIn(features).filter(({ name }) => !retired.includes(name));
  return retired.flatMap((name) => {
    if (setup === undefined && !firstFeatures.includes(name)) return [];
    if (setup?.stock.includes(name) === true) {
      return [`"${name}" is in stock and in retired: take it out of one of them`];
    }
    const fault = partFault(name, kept);
    if (fault !== undefined) return [fault];
    return kept
      .filter(({ needs }) => needs.includes(name))
      .map((user) => `the stock feature "${user.name}" needs "${name}": retire '${user.name}' too, or keep "${name}"`);
  });
}

/** Returns a sentence if this is the name of a system feature, or of a helper of a stock feature that stays. */
export function partFault(name: string, kept: readonly ListedFeature[]): string | undefined {
  if (isSystemName(name)) return `every world needs the system feature "${name}": take it out of retired`;
  const owner = listedWith(name, kept)?.name;
  if (owner === undefined || owner === name) return undefined;
  return `"${name}" is a part of the stock feature "${owner}": retire '${owner}' instead`;
}

/** Returns the stock features of a world whose file exports `own`. */
export function listedIn(own: readonly Feature[]): readonly ListedFeature[] {
  const all = worldFeatures(own);
  return listableFeatures.filter(({ name }) => all.some((each) => each.name === name && !isOwnFeature(each)));
}

/** Returns the line that a world file needs in order to retire these features. */
export function retiredLine(names: readonly string[]): string {
  return `export const retired = [${[...new Set(names)].map((name) => `'${name}'`).join(', ')}]`;
}

/** Returns the names in `retired` that can retire a stock feature. In code that 0.1.0 kept, they meant only the studio's. */
export function retiredStockOf(retired: readonly string[], formerLevel: number | undefined): readonly string[] {
  return formerLevel === 1 ? [] : retired;
}
