// `export`, `audit`, `undo` and `erasures` give the true answer, or say what is missing.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import test from 'node:test';
import { feature, holdings, world as studioWorld } from 'bluemarble';
import { openArchive } from '../../../src/adapters/archive/open.ts';
import { diskRoom } from '../../../src/adapters/node/files/disk.ts';
import { done } from '../../../src/base/errors.ts';
import { showAudit } from '../../../src/host/staff/audit.ts';
import { exportPlayer } from '../../../src/host/staff/export-player.ts';
import { investigate } from '../../../src/host/staff/undo/investigation.ts';
import { readOwnedRows } from '../../../src/services/outside/owned-rows.ts';
import { openHomes } from '../../../src/services/topology/homes.ts';
import { rewindToBackup } from '../../../src/services/topology/rewind.ts';
import { FIND_PERSONAL } from '../../../src/wire/personal.ts';
import type { Loose } from '../../support/linked-homes.ts';
import rowsGame, { steps } from '../../support/rows-game.ts';
import { REGION } from '../../support/seed-world.ts';
import { StaffedWorld } from '../../support/staffed-world.ts';

const inn = feature('linearizable', { holdings }).joined(({ holdings: held, player }) => void held.earn(player, 7));

test('staff read what a world has about a player', async (t) => {
  const world = await StaffedWorld.open(t, studioWorld({ inn }));
  const { folder, seed } = world;
  const { link, session } = await seed.player('ann');
  await seed.clock.live(1_000);
  await link.call('holdings.open', null, `${session}.1`);
  const file = JSON.parse(readFileSync(`${folder}/world.json`, 'utf8'));
  const describe = (more: object) =>
    writeFileSync(`${folder}/world.json`, JSON.stringify({ ...file, topology: { ...file.topology, ...more } }));
  const exported = () => world.run((...rest) => exportPlayer({ player: '#1', why: 'asked' }, ...rest));

  await t.test('starting goods come from `holdings.open`, and only the welcome gift from `joined`', async () => {
    const { history } = JSON.parse((await exported()).out);
    const movesOf = (name: string) => history.flatMap(({ call, moves }: Loose) => (call === name ? moves : []));
    assert.deepEqual(
      movesOf('inn.$joined').map(({ gold }: Loose) => gold),
      [7],
    );
    assert.notDeepEqual(movesOf('holdings.open'), []);
  });

  await t.test('an export waits for a thing that crosses between zones', async () => {
    const [region] = file.topology.regions;
    describe({ regions: [region, { ...region, number: 200, name: 'zone', zoneOf: region.number }] });
    const node = seed.node(REGION);
    let [looksLeft, isUnready] = [1, false];
    const page = (keys: number[], more: object) => {
      const rows = keys.map((key) => ({ of: 'camp.tents', key, row: {} }));
      return done({ rows, next: null, traffic: { sent: {}, taken: {}, isUnpacking: false, ...more } });
    };
    const call: typeof node.call = async (asked) => {
      if (asked.call === FIND_PERSONAL && asked.region === region.name) return page([1], { sent: { 200: 5 } });
      if (asked.region !== 'zone') return node.call?.(asked) ?? assert.fail();
      if (isUnready) return done({ rows: [], next: null });
      return looksLeft-- > 0 ? page([], {}) : page([2], { taken: { [region.number]: 5 } });
    };
    seed.nodes.set(REGION, { ...node, call });
    const { rows, incomplete } = JSON.parse((await exported()).out);
    assert.doesNotMatch(String(incomplete), /moving rows/);
    assert.deepEqual(
      rows.flatMap(({ of, key }: Loose) => (of === 'camp.tents' ? key : [])),
      [1, 2],
    );
    looksLeft = Infinity;
    assert.match((await exported()).err, /on their way to zone, so this export is not complete/);
    isUnready = true;
    const { code, out } = await exported();
    assert.equal(code, 1);
    assert.match(String(JSON.parse(out).incomplete), /zone doesn't report moving rows/);
  });

  await t.test('`audit` and `undo` take nothing from an archive with entries that a restore has lost', async () => {
    const address = 'sqlite:archive.db';
    describe({ engines: { archive: address }, rewind: rewindToBackup(1, 10) });
    const archive = await openArchive(address, { folder, world: 'seed' });
    const moves = [{ from: 0, to: 1, isLocked: false, gold: 999 }];
    const lines = [{ order: 500, atMs: 5, call: 'lost.call', player: 1, commandId: '', moves }];
    await archive.take({ log: 'economy', after: 0, upTo: 500, atMs: 5, lines });
    await archive.close();
    const { out, err } = await world.run((...rest) => showAudit({ kind: 'player', of: '1' }, ...rest));
    assert.deepEqual([out.includes('lost.call'), out.includes('inn.$joined')], [false, true]);
    assert.match(err, /archive --rebuild/);
    const cause = { call: 'lost.call', from: '2000-01-01T00:00Z', rightful: 0, once: false };
    await assert.rejects(
      world.run((...rest) => investigate(cause, ...rest)),
      /archive --rebuild/,
    );
  });

  await t.test('a node reports the age of data that was set aside, which no erasure reaches', () => {
    for (const name of [
      'eu/regions/eu.aside-1/a',
      'eu/store.aside-2/a',
      'eu/regions/eu/lost-1-2-1-3.bin',
      'x.retired-3/a',
    ]) {
      const path = `${folder}/${name}`;
      assert.equal(diskRoom(`${folder}/eu`)?.oldestAsideMs, undefined);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, '');
      utimesSync(path, 7, 7);
      assert.equal(diskRoom(`${folder}/eu`)?.oldestAsideMs, 7_000, name);
      rmSync(path);
    }
  });
});

test('answers from several shards are exact, or say that rows kept moving', async (t) => {
  const world = await StaffedWorld.open(t, rowsGame, 2);
  const { seed } = world;
  for (const { player } of [await world.enter(), await world.enter()])
    await world.valueOf('farm.write', steps(['crops', 'put', { player, field: 1, kind: 'rye' }]));
  const look = async (): Promise<Loose[]> => [
    await world.ask('farm.row-counts', null as never),
    await world.ask('farm.rows-of', { table: 'crops' }),
    JSON.parse((await world.run((...rest) => exportPlayer({ player: '#1', why: 'asked' }, ...rest))).out),
  ];
  const warns = ({ incomplete }: Loose) => String(incomplete).includes('kept moving');
  await seed.clock.live(2_000);
  const [counts, page, exported] = await look();
  assert.deepEqual([counts.value.crops, page.value.length], [2, 2]);
  assert.equal(exported.rows.filter(({ of }: Loose) => of === 'farm.crops').length, 1);
  assert.deepEqual([counts, page, exported].map(warns), [false, false, false]);
  assert.partialDeepStrictEqual(await world.ask('holdings.audit', null as never), { value: { players: 2 } });

  // From now on, each look finds one more letter on its way from the hub.
  const [node, [hub = 0, home = 0]] = [seed.node(REGION), openHomes(seed.topology)];
  let [letters, lastLetter] = [0, 20];
  const busy = (isHub: boolean) => {
    const [sent, taken] = isHub ? [{ [home]: ++letters + 1 }, {}] : [{}, { [hub]: letters }];
    return done({ rows: [], next: null, traffic: { sent, taken, isUnpacking: false } });
  };
  const call: typeof node.call = async (asked) =>
    asked.call === FIND_PERSONAL && asked.region?.startsWith('economy') === true && letters < lastLetter
      ? busy(asked.region === 'economy')
      : (node.call?.(asked) ?? assert.fail());
  seed.nodes.set(REGION, { ...node, call });
  const ending = async () => {
    const { code, out } = await world.run((...rest) => exportPlayer({ player: '#1', why: 'asked' }, ...rest));
    return [code, warns(JSON.parse(out))];
  };
  assert.deepEqual(await ending(), [0, false], 'the export waits for a quiet look');
  lastLetter = Infinity;
  assert.deepEqual(await ending(), [1, true]);
  const counting = { name: 'farm.row-counts', feature: rowsGame.find(({ name }) => name === 'farm') as Loose };
  const reads = { ask: async () => done({ crops: 1 }), search: async (log: number) => busy(log === hub) };
  assert.ok(warns(await readOwnedRows(counting, null, { ...reads, shards: [hub, home] })));
});

test('`undo` fails if a node may not have written its last lines', async (t) => {
  const world = await StaffedWorld.open(t);
  const { folder, seed } = world;
  await (await world.enter()).play('chest.open');
  await seed.clock.live(1_000);
  const cause = { call: 'chest.open', from: '2000-01-01T00:00Z', rightful: 0, once: false };
  const undo = async () => {
    const { code, out } = await world.run((...rest) => investigate(cause, ...rest));
    return [code, 'incomplete' in JSON.parse(out)];
  };
  assert.deepEqual(await undo(), [0, false]);
  // A node that has crashed leaves its lock.
  writeFileSync(`${folder}/global-1/lock-${process.pid}-earlier`, '');
  assert.deepEqual(await undo(), [1, true]);
});
