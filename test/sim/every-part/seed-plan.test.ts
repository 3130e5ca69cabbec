import assert from 'node:assert/strict';
import test from 'node:test';
import { NEEDS, PARTS } from './drawn-world.ts';
import { ALL_PAIRS, COVERING_SEEDS, drawnPlanOf, pairsOf } from './seed-plan.ts';

const plans = Array.from({ length: 400 }, (_, seed) => drawnPlanOf(seed));

test(`any ${COVERING_SEEDS} consecutive seeds plan every part with every operation`, () => {
  const pairs = plans.map(pairsOf);
  for (let first = 0; first + COVERING_SEEDS <= plans.length; first++) {
    const planned = new Set(pairs.slice(first, first + COVERING_SEEDS).flat());
    assert.deepEqual([...new Set(ALL_PAIRS).difference(planned)], [], `from seed ${first}`);
  }
});

test('each part is missing from some worlds, but never from one that needs it', () => {
  for (const part of PARTS) {
    const having = plans.filter(({ parts }) => parts.includes(part));
    assert.ok(having.length < plans.length && having.every(({ parts }) => parts.includes(NEEDS[part] ?? part)), part);
  }
});
