// Errors and slow calls, as nodes keep them and the chart merges them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { IncidentBook } from '../../../src/adapters/node/files/incident-file.ts';
import { RuleMeter, SURELY_SLOW_MS } from '../../../src/adapters/node/processes/rule-meter.ts';
import { noteCall } from '../../../src/base/rule-call.ts';
import { hearSlowRuns, type SlowRun } from '../../../src/base/slow-runs.ts';
import { troubledRulesOf, withoutLostReplays, withoutPlayers } from '../../../src/host/charts/troubled-rules.ts';
import { rewindToBackup } from '../../../src/services/topology/rewind.ts';
import { DAY_MS } from '../../../src/wire/accounts/attendance-calls.ts';
import * as limits from '../../../src/wire/status/incidents.ts';

const DAY = 20_000;

function thrown(index: number, player: number, more: Partial<limits.NotedIncident> = {}): limits.NotedIncident {
  const source = { kind: 'error', rule: 'shop.buy', log: 'economy', isEntry: true, error: 'Error: sold out' } as const;
  return { ...source, atMs: DAY * DAY_MS + index, player, replay: `economy:${index}`, ...more };
}

function bookOf(incidents: readonly limits.NotedIncident[], kept: readonly limits.RuleIncidents[] = []) {
  const book = new IncidentBook(kept);
  for (const incident of incidents) book.note(incident);
  return book;
}

test('an entry that three copies ran counts once, and the queries of two nodes add up', () => {
  const entries = [thrown(1, 7), thrown(2, 8), thrown(3, 9)];
  const query = (index: number) => thrown(index, 7, { rule: 'shop.list', isEntry: false });
  const nodes = [[...entries, query(4)], [...entries, query(5)], entries.slice(1)];
  const rules = troubledRulesOf(
    nodes.flatMap((each) => bookOf(each).list()),
    DAY,
  );
  assert.deepEqual(
    rules.map(({ rule, count, players, latest }) => [rule, count, players, latest.map(({ replay }) => replay).join()]),
    [
      ['shop.list', 2, 1, 'economy:5,economy:4'],
      ['shop.buy', 3, 3, 'economy:3,economy:2,economy:1'],
    ],
  );
  assert.doesNotMatch(JSON.stringify(rules.map(withoutPlayers)), /sold out|"player":[1-9]/);
});

test('after a restore, a lost entry keeps its player and loses its replay', () => {
  const seen = bookOf([thrown(10, 7), thrown(20, 8), thrown(30, 9)]).list();
  const [rule] = troubledRulesOf(withoutLostReplays(seen, rewindToBackup(DAY * DAY_MS + 15, DAY * DAY_MS + 25)), DAY);
  assert.deepEqual(
    rule?.latest.map(({ player, replay }) => `${player} ${replay}`),
    ['9 economy:30', '8 undefined', '7 economy:10'],
  );
});

test("a query's replay goes with the node's copy of it, and a message within the time of an erasure", () => {
  const book = bookOf([thrown(1, 7), thrown(2, 7, { rule: 'shop.list', isEntry: false })]);
  const after = (days: number) => [
    book.sweep((DAY + days) * DAY_MS),
    ...book.list().map(({ error, latest }) => `${error} ${latest[0]?.replay}`),
  ];
  assert.deepEqual(after(1), [false, 'Error: sold out economy:1', 'Error: sold out economy:2']);
  assert.deepEqual(after(2), [false, 'Error: sold out economy:1', 'Error: sold out undefined']);
  assert.deepEqual(after(3.5), [true, 'undefined economy:1', 'undefined undefined']);
});

test('a player who repeats a failing call pushes nobody out, and each call still counts', () => {
  const flood = Array.from({ length: 5_000 }, (_, at) => thrown(2 + at, 666));
  const [rule] = troubledRulesOf(bookOf([thrown(1, 7), ...flood]).list(), DAY);
  assert.deepEqual([rule?.count, rule?.latest.length], [5_001, limits.PLAYER_INCIDENTS_MAX + 1]);
  assert.equal(rule?.latest.at(-1)?.player, 7);
});

test('a node keeps a bounded list, and slow calls push no error out', () => {
  const slow = Array.from({ length: 20_000 }, (_, at) =>
    thrown(2 + at, at, { kind: 'slow', rule: `rule${Math.floor(at / 200)}` }),
  );
  const kept = bookOf([thrown(1, 7), ...slow]).list();
  assert.equal(kept.length, limits.INCIDENT_RULES_MAX + 1);
  assert.equal(kept[0]?.rule, 'shop.buy');
  assert.equal(Math.max(...kept.map(({ latest }) => latest.length)), limits.INCIDENTS_MAX);
});

test("a node that runs its entries again after a restart doesn't count them twice, and forgets them after a week", () => {
  const entries = [thrown(1, 7), thrown(2, 8)];
  const book = bookOf([...entries, thrown(3, 9)], bookOf(entries).list());
  assert.equal(troubledRulesOf(book.list(), DAY)[0]?.count, 3);
  book.sweep((DAY + limits.INCIDENT_DAYS - 1) * DAY_MS);
  assert.equal(book.list()[0]?.latest.length, 3);
  assert.equal(book.sweep((DAY + limits.INCIDENT_DAYS) * DAY_MS), true);
  assert.deepEqual(book.list(), []);
});

test("a rule's first slow run is reported with its player, and a run that only waited for the processor isn't", (t) => {
  const [time, heard] = [{ elapsed: 0, processor: 0 }, [] as SlowRun[]];
  const meter = new RuleMeter({ elapsedMs: () => time.elapsed, processorMs: () => time.processor });
  hearSlowRuns({ ranSlowly: (run) => heard.push(run) });
  t.after(() => hearSlowRuns(undefined));
  const runs = [
    [1, 1],
    [SURELY_SLOW_MS, SURELY_SLOW_MS],
    [900, 2],
    [60, 60],
  ] as const;
  for (const [at, [elapsed, processor]] of runs.entries()) {
    noteCall('shop.sort', at + 1);
    meter.begin('shop.sort');
    [time.elapsed, time.processor] = [time.elapsed + elapsed, time.processor + processor];
    meter.end();
  }
  assert.deepEqual(heard, [
    { rule: 'shop.sort', player: 2, tookMs: SURELY_SLOW_MS },
    { rule: 'shop.sort', player: 4, tookMs: 60 },
  ]);
});
