// Every cell of the manual's table of roles, asked at a gateway with a key of each role.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, holdings, settings, t, table, world as studioWorld } from 'bluemarble';
import { makeCallerKey } from '../../../src/services/outside/caller-key.ts';
import { rightOf } from '../../../src/services/outside/permissions.ts';
import { issueKey } from '../../../src/services/outside/service-key.ts';
import type { OutsideCall, StaffAnswer } from '../../../src/wire/staff/outside-call.ts';
import { encodeCommand, OF_A_SERVICE } from '../../../src/wire/calls/command.ts';
import { linkIdentity } from '../../../src/system/proofs.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { staffRoles } from '../../../src/wire/staff/staff-calls.ts';
import { characters } from '../../../src/system/characters.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { cellOf, CELLS, exampleOf, STOCK } from '../../support/role-table.ts';
import { type Json, plainSecrets, TinyWorld } from '../../support/tiny-world.ts';

const DAY_MS = 86_400_000;
const vault = feature('linearizable', { secrets: table({ id: t.id }) }).queriesBy('operator', {
  open: call({ returns: t.int }, () => 1),
  guarded: call({ returns: t.int, role: 'lead' }, () => 2),
  tuned: call({ returns: t.int, role: 'designer' }, () => 3),
  common: call({ returns: t.int, role: 'staff' }, () => 4),
});

async function openOffice(own: readonly Feature[] = studioWorld({ vault })) {
  const secrets = plainSecrets();
  const world = new TinyWorld(secrets, own);
  const endsAtMs = world.clock.wallMs() + 30 * DAY_MS;
  const keys = new Map([['world', issueKey(secrets, { name: 'operator', endsAtMs, calls: undefined })]]);
  let ids = 0;
  const ask = async (who: string, name: string, args: unknown, more: Partial<OutsideCall> = {}) => {
    const got: StaffAnswer[] = [];
    const asked = { call: name, args, key: keys.get(who) ?? '', id: `id ${++ids}`, why: 'a test', ...more };
    void world.node.call?.(asked).then((answer) => got.push(answer));
    while (got[0] === undefined) await world.clock.live(10);
    return got[0];
  };
  for (const role of staffRoles) {
    const { number: keyNumber, text } = makeCallerKey(
      secrets,
      { bytes: (count) => new Uint8Array(count) },
      `a-${role}`,
    );
    const limits = { goldADay: 1_000, itemsADay: 5, callsAMinute: 6_000, may: [] };
    await ask('world', 'staff.addCaller', { name: `a-${role}`, role, keyNumber, endsAtMs, ...limits });
    keys.set(role, text);
  }
  return { world, ask };
}

test('only operators search whole tables, stock tables or hidden columns', async () => {
  const { ask } = await openOffice();
  const of = 'vault.secrets';
  for (const args of [
    { of },
    { of, where: { id: 1 }, hidden: true },
    { of: 'staff.callers', where: { role: 'lead' } },
  ]) {
    const cells = [await ask('lead', '$find-rows', args), await ask('operator', '$find-rows', args)].map(cellOf);
    assert.deepEqual(cells, ['no', 'yes']);
  }
});

test("only leads and operators read a player's address, and support removes one that they know", async () => {
  const { world, ask } = await openOffice();
  const address = { issuer: 'mailto:', subject: 'ann@example.com' };
  const steam = { issuer: 'steam', subject: '7' };
  const { player, session } = await world.loggedIn('ann');
  for (const identity of [address, steam]) {
    const args = encodeWith(linkIdentity.args, { player, session, ...identity });
    world.group('auth').propose(encodeCommand({ ...OF_A_SERVICE, call: 'proofs.link', args }), () => undefined);
  }
  for (const who of ['support', 'moderator', 'lead', 'operator', 'world']) {
    const answer = await ask(who, 'proofs.of', { player });
    const shown = who === 'support' || who === 'moderator' ? { ...address, subject: '(hidden)' } : address;
    assert.deepEqual(answer.kind === 'done' && (answer.value as Json)['identities'], [shown, steam], who);
  }
  assert.equal((await ask('support', 'proofs.removeIdentity', { player, ...address })).kind, 'done');
});

test('the table of roles has every stock call for staff', () => {
  assert.deepEqual(
    STOCK.filter((each) => rightOf(each) === undefined).map(({ name }) => name),
    [],
    "add these calls to src/services/outside/staff-roles.ts or to their feature's traits, and run `npm run reference`",
  );
});

test('each role may make the calls that the manual gives it, and no others', async () => {
  const { world, ask } = await openOffice();
  await world.loggedIn('ada');
  const tuning = settings({ fair: t.flag.default(false) });
  const smith = feature('linearizable', { tuning, goods: holdings.with({ kinds: [{ kind: 'axe' }] }) });
  const withOptions = await openOffice(studioWorld({ smith }, { stock: [], characters: 2 }));
  assert.ok(CELLS.length > 70);
  const wrong: string[] = [];
  // The jump pauses all keys, so it comes last.
  const isLast = ({ name }: { readonly name: string }): number => Number(name === 'accounts.jumpNumbers');
  for (const { name, cells } of CELLS.toSorted((a, b) => isLast(a) - isLast(b))) {
    const seen: string[] = [];
    const asking = [characters.name, '$calendar', 'holdings.bags'].some((start) => name.startsWith(start))
      ? withOptions.ask
      : ask;
    for (const role of staffRoles) seen.push(cellOf(await asking(role, name, null, exampleOf(name))));
    if (String(seen) !== String(cells)) wrong.push(`${name}: ${seen.join(' | ')}`);
  }
  assert.deepEqual(wrong, []);
});

test('support takes no land, reads no reports, exports nobody and cancels no erasure', async () => {
  const { ask } = await openOffice();
  const reading = ['cases.list', 'cases.get', 'cases.about', 'reports.evidence', '$personal'];
  for (const name of ['land.assign', 'erasures.keep', ...reading])
    assert.equal(cellOf(await ask('support', name, null, exampleOf(name))), 'no', name);
  assert.equal(cellOf(await ask('support', 'friends.$personal', {}, { as: 1 })), 'no');
});

test("a studio's query is for support, unless it names a role", async () => {
  const { ask } = await openOffice();
  const cells = async (name: string): Promise<readonly string[]> => [
    cellOf(await ask('support', name, null)),
    cellOf(await ask('lead', name, null)),
  ];
  assert.deepEqual(await cells('vault.open'), ['yes', 'yes']);
  assert.deepEqual(await cells('vault.guarded'), ['no', 'yes']);
});

test("a designer's calls are closed to support and moderators, and theirs to a designer", async () => {
  const { ask } = await openOffice();
  const allowed = async (name: string): Promise<readonly string[]> => {
    const roles: string[] = [];
    for (const role of staffRoles) if (cellOf(await ask(role, name, null)) === 'yes') roles.push(role);
    return roles;
  };
  assert.deepEqual(await allowed('vault.tuned'), ['designer', 'lead', 'operator']);
  assert.deepEqual(await allowed('vault.open'), ['support', 'moderator', 'lead', 'operator']);
  assert.deepEqual(await allowed('vault.common'), staffRoles);
});

test('nobody gives an erased player a reset code or a name', async () => {
  const { world, ask } = await openOffice();
  const { player } = await world.loggedIn('ada');
  const code = { ...(exampleOf('proofs.addCode').args as object), player };
  const erase = async (days: number): Promise<void> => {
    const { staffCall = 0 } = await ask('lead', 'erasures.erase', { player, days });
    assert.equal((await ask('operator', 'staff.confirm', null, { confirms: staffCall })).kind, 'done');
  };
  await erase(3);
  assert.equal((await ask('support', 'proofs.addCode', code)).kind, 'done', 'the player may want to cancel it');
  await erase(0);
  assert.match(cellOf(await ask('support', 'proofs.addCode', code)), /is erased/);
  assert.match(cellOf(await ask('world', 'names.assign', { player, name: 'Ada' })), /is erased/);
});
