// The second person confirms exactly what happens, also if the first one makes direct calls.
import assert from 'node:assert/strict';
import test from 'node:test';
import { toBase64Url } from '../../../../src/base/base64url.ts';
import { confirmCall, listWaiting, previewWaiting } from '../../../../src/host/staff/confirm/confirm.ts';
import { PlayerSet } from '../../../../src/wire/player-sets.ts';
import type { Plan } from '../../../../src/system/undo.ts';
import { hire } from '../../../support/staff-keys.ts';
import { StaffedWorld } from '../../../support/staffed-world.ts';
import { draft, perform } from '../../../support/undo-steps.ts';

function partsOf(players: readonly number[]): readonly object[] {
  return new PlayerSet(players).parts.map((each) => ({ ...each, players: toBase64Url(each.players) }));
}

test('the second person', async (t) => {
  const world = await StaffedWorld.open(t);
  const [ann, ben] = [await world.enter(), await world.enter()];
  const asLead = await hire(world, 'lea', 'lead');
  const confirm = (staffCall: number) => asLead((...rest) => confirmCall(staffCall, ...rest));
  const address = (list: string, players: readonly number[]) =>
    world.ask('gifts.address', { list, parts: partsOf(players) });
  const propose = async (list: string, players: readonly number[]) => {
    const { gift } = await world.valueOf<{ readonly gift: number }>('gifts.address', { list, parts: partsOf(players) });
    const content = { gift, players: players.length, text: '', gold: 500, items: [], days: 1 };
    return (await world.ask('gifts.open', content)).staffCall ?? assert.fail();
  };

  await t.test('sees the receivers of a gift, and nobody can swap them while it waits', async () => {
    const staffCall = await propose('winners', [ann.player]);
    const shown = /In all: 500 gold, 0 items, 1 player\n.*\n.*for 1 player.*\n.*player-1\b/;
    assert.match((await asLead(listWaiting)).out, shown);
    assert.match(JSON.stringify(await address('winners', [ben.player])), /not-allowed.*keeps its receivers/);
    assert.equal((await address('winners', [ann.player])).kind, 'done', 'a repeat changes nothing');
    for (const player of [ann.player, ben.player]) assert.equal((await address('others', [player])).kind, 'done');
    const { code, err } = await confirm(staffCall);
    assert.equal(code, 0, err);
    assert.match(err, shown);
    const giftsOf = async (as: number) => JSON.stringify(await world.ask('gifts.mine', null, { as }));
    assert.match(await giftsOf(ann.player), /"gold":500/);
    assert.match(await giftsOf(ben.player), /"value":\[\]/);
  });

  await t.test('sees 20 receivers in the list, and all of them in a preview that confirms nothing', async () => {
    const many = Array.from({ length: 25 }, (_, place) => 1 + 100 * place);
    const staffCall = await propose('many', many);
    const { out } = await asLead((...rest) => previewWaiting(staffCall, ...rest));
    assert.match(out, /\b2401\b.*\nNothing was confirmed/);
    assert.match((await asLead(listWaiting)).out, /\b1901\b.*\n +and 5 more\n.*--preview/);
  });

  await t.test('approves only one of two plans for the same exploit', async () => {
    const from = world.moment();
    for (let use = 0; use < 4; use++) await ann.play('chest.open');
    const between = { from, to: world.moment() };
    const [one, other] = [await draft(world, between), await draft(world, between)];
    const approve = async (number: number) => {
      const plans = await world.valueOf<readonly Plan[]>('undo.plans', { after: 0 });
      const { revision } = plans.find(({ plan }) => plan === number) ?? assert.fail();
      return (
        (await world.ask('undo.approve', { plan: number, revision, why: 'a', text: 'b' })).staffCall ?? assert.fail()
      );
    };
    const [first, second] = [await approve(one), await approve(other)];
    assert.match(
      (await confirm(first)).err,
      new RegExp(`Nothing was taken.*staff call ${second} asks for another plan`),
    );
    await world.valueOf('staff.decline', { staffCall: second });
    assert.equal((await confirm(first)).code, 0);
    assert.match((await confirm(await approve(other))).err, /Nothing was taken.*is out of date/);
    for (const plan of [one, other]) await perform(world, plan);
    assert.equal(await world.goldOf(ann), 1_000);
  });
});
