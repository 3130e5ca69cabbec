// `bluemarble rows` against the gateway of a whole world.
import assert from 'node:assert/strict';
import { utimesSync } from 'node:fs';
import test from 'node:test';
import { systemClock } from '../../../src/adapters/node/clock.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { PastTable } from '../../../src/host/staff/rows/past-table.ts';
import { correctRow, findRows } from '../../../src/host/staff/rows/row-commands.ts';
import { restoredTable } from '../../../src/host/staff/rows/row-differences.ts';
import { SavedPreview, sweepPreviews } from '../../../src/host/staff/rows/saved-preview.ts';
import { TableRestore } from '../../../src/host/staff/rows/table-restore.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { FIND_ROWS } from '../../../src/wire/staff/row-search.ts';
import { LinkedHomes, type Loose } from '../../support/linked-homes.ts';
import { untilNight } from '../../support/nightly.ts';
import game, { steps } from '../../support/rows-game.ts';
import { REGION } from '../../support/seed-world.ts';
import { type StaffCommand, StaffedWorld } from '../../support/staffed-world.ts';

function commandsOf(world: StaffedWorld) {
  const run = async (command: StaffCommand): Promise<Loose> => {
    const { code, out, err } = await world.run(command);
    return { code, err, ...JSON.parse(out || '{}') };
  };
  const then = new LinkedHomes(game, 1).hub;
  const restore = (table: string, act: (restore: TableRestore) => Promise<number>) =>
    run((_options, ports) => {
      const restored = restoredTable(game, table);
      const past = new PastTable(restored.feature, restored.table);
      past.add(null, [{ number: then.number, parts: then.current.versioned.parts() }]);
      const scope = { table, where: {}, region: undefined, address: undefined, atMs: 0 };
      const found = findWorld(world.folder) ?? assert.fail();
      return act(new TableRestore({ ...restored, ...ports, world: found, scope, past, isJson: true }));
    });
  return {
    past: then,
    find: (table: string, where: string[], more = {}) =>
      run((...rest) => findRows({ table, where, max: 100, ...more }, ...rest)),
    set: (table: string, where: string[], to: string[] | null, more = {}) =>
      run((...rest) => correctRow({ table, where, to, why: 'ticket 812', ...more }, ...rest)),
    preview: (table: string) => restore(table, (each) => each.preview()),
    carryOut: (table: string, id: string, saved = new SavedPreview(world.folder, id)) =>
      restore(table, (each) => each.carryOut(saved, 'bad publish')),
  };
}

const rowsIn = ({ rows }: Loose): Loose[] => rows.map(({ row }: Loose) => row);

test('staff find, correct and restore rows without naming a log', async (t) => {
  const world = await StaffedWorld.open(t, game);
  const { past, find, set, preview, carryOut } = commandsOf(world);
  const ann = await world.enter();

  await t.test('pages follow each other by a key of several columns, and a text stays a text', async () => {
    await world.valueOf(
      'farm.write',
      steps(...[1, 2, 3].map((field) => ['crops', 'put', { player: 1, field, kind: 'rye' }])),
    );
    assert.match((await set('farm.crops', ['player=1'], ['kind=12'])).err, /Several rows match/);
    assert.match((await set('farm.crops', ['field=3'], ['kind=12'], { why: '' })).err, /needs a reason/);
    assert.match((await set('farm.crops', ['field=3'], ['field=4'])).err, /tells rows apart/);
    assert.equal((await set('farm.crops', ['player=1', 'field=3'], ['kind=12'])).code, 0);
    const { next: after } = await find('farm.crops', ['player=1'], { max: 2 });
    assert.deepEqual(rowsIn(await find('farm.crops', ['player=1'], { after })), [{ player: 1, field: 3, kind: '12' }]);
    assert.match((await find('farm.crops', ['player=ann'])).err, /bad-arguments/);
    assert.match((await find('farm.corps', [])).err, /has crops, scores, ovens/);
    const records = rowsIn(await find('staff.calls', ['call=farm.$correct', 'state=done']));
    assert.partialDeepStrictEqual(records, [{ why: 'ticket 812', players: [1] }]);
    assert.notDeepEqual(rowsIn(await find('looks.looks', ['player=1'])), []);
  });

  await t.test('a convergent row is corrected, but not its counter', async () => {
    await ann.play('wall.post');
    await world.seed.clock.live(500);
    assert.partialDeepStrictEqual(await set('wall.posts', ['text=rude'], ['text=kind']), { code: 0, err: '' });
    assert.match((await set('wall.posts', ['player=1'], ['likes=5'])).err, /is a counter/);
    assert.deepEqual(rowsIn(await find('wall.posts', ['player=1'])), [{ player: 1, text: 'kind', likes: 0 }]);
  });

  await t.test('one key may have a row in each region', async () => {
    for (const region of ['eu', 'asia'])
      await world.ask('camp.write', steps(['guests', 'put', { player: 1, nights: 2 }]), { region });
    assert.equal((await find('camp.guests', ['player=1'], { max: 1 })).rows.length, 2);
    assert.equal((await set('camp.guests', ['player=1'], null, { region: 'eu' })).code, 0);
    assert.equal((await set('camp.guests', ['player=1'], ['nights=3'])).log, 'asia');
  });

  await t.test('a restore goes on after a stop, and spares later changes and erased players', async () => {
    const points = async (player: number) => rowsIn(await find('farm.scores', [`player=${player}`]))[0]?.points;
    const fill = (from: number, to: number, value: number) => world.valueOf('farm.fill', { from, to, points: value });
    past.serve('farm.fill', { from: 1, to: 150, points: 5 });
    await fill(3, 151, 0);
    const shown = await preview('farm.scores');
    assert.deepEqual([shown.added.length, shown.changed.length, shown.removed.length, await points(3)], [2, 148, 1, 0]);
    await fill(140, 140, 9);
    await world.confirm(
      (await world.ask('erasures.erase', { player: ann.player, days: 0 }, { by: 'mara' })).staffCall ?? 0,
    );
    const stopping = new SavedPreview(world.folder, shown.preview);
    const begin = stopping.begin.bind(stopping);
    stopping.begin = (rows) => (begin(rows), () => assert.fail('stopped before the answer was noted'));
    await assert.rejects(carryOut('farm.scores', shown.preview, stopping), /stopped/);
    await fill(3, 3, 0);
    const second = await carryOut('farm.scores', shown.preview);
    assert.partialDeepStrictEqual(second, { code: 1, restored: 49, erased: 1, left: [{ key: 3 }, { key: 140 }] });
    await fill(150, 150, 0);
    assert.equal((await carryOut('farm.scores', shown.preview)).restored, 0);
    const now = await Promise.all([1, 2, 3, 4, 140, 149, 150, 151].map(points));
    assert.deepEqual(now, [undefined, 5, 0, 5, 9, 5, 0, undefined]);
    const rows = [{ was: null, set: { player: ann.player, season: 1, points: 5, note: '' }, ran: [] }];
    assert.partialDeepStrictEqual(await world.ask('farm.$restore', { table: 'scores', at: '', rows }), {
      reason: 'already-erased',
    });
  });

  await t.test('hidden columns are neither shown nor searched unless an operator asks', async () => {
    assert.deepEqual(rowsIn(await find('farm.scores', ['player=2'])), [{ player: 2, season: 0, points: 5 }]);
    assert.match((await find('farm.scores', ['note=x'])).err, /hidden column/);
    assert.equal(rowsIn(await find('farm.scores', ['player=2'], { hidden: true }))[0].note, '');
    const { staffCall } = await set('farm.scores', ['player=2'], ['note=cheats', 'points=6']);
    const [{ shownArgs }] = rowsIn(await find('staff.calls', [`staffCall=${staffCall}`]));
    assert.deepEqual(JSON.parse(shownArgs).set, { points: 6 });
  });

  await t.test('a restore fails if a previewed row stays under way', async () => {
    await world.valueOf('farm.fill', { from: 200, to: 200, points: 1 });
    const { preview: id } = await preview('farm.scores');
    const node = world.seed.node(REGION);
    const call: typeof node.call = async (asked) => {
      const answer: Loose = await node.call?.(asked);
      if (asked.call !== FIND_ROWS) return answer;
      const rows = answer.value.rows.filter(({ row }: Loose) => row.player !== 200);
      return { ...answer, value: { ...answer.value, rows, isMoving: true } };
    };
    world.seed.nodes.set(REGION, { ...node, call });
    assert.partialDeepStrictEqual(await carryOut('farm.scores', id), { code: 1, isMoving: true, left: [] });
  });
});

test('searches and corrections keep to what staff may see and do', async (t) => {
  const world = await StaffedWorld.open(t, game);
  const { find, set } = commandsOf(world);
  const ann = await world.enter();
  const lead = { key: await world.keyOfLead('mara', [ann.player]) };

  await t.test('an operator lists every stock table but those with secrets', async () => {
    const tables = stockFeatures.flatMap(({ name, shownTables = {} }) =>
      Object.keys(shownTables).map((table) => `${name}.${table}`),
    );
    assert.ok(tables.includes('mail.letters'));
    for (const table of tables) assert.partialDeepStrictEqual(await find(table, []), { code: 0, err: '' });
    for (const table of [
      'accounts.accounts',
      'proofs.devices',
      'holdings.items',
      'friends.friends',
      'chat',
      'chat.messages',
    ])
      assert.match(
        (await find(table, [], { hidden: true })).err,
        /no tables that staff can search.*bluemarble player who/,
      );
  });

  await t.test('a sanction is listed once, although every log has a copy', async () => {
    await world.valueOf('moderation.mute', { player: ann.player, forMs: 60_000, reason: 'rude' });
    await world.seed.clock.live(1_000);
    assert.equal((await find('sanctions.list', [])).rows.length, 1);
  });

  await t.test('a tunable row is found and corrected', async () => {
    await ann.play('diary.note');
    assert.equal((await set('diary.pages', ['text=rain'], ['text=sun'])).code, 0);
    assert.deepEqual(rowsIn(await find('diary.pages', ['player=1'])), [{ player: 1, text: 'sun' }]);
  });

  await t.test('a row of many players changes only after a second person has confirmed', async () => {
    const members = Array.from({ length: 101 }, (_, at) => at + 2);
    await world.valueOf('fair.write', steps(['raids', 'put', { raid: 1, members, points: 1 }]));
    const { err } = await set('fair.raids', ['raid=1'], ['points=2']);
    assert.equal((await find('fair.raids', ['points=2'])).rows.length, 0);
    assert.equal((await world.confirm(Number(/confirm (\d+)/.exec(err)?.[1]))).kind, 'done');
    assert.equal((await find('fair.raids', ['points=2'])).rows.length, 1);
  });

  await t.test("a lead alone can't correct a row whose hidden column names their own player", async () => {
    await world.valueOf('fair.write', steps(['bids', 'put', { lot: 1, bidder: ann.player, points: 1 }]));
    const edit = { was: { lot: 1, points: 1 }, set: { points: 99 } };
    const correct = (more: object) =>
      world.ask('fair.$correct', { ...edit, table: 'bids', was: { ...edit.was, ...more } }, lead);
    assert.equal((await correct({})).kind, 'waiting');
    for (const bidder of [ann.player, 7]) assert.match(JSON.stringify(await correct({ bidder })), /hidden columns/);
    const edits = [{ ...edit, of: 'fair.bids', key: 1 }];
    assert.equal((await world.ask('$edit-rows', edits, { ...lead, region: 'economy' })).kind, 'waiting');
  });

  await t.test('a lead learns no hidden value from a guess or a preview', async () => {
    const row = { player: 2, season: 1, points: 1 };
    await world.valueOf('farm.write', steps(['scores', 'put', { ...row, note: 'cheats' }]));
    const refused = { reason: 'not-allowed' };
    const shown = { table: 'scores', was: row, set: { points: 2 } };
    const previewed = async (by: object) =>
      ((await world.ask('farm.$correct', shown, { ...by, isPreview: true })) as Loose).value.rows[0].row;
    assert.deepEqual(await previewed(lead), { season: 1, points: 2 });
    assert.deepEqual(await previewed({}), { season: 1, points: 2, note: 'cheats' });
    for (const note of ['cheats', 'honest']) {
      const [guess, more] = [
        { was: { ...row, note }, set: { points: 2 } },
        { ...lead, region: 'economy' },
      ];
      assert.partialDeepStrictEqual(await world.ask('farm.$correct', { ...guess, table: 'scores' }, more), refused);
      assert.partialDeepStrictEqual(
        await world.ask('$edit-rows', [{ ...guess, of: 'farm.scores', key: 2 }], more),
        refused,
      );
    }
    assert.equal((await world.ask('farm.$correct', shown, lead)).kind, 'done');
    assert.equal((await set('farm.scores', ['note=cheats'], ['points=3'], { hidden: true })).code, 0);
    await world.valueOf('farm.write', steps(['scores', 'put', { ...row, player: ann.player }]));
    const own = await world.ask('farm.$correct', { ...shown, was: { ...row, player: ann.player } }, lead);
    assert.match(JSON.stringify(own), /a player of mara/);
  });

  await t.test('a lead makes only narrow searches, and no restore', async () => {
    const search = (args: object) => world.ask('$find-rows', { of: 'fair.bids', where: { lot: 1 }, ...args }, lead);
    assert.equal((await search({})).kind, 'done');
    const refused = { reason: 'not-allowed' };
    for (const wide of [{ where: {} }, { hidden: true }, { of: 'looks.looks', where: { player: 1 } }])
      assert.partialDeepStrictEqual(await search(wide), refused);
    assert.partialDeepStrictEqual(await world.ask('fair.$restore', { table: 'bids', at: '', rows: [] }, lead), refused);
  });

  await t.test('a preview is removed after a day', async () => {
    const scope = { table: 'farm.ovens', where: { name: 'ann' }, region: undefined, address: undefined, atMs: 0 };
    const [old = '', fresh = ''] = [25, 23].map((hours) => {
      const [id, then] = [SavedPreview.save(world.folder, scope, []), new Date(Date.now() - hours * 3_600_000)];
      utimesSync(`${world.folder}/row-previews/${id}`, then, then);
      return id;
    });
    await world.run(async ({ folder }, { terminal }) => {
      await sweepPreviews(folder, { terminal, clock: systemClock }).stop();
      return 0;
    });
    assert.throws(() => new SavedPreview(world.folder, old), /Previews last a day/);
    assert.deepEqual(new SavedPreview(world.folder, fresh).scope.where, scope.where);
  });
});

test('a restore sets 100,000 rows back', { skip: untilNight }, async (t) => {
  const world = await StaffedWorld.open(t, game);
  const { past, find, preview, carryOut } = commandsOf(world);
  for (let from = 1; from < 100_000; from += 5_000) {
    past.serve('farm.fill', { from, to: from + 4_999, points: 5 });
    await world.valueOf('farm.fill', { from, to: from + 4_999, points: 0 });
  }
  const shown = await preview('farm.scores');
  assert.partialDeepStrictEqual(await carryOut('farm.scores', shown.preview), { code: 0, restored: 100_000 });
  assert.deepEqual(rowsIn(await find('farm.scores', ['points=0'])), []);
});
