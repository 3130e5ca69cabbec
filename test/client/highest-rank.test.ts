// A device refuses a replaced world, and its store never keeps a player out of the latest one.
import assert from 'node:assert/strict';
import test from 'node:test';
import { memoryStore } from '../../src/client/device-store.ts';
import { rankCheck } from '../../src/client/highest-rank.ts';

const at = (rank: number) => ({ origin: 'game', rank });

test('a world that was never restored writes nothing to the device', () => {
  let written = 0;
  const isLatest = rankCheck(() => ({ getItem: () => null, setItem: () => void written++ }));
  assert.deepEqual([isLatest(at(0)), written], [true, 0]);
});

test('a blocked store admits the latest world, and the program still refuses the replaced one', () => {
  const isLatest = rankCheck(() => ({ getItem: () => null, setItem: () => assert.fail('blocked') }));
  assert.deepEqual([at(0), at(7), at(0), at(7)].map(isLatest), [true, true, false, true]);
});

test('a damaged text admits every world', () => {
  for (const text of ['{', 'null', '7', '{"world":null}', '{"world":{"origin":"game","rank":"high"}}']) {
    const store = memoryStore();
    store.setItem('bluemarble.player', text);
    assert.equal(rankCheck(() => store)(at(1)), true, text);
  }
});
