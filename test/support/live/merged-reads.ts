// Convergent features with a query for each way to read them. They take the writes that `every-read.ts` draws.
import { crdt, feature, reject, t, table, takes } from 'bluemarble';
import { gmapOf, LWWRegister, mapOf, ORSet, PNCounter, structOf } from 'bluemarble/crdt';
import { NAMES } from './every-read.ts';

const points = t.int(-99, 99);
const row = { id: t.int, team: t.int, points, name: t.text(100), note: t.int };
const id = { id: t.int };
type Given = { readonly [Name in keyof typeof row]: Name extends 'name' ? string : number };

/** Editions differ in a default that no write replaces, in the computed index, and in a column's `.index`. */
export function mergedScores(edition: number) {
  const rows = table({
    id: points.key,
    team: t.int.optional.index,
    points: points.index,
    name: t.text(100).index,
    note: t.int,
    half: t.decimal(1, -99, 99).index,
    isEven: t.flag.index,
  }).foundBy({ tag: (each) => [each.note % (2 + (edition % 2)), each.name, each.name] });
  const level = t.int.default(edition % 3);
  const pairs = table({
    id: points.key,
    name: t.text(100).key,
    times: t.counter.index,
    level: (edition % 2 === 0 ? level.index : level) as typeof level.index,
  });
  const rowOf = (given: Given) => {
    const derived = { team: given.team || null, half: given.points / 2, isEven: given.note % 2 === 0 };
    return { ...given, ...derived, id: given.id - 4 };
  };
  return feature('convergent', { rows, pairs })
    .commands({
      put: takes(row, (c, given) => void c.rows.put(rowOf(given))),
      note: takes(row, (c, { id: key, note }) => void (c.rows.get(key - 4) && c.rows.update(key - 4, { note }))),
      drop: takes(row, (c, given) => void c.rows.delete(given.id - 4)),
      renew: takes(row, (c, given) => {
        c.rows.delete(given.id - 4);
        c.rows.put({ ...rowOf(given), note: c.rows.countBy('tag', 1) + c.rows.range('points').length });
      }),
      regret: takes(row, (c, given) => {
        c.rows.put(rowOf(given));
        c.rows.delete(given.note - 4);
        return reject(c.rows.by('tag', 0).length > c.rows.all().length ? 'odd' : 'undone');
      }),
      pair: takes(row, (c, { team, name, points: times }) => void c.pairs.add({ id: team - 1, name }, { times })),
    })
    .queries({
      get: takes(id, (c, args) => c.rows.get(args.id - 4)),
      paired: takes(id, (c, args) => c.pairs.get({ id: 0, name: NAMES[args.id] ?? 'e' })),
      joined: takes(id, (c, args) => c.rows.get(c.rows.get(args.id - 4)?.note ?? 0)),
      count: takes(id, (c) => c.rows.count),
      all: takes(id, (c) => [[...c.rows], [...c.pairs]]),
      page: takes(id, (c, args) => c.rows.all(args.id - 5.5, args.id % 3)),
      pairPage: takes(id, (c, args) => c.pairs.all({ id: (args.id % 3) - 1, name: NAMES[args.id] ?? 'e' }, 2)),
      by: takes(id, (c, args) => c.rows.by('team', args.id % 3 || null)),
      byPage: takes(id, (c, args) => c.rows.by('isEven', true, { from: (each) => each.id > args.id - 6, max: 2 })),
      named: takes(id, (c, args) => c.rows.by('name', NAMES[args.id] ?? 'e')),
      tagged: takes(id, (c, args) => c.rows.by('tag', args.id % 2 === 0 ? args.id % 3 : (NAMES[args.id] ?? 'e'))),
      countBy: takes(id, (c, args) => [c.rows.countBy('half', args.id / 2 - 3), c.pairs.countBy('level', args.id % 3)]),
      between: takes(id, (c, args) => c.rows.range('points', { from: args.id - 9, below: args.id - 5 })),
      fractions: takes(id, (c, args) => c.rows.range('half', { from: args.id - 6.5, below: args.id - 4.5 })),
      lowest: takes(id, (c, args) => c.rows.range('team', { max: args.id % 4 })),
      highest: takes(id, (c, args) => c.pairs.range('times', { below: args.id, max: 2, descending: true })),
      texts: takes(id, (c, args) => c.rows.range('name', { from: NAMES[args.id] ?? 'e', max: 1 })),
      flags: takes(id, (c, args) => c.rows.range('isEven', { from: args.id % 2 === 0, max: 2 })),
      mistyped: takes(id, (c, args) => [
        c.rows.range('points', { from: null as never, max: args.id }),
        c.rows.range('team', { below: null, max: -1 }),
        c.rows.by('points', String(args.id) as never),
        c.rows.all(args.id, 1.5),
        c.pairs.all({ id: 0 } as never, 2),
      ]),
    });
}

export const MERGED_READS: readonly string[] = Object.keys(mergedScores(0)['~plan'].queries);

const parts = structOf({ members: mapOf(ORSet), points: gmapOf(PNCounter), motto: LWWRegister });

export const teams = feature('convergent', { all: crdt(parts) })
  .commands({
    put: takes(row, (c, given) => void c.all.at('members').at(given.id).add(c.replica, given.team)),
    note: takes(row, (c, given) => void c.all.at('motto').set(c.replica, given.name, c.now)),
    drop: takes(row, (c, given) => void c.all.at('members').remove(c.replica, given.id)),
    renew: takes(row, (c, given) => void c.all.at('members').at(given.id).remove(c.replica, given.team)),
    regret: takes(row, (c, given) => (c.all.at('members').remove(c.replica, given.id), reject('undone'))),
    pair: takes(row, (c, given) => void c.all.at('points').at(given.id).add(c.replica, given.points)),
  })
  .queries({
    members: takes(id, (c, args) => c.all.at('members').at(args.id).members()),
    has: takes(id, (c, args) => c.all.at('members').has(args.id)),
    keys: takes(id, (c) => c.all.at('members').keys()),
    points: takes(id, (c, args) => c.all.at('points').at(args.id).value),
    motto: takes(id, (c) => c.all.at('motto').value),
  });

export const CRDT_READS: readonly string[] = Object.keys(teams['~plan'].queries);
