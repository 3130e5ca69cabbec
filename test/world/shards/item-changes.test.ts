// Shards with a catalogue keep all goods while players move, and while a publish reaches the shards one by one.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, takes, world } from 'bluemarble';
import { listableFeatures, worldFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { shardsOf, withOlderShards } from '../../../src/services/topology/shards.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { decodeReply, encodeQuery } from '../../../src/wire/calls/command.ts';
import { deliverEvents, encodeEvent } from '../../../src/wire/events/events.ts';
import { itemShapes, type ItemsView } from '../../../src/wire/economy/goods.ts';
import { CARRY, carry, HUB_MARK } from '../../../src/wire/economy/journeys.ts';
import { decodeWith, encodeWith, octets } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { joinRules, RULES_JOIN } from '../../../src/world/core/feature-versions.ts';
import { piece } from '../../../src/world/shards/item-events.ts';
import { serviceCommand } from '../../support/asked-group.ts';
import { ECONOMY, StoredWorld } from '../../support/stored-world.ts';
import { PIECE_BYTES_MAX } from '../../../src/wire/events/wide-events.ts';

const [ANN, BOB] = [1, 2];
const newPlayers = { gold: 100, items: ['axe'] };
const PLAIN = world({}, { stock: [], newPlayers });
const STOCK = listableFeatures.map(({ name }) => name);
const COINS = Array.from({ length: 150 }, (_, place) => `coin-of-the-realm-number-${place}`);

function fileWith(axe: { readonly stack: number } | { readonly slot: string } = { slot: 'weapon' }) {
  const goods = holdings.with({
    kinds: [{ kind: 'axe', ...axe }],
    props: { name: t.text(15).kept },
    currencies: COINS,
    bag: 40,
  });
  const chest = feature('linearizable', { goods }).commandsBy('operator', {
    fill: takes({ player: t.player, axes: t.int }, ({ goods: held }, { player, axes }) => {
      for (const kind of COINS) held.give(player, kind, { count: 7 });
      for (let made = 0; made < axes; made++) held.equip(player, held.make(player, 'axe', { name: `axe ${made}` }));
    }),
  });
  return world({ chest }, { stock: [], newPlayers });
}

/** Ann lives in the second shard, and Bob in the third. */
function threeShards(file: readonly Feature[]) {
  const topology = withOlderShards(withAllFeatures(seedTopology({ world: 'stored' }), file), 3);
  const game = new StoredWorld(file, topology);
  const [, second = 0, third = 0] = shardsOf(topology).map(({ number }) => number);
  game.log(ECONOMY).serve('shards.settle', { player: ANN, among: [second] });
  game.log(ECONOMY).serve('shards.settle', { player: BOB, among: [third] });
  for (const player of [ANN, BOB]) game.log(ECONOMY).apply(game.log(ECONOMY).command(player, 'holdings.open', null));
  settle(game);
  return { game, second, third };
}

function settle(game: StoredWorld): void {
  const logs = shardsOf(game.stored.topology).map(({ number }) => number);
  for (let round = 0; round < 4; round++) for (const from of logs) for (const to of logs) game.links.send(from, to);
}

function fill(game: StoredWorld, player: number, axes: number): void {
  const { args } = worldFeatures(fileWith()).find(({ name }) => name === 'chest')?.commands['fill'] ?? assert.fail();
  const reply = game.log(ECONOMY).apply(serviceCommand('chest.fill', encodeWith(args, { player, axes })));
  assert.equal(decodeReply(reply).kind, 'done');
}

function heldIn(game: StoredWorld, number: number, player: number): ItemsView {
  const log = game.log(number);
  const request = encodeQuery({ player, call: 'holdings.mine', args: log.argsOf('holdings.mine', null) });
  const reply = decodeReply(log.machine.query(request, log.index, log.timeMs));
  return reply.kind === 'done' ? decodeWith(itemShapes().mine.value, reply.value) : assert.fail(reply.reason);
}

test('a player moves with more goods than one event or their bag holds, across a restart between its pieces', () => {
  const { game, second, third } = threeShards(fileWith());
  for (const axes of [30, 30]) {
    fill(game, ANN, axes);
    settle(game);
  }
  const before = heldIn(game, second, ANN);
  assert.deepEqual([before.items.length, before.stacks.length, before.bag], [61, 150, { used: 60, size: 40 }]);
  assert.partialDeepStrictEqual(
    before.items.filter(({ slot }) => slot !== null),
    [{ id: 62, props: { name: 'axe 29' } }],
  );
  game.log(ECONOMY).serve('shards.move', { from: ANN, upTo: ANN, to: third });
  game.links.send(ECONOMY, second);
  const pieces = game.links.pending(second, ECONOMY) ?? assert.fail();
  assert.ok(pieces.events.length > 2);
  game.links.deliver({ ...pieces, events: pieces.events.slice(0, 2) });
  game.restart();
  settle(game);
  assert.deepEqual(heldIn(game, third, ANN), before);
});

test('a shard keeps a long event that it has to skip, and takes the later ones', () => {
  const { game, second, third } = threeShards(PLAIN);
  game.publish(fileWith());
  const long = encodeEvent({ name: 'shards.unknown', args: octets(3_000) }, new Uint8Array(3_000));
  const events = [long.slice(0, PIECE_BYTES_MAX), long.slice(PIECE_BYTES_MAX)].map((bytes, place) => ({
    number: place + 1,
    body: encodeEvent(piece, { bytes, isMore: place === 0 }),
  }));
  assert.deepEqual(game.links.deliver({ origin: third, to: second, events }), { upTo: 2 });
  const { machine } = game.log(second);
  machine.restore(machine.snapshot());
  assert.ok(Buffer.from(machine.snapshot()).includes(Buffer.from(long)));
});

test('goods that travel arrive after a publish has brought the catalogue', () => {
  const { game, second, third } = threeShards(PLAIN);
  const home = game.log(second);
  const stake = { gold: 5, items: [1] };
  const args = home.argsOf('trade.offer', { to: BOB, give: stake, want: { gold: 1, items: [] } });
  const journey = { log: 0, partner: BOB, likely: third, isFirst: false, isAtMost: false, ...stake };
  home.apply(home.command(ANN, CARRY, encodeWith(carry.args, { ...journey, call: 'trade.offer', args })));
  game.links.send(second, third);
  game.links.send(third, second);
  const gift = { to: BOB, gold: 9, items: [] };
  const giving = { ...journey, ...gift, call: 'trade.give', args: home.argsOf('trade.give', gift) };
  home.apply(home.command(ANN, CARRY, encodeWith(carry.args, giving)));
  assert.deepEqual(game.publish(fileWith()), []);
  settle(game);
  game.restart();
  const [ann, bob] = [heldIn(game, second, ANN), heldIn(game, third, BOB)];
  assert.deepEqual([ann.gold + bob.gold, ann.goldLocked], [195, 5]);
  assert.deepEqual(ann.items, [{ id: 1, kind: 'axe', locked: true, props: { name: '' }, slot: null }]);
});

test("stacks wait with their sender while their player's shard doesn't have the catalogue", () => {
  const { game, second } = threeShards(PLAIN);
  const unchanged = game.log(second).machine.snapshot();
  assert.deepEqual(game.publish(fileWith()), []);
  // The publish has yet to reach this shard.
  game.log(second).machine.restore(unchanged);
  fill(game, ANN, 0);
  const { origin, events } = game.links.pending(ECONOMY, second) ?? assert.fail();
  const delivery = serviceCommand('events.deliver', encodeWith(deliverEvents.args, { origin, events }));
  assert.equal(game.log(second).machine.mustWait?.(delivery, 'command'), true);
  assert.deepEqual(game.repeat(), []);
  settle(game);
  assert.equal(heldIn(game, second, ANN).stacks.length, COINS.length);
});

test('all shards take a catalogue, and a player keeps an item that they got after the trial', () => {
  const { game, second } = threeShards(fileWith());
  for (const file of [fileWith({ stack: 5 }), fileWith()]) {
    assert.deepEqual(game.publish(file), []);
    game.restart();
    assert.partialDeepStrictEqual(heldIn(game, second, ANN).items, [{ id: 1, kind: 'axe' }]);
  }
});

test('the hub takes a catalogue like an added shard that has no players yet', () => {
  const game = new StoredWorld(
    fileWith(),
    withOlderShards(withAllFeatures(seedTopology({ world: 'stored' }), fileWith()), 2),
  );
  const hub = game.log(ECONOMY);
  hub.apply(hub.command(ANN, 'holdings.open', null));
  hub.apply(serviceCommand(RULES_JOIN, encodeWith(joinRules.args, HUB_MARK)));
  assert.deepEqual(game.publish(fileWith({ stack: 5 })), []);
});

test('a call with `spends` may read the equipment of a player whose holdings are not open', () => {
  const guard = feature('linearizable', {
    goods: holdings.with({ kinds: [{ kind: 'axe', slot: 'hand' }] }),
  }).commandsBy('operator', {
    search: takes({ player: t.player }, ({ goods }, { player }) => goods.equipped(player), {
      spends: ({ player }) => ({ player }),
    }),
  });
  const file = world({ guard }, { stock: [], newPlayers });
  const { game, second } = threeShards(file);
  const hub = game.log(ECONOMY);
  hub.serve('shards.settle', { player: 3, among: [second] });
  const { args } = file.find(({ name }) => name === 'guard')?.commands['search'] ?? assert.fail();
  assert.equal(decodeReply(hub.apply(serviceCommand('guard.search', encodeWith(args, { player: 3 })))).kind, 'done');
});

test('a command that is on its way while a publish raises its price pays the new price once', () => {
  const shopAt = (gold: number) => {
    const goods = holdings.with({ kinds: [{ kind: 'axe' }] });
    const shop = feature('linearizable', { goods }).commands({
      sharpen: takes({}, ({ goods: held, player }) => void held.spend(player, gold), {
        spends: () => ({ gold, items: [1] }),
      }),
    });
    return world({ shop }, { stock: [], newPlayers });
  };
  const { game, second } = threeShards(shopAt(6));
  const { args } = shopAt(6).find(({ name }) => name === 'shop')?.commands['sharpen'] ?? assert.fail();
  const journey = { log: ECONOMY, partner: 0, likely: 0, isFirst: false, isAtMost: false, gold: 6, items: [1] };
  const carried = encodeWith(carry.args, { ...journey, call: 'shop.sharpen', args: encodeWith(args, {}) });
  game.log(second).apply(game.log(second).command(ANN, CARRY, carried));
  assert.deepEqual(game.publish(shopAt(7)), []);
  settle(game);
  game.restart();
  assert.partialDeepStrictEqual(heldIn(game, second, ANN), {
    gold: 93,
    goldLocked: 0,
    items: [{ id: 1, locked: false }],
  });
});

test('a file that removes the catalogue is refused with the cure', () => {
  const { game } = threeShards(fileWith());
  assert.throws(() => game.publish(PLAIN, ['chest']), {
    message: 'The world in /world has a catalogue, and world.ts does not: keep holdings.with() in one of its features.',
  });
});

test('a world without options gets a catalogue in all its shards', () => {
  const { game, second } = threeShards([]);
  assert.deepEqual(game.publish(fileWith(), STOCK), []);
  fill(game, ANN, 1);
  settle(game);
  assert.partialDeepStrictEqual(heldIn(game, second, ANN), { items: [{ slot: 'weapon' }], bag: { size: 40 } });
});
