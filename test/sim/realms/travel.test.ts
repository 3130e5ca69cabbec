// A player travels to another realm with all that they own, or gets a typed answer and stays.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event, feature, holdings, mirror, playerRealms, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import type { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { GatewayLink } from '../../../src/sim/simulate/gateway-link.ts';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const harbourParts = feature('linearizable', {
  holdings,
  realms: playerRealms,
  heroes: table({ player: t.player.key, finds: t.counter, trips: t.counter }).ownedBy('player'),
  bonds: table({ player: t.player.key, endsAt: t.time }).ownedBy('player'),
});
const fieldParts = feature('regional', {
  maps: tilemaps({ town }, { start: 'town', realms: true }),
  realms: playerRealms,
  heroes: mirror(harbourParts, 'heroes'),
  present: table({ player: t.player.key }),
  traps: table({ player: t.player.key, at: t.time }),
  found: event({ player: t.player }),
});
const field = fieldParts
  .commands({
    trap: takes({ ms: t.int }, ({ traps, player, now }, { ms }) => void traps.put({ player, at: now + ms })),
  })
  .queries({ seen: ({ realms, heroes, player }) => [realms.here(), heroes.get(player)?.finds ?? 0] })
  .at('traps.at', ({ traps, send }, { player }) => {
    traps.delete(player);
    send('found', { player });
  })
  .joined(({ present, player }) => void present.insert({ player }))
  .left(({ present, player }) => void present.delete(player));
const harbour = harbourParts
  .commands({
    lend(call) {
      call.holdings.hold(call.player, { gold: 20 });
      call.bonds.insert({ player: call.player, endsAt: call.now + 5_000 });
    },
  })
  .queries({
    me: (call) => ({
      realm: call.realms.of(call.player),
      gold: call.holdings.of(call.player)?.gold,
      trips: call.heroes.get(call.player)?.trips ?? 0,
    }),
    realmOf: takes({ other: t.player }, ({ realms }, { other }) => realms.of(other)),
  })
  .at('bonds.endsAt', (call, { player }) => {
    call.bonds.delete(player);
    call.holdings.free(player, { gold: 20 });
    call.holdings.earn(player, 1);
  })
  .on(fieldParts, 'found', ({ heroes }, { player }) => void heroes.add(player, { finds: 1 }), { owner: 'player' })
  .departing((call) => {
    const refused = call.holdings.spend(call.player, 10);
    return refused && reject(refused);
  })
  .travelled(({ heroes, player }) => void heroes.add(player, { trips: 1 }));
const customs = feature('linearizable', { wanted: table({ player: t.player.key, isBroken: t.flag }) })
  .commands({ confess: takes({ isBroken: t.flag }, ({ wanted, player }, how) => void wanted.put({ player, ...how })) })
  .departing(({ wanted, player }, { from, to }) => {
    if (wanted.get(player)?.isBroken) return false as never;
    return wanted.get(player) && reject(`not-from-${from}-to-${to}`);
  });
const made = world(
  { field, harbour, customs },
  { topology: 'small', stock: [], characters: 2, newPlayers: { gold: 100 } },
);

const REALMS = ['eu', 'asia'];
const AT_HOME = { realm: 'eu', gold: 100, trips: 0 };
const IN_ASIA = { realm: 'asia', gold: 90, trips: 1 };
const staysBehind = ['field.present', 'field.traps'];

async function start(shape: 'founded' | 'grown', options: object = {}) {
  const realms = shape === 'founded' && { realms: REALMS };
  const game = await simulate(made, { walking: true, pingMs: 150, staysBehind, ...realms, ...options });
  const ann = await game.player('ann');
  await ann.position.enter();
  assert.deepEqual(await ann.harbour.me().orThrow(), AT_HOME);
  if (shape === 'grown') await game.addRealm('asia');
  return { game, ann };
}
type Game = Awaited<ReturnType<typeof start>>['game'];

/** Opens a connection that sends any frame, as a changed client would. */
function connect(game: Game, name: string) {
  const { cluster, queue } = (game as unknown as SimulatedGame).judged;
  const { life, running } =
    cluster.regions.get(cluster.world.topology.nodes.find((node) => node.name === name)?.id ?? 0) ?? {};
  assert.ok(life && running?.players);
  const heard: string[] = [];
  const end = { number: 1, delay: undefined, received: (text: string) => void heard.push(text), closed() {} };
  const link = new GatewayLink(queue, { life, players: running.players }, end);
  let id = 0;
  const send = (frame: object) => link.send(JSON.stringify({ id: ++id, ...frame }));
  async function ask(frame: object) {
    send(frame);
    const answer = () => heard.map((text) => JSON.parse(text)).find((each) => each.id === id);
    while (answer() === undefined && !link.isClosed) await game.pass('10 ms');
    await game.pass('1 ms');
    return answer()?.outcome;
  }
  const logIn = async () =>
    (await ask({ call: 'account.logIn', args: { name: 'ann', password: 'of a simulated player' } })).value;
  return { link, send, ask, logIn };
}

for (const shape of ['founded', 'grown'] as const) {
  test(`in a ${shape} world, goods, timers and late loot follow a traveller, who returns and plays through a cut`, async () => {
    const { game, ann } = await start(shape, { zones: 1 });
    await ann.harbour.lend().orThrow();
    await ann.field.trap({ ms: 3_000 }).orThrow();
    await ann.session.travel('asia').orThrow();
    assert.deepEqual(await ann.harbour.me().orThrow(), { ...IN_ASIA, gold: 70 });
    await game.pass('6 s');
    assert.deepEqual(await ann.harbour.me().orThrow(), { ...IN_ASIA, gold: 91 });
    assert.deepEqual(await ann.field.seen().orThrow(), ['asia', 1]);
    await ann.session.travel('eu').orThrow();
    await game.pass('1 s');
    game.cut('asia');
    await ann.field.trap({ ms: 0 }).orThrow();
    await game.pass('1 s');
    assert.deepEqual(await ann.field.seen().orThrow(), ['eu', 2]);
    assert.deepEqual(await ann.harbour.me().orThrow(), { realm: 'eu', gold: 81, trips: 2 });
    game.check();
  });

  test(`in a ${shape} world, a refused traveller stays, and pays nothing`, async () => {
    const { game, ann } = await start(shape, { walking: false });
    const bao = await game.player('bao', 'asia');
    const refused = async (realm: string, refusal: object) => {
      assert.partialDeepStrictEqual(await ann.session.travel(realm), refusal);
      assert.deepEqual(await ann.harbour.me().orThrow(), AT_HOME);
    };
    await refused('Atlantis!', { reason: 'unknown-realm' });
    await refused('eu', { kind: 'done' });
    await game.addRealm('asia', { playersMax: 1 });
    await refused('asia', { reason: 'realm-full' });
    await game.addRealm('asia', { playersMax: 2 });
    await ann.customs.confess({ isBroken: true }).orThrow();
    await assert.rejects(async () => ann.session.travel('asia'), /customs departing returned a value/);
    await ann.customs.confess({ isBroken: false }).orThrow();
    await refused('asia', { reason: 'travel-refused', detail: 'not-from-eu-to-asia' });
    const chen = await game.player('chen');
    await chen.session.travel('asia').orThrow();
    game.cut('asia');
    await refused('asia', { reason: 'realm-away' });
    assert.partialDeepStrictEqual(await bao.session.travel('eu'), { reason: 'realm-away' });
    await game.heal();
    await game.mergeRealm('asia', 'eu', { acceptLoss: true });
    await refused('asia', { reason: 'realm-closed' });
    assert.deepEqual(await bao.harbour.me().orThrow(), { ...AT_HOME, trips: 1 });
    assert.equal(bao.session.realm, 'eu');
  });

  test(`in a ${shape} world, neither a second device nor an old token plays in the former realm`, async () => {
    const { game, ann } = await start(shape);
    ann.session.close();
    const [phone, tablet] = [connect(game, 'node-2'), connect(game, 'node-3')];
    const [{ session, token }] = [await phone.logIn(), await tablet.logIn()];
    const direct = { call: '$travel.$depart', args: { shard: 1, obstacle: null }, commandId: `${session}.1` };
    assert.partialDeepStrictEqual(await phone.ask(direct), { reason: 'not-allowed' });
    const travel = { call: 'session.travel', args: { realm: 'asia' }, commandId: `${session}.2` };
    phone.send(travel);
    assert.partialDeepStrictEqual(await phone.ask(travel), { kind: 'done' });
    await game.pass('100 ms');
    assert.deepEqual([phone.link.isClosed, tablet.link.isClosed], [true, true]);
    const resumed = await connect(game, 'node-1').ask({ call: 'account.resume', args: { token } });
    assert.partialDeepStrictEqual(resumed, { reason: 'token-expired' });
    assert.deepEqual(await (await game.player('ann')).harbour.me().orThrow(), IN_ASIA);
  });
}

test('a realm that is cut off in the middle of a travel sends the traveller away, who plays in the other one', async () => {
  const game = await simulate(made, { walking: true, realms: REALMS });
  (await game.player('ann', 'asia')).session.close();
  const [phone, tablet] = [connect(game, 'asia-2'), connect(game, 'asia-3')];
  const [{ session, token }] = [await phone.logIn(), await tablet.logIn()];
  const { cluster, nemesis, books, queue } = (game as unknown as SimulatedGame).judged;
  const { topology } = cluster.world;
  const inAsia = topology.nodes.filter(({ site }) => site === 'asia').map(({ id }) => Number(id));
  const inward = [1, 2, 3].flatMap((from) => inAsia.map((to) => [from, to] as const));
  phone.send({ call: 'session.travel', args: { realm: 'eu' }, commandId: `${session}.1` });
  // Once the slot has left, the realm hears nothing more: neither the hub's answer, nor its push.
  const hasLeft = () => (books.all as { goldOnItsWay?: number }).goldOnItsWay === 100;
  const look = () => void (hasLeft() ? nemesis.block(inward) : queue.after(50, look));
  look();
  await game.pass('1 s');
  assert.deepEqual([books.all?.goldMinted, tablet.link.isClosed], [90, false]);
  await game.pass('5 s');
  assert.deepEqual([phone.link.isClosed, tablet.link.isClosed], [true, true]);
  const resumed = await connect(game, 'asia-1').ask({ call: 'account.resume', args: { token } });
  assert.partialDeepStrictEqual(resumed, { kind: 'unavailable' });
  assert.deepEqual(await (await game.player('ann')).harbour.me().orThrow(), { ...IN_ASIA, realm: 'eu' });
});

test("a player without holdings can't travel, and a merge still takes them along", async () => {
  const { game } = await start('grown');
  const bare = connect(game, 'asia-1');
  const who = { name: 'bao', password: 'of a simulated player' };
  const { session, token } = (
    await bare.ask({ call: 'account.register', args: who, commandId: 'a nonce of 16 or more' })
  ).value;
  const travel = { call: 'session.travel', args: { realm: 'eu' }, commandId: `${session}.1` };
  assert.partialDeepStrictEqual(await bare.ask(travel), { reason: 'travel-refused', detail: 'not-open' });
  await game.mergeRealm('asia', 'eu', { acceptLoss: true });
  await game.pass('3 s');
  assert.ok(bare.link.isClosed);
  const resumed = await connect(game, 'asia-2').ask({ call: 'account.resume', args: { token } });
  assert.partialDeepStrictEqual(resumed, { reason: 'token-expired' });
});

test('each character travels alone, a banned player stays, and held goods pay no fare', async () => {
  const { game, ann } = await start('founded', { walking: false });
  const { player: other } = await ann.account.characters.create().orThrow();
  const second = await ann.account.characters.play({ player: other }).orThrow();
  await second.session.travel('asia').orThrow();
  assert.deepEqual([ann.session.realm, await ann.harbour.realmOf({ other }).orThrow()], ['eu', 'asia']);
  const sanction = { player: ann.session.player, forMs: 60_000, reason: 'A check.', note: '', report: null, by: 'mia' };
  await game.call('moderation.hold', sanction).orThrow();
  assert.partialDeepStrictEqual(await ann.session.travel('asia'), { reason: 'travel-refused', detail: 'goods-held' });
  await game.call('moderation.ban', sanction).orThrow();
  assert.partialDeepStrictEqual(await ann.session.travel('asia'), { reason: 'player-banned' });
  assert.partialDeepStrictEqual(await second.session.travel('eu'), { reason: 'player-banned' });
});

test("an operator's move sends the player on without a fare, and the twin test agrees", async () => {
  const { game, ann } = await start('founded', { walking: false, twin: true });
  await game.moveToShard(ann, 'economy-3');
  while (ann.session.realm !== 'asia') await game.pass('100 ms');
  assert.deepEqual(await ann.harbour.me().orThrow(), { ...IN_ASIA, gold: 100 });
  assert.deepEqual(await ann.field.seen().orThrow(), ['asia', 0]);
  await ann.session.travel('eu').orThrow();
  await ann.customs.confess({ isBroken: false }).orThrow();
  assert.equal((await ann.session.travel('asia')).kind, 'rejected');
  assert.deepEqual(await ann.harbour.me().orThrow(), { realm: 'eu', gold: 90, trips: 2 });
  assert.equal((await game.twin()).difference, null);
});

test('a test hears of the rows that a traveller leaves behind, unless it accepts their table', async ({ mock }) => {
  const warned = mock.method(process, 'emitWarning', () => {});
  const { game, ann } = await start('founded', { walking: false, zones: 1, staysBehind: ['field.present'] });
  assert.deepEqual(game.leftBehind(ann), []);
  await ann.field.trap({ ms: 60_000 }).orThrow();
  const rows = game.leftBehind(ann);
  assert.partialDeepStrictEqual(rows, [{ table: 'field.traps', row: { player: ann.session.player } }]);
  await ann.session.travel('asia').orThrow();
  assert.deepEqual([game.leftBehind(ann), game.leftBehind(ann, 'eu')], [[], rows]);
  assert.equal(warned.mock.callCount(), 1);
  assert.match(String(warned.mock.calls[0]?.arguments[0]), /rows of field.traps behind in eu.*staysBehind/);
});

test('a running world gains its travel rules and the option realms by a publish', async () => {
  const options = { topology: 'small', stock: [] } as const;
  const on = (realms: boolean) => feature('regional', { maps: tilemaps({ town }, { start: 'town', realms }) });
  const game = await simulate(world({ field: on(false) }, options));
  const ann = await game.player('ann');
  assert.partialDeepStrictEqual(await ann.session.travel('asia'), { reason: 'unknown-realm' });
  await game.publish(world({ field: on(true) }, options));
  await game.publish(world({ field: on(false) }, options));
  await game.publish(world({ field: on(true), customs }, options));
  await game.addRealm('asia');
  await ann.session.travel('asia').orThrow();
  assert.equal(ann.session.realm, 'asia');
});

test('a player can travel to a realm as soon as it has opened', async () => {
  const game = await simulate(made, { staysBehind });
  const ann = await game.player('ann');
  for (const realm of ['asia', 'us']) {
    await game.addRealm(realm);
    await ann.session.travel(realm).orThrow();
  }
  assert.equal(ann.session.realm, 'us');
});

test('world() refuses travel rules outside the economy', () => {
  const regional = feature('regional', {}).travelled((() => {}) as never);
  assert.throws(() => world({ regional }), /move it to a linearizable feature/);
});
