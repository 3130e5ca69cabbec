// What the commands of operators say of a call whose answer never comes.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { systemClock } from '../../../src/adapters/node/clock.ts';
import { loadOrCreateWorldKey } from '../../../src/adapters/node/keys/world-key.ts';
import { callAsOperator } from '../../../src/host/staff/calls.ts';
import { KEY_FILE } from '../../../src/host/core/world-folder.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import type { StaffAnswer } from '../../../src/wire/staff/outside-call.ts';
import { HASTY } from '../../support/hasty-clock.ts';

async function askAt(t: TestContext, httpPort: number, clock = HASTY): Promise<StaffAnswer> {
  const folder = mkdtempSync(join(tmpdir(), 'bm-calls-'));
  t.after(() => rmSync(folder, { recursive: true }));
  loadOrCreateWorldKey(`${folder}/${KEY_FILE}`);
  const topology = seedTopology({ world: 'silent' });
  const nodes = topology.nodes
    .filter(({ kind }) => kind === 'region')
    .map((node) => ({ ...node, host: '127.0.0.1', httpPort }));
  return callAsOperator(
    { folder, topology: { ...topology, nodes } },
    { call: 'holdings.give', args: '{"player":1,"gold":50}', region: undefined, why: 'ticket 812' },
    clock,
  );
}

test('a call has not happened if nobody was reached, and may have happened if the node died with it', async (t) => {
  const server = createServer((request) => void request.resume().on('end', () => request.socket.destroy())).listen(
    0,
    '127.0.0.1',
  );
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  assert.deepEqual(await askAt(t, port), { kind: 'uncertain' });
  server.close();
  await once(server, 'close');
  assert.deepEqual(await askAt(t, port), { kind: 'unavailable', retryAfterMs: 0 });
});

test('a proxy whose gateway has gone answers with a page, and the call may have happened', async (t) => {
  const server = createServer(
    (_request, response) => void response.writeHead(502, { 'Content-Type': 'text/html' }).end('<h1>Bad Gateway</h1>'),
  ).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  assert.deepEqual(await askAt(t, (server.address() as AddressInfo).port), { kind: 'uncertain' });
});

test('a call may have happened if a gateway fails with an error, or answers with nonsense', async (t) => {
  let isGarbled = false;
  const server = createServer((request, response) => {
    if (isGarbled) request.socket.end('no HTTP at all');
    else response.writeHead(500).end('{"error":"internal error"}');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  assert.deepEqual(await askAt(t, port), { kind: 'uncertain' });
  isGarbled = true;
  assert.deepEqual(await askAt(t, port), { kind: 'uncertain' });
});

test("after a lost answer, only the call's own outcome ends the doubt", async (t) => {
  const answers: StaffAnswer[] = [];
  const server = createServer((_request, response) => void response.end(JSON.stringify(answers.shift())));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const afterDoubt = (answer: StaffAnswer): Promise<StaffAnswer> => {
    answers.push({ kind: 'uncertain' }, answer);
    return askAt(t, (server.address() as AddressInfo).port, systemClock);
  };
  for (const reason of ['not-waiting', 'wrong-key'])
    assert.deepEqual(await afterDoubt({ kind: 'rejected', reason }), { kind: 'uncertain' });
  const own = { kind: 'rejected', reason: 'not-open', staffCall: 7 } as const;
  assert.deepEqual(await afterDoubt(own), own);
});
