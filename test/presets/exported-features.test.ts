// A world has only the stock features and goods that its file names, however the file is written.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, world } from 'bluemarble';
import { command, done, type Feature, nothing, sagaFeature, integer } from 'bluemarble/feature';
import { chat } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';
import { enterLoad } from '../../src/base/former-code.ts';
import { exportedFeatures } from '../../src/presets/exported-features.ts';
import { stockFeatures, worldFeatures } from '../../src/presets/registry.ts';
import { refuseUnsound } from '../../src/presets/sound-features.ts';
import { FIRST_GOODS, startingGoodsOf } from '../../src/system/holdings.ts';
import { isSystemName } from '../../src/system/system-features.ts';
import { isOwnFeature } from '../../src/world/core/stock-mark.ts';
import { SETUP } from '../../src/world/core/world-setup.ts';
import { UNIQUE_KEYS } from '../../src/world/sagas/feature.ts';

const shop = feature('linearizable', {});
const dice: Feature = {
  name: 'dice',
  promise: 'linearizable',
  version: 1,
  needs: [],
  commands: {
    roll: command('player', { args: nothing, value: integer(0, 5), refusals: [] }, () =>
      done(Math.floor(Math.random() * 6)),
    ),
  },
  queries: {},
  create: () => null,
  advance() {},
  save() {},
  *load() {
    return null;
  },
};

function stockIn(own: readonly Feature[]): readonly string[] {
  return worldFeatures(own).flatMap((each) => (isOwnFeature(each) || isSystemName(each.name) ? [] : [each.name]));
}

function asFormerCode(load: () => readonly Feature[]): readonly Feature[] {
  const leave = enterLoad(true);
  try {
    return exportedFeatures(load());
  } finally {
    leave();
  }
}

const FILES: Readonly<Record<string, () => readonly Feature[]>> = {
  'only apiLevel: 4': () => world({}, { apiLevel: 4 }),
  'no options': () => world({ shop }),
  'only another option': () => world({ shop }, { topology: 'small' }),
  'a catalogue and no options': () =>
    world({ shop: feature('linearizable', { goods: holdings.with({ kinds: [{ kind: 'axe' }] }) }) }),
  'a plain list': () => [dice],
  'two joined lists': () => [...world({ shop }), ...world({ stall: shop }), dice],
};

for (const [name, load] of Object.entries(FILES)) {
  test(`a file with ${name} gets no stock features, and gives new players nothing`, () => {
    const features = exportedFeatures(load());
    refuseUnsound(features);
    assert.deepEqual([stockIn(features), startingGoodsOf(features)], [[], { gold: 0, items: [] }]);
  });
}

test("a player of a world without stock has no gold, and can't claim the demo's quests", async () => {
  const game = await simulate(world({}, { apiLevel: 4 }));
  const ann = await game.player('ann');
  assert.equal('quests' in ann, false);
  const { gold, items } = await ann.holdings.mine().orThrow();
  assert.deepEqual([gold, items], [0, []]);
});

test('a listed stock feature brings no other, and no gold', () => {
  const features = exportedFeatures([...world({ shop }, { stock: [chat] }), dice]);
  assert.deepEqual([stockIn(features), startingGoodsOf(features).gold], [['chat'], 0]);
});

test('a feature of a plain list is sealed, and one from world() is not sealed again', () => {
  const made = world({ shop }, dice);
  assert.deepEqual(
    exportedFeatures(made)
      .slice(0, -1)
      .map((each, at) => each === made[at]),
    [true, true],
  );
  assert.equal(exportedFeatures([dice])[0]?.drawsChance, true);
});

test('former code without options keeps the frozen list and its welcome, whichever level it names', () => {
  const loads = [
    [() => [dice], ['dice']],
    [() => world({ shop }), ['shop']],
    [() => world({ shop }, { apiLevel: 3 as never }), ['shop']],
    [() => world({ shop }, { apiLevel: 4 }), [SETUP, 'shop']],
  ] as const;
  for (const [load, own] of loads) {
    const features = asFormerCode(load);
    assert.deepEqual(
      worldFeatures(features).map(({ name }) => name),
      [...stockFeatures.map(({ name }) => name), ...own],
    );
    assert.equal(startingGoodsOf(features), FIRST_GOODS);
  }
});

test('only former code below level 3 keeps the short keys of its sagas', () => {
  const sagas = sagaFeature({ name: 'orders', version: 1, sagas: [] }) as Feature;
  const lists = [
    asFormerCode(() => [sagas]),
    asFormerCode(() => world({}, sagas)),
    asFormerCode(() => world({}, { apiLevel: 3 as never }, sagas)),
    exportedFeatures([sagas]),
    world({}, sagas),
  ];
  const hasUniqueKeys = ([first]: readonly Feature[]): boolean =>
    Object.entries(UNIQUE_KEYS).every(([key, value]) => Object(first)[key] === value);
  assert.deepEqual(lists.map(hasUniqueKeys), [false, false, true, true, true]);
});
