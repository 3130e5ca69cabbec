// The stock features as the previous release decided them: its sources, loaded beside today's.
//
// Tests play the same calls on both. `README.md` says how a release's sources are packed.
import { join } from 'node:path';
import type * as registry from '../../src/presets/registry.ts';
import type * as featureVersions from '../../src/world/core/feature-versions.ts';
import type * as groupMachine from '../../src/world/group-machine.ts';
import { sourcesOf } from './archive.ts';

/** What it takes to make a log of stock features. */
export type StockCode = Pick<typeof registry, 'stockFeatures'> &
  Pick<typeof featureVersions, 'onlyThese'> &
  Pick<typeof groupMachine, 'createVersionedMachine'>;

export async function formerCode(commit: string): Promise<StockCode> {
  const files = ['presets/registry', 'world/core/feature-versions', 'world/group-machine'];
  const modules = await Promise.all(files.map((file) => import(join(sourcesOf(commit), 'src', `${file}.ts`))));
  return Object.assign({}, ...modules) as StockCode;
}
