// A busy map opens copies of itself, and closes them again.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, layer, push, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { parties } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';

const objects = [
  { type: 'spawn', x: 0.5, y: 0.5 },
  { type: 'door', x: 3.5, y: 0.5 },
];
const town = { rows: ['....', '....'], objects };
const [meadow, vault] = [town, town];
const SPOT = { x: 2.5, y: 1.5 };
const MISUSES = ['insert', 'put', 'update', 'near', 'isNear', 'distance', 'walk', 'players', 'tell', 'see'] as const;

function worldOn(maps: ReturnType<typeof tilemaps<string, string>>) {
  const field = feature('regional', {
    maps,
    doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }).zonedBy('place'),
    marks: table({ id: t.id, place: t.place }),
    homes: table({ player: t.player.key, place: t.place }).zonedBy('player'),
    greetings: table({ player: t.player.key, map: t.int }),
    rang: push({}),
  })
    .queries({ isAtSpawn: (call) => call.isNear(call.maps.get('town').spawn, 5) })
    .joined(({ maps: all, doors, greetings, player }) => {
      const map = all.of(player);
      for (const { id } of map.objects('door')) doors.get(id);
      greetings.put({ player, map: map.id });
    })
    .opened(({ doors }, map) => {
      for (const { id, place } of map.objects('door')) doors.put({ id, place, isClosed: true });
    })
    .commands({
      go: takes({ to: t.text(16) }, (call, { to }) => call.move(call.player, call.maps.get(to).placeOf(SPOT))),
      join: takes({ friend: t.player }, (call, { friend }) => call.move(call.player, call.maps.of(friend).spawn)),
      // A new row's ID names the log that has made it.
      log: ({ marks, standsAt }) =>
        standsAt ? Math.floor(marks.insert({ place: standsAt }).id / 2 ** 40) : reject('away'),
      greeted: (call) => call.greetings.get(call.player)?.map === call.maps.of(call.player).id,
      marksHere: ({ marks, standsAt }) => (standsAt ? marks.near(standsAt, 9).length : reject('away')),
      misuse: takes(
        { how: t.word(...MISUSES) },
        (call, { how }) => {
          const [place, own] = [call.maps.get('town').spawn, call.maps.of(call.player).spawn];
          const uses = {
            insert: () => call.marks.insert({ place }),
            put: () => call.doors.put({ id: 1, place, isClosed: true }),
            update: () => call.marks.update(call.marks.insert({ place: own }).id, { place }),
            near: () => call.marks.near(place, 5),
            isNear: () => call.isNear(place, 5),
            distance: () => call.maps.distance(own, place),
            walk: () => call.maps.walk(own, place, 1),
            players: () => call.near(place, 5),
            tell: () => call.tellNear(place, 5, 'rang', {}),
            see: () => call.maps.canSee(place, place),
          };
          try {
            return JSON.stringify(uses[how]());
          } catch (error) {
            return String(error);
          }
        },
        { sees: 5 },
      ),
      goHome({ homes, maps: all, move, player }) {
        move(player, homes.put({ player, place: all.get('meadow').spawn }).place);
      },
      unlock(call) {
        for (const { id } of call.maps.of(call.player).objects('door')) call.doors.update(id, { isClosed: false });
      },
      descend: takes({ lastsMs: t.int }, (call, { lastsMs }) => {
        const run = call.maps.open('vault', { lastsMs });
        return run ? call.move(call.player, run.spawn) : reject('no-room');
      }),
      isOpen: takes({ map: t.int }, (call, { map }) => call.maps.object(map * 2 ** 20 + 1) !== undefined),
    })
    .commandsBy('operator', {
      fill(call) {
        for (let count = 0; count < 500; count++) call.maps.open('vault');
      },
    });
  return world({ field }, { topology: 'small', stock: [parties({ max: 4 })] });
}

const maps = tilemaps(
  { town, meadow, vault },
  { start: 'town', instanced: ['vault'], channels: { town: 2, meadow: 2 } },
);
const mapsWith = (options: object) =>
  tilemaps({ town, meadow, vault }, { start: 'town', instanced: ['vault'], ...options });
const start = (on: Parameters<typeof worldOn>[0] = maps) => simulate(worldOn(on), { seed: 1 });
type Game = Awaited<ReturnType<typeof start>>;
type Player = Awaited<ReturnType<typeof enter>>;

async function enter(game: Game, name: string) {
  const player = await game.player(name);
  player.position.enter();
  await game.pass('1 s');
  return player;
}

async function crowd(game: Game): Promise<readonly [Player, Player, Player]> {
  return [await enter(game, 'ann'), await enter(game, 'bob'), await enter(game, 'cid')];
}

const idOf = ({ position }: Player): number => position.map?.id ?? 0;
const logsOf = (players: readonly Player[]) => Promise.all(players.map(({ field }) => field.log().orThrow()));
const sizesOf = (values: readonly number[]): number[] =>
  Array.from(Map.groupBy(values, (value) => value).values(), ({ length }) => length).sort((one, other) => one - other);
/** Numbers the players' channels in the order in which they appear. */
const seating = (players: readonly Player[]): number[] =>
  players.map((player) => [...new Set(players.map(idOf))].indexOf(idOf(player)));

test('players fill one channel after another, each with its own doors, and a friend joins a full one', async () => {
  const game = await start();
  const all = await crowd(game);
  const [ann, , cid] = all;
  assert.deepEqual(seating(all), [0, 0, 1]);
  assert.partialDeepStrictEqual(cid.position.map, { name: 'town', isInstance: false });
  await cid.field.unlock().orThrow();
  await game.pass('1 s');
  assert.deepEqual(
    all.map(({ position }) => position.map?.isClosed({ x: 3.5, y: 0.5 })),
    [true, true, false],
  );
  for (const player of all.toReversed()) await player.field.go({ to: 'meadow' }).orThrow();
  await game.pass('1 s');
  assert.deepEqual(seating(all), [0, 1, 1]);
  assert.deepEqual([ann.position.map?.name, ann.position.point], ['meadow', SPOT]);
  await ann.field.join({ friend: cid.session.player }).orThrow();
  // A move within the map keeps the channel, although that is over its size.
  await ann.field.go({ to: 'meadow' }).orThrow();
  game.kill('primary of eu');
  await game.heal();
  assert.deepEqual(seating(all), [0, 0, 0]);
});

test('an empty channel closes, and its player returns to the same spot of another', async () => {
  const game = await start();
  const [ann, bob, cid] = await crowd(game);
  const dee = await enter(game, 'dee');
  const eve = await enter(game, 'eve');
  const [closing, kept] = [idOf(cid), idOf(eve)];
  for (const { position } of [cid, eve]) position.moveTo(SPOT);
  await game.pass('1 s');
  await eve.field.descend({ lastsMs: 330_000 }).orThrow();
  for (const { session } of [bob, cid, dee]) session.close();
  assert.equal(await ann.field.isOpen({ map: closing }).orThrow(), true);
  await game.pass('335 s');
  assert.equal(await ann.field.isOpen({ map: closing }).orThrow(), false);
  assert.deepEqual([idOf(eve), eve.position.point], [kept, SPOT], 'a player in an instance keeps their seat');
  const back = await enter(game, 'cid');
  assert.deepEqual([idOf(back), back.position.point], [idOf(ann), SPOT]);
});

test('a returning player leaves their channel to others only if it would be over a quarter too full', async () => {
  const game = await start(mapsWith({ channels: { town: 4 } }));
  const away = await crowd(game);
  const first = idOf(away[0]);
  for (const { session } of away) session.close();
  await game.pass('20 s');
  for (const name of ['dee', 'eve', 'fay', 'gus']) assert.equal(idOf(await enter(game, name)), first);
  assert.equal(idOf(await enter(game, 'ann')), first);
  assert.notEqual(idOf(await enter(game, 'bob')), first);
});

test('without a free plot, a map takes players beyond its size', async () => {
  const game = await start();
  const ann = await enter(game, 'ann');
  for (let count = 0; count < 4; count++) await game.call('field.fill').orThrow();
  const all = [ann, await enter(game, 'bob'), await enter(game, 'cid')];
  assert.deepEqual(seating(all), [0, 0, 0]);
  for (const { field } of all) await field.go({ to: 'meadow' }).orThrow();
  await game.pass('1 s');
  assert.deepEqual([ann.position.map?.name, seating(all)], ['meadow', [0, 0, 0]]);
});

for (const where of ['its region', 'a zone']) {
  test(`a stored map in ${where} becomes the first channel, and keeps its players and rows for good`, async () => {
    const game = await start(mapsWith({}));
    if (where === 'a zone') await game.split('eu', { map: 'town' });
    const all = await crowd(game);
    const stored = idOf(all[0]);
    await all[0].field.unlock().orThrow();
    await logsOf(all);
    await game.publish(worldOn(maps));
    const dee = await enter(game, 'dee');
    assert.deepEqual(
      [all.map(idOf), seating([...all, dee])],
      [
        [stored, stored, stored],
        [0, 0, 0, 1],
      ],
    );
    assert.equal(await dee.field.marksHere().orThrow(), 0);
    for (const { session } of [...all, dee]) session.close();
    await game.pass('330 s');
    const back = await enter(game, 'ann');
    assert.deepEqual([idOf(back), await back.field.marksHere().orThrow()], [stored, 3]);
    assert.equal(back.position.map?.isClosed({ x: 3.5, y: 0.5 }), false);
  });
}

test("a rule can't put a row on maps.get() of a map with channels, or measure from there, but may keep it as a target", async () => {
  const game = await start();
  const ann = await enter(game, 'ann');
  for (const how of MISUSES)
    assert.match(await ann.field.misuse({ how }).orThrow(), /maps\.get\('town'\), but that map has channels/, how);
  await assert.rejects(ann.field.isAtSpawn().orThrow(), /but that map has channels/);
  await ann.field.goHome().orThrow();
  await game.pass('1 s');
  assert.equal(ann.position.map?.name, 'meadow');
});

async function formParty(leader: Player, members: readonly Player[]): Promise<void> {
  for (const member of members) {
    await leader.parties.invite({ player: member.session.player }).orThrow();
    await member.parties.accept({ from: leader.session.player }).orThrow();
  }
}

async function goInTurn(game: Game, players: readonly Player[], to: string): Promise<void> {
  for (const { field } of players) {
    await field.go({ to }).orThrow();
    await game.pass('1 s');
  }
}

test("a party member follows onto a full channel, until that is a quarter above its size, and a stranger doesn't", async () => {
  const game = await start(mapsWith({ channels: { meadow: 4 } }));
  const strangers = await crowd(game);
  const [dee, eve, fay] = [await enter(game, 'dee'), await enter(game, 'eve'), await enter(game, 'fay')];
  await formParty(dee, [eve, fay]);
  const all = [...strangers, dee, await enter(game, 'gus'), eve, fay];
  await goInTurn(game, all, 'meadow');
  assert.deepEqual(seating(all), [0, 0, 0, 0, 1, 0, 1]);
});

test('a party from two zones meets on the next map, also on a full channel, and stays together afterwards', async () => {
  const game = await start(mapsWith({ channels: { town: 4, meadow: 4 } }));
  await game.split('eu');
  const all = [];
  for (let count = 0; count < 6; count++) all.push(await enter(game, `hero${count}`));
  const logs = await logsOf(all);
  const [leader, far] = [all[0], all[logs.findIndex((log) => log !== logs[0])]] as [Player, Player];
  await formParty(leader, [far]);
  const hunters = [...all.slice(0, 4), far];
  await goInTurn(game, hunters, 'meadow');
  assert.deepEqual(seating(hunters), [0, 0, 0, 0, 0]);
  await Promise.all([far, leader].map(({ field }) => field.go({ to: 'town' }).orThrow()));
  await game.pass('1 s');
  assert.deepEqual([far.position.map?.name, seating([far, leader])], ['town', [0, 0]]);
});

test('each split takes an equal share of the players from all logs, and nobody changes channels', async () => {
  const game = await start(mapsWith({ channels: { town: 1 } }));
  const all = [];
  for (let count = 0; count < 12; count++) all.push(await enter(game, `hero${count}`));
  const ids = all.map(idOf);
  for (const shares of [
    [6, 6],
    [4, 4, 4],
    [3, 3, 3, 3],
  ]) {
    await game.split('eu');
    await game.pass('1 s');
    assert.deepEqual([sizesOf(await logsOf(all)), all.map(idOf)], [shares, ids]);
  }
});

test("the region's own log deals its dungeons out, and their players come back to their channel", async () => {
  const game = await start();
  await game.split('eu');
  const both = [await enter(game, 'ann'), await enter(game, 'bob')];
  const ids = both.map(idOf);
  for (const { field } of both) await field.descend({ lastsMs: 3_000 }).orThrow();
  await game.pass('1 s');
  assert.deepEqual(sizesOf(await logsOf(both)), [1, 1]);
  await game.pass('4 s');
  assert.deepEqual(both.map(idOf), ids);
});

test('a publish may resize channels and rename their map, but not take them away', async () => {
  const game = await start();
  const all = await crowd(game);
  const publish = async (next: Parameters<typeof worldOn>[0]): Promise<void> => {
    await game.publish(worldOn(next));
    await game.pass('1 s');
  };
  assert.deepEqual(seating(all), [0, 0, 1]);
  await assert.rejects(publish(mapsWith({})), /can't lose its channels/);
  const ids = all.map(idOf);
  const options = { instanced: ['vault'], channels: { city: 3, meadow: 2 }, formerly: { city: 'town' } } as const;
  const city = { ...town, objects: [...objects, { type: 'door', x: 3.5, y: 1.5 }] };
  await publish(tilemaps({ city, meadow, vault }, { start: 'city', ...options }));
  assert.deepEqual(all.map(idOf), ids);
  assert.equal(all[2].position.map?.isClosed({ x: 3.5, y: 1.5 }), true);
  assert.equal(idOf(await enter(game, 'dee')), ids[0]);
  const rest = { instanced: ['vault'], channels: { meadow: 2 }, removed: ['city'] } as const;
  await publish(tilemaps({ meadow, vault }, { start: 'meadow', ...rest }));
  assert.deepEqual([all[0].position.map?.name, seating(all)], ['meadow', [0, 0, 1]]);
});

test('zones share the newcomers, and keep those who change maps', async () => {
  const game = await start();
  const zones = [await game.split('eu', { map: 'town' }), await game.split('eu')] as const;
  const all = [];
  for (let count = 0; count < 14; count++) all.push(await game.player(`hero${count}`));
  for (const { position } of all) position.enter();
  await game.pass('2 s');
  const logs = await logsOf(all);
  // The first channel fills before the logs take turns.
  assert.deepEqual(sizesOf(logs), [4, 4, 6]);
  assert.deepEqual(sizesOf(all.map(idOf)), [2, 2, 2, 2, 2, 2, 2]);
  for (const { field } of all) assert.equal(await field.greeted().orThrow(), true);
  for (const { field } of all) await field.go({ to: 'meadow' }).orThrow();
  await game.pass('1 s');
  assert.deepEqual([await logsOf(all), sizesOf(all.map(idOf))], [logs, [2, 2, 2, 2, 2, 2, 2]]);

  const [ann, bob] = [all[0], all[logs.findIndex((log) => log !== logs[0])]] as [Player, Player];
  await ann.field.join({ friend: bob.session.player }).orThrow();
  await game.pass('1 s');
  assert.equal(idOf(ann), idOf(bob));
  const ids = all.map(idOf);
  game.kill(`primary of ${zones[0]}`);
  await game.heal();
  for (const zone of zones) await game.merge(zone);
  await game.pass('1 s');
  assert.deepEqual(all.map(idOf), ids);
});

test('a zone without plots for channels hands its players on, and they return after their channel has closed', async () => {
  const game = await start(mapsWith({ channels: { meadow: 2 } }));
  await game.split('eu', { map: 'town' });
  const all = await crowd(game);
  for (const { field } of all) await field.go({ to: 'meadow' }).orThrow();
  await game.pass('2 s');
  assert.deepEqual(sizesOf(all.map(idOf)), [1, 2]);
  await game.split('eu', { map: 'meadow' });
  const closing = idOf(all[2]);
  for (const { session } of all) session.close();
  await game.pass('330 s');
  const back = await enter(game, 'cid');
  assert.equal(await back.field.isOpen({ map: closing }).orThrow(), false);
  assert.deepEqual([back.position.map?.name, back.position.point], ['meadow', SPOT]);
});

test('the twin test finds no difference, although each zone chooses its own channels', async () => {
  await simulate(worldOn(maps), { seed: 1, twin: true, shards: 1 }, async (game) => {
    const all = [...(await crowd(game)), await enter(game, 'dee')];
    assert.ok(new Set(await logsOf(all)).size > 1);
    await formParty(all[0] as Player, all.slice(1));
    for (const { field } of all) await field.go({ to: 'meadow' }).orThrow();
    for (const { field } of all) await field.descend({ lastsMs: 1_000 }).orThrow();
    await game.pass('3 s');
    for (const { field } of all) await field.go({ to: 'town' }).orThrow();
  });
});

test("a world refuses channels that can't work, and says what to write", () => {
  for (const [options, advice] of [
    [{ channels: 25 }, /as in \{ town: 25 \}/],
    [{ channels: ['town'] }, /as in \{ town: 25 \}/],
    [{ channels: { moor: 25 } }, /name one of meadow, town, vault/],
    [{ channels: { vault: 25 } }, /it is instanced/],
    [{ channels: { town: 25 }, together: [['town', 'meadow']] }, /take it out of together/],
    ...[0, 2.5, '25', 100_001].map((size) => [{ channels: { town: size } }, /a whole number of players/] as const),
  ] as const)
    assert.throws(() => mapsWith(options), advice);
  const farm = feature('regional', { maps, land: layer({ kind: t.word('dust', 'wall').default('dust') }) });
  assert.throws(() => world({ farm }, { stock: [] }), /take it out of channels/);
});
