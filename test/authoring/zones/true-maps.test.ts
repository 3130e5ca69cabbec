// Rules see true maps in zones: the map under a timer's player, joined maps, and no unknown tile as free.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, layer, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const blank = { width: 8, height: 8, objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const name = t.word('isle', 'cellar', 'moor');
const JOINED = { together: [['isle', 'cellar']] } as const;

function mineWorld(joins: Partial<typeof JOINED> = {}, perZone = false) {
  const mine = feature('regional', {
    maps: tilemaps({ isle: blank, cellar: blank, moor: blank }, { start: 'isle', ...joins }),
    land: layer({ kind: t.word('grass', 'lava', 'wall').default('grass') }, { blocks: { steps: { kind: ['wall'] } } }),
    fires: table({ id: t.id, place: t.place }),
    bodies: table({
      player: t.player.key,
      felt: t.list(t.text(20), 20).default([]),
      feelsAt: t.time.optional,
      dreamsAt: t.time.optional,
      spiesAt: t.time.optional,
    }),
  })
    .joined(({ bodies, land, maps, player }) => {
      if (!bodies.get(player)) bodies.put({ player, felt: [`${land.get(maps.of(player).spawn)?.kind}`] });
    })
    .commands({
      kindle: takes({ map: name }, ({ fires, land, maps }, { map }) => {
        land.set(maps.get(map).spawn, { kind: 'lava' });
        return fires.insert({ place: maps.get(map).spawn }).id;
      }),
      /** The fire takes this command to its own zone, which fetches the victim's rows. */
      curse: takes({ fire: t.int, whom: t.player, timer: t.word('feelsAt', 'dreamsAt', 'spiesAt') }, (it, args) => {
        if (it.fires.get(args.fire)) it.bodies.update(args.whom, { [args.timer]: it.now });
      }),
      travel: takes({ map: name }, ({ bodies, maps, move, player, now }, { map }) => {
        bodies.update(player, { feelsAt: now });
        move(player, maps.get(map).spawn);
      }),
      wall: ({ land }) => void land.set({ map: 'cellar', x: 1, y: 1 }, { kind: 'wall' }),
      count: takes({ ids: t.list(t.int, 2) }, ({ fires }, { ids }) => ids.filter((id) => fires.get(id)).length),
    })
    .commands(
      {
        peek: ({ maps }) => maps.isFree(maps.get('cellar').placeOf({ x: 1.5, y: 1.5 })),
        dig: ({ land }) => ['isle', 'cellar'].map((map) => land.set({ map, x: 2, y: 2 }, { kind: 'lava' }).kind),
        climb({ land, maps, move, standsAt, player }) {
          const below = maps.get('cellar').placeOf({ x: 1.5, y: 1.5 });
          return land.get(standsAt) && maps.isFree(below) ? move(player, below) : reject('no-way');
        },
      },
      { perZone },
    )
    .queries({ felt: ({ bodies, player }) => bodies.get(player)?.felt })
    .at(
      'bodies.feelsAt',
      ({ bodies, fires, land, placeOf }, { player, felt }) => {
        const place = placeOf(player);
        const feeling = place ? `${land.get(place)?.kind} ${fires.near(place, 5).length}` : 'offline';
        bodies.update(player, { feelsAt: null, felt: [...felt, feeling] });
      },
      { locates: (_, { player }) => [player] },
    )
    .at('bodies.dreamsAt', ({ bodies, fires, maps }, { player, felt }) => {
      bodies.update(player, { felt: [...felt, `dream ${fires.near(maps.of(player).spawn, 5).length}`] });
    })
    .at('bodies.spiesAt', ({ land }) => void land.get({ map: 'moor', x: 1, y: 1 }));
  return world({ mine }, { topology: 'small', stock: [] });
}

test("a player's timer reads the map under them, wherever their rows are, also behind a portal and after a kill", async () => {
  await simulate(mineWorld(), { seed: 1, walking: true }, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    await ann.position.enter();
    await bob.position.enter();
    for (const map of ['isle', 'isle'] as const) await bob.mine.kindle({ map }).orThrow();
    const fire = await bob.mine.kindle({ map: 'moor' }).orThrow();
    const zone = await game.split('eu', { map: 'isle' });
    const curse = async (timer: 'feelsAt' | 'dreamsAt'): Promise<void> => {
      await bob.mine.curse({ fire, whom: ann.session.player, timer }).orThrow();
      await game.pass('2 s');
    };
    await bob.mine.travel({ map: 'moor' }).orThrow();
    await game.pass('2 s');
    await curse('feelsAt');
    await curse('dreamsAt');
    for (const map of ['cellar', 'isle'] as const) {
      await ann.mine.travel({ map }).orThrow();
      await game.pass('2 s');
    }
    await ann.position.leave();
    await game.pass('20 s');
    await curse('feelsAt');
    game.kill(`primary of ${zone}`);
    await curse('dreamsAt');
    await game.heal();
    await ann.position.enter();
    const felt = ['grass', 'lava 2', 'dream 2', 'grass 0', 'lava 2', 'offline', 'dream 2'];
    assert.deepEqual(await ann.mine.felt().orThrow(), felt);
    assert.deepEqual(game.findings(), []);
  });
});

test("joined maps move together, and the twin test finds no difference in their rules or in players' timers", async () => {
  const options = { seed: 2, twin: true, shards: 1, zones: [{ map: 'cellar' }] };
  await simulate(mineWorld(JOINED), options, async (game) => {
    const ann = await game.player('ann');
    await ann.position.enter();
    await ann.mine.wall().orThrow();
    assert.deepEqual(await ann.mine.dig().orThrow(), ['lava', 'lava']);
    assert.partialDeepStrictEqual(await ann.mine.climb(), { reason: 'no-way' });
    await ann.mine.kindle({ map: 'isle' }).orThrow();
    const fire = await ann.mine.kindle({ map: 'moor' }).orThrow();
    for (const timer of ['feelsAt', 'dreamsAt'] as const) {
      await ann.mine.curse({ fire, whom: ann.session.player, timer }).orThrow();
      await game.pass('2 s');
    }
    assert.deepEqual(await ann.mine.felt().orThrow(), ['grass', 'lava 1', 'dream 1']);
  });
});

for (const apart of [['isle'], ['cellar', 'isle']]) {
  test(`with zones for ${apart.join(' and ')}, no unknown tile is free, and a publish that joins the maps reunites them`, async () => {
    await simulate(mineWorld({}, true), { seed: 3 }, async (game) => {
      const ann = await game.player('ann');
      await ann.position.enter();
      await ann.mine.wall().orThrow();
      await ann.mine.peek().orThrow();
      assert.deepEqual(game.findings(), []);
      await assert.rejects(async () => ann.mine.dig(), /mine\.dig uses .* together: /, 'it fails before the split');
      const ids: number[] = [];
      for (const map of apart) await game.split('eu', { map });
      for (const map of ['isle', 'cellar'] as const) ids.push(await ann.mine.kindle({ map }).orThrow());
      assert.equal(await ann.mine.peek().orThrow(), false);
      for (const call of ['climb', 'dig'] as const) await assert.rejects(async () => ann.mine[call](), /together: /);
      await game.publish(mineWorld(JOINED));
      const outcomes = await Promise.all([ann.mine.count({ ids }), ann.mine.climb(), ann.mine.dig()]);
      assert.partialDeepStrictEqual(outcomes, [{ value: 2 }, { reason: 'no-way' }, { value: ['lava', 'lava'] }]);
    });
  });
}

test('the tiles of an unjoined map are a finding that advises together, and perZone hides none', async () => {
  const game = await simulate(mineWorld({}, true), { seed: 4 });
  const ann = await game.player('ann');
  await ann.position.enter();
  const fire = await ann.mine.kindle({ map: 'isle' }).orThrow();
  await assert.rejects(async () => ann.mine.climb(), /together: /);
  await assert.rejects(async () => {
    await ann.mine.curse({ fire, whom: ann.session.player, timer: 'spiesAt' });
    await game.pass('1 s');
  }, /the map under its player and a tile/);
  assert.doesNotMatch(game.findings().join(), /perZone/);
});

test('a wrong together says what to write', () => {
  const make = (together: unknown) => () =>
    tilemaps({ a: blank, b: blank, c: blank }, { start: 'a', instanced: ['c'], together: together as never });
  assert.throws(make(['a', 'b']), /pass lists of maps/);
  assert.throws(make([['a', 'd']]), /name one of a, b, c/);
  assert.throws(make([['a', 'c']]), /partOf/);
  assert.throws(make([['a', 'b'], ['b']]), /name each map once/);
});
