// What a gateway tells of its players, to a log that the test plays.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done, type Outcome } from '../../../src/base/errors.ts';
import { playerId } from '../../../src/base/id.ts';
import type { GroupCall, GroupCalls } from '../../../src/services/calls/group-calls.ts';
import { Visits } from '../../../src/services/gateway/visits.ts';
import { TELL_VISITS, type VisitNews } from '../../../src/wire/accounts/visit-calls.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const [ANN, BOB] = [playerId(1), playerId(2)];

/** A gateway whose log answers as `answer` says. */
function openGateway() {
  const clock = new VirtualClock();
  const reported: VisitNews[] = [];
  const log = {
    isThere: true,
    answer: (news: VisitNews): Outcome<unknown> | 'silence' => done({ isKnown: true, run: news.run }),
  };
  const calls: Pick<GroupCalls, 'find' | 'hasStock' | 'serve'> = {
    find: (name) => (log.isThere && name === TELL_VISITS ? ({} as GroupCall) : undefined),
    hasStock: () => false,
    serve(_name, _shape, args, settle) {
      const news = args as VisitNews;
      reported.push(news);
      const answer = log.answer(news);
      if (answer !== 'silence') clock.defer(() => settle(answer as Outcome<never>));
    },
  };
  const visits = new Visits({ clock, node: 6, calls });
  visits.start();
  clock.settle();
  const changes = (): readonly string[] =>
    reported.flatMap((news) => news.changes.map(({ player, isHere }) => `${player} ${isHere ? 'in' : 'out'}`));
  return { clock, visits, reported, log, changes };
}

test('where no feature hears of players nobody is told, and one that comes later hears who is there', () => {
  const { clock, visits, reported, changes, log } = openGateway();
  visits.entered(ANN);
  clock.settle();
  log.isThere = false;
  clock.advance(1_000);
  const [before, run] = [reported.length, reported.at(-1)?.run ?? 0];
  visits.entered(BOB);
  visits.left(ANN);
  clock.advance(60_000);
  assert.equal(reported.length, before);
  log.isThere = true;
  visits.start();
  clock.settle();
  assert.deepEqual([reported.length, changes().at(-1)], [before + 1, '2 in']);
  assert.ok((reported.at(-1)?.run ?? 0) > run);
});

test('a feature that was away for a moment hears of players as before', () => {
  const { clock, visits, changes, log } = openGateway();
  log.isThere = false;
  visits.entered(ANN);
  clock.settle();
  log.isThere = true;
  visits.start();
  clock.advance(1_000);
  visits.entered(BOB);
  clock.advance(1_000);
  assert.deepEqual(changes(), ['1 in', '2 in']);
});

test('players who come together are told together', () => {
  const { clock, visits, reported, changes } = openGateway();
  const before = reported.length;
  visits.entered(ANN);
  visits.entered(BOB);
  clock.settle();
  assert.equal(reported.length, before + 1);
  assert.deepEqual(changes(), ['1 in', '2 in']);
});

test('a player who is back within seconds has not left', () => {
  const { clock, visits, changes } = openGateway();
  visits.entered(ANN);
  clock.advance(1_000);
  visits.left(ANN);
  clock.advance(3_000);
  visits.entered(ANN);
  clock.advance(60_000);
  assert.deepEqual(changes(), ['1 in']);
  visits.left(ANN);
  clock.advance(10_000);
  assert.deepEqual(changes(), ['1 in', '1 out']);
});

test('what the log did not answer is told again as it was, and what has changed meanwhile after it', () => {
  const { clock, visits, reported, log, changes } = openGateway();
  log.answer = () => ({ kind: 'uncertain' });
  visits.entered(ANN);
  clock.advance(300);
  visits.entered(BOB);
  clock.advance(300);
  const [first, ...repeats] = reported.slice(1);
  assert(repeats.length > 0);
  for (const repeat of repeats) assert.deepEqual(repeat, first);
  log.answer = ({ run }) => done({ isKnown: true, run });
  clock.advance(1_000);
  assert.deepEqual(changes().at(-1), '2 in');
  assert.deepEqual(reported.at(-1)?.number, 3);
});

test('a gateway that the log took for dead tells it of everybody again, in a later run', () => {
  const { clock, visits, reported, log } = openGateway();
  visits.entered(ANN);
  clock.settle();
  const [{ run } = assert.fail('nothing was told')] = reported;
  log.answer = (news) => done({ isKnown: news.run > run + 5, run: run + 5 });
  visits.entered(BOB);
  clock.advance(1_000);
  const last = reported.at(-1);
  assert.deepEqual([last?.run, last?.number], [run + 6, 1]);
  assert.deepEqual(
    last?.changes.map(({ player }) => player),
    [ANN, BOB],
  );
});

test('a gateway without news gives a sign of life every few seconds', () => {
  const { clock, reported, visits } = openGateway();
  visits.entered(ANN);
  const before = reported.length;
  clock.advance(60_000);
  const signs = reported.length - before;
  assert(signs >= 10 && signs <= 13, `${signs} signs in a minute`);
});
