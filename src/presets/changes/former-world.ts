// Describes both sides of a change: what a stored world remembers of its features, and what a file brings.
//
// `feature-change.ts` and `stock-change.ts` compare them.
import type { Topology } from '../../services/topology/topology.ts';
import type { Feature } from '../../world/core/feature.ts';
import { hasEffects } from '../../world/sagas/effects.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { setupOf } from '../../world/core/world-setup.ts';
import { stockFeatures, worldFeatures } from '../registry.ts';

/** A world keeps this record of its studio's features. */
export interface OwnFeatures {
  /** The absolute path of the world file. */
  readonly file: string;
  /** The version of each feature, by name. */
  readonly versions: Readonly<Record<string, number>>;
  /** The digest of the code that the world last started with. */
  readonly digest: string;
  /** The names of the stock features that the file chose. It's absent for former code without options. */
  readonly stock?: readonly string[];
  /** The names of the file's effects. It's absent if the file has none. */
  readonly effects?: readonly string[];
}

export interface FormerWorld {
  readonly folder: string;
  readonly topology: Topology;
  readonly own?: OwnFeatures | undefined;
  /** The versions of all stock features that existed when the world last ran. */
  readonly stock?: Readonly<Record<string, number>> | undefined;
  /** Whether the studio ever had a convergent feature of this name. `withKeptNames` adds it. */
  readonly hadInStore?: (name: string) => boolean;
  /** Returns the studio's features in the code that the world runs, if it's kept. `withKeptNames` adds it. */
  readonly keptFeatures?: () => readonly Feature[] | undefined;
}

/** The parts of a world file that a change depends on. */
export interface NamedFeatures {
  readonly file: string;
  readonly features: readonly Feature[];
  readonly digest: string;
  readonly retired?: readonly string[];
}

/** Returns the versions of this program's stock features, in a world whose file exports `own`. */
export function todaysStock(own: readonly Feature[] = []): Readonly<Record<string, number>> {
  const all = [...stockFeatures, ...worldFeatures(own).filter((feature) => !isOwnFeature(feature))];
  return Object.fromEntries(all.map(({ name, version }) => [name, version]));
}

/** Returns the record that a world stores about this file's features. */
export function remembered({ file, features, digest }: NamedFeatures): OwnFeatures {
  const versions = Object.fromEntries(features.map(({ name, version }) => [name, version]));
  const stock = setupOf(features)?.stock;
  const effects = features.find(hasEffects)?.effects.keys();
  return { file, versions, digest, ...(stock && { stock }), ...(effects && { effects: [...effects] }) };
}
