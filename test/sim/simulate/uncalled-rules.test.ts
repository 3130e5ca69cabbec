// Tests and the trial before a publish report the errors of rules that have no caller.
import assert from 'node:assert/strict';
import test from 'node:test';
import { remembered, todaysStock } from '../../../src/host/code/kept-code.ts';
import { planChange } from '../../../src/host/code/world-change.ts';
import { feature, t, table, world } from '../../../src/index.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { logFeaturesOf, seedTopology } from '../../../src/services/topology/topology.ts';
import { simulate } from '../../../src/sim/simulate/index.ts';
import { rehearse } from '../../../src/sim/simulate/rehearse.ts';
import { drawnCalls } from '../../../src/world/drawn-calls.ts';

const fail = (text: string) => (): never => {
  throw new Error(text);
};

for (const guarantee of ['linearizable', 'regional'] as const) {
  test(`a ${guarantee} \`joined\` that throws fails a test at API level 3, and warns below`, async () => {
    const inn = feature(guarantee as 'regional', {}).joined(fail('no bed'));
    const play = (apiLevel: number) =>
      simulate(world({ inn }, { apiLevel, stock: [] }), { regions: true }, async (game) => {
        await (await game.player('ann')).position.enter({ lat: 0, lon: 0 });
        await game.pass('3 s');
        return game.timeline;
      });
    await assert.rejects(play(3), /no bed/);
    assert.match(await play(2), /joined threw Error: no bed/);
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
