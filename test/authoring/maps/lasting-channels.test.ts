// What players have built or opened on a channel neither vanishes with it, nor traps them on another.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const objects = [
  { type: 'spawn', x: 0.5, y: 0.5 },
  { type: 'gate', x: 3.5, y: 0.5 },
];
const town = { rows: ['......#..', '...#..#..'], objects };
const [SPAWN, STREET, VAULT, ISLAND] = [0.5, 2.5, 5.5, 8.5].map((x) => ({ x, y: 0.5 }));
const KINDS = ['house', 'wall', 'lot', 'deed', 'wolf'] as const;

const field = feature('regional', {
  maps: tilemaps({ town, cave: town }, { start: 'town', instanced: ['cave'], channels: { town: 1 } }),
  gates: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }).zonedBy('place'),
  house: table({ id: t.id, place: t.place.seen, owner: t.player }).zonedBy('place'),
  wall: table({ id: t.id, place: t.place.seen }),
  lot: table({ id: t.int.key, place: t.place, owner: t.player.optional }).zonedBy('place'),
  deed: table({ id: t.int.key, owner: t.player }).zonedBy('id', { of: 'maps' }),
  wolf: table({ id: t.id, place: t.place.seen, turnsAt: t.time.optional }),
})
  .opened(({ gates, lot }, map) => {
    for (const { id, place } of map.objects('gate')) gates.put({ id, place, isClosed: true });
    for (const { id, place } of map.objects('spawn')) lot.put({ id, place });
  })
  .at('wolf.turnsAt', () => {})
  .commands({
    build: takes({ kind: t.word(...KINDS) }, (call, { kind }) => {
      const owner = call.player;
      const [spawn] = call.maps.of(owner).objects('spawn');
      if (!spawn) return reject('away');
      const { id, place } = spawn;
      if (kind === 'house') call.house.insert({ place, owner });
      else if (kind === 'lot') call.lot.update(id, { owner });
      else if (kind === 'deed') call.deed.insert({ id, owner });
      else call[kind].insert({ place });
    }),
    demolish: takes({}, ({ house }) => house.all().every(({ id }) => house.delete(id)), { perZone: true }),
    unlock({ gates, maps, player }) {
      for (const { id } of maps.of(player).objects('gate')) gates.update(id, { isClosed: false });
    },
    descend({ maps, move, player }) {
      const run = maps.open('cave', { lastsMs: 400_000 });
      return run ? move(player, run.spawn) : reject('no-room');
    },
    isOpen: takes({ map: t.int }, ({ maps }, { map }) => maps.object(map * 2 ** 20 + 1) !== undefined),
  });

const start = () => simulate(world({ field }, { topology: 'small', stock: [] }), { seed: 1 });
type Game = Awaited<ReturnType<typeof start>>;

async function enter(game: Game, name: string) {
  const player = await game.player(name);
  player.position.enter();
  await game.pass('1 s');
  return player;
}

test('a channel stays for a house, a wall, a claimed lot or a deed, and closes with only a creature', async () => {
  const game = await start();
  const ann = await enter(game, 'ann');
  const builders = [];
  for (const kind of KINDS) builders.push({ kind, player: await enter(game, `${kind}smith`) });
  const channels = builders.map(({ player }) => player.position.map?.id ?? 0);
  for (const { kind, player } of builders) {
    await player.field.build({ kind }).orThrow();
    player.session.close();
  }
  const areOpen = () => Promise.all(channels.map((map) => ann.field.isOpen({ map }).orThrow()));
  await game.pass('11 min');
  assert.deepEqual(await areOpen(), [true, true, true, true, false]);
  await ann.field.demolish({}).orThrow();
  await game.pass('6 min');
  assert.deepEqual(await areOpen(), [false, true, true, true, false]);
});

const returns = [
  { name: 'behind a gate returns to the spawn point of a new channel', from: VAULT, to: SPAWN },
  { name: 'behind a gate returns to the spawn point of the first channel', from: VAULT, to: SPAWN, isFirstFree: true },
  { name: 'behind a gate returns there if it is open', from: VAULT, to: VAULT, isFirstFree: true, isUnlocked: true },
  {
    name: 'who entered a cave from behind a gate returns to the spawn point',
    from: VAULT,
    to: SPAWN,
    isFirstFree: true,
    descends: true,
  },
  { name: 'before a gate keeps their spot', from: STREET, to: STREET },
  { name: 'in an area without doors keeps their spot', from: ISLAND, to: ISLAND },
];
for (const { name, from, to, isFirstFree, isUnlocked, descends } of returns) {
  test(`after their channel has closed, a player ${name}`, async () => {
    const game = await start();
    const [ann, bob] = [await enter(game, 'ann'), await enter(game, 'bob')];
    await bob.field.unlock().orThrow();
    if (isUnlocked) await ann.field.unlock().orThrow();
    assert.ok(from);
    bob.position.moveTo(from);
    await game.pass('2 s');
    if (descends) await bob.field.descend().orThrow();
    bob.session.close();
    if (isFirstFree) ann.session.close();
    await game.pass('12 min');
    const back = await enter(game, 'bob');
    assert.deepEqual([back.position.map?.name, back.position.point], ['town', to]);
  });
}
