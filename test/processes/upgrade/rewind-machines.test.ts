// A backup that 0.4.0 made on three machines is restored by today's release.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { packageOf, PREVIOUS } from '../../released/archive.ts';
import { loopbackWorld, TODAY, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { valueOf } from '../../support/players.ts';
import { until } from '../../support/real-world.ts';
import { TIPS_AT_LEVEL_2, TIPS_CALLS } from '../../support/tips-world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { backUpAllNodes } from '../../support/whole-backup.ts';
import { isWhole, ONLY } from '../../support/world-on-machines.ts';

const skip = whyNoLoopbackMachines || untilNight;

test('after a backup of 0.4.0 is restored on three machines, no newcomer has a lost number', { skip }, async (t) => {
  const { operator, machines, player, start } = await loopbackWorld(t, TIPS_AT_LEVEL_2, packageOf(PREVIOUS));
  for (const world of machines.map(start)) await until(world, isWhole);
  const ann = await player('ann', TIPS_CALLS);
  const annsNumber = ann.player;
  const backup = join(operator.project, 'monday');
  await backUpAllNodes(machines[0], backup);
  const lost = await player('ben', TIPS_CALLS);
  const lostNumber = lost.player;
  await Promise.all(machines.map((machine) => machine.stop()));

  const keyOf = (host: number): Buffer => readFileSync(join(operator.project, `keys/127.0.0.${host}/world.key`));
  const worlds = ([1, 2, 3] as const).map((host) => {
    const machine = machines[host - 1] ?? assert.fail('there are three machines');
    machine.install(TODAY);
    rmSync(machine.data, { recursive: true });
    cpSync(join(operator.project, `keys/127.0.0.${host}`), machine.data, { recursive: true });
    return machine.up('--replace', '--backup', backup, '--world', 'world.ts', '--only', ONLY[host]);
  });
  for (const world of worlds) await until(world, isWhole);
  const cid = await player('cid', TIPS_CALLS);
  assert.ok(cid.player > lostNumber);
  valueOf(await cid.call('holdings.open', null));
  await waitUntil('the lost player is logged out', () => lost.state === 'logged-out');
  valueOf(await ann.call('holdings.open', null));
  assert.equal(ann.player, annsNumber);

  const before = keyOf(1);
  operator.install(TODAY);
  assert.equal((await operator.run('access', 'replace-key', '--certs', 'keys')).code, 0);
  assert.notDeepEqual(keyOf(1), before);
  for (const host of [2, 3]) assert.deepEqual(keyOf(host), keyOf(1));
  assert.match((await machines[0].run('access', 'replace-key')).err, /runs on several machines/);
});
