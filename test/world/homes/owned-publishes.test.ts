import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, mirror, removed, t, table, takes, world } from '../../../src/index.ts';
import { JOINED } from '../../../src/wire/accounts/visit-calls.ts';
import { LinkedHomes, type Loose } from '../../support/linked-homes.ts';

const OPTIONS = { stock: [] };
const columns = { player: t.player.key, id: t.id, readAt: t.time, reads: t.counter };
const shared = table({ ...columns, player: t.player.key.index });
const owned = table(columns).ownedBy('player');

function diaryWith(notes: Loose, name = 'notes'): Loose {
  return (feature('linearizable', { [name]: notes }) as Loose)
    .commands({
      write: takes({ count: t.int }, ({ [name]: rows, player, now }: Loose, { count }) => {
        for (let at = 0; at < count; at++) rows.insert({ player, readAt: now + 1_000 });
      }),
      read: ({ [name]: rows, player }: Loose) => rows.by('player', player).map(({ reads }: Loose) => reads),
    })
    .at(`${name}.readAt`, ({ [name]: rows }: Loose, row: Loose) => void rows.add(row, { reads: 1 }));
}

const gameWith = (notes: Loose, name?: string) => world({ diary: diaryWith(notes, name) }, OPTIONS);
const without = (parts = {}) => world({ diary: feature('linearizable', parts) }, OPTIONS);

function written(notes: Loose, count = 2) {
  const homes = new LinkedHomes(gameWith(notes));
  for (const player of [1, 2]) homes.enter(player);
  homes.play(1, 'diary.write', { count });
  homes.pass(1_000);
  return homes;
}

/** Leaves the slot of player 1 in a letter to the hub. */
function lend(homes: LinkedHomes) {
  homes.hub.serve('$homes.gather', { players: [1], forMs: 0 });
  homes.send(homes.hub.number, homes.shards[1].number);
  assert.ok(homes.shards[1].stateOf('$homes').away.has(1));
}

function publish(homes: LinkedHomes, game: Loose, code: string) {
  assert.equal(homes.publish(game, code), undefined);
  homes.settle();
  assert.deepEqual(homes.faults, []);
}

test("a publish that adds .ownedBy moves a player's rows home, and each timer runs once", () => {
  const homes = written(shared);
  homes.play(1, 'diary.write', { count: 1 });
  publish(homes, gameWith(owned), 'b');
  assert.deepEqual(homes.play(1, 'diary.read').value, [1, 1, 0]);
  homes.stopped.add(homes.hub);
  homes.pass(1_000);
  assert.deepEqual(homes.play(1, 'diary.read').value, [1, 1, 1]);
});

test('rows under way follow a rename, a new column and the way back', () => {
  const homes = written(owned);
  const renamed = table({ ...columns, ink: t.int.default(1) })
    .ownedBy('player')
    .was('notes');
  for (const [code, game] of Object.entries({ b: gameWith(renamed, 'pages'), c: gameWith(owned) })) {
    lend(homes);
    publish(homes, game, code);
    assert.deepEqual(homes.play(1, 'diary.read').value, [1, 1]);
  }
});

test('rows under way keep the values that a rollback hides, and show them when the column returns', () => {
  const homes = written(owned);
  const { reads: _reads, ...older } = columns;
  lend(homes);
  publish(homes, gameWith(table(older).ownedBy('player')), 'b');
  assert.equal(homes.play(1, 'diary.read').value.length, 2);
  lend(homes);
  publish(homes, gameWith(owned), 'c');
  assert.deepEqual(homes.play(1, 'diary.read').value, [1, 1]);
});

test('a removed table strands no slot, and can come back as a shared and then an owned one', () => {
  const homes = written(owned);
  lend(homes);
  publish(homes, without({ notes: removed }), 'b');
  assert.equal(homes.holderOf(1), homes.shards[1]);
  publish(homes, gameWith(shared), 'c');
  homes.play(2, 'diary.write', { count: 1 }, homes.hub);
  publish(homes, gameWith(owned), 'd');
  assert.deepEqual([homes.play(1, 'diary.read').value, homes.play(2, 'diary.read').value], [[], [0]]);
});

test("a row under way that no longer fits its column stops its player's calls, until the former table is back", () => {
  const homes = written(owned);
  lend(homes);
  const narrow = table({ ...columns, reads: t.int(0, 0).default(0) }).ownedBy('player');
  assert.equal(homes.publish(gameWith(narrow), 'b', homes.shards.toReversed()), undefined);
  const answer = homes.ask(1, 'diary.read');
  homes.pass(25_000);
  assert.deepEqual([answer().reason, homes.hub.query(0, '$homes.standing').value.unfit], ['too-many-outstanding', 1]);
  assert.match(String(homes.faults[0]?.cause), /diary.notes doesn't fit/);
  assert.deepEqual(homes.play(2, 'diary.read').value, []);
  homes.publish(gameWith(owned), 'c');
  homes.pass(6_000);
  assert.deepEqual(homes.play(1, 'diary.read').value, [1, 1]);
});

const REFUSED: Record<string, [Loose, RegExp]> = {
  'drops .ownedBy': [gameWith(shared), /must keep \.ownedBy\('player'\)/],
  'leaves the table out': [without(), /first publish `notes: removed`/],
  'removes the feature': [world({}, OPTIONS), /can't be removed or renamed/],
  'renames the feature': [world({ book: diaryWith(owned).was('diary') }, OPTIONS), /can't be removed or renamed/],
  'adds a column without a default': [gameWith(table({ ...columns, ink: t.int }).ownedBy('player')), /ink is new/],
};
for (const [change, [game, sentence]] of Object.entries(REFUSED)) {
  test(`the hub refuses a publish that ${change}, although the only rows are under way`, () => {
    const homes = written(owned);
    lend(homes);
    assert.match(homes.publish(game, 'b', [homes.hub]) ?? '', sentence);
    assert.deepEqual(homes.play(1, 'diary.read').value, [1, 1]);
  });
}

test('a publish gives no player more rows than a slot can carry, and a home can go back then', () => {
  const homes = written(shared, 1_001);
  const [hub, home] = homes.shards;
  assert.match(homes.publish(gameWith(owned), 'b', [home, hub]) ?? '', /player 1 has over 1000 rows/);
  publish(homes, gameWith(shared), 'c');
  assert.equal(homes.play(1, 'diary.read').value.length, 1_001);
});

test('a player with the most rows can move, and gets no further row', () => {
  const homes = written(owned, 1_000);
  homes.hub.serve('shards.move', { from: 1, upTo: 1, to: homes.shards[2].number });
  homes.settle();
  assert.deepEqual(homes.shards[2].query(0, 'diary.row-counts').value, { notes: 1_000 });
  assert.equal(homes.play(1, 'diary.write', { count: 1 }).reason, 'faulty-call');
  assert.match(String(homes.faults[0]?.cause), /player 1 has 1000 rows in diary.notes/);
});

test('a mirror shows rows that a publish has given an owner, and its removal strands no slot', () => {
  const levels = table({ player: t.player.key, level: t.int });
  const gameOf = (rows: typeof levels, hasMirror = true) => {
    const hero = feature('linearizable', { rows }).commands({ rise: (it) => it.rows.put({ player: 1, level: 7 }) });
    const lens = feature('regional', { rows: mirror(hero, 'rows') }).queriesBy('operator', {
      seen: (it) => it.rows.get(1),
    });
    return world(hasMirror ? { hero, lens } : { hero }, OPTIONS);
  };
  const homes = new LinkedHomes(gameOf(levels));
  homes.enter(1);
  homes.play(1, 'hero.rise');
  homes.pass(1_000);
  publish(homes, gameOf(levels.ownedBy('player')), 'b');
  homes.region.serve(`$mirrors.${JOINED}`, { player: 1 });
  homes.settle();
  assert.equal(homes.region.query(0, 'lens.seen').value.level, 7);
  lend(homes);
  publish(homes, gameOf(levels.ownedBy('player'), false), 'c');
  assert.equal(homes.holderOf(1), homes.shards[1]);
});
