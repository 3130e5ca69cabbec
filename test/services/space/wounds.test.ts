// A player of the demo escapes no wound by crossing a region's edge, or by closing the connection.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { spoils, wilds } from 'bluemarble/stock';
import { healthOf, ifWorse, woundOf } from '../../../src/demo/wilds-health.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { issueKey } from '../../../src/services/outside/service-key.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';
import { plainSecrets } from '../../support/tiny-world.ts';
import { METRE, WorldWalker } from '../../support/world-walker.ts';

/** The region `asia` begins here. */
const EDGE = 600_000_000;
/** Nothing grows by itself, because a studio's feature has places. */
const own = world(
  { tame: feature('regional', { signs: table({ id: t.id, place: t.place }) }) },
  { stock: [spoils, wilds] },
);

async function bittenAtTheEdge(): Promise<{ readonly seed: SeedWorld; readonly ann: WorldWalker }> {
  const seed = new SeedWorld(withAllFeatures(seedTopology({ world: 'seed' }), own), own);
  await seed.ready();
  const place = { lat: 0, lon: EDGE - 5 * METRE };
  const key = issueKey(plainSecrets(), { name: 'operator', endsAtMs: seed.clock.wallMs() + 60_000, calls: undefined });
  const args = { finds: [], beasts: [{ kind: 'bear', place }] };
  void seed.node(REGION).call?.({ call: 'wilds.grow', args, key, id: 'plant', region: 'eu', why: 'a test' });
  const ann = await WorldWalker.enter(seed, 'ann', place);
  for (let seconds = 0; bitesOf(ann) < 3 && seconds < 30; seconds++) await seed.clock.live(1_000);
  assert.equal(bitesOf(ann), 3);
  return { seed, ann };
}

function bitesOf({ link }: WorldWalker): number {
  return link.frames.filter((frame) => frame['push'] === 'wilds.bitten').length;
}

async function healthFor(who: WorldWalker): Promise<number> {
  return ((await who.ask('wilds.mine', null))['value'] as { readonly health: number }).health;
}

test("neither crossing a region's edge nor leaving the world saves a player from wounds", async () => {
  const { seed, ann } = await bittenAtTheEdge();
  const before = await healthFor(ann);
  assert.ok(before < 70, `${before}`);
  for (const [metres, region] of [
    [10, 'asia'],
    [-10, 'eu'],
  ] as const) {
    await ann.goTo({ lat: 0, lon: EDGE + metres * METRE });
    assert.deepEqual(ann.link.frames.findLast((frame) => frame['push'] === 'position.entered')?.['value'], {
      region,
      tickMs: 100,
      sightMetres: 200,
    });
    // One point may have healed with time.
    assert.ok((await healthFor(ann)) <= before + 1, region);
  }
  const bites = bitesOf(ann);
  await ann.leave();
  await seed.clock.live(4_000);
  assert.ok(bitesOf(ann) >= bites + 2, 'the bear goes on biting');
  assert.deepEqual(seed.failures, []);
});

test('a late wound never heals, and a clock that is ahead knocks nobody down', () => {
  const now = 1_000_000;
  const players = new Map([[1, { health: 40, atMs: now }]]);
  assert.equal(ifWorse({ players, now }, woundOf(1, 30, now - 20_000)), undefined);
  assert.deepEqual(ifWorse({ players, now }, woundOf(1, 30, now + 500)), { health: 30, atMs: now });
  players.set(1, ifWorse({ players, now }, woundOf(1, 0, now + 500)) ?? assert.fail());
  assert.deepEqual(
    [9_999, 10_000].map((ms) => healthOf({ players, now: now + ms }, 1)),
    [0, 50],
  );
});
