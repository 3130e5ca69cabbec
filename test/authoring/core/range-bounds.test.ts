// Bounds that types forbid, as a cast or JavaScript passes them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { mustFitColumn } from '../../../src/authoring/core/range-bounds.ts';
import { BYTES_MAX, enterLogBudget, leaveLogBudget } from '../../../src/base/rule-memory.ts';
import { text } from '../../../src/wire/schema.ts';

const BOUNDS: readonly unknown[] = [5, null, true, '5', Number.NaN, [1], 1.5, Infinity];
const asked = { column: t.word('name', 'age', 'after'), end: t.word('from', 'below'), bound: t.int };

for (const guarantee of ['linearizable', 'convergent'] as const) {
  const pets = feature(guarantee as 'linearizable', { all: table({ name: t.text(9).key, age: t.int.index }) })
    .commands({ fill: ({ all }) => ['10', '7', 'rex'].forEach((name, age) => all.put({ name, age })) })
    .queries({
      count: takes(asked, ({ all }, { column, end, bound }) => {
        const given = BOUNDS[bound] as never;
        return (column === 'after' ? all.all(given) : all.range(column as 'age', { [end]: given })).length;
      }),
    });

  test(`a ${guarantee} table refuses a bound that doesn't sort among its column's values`, () =>
    simulate(world({ pets }, { stock: [] }), {}, async (game) => {
      const ann = await game.player('ann');
      await ann.pets.fill().orThrow();
      const count = (column: 'name' | 'age' | 'after', end: 'from' | 'below', bound: unknown) =>
        ann.pets.count({ column, end, bound: BOUNDS.findIndex((each) => Object.is(each, bound)) }).orThrow();
      await assert.rejects(count('name', 'from', 5), /all\.name needs a text as from, and got 5/);
      await assert.rejects(count('name', 'below', null), /all\.name needs a text as below, and got null/);
      await assert.rejects(count('name', 'below', true), /needs a text as below, and got true/);
      await assert.rejects(count('after', 'from', 5), /all\.name needs a text as after, and got 5/);
      await assert.rejects(count('age', 'from', '5'), /all\.age needs a number as from, and got "5"/);
      await assert.rejects(count('age', 'below', Number.NaN), /needs a number as below, and got NaN/);
      await assert.rejects(count('age', 'below', BOUNDS[5]), /needs a number as below/);
      assert.deepEqual(
        [await count('name', 'from', '5'), await count('age', 'from', 1.5), await count('age', 'below', Infinity)],
        [2, 1, 3],
      );
    }));
}

test('an entry that nodes of the previous release decide too takes any bound', (context) => {
  const check = (): void => mustFitColumn({ table: 'pets', column: 'name', schema: text(0, 9) }, 'from', 5);
  assert.throws(check, /needs a text/);
  enterLogBudget(BYTES_MAX, true);
  context.after(leaveLogBudget);
  assert.doesNotThrow(check);
});
