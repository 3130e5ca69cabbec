// A service never takes a bucket that its world has left for the world's latest state.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { checkLeft, markLeft } from '../../../src/host/backup/left-backup.ts';
import { withBackupAt } from '../../../src/host/backup/past-world.ts';
import { gatewaysOf, run } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { runCommand } from '../../support/program.ts';
import { end, folderOf, up } from '../../support/real-world.ts';

test('a service refuses a backup that was moved or stopped, unless it has later play', async (t) => {
  const project = folderOf(t);
  mkdirSync(join(project, '.git'), { recursive: true });
  const [first, away, last] = [join(project, 'first'), folderOf(t), folderOf(t)];
  const world = up(t, folderOf(t), '--topology', 'small', '--port', String(await freeBasePort()));
  await gatewaysOf(world);
  await run(world.folder, 'backup', '--to', first);
  assert.equal(readFileSync(join(first, '.gitignore'), 'utf8'), '*\n');
  await run(world.folder, 'backup', '--to', away);
  const aside = folderOf(t);
  renameSync(away, aside);
  const moved = await runCommand(['backup', '--to', last, '--data', world.folder]);
  assert.equal(moved.code, 0, moved.err);
  assert.match(moved.err, /couldn't be marked as outdated/);
  await run(world.folder, 'backup', '--stop');
  await end(world, 'SIGTERM');
  renameSync(aside, away);
  rmSync(world.folder, { recursive: true });

  for (const [address, words] of [
    [first, `This backup moved to ${away} at`],
    [away, 'or have a newer backup'],
    [last, 'This backup was stopped at'],
  ] as const) {
    const { folder } = world;
    const { code, err } = await runCommand(['up', '--service', '--backup', address, '--data', folder]);
    assert.ok(err.includes(words), err);
    assert.deepEqual([code, existsSync(folder)], [2, false]);
  }
  await withBackupAt(first, async (bucket) => {
    assert.match((await checkLeft(bucket, false)) ?? '', /^Warning: This backup moved/);
    await markLeft(bucket, away, 0);
    assert.equal(await checkLeft(bucket, true), undefined);
  });
});
