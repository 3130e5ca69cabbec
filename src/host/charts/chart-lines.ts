// Writes a chart as lines for a terminal. It's pure.
//
// `bluemarble world charts` prints them. The tables are the console's.
import { plainText } from '../../base/plain-text.ts';
import * as tables from '../../wire/staff/chart-tables.ts';
import type { CallsChart, Chart, EconomyChart, RevenueChart } from '../../wire/staff/charts.ts';

type Block = readonly string[];

/** `rule` is the one that the person has asked for. */
export function chartLines(chart: Chart, rule: string | null): readonly string[] {
  return blocksOf(chart, rule).flatMap((block, at) => (at === 0 ? block : ['', ...block]));
}

function blocksOf(chart: Chart, rule: string | null): readonly Block[] {
  switch (chart.chart) {
    case 'economy':
      return economyBlocks(chart, rule);
    case 'players':
      return [tableLines(tables.playersByDay({ ...chart, days: fromFirst(chart.days, ({ players }) => !!players) }))];
    case 'revenue':
      return revenueBlocks(chart);
    case 'calls':
      return callBlocks(chart, rule);
  }
}

/** Leaves out the empty days before a world began. */
function fromFirst<Day>(days: readonly Day[], hasFigures: (day: Day) => boolean): readonly Day[] {
  return days.slice(days.findIndex(hasFigures));
}

function economyBlocks(chart: EconomyChart, asked: string | null): readonly Block[] {
  const rules = chart.rules.filter(({ rule }) => asked === null || rule === asked);
  const advice = rules.flatMap(({ rule, suspicion }): Block[] => {
    if (suspicion === undefined) return [];
    const [sentence, undo] = [
      tables.suspicionText(rule, suspicion),
      tables.undoCommandOf(rule, suspicion, chart.toDay),
    ];
    if (undo === undefined) return [[plainText(sentence)]];
    const close = `npx bluemarble feature close ${rule} --why "pays too much"`;
    return [
      [
        `${sentence} If that is an exploit, stop it, and plan to take the gold back:`,
        `  ${close}`,
        `  ${undo}`,
        tables.UNDO_HINT,
      ],
    ];
  });
  if (asked !== null) return [tableLines(tables.goldByRuleAndDay(rules)), ...advice];
  const days = fromFirst(chart.days, ({ supply, made, hasGap }) => supply !== 0 || made > 0 || hasGap);
  const earners = chart.earners === undefined ? [] : [tables.topEarners(chart)];
  return [...[tables.goldByDay({ ...chart, days }), tables.goldByRule(chart), ...earners].map(tableLines), ...advice];
}

function revenueBlocks({ sales }: RevenueChart): readonly Block[] {
  if (sales.length === 0) return [['No order was paid or refunded on these days.']];
  return tables
    .byCurrency(sales)
    .flatMap((each) => [tables.revenueBy(['day'], ...each), tables.revenueBy(['store', 'product'], ...each)])
    .map(tableLines);
}

function callBlocks(chart: CallsChart, asked: string | null): readonly Block[] {
  const rules = chart.rules.filter(({ rule }) => asked === null || rule === asked);
  const [first] = rules;
  if (first === undefined)
    return [[`No call${asked === null ? '' : ' of this rule'} threw or was slow on these days.`]];
  const more = `For a rule's players and replays, add its name: npx bluemarble world charts calls ${first.rule}`;
  if (asked === null) return [tableLines(tables.troubleByRule(chart)), [plainText(more)]];
  return rules.map((each) => [
    ...tableLines(tables.incidentsOf(each, chart)),
    ...(each.error === undefined ? [] : [`Latest error: ${plainText(each.error)}`]),
  ]);
}

function tableLines({ title, columns, rows }: tables.ChartTable): Block {
  if (rows.length === 0) return [plainText(title), '  none'];
  const cells = [
    columns.map((column) => column.title),
    ...rows.map((row) => columns.map((column, at) => plainText(tables.cellText(row[at] ?? null, column)))),
  ];
  const widths = columns.map((_, at) => cells.reduce((width, row) => Math.max(width, row[at]?.length ?? 0), 0));
  const padded = (text: string, at: number): string =>
    columns[at]?.decimals === undefined ? text.padEnd(widths[at] ?? 0) : text.padStart(widths[at] ?? 0);
  return [plainText(title), ...cells.map((row) => `  ${row.map(padded).join('  ')}`.trimEnd())];
}
