// The twin test compares the rows that a rule writes, except for numbers that each log draws by itself.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { firstDifference, noEffects } from '../../../src/sim/twin/effects.ts';
import { STAYS } from '../../../src/world/maps/stays.ts';

const ROW = { player: 4, instance: 7, instanceLat: 10, moves: 12, movesBefore: null };

function differenceIn(table: string, change: object | undefined) {
  const wrote = (row: object | undefined) => ({ ...noEffects(), rows: [{ table, key: 4, row }] });
  return firstDifference(wrote(ROW), wrote(change && { ...ROW, ...change }), (events) => events)?.kind;
}

test("two worlds may stamp a player's move with different numbers", () => {
  assert.equal(differenceIn(STAYS, { moves: 13 }), undefined);
});

test("any other difference in a stay counts, and so does a game's own column `moves`", () => {
  for (const change of [{ instance: 8 }, { instanceLat: 11 }, { movesBefore: 11 }, undefined])
    assert.equal(differenceIn(STAYS, change), 'rows');
  assert.equal(differenceIn('chess.games', { moves: 13 }), 'rows');
});
