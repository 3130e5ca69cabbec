// A limit that drops or cuts something says so: to a studio's test, and to an operator.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, flat, reject, t, table, tilemaps, world } from 'bluemarble';
import { chat } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';
import { firstWithin, lastWithin, noteLimit, takeReachedLimits, textWithin } from '../../../src/base/reached-limits.ts';
import { shortened } from '../../../src/base/shortened.ts';
import { Troubles } from '../../../src/runtime/troubles.ts';
import { LimitReports } from '../../../src/services/monitoring/limit-reports.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const field = feature('regional', { wolves: table({ id: t.id, place: t.place.seen, turnsAt: t.time.optional }) })
  .commands({
    wake: ({ wolves, now }) => void wolves.insert({ place: flat(0, 0), turnsAt: now }),
    stroll: ({ wolves, walk }) => void wolves.insert({ place: walk(flat(0, 0), flat(50, 0), 1), turnsAt: null }),
    roam: ({ wolves, walk }) => void wolves.insert({ place: walk(flat(0, 0), flat(70, 0), 1), turnsAt: null }),
    lecture: () => reject('no', 'x'.repeat(513)),
  })
  .at('wolves.turnsAt', ({ wolves }, { id }) => void wolves.update(id, { turnsAt: null }), { sees: 5 });

test('a simulated game warns once of each limit that cuts something, and of no other', (context) =>
  simulate(world({ field }, { stock: [] }), {}, async (game) => {
    const warned = context.mock.method(process, 'emitWarning', () => {});
    const warnings = () => warned.mock.calls.map((call) => String(call.arguments[0]).split('. ')[0]);
    for (let count = 0; count < 32; count++) (await game.player(`player${count}`)).position.enter(flat(1, 0));
    const ann = await game.player('ann');
    noteLimit('cases', 'another world');
    await ann.field.wake();
    await ann.field.stroll();
    await game.pass('1 s');
    assert.deepEqual(warnings(), []);
    ann.position.enter(flat(2, 0));
    for (const call of ['wake', 'roam', 'roam', 'lecture'] as const) {
      await ann.field[call]();
      await game.pass('1 s');
    }
    assert.deepEqual(warnings(), [
      'field.wolves.turnsAt reached the limit near-players',
      'field.roam reached the limit walk-length',
      'the world reached the limit refusal-detail',
    ]);
    assert.match(game.timeline, /reached the limit near-players/);
  }));

test('a node logs each reached limit, and shows deleted records as a trouble for ten minutes', () => {
  takeReachedLimits();
  const clock = new VirtualClock();
  const troubles = new Troubles(clock);
  const logged: unknown[] = [];
  const reports = new LimitReports({
    clock,
    troubles,
    take: takeReachedLimits,
    logger: { log: (_level, event, facts) => void logged.push([event, facts?.['limit'], facts?.['times']]) },
  });
  for (const max of [1, 2, 3]) assert.equal(firstWithin([1, 2, 3], max, 'listed-rows').length, max);
  noteLimit('cases');
  clock.advance(30_000);
  assert.deepEqual(logged, [
    ['limit-reached', 'listed-rows', 2],
    ['limit-reached', 'cases', 1],
  ]);
  assert.deepEqual(
    troubles.list().map(({ about }) => about),
    ['limit cases'],
  );
  clock.advance(600_000);
  assert.deepEqual(troubles.list(), []);
  reports.stop();
});

test('a node with too many troubles says that it has more', () => {
  const troubles = new Troubles(new VirtualClock());
  for (let number = 1; number <= 300; number++) troubles.report(`log ${number}`, `trouble ${number}`);
  assert.equal(troubles.list().length, 257);
  assert.match(troubles.list().at(-1)?.text ?? '', /more than 256 troubles.*trouble 300/);
  troubles.endAll((about) => about.startsWith('log'));
  assert.deepEqual(troubles.list(), []);
});

test('a text that was cut shows it', () => {
  assert.deepEqual([shortened('ticket', 6), shortened('tickets', 6)], ['ticket', 'tic...']);
});

test('a path search that gives up warns, and one that proves that there is no path does not', async (context) => {
  context.mock.method(process, 'emitWarning', () => {});
  for (const [side, isWarned] of [
    [10, false],
    [60, true],
  ] as const) {
    const ground = '.'.repeat(side);
    const rows = [ground, '#'.repeat(side), ...Array.from({ length: side }, () => ground)];
    const objects = [
      { type: 'spawn', x: 0.5, y: 2.5 },
      { type: 'prey', x: 0.5, y: 0.5 },
    ];
    const hunt = feature('regional', { maps: tilemaps({ moor: { rows, objects } }, { start: 'moor' }) }).commands({
      chase({ maps, player }) {
        const map = maps.of(player);
        return maps.walk(map.spawn, map.objects('prey')[0]?.place, 4) !== undefined;
      },
    });
    await simulate(world({ hunt }, { stock: [] }), {}, async (game) => {
      const ann = await game.player('ann');
      assert.equal(await ann.hunt.chase().orThrow(), false);
      assert.equal(game.timeline.includes('hunt.chase reached the limit path-search'), isWarned);
    });
  }
});

test('a node logs a full history once, and a cut text each time', () => {
  takeReachedLimits();
  const clock = new VirtualClock();
  const logged: string[] = [];
  const reports = new LimitReports({
    clock,
    troubles: new Troubles(clock),
    take: takeReachedLimits,
    logger: { log: (level, _event, facts) => void logged.push(`${level} ${String(facts?.['limit'])}`) },
  });
  for (const max of [3, 2, 1]) {
    assert.deepEqual(lastWithin([1, 2, 3], max, 'ended-sagas'), [1, 2, 3].slice(-max));
    assert.equal(textWithin('abc', max, 'stored-reason').length, max);
    clock.advance(30_000);
  }
  reports.stop();
  assert.deepEqual(logged, ['info ended-sagas', 'warn stored-reason', 'warn stored-reason']);
});

test('a simulated game warns when a chat channel forgets its first message', (context) =>
  simulate(world({}, { stock: [chat] }), {}, async (game) => {
    context.mock.method(process, 'emitWarning', () => {});
    const ann = await game.player('ann');
    for (let count = 0; count <= 100; count++) {
      assert.doesNotMatch(game.timeline, /chat-history/);
      await ann.chat.say({ channel: 'region', text: `message ${count}` }).orThrow();
      await game.pass('3 s');
    }
    assert.match(game.timeline, /chat reached the limit chat-history/);
  }));
