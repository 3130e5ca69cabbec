// A person with a key of their own learns why a command failed, and what helps.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import test, { type TestContext } from 'node:test';
import type { Terminal } from '../../src/adapters/node/terminal.ts';
import type { CommandPorts } from '../../src/host/core/commands.ts';
import { worldIn } from '../../src/host/staff/calls.ts';
import { confirmCall } from '../../src/host/staff/confirm/confirm.ts';
import { playerMeant } from '../../src/host/staff/find-player.ts';
import { keepKeys } from '../../src/host/staff/paused-keys.ts';
import { HASTY } from '../support/hasty-clock.ts';

const OPTIONS = { folder: '', isJson: false };

type Command = (ports: CommandPorts) => Promise<unknown>;

/** Returns the command's complaints, while a server gives this answer to each call. */
async function notesOf(t: TestContext, command: Command, status: number, body: object): Promise<string> {
  const server = createServer((_request, response) => void response.writeHead(status).end(JSON.stringify(body)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  process.env['BLUEMARBLE_STAFF_URL'] = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  process.env['BLUEMARBLE_STAFF_KEY'] = 'bm_test';
  t.after(() => {
    delete process.env['BLUEMARBLE_STAFF_URL'];
    delete process.env['BLUEMARBLE_STAFF_KEY'];
  });
  let notes = '';
  const terminal = { note: (text: string) => void (notes += text) } as Terminal;
  assert.equal(await command({ terminal, clock: HASTY }), 1);
  return notes;
}

const who: Command = (ports) => playerMeant(worldIn('', ports.terminal) ?? assert.fail(), 'ann', ports);
const confirm: Command = (ports) => confirmCall(7, OPTIONS, ports);

test('a look-up shows why the world refuses the key', async (t) => {
  const refusal = { kind: 'rejected', reason: 'wrong-key', detail: 'a restore has paused it' };
  assert.equal(await notesOf(t, who, 401, refusal), 'The look-up was refused: wrong-key (a restore has paused it).\n');
});

test('a person who names a node without calls learns that they need a gateway', async (t) => {
  for (const command of [who, confirm])
    assert.match(await notesOf(t, command, 404, { error: 'no such path' }), /STAFF_URL must name a gateway/);
});

test('the second person learns that a plan was overtaken', async (t) => {
  const notes = await notesOf(t, confirm, 409, { kind: 'rejected', reason: 'changed-since' });
  assert.match(notes, /Nothing was taken.*another plan.*must ask again/);
});

test('keeping an unknown key names the command for the other kind of key', async (t) => {
  for (const programs of [true, false]) {
    const keep: Command = (ports) => keepKeys({ names: ['lea'], programs }, OPTIONS, ports);
    const notes = await notesOf(t, keep, 200, { kind: 'done', value: [] });
    assert.match(notes, programs ? /bluemarble access staff keep lea/ : /bluemarble access keys keep lea/);
  }
});
