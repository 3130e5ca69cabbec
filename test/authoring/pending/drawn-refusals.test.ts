// Random rules change rows and are refused, while leaders die, rows change zones and code is published.
// `REFUSAL_SEEDS=20` plays more.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playRefusals } from '../../support/drawn-refusals.ts';
import { untilNight } from '../../support/nightly.ts';

const SEEDS = Number(process.env['REFUSAL_SEEDS'] ?? 1);

for (const shape of ['whole', 'twin', 'realm'] as const) {
  test(`rows and goods stay in step under faults: ${shape}`, { skip: shape === 'realm' && untilNight }, async () => {
    const ends = new Set<string>();
    for (let seed = 1; seed <= SEEDS; seed++)
      for (const end of await playRefusals({ seed, shape, rounds: 2 })) ends.add(end);
    assert.ok(ends.size >= 8, `the rules ended only as ${[...ends].join(', ')}`);
  });
}
