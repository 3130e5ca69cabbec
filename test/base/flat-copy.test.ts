// Rules get their tables and rows in flat copies, under any name.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from 'bluemarble';
import { flatCopy } from '../../src/base/flat-copy.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';

test('a copy keeps a field named __proto__ as a plain field', () => {
  const source = Object.freeze({ first: 1, ['__proto__']: { inner: 2 } });
  assert.deepEqual(flatCopy(flatCopy(source)), source);
});

test('a rule gets a table named __proto__', () => {
  const notes = feature('linearizable', { ['__proto__']: table({ player: t.player.key }) }).commands({
    add: takes({}, (context) => void context['__proto__'].put({ player: context.player })),
  });
  assert.equal(reasonOf(new AskedGroup([...world({ notes })]).ask(1, 'notes.add', {})), 'done');
});
