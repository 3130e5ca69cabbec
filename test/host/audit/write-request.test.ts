// Any program that took a crashed node's port may answer a request to write with 404.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import test from 'node:test';
import { world as studioWorld } from 'bluemarble';
import { takeLock } from '../../../src/adapters/node/files/data-folder.ts';
import { askNodesToWrite } from '../../../src/host/audit/write-request.ts';
import { StaffedWorld } from '../../support/staffed-world.ts';

test('a 404 counts as a crash only if no process holds the folder', async (t) => {
  const { folder } = await StaffedWorld.open(t, studioWorld({}));
  const server = createServer((_request, response) => response.writeHead(404).end()).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const file = JSON.parse(readFileSync(`${folder}/world.json`, 'utf8'));
  const [node] = file.topology.nodes;
  node.httpPort = (server.address() as AddressInfo).port;
  writeFileSync(`${folder}/world.json`, JSON.stringify(file));
  const ask = () => askNodesToWrite(folder, { kind: 'write-lines', nodes: [node.name], answerMs: 60_000 });

  const lock = takeLock(`${folder}/${node.name}`);
  assert.deepEqual(await ask(), [{ node: node.name, state: 'silent' }]);
  rmSync(lock);
  writeFileSync(`${folder}/${node.name}/lock-${process.pid}-earlier`, '');
  assert.deepEqual(await ask(), [{ node: node.name, state: 'crashed' }]);
});
