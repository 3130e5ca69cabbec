import assert from 'node:assert/strict';
import test from 'node:test';
import { done } from '../../../src/base/errors.ts';
import { nodeId, playerId } from '../../../src/base/id.ts';
import { Troubles } from '../../../src/runtime/troubles.ts';
import { CLOSED_MS, LOOK_EVERY_MS, type NodeSizes, PlayerRoom } from '../../../src/services/core/player-room.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { nodeSizes } from '../../../src/services/monitoring/node-sizes.ts';
import { shardsOf, withShards } from '../../../src/services/topology/shards.ts';
import { accounts } from '../../../src/system/accounts.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { Ledger } from '../../../src/world/ledger/ledger.ts';
import { callOf } from '../../../src/world/core/named-calls.ts';
import { valueReply } from '../../../src/world/core/replies.ts';
import { SeedWorld } from '../../support/seed-world.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { world as worldOf } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { nearbyShards } from '../../../src/services/topology/homes.ts';

const MIB = 2 ** 20;
const SMALL: NodeSizes = {
  heap: { liveBytes: 50 * MIB, limitBytes: 1_000 * MIB },
  states: [],
  players: undefined,
  holders: [],
};

/** A global node and a gateway that hears it. */
function world() {
  const clock = new VirtualClock();
  const troubles = new Troubles(clock);
  const gateway = new PlayerRoom({ clock, troubles: new Troubles(clock) });
  const toGateways = (frame: Uint8Array) => decodePeerMessage(frame).kind === 'full' && gateway.heardFull();
  let sizes = SMALL;
  new PlayerRoom({ clock, troubles, toGateways }).start(() => sizes);
  return (changed: Partial<NodeSizes>, forMs = LOOK_EVERY_MS) => {
    sizes = { ...SMALL, ...changed };
    clock.advance(forMs);
    return { said: troubles.list()[0]?.text ?? '', isClosed: gateway.isClosed };
  };
}

const LIMITS: Record<string, (percent: number) => Partial<NodeSizes>> = {
  heap: (percent) => ({ heap: { liveBytes: percent * 10 * MIB, limitBytes: 1_000 * MIB } }),
  'state of auth': (percent) => ({ states: [{ name: 'auth', bytes: percent * 40.96 * MIB }] }),
};

for (const [what, at] of Object.entries(LIMITS)) {
  test(`a growing ${what} is reported early, closes the world at 70 %, and opens it when there is room again`, () => {
    const look = world();
    assert.deepEqual(look(at(40)), { said: '', isClosed: false });
    const warned = look(at(50));
    assert.match(warned.said, new RegExp(`The ${what} takes \\d+ of \\d+ MiB. New players still get in`));
    assert.equal(warned.isClosed, false);
    const full = look(at(71), 3 * CLOSED_MS);
    assert.match(full.said, /New players are refused/);
    assert.equal(full.isClosed, true);
    assert.deepEqual(look(at(30), CLOSED_MS), { said: '', isClosed: false });
  });
}

test('a world takes players up to its last account, and warns long before', () => {
  const look = world();
  const nearly = look({ players: { count: 3_999_999, max: 4_000_000 } });
  assert.match(nearly.said, /3999999 of 4000000 players/);
  assert.equal(nearly.isClosed, false);
  assert.equal(look({ players: { count: 4_000_000, max: 4_000_000 } }).isClosed, true);
});

test('a world takes ten million accounts, and closes sooner if a shard without homes is full', () => {
  const topology = withShards(withAllFeatures(seedTopology({ world: 'seed' }), []), 2);
  const ledgers = new Map(shardsOf(topology).map(({ number }) => [number, new Ledger(2)]));
  const sizesWith = (players: number): NodeSizes => {
    const read = () => valueReply(callOf(accounts as Feature, 'count').shape.value, done({ players }), 1);
    const role = { groupStatuses: () => [], read, featuresOf: (log: number) => [{ state: ledgers.get(log) }] };
    return nodeSizes({ topology, ports: { machine: {} } } as never, role as never);
  };
  for (const ledger of ledgers.values()) ledger.open(playerId(1));
  assert.deepEqual(
    [9_999_999, 10_000_000].map((players) => world()(sizesWith(players)).isClosed),
    [false, true],
  );
  [...ledgers.values()].at(-1)?.open(playerId(2));
  assert.match(world()(sizesWith(3)).said, /economy-2 has the goods of 2 of 2 players. New players are refused/);
});

test('while one global node is nearly full, newcomers are refused and players with an account get in', async () => {
  const seed = new SeedWorld(withAllFeatures(seedTopology({ world: 'seed' }), []));
  await seed.ready();
  await seed.player('ada');
  const enter = async (call: string, args: unknown): Promise<unknown> => {
    const outcome = await seed.link().call(call, args, 'a nonce that is long enough');
    return outcome['reason'] ?? outcome['kind'];
  };
  const guest = { device: 'a'.repeat(32), key: 'b'.repeat(64), name: 'phone', isKept: true };
  const bob = { name: 'bob', password: 'long enough' };
  const early = { ...guest, device: 'c'.repeat(32) };
  assert.equal(await enter('account.enterAsGuest', early), 'done');
  seed.heapPercents.set(nodeId(2), 75);
  await seed.clock.live(2 * LOOK_EVERY_MS);
  assert.equal(await enter('account.enterAsGuest', early), 'done', 'a repeat finds its guest');
  assert.match(seed.node(nodeId(2)).status().troubles[0]?.text ?? '', /New players are refused/);
  assert.deepEqual(
    [await enter('account.register', bob), await enter('account.enterAsGuest', guest)],
    ['world-full', 'world-full'],
  );
  await seed.logIn('ada');
  seed.heapPercents.clear();
  await seed.clock.live(CLOSED_MS + LOOK_EVERY_MS);
  assert.deepEqual(
    [await enter('account.register', bob), await enter('account.enterAsGuest', guest)],
    ['done', 'done'],
  );
});

test("a shard's state or heap closes the world only if each new player adds to it", () => {
  const homes = ['economy', 'economy-2'].map((name, number) => ({ name, number }));
  const closes = (names: readonly string[], bytes: number, more = {}) =>
    world()({ homes, states: names.map((name) => ({ name, bytes })), ...more }).isClosed;
  const heap = LIMITS['heap']?.(80);
  assert.deepEqual([closes(['economy-2'], 3_000 * MIB), closes(['economy'], 3_000 * MIB)], [false, true]);
  assert.deepEqual([closes(['economy-2'], 0, heap), closes(['economy-2', 'auth'], 0, heap)], [false, true]);
});

test('a spared hub gets new players once all other shards are full', () => {
  const topology = withShards(withAllFeatures(seedTopology({ world: 'seed' }), []), 8);
  const hub = shardsOf(topology)[0]?.number ?? 0;
  assert.ok(!nearbyShards(topology, undefined).includes(hub));
  assert.deepEqual(
    nearbyShards(topology, undefined, (log) => log !== hub),
    [hub],
  );
});

test('newcomers get homes in the shards that have room, also beside a full hub, until all are full', async ({
  mock,
}) => {
  const getters = Object.getOwnPropertyDescriptors(Ledger.prototype);
  // The hub has room for one player, and each other shard for three.
  mock.getter(Ledger.prototype, 'occupancy', function (this: Ledger) {
    const isHub = this.guard?.shard === 0;
    return { ...(getters.occupancy.get?.call(this) as Ledger['occupancy']), max: isHub ? 1 : 3 };
  });
  mock.getter(Ledger.prototype, 'full', function (this: Ledger) {
    return getters.full.get?.call(this) === true || this.occupancy.count >= this.occupancy.max;
  });
  const game = await simulate(worldOf({}, { stock: [], newPlayers: { gold: 5 } }), { shards: 3 });
  for (const name of ['ann', 'bob', 'cid', 'dan', 'eve', 'fay', 'gus']) {
    assert.equal((await (await game.player(name)).holdings.mine().orThrow()).gold, 5);
    await game.pass('3 s');
  }
  await assert.rejects(game.player('hal'), /world-full|no room/);
});

test("an operator hears long before a shard's numbers run out", () => {
  const at = (count: number) => world()({ entries: [{ name: 'economy-40', count, max: 100 }] });
  assert.equal(at(44).said, '');
  assert.match(at(45).said, /economy-40 has written 45 of 100 entries.*refuses its players' commands/);
  assert.equal(at(100).isClosed, false);
});
