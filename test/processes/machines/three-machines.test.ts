// The default world on three machines, set up as docs/operate/deploy.md says.
import assert from 'node:assert/strict';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { freeBasePort } from '../../support/free-base-port.ts';
import { Computer, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { allUp, until } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const HOSTS = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
const skip = whyNoLoopbackMachines || untilNight;

test('three machines survive the loss of one, report their risks, and replace only dead nodes', { skip }, async (t) => {
  const port = await freeBasePort();
  const operator = new Computer(t, {});
  const printed = await operator.run('world', 'topology', '--hosts', HOSTS.join(), '--port', String(port));
  const file = join(operator.project, 'my.json');
  assert.equal(JSON.parse(printed.out).operatorPort, port + 50);
  writeFileSync(file, printed.out);
  await operator.run('world', 'certs', '--topology', file);
  const [first, second, third] = [...printed.err.matchAll(/Start (\S+) with --only (\S+)/g)].map(
    ([, host = '', only = '']) => {
      const machine = new Computer(t, {});
      cpSync(join(operator.project, 'keys', host), machine.data, { recursive: true });
      machine.up('--topology', file, '--only', only);
      return machine;
    },
  ) as [Computer, Computer, Computer];
  const does = async (words: string, machine: Computer = first): Promise<string> => {
    const { code, out, err } = await machine.run(...words.split(' '));
    assert.equal(code, 0, `${words}: ${out}${err}`);
    return out + err;
  };
  const { machines = [] } = await until(first.world, allUp);
  assert.deepEqual(
    machines.map(({ lossStops }) => lossStops),
    HOSTS.map(() => ({ groups: [], regions: [], store: false })),
  );
  await does('world players --players 4 --for 2s');

  await does(`fault kill ${machines[2]?.nodes.join(' ')}`);
  await third.stop();
  await does('world players --players 4 --for 2s');
  const risk = /RISK +Losing 127.0.0.1 would stop auth/;
  await waitUntil('status names the risk', async () => risk.test((await first.run('status')).out));
  third.up();
  await until(first.world, (view) => allUp(view) && view.troubles.length === 0);

  assert.match(await does('world members auth global-1,global-2,global-4'), /Losing 127.0.0.1 would stop auth\./);
  assert.doesNotMatch(await does('world members all --spread'), /Losing/);

  await does('fault kill eu');
  await until(first.world, (view) => !allUp(view));
  assert.equal((await first.run('status')).code, 1);
  await does('node restart eu', second);
  const refused = await first.run('node', 'replace', 'eu');
  assert.match(refused.err, /^eu is (up|starting)/);
  await does('fault kill eu', second);
  await does('node replace eu');
});
