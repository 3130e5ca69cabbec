// The age of a continuous backup is that of its slowest log.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { backupTroubles, BackupWatch } from '../../../src/host/status/backup-watch.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { problemsOf } from '../../../src/wire/status/troubles.ts';

const backup = { to: '/backups', keepMs: 60_000 };
const topology = { ...seedTopology({ world: 'test' }), backup, timeline: { id: 'a', rewind: null } };
const LOGS = [...topology.groups, ...topology.regions].map(({ name }) => name);

function report(node: number, names: readonly string[], moment: number, { hasBase = true, timeline = 'a' } = {}) {
  const logs = names.map((log) => ({ log, moment, hasBase }));
  return { node: nodeId(node), backup: { timeline, logs, backlogBytes: 0, shippedBytes: 0, gaps: 0 } };
}

test('the age keeps growing while nobody uploads one log, and becomes a problem', () => {
  const watch = new BackupWatch();
  assert.equal(watch.see(topology, [report(1, LOGS, 100)], 103_000)?.ageMs, 3_000);
  const late = watch.see(topology, [report(1, LOGS.slice(1), 160)], 161_000);
  assert.deepEqual([late?.ageMs, late?.awaited], [61_000, ['auth']]);
  assert.equal(problemsOf({ nodes: [], troubles: backupTroubles(late) })[0]?.entry, 'The backup is behind');
});

test("entries without a state, and another timeline's moments, restore nothing", () => {
  for (const wrong of [{ hasBase: false }, { timeline: 'former' }])
    assert.equal(new BackupWatch().see(topology, [report(1, LOGS, 100, wrong)], 103_000)?.ageMs, undefined);
});

test('the age is right after the clock was set back', () => {
  const watch = new BackupWatch();
  watch.see(topology, [report(1, LOGS, 3_700)], 3_701_000);
  assert.equal(watch.see(topology, [report(1, LOGS, 100)], 160_000)?.ageMs, 60_000);
});

test('most copies of the CRDT store must have a moment', () => {
  const copies = [100, 98, 96, 10].map((moment, at) => ({ ...report(6 + at, ['store'], moment), store: {} }));
  assert.equal(new BackupWatch().see(topology, [report(1, LOGS, 100), ...copies], 100_000)?.ageMs, 4_000);
});

test('a moment counts only if each log has an earlier state', () => {
  const late = report(2, [], 104);
  const logs = [{ log: 'auth', moment: 104, hasBase: true, baseMoment: 102 }];
  const newestWith = (moment: number) => {
    const reports = [report(1, LOGS.slice(1), moment), { ...late, backup: { ...late.backup, logs } }];
    return new BackupWatch().see(topology, reports, 105_000)?.newestAtMs;
  };
  assert.deepEqual([100, 102, 104].map(newestWith), [undefined, undefined, 104_000]);
});
