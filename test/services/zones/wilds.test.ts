// Players of the demo game walk, gather and fight across the edge of a zone, on shipped nodes.
import assert from 'node:assert/strict';
import test from 'node:test';

import demo from '../../../examples/demo.ts';
import { tileOwnersOf } from '../../../src/services/topology/growth.ts';
import { EdgeTown, type Townsman } from '../../support/edge-town.ts';
import { MERGE, northOfEdge, SPLIT, ZONE } from '../../support/edge-world.ts';
import { untilNight } from '../../support/nightly.ts';

const nightly = { skip: untilNight };
const HALF = { ...SPLIT, around: null };

async function seen(town: EdgeTown, viewer: Townsman, kind: string, metres: number): Promise<unknown> {
  const find = () =>
    viewer.things.find(({ row, place }) => row['kind'] === kind && place.lat === northOfEdge(metres).lat);
  await town.until(`${viewer.name} sees the ${kind}`, () => find() !== undefined);
  return find()?.key;
}

function seesCloak(viewer: Townsman, cloak: number): boolean {
  return viewer.things.some(({ row }) => row['cloak'] === cloak);
}

test(
  'a player picks a herb beyond the edge, and keeps their look and workshop on a walk over it',
  nightly,
  async () => {
    const town = await new EdgeTown(demo).start();
    const [ann, bob] = [await town.enter('ann', -1), await town.enter('bob', -4)];
    await ann.does('avatars.look', { cloak: 7 });
    await town.operate('wilds.grow', { finds: [], beasts: [{ kind: 'guard', place: northOfEdge(-1) }] });
    await town.carryOut(SPLIT);
    await town.operate('wilds.grow', { finds: [{ kind: 'herb', place: northOfEdge(1) }], beasts: [] });
    const find = await seen(town, ann, 'herb', 1);
    assert.partialDeepStrictEqual(await ann.does('wilds.pick', { find }), { value: { kind: 'herb' } });
    assert.partialDeepStrictEqual(await bob.does('wilds.pick', { find }), { reason: 'gone' });
    await town.until('the economy has given her the herb', () => ann.pushes('spoils.got').length === 1);

    await ann.walkTo(12);
    await town.standIn(ZONE, 1);
    await town.until('bob sees her cloak', () => seesCloak(bob, 7));
    assert.partialDeepStrictEqual(await ann.does('crafting.gather', { material: 'wood' }), { kind: 'done' });
    await bob.does('chat.say', { channel: 'region', text: 'hello' });
    await town.until('she hears him', () => JSON.stringify(ann.link.frames).includes('hello'));
    await town.operate('forges.build', { place: northOfEdge(13) });
    await seen(town, ann, 'forge', 13);
    assert.partialDeepStrictEqual(await ann.does('forges.make', { tool: 'axe', items: [] }), { kind: 'done' });
    await town.until('the economy has answered her', () => ann.pushes('spoils.kept').length === 1);

    const again = await town.enter('ann', 12);
    assert.partialDeepStrictEqual(await again.asks('avatars.mine'), { cloak: 7 });
    await again.walkTo(-12);
    await town.standIn(ZONE, 0);
    await town.carryOut(MERGE);
    await town.until('bob sees her cloak', () => seesCloak(bob, 7));
    await seen(town, again, 'forge', 13);
    assert.match(JSON.stringify(await again.asks('crafting.mine')), /wood/);
  },
);

test('a wolf hunts a player over the edge, bites them there, and dies of their strikes', nightly, async () => {
  const town = await new EdgeTown(demo).start();
  const ann = await town.enter('ann', -10);
  await town.carryOut(SPLIT);
  await town.operate('wilds.grow', { finds: [], beasts: [{ kind: 'wolf', place: northOfEdge(15) }] });
  const beast = await seen(town, ann, 'wolf', 15);
  const bites = () => (ann.pushes('wilds.bitten') as { beast: number }[]).filter((bite) => bite.beast === beast);
  await town.until('the wolf has bitten', () => bites().length > 0);
  const healths: unknown[] = [];
  while (healths.length < 8) {
    healths.push((await ann.does('wilds.strike', { beast }))['value']);
    await town.pass(400);
  }
  assert.deepEqual(
    healths,
    [7, 6, 5, 4, 3, 2, 1, 0].map((health) => ({ health })),
  );
  await town.until('the wolf is gone', () => ann.things.every(({ of, key }) => of !== 'wilds.beasts' || key !== beast));
});

test('a zone takes half of the players but no lair, and is split in turn', nightly, async () => {
  const town = await new EdgeTown(demo).start(2);
  const guests = [await town.enter('ann', 0), await town.enter('bob', 0)];
  for (const guest of guests) assert.partialDeepStrictEqual(await guest.does('wilds.descend', {}), { kind: 'done' });
  for (const metres of [400, 1_200, 2_000, 2_800]) await town.enter(`walker${metres}`, metres);
  await town.pass(3_000);
  await town.carryOut(HALF);
  await town.standIn(ZONE, 2);
  const lairs = { lat: -700_000_000 + 120_000, lon: northOfEdge(0).lon };
  const eu = town.world.planOf('eu')?.number ?? 0;
  assert.equal(tileOwnersOf(town.world.latestTopology, eu).logAt(lairs), eu);
  await town.carryOut({ ...HALF, from: ZONE, nonce: 2 });
  await town.standIn('eu-106', 1);
  await town.carryOut(MERGE);
  await town.standIn('eu', 5);
  for (const guest of guests) assert.partialDeepStrictEqual(await guest.does('wilds.ascend'), { kind: 'done' });
});
