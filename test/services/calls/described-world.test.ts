// What gateways describe of a world to programs that make clients in other languages.
import assert from 'node:assert/strict';
import test from 'node:test';
import { describedWorld } from '../../../src/services/calls/described-world.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { feature, layer, pose, push, reject, t, table, takes, tilemaps, world } from '../../../src/index.ts';
import { stockFeatures, worldFeatures } from '../../../src/presets/registry.ts';
import type { Feature } from '../../../src/world/core/feature.ts';

const shop = feature('linearizable', {
  sales: table({ player: t.player.key, count: t.counter }),
  sold: push({ to: t.player, isText: t.flag }),
})
  .commands({
    buy: takes({ count: t.int(1, 9), at: t.parcel }, ({ sales, player }, { count }) =>
      count > 5 ? reject('too-many') : sales.add(player, { count }),
    ),
  })
  .commandsBy('operator', { close: () => null });

function described(features: readonly Feature[]) {
  const topology = seedTopology({ world: 'test' });
  const [first, ...rest] = topology.groups;
  assert.ok(first !== undefined);
  const groups = [{ ...first, features: [...first.features, 'shop'] }, ...rest];
  const text = describedWorld({ topology: { groups, regions: topology.regions }, features });
  return text === undefined ? undefined : JSON.parse(text);
}

test('calls of players are described with what they take, return and may be refused for', () => {
  const { format, version, features } = described([...stockFeatures, ...world({ shop })]);
  assert.deepEqual([format, typeof version], [1, 'string']);
  const { args, refusals, kind } = features.trade.calls.accept;
  assert.deepEqual(
    [kind, args],
    ['command', { kind: 'object', fields: { offer: { kind: 'integer', min: 1, max: Number.MAX_SAFE_INTEGER } } }],
  );
  assert.ok(refusals.includes('no-such-offer'));
  assert.deepEqual(Object.keys(features.account.calls), [
    'register',
    'logIn',
    'resume',
    'enterAsGuest',
    'logInByDevice',
    'logInBy',
    'logInByCode',
    'link',
    'unlink',
    'changePassword',
    'proofs',
    'endDevice',
    'logOut',
  ]);
  assert.deepEqual(Object.keys(features.position.calls), ['enter', 'leave', 'of', 'scene']);
  assert.equal(features.accounts, undefined, 'services alone call it');

  const place = {
    lat: { kind: 'integer', min: -900_000_000, max: 900_000_000 },
    lon: { kind: 'integer', min: -1_800_000_000, max: 1_800_000_000 },
  };
  const counts = { min: -(2 ** 52) + 1, max: 2 ** 52 - 1 };
  const player = { kind: 'integer', min: 1, max: Number.MAX_SAFE_INTEGER };
  assert.deepEqual(features.shop, {
    guarantee: 'linearizable',
    tables: {
      sales: {
        columns: { player, count: { kind: 'integer', ...counts } },
        key: ['player'],
        indexes: [],
        unique: [],
        readBy: 'operator',
      },
    },
    calls: {
      buy: {
        kind: 'command',
        args: {
          kind: 'object',
          fields: { count: { kind: 'integer', min: 1, max: 9 }, at: { kind: 'object', fields: place } },
        },
        value: { kind: 'any' },
      },
    },
    pushes: { sold: { kind: 'object', fields: { to: player, isText: { kind: 'flag' } } } },
  });
});

/** Of a world that has a place for every feature. */
function featuresOfWorld(own: readonly Feature[]) {
  const topology = withAllFeatures(seedTopology({ world: 'test' }), own);
  return JSON.parse(describedWorld({ topology, features: worldFeatures(own) }) ?? '').features;
}

test('pushes are described also if they are written by hand, sent for staff, or of a feature without calls', () => {
  const features = featuresOfWorld([]);
  const pushes = ['trade', 'holdings', 'names', 'rewards', 'spoils'].map((name) =>
    Object.keys(features[name].pushes).join(),
  );
  assert.deepEqual(pushes, ['received,offered,settled', 'given,taken', 'changed', 'paid,refused', 'got,kept']);
  assert.deepEqual([features.sanctions, features['holdings-staff']], [undefined, undefined]);
});

test("a stock push with a short name is described apart, and a studio's push of the same name isn't", () => {
  const { chat, crafting } = featuresOfWorld([]);
  assert.deepEqual(
    [chat.pushes, crafting.pushes, chat.renamedPushes.said.sentAs, crafting.renamedPushes.changed.sentAs],
    [{}, {}, 'chat', 'crafting'],
  );
  const own = featuresOfWorld(
    world({ chat: feature('regional', { said: push({ text: t.text(9) }) }).commands({ say: () => null }) }),
  ).chat;
  assert.deepEqual([Object.keys(own.pushes), own.renamedPushes], [['said'], undefined]);
});

test('a query says whether players can watch it, and a table which columns they see', () => {
  const garden = feature('regional', {
    herbs: table({ id: t.id, place: t.place.seen, kind: t.text(9).seen, worth: t.int }),
    secrets: table({ id: t.id }),
  }).commandsBy('operator', { weed: () => null });
  const { holdings, trade, mail, garden: shown } = featuresOfWorld(world({ garden }));
  assert.deepEqual(
    [holdings.calls.mine, trade.calls.offers, mail.calls.mine, mail.calls.send].map(({ isWatchable }) => isWatchable),
    [true, false, true, undefined],
  );
  assert.deepEqual(
    [Object.keys(shown.tables), shown.tables.herbs.seen, mail.tables.letters.seen],
    [['herbs'], ['kind'], undefined],
  );
});

test('another description has another version', () => {
  const versions = [described(stockFeatures), described([...stockFeatures, ...world({ shop })])].map(
    ({ version }) => version,
  );
  assert.notEqual(versions[0], versions[1]);
  assert.equal(described(stockFeatures).version, versions[0]);
});

test('a description that would be too long leaves the tables out', () => {
  const columns = { id: t.id, kind: t.word('long '.repeat(1_000_000)) };
  const shops = feature('linearizable', { wide: table(columns) }).queries({ all: () => 1 });
  const { tables, calls } = described([...stockFeatures, ...world({ shop: shops })]).features.shop;
  assert.deepEqual([tables, calls.all.kind], [undefined, 'query']);
});

test('a world whose calls alone would be too long to describe has no description', () => {
  const words = Array.from(
    { length: 60_000 },
    (_, place) => `a-reason-that-is-long-enough-to-fill-a-description-${place}`,
  );
  const [trade] = stockFeatures.filter(({ name }) => name === 'trade');
  assert.ok(trade !== undefined);
  const commands = Object.fromEntries(
    Object.entries(trade.commands).map(([name, call]) => [name, { ...call, refusals: words }]),
  );
  assert.equal(described([{ ...trade, commands }]), undefined);
});

test('a layer is described with only its seen columns, also in a feature without calls', () => {
  const maps = tilemaps(
    { isle: { width: 64, height: 64, objects: [{ type: 'spawn', x: 1.5, y: 1.5 }] } },
    { start: 'isle' },
  );
  const columns = { kind: t.word('grass', 'wall').seen, depth: t.int(-5, 10).seen, ore: t.flag };
  const land = layer(columns, { generate: () => ({ kind: 'grass', depth: 0, ore: false }) });
  const secret = layer({ ore: t.flag }, { generate: () => ({ ore: false }) });
  const isle = feature('regional', { maps, land, secret });
  const features = featuresOfWorld(world({ isle }, { stock: [] }));
  const seen = { kind: { kind: 'word', words: ['grass', 'wall'] }, depth: { kind: 'integer', min: -5, max: 10 } };
  assert.deepEqual(features.isle.layers, { land: { columns: seen } });
});

test('a pose is described, also in a feature without calls', () => {
  const archers = feature('regional', { stance: pose({ aim: t.int(0, 359), animation: t.word('idle', 'draw') }) });
  const features = featuresOfWorld(world({ archers }, { stock: [] }));
  const fields = { aim: { kind: 'integer', min: 0, max: 359 }, animation: { kind: 'word', words: ['idle', 'draw'] } };
  assert.deepEqual(features.archers.pose, { kind: 'object', fields });
});

test("players can watch all stock queries but those that the client's types leave out", () => {
  const { features } = described([...stockFeatures, ...world({ shop })]);
  const calls = Object.entries<{ calls: Record<string, { kind: string; isWatchable?: boolean }> }>(features);
  const unwatchable = calls.filter(([, each]) =>
    Object.values(each.calls).some(({ kind, isWatchable }) => kind === 'query' && isWatchable !== true),
  );
  // `IsStockLive` in `src/client/world-calls.ts` has these names, and `shards`, which this world lacks.
  assert.deepEqual(unwatchable.map(([name]) => name).sort(), ['chat', 'trade']);
});
