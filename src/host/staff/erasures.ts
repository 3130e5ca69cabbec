// `bluemarble player erase` and `player erasures`: erases players' data, and shows the progress.
//
// Once an erasure is due, logs blank the rows within a minute. The nodes' files keep the old data for some days. Each
// node reports the age of its oldest file.
import { shardsOf, wantsHomes } from '../../services/topology/homes.ts';
import { STORE_NAME } from '../../services/topology/store-plan.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { HOMES_AUDIT } from '../../wire/economy/homes.ts';
import type { GroupAudit, NodeAudit, NodeStatus } from '../../wire/status/status.ts';
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import { ERASURES_OF } from '../../wire/personal.ts';
import { latenessOf, LISTED_MAX, type Progress, REPEATED_MAX } from '../../system/erasures.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE, noWorld } from '../core/commands.ts';
import { callOrReport, callWorld, worldIn } from './calls.ts';
import type { AnswerOf } from './operator-calls.ts';
import { dateOf, type EarlierErasure, ERASE, scheduledErasure, unconfirmedErasure } from './earlier-erasure.ts';
import { erasedIn } from './erasure-list.ts';
import { playerInWorld, REMOVED_GUEST } from './find-player.ts';
import { printResult } from '../core/lines.ts';
import { operatedWorld, readNodePage } from '../machines/operators-folder.ts';
import { mostAdvancedCopies, readFact } from '../status/audits.ts';
import type { World } from '../core/world-folder.ts';

const UNDECIDED =
  'No answer came, so the erasure may or may not be recorded. `bluemarble access confirm` lists it if it is. Otherwise, repeat the command.';

const DAY_MS = 86_400_000;
const ANSWER_MS_MAX = 2_000;
/** A node may have to count its logs before it answers. */
const AUDIT_MS_MAX = 20_000;

/** Returns the world with its logs and nodes. A staff key alone doesn't give access to those. */
export function wholeWorldIn(folder: string, terminal: CommandPorts['terminal']): World | undefined {
  const world = operatedWorld(folder);
  if (world === undefined) terminal.note(`${noWorld(folder)}\n`);
  return world;
}

interface EraseRequest {
  /** Any name of the player. */
  readonly player: string;
  readonly why: string;
  readonly days: number;
  /** Cancels an erasure that hasn't begun. */
  readonly isCancelled: boolean;
}

export async function erasePlayer(
  { player: text, why, days, isCancelled }: EraseRequest,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal, clock } = ports;
  const meant = await playerInWorld(folder, text, ports);
  if (typeof meant === 'number') return meant;
  const { world, found } = meant;
  const { player, name, logIn, isRemoved } = found;
  const who = `${player} (${name ?? (isRemoved === true ? REMOVED_GUEST : logIn)})`;
  if (isCancelled) {
    const kept = await callOrReport(world, { call: 'erasures.keep', args: { player }, why }, ports, reasonFor(player));
    if (kept !== undefined) printResult(terminal, isJson, { player, isCancelled }, [`Player ${who} stays.`]);
    return kept === undefined ? EXIT_NOT_DONE : 0;
  }
  const earlier =
    (await scheduledErasure(world, { player, days, why }, clock)) ??
    (await unconfirmedErasure(world, { player, days }, clock));
  const outcome = earlier ?? (await callWorld(world, { call: ERASE, args: { player, days }, why }, clock));
  const isAsked = outcome.kind === 'waiting' || outcome.kind === 'done';
  if (isJson) terminal.print(`${JSON.stringify({ ...outcome, isRepeat: isAsked && earlier !== undefined })}\n`);
  else if (earlier === undefined) terminal.note(`${sentenceOf(outcome, player, who)}\n`);
  else terminal.note(`${repeatSentenceOf(earlier, who, clock.wallMs())}\n`);
  return isAsked ? 0 : EXIT_NOT_DONE;
}

function repeatSentenceOf(earlier: EarlierErasure, who: string, nowMs: number): string {
  if (earlier.kind === 'waiting')
    return `The erasure of player ${who} already waits for a second person, who runs \`bluemarble access confirm ${earlier.staffCall}\`.`;
  if (earlier.kind === 'rejected') return refusalOf(earlier);
  if (earlier.kind !== 'done') return "The world doesn't answer, so nothing was done: `bluemarble status` says why.";
  return earlier.value.dueAtMs <= nowMs
    ? `Player ${who} is erased already: \`bluemarble player erasures\` shows how far that is.`
    : `The erasure of player ${who} is already scheduled for ${dateOf(earlier.value.dueAtMs)}. Nothing was changed.`;
}

function sentenceOf(outcome: StaffAnswer, player: number, who: string): string {
  if (outcome.kind === 'waiting')
    return `The erasure of player ${who} needs a second person. Nothing happens before somebody else runs \`bluemarble access confirm ${outcome.staffCall}\`.`;
  if (outcome.kind === 'done')
    return `Player ${who} will be erased. Until then, \`bluemarble player erase ${player} --cancel --why …\` calls it off.`;
  if (outcome.kind !== 'rejected') return UNDECIDED;
  return reasonFor(player)(outcome.reason) ?? refusalOf(outcome);
}

function refusalOf(outcome: Extract<StaffAnswer, { kind: 'rejected' }>): string {
  return `The erasure was refused: ${outcome.reason}${outcome.detail === undefined ? '' : ` (${outcome.detail})`}.`;
}

function reasonFor(player: number): (reason: string) => string | undefined {
  return (reason) => {
    if (reason === 'already-erased')
      return `Player ${player} is erased already: \`bluemarble player erasures\` shows how far that is.`;
    return reason === 'no-erasure'
      ? `No erasure of player ${player} waits for its day. If one still needs a second person, end it with \`bluemarble access decline\`.`
      : undefined;
  };
}

/** `file` holds what `bluemarble player erasures --json` printed before the world was restored. */
export async function repeatErasures(
  { file, why }: { readonly file: string; readonly why: string },
  { folder }: Pick<AskOptions, 'folder'>,
  { terminal, clock }: CommandPorts,
): Promise<number> {
  const world = worldIn(folder, terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  const players = erasedIn(file);
  if (typeof players === 'string') {
    terminal.note(`${players}\n`);
    return EXIT_USAGE;
  }
  for (let from = 0; from < players.length; from += REPEATED_MAX) {
    const args = { players: players.slice(from, from + REPEATED_MAX) };
    const outcome = await callWorld(world, { call: 'erasures.repeat', args, why }, clock);
    if (outcome.kind !== 'waiting') {
      terminal.note(`${outcome.kind === 'rejected' ? refusalOf(outcome) : UNDECIDED}\n`);
      return EXIT_NOT_DONE;
    }
    terminal.note(
      `This needs a second person. Nothing happens before somebody else runs \`bluemarble access confirm ${outcome.staffCall}\`.\n`,
    );
  }
  return 0;
}

type Erasures = AnswerOf<'erasures.list'>;
type ListedErasure = Erasures['erasures'][number];

export interface ShownErasure extends ListedErasure {
  readonly state: 'waiting' | 'erasing' | 'in old files' | 'done';
  /** The logs that still hold data of the player. Once none does, the nodes whose files still do. */
  readonly left: readonly string[];
}

export async function listErasures({ folder, isJson }: AskOptions, ports: CommandPorts): Promise<number> {
  const { terminal } = ports;
  const world = wholeWorldIn(folder, terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  const erasures: ListedErasure[] = [];
  let logs: Erasures['logs'] = [];
  // People get the latest page, and `--json` gets all pages. Waiting erasures may fill the first page.
  for (let before: number | null = null; before !== 0;) {
    const found = await callOrReport(world, { call: 'erasures.list', args: { before } }, ports);
    if (found === undefined) return EXIT_NOT_DONE;
    const page: Erasures = found.value;
    erasures.push(...(isJson && before === null ? page.erasures.filter(({ number }) => number === 0) : page.erasures));
    logs = page.logs;
    if (!isJson) break;
    before = before === null ? Number.MAX_SAFE_INTEGER : (page.erasures.at(-1)?.number ?? 0);
  }
  const statuses = await statusesOf(world);
  logs = await Promise.all(logs.map((recorded) => currentProgress(world, recorded, ports)));
  const oldest = new Map([...statuses].map(([node, status]) => [node, oldestOf(status)]));
  const audits = await shardAuditsOf(world, statuses);
  // A node that sends no audit may have copies of any age.
  for (const [node, audit] of audits) if (audit === undefined) oldest.set(node, 0);
  const counted = [...audits.values()].flatMap((audit) => audit?.groups ?? []);
  const shown = shownErasures({ erasures, logs }, world, oldest, counted);
  printResult(
    terminal,
    isJson,
    shown,
    shown.length === 0
      ? ['No player is erased or due to be. `bluemarble access confirm` lists requests that wait for a second person.']
      : shown.map(lineFor),
  );
  if (shown.some(({ state }) => state === 'erasing')) terminal.note(hindrancesIn(statuses));
  if (shown.some(({ state }) => state === 'in old files')) terminal.note(setAsideIn(statuses));
  if (erasures.filter(({ number }) => number === 0).length >= LISTED_MAX)
    terminal.note(
      `This lists only ${LISTED_MAX} waiting erasures. \`bluemarble player who\` shows that of any player.\n`,
    );
  if (!isJson && erasures.length >= LISTED_MAX) terminal.note('To list all erasures that have begun, add --json.\n');
  return 0;
}

/** A restore takes a region's erasures back, and the record follows up to a minute later. So this asks the region. */
async function currentProgress(world: World, recorded: Progress, { clock }: CommandPorts): Promise<Progress> {
  const region = world.topology.regions.find(({ number }) => number === recorded.log)?.name;
  if (region === undefined) return recorded;
  const found = await callWorld(world, { call: 'erased.upTo', args: {}, region }, clock);
  // A refusal says nothing about the region. A silent region may have gone back.
  if (found.kind !== 'done') return found.kind === 'rejected' ? recorded : { ...recorded, upTo: 0 };
  return { ...recorded, upTo: Math.min(recorded.upTo, found.value.upTo) };
}

/** Returns a line for each node that says why it can't erase. */
export function hindrancesIn(statuses: ReadonlyMap<string, Pick<NodeStatus, 'troubles'> | undefined>): string {
  const lines = [...statuses].flatMap(([node, status]) =>
    (status?.troubles ?? []).flatMap(({ about, text }) => (about.startsWith(ERASURES_OF) ? `${node}: ${text}.\n` : [])),
  );
  return [...new Set(lines)].join('');
}

function setAsideIn(statuses: ReadonlyMap<string, NodeStatus | undefined>): string {
  const nodes = [...statuses].flatMap(([node, status]) => (status?.oldestAsideMs === undefined ? [] : node));
  if (nodes.length === 0) return '';
  return `Data that was set aside at ${nodes.join(', ')} stays until you delete it: *.aside-*, *.retired-*, *.damaged-* and lost-*.bin.\n`;
}

async function statusesOf({ folder, topology }: World): Promise<ReadonlyMap<string, NodeStatus | undefined>> {
  const statuses = await Promise.all(
    topology.nodes.map(
      (node) => readNodePage(folder, node, '/v1/status', ANSWER_MS_MAX) as Promise<NodeStatus | undefined>,
    ),
  );
  return new Map(topology.nodes.map(({ name }, place) => [name, statuses[place]]));
}

/** Asks the running nodes that hold shards. Only homes copy slots, and supervisors from before homes relay no audit. */
async function shardAuditsOf(
  { folder, topology }: World,
  statuses: ReadonlyMap<string, NodeStatus | undefined>,
): Promise<ReadonlyMap<string, NodeAudit | undefined>> {
  if (!wantsHomes(topology)) return new Map();
  const shards = new Set(shardsOf(topology).map(({ name }) => name));
  const nodes = topology.nodes.filter(({ name }) => statuses.get(name)?.groups.some(({ group }) => shards.has(group)));
  const audits = await Promise.all(nodes.map((node) => readNodePage(folder, node, '/v1/audit', AUDIT_MS_MAX)));
  return new Map(nodes.map(({ name }, place) => [name, audits[place] as NodeAudit | undefined]));
}

/** Returns the time of the oldest state on a node's disk. A silent node may have state of any age. */
function oldestOf(status: NodeStatus | undefined): number {
  if (status === undefined) return 0;
  const all = [...status.groups, ...status.copies, ...(status.store === undefined ? [] : [status.store])];
  return Math.min(status.oldestAsideMs ?? Infinity, ...all.map(({ oldestMs }) => oldestMs ?? 0));
}

export function shownErasures(
  { erasures, logs }: Erasures,
  { topology }: Pick<World, 'topology'>,
  oldest: ReadonlyMap<string, number>,
  audits: readonly GroupAudit[],
): readonly ShownErasure[] {
  const shards = new Map(
    mostAdvancedCopies(audits).map(({ group, facts }) => [
      group,
      readFact(HOMES_AUDIT.shape.value, facts[HOMES_AUDIT.name]),
    ]),
  );
  const names = [...topology.groups, ...topology.regions, { number: STORE, name: STORE_NAME }];
  const late = latenessOf(logs);
  const oldCopyMs = Math.max(0, ...[...shards.values()].map((shard) => shard?.oldCopyMs ?? 0));
  return erasures.map((erasure) => {
    const { number, dueAtMs } = erasure;
    if (number === 0) return { ...erasure, state: 'waiting', left: [] };
    // Answers to the player's last calls are remembered for a day.
    const goneMs = Math.max(dueAtMs, number <= late.upTo ? late.atMs : 0, oldCopyMs) + DAY_MS;
    const behind = names
      .filter(({ number: log, name }) => {
        const { upTo = 0, atMs = 0 } = logs.find((each) => each.log === log) ?? {};
        // Any older copy of a slot may hold the player's texts. `atMs` may be the time of a much later erasure.
        return upTo < number || (shards.get(name)?.copiedMs ?? Infinity) <= Math.min(atMs, goneMs);
      })
      .map(({ name }) => name);
    if (behind.length > 0) return { ...erasure, state: 'erasing', left: behind };
    const old = [...oldest].flatMap(([node, ms]) => (ms < goneMs ? [node] : []));
    return { ...erasure, state: old.length > 0 ? 'in old files' : 'done', left: old };
  });
}

function lineFor({ player, state, left, by, dueAtMs }: ShownErasure): string {
  const date = dateOf(dueAtMs);
  const who = by === '' ? 'asked by the player' : `asked by ${by}`;
  if (state === 'waiting') return `player ${player}  waits until ${date}, ${who}`;
  if (state === 'erasing')
    return `player ${player}  is being erased; these logs may still have something: ${left.join(', ')}`;
  if (state === 'done') return `player ${player}  erased ${date}, ${who}`;
  return `player ${player}  erased ${date}; files from before go within 4 days at ${left.join(', ')}`;
}
