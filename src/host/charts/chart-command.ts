// `bluemarble world charts`: prints a chart as tables, or as JSON.
//
// An operator reads the files of the world, which may run or not. With a staff key, the console's desk answers, by that
// person's role. The command waits until the sums have caught up.
import { staffKey } from '../../adapters/node/keys/staff-key.ts';
import type { Chart, ChartQuestion } from '../../wire/staff/charts.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { printResult } from '../core/lines.ts';
import { waitFor } from '../core/waits.ts';
import { worldIn } from '../staff/calls.ts';
import { askDeskAtGateway } from '../staff/gateway-desk.ts';
import { chartLines } from './chart-lines.ts';
import { readChart } from './chart-reader.ts';

/** The sums may wait for the nodes, or for the lines of a gap. The command gives up when they stand still so long. */
const STANDSTILL_MS_MAX = 5_000;
const AGAIN_MS = 500;
/** Nobody else waits for this process, so it counts for longer than a supervisor. */
const COUNT_MS = 5_000;

/** It has said why if it returns `undefined`. */
type Read = () => Promise<Chart | undefined>;

/** Returns 1 if the figures are incomplete. Throws `StartError` if the sums can't be read. */
export async function showChart(question: ChartQuestion, options: AskOptions, ports: CommandPorts): Promise<number> {
  const { terminal, clock } = ports;
  const world = worldIn(options.folder, terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  const read: Read =
    staffKey() === undefined
      ? () => readChart(question, { world, clock, showsPlayers: true, countMs: COUNT_MS })
      : async () => (await askDeskAtGateway(world, { kind: 'chart', ...question }, ports))?.chart;
  const chart = await whenCounted(read, ports);
  if (chart === undefined) return EXIT_NOT_DONE;
  printResult(terminal, options.isJson, chart, chartLines(chart, question.rule));
  for (const note of chart.notes) terminal.note(`${note}\n`);
  return chart.isWhole ? 0 : EXIT_NOT_DONE;
}

async function whenCounted(read: Read, { terminal, clock }: CommandPorts): Promise<Chart | undefined> {
  for (let [seen, sinceMs] = ['', 0]; ;) {
    const chart = await read();
    if (chart?.isCounting !== true) return chart;
    if (seen === '') terminal.note('The sums are catching up. If you stop this command, the next one goes on.\n');
    const now = JSON.stringify(chart);
    if (now !== seen) [seen, sinceMs] = [now, clock.monotonicMs()];
    else if (clock.monotonicMs() - sinceMs >= STANDSTILL_MS_MAX) return chart;
    await waitFor(clock, AGAIN_MS).over;
  }
}
