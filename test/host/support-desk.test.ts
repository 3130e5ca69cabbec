// What the console's desks tell support about ranks and histories, and what the dashboard tells designers about data.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { feature, holdings, t as type, table, takes, world as studioWorld } from 'bluemarble';
import { describeMove, storyIn } from '../../src/host/audit/audit-lines.ts';
import { keepCode, remembered } from '../../src/host/core/kept-code.ts';
import { readWorldFile } from '../../src/host/core/world-file.ts';
import { dataTablesOf } from '../../src/host/page/data-tables.ts';
import { readStory } from '../../src/host/staff/limited-story.ts';
import { findWorld } from '../../src/host/core/world-folder.ts';
import { encodeLine } from '../../src/wire/staff/audit-log.ts';
import type { ConsoleQuestion, QuestionKind } from '../../src/wire/console/questions.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { askDesk } from '../support/console-desks.ts';
import { StaffedWorld } from '../support/staffed-world.ts';
import { studioFolder } from '../support/studio-folder.ts';

const score = { season: type.int, points: type.int.optional };
const ladder = feature('linearizable', {
  goods: holdings.with({ kinds: [{ kind: 'sword' }], currencies: ['gems'] }),
  scores: table({ ...score, season: type.int.key, player: type.player.key }).index({ board: ['season', 'points'] }),
}).commands({ score: takes(score, ({ scores, player }, given) => scores.put({ ...given, player })) });

test("support sees a player's rank in each season, and their history with the newest line first", async (t) => {
  const own = studioWorld({ ladder }, { stock: [] }) as readonly Feature[];
  const staffed = await StaffedWorld.open(t, own);
  const [ann, bob, eve] = [await staffed.enter(), await staffed.enter(), await staffed.enter()];
  for (const [who, season, points] of [
    [ann, 1, 5],
    [bob, 1, 9],
    [eve, 1, 5],
    [ann, 2, 1],
    [ann, 3, null],
  ] as const)
    await who.play('ladder.score', { season, points });
  await staffed.valueOf('holdings.give', { player: ann.player, stacks: [{ kind: 'gems', count: 5 }] });
  // The node that writes the audit log applies the entry a moment later.
  staffed.moment();
  const world = findWorld(staffed.folder) ?? assert.fail('the folder has a world');
  const ask = <Kind extends QuestionKind>(question: ConsoleQuestion<Kind>) =>
    askDesk(question, { world, own, clock: staffed.waitingClock });

  const story = await ask({ kind: 'history', of: 'player', id: ann.player });
  assert.ok(story?.kind === 'history');
  assert.deepEqual(story.lines[0]?.moves.map(describeMove), [`5 × gems comes to player ${ann.player}`]);
  assert.equal(story.lines[0].staff?.by, 'ole');

  const found = await ask({ kind: 'rows-about', player: ann.player });
  assert.ok(found?.kind === 'rows-about');
  const board = { index: 'board', columns: ['season', 'points'] };
  assert.deepEqual(
    found.rows.filter(({ of }) => of === 'ladder.scores').map(({ ranks }) => ranks),
    [[{ ...board, descending: 2, ascending: 1, among: 3 }], [{ ...board, descending: 1, ascending: 1, among: 1 }], []],
  );
});

test('a long history leaves the process free for other work, and its pages skip no line', async (t) => {
  const staffed = await StaffedWorld.open(t, []);
  const world = findWorld(staffed.folder) ?? assert.fail('the folder has a world');
  const node = join(staffed.folder, 'global-1');
  const fileOf = (first: number): string => join(node, `books-old-${String(first).padStart(16, '0')}.bin`);
  for (const first of [1, 3_001]) {
    const lines = Array.from({ length: 3_000 }, (_, at) => {
      const [order, cause] = [first + at, { call: 'shop.sell', player: 77, commandId: '' }];
      return encodeLine({ order, atMs: order, ...cause, moves: [{ from: 0, to: 77, isLocked: false, gold: order }] });
    });
    writeFileSync(fileOf(first), Buffer.concat(lines));
  }
  const subject = { kind: 'player', id: 77 } as const;
  let turns = 0;
  let next = setImmediate(function count() {
    turns += 1;
    next = setImmediate(count);
  });
  const all = await storyIn(staffed.folder, subject).finally(() => clearImmediate(next));
  assert.deepEqual([all.lines.length, all.isCut, turns >= 6], [6_000, false, true]);
  const newest = await storyIn(staffed.folder, subject, {}, { lines: 3_000 });
  assert.deepEqual([newest.lines[0]?.order, newest.isCut], [3_001, true]);

  const ask = async (page: { readonly beforeMs?: number } = {}) => {
    const story = await askDesk(
      { kind: 'history', of: 'player', id: 77, ...page },
      { world, clock: staffed.waitingClock },
    );
    return story.kind === 'history' ? story : assert.fail('the desk answers');
  };
  const story = await ask();
  const read = () => readStory(subject, { lines: 1 }, world, staffed.waitingClock);
  const [, , , , refused] = await Promise.all([read(), read(), read(), read(), read()]);
  const pages = [story];
  for (let beforeMs = story.nextMs; beforeMs !== undefined; beforeMs = pages.at(-1)?.nextMs)
    pages.push(await ask({ beforeMs }));
  assert.deepEqual(
    pages.flatMap(({ lines }) => lines.map(({ order }) => order)),
    Array.from({ length: 6_000 }, (_, at) => 6_000 - at),
  );
  assert.match(refused.notes.join(), /4 other histories/);
  writeFileSync(fileOf(6_001), new Uint8Array([1, 0, 0, 0, 7]));
  assert.match((await ask()).notes.join(), /damaged/);
});

test('the data in force is that of the kept code, and a digest changes only with its table', async (t) => {
  const folder = studioFolder(t);
  const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
  mkdirSync(join(folder, 'data'));
  write('data/loot.json', '{ "drops": [{ "price": 1 }] }');
  write(
    'world.ts',
    `import { dataTable, t, world } from 'bluemarble';
    import items from './data/items.csv';
    import loot from './data/loot.json' with { type: 'json' };
    for (const rows of [items, loot.drops, []]) dataTable(rows, { price: t.int });
    export default world({}, { stock: [] });`,
  );
  const publish = async (csv: string) => {
    write('data/items.csv', csv);
    const file = await readWorldFile(join(folder, 'world.ts'));
    keepCode(join(folder, 'kept'), file);
    return () => {
      const answer = dataTablesOf({ folder: join(folder, 'kept'), own: remembered(file) });
      return answer.kind === 'data-tables' ? answer.tables : [];
    };
  };
  const [before, after] = [await publish('price\n3\n4\n'), await publish('price\n3\n5\n')];
  assert.deepEqual(
    before().map(({ file, rows }) => `${file} ${rows}`),
    ['data/items.csv 2', 'data/loot.json 1', 'null 0'],
  );
  assert.deepEqual(
    after().map(({ digest }, place) => digest === before()[place]?.digest),
    [false, true, true],
  );
});
