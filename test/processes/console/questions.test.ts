// Staff work in the console under their own names, and gateways decide each of their calls.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, t as type, table, world as studioWorld } from 'bluemarble';
import type { Preview } from '../../../src/wire/calls/preview.ts';
import { SHARED_ID } from '../../../src/wire/staff/outside-call.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { openTestConsole } from '../../support/console-browser.ts';
import { StaffedWorld } from '../../support/staffed-world.ts';

const fair = feature('linearizable', { stalls: table({ stall: type.int.key }) }).commandsBy('operator', {
  open: call({ takes: { stall: type.int }, role: 'support' }, ({ stalls }, row) => void stalls.put(row)),
});
const own = studioWorld({ fair }, { stock: [] }) as readonly Feature[];

test('support and a lead work in the console under their own names', async (t) => {
  const staffed = await StaffedWorld.open(t, own);
  const ann = await staffed.enter();
  const staff = await openTestConsole(t, staffed, { own });
  const mara = await staff.person('mara', { role: 'support', goldADay: 100 });
  const lea = await staff.person('lea', { role: 'lead' });
  const gift = { call: 'holdings.give', args: { player: ann.player, gold: 60 }, why: 'ticket 1' };
  const before = await staffed.goldOf(ann);

  await t.test('the session names the person, their limits and the world', async () => {
    const session = await mara.session();
    assert.ok(session.kind === 'signed-in');
    const limits = { goldADay: 100, goldToday: 0, itemsADay: 0, itemsToday: 0 };
    assert.deepEqual(session.person, { name: 'mara', role: 'support', limits });
    assert.deepEqual([session.world.name, session.world.stage], ['seed', 'real']);
  });

  await t.test("the forms include a studio's call without a player, and no call of a higher role", async () => {
    const answer = await mara.ask({ kind: 'calls' });
    assert.ok(answer.kind === 'calls');
    const named = new Map(answer.calls.map((each) => [each.name, each]));
    assert.deepEqual([named.get('fair.open')?.isOwn, named.has('moderation.ban')], [true, false]);
    assert.deepEqual([answer.rights.includes('$history'), answer.rights.includes('$staff-log')], [true, false]);
  });

  await t.test('a preview changes nothing, a command needs an ID, and a double click acts once', async () => {
    const preview = await mara.call({ ...gift, isPreview: true });
    assert.equal(preview.kind === 'done' && (preview.value as Preview).moves.length, 1);
    const without = await mara.call(gift);
    assert.equal(without.kind === 'rejected' && without.reason, 'id-missing');
    const clicks = await Promise.all([mara.call({ ...gift, id: 'one' }), mara.call({ ...gift, id: 'one' })]);
    assert.deepEqual(
      clicks.map(({ kind }) => kind),
      ['done', 'done'],
    );
    assert.equal(await staffed.goldOf(ann), before + 60);
  });

  await t.test('a call over the daily limit waits for another person', async () => {
    const { kind, staffCall: confirms = 0 } = await mara.call({ ...gift, id: 'two' });
    assert.equal(kind, 'waiting');
    const list = await lea.ask({ kind: 'waiting' });
    assert.deepEqual(list.kind === 'waiting' && list.calls.map(({ by, totals }) => [by, totals?.gold]), [['mara', 60]]);
    assert.equal((await mara.call({ call: 'staff.confirm', confirms })).kind, 'rejected');
    assert.equal((await lea.call({ call: 'staff.confirm', confirms })).kind, 'done');
    assert.equal(await staffed.goldOf(ann), before + 120);
  });

  await t.test('the history names both people, and the staff log shows who has read it', async () => {
    staffed.moment();
    const found = await mara.ask({ kind: 'player', text: ann.name });
    assert.equal(found.kind === 'player' && found.shown?.player, ann.player);
    const story = await mara.ask({ kind: 'history', of: 'player', id: ann.player, why: 'ticket 2' });
    assert.ok(story.kind === 'history');
    assert.ok(
      story.lines.some(
        ({ staff: made, moves }) => made?.by === 'mara' && made.confirmedBy === 'lea' && moves.length === 1,
      ),
    );
    assert.ok(story.lines.every(({ call: name }) => name !== 'who'));
    staffed.moment();
    const barred = await mara.ask({ kind: 'staff-log' });
    assert.equal(barred.kind === 'refused' && barred.reason, 'not-allowed');
    for (const player of [{}, { player: ann.player }]) {
      const log = await lea.ask({ kind: 'staff-log', by: 'mara', ...player });
      assert.ok(log.kind === 'staff-log');
      assert.deepEqual(
        log.lines.map(({ call, why }) => `${call}: ${why}`),
        ['who: ticket 2', 'who: looked up in the console', 'holdings.give: ticket 1', 'holdings.give: ticket 1'],
      );
    }
  });
});

test('colleagues who make one call under a shared ID act once', async (t) => {
  const staffed = await StaffedWorld.open(t);
  const ann = await staffed.enter();
  const staff = await openTestConsole(t, staffed);
  const rights = { role: 'support', goldADay: 100 };
  const both = [await staff.person('mara', rights), await staff.person('milo', rights)];
  const giftOf = (gold: number, id: string) => ({
    call: 'holdings.give',
    args: { player: ann.player, gold },
    why: 'a',
    id,
  });
  const before = await staffed.goldOf(ann);

  await t.test('other IDs belong to one person', async () => {
    const answers = await Promise.all(both.map((each) => each.call(giftOf(1, `${SHARED_ID}a`))));
    assert.deepEqual([answers[0]?.kind, answers[0]], ['done', answers[1]]);
    await Promise.all(both.map((each) => each.call(giftOf(10, 'a'))));
    assert.equal(await staffed.goldOf(ann), before + 21);
  });

  await t.test('another call under that ID is refused', async () => {
    const answer = await both[1]?.call(giftOf(2, `${SHARED_ID}a`));
    assert.equal(answer?.kind === 'rejected' && answer.reason, 'key-reused');
  });

  await t.test("a program's ID is never shared", async () => {
    const key = await staffed.keyOf('shop', { role: 'program', may: ['holdings.give'], goldADay: 100 });
    await staffed.ask('holdings.give', { player: ann.player, gold: 1 }, { key, id: `${SHARED_ID}a` });
    assert.equal(await staffed.goldOf(ann), before + 22);
  });

  await t.test("such a call stops waiting when its author's key ends", async () => {
    const tom = await staff.person('tom', { ...rights, endsAtMs: staffed.seed.clock.wallMs() + 5_000 });
    const { staffCall = 0 } = await tom.call(giftOf(500, `${SHARED_ID}b`));
    await staffed.seed.clock.live(5_000);
    const answer = await staffed.confirm(staffCall);
    assert.equal(answer.kind === 'rejected' && answer.reason, 'author-removed');
  });
});
