// A region's log holds little more memory than its entries need.
import assert from 'node:assert/strict';
import test from 'node:test';
import { RegionLog } from '../../../src/protocols/primary/log.ts';

test('older entries keep their bytes, but not the larger buffers that they came in', () => {
  const entries = Array.from({ length: 1_000 }, (_, at) => {
    const data = new Uint8Array(8_192).fill(at).subarray(10, 10 + (at % 7));
    return { term: 1, index: at + 1, kind: 'command' as const, timeMs: at, data };
  });
  const log = new RegionLog({ epoch: 0, sequence: 0, timeMs: 0, digest: 0, runs: [] }, entries.slice(0, 300));
  log.cut(201);
  log.compact(190);
  for (const entry of entries.slice(200)) log.append(entry);
  const held = log.read(191, 1_000, { count: Infinity, bytes: Infinity });
  assert.deepEqual(held, entries.slice(190));
  const buffers = new Set(held.slice(0, 500).map(({ data }) => data.buffer));
  assert.ok([...buffers].reduce((sum, { byteLength }) => sum + byteLength, 0) < 8_192);
});
