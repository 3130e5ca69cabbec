// `bluemarble world charts`: the console's charts, as tables in a terminal.
import { Argument, type Command, InvalidArgumentError } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import type { ChartName } from '../wire/staff/charts.ts';
import { type AskOptions, EXIT_HELP, pastTime, refuseUnused, wholeNumber, withData, withJson } from './options.ts';

/** `--help` must not load the charts' module, so a test compares these with it. */
export const CHART_WORDS = { names: ['economy', 'players', 'revenue', 'calls'], daysMax: 366, daysUsual: 30 } as const;
const DAY_MS = 86_400_000;

interface ChartOptions extends AskOptions {
  readonly days: number;
  readonly earnersOn?: number;
}

export function chartsCommand(program: Command): void {
  const command = withJson(withData(program.command('charts')))
    .summary('show gold, players, revenue, or errors and slow calls')
    .description("Prints the figures of the console's charts. Each day begins at midnight UTC.")
    .addArgument(new Argument('[chart]', 'which one').choices(CHART_WORDS.names).default('economy'))
    .argument('[rule]', "for economy, show this rule's days; for calls, list its players and replays")
    .option('--days <n>', 'how many days, up to today', wholeNumber(1, CHART_WORDS.daysMax), CHART_WORDS.daysUsual)
    .option('--earners-on <day>', 'for economy, the day of the top earners: 2027-01-03 (default: today)', pastDay);
  command
    .addHelpText(
      'after',
      `
If the figures are incomplete, it says so and exits with 1. docs/operate/charts.md explains them.

Examples:
  bluemarble world charts economy --days 7
  bluemarble world charts players --json
  bluemarble world charts calls shop.buy
${EXIT_HELP}`,
    )
    .action(async (chart: ChartName, rule: string | undefined, { data, json, days, earnersOn }: ChartOptions) => {
      if (chart !== 'economy') refuseUnused(command, ['--earners-on'], 'Only the chart `economy` has earners.');
      if (rule !== undefined && chart !== 'economy' && chart !== 'calls')
        command.error(`The chart \`${chart}\` has no rules. Leave "${rule}" out.`, { exitCode: 2 });
      const { showChart } = await import('../host/charts/chart-command.ts');
      const question = { chart, days, earnersDay: earnersOn ?? null, rule: rule ?? null };
      process.exitCode = await showChart(question, { folder: data, isJson: json }, { terminal: openTerminal(), clock });
    });
}

function pastDay(text: string): number {
  const { atMs = Date.now() } = pastTime(text);
  if (atMs < 0) throw new InvalidArgumentError('Write a day such as 2027-01-03.');
  return Math.floor(atMs / DAY_MS);
}
