// No limit keeps some of a player's goods in their own shard without a warning.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { takeReachedLimits } from '../../../src/base/reached-limits.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { undo } from '../../../src/system/undo.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import type { ItemsView } from '../../../src/wire/economy/goods.ts';
import { ItemLedger } from '../../../src/world/ledger/item-ledger.ts';
import { ItemShards } from '../../../src/world/shards/item-shards.ts';
import { LinkedShards, SECOND } from '../../support/linked-shards.ts';
import { timesReached } from '../../support/reached-limits.ts';
import { olderShards } from '../../support/older-shards.ts';

const KINDS = Array.from({ length: 65 }, (_, place) => `herb${place}`);
const goods = holdings.with({ kinds: [{ kind: 'axe' }, ...KINDS.map((kind) => ({ kind, stack: 5 }))], bag: 100 });
const garden = feature('linearizable', { goods }).commands({
  pick: takes({ kind: t.text(32) }, (state, { kind }) => void state.goods.give(state.player, kind), {
    spends: () => ({}),
  }),
  forge: takes({}, (state) => state.goods.make(state.player, 'axe'), { spends: () => ({}) }),
});
const file = world({ garden }, { stock: [], newPlayers: { gold: 100 } });

test('a game warns when another shard counts unfilled stacks as full', (context) =>
  simulate(file, olderShards(3), async (game) => {
    context.mock.method(process, 'emitWarning', () => {});
    const ann = await game.player('ann');
    for (const kind of KINDS) await ann.garden.pick({ kind }).orThrow();
    assert.doesNotMatch(game.timeline, /unfilled-stacks/);
    await game.pass('1 s');
    await ann.garden.forge({}).orThrow();
    assert.match(game.timeline, /reached the limit unfilled-stacks/);
  }));

test('undo takes every kind of its refund back from another shard', (context) =>
  simulate(file, olderShards(3), async (game) => {
    context.mock.method(process, 'emitWarning', () => {});
    const ann = await game.player('ann');
    const [item, one] = [await ann.garden.forge({}).orThrow(), { plan: 1, player: ann.session.player }];
    const stacksRefund = KINDS.map((kind) => ({ kind, count: 1 }));
    const loss = { player: one.player, gold: 0, items: [item], refund: 0, stacksRefund };
    await game.call('undo.open', { cause: 'a forge', planned: 1 }).orThrow();
    await game.call('undo.add', { plan: 1, losses: [{ ...loss, verdict: 'guilty', evidence: '' }] }).orThrow();
    await game.call('undo.approve', { plan: 1, revision: 1, why: 'ticket 9', text: 'Sorry.' }).orThrow();
    await game.call('undo.take', { ...one, goldLeft: 0, itemsLeft: [item] }).orThrow();
    await game.pass('1 s');
    assert.equal((await ann.holdings.mine().orThrow()).stacks.length, KINDS.length);
    await game.call('undo.giveBack', one).orThrow();
    await game.pass('1 s');
    const { stacks, items } = await ann.holdings.mine().orThrow();
    assert.deepEqual([stacks, items.map(({ id }) => id)], [[], [item]]);
  }));

test('a log takes back the largest refund', () => {
  const currencies = Array.from({ length: 1_000 }, (_, place) => String(place).padEnd(32, 'x'));
  const bank = feature('linearizable', { goods: holdings.with({ kinds: [{ kind: 'axe' }], currencies }) });
  const all = worldFeatures(world({ bank }, { stock: [], newPlayers: { items: ['axe'] } }));
  const named = (...names: string[]) => all.filter(({ name }) => names.includes(name));
  const shards = new LinkedShards(named('undo'), undefined, [], named('holdings', 'trade', 'shards', '$setup'));
  shards.enter(1, SECOND);
  shards.settle();
  const held = () => (shards.look(1) as { readonly value: ItemsView }).value;
  const [items, one] = [held().items.map(({ id }) => id), { plan: 1, player: 1 }];
  const stacksRefund = currencies.map((kind) => ({ kind, count: 1 }));
  const loss = { player: 1, gold: 0, items, refund: 0, stacks: [], stacksRefund, verdict: 'guilty', evidence: '' };
  shards.hub.serve('undo.open', { cause: 'a forge', planned: 1 });
  shards.hub.serve('undo.add', { plan: 1, losses: [loss] });
  shards.hub.serve('undo.approve', { plan: 1, revision: 1, why: 'ticket 9', text: 'Sorry.' });
  shards.step(1, 'undo.take', { ...one, goldLeft: 0, itemsLeft: items, stacksLeft: [] });
  shards.settle();
  assert.equal(held().stacks.length, 1_000);
  shards.step(2, 'undo.giveBack', one);
  shards.hub.restart();
  shards.settle();
  assert.deepEqual([held().stacks.length, held().items.length], [0, 1]);
});

test('without a catalogue, a log takes the refund back from another shard', () => {
  const shards = new LinkedShards([undo as Feature]);
  shards.enter(1, SECOND);
  shards.settle();
  const held = () => (shards.look(1) as { readonly value: ItemsView }).value;
  const [{ gold }, items, one] = [held(), held().items.map(({ id }) => id), { plan: 1, player: 1 }];
  const loss = { player: 1, gold: 0, items, refund: 40, verdict: 'guilty', evidence: '' };
  shards.hub.serve('undo.open', { cause: 'a forge', planned: 1 });
  shards.hub.serve('undo.add', { plan: 1, losses: [loss] });
  shards.hub.serve('undo.approve', { plan: 1, revision: 1, why: 'ticket 9', text: 'Sorry.' });
  shards.step(1, 'undo.take', { ...one, goldLeft: 0, itemsLeft: items });
  shards.settle();
  assert.equal(held().gold, gold + 40);
  takeReachedLimits();
  shards.step(2, 'undo.giveBack', one);
  shards.settle();
  assert.deepEqual([held().gold, held().items.length], [gold, items.length]);
  assert.equal(timesReached('undo-refunds'), 0);
});

test('a command whose `spends` grows on its way reports the items that stay at home', () => {
  let items: readonly number[] = [];
  const smith = feature('linearizable', { holdings }).commands({
    forge: (state) => Array.from({ length: 17 }, () => state.holdings.make(state.player, 'axe')),
    melt: takes({}, () => null, { spends: () => ({ items }) }),
  });
  const shards = new LinkedShards(world({ smith }));
  shards.enter(1, SECOND);
  shards.play(1, 'smith.forge');
  shards.settle();
  const held = (shards.look(1) as { readonly value: ItemsView }).value.items.map(({ id }) => id);
  takeReachedLimits();
  for (const length of [16, 17]) {
    items = [];
    shards.ask(1, 'smith.melt', {});
    items = held.slice(0, length);
    shards.settle();
    assert.equal(timesReached('carried-items') > 0, length > 16);
  }
});

test('a player with more items than an answer lists causes a report', () => {
  const smith = feature('linearizable', { holdings }).commandsBy('operator', {
    forge: (state) => void Array.from({ length: 600 }, () => state.holdings.make(1, 'axe')),
  });
  const shards = new LinkedShards(world({ smith }));
  shards.enter(1, SECOND);
  takeReachedLimits();
  for (const isTooMany of [false, true]) {
    shards.hub.serve('smith.forge', null);
    shards.settle();
    shards.look(1);
    assert.equal(timesReached('listed-holdings') > 0, isTooMany);
  }
});

test('a shard reports the first request that it can’t delay for a lent item', (context) => {
  const shard = new ItemShards(new ItemLedger());
  context.mock.method(shard.lent, 'has', () => true);
  const request = { player: 1, gold: 0, items: [1], stacks: [], event: new Uint8Array(), from: 2, log: 2 };
  takeReachedLimits();
  const delayed = Array.from({ length: 257 }, () => shard.delays(request));
  assert.deepEqual([delayed.indexOf(false), timesReached('delayed-requests')], [256, 1]);
});
