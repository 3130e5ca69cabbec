// The economy's chart: gold made and destroyed, the supply, each rule's share, and the top earners.
import type { JSX } from 'preact';
import * as tables from '../../wire/staff/chart-tables.ts';
import type { EconomyChart, RuleFlow, Suspicion } from '../../wire/staff/charts.ts';
import { EARNERS_DAYS_KEPT } from '../../wire/staff/daily-sums.ts';
import { SANCTION_REASON_MAX } from '../../wire/staff/sanction-calls.ts';
import { ActionButton } from '../kit/action-form.tsx';
import { Badge, Card, Note } from '../kit/parts.tsx';
import { PlayerLink } from '../kit/players.tsx';
import { may } from '../kit/server.ts';
import { chartAddress, type ChartProps, CommandLine, Download, Figures, FiguresBehind, Totals } from './figures.tsx';
import { Plot } from './plot.tsx';

type Props = ChartProps<EconomyChart>;

export function Economy({ chart, query, closable }: Props & { readonly closable: readonly string[] }): JSX.Element {
  const { days, rules, toDay } = chart;
  const whole = (gold: number | null): string => tables.cellText(gold, { decimals: 0 });
  const sum = (of: 'made' | 'destroyed'): number => days.reduce((all, each) => all + each[of], 0);
  const [byDay, gaps] = [tables.goldByDay(chart), days.filter(({ hasGap }) => hasGap).map(({ day }) => day)];
  const supply = { label: 'Supply', look: 'first', values: days.map((each) => each.supply) } as const;
  return (
    <>
      {rules.map(
        ({ rule, suspicion }) =>
          suspicion && <Warning key={rule} {...{ rule, suspicion, toDay }} isClosable={closable.includes(rule)} />,
      )}
      <Totals
        of={[
          ['Gold in the world', whole(days.at(-1)?.supply ?? null)],
          ['Made', whole(sum('made'))],
          ['Destroyed', whole(sum('destroyed'))],
          ['Change', whole(sum('made') - sum('destroyed'))],
        ]}
      />
      <div class="columns">
        <Flows chart={chart} query={query} gaps={gaps} />
        <Card title="Supply" actions={<Download table={byDay} />}>
          <Plot
            label="All gold at the end of each day"
            days={days.map(({ day }) => day)}
            series={[supply]}
            gaps={gaps}
          />
          <FiguresBehind table={{ ...byDay, title: 'Supply by day' }} />
        </Card>
      </div>
      <div class="columns">
        <Rules chart={chart} query={query} />
        {chart.earners !== undefined && <Earners chart={chart} query={query} />}
      </div>
    </>
  );
}

/** Shows all rules together, or the one in the address. */
function Flows({ chart, query, gaps }: Props & { readonly gaps: readonly number[] }): JSX.Element {
  const chosen = chart.rules.find(({ rule }) => tables.ruleText(rule) === query['rule']);
  const flows = new Map((chosen?.days ?? chart.days).map((each) => [each.day, each]));
  const days = chart.days.map(({ day }) => day);
  const valuesOf = (of: 'made' | 'destroyed'): number[] => days.map((day) => flows.get(day)?.[of] ?? 0);
  const table = chosen === undefined ? tables.goldByDay(chart) : tables.goldByRuleAndDay([chosen]);
  const all = chosen && <a href={chartAddress('economy', query, { earners: query['earners'] })}>All rules</a>;
  return (
    <Card
      title={chosen ? `Gold of ${tables.ruleText(chosen.rule)}` : 'Made and destroyed'}
      actions={[all, <Download table={table} />]}
    >
      <Plot
        label="Gold made and destroyed on each day"
        days={days}
        gaps={gaps}
        series={[
          { label: 'Made', look: 'first', values: valuesOf('made') },
          { label: 'Destroyed', look: 'second', values: valuesOf('destroyed') },
        ]}
      />
      <FiguresBehind table={table} />
    </Card>
  );
}

function Rules({ chart, query }: Props): JSX.Element {
  const link = ({ rule, suspicion }: Pick<RuleFlow, 'rule' | 'suspicion'>): JSX.Element => (
    <>
      <a href={chartAddress('economy', query, { ...query, rule: tables.ruleText(rule) })}>{tables.ruleText(rule)}</a>{' '}
      {suspicion && <Badge tone="bad">suspicious</Badge>}
    </>
  );
  return (
    <Card title="Rules" actions={<Download table={tables.goldByRuleAndDay(chart.rules)} />}>
      <Figures
        table={tables.goldByRule(chart)}
        empty="No rule has made or destroyed gold on these days."
        without={['Net']}
        cells={{ Rule: (at) => link(chart.rules[at] ?? { rule: '' }) }}
      />
    </Card>
  );
}

function Earners({ chart, query }: Props): JSX.Element {
  const { day: shown = chart.toDay, players = [] } = chart.earners ?? {};
  const table = tables.topEarners(chart);
  const days = new Set([...chart.days.slice(-EARNERS_DAYS_KEPT).map(({ day }) => day), shown]);
  const choice = (
    <select
      aria-label="Day of the top earners"
      class="small"
      value={shown}
      onChange={({ currentTarget }) =>
        (location.hash = chartAddress('economy', query, { ...query, earners: currentTarget.value }))
      }
    >
      {[...days]
        .toSorted((one, other) => other - one)
        .map((day) => (
          <option key={day} value={day}>
            {tables.dayText(day)}
          </option>
        ))}
    </select>
  );
  const link = (player: number): JSX.Element => <PlayerLink player={player} name={chart.names[player]} />;
  return (
    <Card title="Top earners" actions={[choice, <Download table={table} />]}>
      <p class="soft">Rules made this gold for them. Trades don't count.</p>
      <Figures
        table={table}
        empty="Nobody earned gold on this day."
        without={['Name']}
        cells={{ Player: (at) => link(players[at]?.player ?? 0) }}
      />
    </Card>
  );
}

interface WarningProps {
  readonly rule: string;
  readonly suspicion: Suspicion;
  readonly toDay: number;
  readonly isClosable: boolean;
}

function Warning({ rule, suspicion, toDay, isClosable }: WarningProps): JSX.Element {
  const undo = tables.undoCommandOf(rule, suspicion, toDay);
  const mayClose = isClosable && may('moderation.close');
  const reason = { name: 'reason', label: 'What players read', initial: 'Closed for repairs' };
  return (
    <Note tone="warn">
      <div class="heading">
        <b>{tables.suspicionText(rule, suspicion)}</b>
        {mayClose && (
          <ActionButton
            name={`close ${rule}`}
            title={`Close ${rule} for all players`}
            verb="Close"
            label="Close this call"
            isDanger
            fields={[{ ...reason, form: { kind: 'text', min: 1, max: SANCTION_REASON_MAX } }]}
            toCall={(values) => ({ call: 'moderation.close', args: { call: rule, ...values } })}
            why={() => tables.suspicionText(rule, suspicion)}
          />
        )}
      </div>
      {isClosable && !mayClose && <p>If that is an exploit, ask a lead to close this call.</p>}
      {undo !== undefined && (
        <>
          <p>An operator can plan to take the gold back. {tables.UNDO_HINT}</p>
          <CommandLine text={undo} />
        </>
      )}
    </Note>
  );
}
