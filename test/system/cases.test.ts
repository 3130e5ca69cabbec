// The cases that staff look at: what is urgent, who hears of it, and what is known of a player.
import assert from 'node:assert/strict';
import test from 'node:test';
import { cases, REPORTS_OF_CASE_MAX } from '../../src/system/cases.ts';
import { answersOf } from '../support/asked-copies.ts';
import { type AskedGroup, reasonOf } from '../support/asked-group.ts';
import { ANN, BEN, CAT, insult, ReportedWorld, type ShownCase, valueOf } from '../support/reported-world.ts';
import { OF_ALL_TABLES } from '../support/seen-refusals.ts';

const logs: AskedGroup[] = [];

function open(players?: number): ReportedWorld {
  const world = new ReportedWorld(players);
  logs.push(...world.logs);
  return world;
}

test('the most urgent cases come first', () => {
  const world = open(5);
  const { eu } = world;
  const spam = world.say(eu, ANN, 'cheap gold');
  for (const player of [BEN, CAT])
    eu.ask(player, 'reports.message', { region: 'eu', number: spam, why: 'spam', text: null });
  eu.ask(ANN, 'reports.player', { player: 4, why: 'threat', text: 'He says that he knows where I live.' });
  eu.ask(ANN, 'reports.player', { player: 5, why: 'name', text: null });
  // Nobody has this number.
  eu.ask(ANN, 'reports.player', { player: 99, why: 'threat', text: null });
  world.settle();
  assert.deepEqual(
    world.listed().cases.map(({ player }) => player),
    [4, ANN, 5],
  );
});

test('players who report hear that it was looked at, and nothing else', () => {
  const world = open();
  const { auth, eu } = world;
  const number = world.say(eu, BEN, 'you fool');
  eu.ask(ANN, 'reports.message', { region: 'eu', number, ...insult });
  world.settle();
  const about = { player: BEN, region: 'eu', number };
  const mine = (): unknown => valueOf<readonly object[]>(auth.query(ANN, 'cases.mine'));
  assert.deepEqual(mine(), [{ ...about, atMs: auth.timeMs, isLookedAt: false }]);
  const closed = world.listed().cases[0]?.case ?? 0;
  assert.equal(reasonOf(world.close(closed)), 'done');
  assert.deepEqual(auth.notices, [{ player: ANN, push: 'cases.lookedAt', value: about }]);
  assert.deepEqual(mine(), [{ ...about, atMs: auth.timeMs, isLookedAt: true }]);
  assert.equal(reasonOf(world.close(closed)), 'already-closed');
  assert.equal(reasonOf(world.close(99)), 'no-such-case');
  assert.equal(reasonOf(auth.query(0, 'cases.get', { case: 99 })), 'no-such-case');
  // The message is still the same one. The player may have done something else.
  eu.ask(CAT, 'reports.message', { region: 'eu', number, ...insult });
  eu.ask(CAT, 'reports.player', { player: BEN, ...insult });
  world.settle();
  assert.equal(world.listed().open, 1);
  const later = valueOf<{ earlier: readonly ShownCase[] }>(
    auth.query(0, 'cases.get', { case: world.listed().cases[0]?.case }),
  );
  assert.deepEqual(
    later.earlier.map((each) => each.case),
    [closed],
  );
  assert.equal(valueOf<readonly ShownCase[]>(auth.query(0, 'cases.about', { player: BEN })).length, 2);
});

test('a case that many report counts all reports, and shows a late one with a text', () => {
  const world = open();
  const { auth, eu } = world;
  for (let by = 10; by < 10 + 2 * REPORTS_OF_CASE_MAX; by++) eu.ask(by, 'reports.player', { player: BEN, ...insult });
  eu.ask(ANN, 'reports.player', { player: BEN, why: 'threat', text: 'He follows me.' });
  world.settle();
  const [found] = world.listed().cases;
  assert.equal(found?.reports, 2 * REPORTS_OF_CASE_MAX + 1);
  const { reports } = valueOf<{ reports: { text: string }[] }>(auth.query(0, 'cases.get', { case: found.case }));
  assert.deepEqual([reports.length, reports.at(-1)?.text], [REPORTS_OF_CASE_MAX, 'He follows me.']);
});

test('each refusal that is declared was answered above, and no other', () => {
  for (const caller of ['player', 'operator'] as const) {
    for (const [call, answers] of answersOf(cases, caller)) {
      if (OF_ALL_TABLES.some((each) => call.endsWith(`.${each}`))) continue;
      assert.deepEqual(new Set(logs.flatMap((log) => [...(log.reasons.get(call) ?? [])])), answers, call);
    }
  }
});
