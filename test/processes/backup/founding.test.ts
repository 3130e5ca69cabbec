// A service founds a world only where its operator has said so, and only once.
import assert from 'node:assert/strict';
import { existsSync, globSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { freeBasePort } from '../../support/free-base-port.ts';
import { loopbackWorld, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { allowFounding } from '../../support/new-service.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, until, up } from '../../support/real-world.ts';
import { TIPS_WORLD } from '../../support/tips-world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { isWhole, ONLY } from '../../support/world-on-machines.ts';

test('a service refuses an empty disk, founds a world when told, and refuses again after its loss', async (t) => {
  const [folder, line] = [folderOf(t), ['--service', '--topology', 'small', '--port', String(await freeBasePort())]];
  const assertRefused = async (): Promise<void> => {
    const { code, err } = await runCommand(['up', '--data', folder, ...line]);
    assert.match(err, /has no world, so nothing was started.*touch \S+\.found/);
    assert.deepEqual([code, existsSync(join(folder, 'world.json'))], [2, false]);
  };
  await assertRefused();
  const world = up(t, allowFounding(folder), ...line);
  await until(world, allUp);
  await end(world, 'SIGTERM');
  // Like `rm -r *`, this leaves hidden files.
  for (const name of globSync('*', { cwd: folder })) rmSync(join(folder, name), { recursive: true });
  await assertRefused();
});

test(
  'services on three empty machines wait, and all join the world that one is told to found',
  { skip: whyNoLoopbackMachines || untilNight },
  async (t) => {
    const { machines } = await loopbackWorld(t, TIPS_WORLD);
    const logs = ['', '', ''];
    const worlds = ([1, 2, 3] as const).map((host, at) => {
      const line = ['--service', '--topology', 'my.json', '--world', 'world.ts', '--only', ONLY[host]];
      const world = machines[at]?.up(...line) ?? assert.fail();
      world.process.stderr?.on('data', (bytes) => (logs[at] += bytes));
      return world;
    });
    await waitUntil('all machines wait', () => logs.every((log) => log.includes('so this machine waits')));
    assert.ok(machines.every(({ data }) => !existsSync(join(data, 'world.json'))));
    allowFounding(machines[1].data);
    for (const world of worlds) await until(world, isWhole);
  },
);
