// Logs give up stock features and get them back, while their data and players' goods stay.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from '../../../src/index.ts';
import { listableFeatures, worldFeatures } from '../../../src/presets/registry.ts';
import { type AskLog, eraseInLog } from '../../../src/services/erasures/erase-in-log.ts';
import { heldGoodsFact } from '../../../src/services/counts/held-goods-fact.ts';
import type { HoldingsView } from '../../../src/wire/calls/calls.ts';
import { decodeCommand, decodeReply, serviceCommand } from '../../../src/wire/calls/command.ts';
import { retryEvents, SKIPPED_EVENTS } from '../../../src/wire/events/skipped-events.ts';
import { changeRules, RULES_CHANGE, STOCK_IS_CHECKED } from '../../../src/world/core/feature-versions.ts';
import { decodeWith, nothing } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { type Answer, AskedGroup, reasonOf } from '../../support/asked-group.ts';
import { exported, personalRows } from '../../support/personal-rows.ts';
import { ASIA, ECONOMY, EU, GUILD, StoredWorld } from '../../support/stored-world.ts';
import { LinkedHomes } from '../../support/linked-homes.ts';
import { shape } from '../../../src/wire/calls/call-shape.ts';

const [ANN, BEN] = [7, 8];
const ALL = listableFeatures.map(({ name }) => name);
const PARIS = { cell: '8a1fb46622dffff', isLand: true, place: { lat: 488_566_000, lon: 23_522_000 } };

function without(...names: readonly string[]): readonly Feature[] {
  const stock = listableFeatures.filter(({ name }) => !names.includes(name));
  return world({}, { stock, trade: 'gifts', newPlayers: { gold: 1_000, items: ['lantern', 'compass', 'rope'] } });
}

function valueOf<Value = unknown>(answer: Answer): Value {
  assert.equal(reasonOf(answer), 'done');
  return (answer as { readonly value: Value }).value;
}

/** Returns a world whose file has no options, and the items of Ann. */
function played(): { readonly game: StoredWorld; readonly items: readonly number[] } {
  const game = new StoredWorld([]);
  valueOf(game.log(ECONOMY).ask(BEN, 'holdings.open'));
  const { items } = valueOf<HoldingsView>(game.log(ECONOMY).ask(ANN, 'holdings.open'));
  return { game, items: items.map(({ id }) => id) };
}

function fill(game: StoredWorld): void {
  valueOf(game.log(ECONOMY).ask(ANN, 'land.claim', { at: PARIS }));
  valueOf(game.log(ECONOMY).ask(ANN, 'mail.send', { to: BEN, text: 'a secret letter', gold: 0, items: [] }));
  valueOf(game.log(ECONOMY).ask(ANN, 'locks.acquire', { names: ['gate'], forMs: 60_000 }));
  valueOf(game.log(GUILD).ask(ANN, 'guilds.found', { name: 'Secret Rangers' }));
  valueOf(game.log(EU).ask(ANN, 'chat.say', { channel: 'world', text: 'a secret word' }));
  valueOf(game.log(EU).ask(ANN, 'crafting.gather', { material: 'wood' }));
  valueOf(game.log(EU).ask(ANN, 'hunting.hunt', { quarry: 'boar' }));
  game.links.send(EU, ASIA);
}

function seen(game: StoredWorld): readonly unknown[] {
  return [
    ...['land.mine', 'mail.mine', 'locks.mine'].map((call) => game.log(ECONOMY).query(ANN, call)),
    game.log(GUILD).query(ANN, 'guilds.of', { player: ANN }),
    ...['crafting.mine', 'hunting.mine'].map((call) => game.log(EU).query(ANN, call)),
    ...[EU, ASIA].map((region) => game.log(region).query(ANN, 'chat.history', { channel: 'world' })),
  ].map((answer) => (answer.kind === 'done' ? answer.value : answer.reason));
}

const reader = (log: AskedGroup) => (query: Uint8Array) => log.machine.query(query, log.index, log.timeMs);

for (const isRestarted of [false, true]) {
  test(`all stock features leave and return with their data, ${isRestarted ? 'across restarts' : 'in running logs'}`, () => {
    const { game } = played();
    fill(game);
    const before = seen(game);
    assert.deepEqual(game.publish(without(...ALL), ALL), []);
    assert.deepEqual(new Set(seen(game)), new Set(['unknown-call']));
    valueOf(game.log(ECONOMY).ask(ANN, 'trade.give', { to: BEN, gold: 5, items: [] }));
    if (isRestarted) game.restart();
    assert.deepEqual(game.publish(without()), []);
    assert.deepEqual(seen(game), before);
    // The timers and indexes have returned too.
    game.links.wait(60_000);
    assert.equal(reasonOf(game.log(ECONOMY).ask(BEN, 'land.claim', { at: PARIS })), 'taken');
    assert.deepEqual(valueOf(game.log(ECONOMY).query(ANN, 'locks.mine')), []);
    assert.equal(reasonOf(game.log(GUILD).ask(BEN, 'guilds.found', { name: 'Secret Rangers' })), 'name-taken');
    game.restart();
  });
}

test('a world that began with no stock feature gets all of them while it runs', () => {
  const game = new StoredWorld(without(...ALL));
  for (const player of [ANN, BEN]) valueOf(game.log(ECONOMY).ask(player, 'holdings.open'));
  assert.deepEqual(game.publish(without()), []);
  fill(game);
  game.restart();
  assert.ok(!seen(game).includes('unknown-call'));
});

test('a world that lists all its stock features keeps their data', () => {
  const { game } = played();
  fill(game);
  const before = seen(game);
  assert.deepEqual(game.publish(without()), []);
  game.restart();
  assert.deepEqual(seen(game), before);
});

interface Holder {
  readonly names: readonly string[];
  readonly refusal: RegExp;
  /** Gives goods to the feature. Returns a function that takes them out again. */
  hold(game: StoredWorld, items: readonly number[]): () => void;
}

const HOLDERS: readonly Holder[] = [
  {
    names: ['auctions'],
    refusal:
      /^"auctions" can't be removed while it holds the goods of 1 lot\. Run `bluemarble feature close auctions\.open/,
    hold(game, items) {
      const { lot } = valueOf<{ lot: number }>(
        game.log(ECONOMY).ask(ANN, 'auctions.open', { items, gold: 5, forMs: 60_000 }),
      );
      return () => valueOf(game.log(ECONOMY).ask(ANN, 'auctions.cancel', { lot }));
    },
  },
  {
    names: ['mail'],
    refusal: /^"mail" can't be removed while it holds gold or items in 1 letter\./,
    hold(game) {
      const sent = valueOf(game.log(ECONOMY).ask(ANN, 'mail.send', { to: BEN, text: 'yours', gold: 5, items: [] }));
      return () => valueOf(game.log(ECONOMY).ask(BEN, 'mail.take', sent));
    },
  },
  {
    names: ['guilds', 'roster'],
    refusal: /^"guilds" can't be removed while it holds gold in 1 treasury\./,
    hold(game) {
      valueOf(game.log(GUILD).ask(ANN, 'guilds.found', { name: 'Rangers' }));
      // The gold is still on its way.
      valueOf(game.log(GUILD).ask(ANN, 'guilds.deposit', { gold: 5 }));
      return () => {
        exchange(game, GUILD);
        valueOf(game.log(GUILD).ask(ANN, 'guilds.withdraw', { gold: 5 }));
        exchange(game, GUILD);
      };
    },
  },
  {
    names: ['freight', 'stash'],
    refusal: /^"freight" can't be removed while it holds 1 item in a stash\..*"stash" can't be removed/s,
    hold(game, [item]) {
      valueOf(game.log(ECONOMY).ask(ANN, 'freight.store', { item, region: 'eu' }));
      exchange(game, EU);
      return () => {
        valueOf(game.log(EU).ask(ANN, 'stash.send', { item, region: null, to: null }));
        exchange(game, EU);
      };
    },
  },
];

function exchange(game: StoredWorld, log: number): void {
  game.links.send(log, ECONOMY);
  game.links.send(ECONOMY, log);
}

for (const { names, refusal, hold } of HOLDERS) {
  test(`a log keeps ${names[0]} while it holds goods, and removes it once they're out`, () => {
    const { game, items } = played();
    const release = hold(game, items);
    assert.match(game.publish(without(...names), names).join('\n'), refusal);
    game.restart();
    release();
    assert.deepEqual(game.repeat(), []);
    game.restart();
    const { goldLocked, items: held } = valueOf<HoldingsView>(game.log(ECONOMY).query(ANN, 'holdings.mine'));
    assert.deepEqual([goldLocked, held.map(({ locked }) => locked)], [0, [false, false, false]]);
  });
}

test('a region keeps crafting while a job has a rare item, until staff deliver its product', () => {
  const { game, items } = played();
  for (let bricks = 0; bricks < 3; bricks++) {
    valueOf(game.log(EU).ask(ANN, 'crafting.gather', { material: 'stone' }));
    const { job } = valueOf<{ job: number }>(game.log(EU).ask(ANN, 'crafting.start', { recipe: 'brick', item: null }));
    game.links.wait(60_000);
    valueOf(game.log(EU).ask(ANN, 'crafting.collect', { job }));
  }
  valueOf(game.log(EU).ask(ANN, 'crafting.start', { recipe: 'beacon', item: items[0] }));
  assert.match(game.publish(without('crafting'), ['crafting']).join(), /"crafting" .* holds rare items in 1 workshop/);
  assert.deepEqual(valueOf(game.log(EU).serve('crafting.returnGoods', null)), { sent: 0, left: 1 });
  exchange(game, EU);
  followAdvice(game, game.repeat());
  const held = valueOf<HoldingsView>(game.log(ECONOMY).query(ANN, 'holdings.mine')).items;
  assert.deepEqual([game.repeat(), held.map(({ kind }) => kind)], [[], ['compass', 'rope', 'beacon']]);
});

/** Makes each advised call twice, before its first answer has come. */
function followAdvice(game: StoredWorld, refusals: readonly string[]): void {
  const { groups, regions } = game.stored.topology;
  for (const [, call = '', name] of refusals.join().matchAll(/`bluemarble feature call (\S+) --region (\S+)/g)) {
    const log = game.log([...groups, ...regions].find((each) => each.name === name)?.number ?? 0);
    for (let times = 0; times < 2; times++) valueOf(log.serve(call, null));
  }
  game.restart();
  for (const log of [EU, GUILD]) exchange(game, log);
}

for (const { names, hold } of HOLDERS.slice(2)) {
  test(`staff return an absent player's goods from ${names[0]} once, and can then remove it`, () => {
    const { game, items } = played();
    const mine = () => valueOf(game.log(ECONOMY).query(ANN, 'holdings.mine'));
    const before = mine();
    hold(game, items.slice(-1));
    exchange(game, GUILD);
    followAdvice(game, game.publish(without(...names), names));
    assert.deepEqual([game.repeat(), mine()], [[], before]);
  });
}

test('staff empty the stashes of players in all shards, from either side', () => {
  for (const side of ['freight', 'stash']) {
    const homes = new LinkedHomes([], 3);
    const players = [1, 2, 3];
    for (const player of players) {
      const [{ id: item }] = homes.enter(player).value.items;
      valueOf(homes.play(player, 'freight.store', { item, region: homes.region.here.name }));
    }
    const stashed = () => players.flatMap((player) => homes.region.query(player, 'stash.mine').value).length;
    homes.pass(2_000);
    assert.equal(stashed(), 3);
    for (let times = 0; times < 2; times++) {
      const log = side === 'stash' ? homes.region : homes.hub;
      log.apply(serviceCommand({ name: `${side}.returnGoods`, shape: shape(nothing, nothing, []) }, null));
      homes.pass(100);
    }
    homes.pass(2_000);
    const locked = players.flatMap((player) => homes.goodsOf(player).items).filter((item) => item.locked);
    assert.deepEqual([stashed(), locked, homes.faults], [0, [], []]);
  }
});

test('a leader offers a refused removal anew when the file is published again', () => {
  const { game, items } = played();
  HOLDERS[0]?.hold(game, items);
  game.publish(without('auctions'), ['auctions']);
  const refused = game.log(ECONOMY).machine.opening?.();
  game.repeat();
  // A leader appends equal bytes only once a term.
  assert.notDeepEqual(game.log(ECONOMY).machine.opening?.(), refused);
});

test('a removal is checked also without its mark', () => {
  const { game, items } = played();
  HOLDERS[0]?.hold(game, items);
  game.publish(without('auctions'), ['auctions']);
  const { args } = decodeCommand(game.log(ECONOMY).machine.opening?.() ?? assert.fail());
  const to = decodeWith(changeRules.args, args).filter(({ name }) => name !== STOCK_IS_CHECKED);
  const reply = game.log(ECONOMY).apply(serviceCommand({ name: RULES_CHANGE, shape: changeRules }, to));
  assert.partialDeepStrictEqual(decodeReply(reply), { reason: 'rules-refused' });
});

test('an item that is on its way to a removed stash waits there, and holds up no later event', () => {
  const { game, items } = played();
  valueOf(game.log(ECONOMY).ask(ANN, 'freight.store', { item: items[0], region: 'eu' }));
  assert.equal(game.publish(without('freight', 'stash'), ['freight', 'stash']).length, 1);
  game.links.send(ECONOMY, EU);
  assert.equal(game.links.pending(ECONOMY, EU), undefined);
  const facts = heldGoodsFact({ read: reader(game.log(EU)) });
  assert.deepEqual(facts[SKIPPED_EVENTS], [{ event: 'stash.arrives', count: 1 }]);
  assert.deepEqual(game.publish(without()), []);
  game.log(EU).apply(serviceCommand({ name: 'events.retry', shape: retryEvents }, { after: 0 }));
  assert.deepEqual(valueOf(game.log(EU).query(ANN, 'stash.mine')), [
    { item: items[0], kind: 'lantern', isLeaving: false },
  ]);
  game.restart();
});

test('exports and erasures cover the rows of removed stock features', async () => {
  const { game } = played();
  fill(game);
  const logs = [ECONOMY, GUILD, EU, ASIA].map((number) => game.log(number));
  const exports = (): readonly string[] =>
    logs.map((log) => exported(personalRows(reader(log), ANN).toSorted(byTable)));
  const before = exports();
  assert.ok(before.every((text) => /secret/i.test(text)));
  game.publish(without(...ALL), ALL);
  game.restart();
  assert.deepEqual(exports(), before);
  for (const log of logs) {
    const ask: AskLog = async (mode, body) => (mode === 'query' ? reader(log)(body) : log.apply(body));
    assert.equal(await eraseInLog(ANN, ask, worldFeatures(without(...ALL))), true);
  }
  game.restart();
  assert.deepEqual(game.publish(without()), []);
  assert.doesNotMatch(JSON.stringify([seen(game), exports()]), /secret/i);
});

test('an erased leader leaves a retired guild, and the last member takes its name along', async () => {
  const { game } = played();
  const log = () => game.log(GUILD);
  const { guild } = valueOf<{ guild: number }>(log().ask(ANN, 'guilds.found', { name: 'Secret Rangers' }));
  valueOf(log().ask(ANN, 'guilds.invite', { player: BEN }));
  valueOf(log().ask(BEN, 'guilds.accept', { guild }));
  const afterErasing = async (player: number): Promise<string> => {
    assert.deepEqual(game.publish(without(...ALL), ALL), []);
    const ask: AskLog = async (mode, body) => (mode === 'query' ? reader(log())(body) : log().apply(body));
    assert.equal(await eraseInLog(player, ask, worldFeatures(without(...ALL))), true);
    game.restart();
    assert.deepEqual(game.publish(without()), []);
    return JSON.stringify(valueOf(log().query(BEN, 'guilds.of', { player: BEN })));
  };
  assert.match(await afterErasing(ANN), new RegExp(`Secret Rangers.*"leader":{"player":${BEN}.*"members":1`));
  assert.doesNotMatch(await afterErasing(BEN), /Secret/);
});

function byTable(one: { readonly of: string }, other: { readonly of: string }): number {
  return one.of.localeCompare(other.of);
}

test("a log never hands a stock feature's rows to a studio's feature, or the other way round", () => {
  const chat = feature('regional', { lines: table({ id: t.id, text: t.text(20) }) });
  const [own, stock] = [world({ chat }, { stock: [] }), without(...ALL.filter((name) => name !== 'chat'))];
  for (const [first, last] of [
    [own, stock],
    [stock, own],
  ] as const) {
    const game = new StoredWorld(first);
    assert.deepEqual(game.publish(without(...ALL), ['chat']), []);
    // A machine that missed the removal has no record of it.
    game.stored = { ...game.stored, topology: { ...game.stored.topology, removed: [] } };
    const refusals = game.publish(last);
    assert.equal(refusals.length, 4);
    assert.match(refusals.join(), /the stock feature "chat" and a feature of yours can't share a name/);
  }
});

test("a stock feature doesn't inherit the rows of a retired feature that once had its name", () => {
  const letters = () => feature('linearizable', { letters: table({ id: t.id, text: t.text(20) }) });
  const game = new StoredWorld(world({ mail: letters() }, { stock: [] }));
  assert.deepEqual(game.publish(world({ post: letters().was('mail') }, { stock: [] })), []);
  assert.deepEqual(game.publish(without(...ALL.filter((name) => name !== 'mail')), ['post']), []);
  game.restart();
  assert.ok(Buffer.from(game.log(ECONOMY).machine.snapshot()).includes('post'), 'the log still stores "post"');
});
