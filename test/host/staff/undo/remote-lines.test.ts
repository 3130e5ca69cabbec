// `undo` must not take a machine's silence for the end of its audit log.
import assert from 'node:assert/strict';
import test from 'node:test';
import { openRemoteLines } from '../../../../src/host/staff/undo/remote-lines.ts';

test('undo notices a machine that stores logs, and refuses or stops answering', async () => {
  const page = { upTo: 5, hasGap: false, lines: [] };
  const answers = new Map<string, unknown>([
    ['ahead', { kind: 'lines', page }],
    ['at-its-end', { kind: 'lines' }],
    ['stalled', undefined],
    ['strict', { kind: 'refused', sentence: 'Use another folder.' }],
    ['gateway', undefined],
    ['down', undefined],
  ]);
  const hosts = [...answers.keys()];
  const { ask, silent, refusals } = openRemoteLines({
    topology: { nodes: hosts.map((host) => ({ host, isGateway: host === 'gateway' })) },
    machines: {
      reports: new Map(hosts.filter((host) => host !== 'down').map((host) => [host, {}])),
      askAll: async () => answers,
    },
  } as never);
  assert.deepEqual(await ask({ kind: 'lines', log: 'economy', after: 0 }), [page]);
  assert.deepEqual([...silent], ['stalled']);
  assert.deepEqual([...refusals], ['strict refused to send its audit log: Use another folder.']);
});
