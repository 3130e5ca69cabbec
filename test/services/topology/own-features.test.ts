import assert from 'node:assert/strict';
import test from 'node:test';
import { type Decision, done, InvalidInputError } from '../../../src/base/errors.ts';
import { EWFlag, gmapOf } from '../../../src/protocols/crdt/index.ts';
import { refuseUnsound } from '../../../src/presets/sound-features.ts';
import { withOwnFeatures } from '../../../src/services/topology/own-features.ts';
import { validateTopology } from '../../../src/services/topology/topology-rules.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { stockFeatures, worldFeatures } from '../../../src/presets/registry.ts';
import { isOwnFeature } from '../../../src/world/core/stock-mark.ts';
import { nothing } from '../../../src/wire/schema.ts';
import { convergentFeature, update } from '../../../src/world/convergent/feature.ts';
import { type Command, type Feature, type Query, taker } from '../../../src/world/core/feature.ts';
import { friends } from '../../../src/stock/friends.ts';
import { holdings } from '../../../src/system/holdings.ts';
import { sagaFeature } from '../../../src/world/sagas/feature.ts';
import { saga, type StepCall } from '../../../src/world/sagas/saga.ts';

const SEED = seedTopology({ world: 'mine' });
const [give] = Object.values(holdings.commands) as [Command];
const [balance] = Object.values(holdings.queries) as [Query];

function named(name: string, rest: Partial<Feature> = {}): Feature {
  const promise = 'linearizable';
  const none = { commands: {}, queries: {}, needs: [], version: 1 };
  const { create, advance, save, load } = holdings as Feature;
  return { name, promise, ...none, create, advance, save, load, ...rest };
}

const auction = named('auction', { needs: ['holdings'] });
const garden = named('garden', { promise: 'regional' });

function featuresIn({ groups, regions }: Topology, log: string): readonly string[] {
  return [...groups, ...regions].find(({ name }) => name === log)?.features ?? [];
}

test('what is linearizable lives in the economy, what is regional in every region', () => {
  const topology = withOwnFeatures(SEED, [garden, auction]);
  assert.deepEqual(featuresIn(topology, 'economy'), ['holdings', 'trade', 'auction']);
  for (const { features } of topology.regions) assert.deepEqual(features, ['chat', 'crafting', 'garden']);
  assert.deepEqual(topology.groups.filter(({ features }) => features.includes('auction')).length, 1);
  assert.deepEqual(validateTopology(topology, [...stockFeatures, garden, auction]), []);
});

test('features stay where a topology has them already', () => {
  const inGuild: Topology = {
    ...SEED,
    groups: SEED.groups.map((group) => {
      return group.name === 'guild' ? { ...group, features: [...group.features, 'mail'] } : group;
    }),
  };
  const topology = withOwnFeatures(inGuild, [named('mail'), auction, garden]);
  assert.deepEqual(featuresIn(topology, 'guild'), ['names', 'mail']);
  assert.deepEqual(featuresIn(topology, 'economy'), ['holdings', 'trade', 'auction']);
  assert.deepEqual(withOwnFeatures(topology, [named('mail'), auction, garden]), topology);
});

test('features may be listed in any order: each comes after those that it needs', () => {
  const bids = named('bids', { needs: ['auction'] });
  const topology = withOwnFeatures(SEED, [bids, garden, auction]);
  assert.deepEqual(featuresIn(topology, 'economy'), ['holdings', 'trade', 'auction', 'bids']);
  assert.deepEqual(validateTopology(topology, [...stockFeatures, bids, garden, auction]), []);
});

test('a feature lives with those that it needs, wherever that is', () => {
  const bans = named('bans', { needs: ['accounts'] });
  assert.deepEqual(featuresIn(withOwnFeatures(SEED, [bans]), 'auth'), ['accounts', 'bans']);
  const torn = named('torn', { needs: ['accounts', 'names'] });
  assert.deepEqual(validateTopology(withOwnFeatures(SEED, [torn]), [...stockFeatures, torn]), [
    'Feature "torn" needs "names", which is in group guild: list both in one group, or let them meet by events.',
  ]);
});

test("what features of one log can't share is told before it begins", () => {
  const bell = { name: 'tower.bell', args: nothing };
  const tower = named('tower', { promise: 'regional', events: [taker(bell, () => {})] });
  const church = { ...tower, name: 'church', needs: ['tower'] };
  const [first] = SEED.regions;
  assert.ok(first !== undefined);
  const regions = [{ ...first, westLon: 0, eastLon: 0, features: ['chat', 'crafting', 'church', 'tower'] }];
  assert.deepEqual(validateTopology({ ...SEED, regions }, [...stockFeatures, tower, church]), [
    'Feature "church" needs "tower": list that before it in region na-west.',
    'Features "church" and "tower" both take the event "tower.bell" in region na-west: leave it to one.',
  ]);
});

/** What a module may export instead of a feature. */
function changed(fields: Readonly<Record<string, unknown>>): unknown {
  return { ...named('odd'), ...fields };
}

test('what works with a stock feature makes way together with it', () => {
  const left = worldFeatures([named('guilds'), named('rewards')]).filter((feature) => !isOwnFeature(feature));
  const names = left.map(({ name }) => name);
  assert.deepEqual(
    ['registrar', 'roster', 'quests'].filter((name) => names.includes(name)),
    [],
  );
  assert.ok(names.includes('friends'));
});

const event = { name: 'x'.repeat(65), args: nothing };
const unsound: readonly (readonly [features: readonly unknown[], sentence: RegExp])[] = [
  [[], /^the list of features is empty$/],
  [[7], /^number 1 lacks all that a feature has$/],
  [
    [auction, { name: 'a', needs: [1] }],
    /^number 2 lacks a promise, a version, .*, a list of needs.*, a function load$/,
  ],
  [[changed({ version: 1.5 })], /lacks a version, an integer from 0/],
  [[changed({ version: -1 })], /lacks a version, an integer from 0/],
  [[changed({ commands: { open: () => null } })], /lacks a whole description of "open" in commands/],
  [[changed({ commands: { open: { ...give, by: 'players' } } })], /a whole description of "open" in commands/],
  [[changed({ commands: { open: { ...give, ack: 'most' } } })], /a whole description of "open" in commands/],
  [[changed({ queries: { all: { by: 'player' } } })], /lacks a whole description of "all" in queries/],
  [[changed({ events: [{ name: 'odd.thing' }] })], /lacks a list of events, each made by taker\(\)/],
  [[named('')], /"" is no name of a feature/],
  [[named('a'.repeat(33))], /needs 1 to 32 characters/],
  [[named('名'.repeat(22))], /64 bytes at most/],
  [[named('trade')], /"trade" is a feature of the stock world/],
  [[named('position')], /"position" means something else in a world/],
  [[named('events')], /"events" means something else in a world/],
  [[auction, garden, auction], /^two features are named "auction"$/],
  [[named('mist', { promise: 'ephemeral' })], /"mist" promises ephemeral/],
  [[{ ...friends, name: 'errands' }], /"errands" means something else among them/],
  [[changed({ promise: 'eventual' })], /"odd" promises eventual/],
  [[named('a', { commands: { ['b'.repeat(63)]: give } })], /longer than the 64 characters of a call/],
  [[named('a', { commands: { b: { ...give, refusals: ['c'.repeat(65)] } } })], /the 64 characters of a refusal/],
  [[named('a', { events: [taker(event, () => {})] })], /longer than the 64 characters of an event/],
  [[named('a', { commands: { b: give }, queries: { b: balance } })], /"a\.b" is a command and a query/],
  [[named('a', { needs: ['letters'] })], /^"a" needs "letters", which there is not: add it to the list/],
  [
    [named('shop', { promise: 'regional', needs: ['holdings'] })],
    /^"shop" is regional and needs "holdings", which is linearizable and in another log: make "shop" linearizable/,
  ],
  [[named('a', { needs: ['b'] }), named('b', { needs: ['a'] })], /^"a", "b" can't begin, since each waits/],
  [[named('a', { needs: ['a'] })], /^"a" can't begin/],
  [
    [named('a', { create: () => assert.fail('no map') })],
    /^"a" can't make, save and load the state of a new world: .*no map/,
  ],
  [[counting({ create: () => ({ count: ++created }) })], /^"count" creates another state each time/],
  [
    [
      counting({
        *load() {
          return { count: 0 };
        },
      }),
    ],
    /^"count" loads 1 bytes fewer than it saves$/,
  ],
  [
    [
      counting({
        *load(reader) {
          return { count: reader.varint() + 1 };
        },
      }),
    ],
    /^"count" loads another state/,
  ],
  [
    [
      counting({
        *slices() {
          return [];
        },
      }),
    ],
    /^"count" saves other bytes by slices than by save$/,
  ],
];

let created = 0;

function counting(rest: Partial<Feature<{ count: number }>>): unknown {
  const save: Feature<{ count: number }>['save'] = ({ count }, writer) => void writer.varint(count);
  return { ...named('count'), create: () => ({ count: 5 }), advance() {}, save, ...rest };
}

for (const [features, sentence] of unsound) {
  test(`features that no world could have are refused: ${sentence.source}`, () => {
    assert.throws(
      () => refuseUnsound(features),
      (error) => {
        assert.ok(error instanceof InvalidInputError);
        assert.match(error.message, sentence);
        return true;
      },
    );
  });
}

test('all that is wrong with a list of features is said at once', () => {
  const shop = named('shop', { promise: 'regional', needs: ['holdings', 'letters', 'odd'] });
  assert.throws(
    () => refuseUnsound([named('trade'), shop, changed({ version: '1' })]),
    (error) => {
      assert.ok(error instanceof InvalidInputError);
      const [lacking, ...further] = error.message.split('; ');
      assert.match(lacking ?? '', /^number 3 lacks a version/);
      assert.match(further[0] ?? '', /^"trade" is a feature of the stock world/);
      assert.match(further[1] ?? '', /^"shop" is regional and needs "holdings"/);
      assert.match(further[2] ?? '', /^"shop" needs "letters", which there is not/);
      assert.equal(further.length, 3);
      return true;
    },
  );
});

test('a feature that answers with a promise is refused, whatever part of it is async', () => {
  const dig = { ...give, apply: async () => ({ kind: 'done', value: null }) } as unknown as Command;
  const feature = named('garden', { commands: { dig }, after: (async () => {}) as () => void });
  assert.throws(
    () => refuseUnsound([feature]),
    (error) => {
      assert.match(
        String(error),
        /"garden" has an async command "dig": a feature must decide at once, so use a saga for work that takes time/,
      );
      assert.match(String(error), /"garden" has an async after/);
      return error instanceof InvalidInputError;
    },
  );
  const shape = { args: nothing, value: nothing, refusals: [] };
  const cheer = update('player', shape, (async () => done(null)) as unknown as () => Decision<null, never>);
  const fair = convergentFeature({
    name: 'fair',
    promise: 'convergent',
    version: 1,
    type: gmapOf(EWFlag),
    commands: { cheer },
    queries: {},
  });
  assert.throws(() => refuseUnsound([fair]), /"fair" has an async command "cheer"/);
});

test('a saga is refused whose step, or undo, nobody can do', () => {
  const service: Command = { ...give, by: 'service' };
  const swords = named('swords', { commands: { give: service, steal: give } });
  const fields = named('fields', { promise: 'regional', commands: { sow: service } });
  const shop = (call: Partial<StepCall<null, null>>, undo?: Partial<StepCall<null, null>>): Feature => {
    const begun = saga('buy', 1, nothing).step(
      'one',
      { name: 'swords.give', args: nothing, value: nothing },
      () => null,
    );
    const asked = { name: 'swords.give', args: nothing, value: nothing, ...call };
    const back = undo && { undo: { name: 'swords.give', ...undo } };
    const sagas = [begun.step('two', asked, () => null, back)];
    return sagaFeature({ name: 'shop', version: 1, sagas, outside: { charge: () => done(null) } }) as Feature;
  };
  const faultOf = (feature: Feature): string => {
    try {
      refuseUnsound([swords, fields, feature]);
      return '';
    } catch (error) {
      return error instanceof InvalidInputError ? error.message : assert.fail(String(error));
    }
  };
  assert.equal(faultOf(shop({}, { name: 'charge', isOutside: true })), '');
  assert.match(
    faultOf(shop({ name: 'swords.giv' })),
    /"shop.buy": its step "two" names "swords.giv", and no feature has that command/,
  );
  assert.match(
    faultOf(shop({ name: 'charge' })),
    /names "charge", and no feature has that command: .* or say isOutside/,
  );
  assert.match(faultOf(shop({ name: 'swords.steal' })), /which services may not ask/);
  assert.match(faultOf(shop({ name: 'fields.sow' })), /which is regional/);
  assert.match(faultOf(shop({ name: 'refund', isOutside: true })), /names "refund", which is not among its functions/);
  assert.match(faultOf(shop({}, { name: 'swords.take' })), /its undo of "two" names "swords.take"/);
});

test('steps of older versions of a saga hold up no start', () => {
  const once = { name: 'gone.give', args: nothing, value: nothing };
  const sagas = [saga('buy', 1, nothing).step('one', once, () => null), saga('buy', 2, nothing)];
  refuseUnsound([sagaFeature({ name: 'shop', version: 1, sagas })]);
});
