// Files that are published one after the other while players call and whoever leads is killed, in a simulated world.
//
// `bluemarble fault chaos --publish` plays the same files with real processes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { addSteps, countStep, STEPS_MAX } from '../../../src/base/step-budget.ts';
import { feature, t, table, world } from '../../../src/index.ts';
import { Random } from '../../../src/base/random.ts';
import type { Pending } from '../../../src/client/world-calls.ts';
import { planChange } from '../../../src/host/core/world-change.ts';
import { remembered, todaysStock } from '../../../src/host/core/kept-code.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { logFeaturesOf, seedTopology } from '../../../src/services/topology/topology.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { type PlayedCode, rehearse } from '../../../src/sim/simulate/rehearse.ts';
import type { Victim } from '../../../src/sim/simulate/places.ts';
import { drawnCalls } from '../../../src/world/test-players/drawn-calls.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { isSetup } from '../../../src/world/core/world-setup.ts';
import { DEMO_OPTIONS } from '../../support/demo-options.ts';
import { valueOf } from '../../support/players.ts';
import first from '../../chaos/worlds/market/1.ts';
import second from '../../chaos/worlds/market/2.ts';
import third from '../../chaos/worlds/market/3.ts';
import fourth from '../../chaos/worlds/market/4.ts';
import ownChat, { ownFeatures } from '../worlds/own-chat.ts';

const FILES: readonly (readonly Feature[])[] = [second, third, fourth, first];
const TIMES = 8;
/** Of each player, while a file is published. */
const CALLS = 3;
/** One of them dies in the middle of every second publish. */
const VICTIMS: readonly Victim[] = ['leader of economy', 'primary of eu', 'leader of economy', 'primary of asia'];

interface Lot {
  readonly lot: number;
  readonly gold: number;
}
interface Trader {
  readonly market: {
    open(args: { readonly title: string }): Pending<Lot, string>;
    bid(args: Lot): Pending<Lot, string>;
    lots(args: object): Pending<readonly Lot[], string>;
  };
  readonly camp: { light(): Pending<unknown, string> };
}

test('players trade on while files are published one after the other and whoever leads is killed', async () => {
  const random = new Random(11);
  const world = {
    folder: 'none',
    topology: withAllFeatures(seedTopology({ world: 'published' }), first),
    stock: todaysStock(),
  };
  const own = remembered({ file: 'first.ts', features: first, digest: 'file 0' });
  // As it is published: nodes that start later know what the logs began with.
  const { topology } = planChange({ ...world, own }, { file: 'second.ts', features: second, digest: 'file 1' });
  const copy = { topology, states: new Map(), wallMs: 0, digest: 'file 0', earlier: new Map() };
  const game = new SimulatedGame(first, { seed: 11, regions: true, copy });
  await game.start();
  const [ann, ben] = [(await game.player('ann', 'eu')) as Trader, (await game.player('ben', 'asia')) as Trader];
  const { lot } = valueOf(await ann.market.open({ title: 'a rope' }));
  let gold = 0;
  for (let place = 0; place < TIMES; place++) {
    const change = game.become(FILES[place % FILES.length] ?? [], `file ${place + 1}`);
    const victim = place % 2 === 0 ? undefined : VICTIMS[(place >> 1) % VICTIMS.length];
    const killAt = random.integer(0, CALLS - 1);
    for (let call = 0; call < CALLS; call++) {
      if (victim !== undefined && call === killAt) game.kill(victim);
      const [bid] = await Promise.all([ben.market.bid({ lot, gold: gold + 2 }), ann.camp.light().then(valueOf)]);
      ({ gold } = valueOf(bid));
    }
    await change;
    if (victim !== undefined) await game.heal();
  }
  const lots = valueOf(await ann.market.lots({}));
  assert.deepEqual(
    lots.map((each) => each.gold),
    [2 * TIMES * CALLS],
  );
  game.check();
  game.finish();
  game.end();
});

test('a call that is gone with a file is no fault of it, also where players make it in that moment', async () => {
  const played = (features: readonly Feature[], digest: string): PlayedCode => ({
    features,
    digest,
    drawDeed: drawnCalls(features),
  });
  const [before, after] = [played(fourth, 'former'), played(third, 'next')];
  const topology = withAllFeatures(seedTopology({ world: 'rehearsed' }), fourth);
  const own = remembered({ file: 'fourth.ts', ...before });
  const changed = planChange({ folder: 'none', topology, stock: todaysStock(), own }, { file: 'third.ts', ...after });
  const copy = { topology: changed.topology, states: new Map(), wallMs: 0, digest: before.digest, earlier: new Map() };
  const { decided, faults } = await rehearse({
    seed: 2,
    copy,
    before,
    after,
    victims: ['leader of economy'],
    alive() {},
  });
  assert.ok(decided > 0);
  assert.deepEqual([...faults.keys()], []);
});

test('a call that throws again and again is one fault, also once it is paused', async () => {
  const broken = world({
    hoard: feature('linearizable', { piles: table({ pile: t.id, gold: t.int }) }).commands({
      add: ({ piles }) => piles.update(1, { gold: 1 }),
    }),
  });
  const before = { features: broken, digest: 'broken', drawDeed: drawnCalls(broken) };
  const copy = {
    topology: withAllFeatures(seedTopology({ world: 'rehearsed' }), broken),
    states: new Map(),
    wallMs: 0,
    digest: before.digest,
    earlier: new Map(),
  };
  const { faults } = await rehearse({ seed: 1, copy, before, victims: ['leader of economy'], alive() {} });
  assert.deepEqual([...faults.keys()], ['hoard.add: hoard.piles has no row # to update: look with get() first']);
});

test('a world with its own chat is rehearsed while it gives up its last stock feature', async () => {
  const next = world(ownFeatures, { stock: [], newPlayers: { gold: 0, items: [] } });
  const before = { features: ownChat, digest: 'former', drawDeed: drawnCalls(ownChat) };
  const begun = withAllFeatures(seedTopology({ world: 'rehearsed' }), ownChat);
  const own = remembered({ file: 'former.ts', ...before });
  const file = { file: 'next.ts', features: next, digest: 'next', retired: ['mail'] };
  const { topology } = planChange({ folder: 'none', topology: begun, stock: todaysStock(), own }, file);
  const copy = { topology: begun, states: new Map(), wallMs: 0, digest: before.digest, earlier: new Map() };
  const after = { ...file, drawDeed: drawnCalls(next), logs: logFeaturesOf(topology) };
  const { decided, faults } = await rehearse({ seed: 2, copy, before, after, victims: ['primary of eu'], alive() {} });
  assert.deepEqual([...faults.keys()], []);
  assert.ok(decided > 0);
});

test('an overrun is the same fault under a lowered budget, so publish recognises an old one', async () => {
  const spin = (): void => {
    addSteps(STEPS_MAX);
    countStep();
  };
  const features = world({ mine: feature('linearizable', {}).commands({ spin }) }, { stock: [] });
  const before = { features, digest: 'endless', drawDeed: drawnCalls(features) };
  const topology = withAllFeatures(seedTopology({ world: 'rehearsed' }), features);
  const copy = { topology, states: new Map(), wallMs: 0, digest: before.digest, earlier: new Map() };
  const { faults } = await rehearse({ seed: 1, copy, before, victims: ['leader of economy'], alive() {} });
  assert.match([...faults.keys()].join('\n'), /^mine\.spin: .*took more than # steps.*$/);
});

test('a killed node replays a listed stock feature, after a step back to former code without options', async () => {
  const notes = feature('linearizable', {}).commands({ ping: () => 1 });
  const listed = world({ notes }, DEMO_OPTIONS);
  const game = new SimulatedGame(listed, { seed: 1, regions: true });
  await game.start();
  const former = listed.filter((each) => !isSetup(each));
  await game.become(former, 'former', logFeaturesOf(withAllFeatures(seedTopology({ world: 'former' }), former)));
  game.kill('primary of eu');
  await game.heal();
  assert.doesNotThrow(() => game.check());
  game.end();
});
