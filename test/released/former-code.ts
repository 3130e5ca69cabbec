// The stock world's features as a release decided them: the sources of its node, loaded beside today's.
//
// Tests play the same calls on both. `README.md` says how a release's node is packed.
import { join } from 'node:path';
import type * as catalogue from '../../src/presets/registry.ts';
import type * as featureVersions from '../../src/world/core/feature-versions.ts';
import type * as groupMachine from '../../src/world/group-machine.ts';
import { sourcesOf } from './archive.ts';

/** What it takes to make a log of stock features. */
export type StockCode = Pick<typeof catalogue, 'stockFeatures'> &
  Pick<typeof featureVersions, 'onlyThese'> &
  Pick<typeof groupMachine, 'createVersionedMachine'>;

/** One function had another name then. */
type Released = Omit<StockCode, 'createVersionedMachine'> & {
  readonly createRuledMachine: StockCode['createVersionedMachine'];
};

export async function formerCode(commit: string): Promise<StockCode> {
  const files = ['catalogue', 'edition', 'group-machine'].map((name) =>
    join(sourcesOf(commit), 'src/world', `${name}.ts`),
  );
  const modules: readonly object[] = await Promise.all(files.map((file) => import(file) as Promise<object>));
  const loaded = Object.assign({}, ...modules) as Released;
  return { ...loaded, createVersionedMachine: loaded.createRuledMachine };
}
