// A simulated world with shards warns when a limit keeps some of a player's goods at home.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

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
  simulate(file, { shards: 3 }, async (game) => {
    context.mock.method(process, 'emitWarning', () => {});
    const ann = await game.player('ann');
    for (const kind of KINDS) await ann.garden.pick({ kind }).orThrow();
    assert.doesNotMatch(game.timeline, /unfilled-stacks/);
    await game.pass('1 s');
    await ann.garden.forge({}).orThrow();
    assert.match(game.timeline, /reached the limit unfilled-stacks/);
  }));

test('a game warns when undo fetches only a part of its refund', (context) =>
  simulate(file, { shards: 3 }, async (game) => {
    context.mock.method(process, 'emitWarning', () => {});
    const ann = await game.player('ann');
    const [item, one] = [await ann.garden.forge({}).orThrow(), { plan: 1, player: ann.session.player }];
    const stacksRefund = KINDS.slice(0, 17).map((kind) => ({ kind, count: 1 }));
    const loss = { player: one.player, gold: 0, items: [item], refund: 0, stacksRefund };
    await game.call('undo.open', { cause: 'a forge', planned: 1 }).orThrow();
    await game.call('undo.add', { plan: 1, losses: [{ ...loss, verdict: 'guilty', evidence: '' }] }).orThrow();
    await game.call('undo.approve', { plan: 1, revision: 1, why: 'ticket 9', text: 'Sorry.' }).orThrow();
    await game.call('undo.take', { ...one, goldLeft: 0, itemsLeft: [item] }).orThrow();
    await game.pass('1 s');
    await game.call('undo.giveBack', one).orThrow();
    assert.match(game.timeline, /undo reached the limit refund-kinds/);
  }));
