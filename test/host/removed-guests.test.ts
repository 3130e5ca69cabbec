// `remove-guests` keeps everybody who has played, commands still find a removed guest, and `erase` is safe to run twice.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world as studioWorld } from 'bluemarble';
import { connect } from '../../src/client/index.ts';
import { confirmCall } from '../../src/host/staff/confirm/confirm.ts';
import { erasePlayer } from '../../src/host/staff/erasures.ts';
import { exportPlayer } from '../../src/host/staff/export-player.ts';
import { type AskWorld, removeGuests, sweepGuests } from '../../src/host/staff/remove-guests.ts';
import { showPlayer } from '../../src/host/staff/who.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { chat } from '../../src/stock/chat.ts';
import { names } from '../../src/system/names.ts';
import { READ_MAX } from '../../src/world/personal/find-rows.ts';
import { AskedGroup } from '../support/asked-group.ts';
import { DAY_MS, digestOf, IdleWorld, valueIn } from '../support/idle-world.ts';
import { untilNight } from '../support/nightly.ts';
import { type StaffCommand, StaffedWorld } from '../support/staffed-world.ts';
import { socketTo } from '../support/tiny-socket.ts';
import { TinyWorld } from '../support/tiny-world.ts';

const why = 'a test';
const REMOVAL = { days: 30, why };

const diary = feature('linearizable', {
  pages: table({ player: t.player.key }),
  parties: table({ party: t.id, members: t.list(t.player, 4) }),
}).commands({
  write: ({ pages, player }) => void pages.put({ player }),
  party: ({ parties, player }) => void parties.insert({ members: [player] }),
  crowd: ({ parties }) => {
    for (let made = 0; made < 100; made++) parties.insert({ members: [] });
  },
});

test("a guest with a name, a message or a row in a studio's feature stays", async () => {
  const world = new IdleWorld();
  const others = [...studioWorld({ diary }), names, chat] as readonly unknown[] as readonly Feature[];
  const economy = new AskedGroup([...world.economy.features, ...others]);
  const idle = Object.assign(world, { economy }).holder();
  // The guest's party is on the second page of its table.
  for (let made = 0; made < READ_MAX; made += 100) valueIn(economy.ask(idle, 'diary.crowd'));
  valueIn(economy.ask(world.holder(), 'diary.party'));
  valueIn(economy.ask(world.holder(), 'diary.write'));
  valueIn(economy.ask(world.holder(), 'names.claim', { name: 'Ada' }));
  valueIn(economy.ask(world.holder(), 'chat.say', { channel: 'region', text: 'hello' }));
  world.auth.timeMs += 30 * DAY_MS;
  const silent: AskWorld = async (call, args, more) =>
    more?.region === 'economy' ? undefined : world.ask(call, args, more);
  assert.equal(await sweepGuests(REMOVAL, { ask: silent, logs: world.logs }), undefined);
  assert.deepEqual(await sweepGuests(REMOVAL, world), { guests: 1, kept: 4 });
  assert.equal(economy.query(idle, 'holdings.mine').kind, 'rejected');
});

/** Guest 1 gets gold just before the removal, and guest 2 gets a row. Guest 3 gets nothing. */
function overtakingWorld(second: 'holder' | 'guest' = 'holder') {
  const world = new IdleWorld();
  const own = [...studioWorld({ diary })] as readonly unknown[] as readonly Feature[];
  Object.assign(world, { economy: new AskedGroup([...world.economy.features, ...own]) });
  for (const kind of ['holder', second, 'holder'] as const) world[kind]();
  world.auth.timeMs += 30 * DAY_MS;
  const giver = world.holder();
  const sweep = (lostCall = '') => {
    const ask: AskWorld = async (call, args, more) => {
      if (call === 'idle-guests.remove') {
        valueIn(world.economy.ask(giver, 'trade.give', { to: 1, gold: 5, items: [] }));
        valueIn(world.economy.ask(2, 'diary.write'));
      }
      return call === lostCall ? undefined : world.ask(call, args, more);
    };
    return sweepGuests(REMOVAL, { ask, logs: world.logs });
  };
  return { world, sweep };
}

test('a guest who gets gold or a row during their removal keeps everything, also after a broken run', async () => {
  for (const lostCall of ['', 'idle-holdings.close', 'idle-guests.bringBack']) {
    const { world, sweep } = overtakingWorld();
    assert.deepEqual(await sweep(lostCall), lostCall === '' ? { guests: 1, kept: 2 } : undefined);
    world.auth.restart();
    assert.deepEqual(await sweep(), { guests: 0, kept: 2 });
    world.auth.timeMs += 30 * DAY_MS;
    const kindsOf = (guest: number) =>
      `${world.comeBack(guest).kind} ${world.economy.query(guest, 'holdings.mine').kind}`;
    assert.deepEqual([1, 2, 3].map(kindsOf), ['done done', 'done done', 'rejected rejected']);
    assert.equal(world.guest(), 5);
  }
});

test('the run after a broken one also brings back a guest who has a row, but no holdings', async () => {
  const { world, sweep } = overtakingWorld('guest');
  await sweep('idle-guests.bringBack');
  assert.deepEqual([await sweep(), world.comeBack(2).kind], [{ guests: 0, kept: 2 }, 'done']);
});

test('two days after a broken run, the devices are gone, and the command names those guests', async () => {
  const { world, sweep } = overtakingWorld();
  await sweep('idle-guests.bringBack');
  world.auth.timeMs += 2 * DAY_MS;
  const named: number[] = [];
  await sweepGuests(REMOVAL, { ask: world.ask, logs: world.logs, overtaken: (guests) => named.push(...guests) });
  assert.deepEqual(named, [1, 2]);
});

test('the holdings of a guest stay while a letter to them waits', () => {
  const world = new IdleWorld();
  const [from, to] = [world.holder(), world.holder()];
  valueIn(world.economy.ask(from, 'mail.send', { to, text: 'for you', gold: 50, items: [] }));
  assert.deepEqual(valueIn(world.economy.serve('idle-holdings.close', { guests: [to] })), []);
});

test('the client says that it keeps the key of a guest, so the days hold for a key in memory', async () => {
  const sent: string[] = [];
  const WebSocket = socketTo(new TinyWorld(), (text) => sent.push(text) < 0);
  const me = await connect<unknown>('ws://127.0.0.1:7408', { WebSocket }).enter({ remember: false });
  me.session.close();
  assert.match(sent.find((text) => text.includes('enterAsGuest')) ?? '', /"isKept":true/);
});

/** Runs a command as a person does, and returns its exit code with all that it said. */
async function said(world: StaffedWorld, command: StaffCommand): Promise<string> {
  const { code, out, err } = await world.run((options, ports) => command({ ...options, isJson: false }, ports));
  return `${code} ${out}${err}`;
}

function erase(world: StaffedWorld, player: number, days: number): Promise<string> {
  return said(world, (...rest) => erasePlayer({ player: `${player}`, why, days, isCancelled: false }, ...rest));
}

async function waitingIn(world: StaffedWorld): Promise<readonly number[]> {
  const calls = await world.valueOf<readonly { readonly staffCall: number }[]>('staff.waiting', { after: 0 });
  return calls.map(({ staffCall }) => staffCall);
}

/** Makes a guest, who then makes these commands. */
async function guestWho(world: StaffedWorld, device: string, calls: object = {}): Promise<number> {
  const link = world.seed.link();
  const proof = { device: device.padEnd(32, '0'), key: digestOf('key'), name: 'phone', isKept: true };
  const entered = await link.call('account.enterAsGuest', proof);
  assert.equal(entered['kind'], 'done', JSON.stringify(entered));
  const { player, session } = entered['value'] as Record<'player' | 'session', number>;
  for (const [place, [call, args]] of Object.entries({ 'holdings.open': null, ...calls }).entries()) {
    const outcome = await link.call(call, args, `${session}.${place + 1}`);
    assert.equal(outcome['kind'], 'done', `${call} ${JSON.stringify(outcome)}`);
  }
  return player;
}

async function removesOnlyIdle(world: StaffedWorld): Promise<void> {
  const idle = await guestWho(world, 'a');
  await guestWho(world, 'b', { 'guilds.found': { name: 'Wanderers' } });
  await guestWho(world, 'c', { 'friends.add': { player: (await world.enter()).player } });
  await world.valueOf('moderation.ban', { player: idle, reason: 'a bot', forMs: 20 * DAY_MS });
  assert.match(await said(world, (...rest) => showPlayer({ player: `${idle}`, why }, ...rest)), /log-in #/);
  world.seed.clock.leap(3 * DAY_MS);
  await world.seed.ready();
  const removal = await said(world, (...rest) => removeGuests({ days: 2, why }, ...rest));
  assert.match(removal, /^0 Guests removed: 1\.\nGuests who stay.*: 2\./);
  const shown = await said(world, (...rest) => showPlayer({ player: `${idle}`, why }, ...rest));
  assert.match(shown, /^0 .*\(removed guest\)[^]*a bot/);
  assert.match(await said(world, (...rest) => exportPlayer({ player: `${idle}`, why }, ...rest)), /^0 [^]*a bot/);
  await world.valueOf('moderation.unban', { player: idle });
  assert.match(await erase(world, idle, 0), /^0 .*removed guest.*needs a second person/);
  for (const staffCall of await waitingIn(world)) assert.equal((await world.confirm(staffCall)).kind, 'done');
  assert.match(await erase(world, 99, 0), /^2 Nobody is called/);
}

async function erasesOnce(world: StaffedWorld): Promise<void> {
  const { player } = await world.enter();
  assert.match(await erase(world, player, 3), /^0 .*needs a second person/);
  assert.match(await erase(world, player, 3), /^0 .*already waits/);
  const [first = 0, ...more] = await waitingIn(world);
  assert.deepEqual(more, []);
  const { staffCall: late = 0 } = await world.ask('erasures.erase', { player });
  assert.equal((await world.confirm(first)).kind, 'done');
  const scheduled = await world.valueOf('erasures.list', { before: null });
  assert.match(await erase(world, player, 3), /^0 .*already scheduled/);
  assert.match(await said(world, (...rest) => confirmCall(late, ...rest)), /^1 [^]*would postpone/);
  assert.deepEqual(await world.valueOf('erasures.list', { before: null }), scheduled);
  await world.valueOf('staff.decline', { staffCall: late });
  assert.match(await erase(world, player, 0), /^0 .*needs a second person/);
  for (const staffCall of await waitingIn(world)) assert.equal((await world.confirm(staffCall)).kind, 'done');
  assert.match(await erase(world, player, 0), /^0 .*is erased already/);
  assert.deepEqual(await waitingIn(world), []);
}

test('staff erase players and remove guests', { skip: untilNight }, async (context) => {
  const world = await StaffedWorld.open(context);
  await context.test('a second `erase` changes nothing, unless it comes sooner', () => erasesOnce(world));
  await context.test('a guild or a friend keeps a guest, and a removed one keeps their number', () =>
    removesOnlyIdle(world),
  );
});
