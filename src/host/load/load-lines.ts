// Formats the report of a load test for people.
//
// `cli/load.ts` prints it. It's pure.
import { byteCount, count, grouped, milliseconds } from '../core/lines.ts';
import { type LoadPrice, needsNoEstimate, PRICED_PLAYERS, priceOf } from './load-price.ts';
import type { CallFigures, LoadReport, LoadStep } from './load-report.ts';

/** `--json` has all rules and calls. */
const ROWS_MAX = 8;
/** Bots run in one thread. Above this share of a core, they delay their own calls. */
const BOT_CORES_MAX = 0.7;
/** With fewer calls, p99 is just the slowest call. */
const CALLS_MIN = 100;

const ROUGH_ESTIMATE =
  'Cores, memory and disk writes are rough: small steps can be far off. Run a step of 1,000 players to measure them.';

type Columns<Row> = Readonly<Record<string, (row: Row) => string>>;

const CALLS: Columns<CallFigures> = {
  done: ({ done }) => grouped(done),
  rejected: ({ rejected }) => grouped(rejected),
  failed: ({ failed }) => grouped(failed),
  'p50 ms': ({ p50Ms }) => milliseconds(p50Ms ?? 0),
  'p99 ms': ({ p99Ms }) => milliseconds(p99Ms ?? 0),
};
const STEPS: Columns<LoadStep> = {
  players: ({ players }) => grouped(players),
  ...CALLS,
  cores: ({ cores }) => cores.toFixed(2),
  memory: ({ memoryBytes }) => byteCount(memoryBytes),
  "bots' cores": ({ botCores }) => botCores.toFixed(2),
};
const COSTS: Columns<LoadStep> = {
  players: ({ players }) => grouped(players),
  processor: ({ perPlayerSecond }) => `${milliseconds(perPlayerSecond.processorMs)} ms/s`,
  memory: ({ memoryBytesPerPlayer }) => byteCount(memoryBytesPerPlayer),
  'disk writes': ({ perPlayerSecond }) => rate(perPlayerSecond.diskBytes),
  'audit log': ({ perPlayerSecond }) => rate(perPlayerSecond.auditLogBytes),
  receives: ({ perPlayerSecond }) => rate(perPlayerSecond.receivedBytes),
  sends: ({ perPlayerSecond }) => rate(perPlayerSecond.sentBytes),
};

const PRICE: Columns<LoadPrice> = {
  cores: ({ cores }) => cores.toFixed(1),
  memory: ({ memoryBytes }) => byteCount(memoryBytes),
  'disk writes': ({ diskBytesPerSecond: bytes }) => (bytes === null ? '-' : `${byteCount(bytes)}/s`),
  'audit log': ({ auditLogBytesPerMonth }) => monthly(auditLogBytesPerMonth),
  'traffic to players': ({ trafficBytesPerMonth }) => monthly(trafficBytesPerMonth),
};

export function loadLines({ steps, checked, problems }: LoadReport): readonly string[] {
  const last = steps.at(-1);
  return [
    ...table('STEPS', steps, STEPS),
    ...table('FOR EACH PLAYER, with a share of the idle world', steps, COSTS),
    ...priceLines(steps),
    ...(last === undefined ? [] : detailsOf(last)),
    ...(checked === null ? [] : [checked]),
    ...(problems.length === 0 ? ['No problems found.'] : problems),
  ];
}

function priceLines(steps: readonly LoadStep[]): readonly string[] {
  const [price, players] = [priceOf(steps), count(PRICED_PLAYERS, 'player')];
  if (price !== null) {
    const lines = table(`ESTIMATE FOR ${players} online, day and night`, [price], PRICE);
    return steps.some(needsNoEstimate) ? lines : lines.toSpliced(-1, 0, ROUGH_ESTIMATE);
  }
  if (steps.length === 0) return [];
  const cure =
    steps.length === 1
      ? 'name three steps, as in --players 50,100,200.'
      : 'raise --warm-up or --players. The last step took no more cores than the one before.';
  return [`For an estimate of ${players}, ${cure}`, ''];
}

function detailsOf({ players, rules, calls, botCores, done, failovers }: LoadStep): readonly string[] {
  const at = `with ${count(players, 'player')}`;
  return [
    ...table(`COSTLIEST RULES AND QUERIES ${at}, on all nodes together`, rules.slice(0, ROWS_MAX), {
      rule: ({ rule }) => rule,
      'runs/s': ({ runsPerSecond }) => runsPerSecond.toFixed(1),
      'ms/run': ({ msPerRun }) => msPerRun.toFixed(3),
      'ms/s': ({ msPerSecond }) => msPerSecond.toFixed(1),
    }),
    ...table(`SLOWEST CALLS ${at}`, calls.slice(0, ROWS_MAX), { call: ({ call }) => call, ...CALLS }),
    ...(failovers > 0
      ? [`Logs held ${count(failovers, 'election')}, although no node failed. This machine is too small for the load.`]
      : []),
    ...(botCores > BOT_CORES_MAX
      ? ['The bots filled their core, which adds to the latency. Let them compute less.']
      : []),
    ...(done > 0 && done < CALLS_MIN ? [`p99 rests on only ${count(done, 'call')}. Raise --for to get more.`] : []),
  ];
}

function rate(bytes: number | null): string {
  if (bytes === null) return '-';
  return bytes < 1_000 ? `${Math.round(bytes)} B/s` : `${(bytes / 1_000).toFixed(1)} kB/s`;
}

function monthly(bytes: number | null): string {
  return bytes === null ? '-' : `${grouped(Math.ceil(bytes / 1e9))} GB a month`;
}

function table<Row>(title: string, rows: readonly Row[], columns: Columns<Row>): readonly string[] {
  if (rows.length === 0) return [];
  const padded = Object.entries(columns).map(([head, cellOf], at) => {
    const cells = [head, ...rows.map(cellOf)];
    const width = Math.max(...cells.map(({ length }) => length));
    return cells.map((cell) => (at === 0 ? cell.padEnd(width) : cell.padStart(width)));
  });
  const lines = Array.from({ length: rows.length + 1 }, (_, line) => padded.map((cells) => cells[line]).join('  '));
  return [title, ...lines, ''];
}
