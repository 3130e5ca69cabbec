// Where players appear, and how they look: spawn points and avatars in a whole world, and rules that move players.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from '../../../src/index.ts';
import { distanceMm } from '../../../src/base/earth.ts';
import { issueKey } from '../../../src/services/outside/service-key.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { decodeServerMotion } from '../../../src/wire/space/motion.ts';
import { SeedWorld, REGION } from '../../support/seed-world.ts';
import { plainSecrets } from '../../support/tiny-world.ts';
import { METRE, PARIS, WorldWalker } from '../../support/world-walker.ts';

const pits = feature('regional', { pits: table({ id: t.id, place: t.place }) }).commands({
  fall: takes({ metres: t.int }, ({ player, move }, { metres }) =>
    move(player, { lat: PARIS.lat + metres * METRE, lon: PARIS.lon }),
  ),
});

function stands(who: WorldWalker): { readonly lat: number; readonly lon: number } | undefined {
  const [last] = who.link.motion.filter(([kind]) => kind === 3).slice(-1);
  const motion = last && decodeServerMotion(last);
  return motion?.kind === 'correction' ? motion.correction : undefined;
}

test('players appear at a spawn point once there is one, are seen as they look, and go where rules put them', async () => {
  const own = world({ pits });
  const seed = new SeedWorld(withAllFeatures(seedTopology({ world: 'seed' }), own), own);
  await seed.ready();
  const ann = await WorldWalker.enter(seed, 'ann', PARIS);
  assert.equal(stands(ann), undefined);
  const harbour = { lat: PARIS.lat + 5_000 * METRE, lon: PARIS.lon };
  const key = issueKey(plainSecrets(), { name: 'operator', endsAtMs: Number.MAX_SAFE_INTEGER, calls: undefined });
  const args = { name: 'harbour', place: harbour, metres: 5 };
  const set = seed.node(REGION).call?.({ call: 'spawns.set', args, region: 'eu', key, id: 'set the harbour' });
  await seed.clock.live(12_000);
  assert.equal((await set)?.kind, 'done');
  const bob = await WorldWalker.enter(seed, 'bob', PARIS);
  assert.deepEqual(stands(bob), { ...stands(bob), ...harbour });
  bob.place = harbour;
  assert.equal((await bob.ask('avatars.look', { cloak: 7, title: 'Baron' }))['kind'], 'done');
  await ann.ask('pits.fall', { metres: 4_990 });
  await seed.clock.live(2_500);
  assert.equal(Math.round(distanceMm(stands(ann) ?? PARIS, harbour) / 1_000), 10);
  const baron = ann.things.find(({ of }) => of === 'avatars.avatars');
  assert.deepEqual([baron?.row['cloak'], baron?.row['title']], [7, 'Baron']);
  assert.deepEqual(seed.failures, []);
});
