// The features of a released world: the stock ones of today, and the code that its studio had.
//
// `logs.ts` and `states.ts` replay its logs with them.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { keptDigests, keptFeatures } from '../../src/host/core/kept-code.ts';
import type { StudioCode, WorldCode } from '../../src/services/topology/log-rules.ts';
import type { GroupPlan, RegionPlan } from '../../src/services/topology/topology.ts';
import { findOtherVersion, worldFeatures } from '../../src/presets/registry.ts';
import { asOwn } from '../../src/world/core/stock-mark.ts';
import { type FeatureVersions, versionOfFeature } from '../../src/world/core/feature-versions.ts';
import { type Files, unpackFiles } from './archive.ts';

interface Remembered {
  readonly stock?: Readonly<Record<string, number>>;
  readonly own?: { readonly versions: Readonly<Record<string, number>>; readonly digest: string };
}

export interface ReleasedCode extends WorldCode {
  /** What a log of that day began with; `undefined` where the world did not write it down. */
  featureVersionsOf(plan: GroupPlan | RegionPlan): FeatureVersions | undefined;
}

export function codeOfWorld(files: Files): ReleasedCode {
  const { own, stock } = JSON.parse(Buffer.from(files.get('world.json') ?? []).toString()) as Remembered;
  const kept = keptIn(files);
  const features = kept.get(own?.digest ?? '') ?? [];
  const former: StudioCode['former'] = ({ name, version, code }) =>
    code === ''
      ? findOtherVersion(name, version)
      : kept.get(code)?.find((each) => each.name === name && each.version === version);
  const ruled = (name: string): FeatureVersions[number] => {
    const version = own?.versions[name];
    return version === undefined
      ? versionOfFeature({ name, version: stock?.[name] ?? 1 })
      : versionOfFeature({ name, version }, own?.digest);
  };
  return {
    features: worldFeatures(features),
    ...(own === undefined ? {} : { studio: { digest: own.digest, former, featuresOf: (code) => kept.get(code) } }),
    featureVersionsOf: ({ began, features: names }) => began ?? (stock === undefined ? undefined : names.map(ruled)),
  };
}

/** Loads each version at once, by its digest, so that nothing needs the files afterwards. */
function keptIn(files: Files): ReadonlyMap<string, WorldCode['features']> {
  const folder = mkdtempSync(join(tmpdir(), 'bm-released-'));
  try {
    unpackFiles(new Map([...files].filter(([path]) => path.startsWith('code/'))), folder);
    return new Map(keptDigests(folder).map((digest) => [digest, keptFeatures(folder, digest).map(asOwn)]));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
