// The features of a released world: the stock ones of today, and the code that its studio had.
//
// `logs.ts` and `states.ts` replay its logs with them.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { keptFeatures } from '../../src/host/code/kept-code.ts';
import type { WorldCode } from '../../src/services/topology/log-rules.ts';
import type { GroupPlan, RegionPlan } from '../../src/services/topology/topology.ts';
import { worldFeatures } from '../../src/presets/registry.ts';
import { asOwn } from '../../src/world/stock-mark.ts';
import { type FeatureVersions, versionOfFeature } from '../../src/world/feature-versions.ts';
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
  const features = own === undefined ? [] : keptIn(files, own.digest);
  const ruled = (name: string): FeatureVersions[number] => {
    const version = own?.versions[name];
    return version === undefined
      ? versionOfFeature({ name, version: stock?.[name] ?? 1 })
      : versionOfFeature({ name, version }, own?.digest);
  };
  return {
    features: worldFeatures(features),
    ...(own === undefined ? {} : { studio: { digest: own.digest, former: () => undefined } }),
    featureVersionsOf: ({ features: names }) => (stock === undefined ? undefined : names.map(ruled)),
  };
}

/** Loaded at once, so that nothing needs the files afterwards. */
function keptIn(files: Files, digest: string): WorldCode['features'] {
  const folder = mkdtempSync(join(tmpdir(), 'bm-released-'));
  try {
    unpackFiles(new Map([...files].filter(([path]) => path.startsWith('code/'))), folder);
    return keptFeatures(folder, digest).map(asOwn);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
