// The paths by which releases up to 0.3.0 name this package's exports in kept code.
//
// `own-imports.ts` calls it. Frozen: stored worlds and backups have these paths, wherever the files lie today.

/** Sources and builds used the same paths, with different endings. */
const EXPORTS_BY_PATH: ReadonlyMap<string, string> = new Map([
  ['index', 'bluemarble'],
  ['client/index', 'bluemarble/client'],
  ['protocols/raft/index', 'bluemarble/raft'],
  ['protocols/crdt/index', 'bluemarble/crdt'],
  ['world/index', 'bluemarble/feature'],
  ['presets/stock', 'bluemarble/stock'],
  ['sim/simulate/index', 'bluemarble/test'],
  ['adapters/node/register', 'bluemarble/register'],
  ['adapters/archive/open', 'bluemarble/archive'],
  ['adapters/streams/kafka', 'bluemarble/kafka'],
  ['adapters/cache/redis', 'bluemarble/redis'],
  ['adapters/log/etcd', 'bluemarble/etcd'],
]);

/** Returns the export that such a release meant by a path. */
export function exportOfKeptPath(path: string): string | undefined {
  return EXPORTS_BY_PATH.get(path.replace(/\.[jt]s$/, ''));
}
