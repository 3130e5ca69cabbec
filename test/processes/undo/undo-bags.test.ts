// An exploit that passed through a vault or a realm's chest is undone, in a studio's world of real processes.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import type { Client } from '../../../src/client/index.ts';
import { type Bag, bagNumber } from '../../../src/wire/economy/bags.ts';
import type { ItemsView } from '../../../src/wire/economy/goods.ts';
import { ExploitedWorld, type Found } from '../../support/exploited-world.ts';
import { untilNight } from '../../support/nightly.ts';
import { valueOf } from '../../support/players.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { connect } from 'bluemarble/client';
import type { havenOnMaps } from '../../support/haven-world.ts';
import { allUp, until } from '../../support/real-world.ts';

const BANK = readFileSync(new URL('../../support/bank-world.ts', import.meta.url), 'utf8');
const COMMANDS = ['bank.build', 'bank.dig', 'bank.store', 'bank.fetch'];

test('all stone of an exploit is taken from the cheat, a vault and a third player', { skip: untilNight }, async (t) => {
  const world = await ExploitedWorld.openWith(t, BANK, '--engine', 'archive=sqlite:');
  const [cheat, third] = (await world.enter('player', 2, COMMANDS)) as [Client, Client];
  const printed = async (...words: string[]): Promise<string> => {
    const { code, out, err } = await world.run(...words).ran;
    assert.equal(code, 0, out + err);
    return out;
  };
  const { id, bag } = valueOf(await cheat.ask('bank.build')) as { id: number; bag: Bag };
  for (let time = 0; time < 3; time++) valueOf(await cheat.ask('bank.dig'));
  valueOf(await cheat.ask('bank.store', { id, stone: 120 }));
  valueOf(await third.ask('bank.fetch', { id, stone: 70 }));

  const { plan } = await waitUntil('the audit log has the last move', async () => {
    const { code, out } = await world.run('world', 'undo', 'bank.dig', '--from', '1h', '--json').ran;
    const found = code === 0 && (JSON.parse(out) as Found);
    return found && found.players.length === 3 && found;
  });
  const number = String(plan);
  assert.match(await printed('world', 'undo', number, '--judge', 'others=guilty'), /\(a bag\) +guilty +50 × stone/);
  await printed('world', 'undo', number, '--hold', '1h');
  const { waitsFor } = await world.jsonOf<{ readonly waitsFor: number }>(number, '--do', '--why', 'ticket 9');
  await world.confirm(waitsFor);
  assert.match(await printed('world', 'undo', number, '--do'), /150 × stone/);
  for (const each of [cheat, third])
    assert.deepEqual((valueOf(await each.ask('holdings.mine')) as ItemsView).stacks, []);
  assert.match(
    await printed('world', 'audit', 'bag', bag),
    new RegExp(`70 × stone from bag ${bagNumber(bag)} to player`),
  );

  assert.match(
    await printed('player', 'release', String(bagNumber(bag)), '--why', 'done'),
    /^Bag \d+ isn't held any more/,
  );
  assert.match(await printed('player', 'hold', bag, '--for', '1h', '--reason', 'a second look'), /^Bag \d+ is held/);
  await printed('world', 'undo', number, '--give-back', bag, '--why', 'a mistake');
  const moved = { bag: bagNumber(bag), player: 2, stacks: [{ kind: 'stone', count: 20 }] };
  await printed('feature', 'call', 'holdings.move', JSON.stringify(moved), '--why', 'ticket 10');
  assert.match(
    await printed('feature', 'call', 'holdings.of', JSON.stringify({ player: moved.bag }), '--json'),
    /"count":30/,
  );
});

const HAVEN = readFileSync(new URL('../../support/haven-world.ts', import.meta.url), 'utf8');

test("an exploit's wood is taken from a corpse in another realm than the hub's", { skip: untilNight }, async (t) => {
  const world = await ExploitedWorld.openWith(t, `${HAVEN}export default havenOnMaps;`, '--realms', 'eu,asia');
  const addresses = (await until(world.up, allUp)).nodes.flatMap(({ playersAt = [] }) => playersAt);
  const me = await connect<typeof havenOnMaps>(addresses).enter(
    { name: 'bao', password: 'a long enough password' },
    { realm: 'asia' },
  );
  t.after(() => me.session.close());
  await me.position.enter().orThrow();
  await me.haven.chop().orThrow();
  const id = await me.haven.slay({ place: await me.land.spawn().orThrow(), victim: me.session.player }).orThrow();
  const { plan } = await waitUntil('the audit log has the corpse', async () => {
    const { code, out } = await world.run('world', 'undo', 'haven.chop', '--from', '1h', '--json').ran;
    const found = code === 0 && (JSON.parse(out) as Found);
    return found && found.players.length === 2 && found;
  });
  const { out: listed } = await world.run('feature', 'call', 'holdings.bags', '{}', '--json').ran;
  assert.match(listed, /"gold":100,"used":2/);
  assert.doesNotMatch(listed, /incomplete/);
  await world.jsonOf(String(plan), '--judge', 'others=guilty');
  await world.confirm((await world.jsonOf<{ waitsFor: number }>(String(plan), '--do', '--why', 'ticket 9')).waitsFor);
  await world.jsonOf(String(plan), '--do');
  await waitUntil('the corpse has no wood', async () => (await me.haven.look({ id }).orThrow()).wood === 0);
});
