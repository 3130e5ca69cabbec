// `status` and `publish` warn of a studio's work that stops a log.
import assert from 'node:assert/strict';
import test from 'node:test';
import { logLines } from '../../../src/host/publish/change-trial.ts';
import { slowQueries } from '../../../src/host/status/long-pauses.ts';

test('status names each slow query once, with its slowest copy', () => {
  const copy = { group: 'economy', applied: 1, stateHash: 0, facts: {} };
  const slow = (tookMs: number) => ({ ...copy, slowQueries: [{ call: 'shop.audit', tookMs, ageMs: 0 }] });
  assert.deepEqual(slowQueries([copy]), []);
  const troubles = slowQueries([slow(200), slow(1_300), copy, slow(400)]);
  assert.equal(troubles.length, 1);
  assert.match(troubles[0]?.text ?? '', /shop\.audit stops a node for 1,300 ms/);
});

test('publish warns only of a change that may cause a failover', () => {
  const trial = { log: 'economy', entry: 1, features: [], lost: [], held: [], unrecorded: [] };
  assert.doesNotMatch(logLines({ ...trial, waitMs: 40 }).join('\n'), /Warning/);
  assert.match(logLines({ ...trial, waitMs: 3_000 }).join('\n'), /Warning: .* may fail over/);
});

test('publish lists only the features whose state looks different', () => {
  const feature = (name: string, bytes: number) => ({
    name,
    before: { bytes: 3, facts: {} },
    after: { bytes, facts: {} },
  });
  const trial = { log: 'economy', entry: 1, waitMs: 1, lost: [], held: [], unrecorded: [] };
  const lines = logLines({ ...trial, features: [feature('shop', 3), feature('sign', 4)] });
  assert.deepEqual(lines.slice(1), ['  sign: 3 B become 4 B']);
});
