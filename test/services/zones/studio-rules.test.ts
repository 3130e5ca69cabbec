// A studio's watches, visits, pushes and requests work across the edge of a zone, on shipped nodes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';

import stalls from '../../../examples/stalls.ts';
import { event, feature, push, t, table } from '../../../src/authoring/index.ts';
import { takes } from '../../../src/authoring/builder/takes.ts';
import { world } from '../../../src/authoring/world.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { EdgeTown } from '../../support/edge-town.ts';
import { MERGE, northOfEdge, SPLIT, ZONE } from '../../support/edge-world.ts';
import { untilNight } from '../../support/nightly.ts';

const LOOT = fileURLToPath(new URL('../../../examples/loot.ts', import.meta.url));
const nightly = { skip: untilNight };

const temple = feature('linearizable', { blessed: event({ player: t.player }) }).commands({
  pray: ({ send, player }) => send('blessed', { player }),
});

const square = feature('regional', {
  bells: table({ id: t.id, place: t.place.seen, rings: t.int }),
  ringers: table({ player: t.player.key, rings: t.counter }),
  halos: table({ player: t.player.key, glow: t.int.seen }),
  rung: push({ bell: t.int }),
})
  .commands({
    crown: takes({ player: t.player }, ({ halos }, { player }) => void halos.put({ player, glow: 1 })),
    cast: ({ bells }) => bells.insert({ place: northOfEdge(5), rings: 0 }).id,
    ring: takes({ bell: t.int }, ({ bells, ringers, player, tellRegion }, { bell }) => {
      bells.update(bell, { rings: (bells.get(bell)?.rings ?? 0) + 1 });
      ringers.add(player, { rings: 1 });
      tellRegion('rung', { bell });
    }),
  })
  .queries({
    number: ({ player }) => player,
    me: ({ ringers, player }) => ringers.get(player),
    bell: takes({ bell: t.int }, ({ bells }, { bell }) => bells.get(bell)),
  });

const gate = feature('regional', {
  visits: table({ player: t.player.key, joined: t.counter, left: t.counter, blessed: t.counter }),
})
  .joined(({ visits, player }) => void visits.add(player, { joined: 1 }))
  .left(({ visits, player }) => void visits.add(player, { left: 1 }))
  .on(temple, 'blessed', ({ visits }, { player }) => void visits.add(player, { blessed: 1 }))
  .queries({ mine: ({ visits, player }) => visits.get(player) });

/** Ann stands south of the edge. Bob stands in the zone, and has cast a bell there. */
async function aroundABell() {
  const town = await new EdgeTown(world({ square }, { stock: [] })).start();
  const [ann, bob] = [await town.enter('ann', -12), await town.enter('bob', 12)];
  await town.carryOut(SPLIT);
  await town.standIn(ZONE, 1);
  const bell = (await bob.does('square.cast'))['value'];
  await town.until('she sees the bell', () => ann.things.length > 0);
  return { town, ann, bob, bell };
}

test("a watch shows a player's first row, which another zone writes, and follows them over the edge", async () => {
  const { town, ann, bell } = await aroundABell();
  const me = await ann.watches('square.me');
  // The gateway first has to ask for the log's news.
  await town.pass(500);
  await ann.does('square.ring', { bell });
  await town.until('she sees her first ring', () => me()?.['rings'] === 1);
  await town.carryOut(MERGE);
  await ann.does('square.ring', { bell });
  await town.until('she sees her second ring', () => me()?.['rings'] === 2);
});

test('a watch shows a thing that the next zone has made, and its pushes reach the region', nightly, async () => {
  const { town, ann, bob, bell } = await aroundABell();
  const watched = await ann.watches('square.bell', { bell });
  await bob.does('square.ring', { bell });
  await town.until('she sees the ring', () => watched()?.['rings'] === 1);
  await town.until('both hear it once', () => [ann, bob].every((each) => each.pushes('square.rung').length === 1));
});

test("a player's shown row comes back soon after a distant player's command has fetched it", nightly, async () => {
  const { town, ann } = await aroundABell();
  const [cem, dan] = [await town.enter('cem', 360), await town.enter('dan', 362)];
  await town.standIn(ZONE, 3);
  await town.pass(1_000);
  await ann.does('square.crown', { player: await cem.asks('square.number') });
  const sinceMs = town.world.clock.monotonicMs();
  await town.until('dan sees the halo', () => dan.things.some(({ of }) => of === 'square.halos'));
  assert.ok(town.world.clock.monotonicMs() - sinceMs < 3_000);
});

test('`joined` and `left` notice no edge, no split and no reconnect, but a player who quits', nightly, async () => {
  const town = await new EdgeTown(world({ temple, gate, square }, { stock: [] })).start();
  const ann = await town.enter('ann', 12);
  const visits = await ann.watches('gate.mine');
  await town.carryOut(SPLIT);
  await town.standIn(ZONE, 1);
  await ann.does('temple.pray');
  await ann.walkTo(-12);
  await town.standIn(ZONE, 0);
  await ann.walkTo(12);
  await town.standIn(ZONE, 1);
  assert.partialDeepStrictEqual(visits(), { joined: 1, left: 0, blessed: 1 });
  const back = await town.enter('ann', 12);
  await town.pass(6_000);
  assert.partialDeepStrictEqual(await back.asks('gate.mine'), { joined: 1, left: 0 });
  await back.asks('position.leave');
  await town.pass(6_000);
  await back.asks('position.enter', northOfEdge(12));
  assert.partialDeepStrictEqual(await back.asks('gate.mine'), { joined: 2, left: 1 });
});

test("a zone asks the economy, and the reply's rule finds a stall beyond the edge", nightly, async () => {
  const town = await new EdgeTown(stalls).start();
  const [ann, bob] = [await town.enter('ann', -1), await town.enter('bob', 3)];
  const stall = await town.operate('town.open', { kind: 'rope', place: northOfEdge(1), left: 2 });
  await town.carryOut(SPLIT);
  const buys = async (buyer: typeof ann) => {
    const { kind, reason } = await buyer.does('town.buy', { stall });
    return kind === 'done' || reason === 'sold-out' ? (reason ?? kind) : 'too poor';
  };
  assert.deepEqual(
    [await buys(ann), await buys(ann), await buys(bob), await buys(bob)],
    ['done', 'too poor', 'done', 'sold-out'],
  );
});

test('mirrors, events and requests follow a player of the loot game over the edge', nightly, async () => {
  const town = await new EdgeTown((await readWorldFile(LOOT)).features).start();
  const ann = await town.enter('ann', 12);
  await town.carryOut(SPLIT);
  await town.standIn(ZONE, 1);
  const me = await ann.watches('field.me');
  for (const metres of [12, -12, 12]) {
    await ann.walkTo(metres);
    for (const call of ['field.fight', 'field.pick'])
      assert.partialDeepStrictEqual(await ann.does(call), { kind: 'done' });
  }
  await town.until('she sees her next level', () => me()?.['level'] === 2);
  assert.partialDeepStrictEqual(await ann.does('field.drink'), { kind: 'done' });
});

test(
  "a query and a watch find the thing that their player's row names, after its tile has moved",
  nightly,
  async () => {
    const estate = feature('regional', {
      houses: table({ id: t.id, place: t.place, floors: t.int }),
      owners: table({ player: t.player.key, house: t.int }),
    })
      .commands({
        build: ({ houses, owners, player }) =>
          void owners.put({ player, house: houses.insert({ place: northOfEdge(400), floors: 2 }).id }),
      })
      .queries({
        home({ houses, owners, player }) {
          const owner = owners.get(player);
          return owner && houses.get(owner.house);
        },
      });
    const town = await new EdgeTown(world({ estate }, { stock: [] })).start();
    const [ann, bob] = [await town.enter('ann', -12), await town.enter('bob', -14)];
    for (const each of [ann, bob]) await each.does('estate.build');
    await town.carryOut(SPLIT);
    assert.partialDeepStrictEqual(await ann.asks('estate.home'), { floors: 2 });
    const home = await bob.watches('estate.home');
    await town.until('the watch shows the house', () => home()?.['floors'] === 2);
    assert.deepEqual(town.world.failures, []);
  },
);
