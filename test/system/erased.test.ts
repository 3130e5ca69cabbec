// What a region knows of erasures.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Feature } from '../../src/world/core/feature.ts';
import { erased } from '../../src/system/erased.ts';
import { answersOf } from '../support/asked-copies.ts';
import { AskedGroup } from '../support/asked-group.ts';
import { OF_ALL_TABLES } from '../support/seen-refusals.ts';

test('a region knows which erasures it has had, and forgets those that are undone with it', () => {
  const region = new AskedGroup([erased as Feature]);
  const upTo = (): unknown => {
    const answer = region.query(0, 'erased.upTo', {});
    return answer.kind === 'done' ? answer.value : assert.fail(answer.reason);
  };
  assert.deepEqual(upTo(), { upTo: 0 });
  const before = region.machine.snapshot();
  region.serve('erased.note', { upTo: 4 });
  region.restart();
  assert.deepEqual(upTo(), { upTo: 4 });
  region.restore(before);
  assert.deepEqual(upTo(), { upTo: 0 });
  for (const [call, answers] of answersOf(erased, 'service')) {
    if (!OF_ALL_TABLES.includes(call.slice('erased.'.length))) assert.deepEqual(region.reasons.get(call), answers);
  }
});
