// Tests and the trial before a publish report the errors of rules that have no caller.
import assert from 'node:assert/strict';
import test from 'node:test';
import { remembered, todaysStock } from '../../../src/host/core/kept-code.ts';
import { planChange } from '../../../src/host/core/world-change.ts';
import { feature, t, table, takes, world } from '../../../src/index.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { logFeaturesOf, seedTopology } from '../../../src/services/topology/topology.ts';
import { simulate } from '../../../src/sim/simulate/index.ts';
import { faultName, rehearse } from '../../../src/sim/simulate/rehearse.ts';
import { drawnCalls } from '../../../src/world/test-players/drawn-calls.ts';
import type { Loose } from '../../support/linked-homes.ts';

const fail = (text: string) => (): never => {
  throw new Error(text);
};

for (const guarantee of ['linearizable', 'regional'] as const) {
  test(`a ${guarantee} \`joined\` that throws fails a test`, async () => {
    const inn = feature(guarantee as 'regional', {}).joined(fail('no bed'));
    const played = simulate(world({ inn }, { stock: [] }), { regions: true }, async (game) => {
      await (await game.player('ann')).position.enter({ lat: 0, lon: 0 });
      await game.pass('3 s');
    });
    await assert.rejects(played, /no bed/);
  });
}

function bakery(digest: string, cool: () => void) {
  const oven = feature('linearizable', {
    loaves: table({ id: t.id, bakedAt: t.time }),
    pies: table({ id: t.id, coolAt: t.time }),
  })
    .commands({ bake: ({ loaves, pies, now }) => [loaves.insert({ bakedAt: now }), pies.insert({ coolAt: now })] })
    .joined(fail('no apron'))
    .at('loaves.bakedAt', fail('burnt'))
    .at('pies.coolAt', cool);
  const features = world({ oven }, { stock: [] });
  return { file: 'bakery.ts', features, digest, drawDeed: drawnCalls(features) };
}

test("old faults don't hide a timer's new fault from the trial before a publish", async () => {
  const [before, after] = [bakery('former', () => {}), bakery('next', fail('dropped'))];
  const first = withAllFeatures(seedTopology({ world: 'published' }), before.features);
  const { topology } = planChange(
    { folder: 'none', topology: first, stock: todaysStock(), own: remembered(before) },
    after,
  );
  const copy = { topology, states: new Map(), wallMs: 0, digest: before.digest, earlier: new Map() };
  const { faults } = await rehearse({
    seed: 1,
    copy,
    before,
    after: { ...after, logs: logFeaturesOf(topology) },
    victims: [],
    alive() {},
  });
  assert.deepEqual([...faults.keys()].toSorted(), ['the world: burnt', 'the world: dropped', 'the world: no apron']);
});

test('the trial takes one fault at two rows for the same, but not in two tables', async () => {
  const name = t.text(9).key;
  const pantry = feature('linearizable', { pies: table({ name }), tarts: table({ name, by: name }) }).commands({
    addPie: takes({ name: t.text(9) }, ({ pies }, row) => [pies.insert(row), pies.insert(row)]),
    addTart: takes({ name: t.text(9), by: t.text(9) }, ({ tarts }, row) => [tarts.insert(row), tarts.insert(row)]),
  });
  const faultOf = (call: (me: Loose) => Promise<unknown>): Promise<string> =>
    simulate(world({ pantry }, { stock: [] }), {}, async (game) => call((await game.player('ann')).pantry)).then(
      () => assert.fail('the rule has not thrown'),
      ({ message }) => faultName(message),
    );
  const names = new Set<string>();
  for (const fruit of ['apple', 'plum']) {
    names.add(await faultOf((me) => me.addPie({ name: fruit })));
    names.add(await faultOf((me) => me.addTart({ name: fruit, by: fruit })));
  }
  assert.deepEqual(
    [...names].map((each) => /\w+ has a row # already/.exec(each)?.[0]),
    ['pies has a row # already', 'tarts has a row # already'],
  );
});

test("the trial tells two faults apart by the text after a row's key", () => {
  const endings = ['"a\\"b" lacks "salt"', '"plum" lacks "sugar"', '"a very lo... is burnt'];
  assert.deepEqual(
    endings.map((ending) => faultName(`the row ${ending}`)),
    ['the row # lacks "salt"', 'the row # lacks "sugar"', 'the row # is burnt'],
  );
});
