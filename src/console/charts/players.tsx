// The chart of daily players, new players, and how many of those come back.
import type { JSX } from 'preact';
import { cellText, playersByDay, retentionOf } from '../../wire/staff/chart-tables.ts';
import type { CohortDay, PlayersChart } from '../../wire/staff/charts.ts';
import { Card } from '../kit/parts.tsx';
import { type ChartProps, Download, FiguresBehind, Totals } from './figures.tsx';
import { Plot } from './plot.tsx';

const RETURNS = [
  { later: 'day1', label: 'Day 1', look: 'first' },
  { later: 'day7', label: 'Day 7', look: 'second' },
  { later: 'day30', label: 'Day 30', look: 'third' },
] as const;

export function DailyPlayers({ chart }: ChartProps<PlayersChart>): JSX.Element {
  const [days, table] = [chart.days.map(({ day }) => day), playersByDay(chart)];
  const today = chart.days.at(-1);
  const returns = RETURNS.map(({ later, ...line }) => {
    return { ...line, values: chart.days.map((each) => retentionOf(each, later)) };
  });
  return (
    <>
      <Totals
        of={[
          ['Players today', cellText(today?.players ?? null, { decimals: 0 })],
          ['New today', cellText(today?.newPlayers ?? null, { decimals: 0 })],
          ...RETURNS.map(({ later, label }) => [`${label} retention`, overall(chart.days, later)] as const),
        ]}
      />
      <Card title="Daily players" actions={<Download table={table} />}>
        <Plot
          label="Players and new players on each day"
          days={days}
          series={[
            { label: 'Players', look: 'first', values: chart.days.map(({ players }) => players) },
            { label: 'New', look: 'second', values: chart.days.map(({ newPlayers }) => newPlayers) },
          ]}
        />
        <FiguresBehind table={table} />
      </Card>
      <Card title="Retention" actions={<Download table={table} />}>
        <p class="soft">
          So many of each day's new players came back 1, 7 and 30 days later. For day 30, choose 90 days or more.
        </p>
        <Plot
          label="The share of each day's new players who came back"
          days={days}
          series={returns}
          decimals={1}
          unit="%"
        />
        <FiguresBehind table={{ ...table, title: 'Retention by day' }} />
      </Card>
    </>
  );
}

/** Each player counts the same, so a small day can't bend the figure. */
function overall(days: readonly CohortDay[], later: 'day1' | 'day7' | 'day30'): string {
  const known = days.filter((each) => each[later] !== null);
  const fresh = known.reduce((sum, { newPlayers }) => sum + (newPlayers ?? 0), 0);
  const back = known.reduce((sum, each) => sum + (each[later] ?? 0), 0);
  return fresh === 0 ? '-' : `${cellText((100 * back) / fresh, { decimals: 1 })}%`;
}
