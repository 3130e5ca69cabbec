// A rule sees its caller where the client stood at the call, but only after legal steps.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, positions, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const SLOW = { walking: true, pingMs: 150, jitterMs: 30 } as const;
const rows = ['..........#.........', ...Array(4).fill('.'.repeat(20))];
const yard = { rows, objects: [{ type: 'spawn', x: 9.5, y: 2.5 }] };
const maps = tilemaps({ yard, moor: yard }, { start: 'yard', speed: 6 });
const here = feature('regional', { maps }).commands({
  where: ({ maps, standsAt }) => (standsAt ? maps.at(standsAt).pointOf(standsAt) : reject('nowhere')),
  put: takes({ x: t.int, y: t.int }, ({ maps, move, player }, { x, y }) =>
    move(player, maps.get('yard').placeOf({ x: x + 0.5, y: y + 0.5 })),
  ),
});
const onMaps = world({ here }, { stock: [] });

for (const zones of [0, 2]) {
  test(`a rule sees a runner exactly where the call left, with ${zones} zones`, async () => {
    const game = await simulate(onMaps, { ...SLOW, ...(zones > 0 && { zones }) });
    const { position, here: calls } = await game.player('ann');
    await position.enter();
    const [seen, stood] = [[] as Promise<unknown>[], [] as unknown[]];
    for (let frame = 0; frame < 200; frame++) {
      position.walk({ x: frame % 50 < 25 ? 1 : -1, y: 0 }, 16);
      if (frame % 9 === 0) {
        stood.push(position.point);
        seen.push(calls.where().orThrow());
      }
      await game.pass('16 ms');
    }
    await game.pass('1 s');
    assert.deepEqual(await Promise.all(seen), stood);
  });
}

test('a step into a wall or beyond the speed never counts for a call', async () => {
  const game = await simulate(onMaps, SLOW);
  const { position, here: calls } = await game.player('ann');
  await position.enter();
  for (const [start, to] of [
    [9, 10.5],
    [0, 19.5],
  ] as const) {
    await calls.put({ x: start, y: 0 }).orThrow();
    await game.pass('2 s');
    position.moveTo({ x: to, y: 0.5 });
    assert.deepEqual(await calls.where().orThrow(), { x: start + 0.5, y: 0.5 });
  }
});

test('a command in every frame costs no connection and no correction', async () => {
  const game = await simulate(onMaps, SLOW);
  const { position, here: calls } = await game.player('ann');
  await position.enter();
  const corrections: unknown[] = [];
  position.on((motion) => motion.kind === 'correction' && corrections.push(motion));
  for (let frame = 0; frame < 150; frame++) {
    position.walk({ x: frame % 50 < 25 ? 1 : -1, y: 0 }, 16);
    void calls.where();
    await game.pass('16 ms');
  }
  await game.pass('1 s');
  assert.deepEqual([await calls.where().orThrow(), corrections], [position.point, []]);
});

test('on the Earth, a rule sees its caller at the call, also from beyond the edge of a zone', async () => {
  const stones = table({ id: t.id, place: t.place.seen }).zonedBy('place');
  const field = feature('regional', { positions, stones }).commands({
    lay: takes({ place: t.place }, ({ stones }, stone) => stones.insert(stone).id),
    touch: takes({ stone: t.int }, ({ stones, standsAt }, { stone }) => (stones.get(stone) && standsAt) ?? null),
  });
  // The zone's tile begins at this corner, whatever its size.
  const edge = { lat: 466 * 2 ** 20, lon: 22 * 2 ** 20 + 5_000 };
  const zones = [{ at: { ...edge, lat: edge.lat + 5_000 }, km: 1 }];
  const game = await simulate(world({ field }, { stock: [] }), { ...SLOW, zones });
  const { position, field: calls } = await game.player('ann');
  let place = { lat: edge.lat - 900, lon: edge.lon };
  await position.enter(place).orThrow();
  await game.pass('11 s');
  const stone = await calls.lay({ place: { lat: edge.lat + 200, lon: edge.lon } }).orThrow();
  await game.pass('1 s');
  const [seen, stood] = [[] as Promise<unknown>[], [] as unknown[]];
  for (let frame = 0; frame < 200; frame++) {
    position.moveTo((place = { ...place, lat: place.lat + 9 }));
    if (frame % 20 === 0) {
      stood.push(place);
      seen.push(calls.touch({ stone }).orThrow());
    }
    await game.pass('16 ms');
  }
  await game.pass('1 s');
  assert.deepEqual(await Promise.all(seen), stood);
});
