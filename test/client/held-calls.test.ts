// While regional calls wait for the player's entry, entries and exits keep their order.
import assert from 'node:assert/strict';
import test from 'node:test';
import { CallBook } from '../../src/client/calls.ts';

function sentBehindHeldCalls(...calls: readonly string[]): readonly string[] {
  let number = 0;
  const next = (): number => ++number;
  const book = new CallBook({ deadlineMs: 9_000, unavailableMs: 9_000, outstandingMax: 2, waitingMax: 9 }, next, next);
  book.standsIn = 'eu';
  book.awaitsEntry = true;
  for (const call of ['herbs.near', 'herbs.near', 'herbs.near', ...calls]) {
    const promise = call === 'herbs.near' ? 'regional' : 'linearizable';
    book.add({ ticket: next(), call, kind: 'query', promise, args: null }, 0);
  }
  return book.take(0).map((frame) => (JSON.parse(frame) as { readonly call: string }).call);
}

test('an entry passes held calls, but not an earlier leave', () => {
  for (const entry of ['position.enter', 'position.appear']) {
    assert.deepEqual(sentBehindHeldCalls(entry, 'position.leave'), [entry]);
    assert.deepEqual(sentBehindHeldCalls('position.leave', entry), ['position.leave']);
  }
});
