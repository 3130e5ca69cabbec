// `undo` must not take a machine's silence for the end of its audit log.
import assert from 'node:assert/strict';
import test from 'node:test';
import { openRemoteLines } from '../../../../src/host/staff/undo/remote-lines.ts';

test('undo notices a machine that stores logs, and refuses or is silent, and waits for it only once', async () => {
  const page = { upTo: 5, hasGap: false, lines: [] };
  const answers = new Map<string, unknown>([
    ['ahead', { kind: 'lines', page }],
    ['at-its-end', { kind: 'lines' }],
    ['stalled', undefined],
    ['strict', { kind: 'refused', sentence: 'Use another folder.' }],
    ['gateway', undefined],
  ]);
  const hosts = [...answers.keys()];
  const asked: string[] = [];
  const { ask, silent, refusals } = openRemoteLines({
    topology: { nodes: hosts.map((host) => ({ host, isGateway: host === 'gateway' })) },
    machines: {
      askAll: async (_question: object, _answerMs: number, wanted = new Set(hosts)) => {
        asked.push(...wanted);
        return new Map([...answers].filter(([host]) => wanted.has(host)));
      },
    },
  } as never);
  for (const after of [0, 1]) assert.deepEqual(await ask({ kind: 'lines', log: 'economy', after }), [page]);
  assert.equal(asked.filter((host) => host === 'stalled').length, 1);
  assert.deepEqual([...silent], ['stalled']);
  assert.deepEqual([...refusals], ['This history is incomplete, because a machine refused: Use another folder.']);
});
