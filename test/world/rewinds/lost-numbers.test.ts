// After a restore or an accepted loss, no number of a lost guild, gift, plan or item means something else.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { takeReachedLimits } from '../../../src/base/reached-limits.ts';
import { findFeature } from '../../../src/presets/registry.ts';
import { nodeId } from '../../../src/base/id.ts';
import { withLost } from '../../../src/host/repair/promoting.ts';
import { surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { type KnownRewind, onlyThese } from '../../../src/world/core/feature-versions.ts';
import { nothing } from '../../../src/wire/schema.ts';
import { command, type Feature } from '../../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { rewindCommand } from '../../../src/world/rewinds/lost-numbers.ts';
import { type Answer, AskedGroup, reasonOf } from '../../support/asked-group.ts';
import { valueIn } from '../../support/idle-world.ts';
import type { Loose } from '../../support/linked-homes.ts';
import { HUB, LinkedShards, SECOND } from '../../support/linked-shards.ts';
import { LogLinks } from '../../support/log-links.ts';
import { SeedWorld } from '../../support/seed-world.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { untilNight } from '../../support/nightly.ts';

const LOSS = { id: 'loss', atMs: Date.UTC(2040, 0), isLoss: true };
const topology = withAllFeatures(seedTopology({ world: 'seed' }), []);
const ofGuilds = topology.groups.find(({ name }) => name === 'guild') ?? assert.fail();
const stock = (names: string) => names.split(' ').map((name) => findFeature(name) ?? assert.fail(name));
const valueOf = (answer: Answer): Loose => valueIn(answer);
const reported = () => takeReachedLimits().map(({ limit, at }) => `${limit}: ${at}`);

function loses(log: AskedGroup, play: () => unknown): void {
  const [before, index] = [log.machine.snapshot(), log.index];
  play();
  log.restore(before);
  log.index = index;
}

function logWith(names: string, rewind: () => KnownRewind | undefined): AskedGroup {
  const rules = { ...onlyThese(stock(names)), rewind };
  const here = surroundingsOf(topology, HUB);
  return new AskedGroup(stock(names), here, () => createVersionedMachine(rules, here).machine);
}

const makers: Record<string, (log: AskedGroup) => number> = {
  'names guilds': (log) => valueOf(log.ask(1, 'guilds.found', { name: 'Wanderers' })).guild,
  'holdings gifts': (log) => valueOf(log.serve('gifts.address', { list: 'all', parts: [] })).gift,
  'holdings undo': (log) => valueOf(log.serve('undo.open', { cause: 'a test', planned: 1 })).plan,
};

for (const [names, make] of Object.entries(makers)) {
  test(`a log of ${names} that goes back twice repeats no number, and stays within 31 bits`, () => {
    let rewind: KnownRewind | undefined;
    const log = logWith(names, () => rewind);
    const numbers: number[] = [];
    loses(log, () => numbers.push(make(log)));
    for (const atMs of [LOSS.atMs, LOSS.atMs + 60_000]) {
      rewind = { id: 'backup', atMs, isLoss: false };
      loses(log, () => {
        assert.ok(log.machine.mustWait?.(new Uint8Array(), 'command'), 'commands wait for the entry');
        log.apply(log.machine.opening?.() ?? assert.fail());
        log.apply(rewindCommand({ id: 'backup', atMs: 1, isLoss: false }));
        log.restart();
        assert.equal(log.machine.opening?.(), undefined);
        numbers.push(make(log));
      });
    }
    assert.deepEqual([numbers[0], new Set(numbers).size, Math.max(...numbers) < 2 ** 31], [1, 3, true]);
  });

  test(`a log of ${names} repeats no number if the clock is behind its last rewind`, () => {
    let rewind: KnownRewind = LOSS;
    const log = logWith(names, () => rewind);
    const numbers = new Set<number>();
    log.apply(rewindCommand(LOSS));
    loses(log, () => numbers.add(make(log)));
    // Two restores have their clock's time. A loss is always a little later than the last rewind.
    for (const laterMs of [-120_000, -60_000, 1]) {
      loses(log, () => {
        rewind = { id: 'next', atMs: LOSS.atMs + laterMs, isLoss: laterMs > 0 };
        log.apply(log.machine.opening?.() ?? assert.fail('the log ignores the rewind'));
        log.restart();
        rewind = LOSS;
        assert.equal(log.machine.opening?.(), undefined, 'an outdated leader records nothing');
        numbers.add(make(log));
      });
    }
    assert.equal(numbers.size, 4);
  });
}

test('a region that has lost entries repeats no row number', () => {
  const camp = feature('regional', { fires: table({ id: t.id.key }) }).commands({
    light: ({ fires }) => fires.insert({}).id,
  });
  const features = world({ camp }).filter(({ name }) => name === 'camp');
  let rewind: KnownRewind | undefined;
  const rules = { ...onlyThese(features), rewind: () => rewind };
  const here = surroundingsOf(topology, topology.regions[0]?.number ?? 0);
  const log = new AskedGroup(features, here, () => createVersionedMachine(rules, here).machine);
  const numbers = new Set<number>();
  const light = () => numbers.add(valueOf(log.ask(1, 'camp.light')));
  loses(log, light);
  for (const atMs of [LOSS.atMs, LOSS.atMs + 60_000]) {
    rewind = { ...LOSS, atMs };
    loses(log, () => {
      assert.ok(log.machine.mustWait?.(new Uint8Array(), 'command'), 'commands wait for the entry');
      log.apply(log.machine.opening?.() ?? assert.fail());
      log.restart();
      light();
    });
  }
  assert.equal(numbers.size, 3);
});

test('a gift keeps its number when an exception after a rewind makes the log repeat its entries', () => {
  const fail = command('service', { args: nothing, value: nothing, refusals: [] }, () => assert.fail('broken'));
  // This feature has no undo log, so its exception reloads the gifts too.
  const faulty: Feature = {
    name: 'faulty',
    version: 1,
    promise: 'linearizable',
    needs: ['holdings'],
    create: () => ({}),
    *load() {
      yield;
      return {};
    },
    save: () => {},
    advance: (_state) => {},
    commands: { fail },
    queries: {},
  };
  const log = new AskedGroup([...stock('holdings gifts'), faulty], surroundingsOf(topology, HUB));
  const address = (): number => valueOf(log.serve('gifts.address', { list: 'all', parts: [] })).gift;
  const before = address();
  log.apply(rewindCommand(LOSS));
  assert.equal(reasonOf(log.serve('faulty.fail', null)), 'faulty-call');
  assert.equal(address(), before);
});

test('a leader that stays in office records a loss before its next command', { skip: untilNight }, async () => {
  const world = new SeedWorld(topology);
  await world.ready();
  const { link, session } = await world.player('ann');
  const leader = world.node(world.leaderOf(ofGuilds.name) ?? assert.fail());
  assert.ok(leader.adopt(withLost(leader.topology(), [nodeId(1)], world.clock.wallMs()))?.rewind);
  const founded: Loose = await link.call('guilds.found', { name: 'Wanderers' }, `${session}.9`);
  assert.ok(founded.value?.guild > 1_000_000, JSON.stringify(founded));
});

const itemsOf = (shards: LinkedShards, player: number): number[] =>
  valueOf(shards.look(player) as Answer).items.map(({ id }: Loose) => id);

/** The hub has lost the making of player 2's items, which live on in the second shard. */
function afterLostItems(): LinkedShards {
  const shards = new LinkedShards();
  shards.enter(1, SECOND);
  shards.hub.serve('shards.settle', { player: 2, among: [SECOND] });
  loses(shards.hub, () => [shards.enter(2, SECOND), shards.settle()]);
  shards.hub.index += 100;
  shards.hub.timeMs += 1_000;
  reported();
  return shards;
}

function giveAll(shards: LinkedShards, from: number, to: number): void {
  assert.equal(reasonOf(shards.play(from, 'trade.give', { to, gold: 0, items: itemsOf(shards, from) })), 'done');
  shards.settle();
}

test('a hub without homes repeats no item number after a loss, and its books balance', () => {
  const shards = afterLostItems();
  for (let times = 0; times < 2; times++) shards.hub.apply(rewindCommand(LOSS));
  shards.enter(3, HUB);
  const all = [...itemsOf(shards, 3), ...itemsOf(shards, 2)];
  giveAll(shards, 2, 3);
  assert.deepEqual([itemsOf(shards, 3), reported()], [all, []]);
  const { itemsMinted, itemsConsumed } = valueOf(shards.hub.query(0, 'holdings.audit'));
  assert.deepEqual([itemsMinted - itemsConsumed, itemsMinted < 2_000_000], [all.length, true]);
});

test('if two items with one number meet anyway, the one that is here stays, and the shard names the other', () => {
  const shards = afterLostItems();
  shards.enter(3, HUB);
  const own = itemsOf(shards, 3);
  shards.play(2, 'trade.give', { to: 3, gold: 0, items: own.slice(0, 1) });
  assert.deepEqual(itemsOf(shards, 3), own);
  assert.match(reported().join(), new RegExp(`^doubled-items: item ${own[0]} \\(".+"\\) of player 2$`));
});

function guildAndEconomy() {
  const { number } = ofGuilds;
  const names = new AskedGroup(stock('names guilds'), surroundingsOf(topology, number));
  const economy = new AskedGroup(stock('holdings'), surroundingsOf(topology, HUB));
  const links = new LogLinks(
    new Map([
      [number, names],
      [HUB, economy],
    ]),
  );
  economy.ask(1, 'holdings.open');
  return {
    names,
    economy,
    links,
    found: () => names.ask(1, 'guilds.found', { name: 'Wanderers' }),
    move: (call: string, gold: number) => [names.ask(1, call, { gold }), links.send(number, HUB)],
    treasury: () => valueOf(names.query(1, 'guilds.treasury')),
  };
}

test('an answer about the gold of a lost guild is reported, and stops nothing', () => {
  const { names, links, found, move } = guildAndEconomy();
  loses(names, () => [found(), move('guilds.deposit', 5)]);
  reported();
  links.settle();
  assert.deepEqual(reported(), ['lost-guilds: player 1 with 5 gold']);
});

test('a treasury follows the answers to its lost requests', () => {
  for (const [call, gold] of Object.entries({ 'guilds.deposit': 7, 'guilds.withdraw': 3 })) {
    const { names, links, found, move, treasury } = guildAndEconomy();
    found();
    move('guilds.deposit', 5);
    links.settle();
    loses(names, () => move(call, 2));
    links.settle();
    assert.deepEqual(treasury(), { gold, arriving: 0, leaving: 0 });
  }
});

test('an economy that has lost a deposit refuses to pay more than its vault has', () => {
  const { economy, links, found, move } = guildAndEconomy();
  const gold = () => valueOf(economy.query(1, 'holdings.mine')).gold;
  const before = gold();
  found();
  loses(economy, () => [move('guilds.deposit', 5), links.settle()]);
  move('guilds.withdraw', 5);
  assert.equal(gold(), before);
});
