// A change of rules deletes only the values that its file names. It hides the others, until their column returns.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, removed, t, table, takes, world } from 'bluemarble';
import { eraseInLog } from '../../../src/services/erasures/erase-in-log.ts';
import type { Columns } from '../../../src/wire/columns.ts';
import { PREVIOUS_REVISION } from '../../../src/world/core/revision.ts';
import { ChangingLog } from '../../support/changing-log.ts';

type Row = Readonly<Record<string, unknown>>;

/** Its calls take and return rows as JSON, so that they fit any columns. */
function heroes(columns: Columns) {
  const json = { row: t.text(1_000) };
  const rows = table({ player: t.player.key, ...(columns as object) });
  const hero = feature('linearizable', { heroes: rows })
    .commands({
      put: takes(json, ({ heroes, player }, { row }) => void heroes.put({ player, ...JSON.parse(row) })),
      update: takes(json, ({ heroes, player }, { row }) => void heroes.update(player, JSON.parse(row))),
      leave: ({ heroes, player }) => void heroes.delete(player),
      fail({ heroes, player }) {
        heroes.delete(player);
        throw new Error('a bug');
      },
    })
    .queries({
      mine: ({ heroes, player }) => JSON.stringify(heroes.get(player)),
      atLevel: takes({ level: t.int }, ({ heroes }, { level }) => heroes.by('level' as never, level as never).length),
    });
  return world({ hero });
}

const write = (log: ChangingLog, player: number, row: Row, how = 'put') =>
  log.ask(player, `hero.${how}`, { row: JSON.stringify(row) });
function read(log: ChangingLog, player: number): Row {
  const { player: _key, ...row } = JSON.parse(String(log.ask(player, 'hero.mine'))) as Row;
  return row;
}
const publish = (log: ChangingLog, columns: Columns): void => assert.equal(log.publish(heroes(columns)), undefined);

const OLD = { xp: t.counter };
const NEW = { ...OLD, level: t.int.default(1).index };

function played(columns: Columns, row: Row): ChangingLog {
  const log = new ChangingLog(heroes(columns));
  for (const player of [1, 2, 3, 4]) write(log, player, row);
  return log;
}

for (const isRestarted of [false, true]) {
  test(`hidden values stay with their rows, and return with their column ${isRestarted ? 'after' : 'without'} a restart`, () => {
    const log = played(NEW, { level: 7 });
    publish(log, OLD);
    assert.deepEqual(log.lost, [{ kind: 'hidden', name: 'hero.heroes.level', rows: 4 }]);
    assert.deepEqual(read(log, 1), { xp: 0 });
    write(log, 1, { xp: 10 });
    write(log, 2, { xp: 20 }, 'update');
    log.ask(3, 'hero.fail');
    log.ask(4, 'hero.leave');
    write(log, 4, { xp: 40 });
    publish(log, { ...OLD, title: t.word('none').default('none') });
    if (isRestarted) log.restart();
    publish(log, NEW);
    assert.deepEqual(
      [1, 2, 3, 4].map((player) => Object.values(read(log, player))),
      [
        [10, 7],
        [20, 7],
        [0, 7],
        [40, 1],
      ],
    );
    assert.equal(log.ask(1, 'hero.atLevel', { level: 7 }), 3);
    log.restart();
  });
}

test('a checkpoint has the hidden values of its moment', () => {
  const log = new ChangingLog(heroes({ story: t.text(900).default('') }));
  for (let player = 1; player <= 200; player++) write(log, player, { story: '.'.repeat(900) });
  publish(log, OLD);
  const checkpoint = log.beginCheckpoint();
  log.ask(200, 'hero.leave');
  checkpoint.mustBeAsBegun();
});

test('a column that has only its default loses nothing', () => {
  const log = played(NEW, { xp: 5 });
  publish(log, OLD);
  assert.deepEqual(log.lost, []);
});

test('a column without a default returns only while every row has a value for it', () => {
  const log = played({ level: t.int }, { level: 7 });
  publish(log, {});
  publish(log, { rank: t.int.was('level') });
  assert.deepEqual(read(log, 1), { rank: 7 });
  publish(log, {});
  write(log, 5, {});
  assert.match(log.publish(heroes({ rank: t.int })) ?? '', /rank is new/);
});

test("a hidden value waits while its column can't take it", () => {
  const log = played(NEW, { level: 7 });
  publish(log, OLD);
  publish(log, { level: t.int(0, 5).default(0) });
  assert.deepEqual(read(log, 1), { level: 0 });
  publish(log, OLD);
  publish(log, NEW);
  assert.equal(read(log, 1)['level'], 7);
});

test('removed deletes the values of a column, whether they are shown or hidden', () => {
  for (const between of [NEW, OLD]) {
    const log = played(NEW, { level: 7 });
    publish(log, between);
    publish(log, { ...OLD, level: removed });
    assert.deepEqual(log.lost, between === NEW ? [{ kind: 'column', name: 'hero.heroes.level', rows: 4 }] : []);
    log.restart();
    publish(log, NEW);
    assert.equal(read(log, 1)['level'], 1);
  }
});

test("an object's hidden field returns beside the fields that have changed meanwhile", () => {
  const lucky = { stats: t.object({ power: t.int, luck: t.int.default(0) }).optional };
  const log = played(lucky, { stats: { power: 1, luck: 9 } });
  publish(log, { stats: t.object({ power: t.int }).optional });
  assert.deepEqual(log.lost, [{ kind: 'hidden', name: 'hero.heroes.stats.luck', rows: 4 }]);
  write(log, 1, { stats: { power: 2 } }, 'update');
  write(log, 2, { stats: null }, 'update');
  log.restart();
  publish(log, lucky);
  assert.deepEqual([read(log, 1), read(log, 2)], [{ stats: { power: 2, luck: 9 } }, { stats: null }]);
  log.restart();
});

test("a field in a list can't be hidden, so it goes only with removed", () => {
  const gear = (more: Columns) => ({ gear: t.list(t.object({ kind: t.int, ...more }), 4) });
  const log = played(gear({ wear: t.int.default(0) }), {
    gear: [
      { kind: 1, wear: 0 },
      { kind: 2, wear: 3 },
    ],
  });
  assert.match(log.publish(heroes(gear({}))) ?? '', /hero\.heroes\.gear\.wear has values.*`wear: removed`/);
  publish(log, gear({ wear: removed }));
  assert.deepEqual(read(log, 1), { gear: [{ kind: 1 }, { kind: 2 }] });
});

test('an erasure deletes the hidden texts of its player, and no other hidden value', async () => {
  const talking = {
    ...NEW,
    motto: t.text(40).default(''),
    guest: t.player.optional,
    note: t.text(40).optional.writtenBy('guest'),
  };
  const log = played(talking, { level: 7, motto: 'mine', guest: 2, note: 'by two' });
  publish(log, OLD);
  log.restart();
  assert.equal(
    await eraseInLog(2, async (mode, body) => (mode === 'query' ? log.read(body) : log.write(body)), []),
    true,
  );
  log.restart();
  publish(log, talking);
  const rest = { xp: 0, level: 7, guest: 2, note: null };
  assert.deepEqual(
    [read(log, 1), read(log, 2)],
    [
      { ...rest, motto: 'mine' },
      { ...rest, motto: '' },
    ],
  );
});

test('a log of the previous revision deletes the values, as the nodes beside it do', () => {
  const log = new ChangingLog(heroes(NEW), undefined, PREVIOUS_REVISION);
  write(log, 1, { level: 7 });
  for (const columns of [OLD, NEW]) assert.equal(log.publishAsReleased(heroes(columns)), undefined);
  assert.equal(read(log, 1)['level'], 1);
});

test('in a row without a player, an erasure blanks the texts that their commands wrote, also renamed or hidden ones', async () => {
  const text = t.visibleText(40).default('none');
  const wiki = (columns: Columns) => {
    const pages = table({ id: t.int.key, ...(columns as object) });
    const book = feature('linearizable', { pages })
      .commands({ edit: takes({ row: t.text(200) }, ({ pages }, { row }) => void pages.add(1, JSON.parse(row))) })
      .queries({ read: ({ pages }) => Object.values(pages.get(1) ?? {}).slice(1) });
    return world({ book });
  };
  const columns = { title: text, body: text, footer: text, tag: text };
  const log = new ChangingLog(wiki(columns));
  const edit = (player: number, row: Row) => log.ask(player, 'book.edit', { row: JSON.stringify(row) });
  edit(1, { title: 'title by 1', body: 'body by 1', footer: 'footer by 1' });
  edit(2, { body: 'body by 2', tag: 'tag by 2' });
  log.publish(wiki({ heading: text.was('title'), body: text }));
  log.restart();
  assert.equal(
    await eraseInLog(1, async (mode, body) => (mode === 'query' ? log.read(body) : log.write(body)), []),
    true,
  );
  log.publish(wiki(columns));
  assert.deepEqual(log.ask(1, 'book.read'), ['-', 'body by 2', 'none', 'tag by 2']);
  log.restart();
});

test('rules and their types know nothing of a removed column or field', () => {
  const rows = table({ player: t.player.key, xp: removed, stats: t.object({ power: t.int, luck: removed }) });
  const hero = feature('linearizable', { heroes: rows }).commands({
    begin({ heroes, player }) {
      const row = heroes.put({ player, stats: { power: 1 } });
      // @ts-expect-error -- The row has no such column.
      return [row.xp, row.stats.power];
    },
  });
  assert.deepEqual(new ChangingLog(world({ hero })).ask(1, 'hero.begin'), [null, 1]);
});
