// An operator closes a call or bans a player inside a realm that is cut off from the hub.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { NodeId } from '../../../src/base/id.ts';
import { feature, holdings, tilemaps, world } from '../../../src/index.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { withFirstRealms } from '../../../src/services/changes/first-realms.ts';
import { issueKey } from '../../../src/services/outside/service-key.ts';
import { findRealm, nodesOfRealm } from '../../../src/services/topology/realms.ts';
import type { LoggedIn } from '../../../src/wire/calls/calls.ts';
import type { StaffAnswer } from '../../../src/wire/staff/outside-call.ts';
import {
  CLOSE_IN_REALM,
  CLOSED_IN_REALMS,
  SANCTIONS_AT_ONCE,
  UNREACHED_LOGS,
} from '../../../src/wire/staff/sanction-calls.ts';
import { SANCTION_IN_REALM } from '../../../src/wire/staff/realm-sanctions.ts';
import { SeedWorld } from '../../support/seed-world.ts';
import { plainSecrets } from '../../support/tiny-world.ts';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
const farm = feature('linearizable', { holdings }).commands({
  harvest: (call) => void call.holdings.earn(call.player, 500),
});
const game = world({ field, farm }, { topology: 'small', stock: [] });
const HARVEST = { realm: 'asia', call: 'farm.harvest', reason: 'it pays too much' };

async function twoRealms() {
  const plain = withAllFeatures(firstTopology({ world: 'realms' }, game), game);
  const topology = withFirstRealms(plain, ['eu', 'asia'], worldFeatures(game));
  const seed = new SeedWorld(topology, game);
  await seed.clock.live(3_000);
  const nodesOf = (name: string) =>
    nodesOfRealm(topology, findRealm(topology, name)).map(({ id }) => id) as [NodeId, ...NodeId[]];
  const [eu, asia] = [nodesOf('eu'), nodesOf('asia')];
  let made = 0;
  const order = async (at: NodeId, call: string, args: unknown = null): Promise<StaffAnswer> => {
    const key = issueKey(plainSecrets(), { name: 'ole', endsAtMs: seed.clock.wallMs() + 60_000, calls: undefined });
    const answers: StaffAnswer[] = [];
    const asked = seed.node(at).call?.({ call, args, key, id: `order-${++made}`, why: 'a test' }) ?? assert.fail();
    void asked.then((answer) => answers.push(answer));
    while (answers.length === 0) await seed.clock.live(10);
    return asked;
  };
  const harvester = async (name: string, at: NodeId, way = 'account.register') => {
    const link = seed.link(at);
    const ask = async (call: string, args: object | null, commandId: string) => {
      const id = link.send({ call, args, commandId });
      while (link.outcome(id) === undefined) await seed.clock.live(10);
      return link.outcome(id) ?? {};
    };
    const { value } = await ask(way, { name, password: 'long enough' }, `${name}${++made}`.padEnd(16, '-'));
    const { session, player, token } = value as LoggedIn;
    const play = async (call: string): Promise<unknown> => {
      const { kind, reason } = await ask(call, null, `${session}.${++made}`);
      return reason ?? kind;
    };
    await play('holdings.open');
    return Object.assign(() => play('farm.harvest'), { player, link, token });
  };
  const link = (how: 'cut' | 'mend'): void => {
    for (const one of eu) for (const other of asia) seed.network[how](one, other);
  };
  const restartAsia = async (): Promise<void> => {
    for (const node of asia) await seed.stop(node);
    for (const node of asia) seed.start(node);
    for (const one of asia) for (const other of asia) seed.network.mend(one, other);
  };
  return { seed, eu: eu[0], asia: asia[0], order, harvester, link, restartAsia };
}

test('a cut realm closes a call by itself, and keeps it closed until an operator opens it there', async () => {
  const { seed, eu, asia, order, harvester, link } = await twoRealms();
  const [ann, bao] = [await harvester('ann', eu), await harvester('bao', asia)];
  assert.equal(await bao(), 'done');
  await seed.clock.live(1_000);
  link('cut');
  assert.deepEqual(await order(asia, CLOSE_IN_REALM, { ...HARVEST, isClosed: true }), { kind: 'done', value: [] });
  assert.deepEqual([await ann(), await bao()], ['done', 'call-closed']);

  // The hub's first change must still arrive.
  await order(eu, 'moderation.close', { call: 'farm', reason: 'a look' });
  assert.match(JSON.stringify(await order(eu, UNREACHED_LOGS)), /"value":\["[^"]*asia/);
  assert.match(JSON.stringify(await order(eu, CLOSE_IN_REALM, { ...HARVEST, isClosed: false })), /asia/);
  link('mend');
  await seed.clock.live(3_000);
  await order(eu, 'moderation.open', { call: 'farm' });
  assert.partialDeepStrictEqual(await order(eu, CLOSED_IN_REALMS), { value: [HARVEST] });
  assert.deepEqual(await order(eu, UNREACHED_LOGS), { kind: 'done', value: [] });
  assert.deepEqual([await ann(), await bao()], ['done', 'call-closed']);
  assert.deepEqual(await order(eu, CLOSE_IN_REALM, { ...HARVEST, isClosed: false }), { kind: 'done', value: [] });
  assert.equal(await bao(), 'done');
});

test("a realm closes no log-in, nothing in the hub's realm, and no more calls than it can list", async () => {
  const { asia, order } = await twoRealms();
  const close = async (more: object): Promise<unknown> => {
    const answer = await order(asia, CLOSE_IN_REALM, { ...HARVEST, isClosed: true, ...more });
    return answer.kind === 'rejected' ? answer.reason : answer.kind;
  };
  assert.equal(await close({ call: 'account.logIn' }), 'always-open');
  assert.equal(await close({ realm: 'eu' }), 'no-such-realm');
  assert.equal(await close({ call: '' }), 'bad-arguments');
  for (let n = 0; n < SANCTIONS_AT_ONCE; n++) assert.equal(await close({ call: `farm.call${n}` }), 'done');
  assert.deepEqual([await close({}), await close({ call: 'farm.call0' })], ['too-many-closed', 'done']);
});

const DAY_MS = 86_400_000;
const BAN = { realm: 'asia', kind: 'ban', forMs: DAY_MS, reason: 'a cheat', mayShorten: false };

test("a cut realm's ban ends the session, and joins the world's record beside what staff did elsewhere", async () => {
  const { seed, eu, asia, order, harvester, link } = await twoRealms();
  const [bao, chen, dai] = [await harvester('bao', asia), await harvester('chen', asia), await harvester('dai', asia)];
  await order(eu, 'moderation.mute', { player: dai.player, reason: 'rude', forMs: 9 * DAY_MS });
  await seed.clock.live(1_000);
  link('cut');
  for (const { player } of [bao, chen])
    assert.partialDeepStrictEqual(await order(asia, SANCTION_IN_REALM, { ...BAN, player }), { kind: 'done' });
  await order(asia, SANCTION_IN_REALM, { ...BAN, kind: 'mute', player: dai.player });
  await seed.clock.live(300);
  assert.match(bao.link.closing?.reason ?? '', /banned/);
  assert.equal(await dai(), 'done');
  await order(eu, 'moderation.ban', { player: bao.player, reason: 'a minute', forMs: 60_000 });
  await order(eu, 'moderation.ban', { player: chen.player, reason: 'a week', forMs: 7 * DAY_MS });
  await order(eu, 'moderation.unmute', { player: dai.player });
  link('mend');
  await seed.clock.live(8_000);
  const record = async (): Promise<unknown> => {
    const answer = await order(eu, 'moderation.list', { player: null });
    const list = (answer.kind === 'done' ? answer.value : []) as readonly Record<string, unknown>[];
    return list.map(({ player, kind, reason, by }) => `${player} ${kind} ${reason} ${by}`).sort();
  };
  const others = [`${chen.player} ban a week ole`, `${dai.player} mute a cheat ole`];
  assert.deepEqual(await record(), [`${bao.player} ban a cheat ole`, ...others]);

  await order(eu, 'moderation.unban', { player: bao.player });
  await seed.clock.live(5_000);
  assert.deepEqual(await record(), others);
  assert.equal(await (await harvester('bao', asia, 'account.logIn'))(), 'done');
});

test("a realm keeps the longer of its own bans, lifts them, and bans nobody who doesn't live there", async () => {
  const { seed, eu, asia, order, harvester, link } = await twoRealms();
  const [ann, bao] = [await harvester('ann', eu), await harvester('bao', asia)];
  await seed.clock.live(1_000);
  link('cut');
  const ban = (more: object) => order(asia, SANCTION_IN_REALM, { ...BAN, player: bao.player, ...more });
  assert.partialDeepStrictEqual(await ban({ player: ann.player }), { reason: 'no-such-player' });
  assert.partialDeepStrictEqual(await ban({ realm: 'eu' }), { reason: 'no-such-realm' });
  assert.partialDeepStrictEqual(await ban({ kind: 'closed' }), { reason: 'bad-arguments' });
  await ban({});
  assert.partialDeepStrictEqual(await ban({ forMs: 1_000 }), { value: { isLongerKept: true } });
  assert.deepEqual(await ban({ forMs: 0 }), {
    kind: 'done',
    value: { untilMs: 0, isLongerKept: false, unreached: [] },
  });
  link('mend');
  await seed.clock.live(8_000);
  assert.match(JSON.stringify(await order(eu, 'moderation.list', { player: bao.player })), /"value":\[\]/);
  assert.equal(await (await harvester('bao', asia, 'account.logIn'))(), 'done');
});

test("a realm's ban outlasts a restart during the cut, and then counts as one call of staff", async () => {
  const { seed, eu, asia, order, harvester, link, restartAsia } = await twoRealms();
  const [bao, chen] = [await harvester('bao', asia), await harvester('chen', asia)];
  await seed.clock.live(1_000);
  link('cut');
  await order(asia, SANCTION_IN_REALM, { ...BAN, player: bao.player });
  await restartAsia();
  link('cut');
  const answersAfterResume = async (token: string): Promise<readonly unknown[]> => {
    const next = seed.link(asia);
    const ask = async (asked: Record<string, unknown>) => {
      const id = next.send(asked);
      while (next.outcome(id) === undefined) await seed.clock.live(10);
      return next.outcome(id) ?? {};
    };
    let resumed;
    while ((resumed = await ask({ call: 'account.resume', args: { token } }))['kind'] !== 'done')
      await seed.clock.live(250);
    const commandId = `${(resumed['value'] as LoggedIn).session}.100`;
    const answers = [await ask({ call: 'holdings.mine' }), await ask({ call: 'farm.harvest', args: null, commandId })];
    return answers.map(({ kind, reason }) => reason ?? kind);
  };
  await seed.clock.live(3_000);
  assert.deepEqual(await answersAfterResume(bao.token), ['player-banned', 'player-banned']);
  assert.deepEqual(await answersAfterResume(chen.token), ['done', 'done']);
  link('mend');
  await seed.clock.live(8_000);
  const unban = await order(eu, 'moderation.unban', { player: bao.player });
  assert.partialDeepStrictEqual(unban, { kind: 'done', staffCall: 2 });
});
