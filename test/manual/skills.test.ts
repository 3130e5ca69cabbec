// The manual's skill with a cooldown, a slow and a poison.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const maps = tilemaps({ pit: { rows: ['........'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] } }, { start: 'pit' });

const skills = feature('regional', {
  maps,
  heroes: table({ player: t.player.key, wounds: t.int.seen.default(0), stingsAt: t.time.default(0) }),
  poisons: table({ player: t.player.key, ticks: t.int.seen, ticksAt: t.time }),
})
  .joined(({ heroes, player }) => void (heroes.get(player) ?? heroes.insert({ player })))
  .commands({
    sting: takes(
      { foe: t.player },
      ({ heroes, poisons, maps, placeOf, standsAt, player, now }, { foe }) => {
        if (now < (heroes.get(player)?.stingsAt ?? 0)) return reject('not-ready');
        if (maps.distance(standsAt, placeOf(foe)) > 5) return reject('too-far');
        heroes.update(player, { stingsAt: now + 8_000 });
        poisons.put({ player: foe, ticks: 5, ticksAt: now + 1_000 });
        maps.boost(foe, { times: 0.5, forMs: 5_000 });
      },
      { locates: (_, { foe }) => [foe] },
    ),
  })
  .at('poisons.ticksAt', ({ heroes, poisons, now }, { player, ticks }) => {
    heroes.update(player, { wounds: (heroes.get(player)?.wounds ?? 0) + 2 });
    if (ticks > 1) poisons.update(player, { ticks: ticks - 1, ticksAt: now + 1_000 });
    else poisons.delete(player);
  });

test('a sting needs its range and its cooldown, slows its target, and hurts five times', async () => {
  const game = await simulate(world({ skills }, { stock: [] }));
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  const sting = () => ann.skills.sting({ foe: bob.session.player });
  for (const { position } of [ann, bob]) await position.enter();
  bob.position.moveTo({ x: 7.5, y: 0.5 });
  assert.partialDeepStrictEqual(await sting(), { reason: 'too-far' });
  bob.position.moveTo({ x: 3.5, y: 0.5 });
  await sting().orThrow();
  assert.partialDeepStrictEqual(await sting(), { reason: 'not-ready' });
  await game.pass('1 s');
  assert.equal(bob.position.map?.speed, 2.5);
  await game.pass('10 s');
  const rows = ann.position.things.filter(({ key }) => key === bob.session.player).map(({ row }) => row);
  assert.deepEqual([rows, bob.position.map?.speed], [[{ wounds: 10 }], 5]);
  assert.deepEqual([game.zoning().faults, game.findings()], [[], []]);
});
