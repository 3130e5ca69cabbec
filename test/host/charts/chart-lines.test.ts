// The charts as a terminal prints them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { CHART_WORDS } from '../../../src/cli/charts-command.ts';
import { chartLines } from '../../../src/host/charts/chart-lines.ts';
import { momentOf } from '../../../src/host/core/past-time.ts';
import { DAY_MS } from '../../../src/wire/accounts/attendance-calls.ts';
import { CHART_DAYS_MAX, CHART_DAYS_USUAL, CHART_NAMES, type EconomyChart } from '../../../src/wire/staff/charts.ts';

const DAY = 20_800;
const BASE = { fromDay: DAY, toDay: DAY + 1, notes: [], isCounting: false, isWhole: true };

test('each currency has its own tables and decimals, and no line adds two', () => {
  const sale = { day: DAY, store: 'stripe', product: 'gems', orders: 2, paid: 123_456, refunds: 1, refunded: 456 };
  const sales = ['USD', 'JPY', 'KWD', 'HUF'].map((currency) => ({ ...sale, currency }));
  const totals = chartLines({ chart: 'revenue', ...BASE, sales }, null).filter((line) => line.includes('gems'));
  assert.deepEqual(
    totals.map((line) => line.split(/ +/).slice(-3).join(' ')),
    ['1,234.56 4.56 1,230.00', '123,456 456 123,000', '123.456 0.456 123.000', '1,234.56 4.56 1,230.00'],
  );
});

test("a suspicious rule names the commands for its day, and a player's name stays in its line", () => {
  const suspicion = { day: DAY, made: 900, usual: 10 };
  const rules = ['quests.claim', 'time'].map((rule) => ({ rule, made: 900, destroyed: 0, days: [], suspicion }));
  const earners = { day: DAY, players: [{ player: 7, gold: 900 }] };
  const chart: EconomyChart = { chart: 'economy', ...BASE, days: [], rules, earners, names: { 7: 'Ann\n\u001b[2J' } };
  const lines = chartLines(chart, null);
  const undone = lines.flatMap((line) => /world undo (\S+) --from (\S+) --to (\S+)/.exec(line)?.slice(1) ?? []);
  assert.deepEqual(
    undone.map((word) => momentOf(word, 0) ?? word),
    ['quests.claim', DAY * DAY_MS, (DAY + 1) * DAY_MS],
  );
  assert.match(lines.join('\n'), /^ {2}7 +Ann\ufffd\ufffd\[2J +900$/m);
});

test("the command's help has the charts' names and limits", () => {
  assert.deepEqual(CHART_WORDS, { names: CHART_NAMES, daysMax: CHART_DAYS_MAX, daysUsual: CHART_DAYS_USUAL });
});
