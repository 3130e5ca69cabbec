// A supervisor answers the questions of an operator's own computer.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import test, { type TestContext } from 'node:test';
import { systemClock } from '../../../src/adapters/node/clock.ts';
import { makeFolder } from '../../../src/adapters/node/files/process-files.ts';
import { openSecrets } from '../../../src/adapters/node/keys/secrets.ts';
import { loadOrCreateWorldKey, loadWorldKey } from '../../../src/adapters/node/keys/world-key.ts';
import { answerRelayed } from '../../../src/host/staff/relay.ts';
import type { World } from '../../../src/host/core/world-folder.ts';
import { readCallerKey } from '../../../src/services/outside/caller-key.ts';
import { folderOf } from '../../support/real-world.ts';
import { smallTopology } from '../../support/small-topology.ts';

function worldOf(t: TestContext): World {
  const folder = makeFolder(folderOf(t));
  loadOrCreateWorldKey(`${folder}/world.key`);
  return { folder, basePort: 7_400, topology: smallTopology({ basePort: 7_400, gateways: 0 }) };
}

test("a supervisor signs a person's key with the world's key", async (t) => {
  const world = worldOf(t);
  const answer = await answerRelayed(world, { kind: 'relay-caller-key', name: 'mara' }, systemClock);
  assert.ok(answer?.kind === 'relayed');
  const { text } = answer.value as { readonly text: string };
  assert.equal(readCallerKey(openSecrets(loadWorldKey(`${world.folder}/world.key`)), text)?.name, 'mara');
});

test("a supervisor reads a node's audit without a key, and never asks for a new count", async (t) => {
  const server = createServer(({ url, headers }, response) =>
    response.end(JSON.stringify({ url, key: headers.authorization })),
  );
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const httpPort = (server.address() as AddressInfo).port;
  const { topology, ...rest } = worldOf(t);
  const nodes = topology.nodes.map((node) => ({ ...node, host: '127.0.0.1', httpPort }));
  const world = { ...rest, topology: { ...topology, nodes } };
  const read = (path: string) =>
    answerRelayed(world, { kind: 'relay-page', node: nodes[0]?.name, path, answerMs: 20_000 }, systemClock);
  assert.deepEqual(await read('/v1/audit'), { kind: 'relayed', value: { url: '/v1/audit' } });
  assert.equal((await read('/v1/audit?fresh'))?.kind, 'refused');
});

test('an ill-formed question gets a sentence, and one of another kind is left to others', async (t) => {
  const world = worldOf(t);
  const wrong = [
    { kind: 'relay-call' },
    { kind: 'relay-call', node: 'nowhere', call: 'a.b', query: '', id: 'x', body: '', answerMs: 1 },
    { kind: 'relay-page', node: 'west', path: '/metrics', answerMs: 1 },
    { kind: 'relay-service-key', name: 'shop', endsAtMs: 'soon', calls: null },
    { kind: 'relay-caller-key', name: { toString: 1 } },
    { kind: 'relay-code-offer', digest: '../up', files: [] },
  ];
  for (const question of wrong) {
    assert.equal((await answerRelayed(world, question, systemClock))?.kind, 'refused', JSON.stringify(question));
  }
  assert.equal(existsSync(`${world.folder}/up`), false);
  for (const other of [null, 7, { kind: 'status' }, { kind: 'toString' }]) {
    assert.equal(await answerRelayed(world, other, systemClock), undefined);
  }
});
