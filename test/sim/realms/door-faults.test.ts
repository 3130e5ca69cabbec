// Players get into their realm, and only they do, while its gateways have faults.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Gateway } from '../../../src/services/gateway/gateway.ts';
import type { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { addressOfNode } from '../../../src/sim/simulate/simulated-client.ts';
import { clientAt, clusterOf, type Game, settled, start, until, who } from '../../support/door-game.ts';

const idOf = (game: Game, name: string): number =>
  clusterOf(game).world.topology.nodes.find((node) => node.name === name)?.id ?? 0;

function doorOf(game: Game, name: string) {
  const gateway = clusterOf(game).running().get(idOf(game, name))?.players as Gateway;
  return gateway.parts.door ?? assert.fail(name);
}

test('a player who resumes at a gateway that reaches nobody soon tries another', async () => {
  const game = await start('founded');
  const first = clientAt(game, 'asia-2');
  await settled(game, first.register(who('bao')));
  const stored = first.session;
  first.close();
  (game as unknown as SimulatedGame).judged.nemesis.cut(idOf(game, 'asia-2'), 'isolated', 0);
  await game.pass('3 s');
  const urls = ['asia-2', 'asia-3'].map((name) => addressOfNode(clusterOf(game), idOf(game, name)));
  const back = clientAt(game, 'asia-2', { stored, urls });
  await until(game, () => back.state === 'ready', 5);
});

test('a log-in that waits at the door while the password changes stays out', async (t) => {
  const game = await start('founded');
  const [owner, thief] = [clientAt(game, 'asia-1'), clientAt(game, 'asia-1')];
  await settled(game, owner.register(who('bao')));
  const [door, slowHome] = [doorOf(game, 'asia-1'), Promise.withResolvers<void>()];
  const admitLater: typeof door.admit = (...knock) => slowHome.promise.then(() => door.admit(...knock));
  const { mock } = t.mock.method(door, 'admit', admitLater, { times: 1 });
  const attempt = thief.logIn(who('bao'));
  await until(game, () => mock.callCount() === 1);
  const change = { old: who('bao').password, password: 'a better password' };
  assert.equal((await settled(game, owner.askAccount('account.changePassword', change))).kind, 'done');
  await until(game, () => owner.state !== 'ready');
  slowHome.resolve();
  assert.partialDeepStrictEqual(await settled(game, attempt), { reason: 'wrong-credentials' });
});

test("one player's travels can't flood the keepers of another realm", async (t) => {
  const game = await start('founded');
  await game.addRealm('eu', { playersMax: 1 });
  await game.player('ann', 'eu');
  const bao = clientAt(game, 'asia-1', { findsGateways: false });
  await settled(game, bao.register(who('bao')));
  const { mock } = t.mock.method(doorOf(game, 'asia-1'), 'reserve');
  const [first] = await settled(game, Promise.all(Array.from({ length: 60 }, () => bao.travel('eu'))));
  assert.partialDeepStrictEqual(first, { reason: 'realm-full' });
  assert.ok(mock.callCount() < 30, `${mock.callCount()} requests`);
});

test('a newcomer at a realm that is cut off gets in at the last of their addresses', async () => {
  const game = await start('founded');
  const addressOf = (name: string) => addressOfNode(clusterOf(game), idOf(game, name));
  const urls = ['asia-1', 'asia-2', 'asia-3', 'node-1'].map(addressOf);
  game.cut('asia');
  for (const name of ['bao', 'chen']) {
    const client = clientAt(game, 'asia-1', { urls });
    const outcome = await settled(game, client.register(who(name)));
    assert.deepEqual([outcome.kind, client.realm], ['done', 'eu']);
    await game.pass('15 s');
  }
});
