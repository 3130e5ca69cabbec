// Staff commands do what the manual's page about players says, against a world in this process.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import test from 'node:test';
import { digest } from '../../src/adapters/node/keys/secrets.ts';
import { toBase64Url } from '../../src/base/base64url.ts';
import { done } from '../../src/base/errors.ts';
import { showAudit } from '../../src/host/staff/audit.ts';
import { makeCall } from '../../src/host/staff/calls.ts';
import { type GiftRequest, sendGift } from '../../src/host/staff/gift/send-gift.ts';
import { resetPlayer } from '../../src/host/staff/reset.ts';
import { imposeOn, liftFrom, listSanctions } from '../../src/host/staff/sanctions.ts';
import { PlayerSet } from '../../src/wire/player-sets.ts';
import { untilNight } from '../support/nightly.ts';
import { REGION } from '../support/seed-world.ts';
import { hire } from '../support/staff-keys.ts';
import { StaffedWorld } from '../support/staffed-world.ts';
import { onPlan, perform } from '../support/undo-steps.ts';

const content = { gold: 100, text: 'sorry', days: 30, items: [] };

interface Sent {
  readonly gift: number;
  readonly players: number;
  readonly staffCall: number;
}

function send(world: StaffedWorld, request: Partial<GiftRequest>) {
  return world.run((...rest) => sendGift({ ...content, to: 'all', why: 'an outage', ...request }, ...rest));
}

async function sent(world: StaffedWorld, request: Partial<GiftRequest>): Promise<Sent> {
  const { code, out, err } = await send(world, request);
  assert.equal(code, 0, err);
  return JSON.parse(out) as Sent;
}

test('`gift`', { skip: untilNight }, async (t) => {
  const world = await StaffedWorld.open(t);
  const ann = await world.enter();

  await t.test('continues the gift to all that an earlier release began, and never gives it again', async () => {
    const parts = new PlayerSet([ann.player]).parts.map((each) => ({ ...each, players: toBase64Url(each.players) }));
    const { gift } = await world.valueOf<Sent>('gifts.address', {
      list: digest(JSON.stringify([content, parts])),
      parts,
    });
    const args = JSON.stringify({ gift, players: 1, ...content });
    const order = { call: 'gifts.open', args, region: undefined, why: 'an outage', id: `gift-${gift}` };
    await world.run((...rest) => makeCall(order, ...rest));
    await world.enter();
    const again = await sent(world, {});
    assert.deepEqual([again.gift, again.players], [gift, 1]);
    assert.equal((await world.confirm(again.staffCall)).kind, 'done');
    assert.match((await send(world, {})).err, /sent before/);
  });

  await t.test('gives the same once, and again with another text', async () => {
    const first = await sent(world, { text: 'once' });
    await world.confirm(first.staffCall);
    assert.match((await send(world, { text: 'once' })).err, /sent before/);
    const second = await sent(world, { text: 'once more' });
    assert.notEqual(second.gift, first.gift);
    assert.equal((await world.confirm(second.staffCall)).kind, 'done');
  });

  await t.test('gives to all what it first gave to a file of the earliest players', async () => {
    const to = join(world.folder, 'testers.txt');
    writeFileSync(to, `${ann.name}\n`);
    await world.confirm((await sent(world, { to, text: 'tried' })).staffCall);
    assert.equal((await sent(world, { text: 'tried' })).players, 2);
  });

  await t.test('gives to the players that a query finds, and to nobody if it finds a stranger', async () => {
    const file = join(world.folder, 'world.json');
    const { topology, ...rest } = JSON.parse(readFileSync(file, 'utf8')) as { readonly topology: object };
    writeFileSync(file, JSON.stringify({ ...rest, topology: { ...topology, engines: { archive: 'sqlite:' } } }));
    const archive = new DatabaseSync(join(world.folder, 'archive.db'));
    archive.exec('create table winners (player); insert into winners values (2), (2)');
    archive.close();
    const { gift, staffCall } = await sent(world, { to: 'select player from winners' });
    await world.confirm(staffCall);
    assert.deepEqual(await world.valueOf('gifts.receivers', { gift, max: 9 }), { players: 1, first: [2] });
    const { code, err } = await send(world, { to: 'select 1 union select 77' });
    assert.deepEqual([code, err.includes('77 is none')], [2, true]);
  });
});

test('`gift` names 20 players before it sends, and 10,000 in a preview', { skip: untilNight }, async (t) => {
  const world = await StaffedWorld.open(t);
  // Real accounts would take minutes, so the gateway only says that they exist.
  const node = world.seed.node(REGION);
  const call = node.call?.bind(node) ?? assert.fail();
  const pretend: typeof call = (asked) =>
    asked.call === 'accounts.ranges' ? Promise.resolve(done([{ first: 1, count: 10_005 }])) : call(asked);
  Object.assign(node, { call: pretend });
  const shown = (isPreview: boolean) =>
    world.run((options, ports) =>
      sendGift({ ...content, to: 'all', why: 'an outage', isPreview }, { ...options, isJson: false }, ports),
    );
  assert.match((await shown(false)).err, /:\n(?: {2}.*\n){20} {2}and 9,985 more\n$/);
  const lines = (await shown(true)).out.trimEnd().split('\n');
  assert.deepEqual(lines.slice(1 + 10_000), ['  and 5 more', 'Nothing was sent.']);
});

test('a person with a key of their own', { skip: untilNight }, async (t) => {
  const world = await StaffedWorld.open(t);
  const ann = await world.enter();
  const asMara = await hire(world, 'mara', 'moderator');

  await t.test('is named by `audit staff` for each reset code that they print', async () => {
    const { out: code } = await asMara((...rest) => resetPlayer({ name: ann.name, why: 'ticket 5' }, ...rest));
    const { out } = await world.run((options, ports) =>
      showAudit({ kind: 'staff', of: undefined }, { ...options, isJson: false }, ports),
    );
    assert.match(out, /proofs\.addCode.*by mara.*ticket 5/);
    assert.ok(code.length > 8 && !out.includes(code.trim()));
  });

  await t.test('learns that only a lead changes a permanent ban', async () => {
    const ban = {
      kind: 'ban',
      player: ann.name,
      reason: 'bot',
      note: '',
      report: undefined,
      mayShorten: false,
    } as const;
    assert.match((await asMara((...rest) => imposeOn({ ...ban, forMs: null }, ...rest))).err, /only a lead.*--for 30d/);
    await world.run((...rest) => imposeOn({ ...ban, forMs: null }, ...rest));
    for (const { code, err } of [
      await asMara((...rest) => imposeOn({ ...ban, forMs: 3_600_000 }, ...rest)),
      await asMara((...rest) => liftFrom({ kind: 'ban', player: ann.name, why: 'sorry' }, ...rest)),
    ]) {
      assert.match(err, /is already banned, for good\. Nothing was done, because only a lead/);
      assert.equal(code, 1);
    }
  });

  await t.test("lists sanctions without the machine's status, which knows the cut-off gateways", async () => {
    const { code, out, err } = await asMara(listSanctions);
    assert.deepEqual([code, err], [0, '']);
    assert.match(out, /^ban .*: bot\n$/);
    // This world has no supervisor, so a command that asks for the status complains.
    assert.notEqual((await world.run(listSanctions)).err, '');
  });

  await t.test('is shown a verdict for a player of the plan', async () => {
    const { plan } = await world.valueOf<{ readonly plan: number }>('undo.open', { cause: 'a fault', planned: 1 });
    const loss = { player: ann.player, verdict: 'perhaps', gold: 5, items: [], refund: 0, evidence: '' };
    await world.valueOf('undo.add', { plan, losses: [loss] });
    const [, verdicts = ''] = /--judge (\S+)\n/.exec((await perform(world, plan)).err) ?? [];
    assert.equal((await onPlan(world, plan, { kind: 'judge', verdicts })).code, 0);
    assert.equal((await perform(world, plan)).code, 0);
  });
});
