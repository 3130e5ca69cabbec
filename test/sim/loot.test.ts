// Simulates worlds with a catalogue and requests, as `simulate`, `sim --world` and `publish` do.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { simulate } from 'bluemarble/test';
import type loot from '../../examples/loot.ts';
import { ownBooks, ownCalls } from '../../src/chaos/own-player.ts';
import { loadWorld, planOf } from '../../src/cli/world-file.ts';
import { remembered, todaysStock } from '../../src/host/core/kept-code.ts';
import { planChange } from '../../src/host/core/world-change.ts';
import { readWorldFile } from '../../src/host/core/world-file.ts';
import { withEconomyActions } from '../../src/presets/goods-deeds.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { logRules } from '../../src/services/topology/log-rules.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { simulatedWith } from '../../src/sim/play/worlds.ts';
import { runPlan, type Verdict } from '../../src/sim/run.ts';
import { rehearse } from '../../src/sim/simulate/rehearse.ts';
import type { DrawDeed } from '../../src/world/test-players/deed.ts';
import { drawnCalls } from '../../src/world/test-players/drawn-calls.ts';
import { untilNight } from '../support/nightly.ts';

const LOOT = fileURLToPath(new URL('../../examples/loot.ts', import.meta.url));
const FORGED = fileURLToPath(new URL('./worlds/forged-goods.ts', import.meta.url));
const TOKYO = { lat: 356_800_000, lon: 1_397_700_000 };

async function simulated(worldFile: string, seed: number): Promise<Verdict> {
  const world = await loadWorld({ worldFile, beforeFile: undefined });
  return await runPlan(planOf({ seed, chaosMs: undefined }, world), world);
}

test('a flask is bought once and heals once, though the economy loses its leader', async () => {
  const game = await simulate((await readWorldFile(LOOT)).features as typeof loot, { seed: 3 });
  const ann = await game.player('ann', 'asia');
  ann.position.enter(TOKYO);
  await ann.field.buy({ kind: 'flask', count: 2 }).orThrow();
  await ann.field.fight().orThrow();
  const { hp } = await ann.field.fight().orThrow();
  game.kill('leader of economy');
  await ann.field.drink().orThrow();

  const { gold, stacks } = await ann.holdings.mine().orThrow();
  assert.deepEqual({ gold, stacks }, { gold: 490, stacks: [{ kind: 'flask', count: 2, locked: 0 }] });
  assert.equal((await ann.field.me().orThrow())?.hp, Math.min(100, hp + 40));
  game.check();
});

test('a new world has its catalogue from the first entry on, also after its first publish', async () => {
  const file = await readWorldFile(LOOT);
  const { topology, ...code } = await loadWorld({ worldFile: LOOT, beforeFile: undefined });
  const economy = (groups: typeof topology.groups) => groups.find(({ name }) => name === 'economy') ?? assert.fail();
  const { founding, wanted } = logRules(economy(topology.groups), code);
  assert.deepEqual(founding, wanted);

  const former = { folder: LOOT, topology, own: remembered(file), stock: todaysStock(file.features) };
  const { began } = economy(planChange(former, { ...file, digest: 'changed' }).topology.groups);
  const versionsIn = (rules = founding) => rules.map(({ name, version }) => `${name} ${version}`);
  assert.deepEqual(versionsIn(began ?? []), versionsIn());
});

test('with several shards, a drill compares a command of homes with all shards, and not with one log position', async () => {
  const { features } = await readWorldFile(LOOT);
  const noted = (shards: number): readonly string[] => {
    const [events, calls] = [[] as string[], ownCalls(simulatedWith(features, shards), features)];
    const note = ownBooks({
      played: () => ({ calls }),
      recorder: { asks: () => () => void events.push('recorded') },
      store: { answered() {} },
      shards: { add: () => void events.push('in the shard book') },
      decided: (call) => void events.push(call),
      refused() {},
    });
    const order = shards === 1 ? 7 : undefined;
    note({ player: 1, call: 'heroes.equip', args: { item: 1 } })({
      kind: 'done',
      value: null,
      ...(order && { order }),
    });
    return events;
  };
  assert.deepEqual(noted(1), ['recorded', 'heroes.equip']);
  assert.deepEqual(noted(3), ['in the shard book', 'heroes.equip']);
});

test('players loot, equip, trade, mail and auction while servers fail', { skip: untilNight }, async () => {
  const { result, what, economy } = await simulated(LOOT, 1);
  assert.equal(result, 'ok', what);
  assert.ok(economy !== undefined && economy.itemsWithProps > 0 && economy.itemsEquipped > 0);
  assert.ok(economy.requestsDone > 0 && economy.requestsRefused > 0);
  for (const call of ['trade.give', 'trade.accept', 'mail.take', 'auctions.open'])
    assert.ok(Object.hasOwn(economy.stacksMovedBy, call), call);
});

test('a world that doubles a stack past the ledger fails', { skip: untilNight }, async () => {
  const { invariant, what } = await simulated(FORGED, 2);
  assert.equal(invariant, 'GOLD');
  assert.match(what, /flask/);
});

/** Rehearses a publish of the same file. `seen` collects the kinds that players saw in their bags or slots. */
async function rehearsed(file: string, seen: Set<string> = new Set()): Promise<readonly string[]> {
  const { features, digest } = await readWorldFile(file);
  const drawn = withEconomyActions(features, drawnCalls(features));
  const drawDeed: DrawDeed = (random, player, known) => {
    const { items = [], stacks = [] } = known.goods?.holdings.get(player) ?? {};
    for (const { kind } of [...items, ...stacks]) seen.add(kind);
    if (items.some(({ slot }) => slot !== null)) seen.add('equipped');
    if (stacks.some(({ locked }) => locked > 0)) seen.add('a locked stack');
    return drawn(random, player, known);
  };
  const topology = withAllFeatures(seedTopology({ world: 'rehearsed' }), features);
  const copy = { topology, states: new Map(), wallMs: 1_800_000_000_000, digest, earlier: new Map() };
  const before = { features, digest, drawDeed };
  const after = { ...before, digest: 'changed' };
  const { faults } = await rehearse({ seed: 1, copy, before, after, victims: ['leader of economy'], alive() {} });
  return [...faults.values()].map(({ message }) => message);
}

test('the players of a rehearsal get loot, equip it, and deal in stacks', { skip: untilNight }, async () => {
  const seen = new Set<string>();
  assert.deepEqual(await rehearsed(LOOT, seen), []);
  for (const each of ['bow', 'gems', 'equipped', 'a locked stack']) assert.ok(seen.has(each), [...seen].join());
});

test('a rehearsal finds a stack that is doubled past the ledger', { skip: untilNight }, async () => {
  assert.match((await rehearsed(FORGED)).join(), /GOLD: .*flask/);
});
