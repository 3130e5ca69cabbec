// Boosts stack, a stun stops every way to move, and both follow a traveller.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, t, table, takes, tilemaps, world } from 'bluemarble';
import type { Position } from 'bluemarble/client';
import { simulate } from 'bluemarble/test';
import { BOOSTS_MAX, type StoredBoost } from '../../../src/wire/space/boosts.ts';
import { permilleOf, stacked } from '../../../src/world/maps/boost-stack.ts';

const DASH = { metres: 4, overMs: 250 };
const RIGHT = { x: 1, y: 0 };
const pit = { rows: ['.'.repeat(40)], objects: [{ type: 'spawn', x: 1.5, y: 0.5 }] };

const duel = feature('regional', {
  maps: tilemaps({ pit, moor: pit }, { start: 'pit', speed: 4, dashes: true, realms: true }),
  roots: table({ player: t.player.key, endsAt: t.time }),
  blinks: table({ player: t.player.key, count: t.counter }),
})
  .commands({
    boost: takes(
      { foe: t.player, percent: t.int, seconds: t.int, name: t.text(40).default('') },
      ({ maps }, { foe, percent, seconds, name }) =>
        maps.boost(foe, { times: percent / 100, forMs: seconds * 1_000, name }),
    ),
    root: takes({ foe: t.player }, ({ maps, roots, now }, { foe }) => {
      maps.setSpeed(foe, 0);
      roots.put({ player: foe, endsAt: now + 20_000 });
    }),
    dash: ({ maps, player }) => maps.allowDash(player, DASH),
    blink({ maps, move, blinks, player }) {
      blinks.add(player, { count: 1 });
      move(player, maps.get('moor').spawn);
    },
    leap: takes({}, ({ maps, player }) => void maps.shove(player, RIGHT, { metres: 3 }), { sees: 5 }),
    escape({ maps, move, player }) {
      move(player, maps.get('moor').spawn);
      maps.boost(player, { times: 1, forMs: 0 });
    },
    jail: takes({ foe: t.player }, ({ maps, move }, { foe }) => move(foe, maps.get('moor').spawn)),
  })
  .queries({
    me: ({ maps, blinks, player }) => ({
      speed: maps.speedOf(player),
      boosts: maps.boostsOf(player).map(({ name, times }) => `${name} ${times}`.trim()),
      map: maps.of(player).name,
      blinks: blinks.get(player)?.count ?? 0,
    }),
  })
  .at('roots.endsAt', ({ maps, roots }, { player }) => {
    roots.delete(player);
    maps.setSpeed(player, 7);
  });

async function begin(options = {}) {
  const game = await simulate(world({ duel }, { topology: 'small' }), { staysBehind: ['duel.roots'], ...options });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  for (const me of [ann, bob]) await me.position.enter();
  const foe = bob.session.player;
  const boost = (percent: number, seconds: number, name = '') =>
    ann.duel.boost({ foe, percent, seconds, name }).orThrow();
  const speedAfter = async (seconds: number) => {
    await game.pass(`${seconds} s`);
    return (await bob.duel.me().orThrow()).speed;
  };
  return { game, ann, bob, foe, boost, speedAfter };
}

test('no later boost ends or shortens a stun, and each boost ends on its own time', async () => {
  const { bob, boost, speedAfter } = await begin();
  await boost(0, 10);
  for (const [percent, seconds] of [
    [200, 20],
    [0, 1],
    [150, 30],
    [50, 15],
  ] as const)
    await boost(percent, seconds);
  assert.deepEqual((await bob.duel.me().orThrow()).boosts, ['0', '2', '1.5', '0.5']);
  const speeds = [];
  for (const seconds of [8, 5, 5, 5, 10]) speeds.push(await speedAfter(seconds));
  assert.deepEqual(speeds, [0, 4, 8, 6, 4]);
});

test('boosts of different names multiply, also after a failover and a split, and a factor of 1 ends one name', async () => {
  const { game, boost, speedAfter } = await begin();
  for (const name of ['mount', 'mount', 'potion']) await boost(150, 600, name);
  await game.split('eu', { map: 'pit' });
  assert.equal(await speedAfter(2), 9);
  game.kill('primary of eu');
  assert.equal(await speedAfter(5), 9);
  await boost(100, 1, 'mount');
  assert.equal(await speedAfter(1), 6);
  game.check();
});

test('a slow that fades at each turn never overfills the list, and ends no stun', () => {
  let boosts: readonly StoredBoost[] = [{ name: '', permille: 0, untilMs: 1 }];
  for (let turn = 1; turn <= 100; turn++) boosts = stacked(boosts, { name: '', permille: turn, untilMs: 1 + turn });
  assert.deepEqual([boosts.length, permilleOf(boosts), boosts.at(-1)?.permille], [BOOSTS_MAX, 0, 100]);
});

test("a stunned player's own command moves them only if it ends the stun", async () => {
  const { bob, boost } = await begin();
  await boost(0, 60);
  assert.partialDeepStrictEqual(await bob.duel.blink(), { kind: 'rejected', reason: 'stunned' });
  assert.partialDeepStrictEqual(await bob.duel.leap({}), { kind: 'rejected', reason: 'stunned' });
  assert.partialDeepStrictEqual(await bob.duel.me().orThrow(), { map: 'pit', blinks: 0 });
  await bob.duel.escape().orThrow();
  assert.partialDeepStrictEqual(await bob.duel.me().orThrow(), { map: 'moor', speed: 4 });
});

test("another player's command moves a stunned player", async () => {
  const { ann, bob, foe, boost } = await begin();
  await boost(0, 60);
  await ann.duel.jail({ foe }).orThrow();
  assert.partialDeepStrictEqual(await bob.duel.me().orThrow(), { map: 'moor', speed: 0 });
});

for (const way of ['stun', 'root'] as const) {
  test(`after a ${way}, the client refuses a dash, and the server refuses a faked one`, async () => {
    const { game, ann, bob, foe, boost } = await begin({ walking: true, pingMs: 150 });
    await bob.duel.dash().orThrow();
    await (way === 'stun' ? boost(0, 20) : ann.duel.root({ foe }).orThrow());
    await game.pass('1 s');
    assert.equal((bob.position as unknown as Position).dash(RIGHT, DASH), false);
    await bob.duel.dash().orThrow();
    for (let frame = 0; frame < 30; frame++) {
      if (frame < 15) bob.position.moveTo({ x: 4.5, y: 0.5 });
      await game.pass('100 ms');
    }
    assert.ok((bob.position.point?.x ?? NaN) < 1.6, `bob stands at ${bob.position.point?.x}`);
  });
}

test('boosts follow a traveller there and back, and end on time', async () => {
  const { game, bob, boost, speedAfter } = await begin({ realms: ['eu', 'asia'] });
  await boost(0, 30);
  await boost(200, 60, 'mount');
  await bob.session.travel('asia').orThrow();
  assert.equal(await speedAfter(2), 0);
  await bob.session.travel('eu').orThrow();
  assert.equal(await speedAfter(2), 0);
  await bob.session.travel('asia').orThrow();
  assert.deepEqual([await speedAfter(30), await speedAfter(30)], [8, 4]);
  game.check();
});

for (const hasZones of [false, true]) {
  test(`a root follows a traveller, and the former realm's timer still ends it${hasZones ? ', with zones' : ''}`, async () => {
    const { game, ann, bob, foe, speedAfter } = await begin({ realms: ['eu', 'asia'] });
    if (hasZones) await game.split('eu', { map: 'pit' });
    await ann.duel.root({ foe }).orThrow();
    await bob.session.travel('asia').orThrow();
    assert.deepEqual([await speedAfter(2), await speedAfter(20)], [0, 7]);
    await bob.session.travel('eu').orThrow();
    assert.equal(await speedAfter(2), 7);
    game.check();
  });
}
