// What the dashboard's server tells support about ranks, histories and designers' data.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { feature, holdings, t as type, table, takes, world as studioWorld } from 'bluemarble';
import { keepCode, remembered } from '../../src/host/code/kept-code.ts';
import { readWorldFile } from '../../src/host/code/world-file.ts';
import { dataTablesOf } from '../../src/host/page/data-tables.ts';
import { answerSupport } from '../../src/host/page/support-desk.ts';
import { findWorld } from '../../src/host/world-folder.ts';
import type { SupportQuestion } from '../../src/wire/support-questions.ts';
import type { Feature } from '../../src/world/feature.ts';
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
  const ask = (question: SupportQuestion) =>
    answerSupport(question, { world: () => world, own: () => own, clock: staffed.seed.clock });

  const story = await ask({ kind: 'history', of: 'player', id: ann.player });
  assert.ok(story?.kind === 'history');
  assert.deepEqual(story.lines[0]?.changes, [`5 × gems comes to player ${ann.player}`]);
  assert.match(story.lines[0].cause, /^holdings.give by ole/);

  const found = await ask({ kind: 'rows-about', player: ann.player });
  assert.ok(found?.kind === 'rows-about');
  const board = { index: 'board', columns: ['season', 'points'] };
  assert.deepEqual(
    found.rows.filter(({ of }) => of === 'ladder.scores').map(({ ranks }) => ranks),
    [[{ ...board, descending: 2, ascending: 1, among: 3 }], [{ ...board, descending: 1, ascending: 1, among: 1 }], []],
  );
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
