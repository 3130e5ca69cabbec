// Lists the rules that threw or were slow. One rule's page has each call's player, and the command that replays it.
import type { JSX } from 'preact';
import { dayText, incidentsOf, replayCommandOf, troubleByRule } from '../../wire/staff/chart-tables.ts';
import { type CallsChart, CHART_PLAYERS, type TroubledRule } from '../../wire/staff/charts.ts';
import { Badge, Card } from '../kit/parts.tsx';
import { PlayerLink } from '../kit/players.tsx';
import { may } from '../kit/server.ts';
import { count } from '../kit/words.ts';
import { chartAddress, type ChartProps, CommandLine, Download, Figures, FiguresBehind } from './figures.tsx';
import { Plot } from './plot.tsx';

export function Calls({ chart, query }: ChartProps<CallsChart>): JSX.Element {
  const { rules } = chart;
  const chosen = rules.filter(({ rule }) => rule === query['rule']);
  if (chosen.length > 0)
    return (
      <>
        <a href={chartAddress('calls', query)}>All rules</a>
        {chosen.map((each) => (
          <Incidents key={each.kind} of={each} chart={chart} />
        ))}
      </>
    );
  if (rules.length === 0) return <p class="empty">No call threw or was slow in the last seven days.</p>;
  const table = troubleByRule(chart);
  const cells = {
    Rule: (at: number) => <a href={chartAddress('calls', query, { rule: rules[at]?.rule })}>{rules[at]?.rule}</a>,
    Kind: (at: number) => <Badge tone={rules[at]?.kind === 'error' ? 'bad' : 'warn'}>{rules[at]?.kind}</Badge>,
  };
  return (
    <>
      <Card title="Errors and slow calls" actions={<Download table={table} />}>
        <Figures table={table} cells={cells} />
      </Card>
      <ByDay chart={chart} />
    </>
  );
}

function ByDay({ chart: { rules, fromDay, toDay } }: Pick<ChartProps<CallsChart>, 'chart'>): JSX.Element {
  const days = Array.from({ length: toDay - fromDay + 1 }, (_, later) => fromDay + later);
  const countsOf = (kind: TroubledRule['kind']): number[] => {
    const counts = rules.flatMap((each) => (each.kind === kind ? each.days : []));
    return days.map((day) => counts.reduce((sum, each) => sum + (each.day === day ? each.count : 0), 0));
  };
  const [errors, slow] = [countsOf('error'), countsOf('slow')];
  const table = {
    title: 'Errors and slow calls by day',
    columns: [{ title: 'Day' }, { title: 'Errors', decimals: 0 }, { title: 'Slow calls', decimals: 0 }],
    rows: days.map((day, at) => [dayText(day), errors[at] ?? 0, slow[at] ?? 0]),
  };
  return (
    <Card title="By day" actions={<Download table={table} />}>
      <Plot
        label="Errors and slow calls on each day"
        days={days}
        series={[
          { label: 'Errors', look: 'first', values: errors },
          { label: 'Slow calls', look: 'second', values: slow },
        ]}
      />
      <FiguresBehind table={table} />
    </Card>
  );
}

function Incidents({ of, chart }: { readonly of: TroubledRule; readonly chart: CallsChart }): JSX.Element {
  const table = incidentsOf(of, chart);
  const cells = {
    Player(at: number) {
      const player = of.latest[at]?.player ?? 0;
      return player === 0 ? '-' : <PlayerLink player={player} name={chart.names[player]} />;
    },
    Replay(at: number) {
      const replay = of.latest[at]?.replay;
      return replay === undefined ? <span class="soft">not kept</span> : <CommandLine text={replayCommandOf(replay)} />;
    },
  };
  const shown = of.latest.length < of.count ? ` The list has the latest ${of.latest.length}.` : '';
  return (
    <Card title={table.title} actions={<Download table={table} />}>
      <p class="soft">{`${count(of.count, 'time')}.${shown} Run a replay on any machine of the world.`}</p>
      {of.error !== undefined && <pre>{of.error}</pre>}
      <Figures table={table} cells={cells} without={may(CHART_PLAYERS) ? ['Name'] : ['Name', 'Player']} />
    </Card>
  );
}
