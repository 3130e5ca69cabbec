// Maps, doors, stays and instances in a region's log: through rollbacks, restarts and publishes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  feature,
  type PlainGrid,
  reject,
  seedTopology,
  t,
  table,
  takes,
  tilemaps,
  type TilemapsOptions,
  validateTopology,
  world,
} from 'bluemarble';
import { playerId } from '../../../src/base/id.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { serviceCommand, serviceQuery, serviceValue } from '../../../src/wire/calls/command.ts';
import { EDIT_ROWS, editRows, findPersonal } from '../../../src/wire/personal.ts';
import { reportVisits } from '../../../src/wire/accounts/region-visits.ts';
import type { Plots } from '../../../src/world/maps/plots.ts';
import { PLOTS, saveStays } from '../../../src/world/terrain/terrain.ts';
import { MapRegion } from '../../../src/world/space/walking/map-region.ts';
import { AskedGroup, reasonOf } from '../../support/asked-group.ts';
import { ChangingLog } from '../../support/changing-log.ts';

const [ANN, BOB] = [1, 2];
const MINUTE_MS = 60_000;
const spawn = { type: 'spawn', x: 0.5, y: 0.5 };
const TOWN = { rows: ['....', '..#.'], objects: [spawn, { type: 'door', x: 1.5, y: 0.5 }] };
const CAVE = { rows: ['#...'], objects: [{ type: 'mob', x: 2.5, y: 0.5 }] };
const VAULT = { rows: ['....'], objects: [spawn, { type: 'mob', x: 3.5, y: 0.5 }] };
const MAPS = { town: TOWN, cave: CAVE, vault: VAULT };

type FileOptions = Partial<TilemapsOptions> & { readonly isOpenedBroken?: boolean };

function fileWith(
  grids: Readonly<Record<string, PlainGrid>> = MAPS,
  { isOpenedBroken = false, ...options }: FileOptions = {},
) {
  const maps = tilemaps(grids, { start: 'town', instanced: ['vault'], metresPerTile: 2, ...options });
  const field = feature('regional', {
    maps,
    doors: table({ id: t.int.key, place: t.place, isClosed: t.flag.blocks }),
    mobs: table({ id: t.int.key, place: t.place }),
    openings: table({ map: t.int.key, times: t.counter }),
  })
    .opened(({ doors, mobs, openings }, map) => {
      openings.add(map.id, { times: 1 });
      if (isOpenedBroken) throw new Error('broken');
      for (const { id, place } of map.objects('door')) doors.put({ id, place, isClosed: true });
      for (const { id, place } of map.objects('mob')) mobs.put({ id, place });
    })
    .commands({
      go: takes({ map: t.text(8), x: t.int }, (call, { map, x }) =>
        call.move(call.player, call.maps.get(map).placeOf({ x: x + 0.5, y: 0.5 })),
      ),
      descend: takes({ count: t.int }, (call, { count }) => {
        const run = Array.from({ length: count }, () => call.maps.open('vault', { lastsMs: 20 * MINUTE_MS })).at(-1);
        return run ? call.move(call.player, run.spawn) : reject('no-room');
      }),
      close: takes({ inMs: t.int }, (call, options) => call.maps.close(call.maps.of(call.player), options)),
      bar: takes({ place: t.place }, ({ doors }, { place }) => void doors.put({ id: 1, place, isClosed: true })),
      unlock: takes({ isRejected: t.flag }, (call, { isRejected }) => {
        for (const { id } of call.doors.all()) call.doors.update(id, { isClosed: false });
        return isRejected ? reject('no') : null;
      }),
    })
    .queries({
      mobs: (call) => call.mobs.all().map(({ id }) => [id, call.maps.object(id)?.x ?? null]),
      openings: (call) => call.openings.all().map(({ times }) => times),
      metres: (call) =>
        [call.maps.get('town'), call.maps.get('cave')].map((map) =>
          String(call.maps.distance(call.maps.get('town').spawn, map.placeOf({ x: 3.5, y: 0.5 }))),
        ),
    });
  // This feature doesn't list the maps.
  const litter = feature('regional', { coins: table({ id: t.id, place: t.place }) })
    .commands({
      drop: takes({ place: t.place, count: t.int }, ({ coins }, { place, count }) => {
        for (let left = count; left > 0; left--) coins.insert({ place });
      }),
      pullVia: takes({ via: t.place, place: t.place }, ({ move }, { via, place }) => {
        for (const each of [via, place]) move(BOB, each);
      }),
      pull: takes({ place: t.place }, ({ move }, { place }) => move(BOB, place)),
    })
    .queries({ coins: ({ coins }) => coins.count });
  return world({ field, litter }).filter(({ promise }) => promise === 'regional');
}

class Region extends ChangingLog {
  readonly faults: string[] = [];
  #tickMs = 0;

  constructor(file = fileWith()) {
    super(file, []);
    this.failed = ({ cause }) => void this.faults.push(String(cause));
  }

  get plots(): Plots {
    return this.stateOf(PLOTS) as Plots;
  }

  where(player: number): readonly [string, number] {
    const { map, place } = this.plots.stayOf(player);
    return [map.name, map.tiles.pointOf(place).x];
  }

  walk(player: number, x: number, y = 0.5): void {
    const { map, moves } = this.plots.stayOf(player);
    this.serve(`${PLOTS}.save`, saveStays, [{ player, moves, ...map.tiles.placeOf({ x, y }) }]);
  }

  /** Returns a primary of this log, and a function that lets it tick and save. */
  primary(): readonly [MapRegion, (ms: number) => void] {
    const primary = new MapRegion({ name: 'maps', terrain: () => this.plots });
    const pass = (ms: number): void => {
      for (const untilMs = this.#tickMs + ms; this.#tickMs < untilMs; this.#tickMs += 10) {
        primary.turn(this.#tickMs, () => {});
        const stays = primary.takeSaves();
        if (stays.length > 0) this.serve(`${PLOTS}.save`, saveStays, stays);
        primary.saved(true);
      }
    };
    return [primary, pass];
  }

  /** The player enters, and takes one step that the log doesn't know yet. */
  step(primary: MapRegion, player: number, x: number): void {
    const [id, nowMs] = [playerId(player), this.#tickMs];
    const place = this.plots.stayOf(player).map.tiles.placeOf({ x, y: 0.5 });
    primary.enter(id, place, nowMs);
    primary.heard(id, primary.placementOf(id, nowMs)?.serial ?? 0, nowMs);
    assert.equal(primary.move(id, { ...place, north: 0, east: 0, sequence: 1, timeMs: nowMs }, nowMs), undefined);
  }

  stands(primary: MapRegion, player: number): number {
    return this.plots.stayOf(player).map.tiles.pointOf(primary.placeOf(playerId(player)) ?? assert.fail()).x;
  }

  report(player: number, isHere: boolean): void {
    this.write(serviceCommand(reportVisits, [{ player, isHere }]));
  }
}

test('a newcomer stands at the spawn point before the first entry, and each map opens once', () => {
  const region = new Region();
  const { map, place, moves, speed } = region.plots.stayOf(ANN);
  assert.deepEqual([region.where(ANN), speed], [['town', 0.5], 5]);
  region.pass(1);
  region.restart();
  region.pass(MINUTE_MS);
  const later = region.plots.stayOf(ANN);
  assert.deepEqual([later.map.id, later.place, later.moves], [map.id, place, moves]);
  assert.deepEqual(region.ask(ANN, 'field.openings'), [1, 1]);
  assert.deepEqual(region.ask(ANN, 'field.metres'), ['6', 'Infinity']);
});

test('closed tiles follow the table through a rejection, a restart, a publish and an edit by staff', () => {
  const region = new Region();
  const isClosed = (): boolean => region.plots.stayOf(ANN).map.closed.has(1);
  region.ask(ANN, 'field.unlock', { isRejected: true });
  assert.deepEqual([isClosed(), [...region.plots.stayOf(ANN).map.doors]], [true, [1]]);
  region.restart();
  assert.equal(region.publish(fileWith()), undefined);
  assert.equal(isClosed(), true);
  region.ask(ANN, 'field.unlock', { isRejected: false });
  assert.deepEqual([isClosed(), [...region.plots.stayOf(ANN).map.doors]], [false, [1]]);
  const key = region.plots.stayOf(ANN).map.id * 2 ** 20 + 2;
  region.serve(EDIT_ROWS, editRows, [{ of: 'field.doors', key, was: {}, set: { isClosed: true } }]);
  assert.equal(isClosed(), true);
});

test('neither a move nor a saved place puts a player into a wall', () => {
  const region = new Region();
  assert.equal(region.ask(ANN, 'field.go', { map: 'cave', x: 0 }), 'faulty-call');
  assert.match(region.faults.join(), /can't put a player on tile 0, 0 of "cave"/);
  region.walk(ANN, 2.5, 1.5);
  assert.deepEqual(region.where(ANN), ['town', 0.5]);
});

test('a door that is built behind a walker saves their place, so a failover leaves them on their side', () => {
  const region = new Region();
  region.ask(ANN, 'field.go', { map: 'cave', x: 1 });
  const [primary, pass] = region.primary();
  region.step(primary, BOB, 0.5);
  pass(100);
  region.step(primary, ANN, 3.1);
  pass(200);
  assert.deepEqual(region.where(ANN), ['cave', 1.5]);
  region.ask(ANN, 'field.bar', { place: region.plots.stayOf(ANN).map.tiles.placeOf({ x: 2.5, y: 0.5 }) });
  pass(100);
  assert.equal(Math.floor(region.where(ANN)[1]), 3);
});

test('a closed instance sends its players back at once, and its rows go in slices', () => {
  const region = new Region();
  region.walk(ANN, 3.5);
  region.ask(ANN, 'field.descend', { count: 1 });
  const { place, moves } = region.plots.stayOf(ANN);
  region.ask(ANN, 'litter.pull', { place });
  region.ask(ANN, 'litter.drop', { place, count: 1_500 });
  assert.deepEqual(region.where(BOB), ['vault', 0.5]);
  region.ask(ANN, 'field.close', { inMs: 0 });
  const back = region.plots.stayOf(ANN).moves;
  assert.deepEqual([region.where(ANN), region.where(BOB), back > moves], [['town', 3.5], ['town', 0.5], true]);
  region.pass(1);
  assert.equal(region.ask(ANN, 'litter.coins'), 503);
  region.restart();
  region.pass(1);
  assert.deepEqual([region.ask(ANN, 'litter.coins'), region.plots.mapAt(place)], [0, undefined]);
  assert.deepEqual([region.where(ANN), region.plots.stayOf(ANN).moves, region.faults], [['town', 3.5], back, []]);
});

test('a player whom another moves into an instance comes back to where they stood, unless the rule chose a place', () => {
  const backAt = ['pull', 'pullVia'].map((call) => {
    const region = new Region();
    const [primary, pass] = region.primary();
    const via = region.plots.stayOf(BOB).map.tiles.placeOf({ x: 3.5, y: 0.5 });
    region.ask(ANN, 'field.unlock', { isRejected: false });
    region.ask(ANN, 'field.descend', { count: 1 });
    const { place } = region.plots.stayOf(ANN);
    region.step(primary, BOB, 0.75);
    region.ask(ANN, `litter.${call}`, call === 'pull' ? { place } : { via, place });
    pass(200);
    assert.deepEqual(region.where(BOB), ['vault', 0.5]);
    region.restart();
    region.ask(ANN, 'field.close', { inMs: 0 });
    pass(200);
    return [region.where(BOB)[0], Math.round(region.stands(primary, BOB) * 100) / 100];
  });
  assert.deepEqual(backAt, [
    ['town', 0.75],
    ['town', 3.5],
  ]);
});

test('an instance closes on time, or five minutes after its last player has left', () => {
  const region = new Region();
  const maps = (): readonly string[] => [region.where(ANN)[0], region.where(BOB)[0]];
  for (const player of [ANN, BOB]) {
    region.report(player, true);
    region.ask(player, 'field.descend', { count: 1 });
  }
  region.pass(7 * MINUTE_MS);
  region.report(BOB, false);
  region.pass(5_000);
  region.pass(5 * MINUTE_MS - 1);
  assert.deepEqual(maps(), ['vault', 'vault']);
  region.pass(1);
  assert.deepEqual(maps(), ['vault', 'town']);
  region.ask(ANN, 'field.close', { inMs: 60 * MINUTE_MS });
  region.pass(8 * MINUTE_MS);
  assert.deepEqual(maps(), ['town', 'town']);
});

test('the instance after the 2,000th is refused, and plots are used again with new object IDs', () => {
  const region = new Region();
  assert.equal(region.ask(ANN, 'field.descend', { count: 2_000 }), null);
  assert.equal(region.ask(BOB, 'field.descend', { count: 1 }), 'no-room');
  const place = region.plots.all().find(({ isInstance }) => isInstance)?.spawn;
  const first = new Map(region.plots.all().map(({ plot, id }) => [plot, id]));
  for (let entry = 0; entry < 8; entry++) region.pass(20 * MINUTE_MS);
  region.ask(ANN, 'litter.drop', { place, count: 1_500 });
  assert.equal(region.ask(BOB, 'field.descend', { count: 400 }), null);
  const { plot, id } = region.plots.stayOf(BOB).map;
  assert.ok(id > (first.get(plot) ?? Infinity));
  assert.equal(region.ask(ANN, 'litter.coins'), 0, 'rows that came after the closing reach no new instance');
  assert.deepEqual(region.faults, []);
});

test('a publish opens only the changed map again, and moves a player out of its new wall', () => {
  const region = new Region();
  region.ask(ANN, 'field.go', { map: 'cave', x: 3 });
  region.walk(BOB, 3.5);
  const [[id] = []] = region.ask(ANN, 'field.mobs') as readonly number[][];
  const moves = () => [ANN, BOB].map((player) => region.plots.stayOf(player).moves);
  const before = moves();
  region.publish(
    fileWith({ arena: CAVE, ...MAPS, cave: { rows: ['#..#'], objects: [{ type: 'mob', x: 1.5, y: 0.5 }] } }),
  );
  const [after, ids] = [moves(), region.plots.all().map((map) => map.id)];
  assert.deepEqual(
    [region.where(ANN), region.where(BOB)],
    [
      ['cave', 1.5],
      ['town', 3.5],
    ],
  );
  assert.deepEqual(after, before);
  region.pass(1);
  region.restart();
  assert.deepEqual([moves(), region.plots.all().map((map) => map.id)], [after, ids]);
  assert.deepEqual(region.ask(ANN, 'field.openings'), [2, 1, 1]);
  assert.deepEqual((region.ask(ANN, 'field.mobs') as unknown[])[0], [id, 1.5]);
});

test('new tiles move only the player in the new wall, who stays at the spawn point when the wall goes', () => {
  const townWith = (row: string) => fileWith({ ...MAPS, town: { rows: [row], objects: TOWN.objects.slice(0, 1) } });
  const region = new Region(townWith('....'));
  const [primary, pass] = region.primary();
  region.step(primary, ANN, 3.5);
  pass(200);
  region.step(primary, BOB, 2.5);
  assert.deepEqual([region.where(ANN)[1], region.where(BOB)[1]], [3.5, 0.5]);
  for (const row of ['...#', '....']) {
    assert.equal(region.publish(townWith(row)), undefined);
    pass(200);
    assert.deepEqual([region.stands(primary, ANN), region.stands(primary, BOB)], [0.5, 2.5]);
    assert.deepEqual([region.where(ANN)[1], region.where(BOB)[1]], [0.5, 2.5]);
  }
});

test('a publish that removes a map deletes its rows, and sends its players to the start', () => {
  const region = new Region();
  for (const player of [ANN, BOB]) region.ask(player, 'field.go', { map: 'cave', x: 3 });
  region.ask(BOB, 'field.descend', { count: 1 });
  const { moves } = region.plots.stayOf(ANN);
  region.publish(fileWith({ town: TOWN, vault: VAULT }, { removed: ['cave'] }));
  assert.deepEqual([region.where(ANN), region.where(BOB)[0]], [['town', 0.5], 'vault']);
  assert.ok(region.plots.stayOf(ANN).moves > moves);
  region.ask(BOB, 'field.close', { inMs: 0 });
  region.pass(1);
  region.restart();
  assert.deepEqual([region.where(BOB), region.ask(ANN, 'field.mobs'), region.faults], [['town', 0.5], [], []]);
});

test('a file that would delete or shift the rows of a stored map is refused, and says what to write', () => {
  const region = new Region();
  region.ask(ANN, 'field.go', { map: 'cave', x: 3 });
  const mobs = region.ask(ANN, 'field.mobs');
  const refusal = (...file: Parameters<typeof fileWith>): string => region.publish(fileWith(...file)) ?? 'accepted';
  assert.match(refusal({ town: TOWN, den: CAVE, vault: VAULT }), /formerly: { den: 'cave' }.*removed: \['cave'\]/);
  assert.match(refusal({ town: TOWN, cave: CAVE }, { instanced: [] }), /lacks the map "vault"/);
  assert.match(refusal({ ...MAPS, cave: VAULT }, { instanced: ['cave', 'vault'] }), /"cave" can't become instanced/);
  assert.match(refusal({ town: TOWN, vault: VAULT }, { formerly: { town: 'cave' } }), /the world has both/);
  assert.match(refusal(MAPS, { metresPerTile: 1 }), /write metresPerTile: 2/);
  region.pass(1);
  region.restart();
  assert.deepEqual([region.where(ANN), region.ask(ANN, 'field.mobs')], [['cave', 3.5], mobs]);
});

test('a renamed map keeps its rows, its players and its instances, also once the file forgets the former name', () => {
  const region = new Region();
  region.ask(ANN, 'field.go', { map: 'cave', x: 3 });
  region.ask(BOB, 'field.descend', { count: 1 });
  const rows = () => ['mobs', 'openings'].map((query) => region.ask(ANN, `field.${query}`));
  const seen = () => [region.where(ANN), region.where(BOB), region.plots.all().length, rows()];
  const expected = [['den', 3.5], ['crypt', 0.5], 3, rows()];
  const [grids, options] = [
    { city: TOWN, den: CAVE, crypt: VAULT },
    { start: 'city', instanced: ['crypt'] },
  ];
  const formerly = { city: 'town', den: 'cave', crypt: 'vault' };
  for (const each of [{ ...options, formerly }, { ...options, formerly }, options]) {
    assert.equal(region.publish(fileWith(grids, each)), undefined);
    assert.deepEqual([seen(), region.plots.register.start.name], [expected, 'city']);
    region.pass(1);
    region.restart();
    assert.deepEqual(seen(), expected);
  }
});

test('a name under formerly or removed must be one that no map has', () => {
  assert.throws(() => fileWith(MAPS, { removed: ['cave'] }), /names that none of your maps has/);
  assert.throws(() => fileWith(MAPS, { formerly: { cave: 'town' } }), /keep only one of them/);
  assert.throws(() => fileWith(MAPS, { formerly: { den: 'cave' } }), /write { newName: 'oldName' }/);
});

test("new code alone opens no map again, and an object's new property does so without moving players", () => {
  const region = new Region();
  region.ask(ANN, 'field.go', { map: 'town', x: 3 });
  const { moves } = region.plots.stayOf(ANN);
  region.publish(fileWith());
  region.pass(1);
  assert.deepEqual(region.ask(ANN, 'field.openings'), [1, 1]);
  const objects = TOWN.objects.map((each) => ({ ...each, properties: { version: 2 } }));
  region.publish(fileWith({ ...MAPS, town: { ...TOWN, objects } }));
  region.pass(1);
  assert.deepEqual([region.ask(ANN, 'field.openings'), region.plots.stayOf(ANN).moves], [[1, 2], moves]);
});

test('a rule of opened that throws changes nothing, and runs again after a correction', () => {
  const region = new Region(fileWith(MAPS, { isOpenedBroken: true }));
  region.pass(1);
  assert.deepEqual([region.ask(ANN, 'field.openings'), region.faults.length], [[], 2]);
  region.publish(fileWith());
  region.pass(MINUTE_MS);
  assert.deepEqual(region.ask(ANN, 'field.openings'), [1, 1]);
});

test("an export has a player's stay, and an erasure deletes it", () => {
  const region = new Region();
  region.ask(ANN, 'field.go', { map: 'cave', x: 3 });
  const call = { name: '$personal', shape: findPersonal };
  const { rows } = serviceValue(call, region.read(serviceQuery(call, { player: ANN, from: null }))) ?? assert.fail();
  assert.deepEqual(
    rows.map(({ of }) => of),
    ['$plots.stays'],
  );
  const edits = rows.flatMap(({ of, key, erased }) => (erased === undefined ? [] : [{ of, key, ...erased }]));
  region.serve(EDIT_ROWS, editRows, edits);
  assert.deepEqual([region.where(ANN), region.plots.stays.rows.size], [['town', 0.5], 0]);
});

test('a command right behind a portal stands on the new map, though the primary saw it on the old one', () => {
  const maps = tilemaps(MAPS, { start: 'town' });
  const field = feature('regional', { maps }).commands({
    go: (call) => call.move(call.player, call.maps.get('cave').spawn),
    look: (call) => call.standsAt && call.maps.at(call.standsAt).name,
    town: (call) => call.maps.get('town').spawn,
  });
  const region = new AskedGroup(world({ field }).filter(({ promise }) => promise === 'regional'));
  const { value: town } = region.ask(ANN, 'field.town') as { readonly kind: string; readonly value: Place };
  region.ask(ANN, 'field.go', null, town);
  assert.partialDeepStrictEqual(region.ask(ANN, 'field.look', null, town), { value: 'cave' });
});

test('a region without the maps opens none, and refuses their commands', () => {
  const here = { number: 104, name: 'asia', otherRegions: [], homeOf: () => undefined, holds: () => false };
  const asia = new AskedGroup(fileWith(), here);
  assert.equal(reasonOf(asia.ask(ANN, 'field.descend', { count: 1 })), 'not-here');
  assert.deepEqual(asia.query(ANN, 'field.openings'), { kind: 'done', order: 1, value: [] });
});

test('a map that nobody could play on is refused with its file and object', () => {
  const spawn = { id: 7, name: 'gate', type: 'spawn', x: 2.5, y: 1.5, width: 0, height: 0, properties: {} };
  const file = { kind: 'map', file: 'maps/town.tmj', rows: TOWN.rows, objects: [spawn] } as const;
  assert.throws(() => tilemaps({ town: file }, { start: 'town' }), /maps\/town\.tmj, .*gate.*: it lies in a wall/);
  assert.throws(() => tilemaps({ cave: CAVE }, { start: 'cave' }), /"cave" has no spawn point/);
  assert.throws(() => tilemaps(MAPS, { start: 'town', instanced: ['cave'] }), /"cave" is instanced: add an object/);
  assert.throws(() => tilemaps(MAPS, { start: 'town', speed: 16 }), /pass 0 to 15 metres per second/);
  // @ts-expect-error: no map has this name.
  assert.throws(() => tilemaps(MAPS, { start: 'twon' }), /set start to one of cave, town, vault/);
});

test('a world is refused with two sets of maps, with doors but no maps, or in a topology that cuts its plots', () => {
  const onMaps = () => feature('regional', { maps: tilemaps(MAPS, { start: 'town' }) });
  const doors = feature('regional', { doors: table({ id: t.id, place: t.place, isClosed: t.flag.blocks }) });
  assert.throws(() => world({ one: onMaps(), other: onMaps() }), /a world has one set of maps/);
  assert.throws(() => world({ doors }), /doors\.doors\.isClosed blocks tiles, but the world has no maps/);
  assert.throws(() => t.int.blocks, /only a flag can close a tile/);
  const own = world({ field: onMaps() }, { stock: [] });
  const topology = withAllFeatures(seedTopology({ world: 'maps' }), own);
  const faults = (border: number, sightMetres: number): string => {
    const changes = { eu: { eastLon: border, sightMetres }, asia: { westLon: border } };
    const regions = topology.regions.map((region) => ({ ...region, ...changes[region.name as 'eu'] }));
    return validateTopology({ ...topology, regions }, worldFeatures(own)).join();
  };
  assert.equal(faults(140_000_000, 1_500), '');
  assert.match(faults(130_000_000, 200), /Region eu ends at 13 degrees, .* from 0 to 14 degrees/);
  assert.match(faults(140_000_000, 1_501), /players would see into other maps/);
});

test('a walking player keeps their spot when the map grows at the left', () => {
  const region = new Region(fileWith({ ...MAPS, town: { rows: ['....'], objects: [spawn] } }));
  const [primary, pass] = region.primary();
  region.step(primary, ANN, 2.5);
  const town = { rows: ['......'], objects: [{ ...spawn, x: 2.5 }] };
  assert.equal(region.publish(fileWith({ ...MAPS, town }, { shifted: { town: { x: 2, y: 0 } } })), undefined);
  pass(200);
  assert.deepEqual([region.stands(primary, ANN), region.where(ANN)[1]], [4.5, 4.5]);
});
