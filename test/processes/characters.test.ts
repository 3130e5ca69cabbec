// A running world gains characters. Staff then look at, export and erase an account by any of them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { connect } from '../../src/client/index.ts';
import { compilePlayers, play } from '../support/csharp-players.ts';
import { withoutMono } from '../support/mono.ts';
import { untilNight } from '../support/nightly.ts';
import { urlOf } from '../support/players.ts';
import { runCommand } from '../support/program.ts';
import { allUp, until, upSmall } from '../support/real-world.ts';
import { waitUntil } from '../support/wait-until.ts';

const WITH = fileURLToPath(new URL('../support/characters-world.ts', import.meta.url));
const WITHOUT = fileURLToPath(new URL('../support/one-character-world.ts', import.meta.url));

test('a running world gains characters, and staff reach all of them', { skip: untilNight }, async (t) => {
  const { world, basePort } = await upSmall(t, '--world', WITHOUT, '--json');
  await until(world, allUp);
  const gateways = [4, 5, 6].map((node) => urlOf(basePort + node));
  const run = (...words: string[]) => runCommand([...words, '--data', world.folder]);
  const printed = async (...words: string[]): Promise<string> => {
    const { code, out, err } = await run(...words);
    assert.equal(code, 0, err);
    return out;
  };
  const account = await connect(gateways).enter({ name: 'ann', password: 'correct horse' });
  t.after(() => account.session.close());
  await printed('publish', WITH);
  const { characters } = account.account;
  const me = await characters.play(await characters.create().orThrow()).orThrow();
  t.after(() => me.session.close());
  await me.names.claim({ name: 'Annika' }).orThrow();

  await t.test('the C# client plays a character', { skip: withoutMono }, async (own) => {
    const { tests } = await play(own, [await compilePlayers(own), 'characters', ...gateways]);
    assert.deepEqual([...tests.values()], [undefined]);
  });

  assert.match((await run('publish', WITHOUT)).err, /has characters, and .* lacks that option/);
  assert.match(await printed('who', 'Annika', '--why', 'a ticket'), /characters +#1, #2; #1 has the account's log-ins/);
  assert.match(await printed('reset', 'Annika', '--why', 'a ticket'), /^1-/);
  const exported = JSON.parse(await printed('export', 'ann', '--why', 'a request'));
  assert.deepEqual(exported.characters, [1, 2]);
  assert.match(JSON.stringify(exported.rows), /Annika[^{]*"character":2/);

  const { staffCall } = JSON.parse(await printed('erase', 'ann', '--in', '0', '--why', 'a request', '--json'));
  const key = await printed('staff', 'add', 'lena', '--role', 'lead');
  const lena = { BLUEMARBLE_STAFF_KEY: key, BLUEMARBLE_STAFF_URL: `http://127.0.0.1:${basePort + 4}` };
  const confirmed = await runCommand(['confirm', String(staffCall), '--data', world.folder], lena);
  assert.equal(confirmed.code, 0, confirmed.err);
  await waitUntil('the character has no name', async () => (await run('who', 'Annika', '--why', 'a check')).code === 2);
  await waitUntil('the character is logged out', () => me.session.state === 'logged-out');
});
