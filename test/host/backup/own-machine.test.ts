// A service restores by itself only where its world ran, and only from the bucket that the world used last.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { OWNER, putJson } from '../../../src/host/backup/bucket-files.ts';
import { nameMachine, noteBackupHere, requireOwnMachine } from '../../../src/host/backup/own-machine.ts';
import { podTopology } from '../../../src/host/deploy/kubernetes.ts';
import { firstTopology } from '../../../src/presets/world-topology.ts';
import { withBackup } from '../../../src/services/topology/backup-plan.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const REFUSED = /^Nothing was restored.*add --trial.*add --replace/;
const backed = withBackup({ ...firstTopology({ world: 'game' }, [], 'small'), backupId: 'a' }, { to: '/b', keepMs: 1 });

async function shipped(t: TestContext) {
  const [bucket, folder, before] = [new MemoryBucket(), studioFolder(t), process.env['XDG_CACHE_HOME']];
  process.env['XDG_CACHE_HOME'] = studioFolder(t);
  t.after(() => void (before ? (process.env['XDG_CACHE_HOME'] = before) : delete process.env['XDG_CACHE_HOME']));
  await putJson(bucket, OWNER, { id: 'a', world: 'game', probe: 'p' });
  noteBackupHere(folder, backed);
  await nameMachine(bucket, folder);
  await requireOwnMachine(bucket, '/b', folder);
  const answer = (into = folder) =>
    requireOwnMachine(bucket, '/b', into).then(
      () => 'restores',
      ({ message }) => String(message),
    );
  return { bucket, folder, answer };
}

test('a second service on the same machine restores nothing by itself', async (t) => {
  assert.match(await (await shipped(t)).answer(studioFolder(t)), REFUSED);
});

test('a machine restores nothing after its world has moved away, or was replaced', async (t) => {
  const { bucket, folder, answer } = await shipped(t);
  await nameMachine(bucket, studioFolder(t));
  assert.match(await answer(), REFUSED);
  await nameMachine(bucket, folder);
  await putJson(bucket, OWNER, { id: 'a.1.b.5', world: 'game', probe: 'p' });
  assert.match(await answer(), REFUSED);
});

test('a service restores no bucket that was away when the backup moved or stopped', async (t) => {
  const { folder, answer } = await shipped(t);
  for (const backup of [{ to: '/next', keepMs: 1 }, undefined]) {
    noteBackupHere(folder, withBackup(backed, backup));
    assert.match(await answer(), REFUSED);
    noteBackupHere(folder, backed);
    assert.equal(await answer(), 'restores');
  }
});

test('one of several machines never restores the world by itself', async (t) => {
  const { folder, answer } = await shipped(t);
  noteBackupHere(folder, podTopology(backed));
  assert.match(await answer(), REFUSED);
});
