// Plants mistakes in the results of a seed that has passed, and demands that the checks notice each.
import assert from 'node:assert/strict';
import { addGoods, type Census, rowsOf } from './census.ts';
import { CHECKS } from './checks.ts';
import { fateOf, type Known } from './fates.ts';
import type { Mark } from './marks.ts';
import { mottoOf } from './players.ts';
import { checkAudit, checkTwin } from './replays.ts';
import type { SeedPlay } from './seed-play.ts';

type Mistake = readonly [check: keyof typeof CHECKS, what: string, plant: (census: Census, known: Known) => unknown];

const MISTAKES: readonly Mistake[] = [
  ['calls', 'a rule runs twice', (census, known) => Object.assign(confirmedMark(census, known), { times: 2 })],
  ['calls', 'a confirmed call is lost', (census, known) => Object.assign(confirmedMark(census, known), { times: 0 })],
  ['calls', 'a row is in two logs', (census, known) => (census.tables['other.marks'] = [confirmedMark(census, known)])],
  [
    'calls',
    'a restore keeps later calls',
    (_, known) => Object.assign(known, { dropped: { ...known.dropped, fromMs: 0 } }),
  ],
  [
    'goods',
    'gold goes to the wrong player',
    ({ goods }) => [addGoods(goods, 1, 'gold', -1), addGoods(goods, 2, 'gold', 1)],
  ],
  ['calls', 'a region goes back unasked', (_, known) => Object.assign(known, { undone: undefined })],
  ['calls', 'waiting rows never arrive', ({ tables }) => delete tables['field.marks']],
  ['goods', 'a cost stays reserved', ({ goods }) => addGoods(goods, 1, 'locked gold', 2)],
  ['rows', 'a row outlasts its instance', ({ tables }) => tables['keep.wardens']?.push({})],
  ['rows', 'a party lacks a member', ({ tables }) => tables['parties.members']?.unshift({ player: 1, party: [1, 99] })],
  ['erasures', 'an erased text stays', ({ states }, { erased }) => (states['eu'] += [...erased].map(mottoOf).join())],
  [
    'erasures',
    "another player's text goes",
    (census) => rowsOf<object>(census, '.mottos').map((row) => Object.assign(row, { text: '' })),
  ],
  [
    'effects',
    'a repeat gets a new key',
    (_, { posts }) => posts.forEach((keys, note) => (keys as Set<string>).add(`${note}`)),
  ],
  ['views', 'a mirror is wrong', ({ views }) => views.forEach((view) => (view['parade.weapon'] = -1))],
  ['views', 'a client misses an edit', ({ views }) => views.forEach((view) => (view['drawnPit'] = {}))],
];

export function assertMistakesNoticed({
  census,
  calls,
  erased,
  erasedNames,
  posts,
  dropped,
  undone,
  replayable: life,
}: SeedPlay): void {
  for (const [check, what, plant] of MISTAKES) {
    const copies = structuredClone([census ?? assert.fail(), { calls, erased, erasedNames, posts, dropped, undone }] as const);
    plant(...copies);
    assert.throws(() => CHECKS[check](...copies), assert.AssertionError, `${check} misses that ${what}`);
  }
  // The shards lose all their entries, and the regions keep theirs.
  const regions = life.rules.topology.regions.map(({ number }) => number);
  const torn = life
    .moments()
    .filter((each) => (each.kind === 'entry' ? regions.includes(each.entry.log) : !('call' in each)));
  assert.throws(() => checkTwin(life, torn), /doesn't run exactly once/);
  assert.throws(() => checkAudit(life, torn), /no rule did it/);
}

function confirmedMark(census: Census, { calls, dropped }: Known): Mark {
  const call = calls.findLast(
    (each) => each.action.steps && each.action.part !== 'requests' && fateOf(each, dropped) === 'done',
  );
  return rowsOf<Mark>(census, '.marks').find(({ note }) => note === call?.note) ?? assert.fail('no call has a mark');
}
