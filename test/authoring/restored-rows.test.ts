// Searches and restores of rows, in the bare state machines of shards and zones.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { PastTable } from '../../src/host/staff/rows/past-table.ts';
import { sendChanges } from '../../src/host/staff/rows/restore-calls.ts';
import { differencesOf, restoredTable } from '../../src/host/staff/rows/row-differences.ts';
import { outcomeOf } from '../../src/services/calls/group-calls.ts';
import { logsOfTable, searchTable } from '../../src/services/outside/table-search.ts';
import { serviceQuery, serviceValue } from '../../src/wire/calls/command.ts';
import { FIND_ROWS, findRows, unpackedResults } from '../../src/wire/staff/row-search.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { placeIn } from '../sim/steps/zones/zone-game.ts';
import { EAST, REGION, WEST } from '../sim/steps/zones/zoned-region.ts';
import { bankOptions, goods } from '../support/bank-world.ts';
import { LinkedHomes, type Loose, type WatchedLog } from '../support/linked-homes.ts';
import game, { steps, write } from '../support/rows-game.ts';
import { SEAL, zoned } from '../support/zoned-logs.ts';

const FIND = { name: FIND_ROWS, shape: findRows };
const ALL = { where: null, after: null, max: 1_000, hidden: true };

function found(log: WatchedLog, of: string, where: Loose = null, after: Loose = null): Loose[] {
  const reply = log.machine.query(serviceQuery(FIND, { ...ALL, of, where, after }), log.index, log.timeMs);
  const { rows, next } = serviceValue(FIND, reply) ?? assert.fail();
  return [...rows.map((row) => ({ ...row, region: null })), ...(next === null ? [] : found(log, of, where, next))];
}

function pastOf({ shards }: LinkedHomes, features: readonly Feature[], of: string) {
  const restored = restoredTable(features, of);
  const past = new PastTable(restored.feature, restored.table);
  past.add(
    null,
    shards.map(({ number, current }) => ({ number, parts: current.versioned.parts() })),
  );
  return { ...restored, past, of, where: {}, erased: new Set<number>() };
}

/** Sends all differences, also those that a preview would refuse. */
async function restore(homes: LinkedHomes, o: ReturnType<typeof pastOf>) {
  const read = async (where: object) => homes.shards.flatMap((log) => found(log, o.of, where));
  const rows = (await differencesOf({ ...o, nowMs: homes.hub.timeMs, read })).map(({ edit }) => edit);
  const answer: Loose = homes.hub.serve(`${o.feature.name}.$restore`, { table: o.table, at: '', rows });
  homes.pass(1_000);
  assert.deepEqual(homes.faults, []);
  return { results: answer.value && unpackedResults(answer.value), rows: (await read({})).map(({ row }) => row) };
}

test('a search finds the same rows by an index as by a scan, on any number of pages', () => {
  const { hub } = new LinkedHomes(game, 1);
  hub.serve('farm.fill', { from: 1, to: 5_200, points: 5 });
  hub.serve('farm.fill', { from: 5_101, to: 5_104, points: 77 });
  const keys = (where: object) => found(hub, 'farm.scores', where).map(({ key }) => key);
  assert.deepEqual(keys({ season: 1, points: '77' }), [5_101, 5_103]);
  for (const where of [{ tens: '7' }, { points: 77 }]) assert.deepEqual(keys(where), [5_101, 5_102, 5_103, 5_104]);
  assert.deepEqual([keys({ season: 0 }).length, keys({ tens: 0 }).length], [2_600, 5_196]);
});

test('owned rows go back in their homes, also from a moment when their slots were under way', async () => {
  const crops = (kind: string) => [1, 2, 3].map((player) => ({ player, field: 1, kind }));
  const [then, homes] = ['rye', 'weed'].map((kind) => {
    const each = new LinkedHomes(game);
    for (const player of [1, 2, 3]) each.enter(player);
    each.hub.serve('farm.write', steps(...crops(kind).map((row) => ['crops', 'put', row])));
    each.pass(1_000);
    return each;
  }) as [LinkedHomes, LinkedHomes];
  then.hub.serve('farm.write', steps(...crops('').map((row) => ['crops', 'get', row])));
  for (const home of then.shards.slice(1)) then.send(then.hub.number, home.number);
  assert.ok(then.shards.flatMap((log) => found(log, 'farm.crops')).length < 3, 'a slot is in a letter');
  homes.hub.serve('farm.$correct', { table: 'crops', was: crops('weed')[1], set: null });
  homes.pass(1_000);
  assert.equal(homes.shards.flatMap((log) => found(log, 'farm.crops')).length, 2);
  const { rows } = await restore(homes, pastOf(then, game, 'farm.crops'));
  assert.deepEqual(
    rows.toSorted((a, b) => a.player - b.player),
    crops('rye'),
  );
  for (const player of [1, 2, 3]) assert.equal(found(homes.holderOf(player), 'farm.crops', { player }).length, 1);
  assert.ok(homes.shards.every((log) => log.replaysAlike()));
});

test('a returning row keeps its number, and its timer runs only if it had not run then', async () => {
  const homes = new LinkedHomes(game, 1);
  const oven = (name: string, inMs: number) => ['ovens', 'insert', { name, doneAt: homes.hub.timeMs + inMs }];
  homes.hub.serve('farm.write', steps(oven('early', 100), oven('late', 2_000), oven('kept', 2_000)));
  homes.pass(1_000);
  const past = pastOf(homes, game, 'farm.ovens');
  homes.pass(2_000);
  homes.hub.serve('farm.write', steps(['ovens', 'delete', 1], ['ovens', 'delete', 2], oven('early', 9e6)));
  homes.hub.restart();
  const { rows } = await restore(homes, past);
  assert.deepEqual(
    rows.map(({ id, name, baked }) => `${id} ${name} ${baked}`),
    ['1 early 1', '2 late 1', '3 kept 1'],
  );
});

test('a restore follows renamed columns, keeps newer ones, and takes rows that had a value then or now', async () => {
  const version = (heroes: Loose) =>
    world({ hall: feature('linearizable', { heroes }).commandsBy('operator', { write }) });
  const then = new LinkedHomes(version(table({ id: t.int.key, lvl: t.int, hat: t.flag })), 1);
  then.hub.serve('hall.write', steps(...[7, 7, 1, 1].map((lvl, id) => ['heroes', 'put', { id, lvl, hat: true }])));
  const today = version(table({ id: t.int.key, level: t.int.was('lvl'), fame: t.int.default(3) }));
  const homes = new LinkedHomes(today, 1);
  homes.hub.serve(
    'hall.write',
    steps(...[0, 7, 0].map((level, at) => ['heroes', 'put', { id: at + 1, level, fame: 9 }])),
  );
  const o = { ...pastOf(then, today, 'hall.heroes'), where: { level: '7' } };
  assert.deepEqual([[...o.past.newColumns], [...o.past.lostColumns]], [['fame'], ['hat']]);
  assert.deepEqual(
    (await restore(homes, o)).rows.map(({ level, fame }) => `${level} ${fame}`),
    ['7 3', '7 9', '1 9', '0 9'],
  );
  assert.throws(() => pastOf(then, version(table({ id: t.int.key, lvl: t.text(9) })), 'hall.heroes'), /is text now/);
});

test('no goods come or go with a row', async () => {
  const allow = (): void => {};
  const shed = feature('linearizable', {
    goods,
    sacks: table({ id: t.id, bag: goods.bag(2), paysAt: t.time.optional }).checkedBy(allow, allow),
    bids: table({ id: t.id }).checkedBy(allow),
    claims: table({ id: t.id }),
  })
    .commandsBy('operator', { write })
    .at('sacks.paysAt', ({ sacks }, { id }) => void sacks.delete(id));
  const own = world({ shed }, bankOptions);
  const homes = new LinkedHomes(own, 1);
  const run = (...all: unknown[][]): Loose => (homes.hub.serve('shed.write', steps(...all)) as Loose).value;
  const first = run(
    ['bids', 'insert', {}],
    ['sacks', 'insert', { paysAt: homes.hub.timeMs + 500 }],
    ['sacks', 'insert', {}],
  );
  const [sacks, bids] = [pastOf(homes, own, 'shed.sacks'), pastOf(homes, own, 'shed.bids')];
  homes.pass(1_000);
  run(['goods', 'give', run(['bids', 'delete', 1], ['sacks', 'delete', 2], ['sacks', 'insert', {}]).bag, 'stone']);
  const { results, rows } = await restore(homes, sacks);
  assert.match(JSON.stringify(results), /bag.*timer paysAt.*"done"/);
  assert.deepEqual(
    rows.map(({ id, bag }) => [id, bag === first.bag]),
    [
      [2, false],
      [3, false],
    ],
  );
  assert.match(JSON.stringify((await restore(homes, bids)).results), /second function/);
  assert.throws(() => restoredTable(own, 'shed.claims'), /may stand for goods/);
  assert.partialDeepStrictEqual(homes.hub.serve('shed.$restore', { table: 'claims', at: '', rows: [] }), {
    reason: 'not-correctable',
  });
});

/** Pitches 40 tents in a cell, and begins to move the cell. Its letter has several pieces. */
function splitCamp() {
  const logs = zoned(game);
  logs.settle();
  const tents = Array.from({ length: 40 }, (_, size) => ['tents', 'insert', { place: placeIn(0), size }]);
  logs.region.append('camp.write', steps(...tents));
  logs.region.append('$zones.seal', SEAL);
  const regions = [REGION, EAST, WEST].map((number, at) => ({
    number,
    name: String(number),
    features: ['camp'],
    zoneOf: at === 0 ? undefined : REGION,
  }));
  const topology: Loose = { groups: [], regions };
  const restored = restoredTable(game, 'camp.tents');
  const search = async (meanwhile = logs.settle, silent = 0): Promise<Loose> => {
    const wanted = { ...ALL, of: 'camp.tents' };
    const clock = {
      monotonicMs: () => 0,
      wakeAt: (_atMs: number, wake: () => void) => (meanwhile(), wake(), () => {}),
    };
    const ask = async (number: number) => {
      const reply = logs.all.log(number).primary.machine.query(serviceQuery(FIND, wanted), 1, logs.all.nowMs);
      return outcomeOf(number === silent ? { kind: 'uncertain' } : { kind: 'answered', reply }, findRows.value);
    };
    return (
      (await searchTable(wanted, { topology, feature: restored.feature, region: undefined, clock, ask })) as Loose
    ).value;
  };
  return { ...logs, restored, search, logs: logsOfTable(topology, restored.feature) };
}

test('a search waits for rows between zones, and names a zone that lacks them or is silent', async () => {
  const { search, settle } = splitCamp();
  assert.partialDeepStrictEqual(await search(() => {}), { absent: [{ log: String(EAST) }], isMoving: true });
  const { rows, absent, isMoving } = await search();
  assert.deepEqual(
    [rows.length, rows[0].log, rows[0].region, absent, isMoving],
    [40, String(EAST), String(REGION), [], false],
  );
  assert.deepEqual((await search(settle, EAST)).absent, [{ log: String(EAST), why: "it doesn't answer" }]);
});

test('things go back once, from a moment when half of their letter had arrived', async () => {
  const then = splitCamp();
  then.region.commit();
  const batch = then.region.pending.find(({ to }) => to === EAST) ?? assert.fail();
  assert.ok(batch.events.length > 1);
  then.all.deliver({ ...batch, events: batch.events.slice(0, 1) });
  const past = new PastTable(then.restored.feature, 'tents');
  past.add(
    String(REGION),
    then.all.logs.map(({ number, primary }) => ({ number, parts: primary.parts() })),
  );
  const { all, east, settle, search, restored, logs } = splitCamp();
  const before = (await search()).rows;
  const [gone, moved] = before.map(({ key }: Loose) => key);
  const place = placeIn(1);
  east.append(
    'camp.write',
    steps(['tents', 'delete', gone], ['tents', 'update', moved, { place }], ['tents', 'insert', { place, size: 1 }]),
  );
  settle(1_000);
  const read = async () => (await search()).rows;
  const changes = await differencesOf({ ...restored, past, where: {}, erased: new Set(), nowMs: 0, read });
  assert.deepEqual(
    changes.map(({ kind }) => kind),
    ['removed', 'changed', 'added'],
  );
  const call = async (log: string, rows: Loose) =>
    unpackedResults((all.log(Number(log)).append('camp.$restore', { table: 'tents', at: '', rows }) as Loose).value);
  for (let round = 0; round < 4; round++) {
    await sendChanges(changes, { ...restored, logs, call, begin: () => () => {} });
    settle(300);
    east.failOver();
  }
  assert.deepEqual(await read(), before);
  assert.deepEqual([all.logs.flatMap((log) => log.rows('camp.tents')).length, all.faults], [40, []]);
});
