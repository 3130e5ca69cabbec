// Warns about names in `retired` that remove nothing, because they are probably misspelled.
//
// `up`, `publish` and `dev` print these notes. They never refuse the file, because another world may have that feature.
import { StartError } from '../../adapters/node/start-error.ts';
import { findFeature } from '../../presets/registry.ts';
import type { FormerWorld, NamedFeatures } from '../../presets/changes/former-world.ts';
import { isCodeKept, keptFile, keptNamed } from '../core/kept-code.ts';
import { listedIn } from '../../presets/changes/retired-stock.ts';
import { isMisspelling } from '../../base/misspelling.ts';

/**
 * Returns a sentence for each name that this file adds to `retired`, and that the world never had. `world` is absent
 * for a new world. That has no past, so only a name that resembles one of its stock features gets a sentence.
 */
export function retiredNotes(world: FormerWorld | undefined, file: NamedFeatures): readonly string[] {
  const { retired = [], features } = file;
  const unknown = retired.filter((name) => findFeature(name) === undefined && !(world && isKnown(name, world)));
  const present = [...Object.keys(world?.own?.versions ?? {}), ...(world?.own?.stock ?? [])];
  const candidates = [...present, ...listedIn(features).map(({ name }) => name)];
  return [...new Set(unknown)].flatMap((name) => {
    const meant = candidates.find((each) => isMisspelling(name.toLowerCase(), each.toLowerCase()));
    if (world === undefined && meant === undefined) return [];
    const advice = meant === undefined ? 'Check its spelling' : `If you meant "${meant}", write '${meant}' there`;
    return [`"${name}" in retired removes nothing, because this world never had such a feature. ${advice}.`];
  });
}

/** Whether the world has or had a feature of this name, or its current file retires the name already. */
function isKnown(name: string, { folder, own, topology }: FormerWorld): boolean {
  const logs = [...topology.groups, ...topology.regions];
  if (logs.some(({ features, began }) => features.includes(name) || began?.some((each) => each.name === name))) {
    return true;
  }
  if (own === undefined) return false;
  if (Object.hasOwn(own.versions, name)) return true;
  try {
    if (isCodeKept(folder, own.digest) && keptFile(folder, own).retired.includes(name)) return true;
    return keptNamed(folder, name).some(() => true);
  } catch (cause) {
    // Code that doesn't load may have had the name, and a warning must not stop the command.
    if (cause instanceof StartError) return true;
    throw cause;
  }
}
