// `status` warns of a missing backup only where real players may come.
import assert from 'node:assert/strict';
import test from 'node:test';
import { lacksBackup } from '../../src/host/status/missing-backup.ts';
import { sealedCopy } from '../../src/host/status/sealed-copy.ts';
import { rewindToMoment } from '../../src/services/topology/rewind.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';

const topology = seedTopology({ world: 'test' });
const publicPort = [{}, { playersPort: 8_000 }];

test('a world with a port or a URL for players needs a backup', () => {
  const nodes = topology.nodes.map((node) => ({ ...node, url: 'wss://game.example' }));
  assert.deepEqual([lacksBackup(topology, publicPort), lacksBackup({ ...topology, nodes }, [])], [true, true]);
});

test('a private world, a trial copy and a world with a backup get no warning', () => {
  const rewind = rewindToMoment({ id: 'abc', isSealed: true, at: undefined, toMs: 1_000, nowMs: 5_000 }, undefined);
  assert.equal(lacksBackup(topology, [{}]), false);
  assert.equal(lacksBackup({ ...topology, rewind }, publicPort), false);
  assert.equal(lacksBackup({ ...topology, backup: { to: '/bucket', keepMs: 60_000 } }, publicPort), false);
});

test("a trial copy never advises a restore that would take the real world's bucket", () => {
  const rewind = rewindToMoment({ id: 'abc', isSealed: true, at: undefined, toMs: 1_000, nowMs: 5_000 }, undefined);
  const [trouble = assert.fail()] = sealedCopy({ ...topology, rewind });
  assert.doesNotMatch(trouble.text, /--backup|--trial/);
});
