// An erasure blanks each text that a player may have written. A table that leaves the author open is refused.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { enterLoad } from '../../src/base/former-code.ts';
import { erasedMarks } from '../../src/authoring/core/written-texts.ts';
import type { Columns } from '../../src/wire/columns.ts';
import { blankedIn } from '../../src/wire/personal-marks.ts';

const [ANN, BOB] = [1, 2];
const text = t.text(40);

function load(columns: Columns, guarantee: 'regional' | 'convergent' = 'regional'): void {
  world({ book: feature(guarantee, { rows: table({ page: t.int.key, ...(columns as object) }) }) });
}

/** Returns what Ann's erasure changes. */
function blanked(columns: Columns, row: Readonly<Record<string, unknown>>): unknown {
  load(columns);
  return blankedIn(erasedMarks({ columns }), row, ANN);
}

test('a plain text goes with the one player of its row, also within lists and objects', () => {
  const columns = {
    player: t.player,
    motto: text,
    short: t.text(2, 9),
    maybe: text.optional.withheld,
    tags: t.set(text),
    pets: t.list(t.object({ name: text, age: t.int }), 4),
  };
  const row = { motto: 'a', short: 'abc', maybe: 'a', tags: ['a'], pets: [{ name: 'a', age: 3 }] };
  const blank = { motto: '', short: '--', maybe: '', tags: [], pets: [{ name: '', age: 3 }] };
  assert.deepEqual(blanked(columns, { ...row, player: ANN }), blank);
  assert.deepEqual(blanked(columns, { ...row, player: BOB }), {});
});

test("a studio's own names, kept texts and notes of staff stay", () => {
  const columns = {
    a: t.slug(9),
    b: t.identifier(9),
    c: t.word('x'),
    d: text.kept,
    e: text.unexported,
    f: t.list(text, 2).kept,
  };
  const row = { player: ANN, a: 'x', b: 'x', c: 'x', d: 'x', e: 'x', f: ['x'] };
  assert.deepEqual(blanked({ player: t.player, ...columns }, row), {});
});

test('a text goes with its named author, or with the player whom the row always has', () => {
  const signed = { host: t.player, author: t.player, text: t.visibleText(40).writtenBy('author') };
  assert.deepEqual(blanked(signed, { host: BOB, author: ANN, text: 'a' }), { text: '-' });
  assert.deepEqual(blanked(signed, { host: ANN, author: BOB, text: 'a' }), {});
  const lot = { bidder: t.player.optional, seller: t.player, text };
  assert.deepEqual(blanked(lot, { bidder: BOB, seller: ANN, text: 'a' }), { text: '' });
  assert.deepEqual(blanked(lot, { bidder: ANN, seller: BOB, text: 'a' }), {});
});

test('a text in an object goes with the player in that object', () => {
  const columns = { host: t.player, guest: t.player, posts: t.list(t.object({ by: t.player, text }), 4) };
  const posts = [ANN, BOB].map((by) => ({ by, text: 'a' }));
  assert.deepEqual(blanked(columns, { host: BOB, guest: BOB, posts }), { posts: [{ by: ANN, text: '' }, posts[1]] });
});

const UNCLEAR: readonly (readonly [Columns, RegExp])[] = [
  [{ host: t.player, author: t.player, text }, /book\.rows\.text.*\.writtenBy\('host'\) or \.writtenBy\('author'\)/],
  [{ from: t.player, to: t.player, lines: t.list(t.visibleText(9), 2) }, /who wrote book\.rows\.lines/],
  [{ last: t.object({ from: t.player, to: t.player, text }) }, /who wrote book\.rows\.last\.text/],
  [{ lines: t.list(t.visibleText(9), 2) }, /texts in book\.rows\.lines\. Store each as t\.object\(\{ author/],
  [{ members: t.set(t.player), last: t.object({ text: t.visibleText(9) }) }, /texts in book\.rows\.last/],
  [{ clan: text.key, leader: t.player }, /book\.rows\.clan is a key.*\.personal.*\.kept/],
];

test('a new file must name the author of an unclear text, and stored code still loads', () => {
  for (const [columns, refusal] of UNCLEAR) {
    for (const guarantee of ['regional', 'convergent'] as const) assert.throws(() => load(columns, guarantee), refusal);
    const leave = enterLoad(true);
    try {
      load(columns);
    } finally {
      leave();
    }
  }
  const line = t.visibleText(9);
  load({ a: t.list(line, 2).kept, b: t.list(line.kept, 2), c: t.list(t.object({ author: t.player, line }), 2) });
  assert.throws(() => load({ text: t.visibleText(9) }, 'convergent'), /Add a column author/);
  assert.throws(() => load({ player: t.player, text: text.writtenBy('author') }), /no t\.player beside it/);
});
