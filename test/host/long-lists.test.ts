// Staff commands read a long list to its end, or say that they don't.
import assert from 'node:assert/strict';
import test from 'node:test';
import { takeReachedLimits } from '../../src/base/reached-limits.ts';
import { namesOf } from '../../src/host/staff/cases.ts';
import { worldIn } from '../../src/host/staff/calls.ts';
import { StaffedWorld } from '../support/staffed-world.ts';

const STRANGERS = Array.from({ length: 101 }, (_, place) => 1_000 + place);

test('staff see the name of a player behind the first hundred', async (t) => {
  const world = await StaffedWorld.open(t);
  const { player, play } = await world.enter();
  await play('names.claim', { name: 'Ada' });
  await world.run(async ({ folder }, ports) => {
    const names = await namesOf(worldIn(folder, ports.terminal) ?? assert.fail(), [...STRANGERS, player], ports);
    assert.equal(names.get(player), 'Ada');
    return 0;
  });
});

test('a staff call reports that its record leaves out players', async (t) => {
  const world = await StaffedWorld.open(t);
  takeReachedLimits();
  await world.ask('erasures.repeat', { players: STRANGERS });
  assert.partialDeepStrictEqual(takeReachedLimits(), [{ limit: 'staff-players', at: 'erasures.repeat' }]);
});

test('staff can’t hide their own player behind a hundred others', async (t) => {
  const world = await StaffedWorld.open(t);
  const { player } = await world.enter();
  const limits = { goldADay: 0, itemsADay: 0, callsAMinute: 60, endsAtMs: world.seed.clock.wallMs() + 60_000 };
  const mara = { name: 'mara', role: 'lead', may: [], keyNumber: 5, players: [player], ...limits };
  assert.equal((await world.ask('staff.addCaller', mara)).kind, 'done');
  const answerTo = async (players: readonly number[]) =>
    JSON.stringify(await world.ask('erasures.repeat', { players }, { by: 'mara' }));
  assert.match(await answerTo([...STRANGERS, player]), /this is a player of mara/);
  assert.doesNotMatch(await answerTo(STRANGERS), /this is a player of mara/);
});
