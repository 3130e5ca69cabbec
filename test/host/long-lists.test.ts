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
