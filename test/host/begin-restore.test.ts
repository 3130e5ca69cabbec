// Of two operators who restore the hub's site, at most one goes on.
import assert from 'node:assert/strict';
import test from 'node:test';
import { OWNER, putJson } from '../../src/host/backup/bucket-files.ts';
import { markLostSites } from '../../src/host/backup/lost-nodes.ts';
import { beginRestore } from '../../src/host/lost-sites/begin-restore.ts';
import { OperationLock } from '../../src/host/repair/changeable-world.ts';
import type { RestoreRealm } from '../../src/services/changes/restored-realm.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { MemoryBucket } from '../../src/sim/machine/bucket.ts';

type Survivor = Parameters<typeof beginRestore>[1];

const topology = { ...seedTopology({ world: 'test' }), realms: [], backupId: 'first' };
const ids = topology.nodes.map(({ id }) => id);
const moment = { timeline: 'first', atMs: 1, zones: null, nowMs: 2 };
const change: RestoreRealm = { kind: 'restore-realm', realm: 'eu', nodes: topology.nodes, ...moment };
const request = { change, later: undefined, by: 'ann' };

function survivor(inHandElsewhere: () => string | undefined): Survivor {
  const home = { publish: () => assert.fail('the topology has changed') };
  const looks = { view: async () => ({}), topology: () => topology, inHandElsewhere };
  return { home, inHand: new OperationLock(), ...looks } as unknown as Survivor;
}

test('a machine waits for another one that restores the hub in the same moment', async () => {
  const bucket = new MemoryBucket();
  const first = survivor(() => undefined);
  const second = survivor(() => first.inHand.work);
  const refusals = [first, second].map((world) => beginRestore(bucket, world, request));
  void refusals[0]?.catch(() => undefined);
  assert.equal((await refusals[1])?.sentence, 'Nothing was changed. eu is being restored, and that must finish first.');
  assert.equal(second.inHand.work, undefined);
});

test('a machine that is cut off learns from the bucket that the hub is being restored', async () => {
  const [bucket, world] = [new MemoryBucket(), survivor(() => undefined)];
  await putJson(bucket, OWNER, { id: 'first', world: 'test', probe: 'a' });
  await markLostSites(bucket, { ...topology, lost: ids, retired: ids });
  assert.match((await beginRestore(bucket, world, request))?.sentence ?? '', /Another machine has begun/);
});
