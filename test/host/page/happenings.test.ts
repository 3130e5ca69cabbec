import assert from 'node:assert/strict';
import test from 'node:test';
import { happenedElsewhere } from '../../../src/host/page/happenings.ts';
import { viewOf } from '../../../src/host/status/view.ts';
import { factsOf, sampleOf, topology } from '../../support/world-views.ts';

const nodesOf = (changes: Parameters<typeof factsOf>[0]) => {
  const around = { upMs: 1, leaderChanges: 0, linkFaults: [], crowd: undefined, nodes: factsOf(changes) };
  return viewOf(topology, sampleOf({}), undefined, around).nodes;
};

test('events of nodes on other machines come from the difference of two looks, and those of nodes here from their supervisor', () => {
  const [sound, broken] = [nodesOf({}), nodesOf({ eu: 'down', asia: 'paused', 'global-1': 'silent' })];
  assert.deepEqual(happenedElsewhere(sound, broken, ['asia']), [['killed', 'eu is down']]);
  assert.deepEqual(happenedElsewhere(broken, sound, ['asia']), [['back', 'eu is up']]);
  assert.deepEqual(happenedElsewhere([], broken, []), [], 'nothing has changed before the first look');
});
