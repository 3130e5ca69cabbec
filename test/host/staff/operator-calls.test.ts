// The compiler checks these calls, and nothing runs them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { callWorld, waitingArgs } from '../../../src/host/staff/calls.ts';
import type { World } from '../../../src/host/core/world-folder.ts';
import type { Clock } from '../../../src/runtime/ports.ts';

export async function mistakes(world: World, clock: Clock): Promise<unknown> {
  // @ts-expect-error No call has this name.
  await callWorld(world, { call: 'proofs.about', args: { player: 7 } }, clock);
  // @ts-expect-error The argument is called `player`.
  await callWorld(world, { call: 'proofs.of', args: { account: 7 } }, clock);
  // @ts-expect-error The argument is a number.
  await callWorld(world, { call: 'holdings.of', args: { player: 'ada' } }, clock);
  const misnamed = { call: 'shop', reason: 'a fault', remark: 'ticket 812' };
  // @ts-expect-error The optional argument is called `note`.
  await callWorld(world, { call: 'moderation.close', args: misnamed }, clock);

  const proofs = await callWorld(world, { call: 'proofs.of', args: { player: 7 } }, clock);
  const held = await callWorld(world, { call: 'holdings.of', args: { player: 7 } }, clock);
  const gift = await callWorld(
    world,
    { call: 'gifts.address', args: { list: 'a', parts: [] }, isPreview: true },
    clock,
  );
  if (proofs.kind !== 'done' || held.kind !== 'done' || gift.kind !== 'done') return undefined;
  return [
    proofs.value.hasPassword satisfies boolean,
    // @ts-expect-error The answer has no such field.
    proofs.value.password,
    // @ts-expect-error Only a world with a catalogue sends stacks.
    held.value.stacks.length,
    // @ts-expect-error A preview has the answer in its `outcome`.
    gift.value.players,
    // @ts-expect-error A waiting gift has no such argument.
    waitingArgs('gifts.open', { call: 'gifts.open' })?.receivers,
  ];
}

test('a command reads the arguments of a waiting call only under the name of that call', () => {
  const waiting = { call: 'undo.approve', args: { plan: 3 } };
  assert.equal(waitingArgs('undo.approve', waiting)?.plan, 3);
  assert.equal(waitingArgs('gifts.open', waiting), undefined);
});
