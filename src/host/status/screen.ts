// Renders the live screen: groups, regions, nodes, outcomes and the crowd.
//
// `up.ts` draws it once a second on a terminal, and `bluemarble status` draws it once. It's pure: it turns a view into
// lines that fit the terminal. Lines that don't fit are dropped from the bottom, but the last events always stay.
import type { Tone } from '../../adapters/node/terminal.ts';
import type { CrowdStats } from '../../crowd/messages.ts';
import { ALL_CALLS } from '../../crowd/tally.ts';
import { problemsOf, troublesOf } from '../../wire/status/troubles.ts';
import { ageNote } from './audits.ts';
import { backupLines } from './backup-watch.ts';
import { formatDuration } from '../core/duration.ts';
import {
  byteCount,
  columnWidth,
  fit,
  grouped,
  type Line,
  milliseconds,
  type Piece,
  piece,
  roomForNames,
  rowWidth,
  shortened,
} from '../core/lines.ts';
import { ONE_COPY, presentRisks, survivedLosses } from './machine-risks.ts';
import {
  busiestGateways,
  firstAddresses,
  notableLogs,
  notableNodes,
  otherAddressLines,
  otherGatewayLines,
  otherNodeLines,
  otherZoneLines,
} from './many-nodes.ts';
import { doorSentences } from '../core/door-lines.ts';
import { gatewayLines, instanceLines, loadLines, lossLines, regionLines, storeLines } from './region-lines.ts';
import type { GroupView, NodeCondition, NodeView, WorldView } from './view.ts';
import type { HoldingsTotals } from '../../wire/status/world-view.ts';
import { hubSentences } from './homes-view.ts';
import { orderSentences } from './orders-view.ts';
import { waitingSentences } from './skipped-events.ts';
import { realmLines } from './realm-lines.ts';
import { MISSING_BACKUP } from './missing-backup.ts';
import { withFewRealms } from '../../wire/status/realm-views.ts';

export interface ScreenSize {
  readonly columns: number;
  readonly rows: number;
}

const CALLS_SHOWN_MAX = 4;
/** The room after a node's name, for its state and its memory use. */
const NODE_STATE_WIDTH = 17;
const NODE_NAME_WIDTH_MIN = 9;
/** These columns follow the names of a group and its leader. A lag follows each follower's name. */
const GROUP_FIGURES = ' TERM    COMMIT  WAIT  ';
const FOLLOWER_LAG_WIDTH: number = ':99 '.length;
/** A healthy follower may lag this much while entries are in flight. */
const LAG_HEALTHY_MAX = 100;
/** The archive takes lines in batches, so this much lag is normal. */
const ARCHIVE_LAG_MS = 5_000;
const TONES = {
  starting: 'warning',
  up: 'good',
  paused: 'warning',
  silent: 'bad',
  restarting: 'bad',
  down: 'bad',
  failed: 'bad',
  away: 'bad',
} as const satisfies Record<NodeCondition, Piece['tone']>;

/** `events` must be sorted oldest first. With `realm`, it shows the logs of no other added realm. */
export function renderScreen(
  view: WorldView,
  events: readonly string[],
  size: ScreenSize,
  realm?: string,
): readonly Line[] {
  const few = withFewRealms(view, realm);
  const regions = regionLines(notableLogs(few.regions, size.rows), size.columns, size.rows !== Infinity);
  const body: Line[] = [
    titleLine(view),
    ...warningLines(DOOR, doorSentences(view), size),
    ...realmLines(view, size.rows),
    ...groupLines(few, size.columns),
    ...regions.lines,
    ...otherZoneLines(few.regions, size.rows),
    ...instanceLines(few.regions),
    ...storeLines(view.store ?? []),
    ...gatewayLines(busiestGateways(few.gateways)),
    ...otherGatewayLines(few.gateways),
    ...nodeLines(notableNodes(view.nodes), size.columns),
    ...otherNodeLines(view.nodes),
    ...survivalLines(view, size),
    ...lossLines(view.regions),
    ...troubleLines(view, size),
    ...warningLines(CHANGE, view.unfinished ?? [], size),
    ...warningLines(NOTE, view.hasOlderShards === true ? [SWITCH_ADVICE] : [], size),
    ...warningLines(NOTE, waitingSentences(view), size),
    ...warningLines(NOTE, view.hasOneCopy === true ? [ONE_COPY] : [], size),
    ...warningLines(RISK, presentRisks(view), size),
    ...warningLines(FINDING, view.findings?.map(({ text, times }) => `${text} (runs: ${times})`) ?? [], size),
    ...warningLines(ORDERS, orderSentences(view), size),
    ...backupLines(view.backup),
    ...warningLines(BACKUP, view.lacksBackup === true ? [MISSING_BACKUP] : [], size),
    ...archiveLines(view),
    ...view.linkFaults.map((fault): Line => [piece('LINKS  ', 'faint'), piece(fault, 'bad')]),
    ...(view.inHand === undefined ? [] : [[piece('IN HAND  ', 'faint'), piece(view.inHand, 'warning')]]),
    ...outcomeLines(view, size),
    ...regions.further,
    ...loadLines(few.regions, size.columns),
    ...addressLines(firstAddresses(view.nodes), size.columns),
    ...otherAddressLines(view.nodes),
  ];
  const latest = events.slice(-2).map((event): Line => [piece(event, 'faint')]);
  const room = Math.max(1, size.rows - 1 - latest.length);
  return [...linesWithin(body, room), ...latest].map((line) => fit(line, size.columns));
}

/** Only `status` has room for this line. A live screen keeps its rows for problems. */
function survivalLines(view: WorldView, { rows }: ScreenSize): readonly Line[] {
  const losses = rows === Infinity ? survivedLosses(view) : undefined;
  return losses === undefined ? [] : [[piece('SURVIVES  ', 'faint'), piece(losses)]];
}

/** The last line counts those that don't fit. The title always stays, because it counts the problems. */
function linesWithin(body: readonly Line[], room: number): readonly Line[] {
  if (body.length <= room || room === 1) return body.slice(0, room);
  const more = `... ${body.length - room + 1} more lines: see \`bluemarble status\``;
  return [...body.slice(0, room - 1), [piece(more, 'faint')]];
}

/** Renders the view as one line, for logs and pipes. */
export function renderPlain(view: WorldView): string {
  const up = view.nodes.filter(({ condition }) => condition === 'up').length;
  const { done, rejected, unavailable, uncertain } = view.outcomesPerSecond;
  const leaders = withFewRealms(view).groups.map((each) => `${each.group} ${each.leader ?? missingLeader(each)}`);
  const parts = [
    formatDuration(view.upMs),
    `${up}/${view.nodes.length} nodes up`,
    `led by ${leaders.join(', ')}`,
    `per second ${grouped(done)} done, ${grouped(rejected)} rejected, ` +
      `${grouped(unavailable)} unavailable, ${grouped(uncertain)} uncertain`,
  ];
  const trouble = troubleWords(view);
  if (view.maintenance?.isOn === true) parts.push('maintenance is on');
  if (trouble !== undefined) parts.push(trouble);
  const [change, ...further] = view.unfinished ?? [];
  if (change !== undefined) parts.push(further.length === 0 ? change : `${change} (and ${further.length} more)`);
  if (view.crowd !== undefined) parts.push(renderCrowd(view.crowd));
  return parts.join(' | ');
}

/** Counts what test players did. It omits crafts and messages until there are some: the world may lack both. */
export function deeds({ trades, crafted, said }: Pick<CrowdStats, 'trades' | 'crafted' | 'said'>): string {
  const crafts = crafted === 0 ? '' : `, ${grouped(crafted)} crafts`;
  const messages = said === 0 ? '' : `, ${grouped(said)} messages`;
  return `${grouped(trades)} trades${crafts}${messages}`;
}

/** Renders the crowd's statistics as one line. */
export function renderCrowd(stats: CrowdStats): string {
  const all = stats.calls.find(({ call }) => call === ALL_CALLS);
  const joined = `${grouped(stats.joined)} of ${grouped(stats.players)}`;
  const players = `${joined} players, ${deeds(stats)}`;
  if (all === undefined) return players;
  const { perSecond, p50Ms, p99Ms } = all.recent;
  const times = `p50 ${milliseconds(p50Ms)} ms, p99 ${milliseconds(p99Ms)} ms`;
  return `${players}, ${grouped(perSecond)} calls/s, ${times}`;
}

/** Starts with the overall health, because an operator may have no time to read more. */
function titleLine(view: WorldView): Line {
  const up = view.nodes.filter(({ condition }) => condition === 'up').length;
  const players = view.regions.reduce((sum, region) => sum + region.players, 0);
  const { connections = 0 } = view;
  const connected = connections > players ? `, ${grouped(connections)} connected` : '';
  const problems = problemsOf(view).length;
  const isStarting = view.nodes.some(({ condition }) => condition === 'starting');
  const isLevel = view.regions.every(({ copies }) => copies.every(({ isHealthy }) => isHealthy));
  const isSafe = presentRisks(view).length === 0;
  const well = isSafe ? piece('All is well', 'good') : piece('All is well, but see RISK', 'warning');
  const settled = isLevel ? well : piece('Catching up', 'warning');
  const calm = (view.unfinished?.length ?? 0) === 0 ? settled : piece('Changing', 'warning');
  const health = isStarting ? piece('Starting', 'warning') : calm;
  return [
    problems === 0 ? health : piece(`${problems} PROBLEM${problems === 1 ? '' : 'S'}`, 'bad'),
    piece('  '),
    piece(`${up} of ${view.nodes.length} nodes`, up === view.nodes.length ? 'good' : 'bad'),
    piece(`  ${grouped(players)} players${connected}  ${view.world} up ${formatDuration(view.upMs)}`),
  ];
}

/** Shows only the log that lags most. */
function archiveLines({ archive = [] }: WorldView): readonly Line[] {
  const [oldest] = archive.toSorted((a, b) => b.lagMs - a.lagMs);
  if (oldest === undefined) return [];
  const { log, lagMs } = oldest;
  const lag = lagMs === 0 ? 'has all' : `is ${formatDuration(lagMs)} behind in ${log}`;
  return [[piece('ARCHIVE  ', 'faint'), piece(lag, lagMs > ARCHIVE_LAG_MS ? 'warning' : 'plain')]];
}

/** The longest allowed name, and the resulting widths of the columns that hold names. */
interface GroupWidths {
  readonly name: number;
  readonly group: number;
  readonly leader: number;
}

function groupLines({ groups, leaderChanges }: WorldView, columns: number): readonly Line[] {
  const widths = groupWidths(groups, columns);
  const names = `${'GROUP'.padEnd(widths.group)}${'LEADER'.padEnd(widths.leader)}`;
  const changes = `(${grouped(leaderChanges)} leader change${leaderChanges === 1 ? '' : 's'})`;
  return [
    [piece(`${names}${GROUP_FIGURES}LAG OF FOLLOWERS  ${changes}`, 'faint')],
    ...groups.map((group) => groupLine(group, widths)),
  ];
}

function groupWidths(groups: readonly GroupView[], columns: number): GroupWidths {
  const names = groups.map(({ group }) => group);
  const members = groups.flatMap((group) => group.members.map(({ name }) => name));
  const at = (name: number): GroupWidths => ({
    name,
    group: columnWidth('ECONOMY ', names, name),
    leader: columnWidth('GLOBAL-1 ', members, name),
  });
  const name = roomForNames(columns - GROUP_FIGURES.length, (max) => {
    const { group, leader } = at(max);
    const followers = groups.map((each) => {
      return rowWidth(
        each.members.map((member) => shortName(member.name)),
        max,
        FOLLOWER_LAG_WIDTH,
      );
    });
    return group + leader + Math.max(0, ...followers);
  });
  return at(name);
}

function missingLeader({ mayHaveLeader }: GroupView): string {
  return mayHaveLeader === true ? '?' : 'nobody';
}

function groupLine(group: GroupView, widths: GroupWidths): Line {
  const followers = group.members.filter(({ name }) => name !== group.leader);
  const name = group.leader === undefined ? missingLeader(group) : shortened(group.leader, widths.name);
  const leader = name.padEnd(widths.leader);
  return [
    piece(shortened(group.group, widths.name).padEnd(widths.group)),
    piece(leader, group.leader === undefined ? 'bad' : 'good'),
    piece(String(group.term).padStart(5)),
    piece(grouped(group.commit).padStart(10)),
    piece(`${grouped(group.waiting).padStart(6)}  `),
    ...followers.map(({ name: of, lag }) => {
      const tone = lag === undefined ? 'bad' : lag <= LAG_HEALTHY_MAX ? 'plain' : 'warning';
      const shown = shortened(shortName(of), widths.name);
      return piece(`${shown}:${lag === undefined ? '?' : grouped(lag)} `, tone);
    }),
  ];
}

/** Returns the state to show after a node's name: its process's condition, unless a worse state is reported. */
function stateOf({ condition, standing, seesMajority }: NodeView): Piece {
  if (condition === 'up' && !seesMajority) return piece('sees no majority', 'bad');
  const isDoubted = condition === 'up' && standing !== undefined && standing !== 'trusted';
  if (isDoubted) return piece(standing, standing === 'failed' ? 'bad' : 'warning');
  return piece(condition, TONES[condition]);
}

/** Puts as many nodes on a line as fit. Each has its condition, and its memory use if there is room. */
function nodeLines(nodes: readonly NodeView[], columns: number): readonly Line[] {
  const names = nodes.map(({ name }) => name);
  const at = (max: number): number => Math.max(NODE_NAME_WIDTH_MIN, columnWidth('', names, max));
  // Fit at least two on a line. Otherwise nodes with long names would fill the screen.
  const half = Math.max(Math.floor(columns / 2), NODE_NAME_WIDTH_MIN + NODE_STATE_WIDTH);
  const max = roomForNames(half, (room) => at(room) + NODE_STATE_WIDTH);
  const nameWidth = at(max);
  const perLine = Math.max(1, Math.floor(columns / (nameWidth + NODE_STATE_WIDTH)));
  const lines: Line[] = [];
  for (let from = 0; from < nodes.length; from += perLine) {
    const some = nodes.slice(from, from + perLine);
    lines.push(some.flatMap((node) => nodePieces(node, shortened(node.name, max).padEnd(nameWidth))));
  }
  return lines;
}

function nodePieces(node: NodeView, name: string): readonly Piece[] {
  const state = stateOf(node);
  const room = NODE_STATE_WIDTH - state.text.length;
  const memory = node.residentBytes === undefined ? '' : ` ${byteCount(node.residentBytes)}`;
  const rest = memory.length < room ? memory : '';
  return [piece(name), state, piece(rest.padEnd(Math.max(1, room)))];
}

/** Lists the addresses that players connect to, ready to copy. It puts as many on a line as fit. */
function addressLines(nodes: readonly NodeView[], columns: number): readonly Line[] {
  const gateways = nodes.filter(({ playersAt }) => playersAt !== undefined);
  const nameWidth = Math.max(0, ...gateways.map(({ name }) => name.length));
  const texts = gateways.map(({ name, url, playersAt }) => `${name.padEnd(nameWidth)} ${url ?? playersAt}`);
  const width = Math.max(0, ...texts.map(({ length }) => length)) + 2;
  const perLine = Math.max(1, Math.floor((columns + 2) / width));
  const lines: Line[] = texts.length === 0 ? [] : [[piece('PLAYERS CONNECT TO', 'faint')]];
  for (let from = 0; from < texts.length; from += perLine) {
    const some = texts.slice(from, from + perLine).map((text) => text.padEnd(width));
    lines.push([piece(some.join('').trimEnd())]);
  }
  return lines;
}

function outcomeLines(view: WorldView, size: ScreenSize): readonly Line[] {
  const { done, rejected, unavailable, uncertain } = view.outcomesPerSecond;
  const lines: Line[] = [
    [
      piece('OUTCOMES/S  ', 'faint'),
      piece(`done ${grouped(done)}`, 'good'),
      piece(`  rejected ${grouped(rejected)}`),
      piece(`  unavailable ${grouped(unavailable)}`, unavailable > 0 ? 'warning' : 'plain'),
      piece(`  uncertain ${grouped(uncertain)}`, uncertain > 0 ? 'warning' : 'plain'),
    ],
  ];
  const { crowd, holdings } = view;
  if (holdings !== undefined)
    lines.push(holdingsLine(holdings), ...stackLines(holdings), ...ageLines(holdings), ...asideLines(holdings));
  lines.push(...warningLines(HUB, hubSentences(view.homes ?? []), size, 'faint'));
  if (crowd === undefined) return lines;
  const busiest = crowd.calls
    .filter(({ call }) => call !== ALL_CALLS)
    .sort((a, b) => b.recent.perSecond - a.recent.perSecond)
    .slice(0, CALLS_SHOWN_MAX);
  const joined = `${grouped(crowd.joined)} of ${grouped(crowd.players)}`;
  return [
    ...lines,
    [piece(`TEST PLAYERS  ${joined}, ${deeds(crowd)}`)],
    [piece(`${'CALL'.padEnd(18)}${callHead()}`, 'faint')],
    ...busiest.map((summary): Line => {
      const { perSecond, p50Ms, p99Ms, maxMs } = summary.recent;
      const times = [p50Ms, p99Ms, maxMs].map((value) => milliseconds(value).padStart(10));
      return [piece(summary.call.padEnd(18)), piece(perSecond.toFixed(1).padStart(8) + times.join(''))];
    }),
  ];
}

/** The age gets its own line, because large totals fill theirs. */
function ageLines({ ageMs }: HoldingsTotals): readonly Line[] {
  const note = ageNote(ageMs);
  return note === '' ? [] : [[piece(`     ${note}`, 'faint')]];
}

function holdingsLine({ gold, items, between }: HoldingsTotals): Line {
  return (
    [
      ['GOLD', gold],
      ['ITEMS', items],
    ] as const
  ).flatMap(([name, totals]): Line => {
    const { expected, counted } = totals;
    const isWhole = counted === expected && (between?.miscounts ?? 0) === 0;
    const text = `${grouped(expected)} expected, ${grouped(counted)} counted   `;
    return [piece(`${name}  `, 'faint'), piece(text, isWhole ? 'plain' : 'bad')];
  });
}

function stackLines({ stacks = [] }: HoldingsTotals): readonly Line[] {
  if (stacks.length === 0) return [];
  const wrong = stacks.filter(({ expected, counted }) => expected !== counted).map(({ kind }) => kind);
  const text = wrong.length === 0 ? 'each counted as expected' : `wrong sums of ${wrong.join(', ')}`;
  const kinds = `${grouped(stacks.length)} ${stacks.length === 1 ? 'kind' : 'kinds'}`;
  return [[piece('STACKS  ', 'faint'), piece(`${kinds}, ${text}`, wrong.length === 0 ? 'plain' : 'bad')]];
}

/** Shows how much of that gold and those items is set aside, or in transit between shards. */
function asideLines({ gold, items, between }: HoldingsTotals): readonly Line[] {
  const parts = [
    ['SET ASIDE', gold.setAside ?? 0, items.setAside ?? 0],
    ['BETWEEN SHARDS', between?.gold ?? 0, between?.items ?? 0],
  ] as const;
  const shown = parts.filter(([, some, others]) => some + others > 0);
  if (shown.length === 0) return [];
  return [
    shown.flatMap(([name, some, others]): Line => {
      return [piece(`${name}  `, 'faint'), piece(`${grouped(some)} gold, ${grouped(others)} items   `)];
    }),
  ];
}

function callHead(): string {
  const columns = ['P50 MS', 'P99 MS', 'MAX MS'];
  return '/S'.padStart(8) + columns.map((column) => column.padStart(10)).join('');
}

function shortName(name: string): string {
  return name.replace(/^global-/, 'g');
}

const HEAD = 'TROUBLE  ';
const HUB = 'IN THE HUB  ';
const ORDERS = 'ORDERS   ';
const FINDING = 'FINDING  ';
const RISK = 'RISK     ';
const BACKUP = 'BACKUP   ';
const DOOR = 'DOOR     ';
const NOTE = 'NOTE     ';
const SWITCH_ADVICE =
  'The shards use the older protocol, so your rules all run in the hub. Run `bluemarble shard switch`';
const CHANGE = 'CHANGE   ';
const HELP = 'HELP     ';
const RUNBOOK = 'docs/operate/runbook.md';
/** Limits the trouble lines on a live screen. `bluemarble status` shows them all. */
const SCREEN_LINES_MAX = 5;
const TEXT_WIDTH_MIN = 20;

/**
 * Lists the problems in whole sentences, then the runbook entries that help. A live screen shows only the first lines.
 */
function troubleLines(view: WorldView, size: { columns: number; rows: number }): readonly Line[] {
  const problems = problemsOf(view);
  if (problems.length === 0) return [];
  const width = Math.max(TEXT_WIDTH_MIN, size.columns - HEAD.length);
  const entries = new Set(problems.map(({ entry }) => entry));
  const lines = [
    ...problems.flatMap(({ text }) =>
      wrapped(text, width).map((part, at): Line => [piece(at === 0 ? HEAD : blank, 'bad'), piece(part)]),
    ),
    ...wrapped(`${RUNBOOK}: ${[...entries].join('; ')}`, width).map((part, at): Line => [
      piece(at === 0 ? HELP : blank, 'faint'),
      piece(part),
    ]),
  ];
  return firstLines(lines, size);
}

/** Lists unfinished changes or risks. A live screen shows only the first ones. */
function warningLines(
  head: string,
  texts: readonly string[],
  size: ScreenSize,
  tone: Tone = 'warning',
): readonly Line[] {
  const width = Math.max(TEXT_WIDTH_MIN, size.columns - head.length);
  const lines = texts.flatMap((text) =>
    wrapped(text, width).map((part, at): Line => [
      piece((at === 0 ? head : '').padEnd(head.length), tone),
      piece(part),
    ]),
  );
  return firstLines(lines, size);
}

function firstLines(lines: readonly Line[], { rows }: ScreenSize): readonly Line[] {
  if (rows === Infinity || lines.length <= SCREEN_LINES_MAX) return lines;
  const more: Line = [piece(blank), piece('... and more: see `bluemarble status`', 'faint')];
  return [...lines.slice(0, SCREEN_LINES_MAX - 1), more];
}

/** Summarizes the troubles in a few words, or returns `undefined` if there are none. */
function troubleWords(view: WorldView): string | undefined {
  const [first, ...others] = troublesOf(view);
  if (first === undefined) return undefined;
  return `trouble at ${first}${others.length === 0 ? '' : ` (and ${others.length} more)`}`;
}

const blank: string = ' '.repeat(HEAD.length);

/** Wraps text between words. A word that is too long, such as a path, is cut at the end of the line. */
function wrapped(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  let rest = text;
  while (rest.length > width) {
    const blankAt = rest.lastIndexOf(' ', width);
    const end = blankAt > 0 ? blankAt : width;
    lines.push(rest.slice(0, end));
    rest = rest.slice(end).trimStart();
  }
  return [...lines, rest];
}
