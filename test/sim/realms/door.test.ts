// Players land in their realm from any gateway.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DeviceKeys } from '../../../src/client/device-keys.ts';
import { memoryStore } from '../../../src/client/device-store.ts';
import { Entrance } from '../../../src/client/entrance.ts';
import { HeardCalls } from '../../../src/client/known-calls.ts';
import type { Player } from '../../../src/client/player.ts';
import { byDevice } from '../../../src/client/proofs.ts';
import { clientAt, clusterOf, settled, SHAPES, start, until, who } from '../../support/door-game.ts';
import { realmsStore, sessionStore } from 'bluemarble/stores';

for (const shape of SHAPES) {
  for (const walking of [true, false]) {
    test(`in a ${shape} world, a player who ${walking ? 'walks' : 'jumps'} travels, and finds their realm from any gateway`, async () => {
      const game = await start(shape, { walking });
      const [ann, eve, bao] = [await game.player('ann'), await game.player('eve'), await game.player('bao', 'asia')];
      for (const { position } of [ann, eve, bao]) await position.enter();
      for (const { field } of [ann, bao, bao]) await field.plant().orThrow();
      await ann.purse.earn().orThrow();
      let [flags, gold]: unknown[] = [];
      const stops = [ann.field.count.watch((count) => (flags = count)), ann.purse.gold.watch((held) => (gold = held))];
      await until(game, () => flags === 1 && ann.position.others.has(eve.session.player));
      await ann.session.travel('asia').orThrow();
      assert.equal(ann.session.realm, 'asia');
      assert.ok(!ann.position.others.has(eve.session.player));
      await ann.field.plant().orThrow();
      await ann.purse.earn().orThrow();
      await until(game, () => flags === 3 && gold === 2 && [...ann.position.things].length === 3);
      assert.deepEqual([...ann.position.others.keys()], [bao.session.player]);
      for (const stop of [...stops, ann.session.close, eve.session.close]) stop();
      assert.equal((await game.player('eve', 'asia')).session.realm, 'eu');
      const again = await game.player('ann', 'eu');
      assert.equal(again.session.realm, 'asia');
      await again.session.travel('eu').orThrow();
      assert.deepEqual([await again.purse.gold().orThrow(), await again.field.count().orThrow()], [2, 1]);
      game.check();
    });
  }
}

for (const shape of SHAPES) {
  test(`in a ${shape} world, a newcomer gets the nearest realm with room, or the one that the game names`, async () => {
    const game = await start(shape);
    await game.addRealm('asia', { playersMax: 1 });
    const [guest, ann, eve] = [clientAt(game, 'node-1'), clientAt(game, 'asia-1'), clientAt(game, 'asia-2')];
    const refused = await settled(game, ann.register(who('ann'), { realm: 'mars' }));
    assert.deepEqual(refused, { kind: 'rejected', reason: 'unknown-realm', detail: 'the realms are eu, asia' });
    await settled(game, ann.register(who('ann'), { realm: 'eu' }));
    const keys = new DeviceKeys(memoryStore(), ['ws://127.0.0.1/v1/ws']);
    await settled(game, guest.prove(byDevice(keys)));
    await game.pass('6 s');
    assert.deepEqual(await settled(game, eve.realms()), {
      kind: 'done',
      value: [
        { name: 'eu', state: 'open', players: 1, playersMax: 5_000, waiting: 0, pingMs: 250 },
        { name: 'asia', state: 'full', players: 1, playersMax: 1, waiting: 0, pingMs: 30 },
      ],
    });
    await settled(game, eve.register(who('eve')));
    assert.deepEqual([guest.realm, ann.realm, eve.realm], ['asia', 'eu', 'eu']);
    const [{ player }, again] = [guest, clientAt(game, 'node-2')];
    guest.close();
    await settled(game, again.prove(byDevice(keys), { realm: 'eu' }));
    assert.deepEqual([again.player, again.isGuest, again.realm], [player, true, 'asia']);
    const named = again.frames.findLast((frame) => frame.includes('"gateways"')) ?? '';
    const { nodes } = clusterOf(game).world.topology;
    assert.deepEqual(
      nodes.filter(({ httpPort }) => named.includes(`:${httpPort}/`)).map(({ site }) => site),
      ['asia', 'asia', 'asia'],
    );
  });

  test(`in a ${shape} world, a realm that is cut off resumes its players, and nobody who has left it`, async () => {
    const game = await start(shape);
    const [bao, chen] = [clientAt(game, 'asia-1'), clientAt(game, 'asia-1')];
    await settled(game, Promise.all([bao.register(who('bao')), chen.register(who('chen'))]));
    await settled(game, Promise.all([bao, chen].map((client) => client.call('holdings.open', null))));
    const [current, stale] = [bao.session, chen.session];
    assert.equal((await settled(game, chen.travel('eu'))).kind, 'done');
    for (const client of [bao, chen]) client.close();
    game.cut('asia');
    const [back, left] = [clientAt(game, 'node-1', { stored: current }), clientAt(game, 'asia-2', { stored: stale })];
    assert.equal((await settled(game, back.ask('purse.earn', {}))).kind, 'done');
    await game.pass('8 s');
    assert.deepEqual([back.realm, left.state, left.realm], ['asia', 'connecting', undefined]);
    const listed = await settled(game, back.realms());
    assert.deepEqual(listed.kind === 'done' && listed.value.map(({ state }) => state), ['away', 'open']);
    await game.heal();
    await until(game, () => left.realm === 'eu');
    game.check();
  });
}

test('while the hub is away, residents log in at home, and no gateway guesses the realm of anybody else', async () => {
  const game = await start('founded');
  for (const [name, realm] of Object.entries({ ann: 'eu', bao: 'asia' }))
    (await game.player(name, realm)).session.close();
  for (const at of [1, 2, 3]) await game.addNode(`hub-${at}`, { kind: 'global' });
  await game.setMembers('economy', ['hub-1', 'hub-2', 'hub-3']);
  for (const _ of [1, 2]) {
    game.kill('leader of economy');
    await game.pass('2 s');
  }
  const [ann, bao, eve] = [clientAt(game, 'asia-1'), clientAt(game, 'asia-1'), clientAt(game, 'asia-1')];
  const waiting = Promise.all([
    ann.logIn(who('ann'), { inLine() {} }),
    eve.register(who('eve'), { realm: 'eu', inLine() {} }),
  ]);
  assert.equal((await settled(game, bao.logIn(who('bao')))).kind, 'done');
  await game.pass('12 s');
  assert.deepEqual([ann.realm, bao.realm, eve.realm], [undefined, 'asia', undefined]);
  await game.heal();
  await settled(game, waiting);
  assert.deepEqual([ann.realm, eve.realm], ['eu', 'eu']);
});

test('a gateway that joins a new realm sends its players to theirs, and each character has a realm of its own', async () => {
  const game = await start('single');
  const nodes = ['asia-1', 'asia-2', 'asia-3'];
  for (const node of nodes) await game.addNode(node, { kind: 'combined' });
  const ann = clientAt(game, 'asia-1');
  await settled(game, ann.register(who('ann')));
  await settled(game, ann.call('holdings.open', null));
  assert.equal(ann.realm, 'eu');
  await game.addRealm('asia', { nodes });
  assert.equal((await settled(game, ann.ask('purse.earn', {}))).kind, 'done');
  assert.deepEqual([ann.realm, ann.dialled.at(-1)?.slice(0, 4)], ['eu', 'node']);
  const { characters } = (await game.player('bao', 'asia')).account;
  const [near, far] = [await characters.create().orThrow(), await characters.create().orThrow()];
  assert.equal((await characters.play(near).orThrow()).session.realm, 'asia');
  (await characters.play({ ...far, realm: 'eu' }).orThrow()).session.close();
  assert.equal((await characters.play(far).orThrow()).session.realm, 'eu');
  game.check();
});

test("a full realm's queue keeps its order over all gateways and through a crash, and a seat waits for its player", async () => {
  const game = await start('founded');
  await game.addRealm('asia', { playersMax: 2 });
  const [ann, bao, chen] = [
    await game.player('ann'),
    await game.player('bao', 'asia'),
    await game.player('chen', 'asia'),
  ];
  const queue = [3, 1, 2].map((at) => clientAt(game, `asia-${at}`));
  const heard: number[] = [];
  for (const [at, client] of queue.entries()) {
    void client.register(who(`late-${at}`), { realm: 'asia', inLine: (place) => (heard[at] = place) });
    await until(game, () => heard[at] === at + 1);
  }
  const places = () => queue.map(({ place, state }) => place ?? state).join();
  assert.partialDeepStrictEqual(await ann.session.travel('asia'), { reason: 'realm-full' });
  bao.session.close();
  game.kill('primary of realm asia');
  await game.pass('15 s');
  await game.heal();
  const back = await game.player('bao', 'asia');
  await game.pass('2 s');
  assert.equal(places(), '1,2,3');
  back.session.close();
  await chen.session.travel('eu').orThrow();
  await until(game, () => places() === 'ready,1,2', 5);
  await until(game, () => places() === 'ready,ready,1', 70);
  await game.addRealm('asia', { playersMax: 3 });
  await until(game, () => places() === 'ready,ready,ready', 5);
  game.check();
});

test("a player who doesn't wait for a full realm gets an error that names the line", async () => {
  const game = await start('founded');
  await game.addRealm('asia', { playersMax: 1 });
  await game.player('bao', 'asia');
  const make = () => ({ client: clientAt(game, 'asia-1'), calls: new HeardCalls() });
  const entrance = new Entrance([], make, memoryStore);
  for (const reason of ['uncertain', 'unavailable']) {
    const failed = entrance.enter(who('chen'), { realm: 'asia' }).catch((error: unknown) => error);
    const { message, ...error } = (await settled(game, failed)) as Error;
    assert.partialDeepStrictEqual(error, { reason });
    assert.match(message, /number 1 in line.*inLine/);
  }
});

test("a merged realm isn't listed, and its gateways, its tokens and its name lead to its heir", async () => {
  const game = await start('founded');
  const [bao, chen] = [clientAt(game, 'asia-1'), clientAt(game, 'asia-1')];
  await settled(game, bao.register(who('bao')));
  const stored = bao.session;
  bao.close();
  await game.mergeRealm('asia', 'eu', { acceptLoss: true });
  const back = clientAt(game, 'asia-2', { stored });
  await settled(game, chen.register(who('chen'), { realm: 'asia' }));
  const listed = await settled(game, back.realms());
  assert.deepEqual(listed.kind === 'done' && listed.value.map(({ name }) => name), ['eu']);
  assert.deepEqual([back.realm, chen.realm], ['eu', 'eu']);
});

test('the stores show the place in the queue, the realm, and the list of realms', async () => {
  const game = await start('single');
  await game.addRealm('eu', { playersMax: 1 });
  const ann = await game.player('ann');
  const session = sessionStore<typeof ann>('at the door');
  void session.enter(() => game.player('eve', 'eu', session.inLine));
  await until(game, () => session.get().place === 1);
  const realms = realmsStore(ann.session);
  const stop = realms.subscribe(() => {});
  await until(game, () => realms.get()?.[0]?.waiting === 1).finally(stop);
  await game.addRealm('eu', { playersMax: 2 });
  await until(game, () => session.get().realm === 'eu');
  assert.equal(session.get().place, undefined);
  session.close();
});

test('each command that a player makes during a travel is done once', async () => {
  const game = await start('founded');
  const ann = await game.player('ann');
  const calls: Promise<{ readonly kind: string }>[] = [ann.session.travel('asia')];
  while (calls.length <= 20) {
    calls.push(ann.purse.earn());
    await game.pass('40 ms');
  }
  assert.deepEqual(new Set((await Promise.all(calls)).map(({ kind }) => kind)), new Set(['done']));
  assert.equal(await ann.purse.gold().orThrow(), 20);
});

test('a player without holdings stays in the first realm of a grown world, wherever they log in', async () => {
  const game = await start('single');
  const enter = async (name: string, gateway: string, how: 'register' | 'logIn', realm?: string) => {
    const client = clientAt(game, gateway);
    await settled(game, client[how](who(name), { realm }));
    const { realm: own } = client;
    client.close();
    return own;
  };
  await enter('earlier', 'node-1', 'register');
  for (const realm of ['asia', 'us']) await game.addRealm(realm);
  assert.equal(await enter('later', 'node-1', 'register', 'eu'), 'eu');
  assert.equal(await enter('merged', 'us-1', 'register', 'us'), 'us');
  await game.mergeRealm('us', 'eu');
  const realms = [];
  for (const name of ['earlier', 'later', 'merged']) realms.push(await enter(name, 'asia-1', 'logIn'));
  assert.deepEqual([...realms, await enter('newcomer', 'asia-1', 'register')], ['eu', 'eu', 'eu', 'asia']);
});

test('a realm beside the name and the password counts like the option', async () => {
  const game = await start('founded');
  const make = () => ({ client: clientAt(game, 'asia-1'), calls: new HeardCalls() });
  const entrance = new Entrance([], make, memoryStore);
  const inEu = (name: string) => ({ ...who(name), realm: 'eu' });
  const entering = [entrance.enter(inEu('ann')), entrance.signUp(inEu('bob'))];
  const players = await settled(game, Promise.all([...entering, entrance.enter(inEu('cid'), { realm: 'asia' })]));
  assert.deepEqual(
    players.map(({ session }) => session.realm),
    ['eu', 'eu', 'asia'],
  );
});

test("a guest's options count in the second argument too", async () => {
  const game = await start('founded');
  await game.addRealm('eu', { playersMax: 1 });
  const make = () => ({ client: clientAt(game, 'asia-1'), calls: new HeardCalls() });
  const entrance = new Entrance([], make, memoryStore);
  // The types refuse these calls, but a page in JavaScript can make them.
  const enter = (first: object | undefined, options: object) => entrance.enter(first as never, options);
  assert.equal((await settled(game, enter(undefined, { realm: 'eu' }))).session.realm, 'eu');
  const places = new Set<number>();
  const inLine = (place: number) => places.add(place);
  for (const first of [undefined, {}, { realm: 'asia' }]) void enter(first, { realm: 'eu', inLine }).outcome();
  await until(game, () => places.size === 3);
});

test('each guest who logs out lets one player of the queue in, and a refused log-out keeps the seat', async () => {
  const game = await start('founded');
  await game.addRealm('asia', { playersMax: 12 });
  const seated: Player<unknown>[] = [];
  for (let guest = 0; guest < 30; guest++) {
    const make = () => ({ client: clientAt(game, `asia-${1 + (guest % 3)}`), calls: new HeardCalls() });
    const entering = new Entrance([], make, memoryStore).enter({ realm: 'asia', inLine() {} }).outcome();
    void entering.then((outcome) => outcome.kind === 'done' && seated.push(outcome.value));
  }
  await until(game, () => seated.length === 12);
  const first = [...seated];
  const refused = await settled(game, Promise.all(first.map(({ session }) => session.logOut())));
  assert.deepEqual(
    new Set(refused.map((outcome) => outcome.kind === 'rejected' && outcome.reason)),
    new Set(['last-proof']),
  );
  await game.pass('5 s');
  assert.equal(seated.length, 12);
  for (const { session } of first) void session.logOut({ abandonGuest: true });
  await until(game, () => seated.length === 24, 4);
  await game.pass('6 s');
  assert.equal(seated.length, 24);
});
