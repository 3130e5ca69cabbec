// A check that came later refuses a new file. The same code runs on if a stored world has kept it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { AuthoredGroup } from '../../support/authored-group.ts';
import { asKeptCode } from '../../support/kept-code.ts';
import { TIME_ENTRY } from '../../../src/runtime/applied-state.ts';

const STALL = { lat: 488_566_000, lon: 23_522_000 };
const goods = holdings.with({ kinds: [{ kind: 'ore', stack: 9 }] });
const pits = feature('regional', { pits: table({ id: t.id, place: t.place, to: t.place }) });
const camp = feature('regional', { goods });

for (const [what, own, sentence] of [
  ['a meeting at a second place', pits.met('pits.to', 20, () => {}), /first place/],
  ['a max without sees', pits.commands({ look: takes({}, () => {}, { max: 5 }) }), /doesn't look around/],
  ['the option cost', camp.commands({ buy: takes({}, () => {}, { cost: 1 } as never) }), /write costs/],
  [
    'chained orders',
    camp.commands({ swap: (it) => it.goods.take(it.player, { gold: 1 }) ?? it.goods.give(it.player, 'ore') }),
    /would never run/,
  ],
] as const) {
  test(`only a new file is refused for ${what}`, () => {
    assert.throws(() => world({ own }), sentence);
    asKeptCode(() => world({ own }));
  });
}

test('kept code with two timers for one column runs the first', () => {
  const oven = feature('linearizable', { loaves: table({ id: t.id, doneAt: t.time, by: t.int.default(0) }) })
    .commands({ bake: ({ loaves, now }) => void loaves.insert({ doneAt: now + 1 }) })
    .queries({ by: ({ loaves }) => loaves.get(1)?.by })
    .at('loaves.doneAt', ({ loaves }, { id, by }) => void loaves.update(id, { by: by + 1 }))
    .at('loaves.doneAt', ({ loaves }, { id, by }) => void loaves.update(id, { by: by + 10 }));
  assert.throws(() => world({ oven }), /two rules for loaves.doneAt/);
  const group = new AuthoredGroup(asKeptCode(() => world({ oven })));
  const ann = group.player(1);
  ann('oven.bake');
  group.timeMs += 1_000;
  group.apply(TIME_ENTRY);
  assert.deepEqual([ann('oven.by'), group.faults], [1, []]);
});

const stall = feature('regional', {}).commands({ buy: ({ isNear }) => isNear(STALL, 5) });

test('kept code of 0.2.0 gets the positions that it has never declared', () =>
  simulate(
    asKeptCode(() => world({ stall })),
    {},
    async (game) => {
      const ann = await game.player('ann');
      await ann.position.enter(STALL);
      assert.equal(await ann.stall.buy().orThrow(), true);
    },
  ));

test('a new file gets no undeclared positions, and neither does kept code that names a later level', () => {
  const files = [world({ stall }), asKeptCode(() => world({ stall }, { apiLevel: 4 }))];
  for (const file of files) assert.ok(file.every(({ seesPlaces }) => seesPlaces !== true));
});
