// Who may operate a world from another machine: whoever has a certificate of it, and nobody else reaches what it does.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import test, { type TestContext } from 'node:test';

import { Certificates, OPERATOR } from '../../../src/adapters/node/keys/certificates.ts';
import { MachineCaller, openMachineServer } from '../../../src/adapters/node/http/machine-server.ts';
import type { Issued } from '../../../src/adapters/pki/authority.ts';
import { authority, certify } from '../../support/certificates.ts';
import { freeBasePort } from '../../support/free-base-port.ts';

const HOST = '127.0.0.1';
const PUBLISH = { kind: 'publish', file: '/game/world.ts', digest: 'abc' };

async function certificatesBy(t: TestContext, by: Issued, name: string, world: string): Promise<Certificates> {
  const folder = mkdtempSync(join(tmpdir(), 'bm-door-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return new Certificates(await certify(by, { folder, name, world }));
}

test('only somebody with a certificate of the world can publish to it from another machine', async (t) => {
  const by = await authority();
  const [port, world] = [(await freeBasePort()) + 1, 'earth'];
  const asked: unknown[] = [];
  const server = await openMachineServer(
    { hosts: [HOST], port, certificates: await certificatesBy(t, by, 'eu', world) },
    async (question) => {
      asked.push(question);
      return { kind: 'published' };
    },
  );
  t.after(() => server.close());
  const ask = async (certificates: Certificates) => {
    const caller = new MachineCaller(certificates);
    const reply = await caller.ask({ host: HOST, port, world, names: ['eu'] }, PUBLISH, 10_000);
    caller.close();
    return reply.kind;
  };
  assert.equal(await ask(await certificatesBy(t, await authority(), OPERATOR, world)), 'nobody');
  const without = await new Promise((resolve) => {
    const call = request({ host: HOST, port, method: 'POST', rejectUnauthorized: false }, () => resolve('answered'));
    call.on('error', () => resolve('refused'));
    call.end(JSON.stringify(PUBLISH));
  });
  assert.deepEqual([without, asked], ['refused', []]);
  assert.equal(await ask(await certificatesBy(t, by, OPERATOR, world)), 'answered');
  assert.deepEqual(asked, [PUBLISH]);
});

test("the operator's port refuses TLS 1.2", async (t) => {
  const certificates = await certificatesBy(t, await authority(), OPERATOR, 'earth');
  const port = (await freeBasePort()) + 1;
  const server = await openMachineServer({ hosts: [HOST], port, certificates }, async () => ({}));
  t.after(() => server.close());
  const refusal = await new Promise((resolve) => {
    const socket = connect({ host: HOST, port, maxVersion: 'TLSv1.2', rejectUnauthorized: false }, () => {
      socket.destroy();
      resolve('connected');
    });
    socket.on('error', ({ message }) => resolve(message));
  });
  assert.match(String(refusal), /protocol version/);
});
