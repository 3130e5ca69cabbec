// `bluemarble world engines up` as a person uses it: started, ended, started again, and one whose server dies.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { postgres } from '../../../src/adapters/servers/postgres.ts';
import { letServersIn } from '../../support/engines.ts';
import { PROGRAM } from '../../support/program.ts';
import { folderOf } from '../../support/real-world.ts';

const isMissing = postgres.find() === undefined && process.env['REQUIRE_ENGINES'] === undefined;

test(
  'servers are at the same address at each start, and one that ends by itself is told of',
  { skip: isMissing && postgres.install },
  async (t) => {
    const folder = folderOf(t);
    letServersIn(dirname(folder));
    const start = async () => {
      const child = spawn(
        process.execPath,
        [...PROGRAM, 'world', 'engines', 'up', 'postgres', '--json', '--data', folder],
        {
          stdio: ['ignore', 'pipe', 'pipe'],
        },
      );
      t.after(() => child.kill('SIGKILL'));
      const [ended, said] = [once(child, 'exit'), text(child.stderr)];
      const [address] = await Promise.race([
        once(child.stdout, 'data'),
        ended.then(async () => assert.fail(await said)),
      ]);
      return { child, ended, said, address: String(address) };
    };
    const first = await start();
    first.child.kill('SIGINT');
    assert.deepEqual(await first.ended, [0, null]);
    const second = await start();
    assert.equal(second.address, first.address);
    process.kill(
      Number(readFileSync(join(folder, 'postgres', 'data', 'postmaster.pid'), 'utf8').split('\n')[0]),
      'SIGKILL',
    );
    assert.deepEqual(await second.ended, [1, null]);
    assert.match(
      await second.said,
      /postgres has stopped by itself, so this command ends\. Start it again: a world finds it at the same address\./,
    );
  },
);
