// A world on several machines loses one and gains two. Its history arrives there, and the lost folder opens nothing.
import assert from 'node:assert/strict';
import { cpSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { readAuditLog } from '../../../src/adapters/node/audit/audit-log-file.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { type Computer, loopbackWorld, whyNoLoopbackMachines as skip } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { valueOf } from '../../support/players.ts';
import { until } from '../../support/real-world.ts';
import { unpacked } from '../../support/unpacked-backup.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { isWhole } from '../../support/world-on-machines.ts';

const SOURCE = `import { world } from 'bluemarble';
import { chat } from 'bluemarble/stock';
export default world({}, { stock: [chat] });`;

const hasGreeting = (folder: string): boolean => JSON.stringify([...readAuditLog(folder)]).includes('good morning');

test(
  'a replacement and a drain take the history along, and `export` has it or says so',
  { skip: untilNight || skip },
  async (t) => {
    const { operator, machines, start, another, player } = await loopbackWorld(t, SOURCE);
    const [first, second, lost] = machines;
    const run = (line: string) => operator.run(...line.split(' '), '--data', 'keys/operator');
    const done = async (line: string): Promise<string> => {
      const { code, out, err } = await run(line);
      assert.equal(code, 0, `${line}: ${out}${err}`);
      return out;
    };
    const joining = async (host: string, ...words: string[]): Promise<Computer> => {
      const computer = another();
      await operator.run('world', 'certs', '--topology', 'my.json', ...words);
      cpSync(join(operator.project, 'keys', host), computer.data, { recursive: true });
      computer.up('--world', 'world.ts', '--join', `127.0.0.1:${findWorld(first.data)?.topology.operatorPort}`);
      return computer;
    };
    for (const machine of machines) start(machine);
    await until(first.world, isWhole);
    valueOf(await (await player('ann', {})).call('chat.say', { channel: 'region', text: 'good morning' }));
    await done('region checkpoint');

    await lost.stop();
    for (const node of ['global-3', 'spare'])
      await waitUntil(
        `${node} is replaced`,
        async () => (await run(`node replace ${node} --host 127.0.0.4`)).code === 0,
      );
    const fourth = await joining('127.0.0.4');
    await until(first.world, isWhole);
    await waitUntil('the replacement has the history', () => hasGreeting(join(fourth.data, 'spare')));
    assert.match((await lost.run('fault', 'kill', 'west')).err, /certificate of global-3 was revoked/);
    assert.match(await done('world audit topology'), /topology.replace-node by /);

    const fifth = await joining('127.0.0.5', '--add', 'more@127.0.0.5');
    await done('node add more --kind region --host 127.0.0.5');
    await done('node drain east');
    assert.ok(hasGreeting(join(fifth.data, 'more')));
    assert.match(await done('player export ann'), /good morning/);
    await done('backup saved');
    assert.ok(hasGreeting(join(await unpacked(t, join(operator.project, 'saved')), 'more')));

    // Without its files, a copy's history begins at its checkpoint.
    await done('region checkpoint');
    await done('fault kill west spare more');
    for (const folder of [join(first.data, 'west'), join(fourth.data, 'spare'), join(fifth.data, 'more')])
      for (const name of readdirSync(folder)) if (name.startsWith('books-')) rmSync(join(folder, name));
    await done('node restart west spare more');
    await until(second.world, isWhole);
    const { code, out } = await run('player export ann');
    assert.equal(code, 1);
    assert.match(String(JSON.parse(out).incomplete), / 1 to \d+ of west/);
  },
);
