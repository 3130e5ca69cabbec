// A player's `joined` and `left` take turns, in whatever order the logs of several realms report them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { afterJoin, afterLeave, type OnlineMark } from '../../../src/world/homes/online-marks.ts';

/** `j1` is a `joined` from log 1, and `l1` a `left`. `L1` is a `left` while log 1 is the player's home. */
function play(reports: string) {
  let marks: readonly OnlineMark[] = [];
  let ran = '';
  for (const [rule = '', log] of reports.split(' ')) {
    const turn = rule === 'j' ? afterJoin(marks, 'diary', Number(log)) : afterLeave(marks, Number(log), rule === 'L');
    marks = turn.marks;
    if (turn.runs) ran += rule.toLowerCase();
  }
  return [ran, marks.length];
}

test('a traveller joins and leaves once, although the realm that they came from reports late', () => {
  assert.deepEqual(play('j1 j2 l1 L2'), ['jl', 0]);
  assert.deepEqual(play('j1 j2 L2 l1'), ['jl', 0]);
});

test("a late `left` doesn't run again after a merge has made its log the player's home", () => {
  assert.deepEqual(play('j1 j2 L2 L1'), ['jl', 0]);
  assert.deepEqual(play('j1 j2 j3 L3 L1 L2'), ['jl', 0]);
});

test("a late `left` doesn't end the player's next stay", () => {
  assert.deepEqual(play('j1 j2 L2 j2 L1'), ['jlj', 1]);
  assert.deepEqual(play('j1 j2 L2 L1 j1 L1'), ['jljl', 0]);
});

test('a player who joined before the second realm leaves without a mark', () => {
  assert.deepEqual(play('L1'), ['l', 0]);
});
