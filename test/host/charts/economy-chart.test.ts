// The economy's chart, from the sums of several logs and machines.
import assert from 'node:assert/strict';
import test from 'node:test';
import { daysFrom, economyOf } from '../../../src/host/charts/economy-chart.ts';
import { betterOf } from '../../../src/host/charts/world-sums.ts';
import type { LogSums } from '../../../src/wire/staff/daily-sums.ts';

const NOTHING = { made: 0, destroyed: 0, sent: 0 };
const SPAN = { fromDay: 10, toDay: 19, hasTreasuries: true };

function logOf(days: readonly Partial<LogSums['days'][number]>[], more: Partial<LogSums> = {}): LogSums {
  const rows = days.map((each) => ({ day: 10, call: '', ...NOTHING, ...each }));
  const empty = { before: [], gaps: [], earners: [], payments: [] };
  return { log: 'economy', place: 1, atMs: 0, isBehind: false, days: rows, ...empty, ...more };
}

function suspicious(days: readonly Partial<LogSums['days'][number]>[]) {
  const usual = daysFrom(10, 19).map((day) => ({ day, call: 'hunt.kill', made: 1_000 }));
  return economyOf([logOf([...usual, ...days])], SPAN).rules.flatMap(({ rule, suspicion }) =>
    suspicion === undefined ? [] : [{ rule, ...suspicion }],
  );
}

test('a rule is suspicious if it makes far more than on its usual day, and that matters to the economy', () => {
  const quest = (day: number, made: number) => ({ day, call: 'quests.claim', made });
  const usual = daysFrom(10, 16).map((day) => quest(day, 100));
  assert.deepEqual(suspicious([...usual, quest(17, 900)]), [{ rule: 'quests.claim', day: 17, made: 900, usual: 100 }]);
  assert.deepEqual(suspicious([...usual, quest(17, 400)]), []);
  assert.deepEqual(suspicious([quest(17, 100)]), [], 'a small new rule');
  assert.equal(suspicious([quest(17, 5_000)]).length, 1, 'a large new rule');
  assert.deepEqual(suspicious([quest(11, 5_000)]), [], 'the first days of a world');
});

test('gold that travels between shards by the older protocol is neither made nor destroyed', () => {
  const hub = logOf([
    { call: 'quests.claim', made: 100 },
    { call: 'trade.give', sent: 30 },
    { call: 'auctions.bid', sent: 5 },
  ]);
  const shard = logOf([{ call: 'trade.give', made: 30 }, { made: 5 }]);
  const { days, rules } = economyOf([hub, shard], SPAN);
  assert.deepEqual(days[0], { day: 10, made: 100, destroyed: 0, supply: 100, hasGap: false });
  assert.deepEqual(
    rules.map(({ rule }) => rule),
    ['quests.claim'],
  );
});

test("a studio's own guilds.deposit destroys gold, and the stock one doesn't", () => {
  const logs = [logOf([{ call: 'guilds.deposit', destroyed: 7 }])];
  assert.equal(economyOf(logs, SPAN).days[0]?.destroyed, 0);
  assert.equal(economyOf(logs, { ...SPAN, hasTreasuries: false }).days[0]?.destroyed, 7);
});

test('of two machines, the one without gaps counts, unless it has stopped following the log', () => {
  const whole = logOf([], { place: 90, atMs: 1_000_000 });
  const late = logOf([], { place: 100, atMs: 1_001_000, gaps: [{ fromDay: 0, toDay: 12 }] });
  assert.equal(betterOf(late, whole), whole);
  assert.equal(betterOf({ ...whole, atMs: 1_000 }, late), late);
  assert.equal(betterOf(whole, { ...whole, place: 91 }).place, 91);
});
