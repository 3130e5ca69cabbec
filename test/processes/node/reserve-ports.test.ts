// Servers that start side by side never get the same port.
import assert from 'node:assert/strict';
import test from 'node:test';
import { takenPort } from '../../../src/adapters/node/http/listen.ts';
import { reservePorts } from '../../../src/adapters/servers/reserve-ports.ts';
import { freePorts } from '../../../src/adapters/servers/server-process.ts';
import { freeBasePort } from '../../support/free-base-port.ts';

test('nobody else gets a port of a server or a world that has not started yet, and its owner can listen', async () => {
  for (const port of [...(await freePorts(2)), (await freeBasePort()) + 51]) {
    assert.equal(await reservePorts([port]), false);
    assert.equal(await takenPort('127.0.0.1', [port]), undefined);
  }
});
