// Some frames wait for a player's next one, so that a battle costs the gateway fewer writes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { plazaWorld } from '../../support/plaza-world.ts';
import { SeedWorld } from '../../support/seed-world.ts';
import { PARIS } from '../../support/world-walker.ts';

/** `waiting` lists the frames that may wait. */
async function enterPlaza() {
  const world = new SeedWorld({}, plazaWorld);
  await world.ready();
  const { link, session } = await world.player('ada');
  await link.call('position.enter', PARIS);
  const waiting: string[] = [];
  Object.assign(link, { sendShared: (text: string) => waiting.push(text) > 0 && link.sendText(text) });
  return { world, link, session, waiting };
}

test('nearby pushes may wait for the next frame only while they are many, and each arrives once', async () => {
  const { world, link, session, waiting } = await enterPlaza();
  let calls = 0;
  const shout = () => link.call('plaza.shout', { word: 'hey', metres: 12 }, `${session}.${++calls}`);
  await shout();
  world.clock.advance(1_000);
  assert.equal(waiting.length, 0);
  await Promise.all(Array.from({ length: 40 }, shout));
  world.clock.advance(1_000);
  assert.equal(waiting.length, 9);
  await shout();
  world.clock.advance(1_000);
  assert.equal(waiting.length, 9);
  assert.equal(link.frames.filter((frame) => frame['push'] === 'plaza.heard').length, 42);
});

test("a pose's answer may wait for the next frame, but its refusal leaves at once", async () => {
  const { link, waiting } = await enterPlaza();
  const kindFor = async (aim: number) => (await link.call('position.pose', { aim, animation: 'idle' }))['kind'];
  assert.deepEqual([await kindFor(400), waiting.length], ['rejected', 0]);
  assert.deepEqual([await kindFor(40), waiting.length], ['done', 1]);
});
