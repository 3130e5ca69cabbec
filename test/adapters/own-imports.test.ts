// Kept code names this package's exports, so their files may move.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ownImportOf, urlOfOwnImport } from '../../src/adapters/node/code/own-imports.ts';

/** What 0.3.0 has stored for each of its exports. */
const RELEASED_PATHS = {
  bluemarble: 'index.js',
  'bluemarble/client': 'client/index.js',
  'bluemarble/raft': 'protocols/raft/index.js',
  'bluemarble/crdt': 'protocols/crdt/index.js',
  'bluemarble/feature': 'world/index.js',
  'bluemarble/stock': 'presets/stock.js',
  'bluemarble/test': 'sim/simulate/index.js',
  'bluemarble/register': 'adapters/node/register.js',
  'bluemarble/archive': 'adapters/archive/open.js',
  'bluemarble/kafka': 'adapters/streams/kafka.js',
  'bluemarble/redis': 'adapters/cache/redis.js',
  'bluemarble/etcd': 'adapters/log/etcd.js',
};

test('an import is kept by its name', () => {
  for (const name of Object.keys(RELEASED_PATHS)) assert.equal(ownImportOf(import.meta.resolve(name)).export, name);
});

test('the name decides which file is loaded, whatever the path says', () => {
  for (const name of Object.keys(RELEASED_PATHS))
    assert.equal(urlOfOwnImport({ export: name, ours: 'moved/away.js' }), import.meta.resolve(name));
});

test("code of an earlier release finds each export by its old path, of a build or of a clone's sources", () => {
  for (const [name, path] of Object.entries(RELEASED_PATHS))
    for (const ours of [path, path.replace('.js', '.ts')])
      assert.equal(urlOfOwnImport({ ours }), import.meta.resolve(name));
});

test("a later release's export is refused with advice", () => {
  assert.throws(
    () => urlOfOwnImport({ export: 'bluemarble/later', ours: 'later.js' }),
    /imports bluemarble\/later.*newer BlueMarble/,
  );
});
