// Publishes while a realm is cut off. Each node keeps only the code that its own supervisor would have fetched.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { NodeId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import { event, feature, holdings, t, table, takes, tilemaps, world } from '../../../src/index.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { withFirstRealms } from '../../../src/services/changes/first-realms.ts';
import { isOfRules, isRefusedRules } from '../../../src/services/core/open-rules.ts';
import { LiveFeatures } from '../../../src/services/topology/live-features.ts';
import type { KnownPublish } from '../../../src/services/topology/log-rules.ts';
import { missedAfter } from '../../../src/services/topology/missed-publishes.ts';
import { logsLeftBehind } from '../../../src/services/topology/needed-nodes.ts';
import { findRealm, nodesOfRealm } from '../../../src/services/topology/realms.ts';
import { rulesAskedBy } from '../../../src/world/built-in/joined-features.ts';
import { RULES_STEP, stepRules } from '../../../src/world/core/feature-versions.ts';
import { OF_A_SERVICE } from '../../../src/wire/calls/command.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { liveUntil } from '../../support/growing-world.ts';
import { SeedWorld } from '../../support/seed-world.ts';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

/** Each version keeps a player's count under the column `name`, in the realm's region and in its shard. */
function codeOf(version: string, name: string, column: object): readonly Feature[] {
  const counts = () => table({ player: t.player.key, ...({ [name]: column } as {}) });
  const add = (
    rows: { get(key: number): object | undefined; put(row: never): unknown },
    player: number,
    by: number,
  ) => {
    const count = Number((rows.get(player) as Record<string, number> | undefined)?.[name] ?? 0) + by;
    rows.put({ player, [name]: count } as never);
    return `${version} ${count}`;
  };
  const maps = tilemaps({ town }, { start: 'town', realms: true });
  const field = feature('regional', { maps, counts: counts(), dug: event({ player: t.player }) }).commands({
    dig(call) {
      call.send('dug', { player: call.player });
      return add(call.counts, call.player, 1);
    },
  });
  const farm = feature('linearizable', { holdings, counts: counts().ownedBy('player') }).commands({
    sow: takes({ by: t.int }, (call, { by }) => add(call.counts, call.player, by)),
    reap: (call) => void call.holdings.earn(call.player, 100),
    share: takes({ to: t.player }, (call, { to }) => [add(call.counts, call.player, -1), add(call.counts, to, 1)]),
  });
  const weather = feature('linearizable', { rained: event({ [name]: column } as {}) }).commands({
    rain: ({ send }) => void send('rained', { [name]: 3 } as never, { realm: 'asia' } as never),
  });
  const ponds = feature('regional', { drops: table({ id: t.id, size: t.int }) })
    .on(
      weather,
      'rained',
      ({ drops }, sent) => void drops.insert({ size: (sent as Record<string, number>)[name] ?? -1 }),
    )
    .queries({
      sizes: ({ drops }) =>
        drops
          .all()
          .map(({ size }) => size)
          .join(),
    });
  const board = feature('linearizable', { holes: table({ id: t.id }) })
    .on(field, 'dug', ({ holes }) => void holes.insert({}))
    .queries({ holes: ({ holes }) => `${version} ${holes.all().length}` });
  return world({ field, farm, board, weather, ponds }, { topology: 'small', stock: [], trade: 'gifts' });
}

const CODE = new Map([
  ['a', codeOf('a', 'seeds', t.int.default(0))],
  ['b', codeOf('b', 'grains', t.int.default(0).was('seeds'))],
  // A log that went from `a` straight to this file would lose sight of its counts.
  ['c', codeOf('c', 'grains', t.int.default(0))],
  ['narrow', codeOf('narrow', 'seeds', t.int(0, 5).default(0))],
]);
const featuresOf = (digest: string): readonly Feature[] => worldFeatures(CODE.get(digest) ?? []);

async function twoRealms() {
  const first = CODE.get('a') ?? [];
  const plain = withAllFeatures(firstTopology({ world: 'realms' }, first), first);
  const topology = withFirstRealms(plain, ['eu', 'asia'], featuresOf('a'));
  const nodesOf = (name: string) => nodesOfRealm(topology, findRealm(topology, name)).map(({ id }) => id);
  const [eu, asia] = [nodesOf('eu'), nodesOf('asia')];
  const publishes: KnownPublish[] = [{ number: 0, digest: 'a', isFenced: false }];
  const lives = new Map<NodeId, LiveFeatures>();
  const seed = new (class extends SeedWorld {
    override start(id: NodeId): void {
      const publish = lives.get(id)?.publish ?? publishes[0] ?? assert.fail();
      const live = Object.assign(new LiveFeatures(featuresOf(publish.digest), publish.digest, featuresOf), { publish });
      const kept = (code: string) =>
        publishes.slice(0, live.publish.number + 1).some(({ digest }) => digest === code) ? CODE.get(code) : undefined;
      const former = (of: { code: string; name: string }) => kept(of.code)?.find(({ name }) => name === of.name);
      lives.set(id, live);
      Object.assign(this, { features: live.features, isApart: true });
      this.studio = { digest: live.digest, live, featuresOf: kept, former };
      super.start(id, this.nodes.get(id)?.topology() ?? { ...topology, revision: 1 });
    }
  })(topology, first);
  await seed.clock.live(3_000);
  const troublesOf = (ids: readonly NodeId[]) => ids.flatMap((id) => seed.node(id).status().troubles);
  const give = (ids: readonly NodeId[]): void => {
    const publish = publishes.at(-1) ?? assert.fail();
    for (const id of ids) {
      const live = Object.assign(lives.get(id) ?? assert.fail(), { publish });
      live.want({ features: featuresOf(publish.digest), digest: publish.digest, logs: new Map() });
      seed.node(id).become?.();
    }
  };
  const settled = (ids: readonly NodeId[]): Promise<void> =>
    liveUntil(seed, 'the logs have the rules', () => {
      return ids.every((id) => seed.node(id).isReady()) && !troublesOf(ids).some(isOfRules);
    });
  return {
    ...{ seed, eu, asia, give, settled, troublesOf },
    /** The nodes `without` miss it, and the trial has missed their logs. */
    async publish(digest: string, without: readonly NodeId[] = asia): Promise<void> {
      const { missed = [], digest: replaced } = publishes.at(-1) ?? assert.fail();
      const untried = logsLeftBehind(topology, new Set(without)).map(({ name }) => name);
      const number = publishes.length;
      publishes.push({ number, digest, isFenced: true, missed: missedAfter(missed, untried, { topology, replaced }) });
      const reached = [...eu, ...asia].filter((id) => !without.includes(id));
      give(reached);
      await settled(reached);
    },
    link(how: 'cut' | 'mend'): void {
      for (const one of eu) for (const other of asia) seed.network[how](one, other);
    },
    async restart(ids: readonly NodeId[]): Promise<void> {
      for (const id of ids) void seed.node(id).stop();
      await seed.clock.live(1_500);
      for (const id of ids) seed.start(id);
    },
    player: (name: string, [at]: readonly NodeId[]) => playerAt(seed, name, at ?? assert.fail()),
  };
}

/** Returns a function that makes a call, and returns its value, or else why it has none. */
async function playerAt(seed: SeedWorld, name: string, at: NodeId, entry = 'account.register') {
  const link = seed.link(at);
  const ask = async (call: string, args: object | null, commandId?: string) => {
    const id = link.send({ call, args, commandId });
    await liveUntil(seed, `${call} is answered`, () => link.outcome(id) !== undefined);
    return link.outcome(id) ?? {};
  };
  const nonce = entry === 'account.register' ? name.padEnd(16, '-') : undefined;
  const { value } = await ask(entry, { name, password: 'long enough' }, nonce);
  const { session, player } = value as { session: number; player: number };
  let made = 0;
  const idOf = (call: string) => (QUERIES.includes(call) ? undefined : `${session}.${++made}`);
  const play = async (call: string, args: object | null = null): Promise<unknown> => {
    const outcome = await ask(call, args, idOf(call));
    return outcome['value'] ?? outcome['reason'] ?? outcome['kind'];
  };
  /** Doesn't wait. The returned function gives the kind of the outcome, once there is one. */
  const begin = (call: string, args: object | null = null) => {
    const id = link.send({ call, args, commandId: idOf(call) });
    return () => link.outcome(id)?.['kind'];
  };
  await play('holdings.open');
  await seed.clock.live(1_000);
  return Object.assign(play, { begin, player });
}

const QUERIES = ['board.holes', 'ponds.sizes', 'holdings.mine'];
const ONE = { by: 1 };

test('a cut realm plays on by its rules through two publishes and a restart, and then takes both', async () => {
  const game = await twoRealms();
  const { seed, eu, asia } = game;
  const [ann, bao] = [await game.player('ann', eu), await game.player('bao', asia)];
  assert.deepEqual([await ann('farm.sow', ONE), await bao('farm.sow', ONE)], ['a 1', 'a 1']);
  await seed.clock.live(1_000);
  game.link('cut');
  await game.publish('b');
  assert.deepEqual([await bao('farm.sow', ONE), await bao('field.dig')], ['a 2', 'a 1']);
  await game.publish('c');
  await game.restart([...asia.slice(1), ...eu.slice(1)]);
  game.link('cut');
  await seed.clock.live(5_000);
  assert.deepEqual([await bao('farm.sow', ONE), await bao('field.dig')], ['a 3', 'a 2']);
  assert.deepEqual([await ann('farm.sow', ONE), await ann('board.holes')], ['c 2', 'c 0']);

  game.link('mend');
  for (const id of asia) {
    await seed.clock.live(700);
    game.give([id]);
  }
  await game.settled([...eu, ...asia]);
  await seed.clock.live(5_000);
  assert.deepEqual([await bao('farm.sow', ONE), await bao('field.dig')], ['c 4', 'c 3']);
  await seed.clock.live(1_000);
  assert.equal(await ann('board.holes'), 'c 3', 'the events of the cut have arrived once');
  assert.equal(await ann('session.travel', { realm: 'asia' }), 'done');
  assert.deepEqual(seed.failures, []);
});

test('logs that start from their disks with the newest code take each publish that they have missed', async () => {
  const game = await twoRealms();
  const bao = await game.player('bao', game.asia);
  assert.deepEqual([await bao('farm.sow', ONE), await bao('field.dig')], ['a 1', 'a 1']);
  game.link('cut');
  for (const version of ['narrow', 'a', 'b', 'c']) await game.publish(version);
  const [gateway, ...others] = game.asia;
  for (const id of others) void game.seed.node(id).stop();
  await game.seed.clock.live(1_500);
  game.give(game.asia);
  game.link('mend');
  await game.restart(others);
  await game.settled([gateway ?? assert.fail(), ...others]);
  await game.seed.clock.live(5_000);
  assert.deepEqual([await bao('farm.sow', { by: 9 }), await bao('field.dig')], ['c 10', 'c 2']);
  assert.deepEqual(game.seed.failures, []);
});

test('an event with a renamed column waits until the realm has the rules that know the name', async () => {
  const game = await twoRealms();
  const { seed, eu, asia } = game;
  const [ann, bao] = [await game.player('ann', eu), await game.player('bao', asia)];
  game.link('cut');
  await game.publish('b');
  await ann('weather.rain');
  game.link('mend');
  // The logs wait for the last node, which is up but still lacks the code.
  game.give(asia.slice(0, 2));
  await seed.clock.live(3_000);
  game.give(asia.slice(2));
  await game.settled([...eu, ...asia]);
  await seed.clock.live(5_000);
  assert.equal(await bao('ponds.sizes'), '3');
});

/** Players trade, travel and send events from before a cut until both realms have the new rules. */
async function playThroughHealing(random: Random): Promise<void> {
  const game = await twoRealms();
  const { seed, eu, asia } = game;
  const [ann, bao] = [await game.player('ann', eu), await game.player('bao', asia)];
  const [tim, tao] = [await game.player('tim', eu.slice(1)), await game.player('tao', asia.slice(2))];
  const totals = async (players: readonly (typeof ann)[]) => {
    const sum = { gold: 0, counts: 0 };
    for (const player of players) {
      sum.gold += ((await player('holdings.mine')) as { gold: number }).gold;
      sum.counts += Number(String(await player('farm.sow', { by: 0 })).split(' ')[1]);
    }
    return sum;
  };
  for (const player of [ann, bao, tim, tao]) {
    await player('farm.sow', { by: 100 });
    await player('farm.reap');
  }
  const begun = new Map<string, (() => unknown)[]>();
  const play = async (forMs: number): Promise<void> => {
    for (let atMs = 0; atMs < forMs; atMs += 250) {
      const [one, others] = random.chance(1, 2) ? [ann, [bao, tim, tao]] : [bao, [ann, tim, tao]];
      const to = random.pick(others)?.player;
      const calls = {
        'farm.share': { to },
        'trade.give': { to, gold: 1, items: [] },
        'field.dig': null,
        'weather.rain': null,
      };
      const [call, args] = random.pick(Object.entries(calls)) ?? assert.fail();
      begun.set(call, [...(begun.get(call) ?? []), one.begin(call, args)]);
      await seed.clock.live(random.integer(0, 1) * 250 + random.integer(0, 3));
    }
  };
  await play(2_000);
  game.link('cut');
  await play(random.integer(0, 4_000));
  await game.publish('b');
  await play(2_000);
  game.link('mend');
  const travels = [
    () => tim.begin('session.travel', { realm: 'asia' }),
    () => tao.begin('session.travel', { realm: 'eu' }),
  ];
  const steps: (() => unknown)[] = [...travels, ...asia.map((id) => () => game.give([id]))];
  while (steps.length > 0) {
    await play(random.integer(0, 3_000));
    steps.splice(random.integer(0, steps.length - 1), 1)[0]?.();
  }
  await play(2_000);
  await game.settled([...eu, ...asia]);
  await seed.clock.live(20_000);

  // A travel in those seconds may be done or not.
  const find = async (name: string, homes: readonly (NodeId | undefined)[]) => {
    for (const at of homes) {
      const player = await playerAt(seed, name, at ?? assert.fail(), 'account.logIn').catch(() => undefined);
      if (String(await player?.('farm.sow', { by: 0 })).startsWith('b ')) return player ?? assert.fail();
    }
    return assert.fail(`${name} plays nowhere`);
  };
  const travellers = [await find('tim', [asia[1], eu[1]]), await find('tao', [eu[2], asia[2]])];
  assert.deepEqual(await totals([ann, bao, ...travellers]), { gold: 400, counts: 400 });
  const assertCount = (call: string, found: number): void => {
    const kinds = (begun.get(call) ?? []).map((kind) => kind());
    const [done = 0, unsure = 0] = ['done', 'uncertain'].map(
      (wanted) => kinds.filter((kind) => kind === wanted).length,
    );
    assert.ok(!kinds.includes(undefined) && found >= done && found <= done + unsure, `${found} of ${kinds.join()}`);
  };
  assertCount('field.dig', Number(String(await ann('board.holes')).split(' ')[1]));
  const sizes = String(await bao('ponds.sizes')).split(',');
  assert.deepEqual(new Set(sizes), new Set(['3']));
  assertCount('weather.rain', sizes.length);
  assert.deepEqual(seed.failures, []);
}

test('trades, travels and events lose nothing while a realm returns to new rules', () =>
  playThroughHealing(new Random('4')));

test('a realm whose rows refuse a missed publish keeps them, says why, and takes the corrected file', async () => {
  const game = await twoRealms();
  const bao = await game.player('bao', game.asia);
  await game.seed.clock.live(1_000);
  game.link('cut');
  await game.publish('narrow');
  assert.equal(await bao('farm.sow', { by: 9 }), 'a 9');
  game.link('mend');
  game.give(game.asia);
  await liveUntil(game.seed, 'the shard refuses', () => game.troublesOf(game.asia).some(isRefusedRules));
  assert.equal(await bao('farm.sow', ONE), 'a 10');
  await game.publish('b', []);
  assert.equal(await bao('farm.sow', ONE), 'b 11');
  assert.deepEqual(game.seed.failures, []);
});

test('a realm that gets the code past a cut between the nodes takes it at once', async () => {
  const game = await twoRealms();
  const bao = await game.player('bao', game.asia);
  await game.seed.clock.live(1_000);
  game.link('cut');
  await game.publish('b', []);
  assert.equal(await bao('farm.sow', ONE), 'b 1');
});

test('a step that a leader has written for an earlier state changes nothing', () => {
  const rulesOf = (code: string) => [{ name: 'farm', version: 1, code, isAsleep: false }];
  const args = encodeWith(stepRules.args, { from: 'a', to: rulesOf('b') });
  const step = { ...OF_A_SERVICE, number: 0, call: RULES_STEP, args };
  assert.deepEqual([rulesAskedBy(step, rulesOf('a')), rulesAskedBy(step, rulesOf('c'))], [rulesOf('b'), rulesOf('c')]);
});
