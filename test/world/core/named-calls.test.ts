import assert from 'node:assert/strict';
import test from 'node:test';
import { stockCalls } from '../../../src/wire/calls/stock-facts.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';

test('what the client knows of the stock world’s calls is what their features say', () => {
  const said = playerCalls(stockFeatures);
  for (const [name, { kind, promise }] of stockCalls) {
    if (kind === 'command' || kind === 'query')
      assert.deepEqual({ kind: said[name]?.kind, promise: said[name]?.promise }, { kind, promise }, name);
  }
});

test('what only services and operators may ask is none of a player’s calls', () => {
  const calls = Object.keys(playerCalls(stockFeatures));
  assert.ok(calls.includes('holdings.mine'));
  for (const name of ['holdings.audit', 'accounts.register']) assert.ok(!calls.includes(name));
});

test('a table of calls that was written down before promises were named still says who answers', () => {
  assert.equal(playerCalls(stockFeatures)['chat.say']?.promise, 'regional');
  assert.equal(playerCalls(stockFeatures)['trade.give']?.promise, 'linearizable');
});
