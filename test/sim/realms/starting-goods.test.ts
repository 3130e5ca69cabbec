// Gateways open the holdings of players whose log-in asks for it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { call, feature, holdings, t, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import type { Client } from '../../../src/client/client.ts';
import { DeviceKeys } from '../../../src/client/device-keys.ts';
import { memoryStore } from '../../../src/client/device-store.ts';
import { byAccount, LIST_CHARACTERS } from '../../../src/client/characters.ts';
import { byDevice } from '../../../src/client/proofs.ts';
import { clientAt, type Game, settled, until, who } from '../../support/door-game.ts';

const town = { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
const purse = feature('linearizable', { holdings }).commands({
  rob: call({ takes: { from: t.player } }, (rule, { from }) => rule.holdings.pay(from, rule.player, 1)),
});
const file = world(
  { field, purse },
  { topology: 'small', stock: [], characters: 3, newPlayers: { gold: 50 }, trade: 'gifts' },
);
const SHAPES = { 'one log': {}, shards: { shards: 3 }, realms: { realms: ['eu', 'asia'] } };

const start = async (options: object) => (await simulate(file, { walking: true, ...options })) as unknown as Game;
const asking = (game: Game, gateway = 'node-1', options = {}) =>
  clientAt(game, gateway, { wantsHoldings: true, ...options });

async function goldOf(game: Game, client: Client): Promise<number | string> {
  const held = await settled(game, client.call('holdings.mine', null));
  return held.kind === 'done' ? held.value.gold : held.kind === 'rejected' ? held.reason : held.kind;
}

async function enterAsGuest(game: Game, client: Client): Promise<void> {
  const keys = new DeviceKeys(memoryStore(), ['ws://127.0.0.1/v1/ws']);
  assert.equal((await settled(game, client.prove(byDevice(keys)))).kind, 'done');
}

for (const [shape, options] of Object.entries(SHAPES)) {
  test(`with ${shape}, an account, a guest and a character have their starting goods when the log-in ends, and only once`, async () => {
    const game = await start(options);
    const [ann, guest, hero, again] = [asking(game), asking(game, 'node-2'), asking(game), asking(game, 'node-3')];
    const first = ann.register(who('ann')).then(() => ann.call('holdings.mine', null));
    assert.equal((await settled(game, first)).kind, 'done');
    await enterAsGuest(game, guest);
    const made = await settled(game, ann.askAccount('account.createCharacter', { nonce: 'a' }));
    const { player } = (made.kind === 'done' ? made.value : assert.fail(made.kind)) as { player: number };
    const account = {
      token: () => ann.session?.token,
      isLoggedIn: () => true,
      list: (settle: (listed: never) => void) => void ann.askAccount(LIST_CHARACTERS, null).then(settle as never),
    };
    await settled(game, hero.prove(byAccount(account, player)));
    assert.equal(
      (await settled(game, ann.call('trade.give', { to: guest.player ?? 0, gold: 5, items: [] }))).kind,
      'done',
    );
    await settled(game, again.logIn(who('ann')));
    assert.deepEqual([await goldOf(game, again), await goldOf(game, guest), await goldOf(game, hero)], [45, 55, 50]);
    game.check();
  });

  test(`with ${shape}, a player who enters while the economy is away gets their goods when it returns`, async () => {
    const game = await start(options);
    const hubs = ['hub-1', 'hub-2', 'hub-3'];
    const early = clientAt(game, 'node-1');
    await settled(game, early.register(who('ann')));
    early.close();
    for (const hub of hubs) await game.addNode(hub, { kind: 'global' });
    await game.setMembers('economy', hubs);
    for (const _ of [1, 2]) {
      game.kill('leader of economy');
      await game.pass('2 s');
    }
    const ann = asking(game);
    const entering = ann.logIn(who('ann'), { inLine() {} });
    await game.pass('5 s');
    // With realms, only the hub knows the home of a player without holdings.
    assert.equal(ann.state === 'ready', shape !== 'realms');
    await game.heal();
    assert.equal((await settled(game, entering)).kind, 'done');
    await game.pass('10 s');
    assert.equal(await goldOf(game, ann), 50);
    game.check();
  });
}

test('a resume at another gateway opens holdings that the first one has missed, whatever the player has done since', async () => {
  const game = await start({});
  const first = clientAt(game, 'node-1');
  await settled(game, first.register(who('ann')));
  for (const _ of [1, 2]) await settled(game, first.call('trade.give', { to: 9, gold: 1, items: [] }));
  const stored = first.session;
  first.close();
  const back = asking(game, 'node-2', { stored });
  await until(game, () => back.state === 'ready');
  await game.pass('3 s');
  assert.equal(await goldOf(game, back), 50);
  game.check();
});

test("nobody takes a guest's starting goods, although the guest has made no command", async () => {
  const own = await simulate(file, { walking: true });
  const game = own as unknown as Game;
  const [guest, eve] = [asking(game), asking(game)];
  await enterAsGuest(game, guest);
  await settled(game, eve.register(who('eve')));
  const { purse: robber } = await own.player('ann');
  assert.equal((await robber.rob({ from: eve.player ?? 0 })).kind, 'done');
  const robbed = await robber.rob({ from: guest.player ?? 0 });
  assert.equal(robbed.kind === 'rejected' && robbed.reason, 'may-not-give');
});

test('a client that opens holdings itself gets the answer', async () => {
  const game = await start({});
  const ann = clientAt(game, 'node-1');
  await settled(game, ann.register(who('ann')));
  await game.pass('5 s');
  const opened = await settled(game, ann.call('holdings.open', null));
  assert.equal(opened.kind === 'done' && opened.value.gold, 50);
});

test('a player of a realm that is cut off enters, and gets their goods after the cut, and a resident enters at once', async () => {
  const game = await start(SHAPES.realms);
  const first = clientAt(game, 'asia-1');
  await settled(game, first.register(who('bao')));
  const resident = asking(game, 'asia-1');
  await settled(game, resident.register(who('chen')));
  const [stored, known] = [first.session, resident.session];
  for (const client of [first, resident]) client.close();
  game.cut('asia');
  const chen = asking(game, 'asia-2', { stored: known });
  await until(game, () => chen.state === 'ready', 1);
  const bao = asking(game, 'asia-2', { stored });
  await until(game, () => bao.state === 'ready');
  await game.pass('20 s');
  assert.equal(await goldOf(game, bao), 'unavailable');
  await game.heal();
  await game.pass('15 s');
  assert.equal(await goldOf(game, bao), 50);
  game.check();
});
