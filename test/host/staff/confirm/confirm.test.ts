// The second person's commands, against a world in this process.
import assert from 'node:assert/strict';
import test from 'node:test';
import { totalsOf, totalsText } from '../../../../src/host/staff/call-totals.ts';
import { confirmCall, declineCall, listWaiting } from '../../../../src/host/staff/confirm/confirm.ts';
import { StaffedWorld } from '../../../support/staffed-world.ts';

test('the second person sees all totals, and confirms or declines as often as they like', async (t) => {
  const world = await StaffedWorld.open(t);
  const { player } = await world.enter();
  const items = Array.from({ length: 8 }, () => 'torch'.padEnd(32, '"'));
  const { gift } = await world.valueOf<{ readonly gift: number }>('gifts.address', { list: 'winners', parts: [] });
  const content = { text: '"'.repeat(400), items, gift, players: 3, days: 1, gold: 900_000 };
  const { staffCall: giving = 0 } = await world.ask('gifts.open', content);
  assert.ok(giving > 0);
  const { staffCall: erasing = 0 } = await world.ask('erasures.erase', { player });
  const { out } = await world.run((options, ports) => listWaiting({ ...options, isJson: false }, ports));
  assert.match(
    out,
    /In all: 2,700,000 gold, 24 items, 3 players\n.*"gold":900000[^]*In all: 0 gold, 0 items, 1 player/,
  );
  const [{ shownArgs }] = JSON.parse((await world.run(listWaiting)).out) as [{ readonly shownArgs: string }];
  assert.match(shownArgs, /"gold":900000/, 'the audit log cuts long fields, and not amounts');

  const confirm = (staffCall: number) => world.run((options, ports) => confirmCall(staffCall, options, ports));
  const decline = (staffCall: number) =>
    world.run((options, ports) => declineCall({ staffCall, why: 'no ticket' }, options, ports));
  assert.deepEqual([(await decline(giving)).code, (await decline(giving)).code], [0, 0]);
  assert.match((await confirm(giving)).out, /not-waiting/);
  assert.deepEqual([(await confirm(erasing)).code, (await confirm(erasing)).code], [0, 0]);
  assert.match((await decline(erasing)).err, /too late/);
  assert.equal((await world.run(listWaiting)).out, '[]\n');
});

test('totals count the items and gold of a call, and all losses of a plan', async () => {
  async function* losses() {
    yield { verdict: 'guilty', gold: 400, items: [1, 2] } as const;
    yield { verdict: 'cleared', gold: 50, items: [3] } as const;
  }
  const give = { player: 7, items: Array.from({ length: 40 }, () => 'torch'), gold: 900_000 };
  assert.equal(totalsText(await totalsOf('holdings.give', give, losses)), '900,000 gold, 40 items, 1 player');
  assert.equal(totalsText(await totalsOf('undo.approve', { plan: 3 }, losses)), '400 gold, 2 items, 1 player');
});
