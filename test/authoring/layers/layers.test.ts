// Tile layers in a region's log: through rollbacks, restarts, bad input and publishes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, layer, noise, removed, t, tilemaps, world } from 'bluemarble';
import type { FeatureState } from '../../../src/authoring/core/feature-state.ts';
import { readMaps } from '../../../src/authoring/maps/rule-maps.ts';
import { Random } from '../../../src/base/random.ts';
import { takeReachedLimits } from '../../../src/base/reached-limits.ts';
import { countStep, stepsTaken, withinBudget } from '../../../src/base/step-budget.ts';
import { tileOf } from '../../../src/base/tile-layers.ts';
import { serviceQuery, serviceValue } from '../../../src/wire/calls/command.ts';
import { EDIT_ROWS, editRows, findPersonal } from '../../../src/wire/personal.ts';
import { originOf, PLOT_COUNT, plotAt } from '../../../src/world/terrain/plot-grid.ts';
import { PLOTS, saveStays } from '../../../src/world/terrain/terrain.ts';
import { COLUMNS, forest, ISLE, LayeredLog } from '../../support/layered-world.ts';

const GRASS = { kind: 'grass', hp: 0 } as const;
const TREE = { kind: 'tree', hp: 30 };
const WALL = { kind: 'wall', hp: 200 };
const FAILED = 'faulty-call';
/** A log refuses a player whose calls keep failing, for less than this long. */
const REST_MS = 3_600_000;

const at = (x: number, y = 1.5) => ({ x, y });
const set = (log: LayeredLog, where: object, changes: unknown): unknown => log.call('edit', [[where, changes]]);
const rowsIn = (log: LayeredLog): number | undefined => (log.stateOf('home') as FeatureState).tables[0]?.size;

test('random edits agree with a plain map, through splits of rows, rollbacks and restarts', () => {
  const [log, random] = [new LayeredLog(), new Random('layers')];
  const model = new Map<string, object>();
  const points = Array.from({ length: 3_000 }, (_, n) =>
    n % 10 === 0
      ? at(random.integer(0, 16_383), random.integer(0, 16_383))
      : at(16_383 - random.integer(0, 300), 16_383 - random.integer(0, 40)),
  );
  const expected = ({ x, y }: { x: number; y: number }) => model.get(`${x} ${y}`) ?? (x % 100 === 99 ? TREE : GRASS);
  for (let round = 1; round <= 12; round++) {
    const edits = Array.from({ length: 600 }, () => {
      const changes = random.pick([null, WALL, { kind: 'smoke' }, { hp: random.integer(-5, 300) }]);
      return [random.pick(points) ?? at(0), changes] as const;
    });
    const isRejected = round % 3 === 0;
    assert.equal(log.call('edit', isRejected ? [...edits, [{}, 'reject']] : edits), isRejected ? 'no' : null);
    for (const [point, changes] of isRejected ? [] : edits) {
      if (changes === null) model.delete(`${point.x} ${point.y}`);
      else model.set(`${point.x} ${point.y}`, { ...expected(point), ...changes });
    }
    if (round % 6 === 0) log.restart();
    for (const some of isRejected ? [0, 1_000, 2_000].map((from) => points.slice(from, from + 1_000)) : [])
      assert.deepEqual(log.call('tiles', some), some.map(expected));
  }
  const rows = [...((log.stateOf('home') as FeatureState).tables[0] ?? [])];
  assert.ok(
    rows.some((row) => '$tiles' in row && row.$tiles === ''),
    'a row has split',
  );
  assert.doesNotMatch(JSON.stringify(log.audited), /home\.land/);
});

test('bad input fails its call, and the edits before it in that call', () => {
  const log = new LayeredLog();
  for (const [where, changes, message] of [
    [at(16_384), WALL, /outside its maps/],
    [at(-0.5), null, /outside its maps/],
    [{ ...at(1), map: 'moon' }, WALL, /outside its maps/],
    [{ ...at(1), map: null }, WALL, /lies on several maps/],
    [{ x: '1' }, WALL, /pass \{ x, y \}, or a place/],
    [at(1), { kind: 'lava' }, /home\.land\.kind must be one of/],
    [at(1), { hp: 301 }, /from -5 to 300, and can't be 301/],
    [at(1), { hp: null }, /can't be null/],
    [at(1), { colour: 1 }, /has no column "colour"/],
  ] as const) {
    assert.equal(
      log.call('edit', [
        [at(2), WALL],
        [where, changes],
      ]),
      FAILED,
    );
    assert.match(log.faults.pop() ?? '', message);
    log.pass(REST_MS);
  }
  assert.deepEqual([log.call('tiles', [at(2), at(-1)]), rowsIn(log)], [[GRASS, null], 0]);
});

test('a generator that throws, never ends or returns nonsense fails its readers, and its tiles block', () => {
  const generate = ({ x }: { readonly x: number }) => {
    if (x === 3) throw new Error('no land');
    if (x === 4) for (;;) countStep();
    return x === 5 ? { ...GRASS, hp: 0.5 } : x === 6 ? (Promise.reject(new Error('late')) as never) : GRASS;
  };
  const log = new LayeredLog(layer(COLUMNS, { generate, blocks: { steps: { kind: ['wall'] } } }));
  for (const [x, message] of [/tile 3, 1 of "isle": no land/, /5000 steps/, /can't be 0\.5/, /an object/].entries()) {
    assert.equal(set(log, at(x + 3), { hp: 1 }), FAILED);
    assert.match(log.faults.pop() ?? '', message);
    log.pass(REST_MS);
  }
  assert.equal(set(log, at(4, 0), GRASS), null);
  assert.equal(log.plots.register.start.layers?.chunkAt(0, 0).stops.slice(2, 8).join(''), '030330');
  assert.ok(takeReachedLimits().some(({ limit }) => limit === 'failed-tiles'));
  log.restart();
});

test('a remembered tile costs a rule the same steps as a new one', () => {
  let runs = 0;
  const generate = () => {
    runs += 1;
    for (let step = 0; step < 700; step++) countStep();
    return GRASS;
  };
  const { layers } = new LayeredLog(layer(COLUMNS, { generate })).plots.register.start;
  const cost = () => withinBudget('rule', () => layers?.codesAt(1, 1) && stepsTaken());
  assert.deepEqual([cost(), cost(), runs], [700, 700, 1]);
});

test('paths and sight follow edits, also in the far corner of the largest map', () => {
  const log = new LayeredLog();
  const [from, middle, to] = [at(16_370.5, 16_380.5), at(16_372.5, 16_380.5), at(16_375.5, 16_380.5)];
  for (const [kind, sees, walks] of [
    ['grass', true, 'straight'],
    ['smoke', false, 'straight'],
    ['tree', true, 'around'],
    ['wall', false, 'around'],
  ]) {
    set(log, middle, { kind });
    assert.deepEqual(log.call('look', [from, to]), { sees, walks });
  }
  assert.deepEqual(log.call('look', [from, middle]), { sees: true, walks: 'not' });
  assert.deepEqual(log.call('look', [middle, to]), { sees: true, walks: 'straight' });
  assert.deepEqual(log.call('look', [from, at(1.5)]), { sees: true, walks: 'not' });
  takeReachedLimits();
});

test('a wall refuses a move, but moves nobody who stands in it, and never closes the spawn point', () => {
  const log = new LayeredLog();
  for (const x of [1, 7]) set(log, at(x), WALL);
  assert.equal(log.call('go', at(7.5)), FAILED);
  assert.equal(log.call('go', at(1.5)), null);
  const { map, moves } = log.plots.stayOf(1);
  const place = map.tiles.placeOf(at(7.5));
  log.serve(`${PLOTS}.save`, saveStays, [{ player: 1, moves, ...place }]);
  log.restart();
  assert.partialDeepStrictEqual(log.plots.stayOf(1), { place, moves, isWalledUp: false });
});

test("the primary hears of written chunks, also from another feature's rule, and gets only seen columns", () => {
  const log = new LayeredLog();
  const { chunkChanges, register } = log.plots;
  const { id, layers, tiles } = register.start;
  assert.ok(chunkChanges && layers);
  const { count } = chunkChanges;
  const before = layers.chunkAt(3, 2);
  assert.deepEqual(log.ask(1, 'siege.hit', { place: { ...tiles.placeOf(at(99.5, 64.5)), up: 0 } }), { ...TREE, hp: 1 });
  assert.deepEqual(chunkChanges.since(count), [{ map: id, x: 3, y: 2 }]);
  assert.deepEqual(layers.chunkAt(3, 2), before);
  assert.deepEqual(tileOf(layers.described[0]?.columns ?? [], before.codes[0]?.[3] ?? 0), { kind: 'tree' });
});

test('each instance has its own edits, which go when it closes', () => {
  const log = new LayeredLog();
  const tiles = [1, 2].map(() => ({ ...at(2), map: log.ask(1, 'home.open') }));
  set(log, tiles[0] ?? {}, WALL);
  assert.deepEqual(log.call('tiles', tiles), [WALL, GRASS]);
  log.pass(60_000);
  assert.deepEqual([log.call('tiles', tiles), rowsIn(log)], [[null, null], 0]);
});

test('a publish keeps edits through new words, names, bounds, columns and generators, or is refused', () => {
  const log = new LayeredLog();
  for (const [x, tile] of [WALL, TREE, { kind: 'smoke' }].entries()) set(log, at(x), tile);
  set(log, at(2), null);
  const refusal = (more: object) => log.change(layer({ ...COLUMNS, ...more }, { generate: () => GRASS })) ?? '';
  assert.match(refusal({ kind: t.word('grass', 'tree') }), /home\.land\.kind doesn't take any more, such as "wall"/);
  assert.match(refusal({ hp: t.int(0, 100) }), /such as 200/);
  assert.match(refusal({ isWet: t.flag }), /isWet is new.*default/);
  const next = {
    isWet: t.flag.default(true),
    sort: t.word('沙', 'wall', 'tree').default('沙').was('kind'),
    hp: t.int(30, 100_000).default(50),
  };
  assert.equal(log.change(layer(next)), undefined);
  set(log, at(3), { hp: 99_999, isWet: false });
  log.restart();
  assert.deepEqual(log.call('tiles', [at(0), at(2), at(3)]), [
    { isWet: true, sort: 'wall', hp: 200 },
    { isWet: true, sort: '沙', hp: 50 },
    { isWet: false, sort: '沙', hp: 99_999 },
  ]);
  set(log, at(3), null);
  assert.equal(log.change(), undefined);
  assert.partialDeepStrictEqual(log.lost, [{ kind: 'hidden', name: 'home.land.isWet' }]);
  assert.deepEqual(log.call('tiles', [at(0), at(1), at(2)]), [WALL, TREE, GRASS]);
});

test('a rollback keeps the tiles of a newer column, while their row gains tiles and splits', () => {
  const wet = layer({ ...COLUMNS, isWet: t.flag.default(false) }, { generate: () => GRASS });
  const log = new LayeredLog();
  assert.equal(log.change(wet), undefined);
  const points = [at(5), at(6), at(200, 200)];
  for (const [n, point] of points.entries()) set(log, point, { isWet: n !== 1 });
  assert.equal(log.change(), undefined);
  log.call(
    'edit',
    Array.from({ length: 1_100 }, (_, n) => [at(n % 100, 2 + Math.floor(n / 100)), WALL]),
  );
  set(log, at(1), WALL);
  assert.ok((rowsIn(log) ?? 0) > 2);
  log.restart();
  assert.equal(log.change(wet), undefined);
  assert.partialDeepStrictEqual(
    log.call('tiles', [at(1), ...points]),
    [false, true, false, true].map((isWet) => ({ isWet })),
  );
});

test('a shifted map moves edits and generated land together, and no publish cuts edits off', () => {
  const small = { ...ISLE, width: 200, height: 200 };
  const log = new LayeredLog(forest, small);
  set(log, at(5), WALL);
  assert.equal(log.change(forest, { ...small, width: 207 }, { shifted: { isle: { x: 7, y: 0 } } }), undefined);
  set(log, at(2), WALL);
  assert.deepEqual(log.call('tiles', [at(2), at(5), at(12), at(106)]), [WALL, GRASS, WALL, TREE]);
  assert.match(log.change(forest, small) ?? '', /loses tile 2, 1, where home\.land has an edit/);
  assert.match(log.change() ?? '', /can't grow or shrink past 4096 metres/);
  set(log, at(2), null);
  assert.equal(log.change(forest, small), undefined);
  assert.deepEqual(log.call('tiles', [at(5)]), [WALL]);
});

test('large plots overlap no other plot, and hold the largest map', () => {
  for (let plot = 0; plot < PLOT_COUNT + 384; plot++) {
    const { lat, lon } = originOf(plot);
    const units = 90 * (plot < PLOT_COUNT ? 4_096 : 16_384);
    assert.deepEqual([plotAt({ lat, lon }), plotAt({ lat: lat - units, lon: lon + units })], [plot, plot]);
  }
});

test('a large plot has distances only while it has a map', () => {
  const { distance } = readMaps(new LayeredLog().plots);
  const [isle, empty] = [originOf(PLOT_COUNT), originOf(PLOT_COUNT + 1)];
  assert.deepEqual([distance(isle, isle), distance(empty, empty)], [0, Infinity]);
});

test('a renamed layer keeps its edits, and only `removed` deletes them', () => {
  const log = new LayeredLog();
  const publish = (parts: object) => {
    const maps = tilemaps({ isle: ISLE }, { start: 'isle', removed: ['town', 'vault'] });
    const file = world({ home: feature('regional', { maps, ...parts }) });
    return log.publish(file.filter(({ promise }) => promise === 'regional'));
  };
  const stops = () => log.plots.register.start.layers?.stopsAt(5, 1);
  set(log, at(5), WALL);
  assert.match(publish({}) ?? '', /home\.land is gone/);
  assert.equal(stops(), 3);
  assert.deepEqual([publish({ soil: forest.was('land') }), stops()], [undefined, 3]);
  assert.deepEqual([publish({ soil: removed }), stops()], [undefined, undefined]);
  log.restart();
});

test("an export has no tiles, and an erasure leaves the player's walls", () => {
  const log = new LayeredLog();
  set(log, at(5), WALL);
  log.call('go', at(3));
  const call = { name: '$personal', shape: findPersonal };
  const { rows } = serviceValue(call, log.read(serviceQuery(call, { player: 1, from: null }))) ?? assert.fail();
  assert.deepEqual(
    rows.map(({ of }) => of),
    ['$plots.stays'],
  );
  log.serve(
    EDIT_ROWS,
    editRows,
    rows.flatMap(({ of, key, erased }) => (erased ? [{ of, key, ...erased }] : [])),
  );
  assert.deepEqual([log.plots.stays.rows.size, log.call('tiles', [at(5)])], [0, [WALL]]);
});

test('mistakes in a declaration get a sentence', () => {
  const maps = tilemaps({ isle: ISLE }, { start: 'isle' });
  const home = feature('regional', { maps, forest });
  assert.throws(() => layer({ owner: t.player }), /keep owners in a table/);
  assert.throws(() => layer({ hp: t.int }), /53 bits/);
  assert.throws(() => layer({ sign: t.text(8) }), /can't store "sign"/);
  assert.throws(() => layer(COLUMNS), /no first value for "kind"/);
  // @ts-expect-error -- the column has no such word
  assert.throws(() => layer(COLUMNS, { blocks: { steps: { kind: ['rock'] } } }), /can't be "rock"/);
  // @ts-expect-error -- a layer needs a regional feature
  assert.throws(() => world({ bank: feature('linearizable', { forest }) }), /make its feature regional/);
  // @ts-expect-error -- a query only reads
  home.queries({ dig: (call) => call.forest.reset(at(1)) });
  assert.throws(() => world({ home: feature('regional', { forest }) }), /needs a map/);
  assert.throws(() => tilemaps({ isle: { ...ISLE, width: 16_385 } }, { start: 'isle' }), /1 to 16384/);
  assert.throws(() => tilemaps({ isle: ISLE, run: ISLE }, { start: 'isle', instanced: ['run'] }), /can have 4096/);
});

test('noise is even without a size, smooth with one, and never changes', () => {
  const xs = Array.from({ length: 4_000 }, (_, n) => n - 2_000);
  const quarters = Map.groupBy(xs, (x) => Math.floor(noise(x, 7) / 250));
  assert.deepEqual(
    [0, 1, 2, 3].map((n) => Math.round((quarters.get(n)?.length ?? 0) / 200)),
    [5, 5, 5, 5],
  );
  assert.ok(xs.every((x) => Math.abs(noise(x, 7, { size: 50 }) - noise(x + 1, 7, { size: 50 })) <= 31));
  assert.deepEqual(
    [noise(0, 0), noise(0, 0, { seed: 1 }), noise(-70, 9_000, { size: 64, seed: 2 ** 40 })],
    [160, 406, 308],
  );
});
