// Builds the report at the end of a run: what happened, and whether every guarantee held.
//
// `up.ts` passes in the findings. It prints `describeReport` for people, or the report as JSON for scripts. It exits
// with code 0 only if `ok` is true. This file is pure.
import type { CrowdResult } from '../../crowd/messages.ts';
import { ALL_CALLS } from '../../crowd/tally.ts';
import type { OutcomeCounts } from '../../wire/status/status.ts';
import { isBalanced, unbalancedStacks } from '../../wire/status/troubles.ts';
import type { CallSummary } from '../../wire/status/world-view.ts';
import type { ReplicaStanding } from './agreement.ts';
import { formatDuration } from '../core/duration.ts';
import { grouped, type Line, milliseconds, type Piece, piece } from '../core/lines.ts';
import { deeds } from './screen.ts';
import type { NodeFacts } from './view.ts';
import type { HoldingsTotals, Totals } from '../../wire/status/world-view.ts';

export interface Invariant {
  readonly name: string;
  readonly held: boolean;
  /** The check was skipped, because the run was too short to show anything. */
  readonly isUnshown?: true;
  /** One sentence about the finding, or an empty string. */
  readonly detail: string;
}

export interface Findings {
  readonly world: string;
  /** The time from the command until the last node was ready. */
  readonly startMs: number;
  readonly durationMs: number;
  /** How many test players were requested. It's 0 for a world without a crowd. */
  readonly players: number;
  /** It's `undefined` if there was no crowd, or the crowd returned no result. */
  readonly crowd: CrowdResult | undefined;
  /** The last count of the world's gold and items, or `undefined` if no copy could be counted. */
  readonly holdings: HoldingsTotals | undefined;
  readonly leaderChanges: number;
  /** How often a region got another primary. `lostEntries` counts the log entries lost that way. */
  readonly promotions: number;
  readonly lostEntries: number;
  readonly nodes: readonly NodeFacts[];
  readonly replicas: readonly ReplicaStanding[];
}

export interface Report extends Omit<Findings, 'players' | 'crowd' | 'holdings' | 'nodes'> {
  readonly ok: boolean;
  /** How many test players joined. `playersWanted` is how many were requested. */
  readonly players: number;
  readonly playersWanted: number;
  readonly trades: number;
  readonly crafted: number;
  readonly said: number;
  readonly outcomes: OutcomeCounts;
  readonly calls: readonly Omit<CallSummary, 'recent'>[];
  /** The test players' expected and counted totals. Without test players, they cover the whole world. */
  readonly gold: Totals | undefined;
  readonly items: Totals | undefined;
  readonly invariants: readonly Invariant[];
}

export function reportOf(findings: Findings): Report {
  const { crowd, holdings, nodes, players: playersWanted, ...seen } = findings;
  const calls = (crowd?.stats.calls ?? []).map(({ recent: _, ...call }) => call);
  const { done = 0, rejected = 0, unavailable = 0, uncertain = 0 } = calls.find(({ call }) => call === ALL_CALLS) ?? {};
  const { joined: players = 0, trades = 0, crafted = 0, said = 0 } = crowd?.stats ?? {};
  const invariants = [
    ...(playersWanted > 0 ? crowdInvariants(crowd) : []),
    ...(holdings === undefined ? [] : [booksInvariant(holdings)]),
    ...seen.replicas.map(replicaInvariant),
    nodesInvariant(nodes),
  ];
  return {
    ok: invariants.every(({ held }) => held),
    ...seen,
    players,
    playersWanted,
    trades,
    crafted,
    said,
    outcomes: { done, rejected, unavailable, uncertain },
    calls,
    gold: crowd?.comparison?.gold ?? holdings?.gold,
    items: crowd?.comparison?.items ?? holdings?.items,
    invariants,
  };
}

/** Formats the report for people: what happened, then each invariant with its verdict. */
export function describeReport(report: Report): readonly Line[] {
  const { done, rejected, unavailable, uncertain } = report.outcomes;
  const lines: Line[] = [
    [piece('REPORT', 'strong'), piece(`  ${report.world}, ${formatDuration(report.durationMs)}`)],
    [piece(startAndChanges(report))],
  ];
  if (report.playersWanted > 0) {
    lines.push(
      [piece(`${playersOf(report)}, ${deeds(report)}`)],
      [
        piece(`outcomes: ${grouped(done)} done, ${grouped(rejected)} rejected, `),
        piece(`${grouped(unavailable)} unavailable, ${grouped(uncertain)} uncertain`),
      ],
      ...callLines(report.calls),
      ...totalsLines(report),
    );
  }
  lines.push(...report.invariants.map(describeInvariant), [conclusionOf(report)]);
  return lines;
}

export function describeInvariant(invariant: Invariant): Line {
  const { name, detail } = invariant;
  return [verdictOn(invariant), piece(name), piece(detail === '' ? '' : `: ${detail}`, 'faint')];
}

function verdictOn({ held, isUnshown }: Invariant): Piece {
  if (isUnshown) return piece('  skipped ', 'warning');
  return held ? piece('  ok      ', 'good') : piece('  FAILED  ', 'bad');
}

function conclusionOf({ ok, invariants }: Report): Piece {
  if (!ok) return piece('Some checks failed.', 'bad');
  const isWhole = invariants.every(({ isUnshown }) => isUnshown !== true);
  return piece(isWhole ? 'No problems found.' : 'No problems found. Some checks were skipped.', 'good');
}

function startAndChanges({ startMs, leaderChanges, promotions, lostEntries }: Report): string {
  const start = `ready after ${formatDuration(startMs)}, leader changes ${leaderChanges}`;
  const entries = lostEntries === 1 ? '1 entry' : `${grouped(lostEntries)} entries`;
  const cost = promotions === 0 ? '' : `, which cost ${entries}`;
  return `${start}, promotions ${promotions}${cost}`;
}

function playersOf({ players, playersWanted }: Report): string {
  const came = players === playersWanted ? '' : `${grouped(players)} of `;
  return `${came}${grouped(playersWanted)} players`;
}

const CHECKED = 'the test players could check the world';

function crowdInvariants(crowd: CrowdResult | undefined): readonly Invariant[] {
  if (crowd === undefined) {
    const detail = 'the test players stopped without a report';
    return [{ name: CHECKED, held: false, detail }];
  }
  const { comparison, stats, absent } = crowd;
  if (comparison === undefined) {
    return [{ name: CHECKED, held: false, detail: 'the world stopped before they could count what they own' }];
  }
  const { gold, items, differences, described, uncertain } = comparison;
  return [
    {
      name: 'all test players could log in',
      held: absent === 0,
      detail: comingDetail(absent, stats),
    },
    tradesInvariant(stats, stats.joined > 0 && gold.expected === 0 && items.expected === 0),
    totalsInvariant('gold is neither made nor lost', gold),
    totalsInvariant('items are neither made nor lost', items),
    {
      name: 'every player owns what was acknowledged',
      held: differences === 0,
      detail:
        differences > 0
          ? `${differences} differences: ${described.slice(0, 3).join('; ')}`
          : uncertain > 0
            ? `${uncertain} uncertain outcomes either happened or did not`
            : '',
    },
  ];
}

/** Fails if no trade succeeded and some got no answer. It's skipped if nobody tried to trade. */
function tradesInvariant({ trades, calls }: CrowdResult['stats'], ownNothing: boolean): Invariant {
  const unanswered = calls
    .filter(({ call }) => call === 'trade.give' || call === 'trade.accept')
    .reduce((sum, { unavailable, uncertain }) => sum + unavailable + uncertain, 0);
  const name = 'players traded';
  if (trades === 0 && unanswered === 0) {
    const isRefused = calls.some(({ call, rejected }) => call === 'trade.give' && rejected > 0);
    const why = isRefused ? 'the world refused their gifts' : 'the run ended before the first trade';
    const detail = ownNothing ? 'they have no gold or items' : why;
    return { name, held: true, isUnshown: true, detail };
  }
  return { name, held: trades > 0, detail: `${grouped(trades)} trades were acknowledged` };
}

/** Players who hadn't joined by the end aren't a failure, but must not look as if they had played. */
function comingDetail(absent: number, { joined, players }: CrowdResult['stats']): string {
  if (absent > 0) return `${grouped(absent)} of ${grouped(players)} could not`;
  const late = players - joined;
  return late > 0 ? `the run ended before the other ${grouped(late)} tried` : '';
}

function totalsInvariant(name: string, { expected, counted }: Totals): Invariant {
  const detail = `expected ${grouped(expected)}, counted ${grouped(counted)}`;
  return { name, held: expected === counted, detail };
}

function booksInvariant(totals: HoldingsTotals): Invariant {
  const { gold, items, between } = totals;
  const { miscounts = 0, commands = 0 } = between ?? {};
  return {
    name: 'all gold and items of the world are accounted for',
    held: isBalanced(totals),
    detail:
      `gold ${grouped(gold.expected)} minted, ${grouped(gold.counted)} held; ` +
      `items ${grouped(items.expected)} minted, ${grouped(items.counted)} held` +
      unbalancedStacks(totals) +
      (between === undefined ? '' : `; ${grouped(commands)} trades between shards under way`) +
      (miscounts === 0 ? '' : `; ${grouped(miscounts)} deliveries between shards differ from what was sent`),
  };
}

function replicaInvariant(standing: ReplicaStanding): Invariant {
  const { group, compared, members, trailing, index, isEqual } = standing;
  const away = trailing === 0 ? '' : `, ${trailing} still behind`;
  return {
    name: `the copies of ${group} agree`,
    held: isEqual,
    // A single copy has nothing to be compared with.
    ...(isEqual && compared < 2 ? { isUnshown: true } : {}),
    detail: `${compared} of ${members} compared at index ${grouped(index)}${away}`,
  };
}

function nodesInvariant(nodes: readonly NodeFacts[]): Invariant {
  const itself = nodes.filter(({ selfExits }) => selfExits > 0);
  const killed = nodes.filter(({ outsideEnds }) => outsideEnds > 0);
  return {
    name: 'no node ended by itself',
    held: itself.length === 0,
    detail: [
      ...itself.map(({ name, selfExits, lastExit }) => `${name} ended ${times(selfExits)} (${lastExit})`),
      ...killed.map(({ name, outsideEnds }) => `${name} was killed from outside ${times(outsideEnds)}`),
    ].join(', '),
  };
}

function times(count: number): string {
  return count === 1 ? 'once' : `${count} times`;
}

function callLines(calls: Report['calls']): readonly Line[] {
  const columns = ['DONE', 'REJECTED', 'UNAVAIL.', 'UNCERT.', 'P50 MS', 'P99 MS', 'MAX MS'];
  const row = (first: string, cells: readonly string[]): string =>
    first.padEnd(17) + cells.map((cell) => cell.padStart(9)).join('');
  return [
    [piece(row('CALL', columns), 'faint')],
    ...calls.map((call): Line => {
      const counts = [call.done, call.rejected, call.unavailable, call.uncertain].map(grouped);
      const times = [call.p50Ms, call.p99Ms, call.maxMs].map(milliseconds);
      return [piece(row(call.call, [...counts, ...times]))];
    }),
  ];
}

function totalsLines({ gold, items }: Report): readonly Line[] {
  return (
    [
      ['gold', gold],
      ['items', items],
    ] as const
  ).flatMap(([what, totals]): Line[] => {
    if (totals === undefined) return [];
    const text = `${what}: expected ${grouped(totals.expected)}, counted ${grouped(totals.counted)}`;
    return [[piece(text, totals.expected === totals.counted ? 'good' : 'bad')]];
  });
}
