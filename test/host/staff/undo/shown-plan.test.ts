// The evidence that staff read in a plan of `undo`.
import assert from 'node:assert/strict';
import test from 'node:test';
import { lossOf } from '../../../../src/host/staff/undo/shown-plan.ts';
import type { GoodsSuspect } from '../../../../src/system/taint/goods-verdicts.ts';
import { Taint } from '../../../../src/system/taint/taint.ts';

test('the evidence counts the items that an exploit made as items, and not as gold', () => {
  const taint = new Taint({ fromMs: 0, toMs: 9, call: 'loot.drop', rightful: 0 });
  for (const item of [1, 2, 3, 4]) {
    const moves = [{ from: 0, to: 7, item, kind: 'sword', isLocked: false }];
    taint.take({ log: 'economy', order: item, atMs: item, call: 'loot.drop', moves });
  }
  const suspect = {
    player: 7,
    verdict: 'guilty',
    trail: taint.trails.get(7),
    stackTrails: [],
    stacks: [],
    stacksRefund: [],
  };
  assert.equal(lossOf(suspect as unknown as GoodsSuspect).evidence, 'used it 4 times for 4 items');
});

test('the evidence says so if more players gave than it names', () => {
  const taint = new Taint({ fromMs: 0, toMs: 9, call: 'loot.drop', rightful: 0 });
  let order = 0;
  const move = (call: string, from: number, to: number) =>
    taint.take({ log: 'economy', order: ++order, atMs: 1, call, moves: [{ from, to, gold: 50, isLocked: false }] });
  const evidenceAfter = (givers: readonly number[]): string => {
    for (const giver of givers) {
      move('loot.drop', 0, giver);
      move('trade.give', giver, 7);
    }
    const suspect = { trail: taint.trails.get(7), stackTrails: [], stacks: [], stacksRefund: [] };
    return lossOf(suspect as unknown as GoodsSuspect).evidence;
  };
  assert.match(evidenceAfter([1, 2, 3, 4, 5, 1]), /by players 1, 2, 3, 4, 5\)/);
  assert.match(evidenceAfter([6]), /by players 1, 2, 3, 4, 5 and others\)/);
});
