// Compound indexes as a studio meets them: in its world file, in a publish, in a watched query, and used wrongly.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { type ContextOf, feature, type Reading, reject, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import ladderWorld from '../../../examples/ladder.ts';
import { nodeId } from '../../../src/base/id.ts';
import type { ConvergentFeature } from '../../../src/world/convergent/feature.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { AuthoredGroup } from '../../support/authored-group.ts';
import { ChangingLog } from '../../support/changing-log.ts';
import { Stores } from '../../support/stores.ts';
import { sanctions } from '../../../src/system/sanctions.ts';

const WEEK_MS = 604_800_000;
const plain = table({
  player: t.player.key,
  season: t.int,
  points: t.int.index,
  guild: t.text(9).optional,
  seen: t.list(t.int, 3).optional,
});
const scores = plain.index({ board: ['season', 'points'], guilds: ['guild', 'points'] });
const parts = feature('linearizable', { scores });
type Scores = ContextOf<typeof parts>['scores'];

const arena = parts
  .commands({
    score: takes({ points: t.int }, ({ scores, player }, { points }) => {
      const row = scores.put({ player, season: 1, points });
      return points > 100 ? reject('too-many') : scores.rank('board', row, { descending: true });
    }),
  })
  .queries({
    rank: ({ scores, player }) => {
      const mine = scores.get(player);
      return mine ? [scores.rank('board', mine, { descending: true }), scores.countBy('board', { season: 1 })] : [];
    },
  });

/** Runs a command, and returns its value or what it threw. */
function tried(rule: (rows: Scores) => unknown, of: object = scores): unknown {
  const tries = feature('linearizable', { scores: of as typeof scores }).commands({
    run: ({ scores }) => {
      for (const player of [1, 2, 3]) scores.put({ player, season: 1, points: player });
      return JSON.stringify(rule(scores));
    },
  });
  const group = new AuthoredGroup(world({ tries }) as readonly Feature[]);
  const answer = group.player(1)('tries.run');
  return group.faults[0] ?? JSON.parse(String(answer));
}

test('a published index ranks the rows that were there, and a rejected call or a restart changes no rank', () => {
  const first = feature('linearizable', { scores: plain }).commands({
    score: takes({ points: t.int }, (call, { points }) => call.scores.put({ player: call.player, season: 1, points })),
  });
  const log = new ChangingLog(world({ arena: first }));
  for (const [place, points] of [5, 9, 5].entries()) log.ask(place + 1, 'arena.score', { points });
  assert.equal(log.publish(world({ arena })), undefined);
  assert.equal(log.ask(4, 'arena.score', { points: 1 }), 4);
  assert.equal(log.ask(4, 'arena.score', { points: 101 }), 'too-many');
  const ranks = (): string => [1, 2, 3, 4].map((player) => log.ask(player, 'arena.rank')).join(' ');
  assert.equal(ranks(), '2,4 1,4 2,4 4,4');
  log.restart();
  assert.equal(ranks(), '2,4 1,4 2,4 4,4');
});

test('a watched rank follows the scores of other players, also after the leader dies', async () => {
  const game = await simulate(world({ arena }, { stock: [] }), { seed: 3 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  await ann.arena.score({ points: 5 }).orThrow();
  let shown: unknown;
  const stop = ann.arena.rank.watch((rank) => void (shown = rank));
  await bob.arena.score({ points: 9 }).orThrow();
  await game.pass('2 s');
  assert.deepEqual(shown, [2, 2]);
  game.kill('leader of economy');
  await bob.arena.score({ points: 1 }).orThrow();
  await game.pass('5 s');
  assert.deepEqual(shown, [1, 2]);
  stop();
  game.check();
});

test('the ladder of the manual pays a season over several entries, and each winner once', () => {
  const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
  assert.ok(read('../../../docs/reference/hooks.md').includes(read('../../../examples/ladder.ts').replace(/^.*/, '')));
  const log = new ChangingLog([sanctions, ...ladderWorld.filter(({ name }) => name === 'ladder')]);
  const players = Array.from({ length: 600 }, (_, place) => place + 1);
  const points = players.map((player) => {
    log.ask(player, 'holdings.open');
    return (log.ask(player, 'ladder.hunt') as { readonly points: number }).points;
  });
  const golds = (): number[] => players.map((player) => (log.ask(player, 'holdings.mine') as { gold: number }).gold);
  const [before = 0] = golds();
  // So many players tie for the first rank that nobody is second or third.
  const expected = points.map((own) => before + (own === 6 ? 500 : 0));
  log.pass(WEEK_MS);
  assert.deepEqual(golds(), [...expected.slice(0, 256), ...players.slice(256).map(() => before)]);
  log.restart();
  for (let entries = 0; entries < 5; entries++) log.pass(WEEK_MS);
  assert.deepEqual(golds(), expected);
});

test('a wrong index gets a sentence when the world loads', () => {
  const cases: readonly (readonly [unknown, RegExp])[] = [
    [['season'], /give each index a name and its columns/],
    [{ points: ['season'] }, /"points" has the name of a column/],
    [{ board: 'season' }, /needs a list of 1 to 4 columns/],
    [{ board: ['player', 'season', 'points', 'guild', 'seen'] }, /needs a list of 1 to 4 columns/],
    [{ board: ['season', 'xp'] }, /names "xp", but the table only has player, season/],
    [{ board: ['season', 'season'] }, /names "season" twice/],
    [{ board: ['seen'] }, /can't sort by "seen"/],
  ];
  for (const [indexes, says] of cases) assert.throws(() => plain.index(indexes as never), says);
  const twice = feature('linearizable', { scores: scores.foundBy({ board: () => [] }) });
  assert.throws(() => world({ twice }), /twice\.scores has the index "board", and \.foundBy uses that name too/);
  const apart = feature('convergent', { scores });
  assert.throws(() => world({ apart }), /convergent feature keeps no rows in order: make the feature linearizable/);
});

test('a wrong use of an index gets a sentence, and the compiler catches most', () => {
  const row = { player: 1, season: 1, points: 1, guild: null, seen: null };
  const cases: readonly (readonly [(rows: Scores) => unknown, RegExp])[] = [
    // @ts-expect-error -- no such index
    [(rows) => rows.rank('bord', row), /has no index "bord"/],
    // @ts-expect-error -- `where` skips the first column
    [(rows) => rows.range('board', { where: { points: 1 } }), /sorts by season, points: give where the first/],
    // @ts-expect-error -- a text for a number
    [(rows) => rows.range('board', { where: { season: '1' } }), /needs a whole number for season, and got "1"/],
    // @ts-expect-error -- a single column has no leading columns
    [(rows) => rows.range('points', { where: { points: 1 } }), /is a single column/],
    // @ts-expect-error -- the row may be missing
    [(rows) => rows.rank('board', rows.get(9)), /needs a row for rank, and got undefined/],
    // @ts-expect-error -- the key is missing
    [(rows) => rows.range('board', { around: { season: 1, points: 1 } }), /whole row for around, and player is/],
    // @ts-expect-error -- `by` takes no compound index
    [(rows) => rows.by('board', 1), /is a compound index: use range/],
    [(rows) => rows.range('board', { from: 1.5 }), /needs a whole number for season/],
    [(rows) => rows.range('board', { where: { season: 1, points: 1 }, from: 1 }), /from and below have none left/],
    [(rows) => rows.range('board', { offset: -1 }), /whole number from 0 as offset/],
    [(rows) => rows.range('board', { offset: 1, around: row }), /both around and offset/],
    [(rows) => rows.rank('guilds', row), /has no rows whose guild is null/],
  ];
  for (const [rule, says] of cases) assert.match(String(tried(rule)), says);
  assert.deepEqual(
    tried((rows) => [rows.range('guilds'), rows.range('guilds', { where: { guild: null } })]),
    [[], []],
  );
});

test('top gives the best rows or the neighbours of a key, with the ranks among the rows that compete', () => {
  const cases: readonly (readonly [object, string])[] = [
    [{ where: { season: 1 } }, '4:1 3:1 2:3 1:4'],
    [{ where: { season: 1 }, offset: 1, max: 2 }, '3:1 2:3'],
    [{ where: { season: 1 }, descending: false }, '1:1 2:2 3:3 4:3'],
    [{ max: 3 }, '5:1 4:2 3:2'],
    [{ around: 2, max: 3 }, '3:1 2:3 1:4'],
    [{ around: 9 }, ''],
    [{ around: 5, where: { season: 1 } }, ''],
  ];
  for (const [options, expected] of cases) {
    const shown = tried((rows) => {
      rows.put({ player: 4, season: 1, points: 3 });
      rows.put({ player: 5, season: 2, points: 0 });
      return rows.top('board', options as never).map(({ player, rank }) => `${player}:${rank}`);
    });
    assert.equal((shown as readonly string[]).join(' '), expected, JSON.stringify(options));
  }
  assert.deepEqual(
    tried((rows) => [rows.top('guilds', { around: 1 }), rows.top('points')[0]?.player]),
    [[], 3],
  );
  const ranked = table({ player: t.player.key, season: t.int, points: t.int.index, rank: t.int.default(0) });
  assert.match(String(tried((rows) => rows.top('points'), ranked)), /top would hide the column .*rank/);
});

test('a helper that names only an indexed column takes a table with compound indexes', () => {
  const lowest = <Row extends { points: number }>(rows: Reading<Row, 'player', 'points'>): unknown =>
    rows.range('points', { from: 1, max: 1 })[0]?.points;
  assert.equal(
    tried((rows) => lowest(rows)),
    1,
  );
});

test('a convergent table refuses ranks and offsets with a sentence', () => {
  const apart = feature('convergent', { scores: plain }).commands({
    // @ts-expect-error -- the compiler refuses it too
    rank: ({ scores }) => scores.rank('points', { points: 1 }),
    // @ts-expect-error -- the compiler refuses it too
    top: ({ scores }) => scores.top('points'),
    page: ({ scores }) => scores.range('points', { offset: 1 }),
  });
  const stores = new Stores({
    features: world({ apart }) as readonly unknown[] as readonly ConvergentFeature[],
  });
  for (const call of ['apart.rank', 'apart.top', 'apart.page']) {
    stores.now([nodeId(8), 1], call, null);
    assert.match(String(stores.faults.pop()?.cause), /copies of scores keep no rows in order/);
  }
});
