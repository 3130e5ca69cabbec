// A regional query knows where its player stands.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const OPTIONS = { topology: 'small', stock: [] } as const;
const blank = { width: 64, height: 8, objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const camp = feature('regional', {
  maps: tilemaps({ isle: blank, moor: blank }, { start: 'isle' }),
  chests: table({ id: t.id, place: t.place, gold: t.int }),
  scouts: table({ player: t.player.key, pokes: t.counter }),
})
  .commands({
    build: ({ chests, maps, player }) => chests.insert({ place: maps.of(player).spawn, gold: 7 }).id,
    travel: ({ maps, move, player }) => move(player, maps.get('moor').spawn),
    poke: takes({ id: t.int, whom: t.player }, ({ chests, scouts }, { id, whom }) => {
      if (chests.get(id)) scouts.add(whom, { pokes: 1 });
    }),
  })
  .queries({
    look: takes({ id: t.int }, ({ chests, isNear }, { id }) => {
      const chest = chests.get(id);
      return chest && isNear(chest.place, 3) ? chest.gold : reject('too-far');
    }),
    around: ({ maps, standsAt }) => (standsAt ? Number(maps.distance(standsAt, maps.get('isle').spawn) < 3) : -1),
    where: (it) => (it.scouts.get(it.player)?.pokes && it.standsAt ? it.maps.at(it.standsAt).name : 'nowhere'),
    careful(it) {
      try {
        return it.standsAt !== undefined;
      } catch {
        return false;
      }
    },
  });
const camping = world({ camp }, OPTIONS);

test('only a player beside a chest looks into it, and each watch follows its own player', async () => {
  await simulate(camping, { seed: 1 }, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    assert.equal(await ann.camp.around().orThrow(), -1);
    for (const each of [ann, bob]) await each.position.enter();
    bob.position.moveTo({ x: 40.5, y: 0.5 });
    const id = await ann.camp.build().orThrow();
    assert.equal(await ann.camp.look({ id }).orThrow(), 7);
    assert.partialDeepStrictEqual(await bob.camp.look({ id }), { reason: 'too-far' });
    assert.equal(await ann.camp.careful().orThrow(), true);
    const seen: number[] = [];
    for (const [at, each] of [ann, bob].entries()) each.camp.around.watch((count) => void (seen[at] = count));
    await game.pass('2 s');
    assert.deepEqual(seen, [1, 0]);
    ann.position.moveTo({ x: 40.5, y: 0.5 });
    bob.position.moveTo({ x: 1.5, y: 0.5 });
    await game.pass('2 s');
    assert.deepEqual(seen, [0, 1]);
  });
});

test('a query finds its walking player after a move, in a zone, apart from their rows, and after a failover', async () => {
  await simulate(camping, { seed: 2, walking: true }, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    for (const each of [ann, bob]) await each.position.enter();
    const id = await ann.camp.build().orThrow();
    let seen = -2;
    ann.camp.around.watch((count) => void (seen = count));
    await bob.camp.travel().orThrow();
    assert.equal(await bob.camp.around().orThrow(), 0);
    const zone = await game.split('eu', { map: 'isle' });
    await ann.camp.poke({ id, whom: bob.session.player }).orThrow();
    assert.equal(await bob.camp.where().orThrow(), 'moor');
    assert.partialDeepStrictEqual(await bob.camp.look({ id }), { reason: 'too-far' });
    game.kill(`primary of ${zone}`);
    assert.equal(await ann.camp.look({ id }).orThrow(), 7);
    await game.pass('2 s');
    assert.equal(seen, 1);
    while (ann.position.walkTo({ x: 6.5, y: 0.5 }, 100) === 'walking') await game.pass('100 ms');
    await game.pass('3 s');
    assert.equal(seen, 0);
  });
});

test('a query that lacks the positions says what to write', async () => {
  const shop = feature('regional', {}).queries({ look: ({ isNear }) => isNear({ lat: 0, lon: 0 }, 3) });
  const played = simulate(
    world({ shop }, OPTIONS),
    { seed: 1 },
    async (game) => void (await (await game.player('ann')).shop.look()),
  );
  await assert.rejects(played, /import positions/);
});

test("on the Earth, a query at any gateway sees the target of its player's move at once", async () => {
  const [from, to] = [
    { lat: 488_570_000, lon: 23_520_000 },
    { lat: 488_670_000, lon: 23_520_000 },
  ];
  const shrine = feature('regional', { stones: table({ id: t.id, place: t.place }) })
    .commands({ pray: ({ move, player }) => move(player, to) })
    .queries({ isThere: ({ isNear }) => isNear(to, 3) });
  await simulate(world({ shrine }, OPTIONS), { seed: 3, walking: true }, async (game) => {
    for (const gateway of ['eu', 'asia'] as const) {
      const me = await game.player(`from-${gateway}`, gateway);
      await me.position.enter(from);
      assert.equal(await me.shrine.isThere().orThrow(), false);
      await me.shrine.pray().orThrow();
      assert.equal(await me.shrine.isThere().orThrow(), true);
    }
  });
});
