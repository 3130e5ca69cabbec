// Rules that an edge between zones could break: in tests, in one log, and in a divided region.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { tileAt } from '../../../src/base/zone-tiles.ts';
import { findingsRefusal, foundRules } from '../../../src/host/status/found-rules.ts';
import { surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { DEV_WORLD } from '../../../src/host/core/world-folder.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { findingsIn } from '../../../src/world/findings/findings.ts';
import { originOf, PLOT_SHIFT } from '../../../src/world/terrain/plot-grid.ts';
import { placeIn } from '../../sim/steps/zones/zone-game.ts';
import { EAST, type Said, TailedLog, ZonedRegion } from '../../sim/steps/zones/zoned-region.ts';
import { SEAL, text, zoned } from '../../support/zoned-logs.ts';
import { DEMO_OPTIONS } from '../../support/demo-options.ts';

const [IN_ZONE, AT_EDGE, FAR] = [placeIn(0), placeIn(1), { lat: 100_000_000, lon: 0 }];
const [id, place] = [t.int, t.place];

const land = feature('regional', {
  stores: table({ id: t.id, place, ore: t.int.default(0) }),
  notes: table({ store: t.int.key, count: t.counter }).zonedBy('store', { of: 'stores' }),
  carts: table({ id: t.id, place, to: id, arrivesAt: t.time }),
  signs: table({ name: t.text(8).key, place }).zonedBy('place'),
  tasks: table({ id: t.id, player: t.player.index }).zonedBy('player'),
})
  .commandsBy('service', {
    found: takes({ place }, ({ stores }, store) => stores.insert(store).id),
    build: takes({ place }, ({ stores }, at) =>
      stores.near(at.place, 20)[0] ? reject('taken') : stores.insert(at).id,
    ),
    send: takes({ place, to: id }, ({ carts, now }, cart) => carts.insert({ ...cart, arrivesAt: now + 1_000 })),
    shift: takes({ from: id, to: id }, ({ stores }, { from, to }) => [stores.get(from), stores.get(to)].length),
    name: takes({ place }, ({ signs }, at) => signs.put({ name: 'inn', ...at })),
    grow: takes({ id }, ({ stores, notes, tasks }, args) => {
      notes.add(args.id, { count: 1 });
      stores.update(stores.insert({ place: stores.update(args.id, { ore: 1 }).place }).id, { ore: 1 });
      tasks.insert({ player: 7 });
      return tasks.by('player', 7).map((task) => tasks.get(task.id)?.id)[0];
    }),
    finish: takes({ id }, ({ tasks }, args) => tasks.delete(args.id)),
    census: ({ stores }) => {
      stores.insert({ place: FAR });
      try {
        return stores.count;
      } catch {
        return 0;
      }
    },
    local: takes({}, ({ stores }) => stores.count, { perZone: true }),
  })
  .queries({
    all: ({ stores }) => stores.all(),
    crowd: takes({ size: t.int }, ({ tasks }, { size }) =>
      Array.from({ length: size }, (_, at) => tasks.countBy('player', at + 1)),
    ),
    mine: takes({ id }, ({ tasks, stores, player }, args) => [tasks.by('player', player), stores.get(args.id)]),
  })
  .queries({ here: ({ stores }) => stores.count }, { perZone: true })
  .at('carts.arrivesAt', ({ stores, carts }, cart) => {
    if (stores.get(cart.to)) stores.update(cart.to, { ore: 5 });
    carts.delete(cart.id);
  });

const valueOf = (said: Said): unknown => (said.kind === 'done' ? said.value : assert.fail(text(said)));
const accesses = (features: readonly Feature[]) => findingsIn(features).map((each) => each.text.split('. ')[0]);

function divided() {
  const logs = zoned(world({ land }));
  valueOf(logs.region.append('$zones.seal', SEAL));
  logs.settle();
  return { ...logs, store: valueOf(logs.east.append('land.found', { place: IN_ZONE })) };
}

test('an undivided log answers every rule, and counts those that an edge could break', () => {
  const features = world({ land });
  const { region, settle, all } = zoned(features);
  const ask = (call: string, args: unknown = null) => valueOf(region.append(`land.${call}`, args));
  const [from, to] = [ask('found', { place: FAR }), ask('found', { place: FAR })];
  const [task] = [ask('grow', { id: from }), ask('grow', { id: from }), ask('local', {})];
  ask('shift', { from, to: from });
  valueOf(region.query('land.crowd', { size: 30 }, 1));
  assert.deepEqual(accesses(features), []);
  for (const call of ['build', 'name']) ask(call, { place: AT_EDGE });
  ask('shift', { from, to });
  ask('finish', { id: task });
  assert.equal(ask('census'), 6);
  valueOf(region.query('land.crowd', { size: 31 }, 1));
  ask('send', { place: FAR, to });
  settle(1_000);
  assert.deepEqual(accesses(features), [
    'land.build calls land.stores.near()',
    "land.name uses land.signs by a key that is neither a t.id nor an object of the row's map",
    'land.shift uses a row of land.stores and another one',
    'land.finish reads land.tasks by a key without its player',
    'land.census reads land.stores by count',
    'land.crowd uses the rows of more than 30 players',
    'land.carts.arrivesAt uses a row of land.carts and a row of land.stores',
  ]);
  assert.deepEqual(all.faults, []);
  const findings = findingsIn(features);
  assert.equal(foundRules([{ findings }, {}, { findings }]).length, findings.length);
  assert.match(findingsRefusal(findings) ?? '', /land\.build.*--accept-findings/s);
  assert.equal(findingsRefusal(findings.map((each) => ({ ...each, isStrict: false }))), undefined);
});

test("a divided log rejects a call whose true answer it can't know, and nothing of it stays", () => {
  const { region, east } = divided();
  const refused = [
    region.append('land.build', { place: AT_EDGE }),
    region.append('land.name', { place: FAR }),
    region.append('land.census', null),
    east.query('land.all', null, 1),
  ];
  for (const said of refused) assert.match(text(said), /^across-zones it /);
  assert.equal(valueOf(region.append('land.local', {})), 0);
  assert.equal(valueOf(east.query('land.here', null, 1)), 1);
  assert.equal(text(region.append('land.build', { place: FAR })), 'done');
});

test('a timer that needs a thing of another zone is reported, and delivers after the merge', () => {
  const { all, region, east, settle, store } = divided();
  region.append('land.send', { place: FAR, to: store });
  settle(1_000);
  assert.match(all.faults.join(), /land\.carts\.arrivesAt needs a row of land\.stores from another zone/);
  valueOf(east.append('$zones.seal', { ...SEAL, to: region.number }));
  settle();
  settle(60_000);
  assert.equal(region.rows('land.stores')[0]?.['ore'], 5);
});

test("a query that has read a player's rows follows its thing, and takes the player along", () => {
  const { region, store } = divided();
  assert.equal(text(region.query('land.mine', { id: store }, 1)), `in-another-zone ${EAST} 1`);
});

test('any things of one map are no finding, and a call follows an object to the zone of its map', () => {
  const objects = ['spawn', 'mob', 'mob'].map((type, at) => ({ type, x: at + 0.5, y: 0.5 }));
  const room = { rows: ['....'], objects };
  const den = feature('regional', {
    maps: tilemaps({ cave: room, town: room }, { start: 'town' }),
    mobs: table({ id: t.int.key, place }).zonedBy('place'),
  })
    .opened(({ mobs }, map) => map.objects('mob').map((mob) => mobs.put({ id: mob.id, place: mob.place })))
    .commandsBy('service', {
      howl: takes(
        { ids: t.list(id, 4) },
        ({ mobs }, { ids }) => ids.flatMap((each) => mobs.near(mobs.get(each)?.place ?? FAR, 9)).length,
      ),
      slay: takes({ id }, ({ mobs }, args) => mobs.delete(args.id)),
    });
  const features = world({ den }, DEMO_OPTIONS);
  const { region, east, settle } = zoned(features);
  settle();
  const ids = region.rows('den.mobs').map((mob) => mob['id']);
  assert.equal(valueOf(region.append('den.howl', { ids: ids.slice(0, 2) })), 4);
  assert.deepEqual(accesses(features), []);
  valueOf(region.append('den.howl', { ids }));
  assert.deepEqual(accesses(features), ['den.howl uses a row of den.mobs and another one']);
  valueOf(region.append('$zones.seal', { ...SEAL, ...tileAt(originOf(0), PLOT_SHIFT) }));
  settle();
  assert.equal(
    text(east.append('den.slay', { id: region.rows('den.mobs')[0]?.['id'] })),
    `in-another-zone ${region.number}`,
  );
});

test("any node decides a log of `dev` as `dev` did, because only the world's topology makes findings throw", () => {
  const features = world({ land });
  const outcomes = [DEV_WORLD, 'live'].map((name) => {
    const topology = seedTopology({ world: name });
    const here = surroundingsOf(topology, topology.regions[0]?.number ?? 0);
    const log = new TailedLog(new ZonedRegion(features), here, features);
    const said = log.append('land.census', null);
    log.commit();
    return [text(said), log.rows('land.stores').length, log.agrees];
  });
  assert.deepEqual(outcomes, [
    ['faulty-call', 0, true],
    ['done', 1, true],
  ]);
});

test("a test throws a finding at the author's line", async () => {
  const game = await simulate(world({ land }, { stock: [] }));
  await assert.rejects(async () => game.call('land.census'), {
    message: /land\.census reads land\.stores by count.*perZone: true.*divisible: false/,
    stack: /at census .*findings\.test\.ts/,
  });
});

test('a world with divisible: false has no findings, and gets neither zones nor shards', async () => {
  const whole = world({ land }, { stock: [], divisible: false });
  const game = await simulate(whole);
  assert.equal(await game.call('land.census').orThrow(), 1);
  assert.deepEqual(game.findings(), []);
  await assert.rejects(game.split('eu', { at: IN_ZONE }), /divisible: false/);
  await assert.rejects(game.addShard(), /divisible: false/);
  await assert.rejects(simulate(whole, { shards: 2 }), /divisible: false/);
  await game.publish(world({ land }, { stock: [] }));
  await game.addShard();
  await assert.rejects(game.publish(whole), /divisible: false/);
  assert.throws(() => world({ land }, { stock: [], divisible: 'no' as never }), /true or false/);
});
