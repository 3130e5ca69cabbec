// A table with a query for each way to read it, and random writes to it. Tests compare watches of these with plain calls.
import { feature, reject, t, table, takes } from 'bluemarble';
import type { Random } from '../../../src/base/random.ts';

const IDS = 12;
/** Marks cut long texts, and texts with surrogates. */
export const NAMES = ['', 'a', 'b', 'b😀a', 'b😀b', 'b\uffff', 'c', `${'c'.repeat(99)}a`, `${'c'.repeat(99)}b`, 'd'];
const points = t.int(-99, 99);
const row = { id: t.int, team: t.int, points, name: t.text(100), note: t.int };
const rows = table({
  ...row,
  id: t.int.key,
  team: t.int.index,
  points: points.index,
  name: t.text(100).index,
}).index({ board: ['team', 'points'] });
const id = { id: t.int };

export const scores = feature('linearizable', { rows, pairs: table({ id: t.int.key, team: t.int.key, note: t.int }) })
  .commands({
    put: takes(row, (c, given) => void c.rows.put(given)),
    note: takes(row, (c, given) => void (c.rows.get(given.id) && c.rows.update(given.id, { note: given.note }))),
    drop: takes(row, (c, given) => void c.rows.delete(given.id)),
    renew: takes(row, (c, given) => void (c.rows.delete(given.id), c.rows.insert(given))),
    regret: takes(row, (c, given) => (c.rows.put(given), reject('undone'))),
    pair: takes(row, (c, { id: key, team, note }) => void c.pairs.put({ id: key, team, note })),
  })
  .queries({
    get: takes(id, (c, args) => c.rows.get(args.id)),
    paired: takes(id, (c, args) => c.pairs.get({ id: args.id, team: 1 })),
    joined: takes(id, (c, args) => c.rows.get(c.rows.get(args.id)?.note ?? 0)),
    count: takes(id, (c) => c.rows.count),
    all: takes(id, (c) => [...c.rows]),
    page: takes(id, (c, args) => c.rows.all(args.id, 2)),
    by: takes(id, (c, args) => c.rows.by('team', args.id % 3)),
    named: takes(id, (c, args) => c.rows.by('name', NAMES[args.id] ?? 'e')),
    countBy: takes(id, (c, args) => c.rows.countBy('points', args.id - 6)),
    countWhere: takes(id, (c, args) => c.rows.countBy('board', { team: args.id % 3 })),
    between: takes(id, (c, args) => c.rows.range('points', { from: args.id - 9, below: args.id - 5 })),
    fractions: takes(id, (c, args) => c.rows.range('points', { from: args.id - 9.5, below: args.id - 5.5 })),
    mistyped: takes(id, (c, args) => c.rows.range('points', { from: null as never, max: args.id })),
    lowest: takes(id, (c, args) => c.rows.range('points', { max: args.id % 4 })),
    highest: takes(id, (c, args) => c.rows.range('points', { below: args.id, max: 2, descending: true })),
    texts: takes(id, (c, args) => c.rows.range('name', { from: NAMES[args.id] ?? 'e', max: 1 })),
    skipped: takes(id, (c, args) => c.rows.range('board', { where: { team: 1 }, offset: args.id % 4, max: 1 })),
    near: takes(id, (c, args) => {
      const around = { id: args.id, team: 1, points: args.id - 6, name: '', note: 0 };
      return c.rows.range('board', { around, max: 1 + (args.id % 3), descending: args.id % 2 === 0 });
    }),
    rank: takes(id, (c, args) =>
      c.rows.rank('board', { team: 1, points: args.id - 6 }, { descending: args.id % 2 === 0 }),
    ),
    top: takes(id, (c, args) => c.rows.top('board', { where: { team: args.id % 3 }, max: 2 })),
    around: takes(id, (c, args) => c.rows.top('board', { around: args.id, max: 3 })),
    newest: takes(id, (c, args) => c.rows.newest(args.id % 3)),
    oldest: takes(id, (c, args) => c.rows.oldest(args.id % 3)),
  });

export const READS: readonly string[] = Object.keys(scores['~plan'].queries);

export function drawId(random: Random): number {
  return random.integer(0, IDS);
}

export function drawWrite(random: Random): { readonly call: string; readonly args: object } {
  const call = ['put', 'put', 'put', 'note', 'drop', 'renew', 'regret', 'pair'][random.integer(0, 7)] ?? 'put';
  const name = NAMES[random.integer(0, NAMES.length - 1)];
  const args = { id: drawId(random), team: random.integer(0, 2), points: random.integer(-9, 9), name };
  return { call, args: { ...args, note: drawId(random) } };
}
