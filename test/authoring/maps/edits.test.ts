// Which edits of a map a world takes, and what a closed map leaves of the rows that had a place on it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, type PlainGrid, t, table, takes, tilemaps, type TilemapsOptions, world } from 'bluemarble';
import { Random } from '../../../src/base/random.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { ChangingLog } from '../../support/changing-log.ts';
import { StoredWorld } from '../../support/stored-world.ts';

const ANN = 1;
const spawn = { type: 'spawn', x: 1.5, y: 1.5 };
const TOWN = {
  rows: ['############', '#....#.....#', '#..........#', '#.~~.#..#..#', '#....#.....#', '############'],
  objects: [spawn, { type: 'door', x: 5.5, y: 2.5 }],
};
const ROOM = { rows: ['....', '....'], objects: [spawn] };

function fileWith(grids: Readonly<Record<string, PlainGrid>> = {}, options: Partial<TilemapsOptions> = {}) {
  const camp = feature('regional', {
    maps: tilemaps<string, string>(
      { town: TOWN, vault: ROOM, ...grids },
      { start: 'town', instanced: ['vault'], ...options },
    ),
    doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }),
    tents: table({ id: t.id, owner: t.player, place: t.place }),
    heroes: table({ player: t.player.key, level: t.int, home: t.place, place: t.place.optional }),
    saves: table({ player: t.player.key, level: t.int, place: t.place }),
    pets: table({ id: t.id, owner: t.player, place: t.place.optional.seen }),
    ghosts: table({ id: t.id, place: t.place.optional.seen }),
    runs: table({ player: t.player.key, place: t.place }),
    looted: table({ player: t.player.key, chest: t.int.key, gold: t.int, place: t.place }),
  })
    .opened(({ doors }, map) => {
      for (const { id, place } of map.objects('door')) doors.put({ id, place, isClosed: true });
    })
    .commands({
      go: takes({ map: t.text(8), x: t.int }, ({ maps, move, player }, { map, x }) =>
        move(player, ((map === 'vault' && maps.open(map)) || maps.get(map)).placeOf({ x: x + 0.5, y: 1.5 })),
      ),
      settle: takes({ x: t.int }, (call, { x }) => {
        const { maps, player } = call;
        const place = maps.of(player).placeOf({ x: x + 0.5, y: 1.5 });
        call.tents.insert({ owner: player, place });
        call.heroes.put({ player, level: 60, home: maps.get('town').spawn, place });
        call.saves.put({ player, level: 60, place });
        call.pets.insert({ owner: player, place });
        call.ghosts.insert({ place });
        call.runs.put({ player, place });
        call.looted.put({ player, chest: maps.of(player).objects()[0]?.id ?? 0, gold: 1, place });
        return place;
      }),
      close: ({ maps, player }) => maps.close(maps.of(player)),
      sees: takes({ from: t.int, to: t.int, y: t.int }, ({ maps }, { from, to, y }) => {
        const [one, other] = [from, to].map((x) => maps.get('town').placeOf({ x: x + 0.5, y: y + 0.5 }));
        return maps.canSee(one, other);
      }),
    })
    .queries({
      saves: ({ saves }) => saves.count,
      mapAt: takes({ place: t.place }, ({ maps }, { place }) => maps.at(place).name),
      rows({ maps, tents, heroes, saves, pets, ghosts, runs, looted }) {
        const spot = ({ place }: { readonly place: Place | null }) =>
          place && `${maps.at(place).name} ${Math.floor(maps.at(place).pointOf(place).x)}`;
        const tables = Object.entries({ tents, heroes, saves, pets, ghosts, runs, looted });
        return Object.fromEntries(tables.flatMap(([name, rows]) => rows.all().map((row) => [name, spot(row)])));
      },
    });
  return world({ camp }, { stock: [] });
}

class Region extends ChangingLog {
  constructor(...file: Parameters<typeof fileWith>) {
    super(
      fileWith(...file).filter(({ promise }) => promise === 'regional'),
      [],
    );
    this.pass(1);
  }

  edit(...file: Parameters<typeof fileWith>): string {
    const refusal = this.publish(fileWith(...file).filter(({ promise }) => promise === 'regional'));
    this.pass(1);
    return refusal ?? 'taken';
  }
}

/** Does what Tiled's Resize Map does. Negative numbers cut. */
function resized(
  { rows, objects = [] }: PlainGrid,
  [left = 0, top = 0, right = 0, bottom = 0]: readonly number[],
  fill = '#',
) {
  const row = (y: number): string =>
    Array.from({ length: (rows[0]?.length ?? 0) + left + right }, (_, x) => rows[y - top]?.[x - left] ?? fill).join('');
  return {
    rows: Array.from({ length: rows.length + top + bottom }, (_, y) => row(y)),
    objects: objects.map((each) => ({ ...each, x: each.x + left, y: each.y + top })),
  };
}

function forest(seed: string): PlainGrid {
  const random = new Random(seed);
  const row = (): string => Array.from({ length: 60 }, () => (random.chance(1, 6) ? '#' : '.')).join('');
  return { rows: Array.from({ length: 40 }, row) };
}

const consentIn = (refusal: string) => ({ acceptedEdits: [/acceptedEdits: \['(.*)'\]/.exec(refusal)?.[1] ?? ''] });

test('a moved drawing is refused with its shift, and taken with it, and the previous file can come back', () => {
  const sides = [[4], [0, 3], [2, 3, 5, 1], [-1, -1], [2, 0, -2], [70, 0, 9, 50]];
  for (const [cave, fills] of [
    [TOWN, '#.'],
    [forest('one'), '#.'],
    [{ ...ROOM, objects: [spawn, { ...spawn, type: 'mob' }] }, '#'],
  ] as const) {
    for (const [edges, fill] of sides.flatMap((each) => Array.from(fills, (letter) => [each, letter] as const))) {
      const [region, [x = 0, y = 0]] = [new Region({ cave }), edges];
      const grids = { cave: resized(cave, edges, fill) };
      assert.match(
        region.edit(grids),
        new RegExp(`shifted: { cave: { x: ${x}, y: ${y} } }`),
        grids.cave.rows.join('\n'),
      );
      assert.equal(region.edit(grids, { shifted: { cave: { x, y } } }), 'taken', grids.cave.rows.join('\n'));
      assert.equal(region.edit({ cave }), 'taken');
    }
  }
});

test('new walls, moved objects, and growth at the right and the bottom need no option', () => {
  const edits = [
    [TOWN, resized(TOWN, [0, 0, 6, 2])],
    [TOWN, resized(TOWN, [0, 0, 6, 2], '.')],
    [TOWN, { ...TOWN, rows: TOWN.rows.with(3, '#.~~.#...#.#') }],
    [TOWN, { ...TOWN, objects: resized(TOWN, [1]).objects }],
    [ROOM, { ...ROOM, objects: resized(ROOM, [1]).objects }],
    [forest('one'), { rows: forest('one').rows.map((row, y) => row + forest('two').rows[y]) }],
    [forest('one'), { rows: forest('one').rows.with(7, '.'.repeat(60)) }],
  ] as const;
  for (const [before, after] of edits) {
    const region = new Region({ cave: before });
    assert.deepEqual([region.edit({ cave: after }), region.edit({ cave: before })], ['taken', 'taken']);
  }
});

test('a redrawn, mirrored, doubled or torn map needs a consent, which covers only that edit and its way back', () => {
  const { rows } = forest('one');
  for (const edited of [
    forest('two').rows,
    rows.toReversed(),
    rows.flatMap((row) => [row, row]).map((row) => row.replaceAll(/./g, '$&$&')),
    rows.map((row) => `${row.slice(0, 45)}...${row.slice(45)}`),
  ]) {
    const region = new Region({ cave: { rows } });
    const refusal = region.edit({ cave: { rows: edited } });
    assert.match(refusal, /"cave" is redrawn or has moved in parts/);
    assert.equal(region.edit({ cave: { rows: edited } }, consentIn(refusal)), 'taken');
    assert.match(region.edit({ cave: forest('three') }, consentIn(refusal)), /redrawn/);
    assert.equal(region.edit({ cave: { rows } }), 'taken');
  }
});

test('rows, doors and open instances keep their spots on shifted maps, and the option must stay', () => {
  const region = new Region();
  region.ask(ANN, 'camp.go', { map: 'town', x: 3 });
  region.ask(ANN, 'camp.go', { map: 'vault', x: 1 });
  region.ask(ANN, 'camp.settle', { x: 2 });
  const town = resized(TOWN, [4, 2], '.');
  town.objects.push({ type: 'door', x: 1.5, y: 0.5 });
  const grids = { town, vault: resized(ROOM, [1]) };
  assert.equal(region.edit(grids, { shifted: { town: { x: 4, y: 2 }, vault: { x: 1, y: 0 } } }), 'taken');
  region.restart();
  assert.partialDeepStrictEqual(region.ask(ANN, 'camp.rows'), { tents: 'vault 3' });
  const sees = (from: number, y: number) => region.ask(ANN, 'camp.sees', { from, to: from + 2, y });
  assert.deepEqual([sees(8, 4), sees(5, 4), sees(0, 0), sees(0, 1)], [false, true, false, true]);
  region.ask(ANN, 'camp.close');
  region.pass(1);
  assert.partialDeepStrictEqual(region.ask(ANN, 'camp.rows'), { saves: 'town 7' });
  assert.match(region.edit(grids), /shifted: { town: { x: 4, y: 2 } }/);
});

test('a map that is renamed and moved at once is refused too', () => {
  const refusal = new Region({ cave: TOWN }).edit({ den: resized(TOWN, [2]) }, { formerly: { den: 'cave' } });
  assert.match(refusal, /shifted: { den: { x: 2, y: 0 } }/);
});

test('a map may lose empty tiles, but a tile with a row only by consent', () => {
  const region = new Region();
  region.ask(ANN, 'camp.settle', { x: 9 });
  assert.equal(region.edit({ town: resized(TOWN, [0, 0, -2]) }), 'taken');
  const grids = { town: resized(TOWN, [0, 0, -3]) };
  assert.match(region.edit(grids), /"town" loses tile 9, 1, where a row of camp\./);
  assert.equal(region.edit(grids, consentIn(region.edit(grids))), 'taken');
});

test("an object that takes another's ID is refused", () => {
  const objects = TOWN.objects.toSpliced(1, 0, { type: 'mob', x: 2.5, y: 1.5 });
  assert.match(new Region().edit({ town: { ...TOWN, objects } }), /object 2 \(door\) has another ID now.*id: 2/);
});

test('the refusal tells how an entity of LDtk gets its ID back', () => {
  const chest = (id: number, x: number) => ({
    id,
    type: 'chest',
    name: 'Chest',
    x,
    y: 1.5,
    properties: { iid: `${x}` },
  });
  const withChests = (...chests: ReturnType<typeof chest>[]) => ({ town: { ...TOWN, objects: [spawn, ...chests] } });
  const region = new Region(withChests(chest(7, 2.5)));
  assert.match(
    region.edit(withChests(chest(7, 3.5), chest(500_007, 2.5))),
    /the Chest at tile 2, 1 has another ID now.*In LDtk, add an Integer field objectId to Chest, and set it to 7 /,
  );
  assert.equal(region.edit(withChests(chest(500_007, 3.5), chest(7, 2.5))), 'taken');
});

test('a wrong shift is refused with what to pass', () => {
  assert.throws(() => fileWith({}, { shifted: { twon: { x: 1, y: 0 } } }), /name one of town, vault/);
  for (const x of [0.5, 2_049]) assert.throws(() => fileWith({}, { shifted: { town: { x, y: 0 } } }), /whole tiles/);
  const wide = { rows: ['.'.repeat(40)] };
  assert.throws(() => fileWith({ wide }, { metresPerTile: 100, shifted: { town: { x: 1, y: 0 } } }), /shift less/);
});

test("a closed instance deletes its things, and takes players' rows and remembered places out", () => {
  const region = new Region();
  region.ask(ANN, 'camp.go', { map: 'town', x: 3 });
  region.ask(ANN, 'camp.go', { map: 'vault', x: 1 });
  region.ask(ANN, 'camp.settle', { x: 2 });
  region.ask(ANN, 'camp.close');
  region.pass(1);
  region.restart();
  assert.deepEqual(region.ask(ANN, 'camp.rows'), { heroes: null, saves: 'town 3', pets: null });
});

test('a removed map does the same, and its places never lie on a later map', () => {
  const region = new Region({ cave: ROOM });
  region.ask(ANN, 'camp.go', { map: 'cave', x: 1 });
  const place = region.ask(ANN, 'camp.settle', { x: 2 });
  assert.equal(region.edit({}, { removed: ['cave'] }), 'taken');
  assert.deepEqual(region.ask(ANN, 'camp.rows'), { heroes: null, saves: 'town 1', pets: null });
  assert.equal(region.edit({ bank: ROOM, cave: ROOM }), 'taken');
  region.restart();
  assert.equal(region.ask(ANN, 'camp.mapAt', { place }), 'faulty-call');
});

test('a file without maps must retire them, and they return only to their spots', () => {
  const [game, earth] = [new StoredWorld(fileWith()), world({}, { stock: [] })];
  assert.throws(() => game.publish(earth, ['camp']), /has maps.*retired = \['camp', '\$plots'\]/);
  assert.deepEqual(game.publish(earth, ['camp', '$plots']), []);
  assert.match(game.publish(fileWith({ town: resized(TOWN, [4]) })).join(), /shifted/);
});

test('the studio must say at which side a bare room has grown, though its objects keep their numbers', () => {
  for (const rows of [ROOM.rows, ['#####', '#...#', '....#', '#...#', '#####']]) {
    const cave = { rows, objects: [spawn] };
    const grids = { cave: { ...cave, rows: rows.map((row) => row.replace(/^(.)(.)/, '$1$2$2$2')) } };
    const region = new Region({ cave });
    const refusal = region.edit(grids);
    assert.match(refusal, /"cave" is resized.*under shifted/);
    assert.deepEqual([region.edit(grids, consentIn(refusal)), region.edit({ cave })], ['taken', 'taken']);
    const shifted = { cave: { x: 2, y: 0 } };
    assert.equal(region.edit(grids, { shifted, ...consentIn(region.edit(grids, { shifted })) }), 'taken');
  }
});
