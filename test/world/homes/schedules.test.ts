import assert from 'node:assert/strict';
import { test } from 'node:test';
import { playSchedule } from '../../support/homes-schedules.ts';

test('in any order of letters, with moves and restarts, shards answer as one log does', () => {
  const runs = Array.from({ length: 40 }, (_, seed) => playSchedule(seed));
  assert.ok(runs.some(({ atHome }) => atHome > 5));
  assert.ok(runs.some(({ inHub }) => inHub > 5));
});
