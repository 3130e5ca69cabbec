// What `sim` writes to standard error while its seeds run.
import assert from 'node:assert/strict';
import test from 'node:test';
import { SimProgress } from '../../src/cli/sim-progress.ts';

const OK = { result: 'ok', invariant: undefined } as const;

test('without a terminal, sim prints a line each minute and names a failed seed at once', () => {
  const notes: string[] = [];
  const progress = new SimProgress({ isLive: false, note: (text) => notes.push(text) }, 5);
  progress.ended(1, OK, 1_000);
  progress.ended(2, { result: 'safety', invariant: 'SMS' }, 2_000);
  assert.deepEqual(notes, ['seed 2 FAILED: SMS\n']);
  for (const [place, passedMs] of [60_000, 119_000, 120_000].entries()) progress.ended(3 + place, OK, passedMs);
  progress.finish();
  assert.deepEqual(notes.slice(1), [
    '3 of 5 seeds, 0.1 a second, 1 FAILED\n',
    '5 of 5 seeds, 0.0 a second, 1 FAILED\n',
  ]);
});
