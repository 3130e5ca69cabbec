// A Godot game in a real world, beside a TypeScript player: trades through a crash, bad connections, and a client that ends.
import assert from 'node:assert/strict';
import test from 'node:test';
import { withoutGodot } from '../../support/godot.ts';
import { type Game, startGame, writeFair } from '../../support/godot/fair.ts';
import { openRelay, type Relay } from '../../support/godot/relay.ts';
import { player, urlOf, valueOf } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, end, order, reportOf, until, type Up, upSmall } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';

const FIRST_GOLD = 100_000;
const CALLS = { 'auction.open': { kind: 'command', promise: 'linearizable' } } as const;

interface Scene {
  readonly world: Up;
  readonly relay: Relay;
  /** The Godot game. */
  readonly ann: Game;
  readonly bob: Awaited<ReturnType<typeof player>>;
  readonly bobsNumber: number;
}

async function enter(game: Game, version = '1.4'): Promise<void> {
  await game.act('start', version);
  await game.act('enter', 'ann', '');
  await game.hears('entered');
}

async function goldOf({ ann, bob }: Scene): Promise<readonly [number, number]> {
  return [await ann.act<number>('gold'), (valueOf(await bob.ask('holdings.mine')) as { gold: number }).gold];
}

async function tradeThroughCrash(scene: Scene): Promise<void> {
  const { world, ann, bob, bobsNumber } = scene;
  const to = await ann.act<number>('player');
  const bobs = { gifts: 0, isTrading: true };
  const trading = (async () => {
    for (; bobs.isTrading; bobs.gifts++) valueOf(await bob.ask('trade.give', { to, gold: 2, items: [] }));
  })();
  const bothGive = async (more: number): Promise<unknown> => {
    const [annsGoal, bobsGoal] = [(await ann.act<number>('gifts')) + more, bobs.gifts + more];
    return waitUntil('both give', async () => (await ann.act<number>('gifts')) >= annsGoal && bobs.gifts >= bobsGoal);
  };
  await ann.act('trade', bobsNumber, 3);
  await bothGive(5);
  await order(world, { kind: 'kill', nodes: ['leader:economy'] });
  await bothGive(10);
  bobs.isTrading = false;
  const gain = -(await ann.act<number>('stop_trading')) + 2 * (await trading.then(() => bobs.gifts));
  assert.deepEqual(await goldOf(scene), [FIRST_GOLD + gain, FIRST_GOLD - gain]);
  const { nodes } = await until(world, (view) => !allUp(view));
  await order(world, {
    kind: 'restart',
    nodes: nodes.flatMap(({ name, condition }) => (condition === 'up' ? [] : name)),
  });
  await until(world, allUp);
}

async function loseAnswer(scene: Scene): Promise<void> {
  const { ann, bob, bobsNumber, relay } = scene;
  const [anns, bobs] = await goldOf(scene);
  await ann.act('news');
  relay.losesAnswers = true;
  await ann.act('give', bobsNumber, 7);
  await waitUntil('bob has it', async () => (valueOf(await bob.ask('holdings.mine')) as { gold: number }).gold > bobs);
  relay.cut();
  relay.losesAnswers = false;
  for (const news of ['connecting', 'give: done']) await ann.hears(news);
  assert.deepEqual(await goldOf(scene), [anns - 7, bobs + 7]);
}

async function bid({ ann, bob }: Scene): Promise<void> {
  await ann.act('watch_lots');
  const { lot } = valueOf(await bob.ask('auction.open', { title: 'a lamp 🪔' })) as { lot: number };
  await ann.hears('a lamp 🪔 at 0');
  assert.deepEqual([await ann.act('bid', lot, 5), await ann.act('bid', lot, 5)], ['none', 'too-low']);
  await ann.hears('a lamp 🪔 at 5');
  await ann.act('bid', lot, 6);
  await ann.hears('outbid with 6');
}

async function disturb({ ann, relay }: Scene): Promise<void> {
  const damaged = [
    '{"id":1,"outco',
    '[[]]',
    '"\\ud83d',
    Buffer.from([5, 1, 2]),
    Buffer.alloc(0),
    'x'.repeat(17 * 2 ** 20),
  ];
  for (const message of damaged) {
    relay.inject(message);
    assert.equal(await ann.act('call', 'holdings.mine'), 'done');
  }
}

async function endDuringCalls({ ann, bobsNumber, relay }: Scene, how: string): Promise<void> {
  await enter(ann);
  relay.pingMs = 1_000;
  await ann.act('end_during_calls', how, bobsNumber);
  relay.pingMs = 0;
  const ends = new Map<string, string>();
  await waitUntil('each call has ended', async () => {
    for (const [label = '', outcome] of (await ann.act<string[]>('news')).map((news) => news.split(': ')))
      if (outcome !== undefined && label !== 'synced') ends.set(label, outcome);
      else if (outcome !== undefined) ends.set(label, 'ended');
    return ends.size === 7;
  });
  assert.deepEqual(Object.fromEntries(ends), {
    command: 'uncertain',
    query: 'unavailable',
    map: 'uncertain',
    account: 'unavailable',
    realms: 'unavailable',
    synced: 'ended',
    afterwards: 'unavailable',
  });
}

async function beOutdated({ ann, world }: Scene): Promise<void> {
  await enter(ann);
  assert.equal(await ann.act('call', 'pets.feed'), 'rejected unknown-call');
  const words = ['world', 'door', 'require-version', '1.4', '--why', 'a new map', '--force', '--data', world.folder];
  const { code, err } = await runCommand(words);
  assert.equal(code, 0, err);
  await ann.hears('door needs 1.4');
  await waitUntil('each gateway knows', async () => {
    await ann.act('start', '1.3');
    await ann.act('enter', 'ann', '');
    const ending = async () => (await ann.act<string[]>('news')).find((news) => /^(?:entered|kept out)/.test(news));
    return (await waitUntil('the log-in ends', ending)) === 'kept out: client-too-old';
  });
}

test('a Godot game plays in a real world', { skip: withoutGodot }, async (t) => {
  const file = writeFair(t);
  const { world, basePort } = await upSmall(t, '--world', file, '--players', '0', '--json');
  const ports = [4, 5, 6].map((offset) => basePort + offset);
  const relay = await openRelay(t);
  const ann = await startGame(t, file, relay, ports.map(urlOf));
  await until(world, allUp);
  const bob = await player(t, { name: 'bob', ports, calls: CALLS });
  valueOf(await bob.ask('holdings.open'));
  await enter(ann);
  const scene: Scene = { world, relay, ann, bob, bobsNumber: bob.player ?? 0 };

  await t.test("it trades with a TypeScript player through a leader's crash", () => tradeThroughCrash(scene));
  await t.test('a gift whose answer is lost with the connection counts once', () => loseAnswer(scene));
  await t.test('a refusal, a push and a live list have their types', () => bid(scene));
  await t.test('an answer of 278 kB arrives whole', async () => assert.equal(await ann.act('read_scroll'), 278_000));
  await t.test('it goes on after a message that is damaged or too large', () => disturb(scene));
  for (const how of ['close', 'free', 'queue_free', 'remove'])
    await t.test(`each await ends with the client, by "${how}"`, () => endDuringCalls(scene, how));
  await t.test('an outdated game gets a typed refusal', () => beOutdated(scene));
  await t.test('the books agree', async () => {
    assert.equal(await end(world, 'SIGTERM'), 0);
    const { invariants } = await reportOf(world);
    assert.ok(invariants.length > 0 && invariants.every(({ held }) => held), JSON.stringify(invariants));
  });
});
