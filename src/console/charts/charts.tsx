// The page Charts: the economy, players, revenue, and calls that threw or were slow.
import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import type { ChartQuestions } from '../../wire/console/chart-questions.ts';
import { CHART_DAYS_MAX, CHART_DAYS_USUAL, CHART_NAMES, type ChartName } from '../../wire/staff/charts.ts';
import { type Address, numberIn } from '../kit/address.ts';
import { Heading, Note, Tabs } from '../kit/parts.tsx';
import { ask } from '../kit/server.ts';
import { Loaded, refresh, useAnswer } from '../kit/use-answer.tsx';
import { Calls } from './calls.tsx';
import { Economy } from './economy.tsx';
import { chartAddress, type ChartProps } from './figures.tsx';
import { DailyPlayers } from './players.tsx';
import { Revenue } from './revenue.tsx';

const TITLES: Readonly<Record<ChartName, string>> = {
  economy: 'Economy',
  players: 'Retention',
  revenue: 'Revenue',
  calls: 'Calls',
};
const SPANS = [7, 30, 90, 365];
/** Each question lets the sums catch up a little. */
const COUNTING_MS = 1_500;

export function Charts({ parts, query }: Address): JSX.Element {
  const chart = CHART_NAMES.find((name) => name === parts[0]) ?? 'economy';
  const days = Math.min(numberIn(query['days']) ?? CHART_DAYS_USUAL, CHART_DAYS_MAX);
  const asks = {
    chart,
    days,
    earnersDay: numberIn(query['earners']),
    rule: chart === 'calls' ? query['rule'] : undefined,
  };
  const answer = useAnswer(() => ask({ kind: 'chart', ...asks }), [asks]);
  useEffect(() => {
    const timer = answer.value?.chart.isCounting === true ? setTimeout(refresh, COUNTING_MS) : undefined;
    return () => clearTimeout(timer);
  }, [answer.value]);
  const tabs = CHART_NAMES.map((name) => {
    return { title: TITLES[name], href: chartAddress(name, query), isCurrent: name === chart };
  });
  const spans = (chart === 'calls' ? [] : SPANS).map((span) => (
    <button
      key={span}
      type="button"
      class="small"
      aria-pressed={span === days}
      onClick={() => (location.hash = chartAddress(chart, {}, { ...query, days: span }))}
    >
      {`${span} days`}
    </button>
  ));
  const again = (
    <button type="button" class="small" onClick={refresh}>
      Refresh
    </button>
  );
  return (
    <div class="stack charts">
      <Heading title="Charts" actions={[...spans, again]}>
        Each day begins at midnight UTC. Today isn't over yet.
      </Heading>
      <Tabs label="Charts" tabs={tabs} />
      <Loaded from={answer}>{(value) => <Shown {...value} query={query} />}</Loaded>
    </div>
  );
}

function Shown({
  chart,
  closable,
  query,
}: ChartQuestions['chart']['answer'] & Pick<ChartProps<never>, 'query'>): JSX.Element {
  return (
    <>
      {chart.notes.map((note) => (
        <Note key={note} tone="warn">
          {note}
        </Note>
      ))}
      {chart.chart === 'economy' && <Economy chart={chart} query={query} closable={closable} />}
      {chart.chart === 'players' && <DailyPlayers chart={chart} query={query} />}
      {chart.chart === 'revenue' && <Revenue chart={chart} query={query} />}
      {chart.chart === 'calls' && <Calls chart={chart} query={query} />}
    </>
  );
}
