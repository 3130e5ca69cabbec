// One script shows its players the same whether they walk or are placed, and also after the world has grown.
//
// `test/processes/features/agreement.test.ts` compares the walking players with `dev` and `up`.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Position as WalkingPosition } from 'bluemarble/client';
import { type Game, type Position, simulate } from 'bluemarble/test';
import { seedTopology } from '../../src/services/topology/topology.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { playCastle } from '../support/agreement/castle-script.ts';
import castle from '../support/agreement/castle-world.ts';
import { playMeadow } from '../support/agreement/meadow-script.ts';
import meadow from '../support/agreement/meadow-world.ts';
import { type Seen, sightOf, simulatedStage } from '../support/agreement/stage.ts';

/** Plays with walking and with placed players. Returns the result, which must be the same. */
async function bothWays<World extends readonly Feature[], Result>(
  world: World,
  play: (game: Game<World, Position | WalkingPosition>) => Promise<Result>,
): Promise<Result> {
  const walked = await simulate(world, { walking: true }, play);
  assert.deepEqual(await simulate(world, {}, play), walked);
  return walked;
}

let played: Promise<Seen> | undefined;
const seenInCastle = () => (played ??= bothWays(castle, (game) => playCastle(simulatedStage(game))));

test('on maps, placed players see what walking players see', async () => {
  const seen = await seenInCastle();
  // A row is met once, however many players see it, and also from beyond the sight distance.
  const expected = [['castle.lairs {"ambushes":1}'], false, ['unlocked', 'spotted']];
  assert.partialDeepStrictEqual(seen['a second player follows'], expected);
});

test('on the Earth, placed players see what walking players see', async () => {
  const seen = await bothWays(meadow, (game) => playMeadow(simulatedStage(game)));
  assert.equal(seen['players after a log-out'], 1);
});

for (const map of ['hall', 'vault']) {
  test(`players see the same after a shard is added and the ${map} gets a zone`, async () => {
    const seen = await bothWays(castle, async (game) => {
      await game.addShard({ acceptMissingSpends: true });
      await game.split('eu', { map });
      return playCastle(simulatedStage(game));
    });
    assert.deepEqual(seen, await seenInCastle());
  });
}

test('a call goes to the region where the player stands, and its rule sees across the edge', async () => {
  const edge = seedTopology({ world: 'simulated' }).regions.find(({ name }) => name === 'eu')?.eastLon ?? 0;
  const counts = await bothWays(meadow, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    await ann.position.enter({ lat: 0, lon: edge - 500 });
    await bob.position.enter({ lat: 0, lon: edge + 500 });
    await game.pass('3 s');
    const both = [await ann.meadow.count().orThrow(), await bob.meadow.count().orThrow()];
    await bob.position.enter({ lat: 0, lon: edge + 5_000_000 });
    await game.pass('11 s');
    return [...both, await bob.meadow.count().orThrow()];
  });
  assert.deepEqual(counts, [2, 2, 1]);
});

test('a player who quits stays on a map for ten seconds', async () => {
  const traces = await bothWays(castle, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    for (const each of [ann, bob]) await each.position.enter();
    await game.pass('2 s');
    bob.session.close();
    const later = async () => {
      await game.pass('7 s');
      return [await ann.castle.count().orThrow(), sightOf(ann).filter((thing) => thing.includes('heroes')).length];
    };
    return [...(await later()), ...(await later())];
  });
  assert.deepEqual(traces, [2, 2, 1, 1]);
});

test('a closed door stops a walking player, who keeps their place through a failover and an hour', async () => {
  const play = () =>
    simulate(castle, { walking: true }, async (game) => {
      const ann = await game.player('ann');
      await ann.position.enter().orThrow();
      for (let frame = 0; frame < 30; frame++) {
        ann.position.walk({ x: 1, y: 0 }, 100);
        await game.pass('100 ms');
      }
      assert.equal(Math.floor(ann.position.point?.x ?? 0), 3);
      await game.pass('10 s');
      game.kill('primary of eu');
      await game.pass('1 h');
      assert.deepEqual([Math.floor(ann.position.point?.x ?? 0), await ann.castle.count().orThrow()], [3, 1]);
      return game.timeline;
    });
  assert.equal(await play(), await play());
});
