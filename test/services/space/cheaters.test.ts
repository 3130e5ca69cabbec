// What changed clients gain in a whole world: over an edge of two regions, with two links, and where there are spawn points.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, reject, t, table, takes, world } from '../../../src/index.ts';
import { nodeId } from '../../../src/base/id.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { SeedWorld } from '../../support/seed-world.ts';
import type { TestLink } from '../../support/tiny-world.ts';
import { METRE, PARIS, WorldWalker } from '../../support/world-walker.ts';

const ASIA = nodeId(9);

const finds = feature('regional', { finds: table({ id: t.id, place: t.place.seen }) }).commands({
  drop: takes({ place: t.place }, ({ finds: lying }, { place }) => lying.insert({ place }).id),
  pick: takes({ find: t.int }, ({ finds: lying, isNear }, { find: id }) => {
    const find = lying.get(id);
    if (find === undefined) return reject('gone');
    if (!isNear(find.place, 5)) return reject('too-far');
    lying.delete(id);
  }),
});

const seed = new SeedWorld({}, world({ finds }));
test.before(async () => {
  await seed.ready();
  // New primaries see everybody at once.
  await seed.clock.live(10_000);
});

/** So many metres east of the edge between `eu` and `asia`, at the equator. */
const edge = (metres: number): Place => ({ lat: 0, lon: 600_000_000 + metres * METRE });

/** Gateways ask again for some seconds before they say that a call is unavailable. */
async function pick(
  { link, session }: { readonly link: TestLink; readonly session: number },
  find: unknown,
  region?: string,
): Promise<unknown> {
  const id = link.send({
    call: 'finds.pick',
    args: { find },
    commandId: `${session}.${++picks}`,
    ...(region && { region }),
  });
  for (let waits = 0; waits < 100 && link.outcome(id) === undefined; waits++) await seed.clock.live(100);
  return link.outcome(id)?.['reason'] ?? link.outcome(id)?.['kind'];
}
/** Above all numbers of other calls here. */
let picks = 100;

/** Everybody has been here for long. */
async function settled(who: WorldWalker, places: readonly Place[]): Promise<readonly unknown[]> {
  await seed.clock.live(11_000);
  const dropped: unknown[] = [];
  for (const place of places) dropped.push((await who.ask('finds.drop', { place }))['value']);
  assert.ok(dropped.every((find) => typeof find === 'number'));
  return dropped;
}

test('a player who appears beside a thing waits for it ten seconds, also if they come over an edge', async () => {
  const bob = await WorldWalker.enter(seed, 'bob', edge(-3));
  const [herb] = await settled(bob, [edge(-3)]);
  const ann = await WorldWalker.enter(seed, 'ann', edge(2));
  await seed.clock.live(500);
  await ann.goTo(edge(-2));
  await seed.clock.live(500);
  assert.ok(
    ann.link.frames.some((frame) => frame['push'] === 'position.entered'),
    'she walks into eu',
  );
  assert.equal(await pick(ann, herb), 'unavailable');
  await seed.clock.live(10_000);
  assert.equal(await pick(ann, herb), 'done');
  assert.deepEqual(seed.failures, []);
});

test('a player has one place in a region, through whichever gateways they come', async () => {
  const far = { lat: PARIS.lat + 2_000 * METRE, lon: PARIS.lon };
  const cid = await WorldWalker.enter(seed, 'cid', PARIS);
  const [here, there] = await settled(cid, [PARIS, far]);
  const later = await seed.logIn('cid', ASIA);
  const { link } = later;
  link.send({ call: 'position.enter', args: far });
  await seed.clock.live(200);
  assert.equal(await pick(later, there), 'unavailable');
  await seed.clock.live(1_500);
  assert.ok(cid.link.isClosed, 'the later link has them');
  await seed.clock.live(9_000);
  assert.equal(await pick(later, here), 'too-far');
  assert.equal(await pick(later, there), 'done');
});

test('what lies just beyond an edge can be had by a player who names its region', async () => {
  const eve = await WorldWalker.enter(seed, 'eve', edge(-1));
  const [near, far] = await settled(eve, [edge(-1), edge(-9)]);
  const dan = await WorldWalker.enter(seed, 'dan', edge(2));
  await seed.clock.live(11_500);
  assert.equal(await pick(dan, near), 'gone', 'asia has no such thing');
  assert.equal(await pick(dan, far, 'eu'), 'too-far');
  assert.equal(await pick(dan, near, 'eu'), 'done');
});
