// Plays the rules in a simulated world, with real clients and a ping of 150 ms.
import { simulate } from 'bluemarble/test';
import { expect, test, vi } from 'vitest';
import { DASH, HEALTH, MEDKIT_GOLD } from '../rules/tuning.ts';
import world from '../world.ts';

vi.setConfig({ testTimeout: 60_000 });

/** Ann stands at the spawn point, and Bob two tiles to her right. */
async function duel() {
  const game = await simulate(world, { seed: 1, walking: true, pingMs: 150 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  for (const { position } of [ann, bob]) await position.enter();
  await game.pass('1 s');
  while (bob.position.walkTo({ x: 10.5, y: 6.5 }, 100) === 'walking') await game.pass('100 ms');
  await game.pass('1 s');
  const bobOnScreen = () => ann.position.figuresOf('arena.fighters').find(({ isMe }) => !isMe);
  const shoot = () => ann.arena.shoot({ to: bobOnScreen()?.place ?? { lat: 0, lon: 0 }, seenAt: ann.position.seenAt });
  return { game, ann, bob, bobOnScreen, shoot };
}

test('a shot hurts, and a medkit heals even if the leader dies', async () => {
  const { game, bob, bobOnScreen, shoot } = await duel();
  expect(await shoot().orThrow()).toBe('hit');
  await game.pass('1 s');
  expect(bobOnScreen()?.row.health).toBe(HEALTH - 1);

  await bob.shop.buyMedkit().orThrow();
  game.kill('leader of economy');
  await game.pass('10 s');
  expect(bobOnScreen()?.row.health).toBe(HEALTH);
  expect((await bob.holdings.mine().orThrow()).gold).toBe(30 - MEDKIT_GOLD);
});

test('a log-out heals nobody', async () => {
  const { game, bob, shoot } = await duel();
  await shoot().orThrow();
  bob.session.close();
  await game.pass('30 s');
  const { position } = await game.player('bob');
  await position.enter();
  await game.pass('1 s');
  expect(position.figuresOf('arena.fighters').find(({ isMe }) => isMe)?.row.health).toBe(HEALTH - 1);
});

test('a knock-out pays a bounty', async () => {
  const { game, ann, shoot } = await duel();
  for (let shots = 0; shots < HEALTH; shots++) {
    await shoot().orThrow();
    await game.pass('1 s');
  }
  expect((await ann.holdings.mine().orThrow()).gold).toBe(40);
});

test('a dash carries its player four tiles, and the next one must wait', async () => {
  const { game, ann } = await duel();
  ann.position.dash({ x: -1, y: 0 }, DASH);
  await ann.arena.dash().orThrow();
  expect(await ann.arena.dash()).toMatchObject({ kind: 'rejected', reason: 'tired' });
  for (let frames = 0; frames < 20; frames++) {
    ann.position.walk({ x: 0, y: 0 }, 100);
    await game.pass('100 ms');
  }
  expect(ann.position.point?.x).toBeCloseTo(4.5, 1);
});
