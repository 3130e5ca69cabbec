// What every archive must do, whatever database it is.
//
// A test hands in how to open one for a world; each promise of the port is one test.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import type { Archive, ArchiveBatch, EngineAnswer } from '../../src/runtime/ports.ts';
import { archivedStaff } from '../../src/host/audit/archived-staff.ts';
import { storyOf } from '../../src/host/audit/audit-lines.ts';
import type { AuditLine } from '../../src/wire/staff/audit-log.ts';
import { PROPS_FACT, SLOTS_FACT } from '../../src/wire/economy/goods.ts';
import { reportedHistory } from './reported-history.ts';

export interface ArchiveBench {
  /** `stock`: the stock features that the world has chosen. The default is all. */
  open(world: string, stock?: readonly string[]): Promise<Archive>;
  /** Rows of a query in plain SQL, as a studio asks. */
  ask(query: string): Promise<readonly Record<string, unknown>[]>;
  /** Empties what the test before has left. */
  reset(): Promise<void>;
}

const AT = 1_766_372_345_123;

/** Player 1 comes, gives an item and gold to player 2, and founds a guild. */
export const LINES: readonly AuditLine[] = [
  {
    order: 3,
    atMs: AT,
    call: 'holdings.open',
    player: 1,
    commandId: '1001.1',
    moves: [
      { from: 0, to: 1, isLocked: false, gold: 1_000 },
      { from: 0, to: 1, isLocked: false, item: 7, kind: 'rope' },
    ],
  },
  {
    order: 5,
    atMs: AT + 1,
    call: 'trade.give',
    player: 1,
    commandId: '1001.2',
    moves: [
      { from: 1, to: 2, isLocked: false, gold: 40 },
      { from: 1, to: 2, isLocked: false, item: 7, kind: 'rope' },
    ],
    facts: [{ of: 'land', key: 'cell-1', row: { lat: -5, lon: 9, owner: 1, gold: 0 } }],
  },
  {
    order: 9,
    atMs: AT + 2,
    call: '',
    player: 0,
    commandId: '',
    moves: [],
    facts: [
      { of: 'chat', key: 9, row: { channel: 'world', player: 1, text: 'a "quote"\0 and \\u0000, \u{1F600}' } },
      { of: 'land', key: 'cell-1', row: null },
      { of: 'candles', key: 4, row: { isLit: 'yes' } },
    ],
  },
];

export function batchOf(lines: readonly AuditLine[], after: number, log: string = 'economy'): ArchiveBatch {
  const last = lines.at(-1);
  return { log, after, upTo: last?.order ?? after, atMs: last?.atMs ?? 0, lines };
}

export function valueOf<Value>(answer: EngineAnswer<Value>): Value {
  assert.ok(answer.kind === 'done', answer.kind === 'done' ? '' : answer.why);
  return answer.value;
}

export function testArchiveContract(database: string, bench: () => ArchiveBench): void {
  const opened = async (t: TestContext, world = 'a-world'): Promise<Archive> => {
    const archive = await bench().open(world);
    t.after(() => archive.close());
    return archive;
  };
  testEntering(database, bench, opened);
  testFaults(database, bench, opened);
  testChosenStock(database, bench);
  testKeptLogs(database, bench, opened);
  testStacks(database, bench, opened);
}

function testStacks(database: string, bench: () => ArchiveBench, opened: Open): void {
  test(`${database}: stacks, properties and equipment get their tables with their first row`, async (t) => {
    const { ask, reset } = bench();
    await reset();
    const archive = await opened(t);
    valueOf(await archive.take(batchOf(LINES, 0)));
    assert.equal(valueOf(await archive.lines('economy', 0)).length, 2);
    await assert.rejects(ask('select log from stacks'), /stacks/);
    const lineOf = (order: number, from: number, to: number, count: number): AuditLine => {
      const moves = [{ from, to, isLocked: from === to, kind: 'gems', count }];
      return { order, atMs: AT + order, call: 'forge.claim', player: 1, commandId: '', moves };
    };
    const stacked = [lineOf(10, 0, 1, 7), lineOf(11, 1, 1, 3), lineOf(12, 1, 2, 3), lineOf(13, 1, 0, 1)];
    const props = { of: PROPS_FACT, key: 7, row: { owner: 2, kind: 'rope', props: '{"bonus": 2}' } };
    const facts = [props, { of: SLOTS_FACT, key: 7, row: { player: 2, slot: 'belt' } }];
    const upgrade = { ...lineOf(14, 0, 0, 0), moves: [], facts };
    valueOf(await archive.take(batchOf(stacked.slice(0, 1), 9)));
    valueOf(await archive.take(batchOf([...stacked.slice(1), upgrade], 10)));

    assert.deepEqual(await ask('select player, "count" from stacks where player > 0 order by player'), [
      { player: 1, count: 3 },
      { player: 2, count: 3 },
    ]);
    assert.deepEqual(await ask('select gold from balances where player = 1'), [{ gold: 960 }]);
    assert.deepEqual(await ask('select item, slot from items join equipment using (item)'), [
      { item: 7, slot: 'belt' },
    ]);
    assert.deepEqual(valueOf(await archive.lines('economy', 9)), stacked);
    const { stacks } = valueOf(await archive.balancesBefore('economy', { atMs: AT + 12, moves: 0 }));
    assert.deepEqual(stacks, [{ player: 1, kind: 'gems', count: 7 }]);
    assert.deepEqual(valueOf(await archive.story({ kind: 'item', id: 7 })).at(-1)?.line, {
      ...upgrade,
      facts: [props],
    });
    valueOf(await archive.clear());
    assert.deepEqual(await ask('select log from stacks union select log from properties'), []);
  });
}

function testKeptLogs(database: string, bench: () => ArchiveBench, opened: Open): void {
  test(`${database}: a log that a rebuild keeps has its rows and older gaps, and takes its lines again`, async (t) => {
    await bench().reset();
    const archive = await opened(t);
    valueOf(await archive.take(batchOf(LINES, 0)));
    for (const after of [0, 2, 4])
      valueOf(await archive.take({ ...batchOf([], after, 'eu'), upTo: after + 2, hasGap: true }));
    valueOf(await archive.take(batchOf(LINES.slice(2), 6, 'eu')));
    const kept = new Map([['eu', { place: 3, atMs: AT }]]);
    valueOf(await archive.clear(kept));
    valueOf(await archive.clear(new Map([['eu', undefined]])));
    assert.deepEqual(valueOf(await archive.places()), kept);
    assert.deepEqual(await bench().ask('select place from gaps order by place'), [{ place: 2 }, { place: 3 }]);
    assert.deepEqual(await bench().ask('select log from chat union all select log from moves'), [{ log: 'eu' }]);
    assert.equal(valueOf(await archive.take(batchOf(LINES.slice(2), 3, 'eu'))), true);
  });
}

function testChosenStock(database: string, bench: () => ArchiveBench): void {
  test(`${database}: the table of a stock feature that the world lacks appears with its first row`, async (t) => {
    const { ask, open, reset } = bench();
    await reset();
    const archive = await open('a-world', ['auctions']);
    t.after(() => archive.close());
    valueOf(await archive.erase('eu', [1]));
    assert.deepEqual(valueOf(await archive.said(1)), []);
    valueOf(await archive.clear());
    assert.deepEqual(await ask('select lot from auctions'), []);
    for (const table of ['chat', 'guilds', 'guild_members', 'land'])
      await assert.rejects(ask(`select log from ${table}`), new RegExp(table));
    valueOf(await archive.take(batchOf(LINES, 0)));
    valueOf(await archive.erase('economy', [1]));
    assert.deepEqual(await ask('select player, text from chat'), [{ player: 1, text: '' }]);
    await assert.rejects(ask('select log from guilds'), /guilds/);
  });
}

type Open = (t: TestContext, world?: string) => Promise<Archive>;

function testEntering(database: string, bench: () => ArchiveBench, opened: Open): void {
  test(`${database}: lines become rows that a studio can query`, async (t) => {
    await bench().reset();
    const archive = await opened(t);
    assert.equal(valueOf(await archive.take(batchOf(LINES, 0))), true);
    const { ask } = bench();
    assert.deepEqual(await ask('select player, gold from balances order by player'), [
      { player: 0, gold: -1_000 },
      { player: 1, gold: 960 },
      { player: 2, gold: 40 },
    ]);
    assert.deepEqual(await ask('select item, kind, owner from items'), [{ item: 7, kind: 'rope', owner: 2 }]);
    assert.deepEqual(await ask('select cell from land'), []);
    assert.deepEqual(await ask('select player, text from chat'), [
      { player: 1, text: 'a "quote"\uFFFD and \\u0000, \u{1F600}' },
    ]);
    assert.deepEqual(await ask('select kind, id from things'), [{ kind: 'candles', id: '4' }]);
    assert.deepEqual(valueOf(await archive.places()), new Map([['economy', { place: 9, atMs: AT + 2 }]]));
  });

  test(`${database}: an erasure blanks what a player wrote in one log, and no more`, async (t) => {
    await bench().reset();
    const archive = await opened(t);
    const said = (order: number, player: number): AuditLine => {
      return {
        order,
        atMs: AT,
        call: 'chat.say',
        player,
        commandId: '',
        moves: [],
        facts: [{ of: 'chat', key: order, row: { channel: 'world', player, text: `said ${order}` } }],
      };
    };
    for (const log of ['eu', 'asia'])
      valueOf(await archive.take(batchOf([said(1, 1), said(2, 2), said(3_000_001, 1)], 0, log)));
    const second = { number: 2, channel: 'world', text: 'said 2', timeMs: AT };
    assert.deepEqual(
      valueOf(await archive.said(2)),
      ['asia', 'eu'].map((log) => ({ log, ...second })),
    );
    valueOf(await archive.erase('eu', [1, 7]));
    valueOf(await archive.erase('na-east', [1]));
    assert.deepEqual(
      (await bench().ask('select log, number, text from chat order by log, number')).map(
        ({ log, text }) => `${log}: ${text}`,
      ),
      ['asia: said 1', 'asia: said 2', 'asia: said 3000001', 'eu: ', 'eu: said 2', 'eu: '],
    );
  });

  test(`${database}: an erasure blanks the player's texts in the records of staff`, async (t) => {
    await bench().reset();
    const archive = await opened(t);
    const call = (key: number, players: readonly number[]) => ({
      of: 'staff.calls',
      key,
      row: { call: 'names.assign', players: JSON.stringify(players), shownArgs: '{"name":"Ada"}', why: 'Ada asked' },
    });
    const look = (player: number) => ({ of: 'looks.looks', key: player, row: { player, why: 'Ada called' } });
    const facts = [call(1, [1]), call(2, [12]), call(3, [21, 1]), look(1), look(12)];
    valueOf(
      await archive.take(
        batchOf([{ order: 1, atMs: AT, call: '', player: 0, commandId: '', moves: [], facts }], 0, 'auth'),
      ),
    );
    valueOf(await archive.erase('auth', [1, 7]));
    const keys = async (of: string, column: string): Promise<readonly unknown[]> =>
      valueOf(await archive.things(of, column, ['Ada']))
        .map(({ key }) => String(key))
        .toSorted();
    assert.deepEqual(await keys('staff.calls', 'shownArgs'), ['2']);
    assert.deepEqual(await keys('staff.calls', 'why'), ['2', '3']);
    assert.deepEqual(await keys('looks.looks', 'why'), ['12']);
    assert.equal(valueOf(await archive.things('staff.calls', 'call', ['names.assign'])).length, 3);
  });

  test(`${database}: what staff did is found by its command or its player, also after the world has forgotten it`, async (t) => {
    await bench().reset();
    const archive = await opened(t);
    const row = (player: number): AuditLine['facts'] => [
      {
        of: 'staff.calls',
        key: player,
        row: { command: `99.${player}`, shownArgs: JSON.stringify({ player }), why: 'a "ticket"' },
      },
    ];
    const line = { atMs: AT, call: '', player: 0, commandId: '', moves: [] };
    const forgotten = [
      { of: 'staff.calls', key: 1, row: null },
      { of: 'candles', key: 4, row: null },
    ];
    const lines = [
      { ...line, order: 1, facts: row(1) ?? [] },
      { ...line, order: 2, facts: row(12) ?? [] },
      { ...line, order: 3, facts: forgotten },
    ];
    valueOf(await archive.take(batchOf(lines, 0, 'auth')));
    const found = async (column: string, ...texts: string[]): Promise<readonly unknown[]> =>
      valueOf(await archive.things('staff.calls', column, texts)).map(({ key, row: told }) => [key, told?.['why']]);
    assert.deepEqual(await found('command', '99.1', '7.7'), [
      ['1', 'a "ticket"'],
      ['12', 'a "ticket"'],
    ]);
    assert.deepEqual(await found('shownArgs', '"player":12'), [['12', 'a "ticket"']]);
    assert.equal((await found('command', '')).length, 2);
    assert.deepEqual(await found('command'), []);
  });

  test(`${database}: a page of a history reads only the newest rows, and ends no millisecond early`, async (t) => {
    await bench().reset();
    const archive = await opened(t);
    const lines = [1, 2, 3, 3, 4, 5, 6, 7].map((ms, at): AuditLine => {
      const [atMs, key, player] = [AT + ms, at + 1, at < 3 ? 12 : 120];
      const row = {
        atMs,
        by: at === 1 ? 'lena' : 'mara',
        confirmedBy: at === 0 ? 'lena' : '',
        shownArgs: JSON.stringify({ player }),
      };
      const facts = [
        { of: 'staff.calls', key, row },
        { of: 'candles', key, row: { atMs: 'soon', by: 'mara' } },
        { of: PROPS_FACT, key: 7, row: { owner: 1, kind: 'rope', props: `{"wear":${at}}` } },
      ];
      return {
        order: key,
        atMs,
        call: 'a.b',
        player: 0,
        commandId: '',
        moves: [{ from: 0, to: 1, isLocked: false, gold: 1 }],
        facts,
      };
    });
    valueOf(await archive.take(batchOf(lines, 0)));
    for (const subject of [
      { kind: 'player', id: 1 },
      { kind: 'item', id: 7 },
    ] as const) {
      const story = valueOf(await archive.story(subject, { beforeMs: AT + 5, moments: 2 }));
      assert.deepEqual(story.map(({ line }) => line.order).toSorted(), [3, 4, 5]);
    }
    assert.equal(
      valueOf(await archive.story({ kind: 'player', id: 1 }, { beforeMs: Number.MAX_SAFE_INTEGER, moments: 1 })).length,
      1,
    );
    const page = async (limit: object) => {
      const found = await archivedStaff(archive, { kind: 'staff', id: 0 }, [], { lines: 2, ...limit });
      return [found?.calls.map(({ staffCall }) => staffCall), found?.isCut];
    };
    assert.deepEqual(await page({}), [[7, 8], true]);
    assert.deepEqual(await page({ beforeMs: AT + 2 }), [[1], false]);
    assert.deepEqual(await page({ by: 'lena' }), [[1, 2], false]);
    assert.deepEqual(await page({ player: 12 }), [[2, 3], true]);
  });

  test(`${database}: a line is entered once, however often and by however many it is brought`, async (t) => {
    await bench().reset();
    const [archive, other] = [await opened(t), await opened(t)];
    const [first, second, third] = LINES.map((line, place) => batchOf([line], LINES[place - 1]?.order ?? 0));
    assert.ok(first !== undefined && second !== undefined && third !== undefined);
    const both = await Promise.all([archive.take(first), other.take(first)]);
    assert.deepEqual(both.map(valueOf).sort(), [false, true]);
    assert.equal(valueOf(await archive.take(third)), false);
    assert.equal(valueOf(await other.take(second)), true);
    assert.equal(valueOf(await archive.take(second)), false);
    assert.deepEqual(await bench().ask('select gold from balances where player = 2'), [{ gold: 40 }]);
    assert.equal(valueOf(await archive.take(batchOf([...LINES], 0, 'other'))), true);
    assert.equal(valueOf(await archive.places()).size, 2);
  });

  test(`${database}: the story of an item is the one that the books tell`, async (t) => {
    await bench().reset();
    const archive = await opened(t);
    await archive.take(batchOf(LINES, 0));
    const story = valueOf(await archive.story({ kind: 'item', id: 7 }));
    const reported = LINES.slice(0, 2).map(({ facts: _, ...line }) => {
      return { log: 'economy', line: { ...line, moves: line.moves.filter((move) => 'item' in move) } };
    });
    assert.deepEqual(story, reported);
    assert.equal(valueOf(await archive.story({ kind: 'player', id: 2 }))[0]?.line.moves.length, 2);
  });

  test(`${database}: the archive and the books tell one story, whatever a thing went through`, async (t) => {
    await bench().reset();
    const archive = await opened(t);
    const lines = reportedHistory();
    assert.equal(valueOf(await archive.take(batchOf(lines, 0))), true);
    const auditLog = lines.map((line) => ({ group: 'economy', ...line }));
    const subjects = [
      ...[1, 2, 3].map((id) => ({ kind: 'player', id }) as const),
      ...[1, 7, 8].map((id) => ({ kind: 'item', id }) as const),
    ];
    for (const subject of subjects) {
      const reported = valueOf(await archive.story(subject)).map(({ log: group, line }) => ({ group, ...line }));
      assert.deepEqual(storyOf(subject, reported), storyOf(subject, auditLog));
    }
    const [item] = subjects.slice(3);
    assert.equal(item && storyOf(item, auditLog).length, 12);
  });

  test(`${database}: lines are read in their order, from a place at which all balances are known`, async (t) => {
    await bench().reset();
    const archive = await opened(t);
    const gift = (order: number, from: number, to: number, gold: number): AuditLine => {
      return {
        order,
        atMs: AT + order,
        call: 'trade.give',
        player: from,
        commandId: '',
        moves: [
          { from, to, isLocked: false, gold },
          { from: to, to, isLocked: true, gold: 1 },
        ],
      };
    };
    const lines = [LINES[0] ?? assert.fail(), gift(4, 1, 2, 100), gift(6, 2, 3, 30), gift(8, 1, 3, 5)];
    for (const log of ['economy', 'economy-2']) valueOf(await archive.take(batchOf(lines, 0, log)));
    assert.deepEqual(valueOf(await archive.lines('economy', 0)), lines);
    assert.deepEqual(valueOf(await archive.lines('economy', 4)), lines.slice(2));
    assert.deepEqual(
      [valueOf(await archive.lines('economy', 8)), valueOf(await archive.lines('nowhere', 0))],
      [[], []],
    );
    const { place, players } = valueOf(await archive.balancesBefore('economy', { atMs: AT + 8, moves: 2 }));
    assert.equal(place, 4);
    assert.deepEqual(
      players.toSorted((a, b) => a.player - b.player),
      [
        { player: 1, gold: 900 },
        { player: 2, gold: 100 },
        { player: 3, gold: 0 },
      ],
    );
    assert.deepEqual(valueOf(await archive.balancesBefore('economy', { atMs: AT + 8, moves: 99 })), {
      place: 0,
      players: [],
    });
  });

  test(`${database}: a query that somebody typed returns the numbers of its first column, and changes nothing`, async (t) => {
    await bench().reset();
    const archive = await opened(t);
    await archive.take(batchOf(LINES, 0));
    assert.deepEqual(
      valueOf(await archive.numbers('select player, gold from balances where player > 0 order by gold desc;')),
      [1, 2],
    );
    for (const wrong of [
      'delete from balances',
      'select nothing from balances',
      'create table more (x integer)',
      'select 1; delete from balances',
      'select 1) as one; commit; delete from balances; select * from (select 1',
    ]) {
      const answer = await archive.numbers(wrong);
      if (answer.kind === 'done') assert.deepEqual(answer.value, [1], wrong);
    }
    assert.equal(valueOf(await archive.numbers('select player from balances where player > 0')).length, 2);
  });

  test(`${database}: what was cleared is made anew, and what nobody had is marked`, async (t) => {
    await bench().reset();
    const archive = await opened(t);
    await archive.take(batchOf(LINES, 0));
    valueOf(await archive.clear());
    assert.deepEqual([...valueOf(await archive.places())], []);
    assert.equal(valueOf(await archive.take({ ...batchOf([], 0), upTo: 4, atMs: AT, hasGap: true })), true);
    assert.equal(valueOf(await archive.take(batchOf(LINES.slice(1), 4))), true);
    assert.deepEqual(await bench().ask('select after_place, place from gaps'), [{ after_place: 0, place: 4 }]);
    assert.deepEqual(valueOf(await archive.gaps()), [{ log: 'economy', after: 0, upTo: 4 }]);
    assert.deepEqual(await bench().ask('select gold from balances where player = 1'), [{ gold: -40 }]);
  });
}

function testFaults(database: string, bench: () => ArchiveBench, opened: Open): void {
  test(`${database}: another world's archive, and a newer version's, are left alone`, async (t) => {
    await bench().reset();
    const archive = await opened(t);
    await archive.take(batchOf(LINES, 0));
    const strange = await (await opened(t, 'another-world')).take(batchOf(LINES, 0, 'strange'));
    assert.ok(strange.kind === 'unavailable' && strange.why.includes('it holds a-world, not another-world'));
    await bench().ask('update archive set version = 1000');
    const older = await (await opened(t)).places();
    assert.ok(older.kind === 'unavailable' && older.why.includes('use a newer one'));
    assert.deepEqual(await bench().ask('select log from places'), [{ log: 'economy' }]);
  });
}
