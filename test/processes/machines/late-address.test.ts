// A machine that gets its address only after `up` was started there, as at a boot.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import test from 'node:test';

import { requireHosts } from '../../../src/host/machines/booting.ts';
import { furnish, openMachines, prepare, whyNoMachines } from '../../support/machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, end, until, type Up } from '../../support/real-world.ts';
import { smallTopology } from '../../support/small-topology.ts';

test('a world starts as soon as its machine has its address', { skip: whyNoMachines() || untilNight }, async (t) => {
  const machines = openMachines(t, 1);
  const space = `bm-${process.pid}-1`;
  const address = (change: 'add' | 'del'): void => {
    const done = spawnSync('ip', ['-n', space, 'addr', change, `${machines.hostOf(1)}/24`, 'dev', 'eth0'], {
      encoding: 'utf8',
    });
    assert.equal(done.status, 0, done.stderr);
  };
  const topology = smallTopology({ basePort: 7_400, gateways: 0 });
  const nodes = topology.nodes.map((node) => ({ ...node, host: machines.hostOf(1) }));
  const file = await prepare(machines, { ...topology, nodes });
  const folder = furnish(machines, 1);
  address('del');
  const words = ['--data', folder, '--topology', file, '--only', nodes.map(({ name }) => name).join()];
  const child = spawn('ip', ['netns', 'exec', space, process.execPath, ...PROGRAM, 'up', ...words], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  t.after(() => child.kill('SIGKILL'));
  const [said] = await once(child.stderr, 'data');
  assert.match(
    String(said),
    /can't listen at 10\.77\.0\.1 \(this machine does not have that address\).* Trying again for 30 s/,
  );
  address('add');
  const world: Up = { process: child, folder, out: text(child.stdout), err: text(child.stderr) };
  await until(world, allUp);
  assert.equal(await end(world, 'SIGTERM'), 0);
});

test('a node needs an address of this machine', async () => {
  await requireHosts([{ name: 'eu', host: '127.0.0.1' }]);
  // Of the addresses for documentation: nobody has it.
  await assert.rejects(
    requireHosts([
      { name: 'eu', host: '127.0.0.1' },
      { name: 'asia', host: '192.0.2.7' },
    ]),
    /^StartError: asia can't listen at 192\.0\.2\.7 \(this machine does not have that address\): name only nodes/,
  );
});
