// A rule can declare a larger budget, and code from before the budgets gets spare steps.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, t, table, takes, world } from 'bluemarble';
import { addReadSteps, addSteps, countStep } from '../../../src/base/step-budget.ts';
import { AuthoredGroup } from '../../support/authored-group.ts';

/** Takes the steps of a long loop without its time. */
function work(millions: number, add = addReadSteps): number {
  for (let done = 0; done < millions; done++) {
    add(999_999);
    countStep();
  }
  return millions;
}

const size = { millions: t.int };
const steps = 200_000_000;
const league = feature('linearizable', { seasons: table({ id: t.id, endsAt: t.time }) })
  .commands({
    rank: takes(size, (_, { millions }) => work(millions)),
    write: takes(size, (_, { millions }) => work(millions, addSteps)),
    open: ({ seasons, now }) => void seasons.insert({ endsAt: now + 1 }),
  })
  .queries({
    look: takes(size, (_, { millions }) => work(millions)),
    has: ({ seasons }) => seasons.get(1) !== undefined,
  });
const declaring = league
  .commands({
    close: takes(size, (_, { millions }) => work(millions), { steps }),
    fill: takes(size, (_, { millions }) => work(millions, addSteps), { steps }),
    crown: call({ takes: size, returns: t.int, steps }, (_, { millions }) => work(millions)),
  })
  .queries({ survey: takes(size, (_, { millions }) => work(millions)) }, { steps })
  .at('seasons.endsAt', ({ seasons }, { id }) => void (work(150) && seasons.delete(id)), { steps });

test('commands, queries and timers get the steps that they declare, and other rules keep theirs', () => {
  const group = new AuthoredGroup(world({ league: declaring }));
  const ann = group.player(1);
  for (const name of ['league.close', 'league.crown', 'league.survey'])
    assert.deepEqual([ann(name, { millions: 200 }), ann(name, { millions: 201 })], [200, 'faulty-call']);
  ann('league.open');
  group.timeMs += 20_000;
  assert.equal(ann('league.rank', { millions: 21 }), 'faulty-call');
  assert.match(group.faults.join(), /league.rank took more than 20000000 steps.*option `steps`/);
  assert.equal(ann('league.has'), false);
});

test('declared steps allow no more writes, and the error says so', () => {
  const group = new AuthoredGroup(world({ league: declaring }));
  const ann = group.player(1);
  assert.deepEqual([ann('league.fill', { millions: 20 }), ann('league.fill', { millions: 21 })], [20, 'faulty-call']);
  assert.match(group.faults.join(), /no larger budget, because it makes too many objects, texts or writes/);
});

test('a rule that keeps running out of its declared steps gets the reduced budget for that player', () => {
  const group = new AuthoredGroup(world({ league: declaring }));
  for (let overruns = 0; overruns < 3; overruns++) group.player(1)('league.close', { millions: 201 });
  assert.equal(group.player(1)('league.close', { millions: 1 }), 'faulty-call');
  assert.equal(group.player(2)('league.close', { millions: 1 }), 1);
});

test('steps need a number within the limits', () => {
  for (const wrong of [5, Infinity, 30_000_000.5, 500_000_001])
    assert.throws(() => league.joined(() => {}, { steps: wrong }), /give a whole number from 20000000 to 500000000/);
});
