// What `$zones` does in the cases that seeds don't reach: refusals, publishes, conflicts, queries and erasures.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table } from '../../../src/authoring/index.ts';
import { takes } from '../../../src/authoring/builder/takes.ts';
import { world } from '../../../src/authoring/world.ts';
import { type AskLog, eraseInLog } from '../../../src/services/erasures/erase-in-log.ts';
import { placeIn, QUARTERS, zoneGame } from '../../sim/steps/zones/zone-game.ts';
import { EAST, REGION, type Said, START_MS, type TailedLog, ZonedRegion } from '../../sim/steps/zones/zoned-region.ts';
import { SERVICE_SESSIONS } from '../../../src/wire/calls/command.ts';
import { EDIT_ROWS, ERASED, FIND_PERSONAL, findPersonal } from '../../../src/wire/personal.ts';
import { FIND_PLAYED, findPlayed } from '../../../src/wire/accounts/played.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { PREVIOUS_REVISION } from '../../../src/world/core/revision.ts';
import { haveSameMoves, letterCountsIn } from '../../../src/world/zones/lost-moves.ts';
import { SENT_ROWS_PER_ENTRY_MAX } from '../../../src/world/zones/moving-rows.ts';
import { IDLE_MS } from '../../../src/world/zones/player-moves.ts';
import { POINTER_CHECK_MS } from '../../../src/world/zones/pointers.ts';
import { TILE_ROWS_MAX } from '../../../src/world/zones/tile-moves.ts';
import { WAITING_MAX } from '../../../src/world/zones/waiting-events.ts';
import { untilNight } from '../../support/nightly.ts';
import { by, SEAL, text, zoned } from '../../support/zoned-logs.ts';

const columns = { id: t.int.key, place: t.place.seen, author: t.player, words: t.text(0, 4_000).personal };

function signs(more: object = {}): readonly Feature[] {
  const board = feature('regional', {
    signs: table({ ...columns, ...more } as typeof columns).zonedBy('place'),
  })
    .commandsBy('operator', {
      fill: takes({ from: t.int, count: t.int, words: t.int }, (rule, { from, count, words }) => {
        for (let id = from; id < from + count; id++)
          rule.signs.insert({ id, place: placeIn(0), author: 1, words: 'w'.repeat(words) });
      }),
      weigh: takes(
        { one: t.int, other: t.int },
        (rule, { one, other }) => rule.signs.get(one) === rule.signs.get(other),
      ),
    })
    .commands({
      write: takes(
        { id: t.int, quarter: t.int },
        (rule, { id, quarter }) => {
          rule.signs.insert({ id, place: placeIn(quarter), author: rule.player, words: 'hello' });
        },
        { perZone: true },
      ),
      remove: takes({ id: t.int }, (rule, { id }) => void rule.signs.delete(id), { perZone: true }),
      compare: takes(
        { one: t.int, other: t.int },
        (rule, { one, other }) => rule.signs.get(one) === rule.signs.get(other),
      ),
    });
  return world({ board });
}

test("a region with a table that can't be zoned refuses `$zones`, and names the table", () => {
  const market = feature('regional', {
    stalls: table({ id: t.id, place: t.place.seen }),
    prices: table({ name: t.int.key }),
  });
  assert.match(text(new ZonedRegion(world({ market })).join()), /^rules-refused market\.prices names no partition/);
  // Nodes of the previous release must give the same reply.
  assert.match(text(new ZonedRegion(world({ market }), PREVIOUS_REVISION).join()), /prices names no slot for its rows/);
});

test('a command waits while its thing is under way, is sent after it, and viewers hear that the thing has moved', () => {
  const { region, settle } = zoned(signs());
  region.append('board.write', { id: 1, quarter: 0 }, by(1, 1));
  assert.deepEqual(region.append('$zones.seal', SEAL), { kind: 'done', order: 3, value: { generation: 1 } });
  assert.match(JSON.stringify(region.notices), new RegExp(`"\\$owners".*"movedTo":${EAST}`));
  assert.equal(text(region.append('board.remove', { id: 1 }, by(1, 2))), 'rows-under-way');
  settle();
  assert.equal(text(region.append('board.remove', { id: 1 }, by(1, 2))), `in-another-zone ${EAST}`);
});

test("a command is sent after its thing however often it comes back, as it does while that thing's zone is down", () => {
  const { region, settle } = zoned(signs());
  region.append('board.write', { id: 1, quarter: 0 }, by(1, 1));
  region.append('$zones.seal', SEAL);
  settle();
  const answers = Array.from({ length: 40 }, () => text(region.append('board.remove', { id: 1 }, by(1, 2))));
  assert.deepEqual([...new Set(answers)], [`in-another-zone ${EAST}`]);
});

test('a command that needs things of two zones is refused in the end', () => {
  const { region, settle } = zoned(signs());
  for (const id of [0, 1]) region.append('board.write', { id, quarter: id }, by(1, id + 1));
  region.append('$zones.seal', SEAL);
  settle();
  const answers = Array.from({ length: 20 }, () =>
    text(region.append('board.compare', { one: 0, other: 1 }, by(1, 3))),
  );
  assert.match(answers.at(-1) ?? '', /^across-zones/);
});

test('a row of newer code is kept and reported until its log has that code, and a zoned feature stays', () => {
  const { all, region, east, settle, standing } = zoned(signs());
  const newer = signs({ likes: t.int.default(7) });
  all.publish(region, newer);
  region.append('board.write', { id: 1, quarter: 0 }, by(1, 1));
  region.append('$zones.seal', SEAL);
  settle();
  assert.match(standing(EAST).kept.join(), /comes from code that this log doesn't have yet/);
  assert.match(text(all.publish(region, [])), /"board" can't be removed/);
  all.publish(east, newer);
  settle(1_000);
  assert.deepEqual([east.rows('board.signs').map((row) => row['likes']), standing(EAST).kept], [[7], []]);
});

test('a row keeps its new column if code is published, taken back, and published again', () => {
  const older = signs();
  const { all, region, east, settle, standing } = zoned(older);
  const newer = signs({ likes: t.int.default(7) });
  for (const code of [newer, older]) {
    for (const log of [region, east]) all.publish(log, code);
    settle(1_000);
  }
  all.publish(region, newer);
  region.append('board.write', { id: 1, quarter: 0 }, by(1, 1));
  region.append('$zones.seal', SEAL);
  settle();
  assert.match(standing(EAST).kept.join(), /comes from code that this log doesn't have yet/);
});

test('an erasure blanks a row that arrives later, and an edit of a row that has left is sent after it', () => {
  const { region, east, settle } = zoned(signs());
  region.append('board.write', { id: 1, quarter: 0 }, by(1, 1));
  region.append('$zones.seal', SEAL);
  east.append(EDIT_ROWS, [{ of: ERASED, key: 1, was: {}, set: {} }]);
  settle();
  assert.deepEqual(
    east.rows('board.signs').map((row) => row['words']),
    [''],
  );
  assert.equal(
    text(region.append(EDIT_ROWS, [{ of: 'board.signs', key: 1, was: {}, set: null }])),
    `in-another-zone ${EAST}`,
  );
});

test("a service's session doesn't keep that its row is under way, and its command of two zones is refused in the end", () => {
  const { region, settle } = zoned(signs());
  const ofStaff = (number: number) => ({ ...by(SERVICE_SESSIONS, number), player: 0 });
  for (const id of [0, 1]) region.append('board.write', { id, quarter: id }, by(1, id + 1));
  region.append('$zones.seal', SEAL);
  const edit = (): string =>
    text(region.append(EDIT_ROWS, [{ of: 'board.signs', key: 0, was: {}, set: null }], ofStaff(1)));
  assert.equal(edit(), 'rows-under-way');
  settle();
  assert.equal(edit(), `in-another-zone ${EAST}`);
  const answers = Array.from({ length: 20 }, () =>
    text(region.append('board.weigh', { one: 1, other: 0 }, ofStaff(2))),
  );
  assert.match(`${answers[0]}, ${answers.at(-1)}`, /^rows-under-way, across-zones/);
});

test('an erasure blanks a text that arrives later in a row without a player', () => {
  const pets = table({ id: t.int.key, place: t.place, name: t.visibleText(20) }).zonedBy('place');
  const farm = feature('regional', { pets }).commands({
    adopt: takes({}, ({ pets, player: id }) => void pets.insert({ id, place: placeIn(0), name: 'Rex' }), {
      perZone: true,
    }),
  });
  const { region, east, settle } = zoned(world({ farm }));
  for (const player of [1, 2]) region.append('farm.adopt', {}, by(player, 1));
  region.append('$zones.seal', SEAL);
  east.append(EDIT_ROWS, [{ of: ERASED, key: 1, was: {}, set: {} }]);
  settle();
  assert.deepEqual(
    east.rows('farm.pets').map((row) => row['name']),
    ['-', 'Rex'],
  );
});

test('an erasure keeps the other rows of an edit that a moving row has stopped', async () => {
  const { region, settle } = zoned(signs());
  for (const id of [0, 1]) region.append('board.write', { id, quarter: id }, by(1, id + 1));
  const ask: AskLog = async (mode, body) => {
    const { machine } = region.primary;
    if (mode === 'query') return machine.query(body, region.index, region.nowMs);
    region.append('$zones.seal', SEAL);
    return machine.apply({ index: ++region.index, timeMs: region.nowMs, command: body }).reply;
  };
  while (!(await eraseInLog(1, ask, []))) settle();
  assert.deepEqual(
    region.rows('board.signs').map(({ id, words }) => [id, words]),
    [[1, '']],
  );
});

test("a search for a player's rows waits for their partition, and a player in a zone has played", () => {
  const { all, region, east, settle } = zoned(zoneGame);
  all.shapes.set(FIND_PERSONAL, findPersonal).set(FIND_PLAYED, findPlayed);
  region.append('field.open', { player: 1 });
  east.append('$zones.claim', [1]);
  settle();
  assert.equal(text(region.query(FIND_PERSONAL, { player: 1, from: null })), 'rows-under-way 1');
  assert.partialDeepStrictEqual(region.query(FIND_PLAYED, { guests: [1], from: null }), { value: { played: [1] } });
  region.append('$zones.gather', [1]);
  settle();
  settle(1_000);
  assert.match(JSON.stringify(region.query(FIND_PERSONAL, { player: 1, from: null })), /field\.purses/);
});

test("staff's query follows a player, their own fetches them, and an idle player leaves the zone empty", () => {
  const field = feature('regional', {
    wells: table({ id: t.id, place: t.place }),
    purses: table({ player: t.player.key, gold: t.counter }),
  })
    .commands({ earn: ({ purses, player }) => void purses.add(player, { gold: 1 }) })
    .queries({ mine: ({ purses, player }) => purses.get(player) })
    .queriesBy('operator', { purse: takes({ of: t.player }, ({ purses }, { of }) => purses.get(of)) });
  const { region, east, settle, standing } = zoned(world({ field }));
  region.append('field.earn', null, by(1, 1));
  east.append('$zones.claim', [1]);
  settle();
  const answers = (): readonly string[] => [region, east].map((log) => text(log.query('field.purse', { of: 1 })));
  assert.deepEqual([...answers(), standing(EAST).isEmpty], [`in-another-zone ${EAST}`, 'done', false]);
  assert.deepEqual(
    [region, east].map((log) => text(log.query('field.mine', null, 1))),
    ['rows-under-way 1', 'done'],
  );
  settle(IDLE_MS);
  assert.deepEqual([...answers(), standing(EAST).isEmpty], ['done', `in-another-zone ${REGION}`, true]);
});

test('two logs fit together while letters are under way, and no longer once one has lost a letter that counts', () => {
  const { all, region, east, settle } = zoned(signs());
  const counted = ({ number, primary }: TailedLog) => ({ log: number, letters: letterCountsIn(primary.parts()) ?? [] });
  settle();
  const [unsealed, unopened] = [counted(region), counted(east)];
  region.append('$zones.seal', SEAL);
  region.commit();
  assert.ok(haveSameMoves(unsealed, counted(east)), 'the zone has not heard of the seal');
  for (const batch of region.pending) all.deliver(batch);
  assert.ok(haveSameMoves(unopened, counted(region)), 'the region would send the tile again');
  assert.ok(!haveSameMoves(unsealed, counted(east)), 'both would have the tile');
  east.commit();
  assert.ok(!haveSameMoves(unopened, counted(region)), 'neither would have the tile');
  assert.ok(haveSameMoves(counted(region), counted(east)));
});

test('a new zone runs no rule until its region knows it, so an event finds the first thing that it makes', () => {
  const { all, east, settle } = zoned(zoneGame);
  const spawn = (): Said => east.append('field.spawn', { quarter: 0, roams: 0 });
  assert.equal(text(spawn()), 'rows-under-way');
  all.region.append('$zones.seal', SEAL);
  settle();
  const { value: beast } = spawn() as { value: number };
  all.group.append('bank.bless', { id: 1, beast, player: 1 });
  settle();
  assert.deepEqual([east.rows('field.beasts').map((row) => row['gifts']), all.faults], [[1], []]);
});

test('a pointer goes once its row is deleted, and the key is free again', () => {
  const { region, east, settle } = zoned(signs());
  region.append('board.write', { id: 1, quarter: 0 }, by(1, 1));
  region.append('$zones.seal', SEAL);
  east.append('$zones.claim', [2]);
  settle();
  const write = (): string => text(region.append('board.write', { id: 1, quarter: 1 }, by(1, 2)));
  settle(POINTER_CHECK_MS);
  assert.equal(write(), `in-another-zone ${EAST}`);
  east.append('$zones.claim', [2]);
  settle();
  assert.equal(text(east.append('board.remove', { id: 1 }, by(2, 1))), 'done');
  settle(POINTER_CHECK_MS);
  assert.equal(write(), 'done');
});

test('a row whose key is taken is kept and reported, until a rule deletes the other row', () => {
  const { region, east, settle, standing } = zoned(signs());
  region.append('$zones.seal', SEAL);
  east.append('$zones.claim', [2]);
  settle();
  east.append('board.write', { id: 1, quarter: 0 }, by(2, 1));
  region.append('board.write', { id: 1, quarter: 0 }, by(1, 1));
  settle();
  assert.match(standing(EAST).kept.join(), /the row 1 of board.signs doesn't fit/);
  assert.equal(text(east.append('board.remove', { id: 1 }, by(2, 2))), 'done');
  settle(1_000);
  assert.deepEqual([east.rows('board.signs').map((row) => row['author']), standing(EAST).kept], [[1], []]);
});

test('a query of two players names them, and is answered once they are gathered', () => {
  const duel = feature('regional', {
    rings: table({ id: t.id, place: t.place }),
    scores: table({ player: t.player.key, points: t.int }),
  }).queries({ both: ({ scores }) => [1, 2].filter((player) => scores.get(player as never)).length });
  const { east, settle } = zoned(world({ duel }));
  settle();
  assert.equal(text(east.query('duel.both', null, 1)), 'rows-under-way 1,2');
  east.append('$zones.gather', [1, 2]);
  settle();
  assert.equal(text(east.query('duel.both', null, 1)), 'done');
});

test('a session that has ended in one log runs nothing again in a log whose clock is behind', () => {
  const { region, east, settle } = zoned(signs());
  const caller = { ...by(1, 1), sessionExpiresAtMs: START_MS + 10_000 };
  assert.equal(text(region.append('board.remove', { id: 1 }, caller)), 'done');
  region.skewMs = 20_000;
  east.append('$zones.claim', [1]);
  settle();
  assert.equal(text(east.append('board.remove', { id: 1 }, caller)), 'session-expired');
});

for (const [what, count, words] of [
  ['rows', TILE_ROWS_MAX + 1_000, 0],
  ['bytes', 3_000, 3_000],
] as const) {
  test(
    `a tile with too many ${what} stays whole, with a refusal that makes its mover divide it`,
    { skip: untilNight },
    () => {
      const { region } = zoned(signs());
      for (let from = 0; from < count; from += 1_000) region.append('board.fill', { from, count: 1_000, words });
      assert.equal(text(region.append('$zones.seal', SEAL)), 'too-many-rows');
      assert.equal(region.rows('board.signs').length, count);
      region.commit();
      assert.deepEqual([region.pending, region.agrees], [[], true]);
    },
  );
}

test('a tile waits while the outbox is full, and rows in the backlog all arrive', { skip: untilNight }, () => {
  const { all, region, east, settle } = zoned(signs());
  region.append('$zones.seal', SEAL);
  for (let from = 0; from < 3_000; from += 500) region.append('board.fill', { from, count: 500, words: 3_000 });
  const next = { ...SEAL, ...QUARTERS[1] };
  assert.equal(text(region.append('$zones.seal', next)), 'outbox-full');
  for (let rounds = 0; rounds < 200 && east.rows('board.signs').length < 3_000; rounds++) settle(250);
  assert.deepEqual([east.rows('board.signs').length, all.faults], [3_000, []]);
  assert.equal(text(region.append('$zones.seal', next)), 'done');
});

test('more events than may wait for a player stay with their sender, and each runs once', { skip: untilNight }, () => {
  const { all, region, east, settle, standing } = zoned(zoneGame);
  const { value: beast } = region.append('field.spawn', { quarter: 1, roams: 0 }) as { value: number };
  east.append('$zones.claim', [1]);
  settle();
  const count = WAITING_MAX + 500;
  for (let id = 1; id <= count; id++) {
    all.group.append('bank.bless', { id, beast, player: 1 });
    if (id % 50 > 0) continue;
    all.group.commit();
    for (const batch of all.group.pending) all.deliver(batch);
    region.commit();
  }
  assert.equal(standing(REGION).waiting, WAITING_MAX);
  const gifts = (): unknown => region.rows('field.beasts')[0]?.['gifts'];
  for (let rounds = 0; rounds < 50 && gifts() !== count; rounds++) settle(250);
  assert.deepEqual([gifts(), all.faults], [count, []]);
});

test(
  'players with many rows change logs in several entries, so that none changes too many',
  { skip: untilNight },
  () => {
    const [players, rows] = [Array.from({ length: 12 }, (_, at) => at + 1), 1_000];
    const diary = feature('regional', {
      desks: table({ id: t.id, place: t.place }),
      pages: table({ player: t.player.key, page: t.int.key }),
    }).commands({
      fill: ({ pages, player }) => {
        for (let page = 0; page < rows; page++) pages.insert({ player, page });
      },
    });
    const { all, region, east, settle } = zoned(world({ diary }));
    settle();
    for (const player of players) region.append('diary.fill', null, by(player, 1));
    for (const [from, to] of [
      [region, east],
      [east, region],
    ] as const) {
      const countIn = (log: typeof from): number => log.rows('diary.pages').length;
      const counts = new Set<number>();
      to.append('$zones.claim', players);
      for (let rounds = 0; rounds < 200 && countIn(to) < players.length * rows; rounds++) {
        all.nowMs += 250;
        for (const log of [to, from]) {
          log.commit();
          for (const batch of log.pending) all.deliver(batch);
          counts.add(countIn(from));
        }
        all.round();
      }
      assert.ok(counts.has(players.length * rows - SENT_ROWS_PER_ENTRY_MAX));
      assert.deepEqual([all.faults, countIn(to)], [[], players.length * rows]);
    }
  },
);
