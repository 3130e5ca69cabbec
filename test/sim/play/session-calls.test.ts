import assert from 'node:assert/strict';
import test from 'node:test';
import { callFromOutside } from '../../../src/sim/play/session-calls.ts';
import { nothing } from '../../../src/wire/schema.ts';

/** Returns the outcome of a command for a shard whose first ask ends like this, and all later ones as `unavailable`. */
function outcomeAfter(first: 'uncertain' | 'unavailable'): string {
  const kinds = [first];
  const stage = {
    calls: new Map([['a.b', { name: 'a.b', by: 'operator', mode: 'command', group: 2, args: nothing, travels: {} }]]),
    shards: {},
    answerChecker: { unavailable: 0, uncertain: 0 },
    newCall: () => ({}),
    ask: (_node: number, _call: object, settle: (ended: object) => void) =>
      settle({ kind: kinds.pop() ?? 'unavailable' }),
    after: (_ms: number, then: () => void) => then(),
  };
  let outcome = '';
  callFromOutside(
    stage as never,
    { name: 'a.b', args: null, region: { copies: [1] } as never },
    ({ kind }) => (outcome = kind),
  );
  return outcome;
}

test("an operator's command whose answer was lost never ends as unavailable", () => {
  assert.deepEqual([outcomeAfter('uncertain'), outcomeAfter('unavailable')], ['uncertain', 'unavailable']);
});
