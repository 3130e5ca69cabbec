// Reads the history of a player, an item or the studio's staff from the audit logs in one folder.
//
// `audit.ts` shows it, and `machine-questions.ts` sends it to other machines. It finds the lines through the index of
// each file, and asks no node. So the world may be running or stopped.
import { type AuditFile, auditFilesBeyond } from '../../adapters/node/audit/audit-log-file.ts';
import { auditPages, type ReadLines } from '../../adapters/node/audit/audit-log-pages.ts';
import { namesIn } from '../../adapters/node/files/process-files.ts';
import { type AuditLine, type Fact, isDeparture, linesByCause, type Move } from '../../wire/staff/audit-log.ts';
import { PROPS_FACT } from '../../wire/economy/goods.ts';
import { isRegionOrZone } from '../../services/topology/growth.ts';
import { lineKey, searchFor, staffCommandKey } from './line-keys.ts';
import { commandsIn, type StaffCall, StaffHistory } from './staff-history.ts';
import { findWorld, isHere } from '../core/world-folder.ts';
import { type LogSpan, ReadSpans } from '../../wire/staff/audit-spans.ts';
import { canHold } from '../../wire/topology/node-kinds.ts';
import { isBagNumber, ownerText } from '../../wire/economy/bags.ts';

/** The largest expected skew between the clocks of two logs. */
const CLOCKS_MS_MAX = 100;

/** `staff` selects everything that the studio's people and programs did, and `topology` its changes. Both have `id` 0. */
export type Subject = { readonly kind: 'player' | 'item' | 'staff' | 'topology'; readonly id: number };

/** A line with the group that decided it. */
export interface GroupAuditLine extends AuditLine {
  readonly group: string;
}

/** For each log, the last position to skip. */
export type LogPositions = Readonly<Record<string, number>>;

/** Returns one line for each command about the subject, without duplicates, sorted by time and log position. */
export function storyOf({ kind, id }: Subject, lines: Iterable<GroupAuditLine>): readonly GroupAuditLine[] {
  const found = new Map<string, GroupAuditLine>();
  for (const { group, facts: all = [], ...entry } of lines) {
    for (const line of linesByCause(entry)) {
      const moves = line.moves.filter((move) => isAbout({ kind, id }, move));
      const { order, call, commandId } = line;
      if (moves.length === 0) continue;
      found.set(`${group} ${order} ${call} ${commandId}`, { group, ...line, moves });
    }
    const facts = all.filter((fact) => isPropsOf({ kind, id }, fact));
    if (facts.length === 0) continue;
    // Facts belong to the whole entry, so they get a line of their own.
    const { shares: _, ...whole } = entry;
    found.set(`${group} ${entry.order} facts`, { group, ...whole, moves: [], facts });
  }
  // Release 0.1.0 wrote no event names. Its stored audit log and a newer one may hold the same entry.
  const movesOf = ({ group, order, moves }: GroupAuditLine): string => `${group} ${order} ${JSON.stringify(moves)}`;
  const named = new Set([...found.values()].filter(({ call }) => call !== '').map(movesOf));
  const all = [...found.values()].filter((line) => line.call !== '' || !named.has(movesOf(line)));
  return all.sort((a, b) => a.atMs - b.atMs || a.order - b.order);
}

interface Leg {
  readonly group: string;
  readonly atMs: number;
  readonly move: Move;
}

/**
 * Removes transfers between the economy's shards, because the goods keep their owner and players don't see them. A
 * transfer that hasn't arrived yet stays.
 */
export function withoutShardTransfers(story: readonly GroupAuditLine[]): readonly GroupAuditLine[] {
  const legs = new Map<string, Leg[]>();
  for (const { group, atMs, moves } of story) {
    for (const move of moves) {
      if (move.from !== 0 && !isDeparture(move)) continue;
      const thing = travellingIn(move);
      const known = legs.get(thing);
      if (known === undefined) legs.set(thing, [{ group, atMs, move }]);
      else known.push({ group, atMs, move });
    }
  }
  const over = new Set([...legs.values()].flatMap(journeysIn));
  return story.flatMap((line) => {
    const moves = line.moves.filter((move) => !over.has(move));
    return moves.length === 0 && line.facts === undefined ? [] : [{ ...line, moves }];
  });
}

/** Pairs the departures of one item or one amount with its arrivals. The world created any unpaired arrival. */
function journeysIn(legs: readonly Leg[]): readonly Move[] {
  const [away, come, over]: [Leg[], Leg[], Move[]] = [[], [], []];
  const meet = (arrival: Leg, mayBe: (departure: Leg) => boolean): boolean => {
    const place = away.findLastIndex((departure) => departure.group !== arrival.group && mayBe(departure));
    if (place < 0) return false;
    over.push(arrival.move, ...away.splice(place, 1).map(({ move }) => move));
    return true;
  };
  for (const leg of legs) {
    if (isDeparture(leg.move)) away.push(leg);
    else if (!meet(leg, () => true)) come.push(leg);
  }
  // Each log has its own clock, so an arrival may seem to come first.
  for (const leg of come) meet(leg, ({ atMs }) => atMs >= leg.atMs && atMs <= leg.atMs + CLOCKS_MS_MAX);
  return over;
}

/** Returns a key that a departure from one shard shares with its arrival in another. */
export function travellingIn(move: Move): string {
  const thing = 'gold' in move ? `${move.gold} gold` : 'count' in move ? `${move.count} of ${move.kind}` : move.item;
  return `${move.from + move.to} ${thing}`;
}

export interface Story {
  readonly lines: readonly GroupAuditLine[];
  /** The staff calls that caused one of these lines, and those about the player. */
  readonly staff: readonly StaffCall[];
  /** Whether a limit has left older lines out. */
  readonly isCut: boolean;
  /** The parts of the logs that were read. */
  readonly spans: readonly LogSpan[];
}

/** This limit applies to each node's copy of each log. */
export interface StoryLimit {
  /** Only this many of the newest lines about the subject are kept. */
  readonly lines: number;
  /** Only earlier lines count. */
  readonly beforeMs?: number | null;
  /** These select calls of the staff log: by this person, and about this player. */
  readonly by?: string | null;
  readonly player?: number | null;
}

/** Returns whether the limit wants a line of this time, with this staff call. */
export function isWithin({ beforeMs, by, player }: StoryLimit, atMs: number, staff?: StaffCall): boolean {
  if (atMs >= (beforeMs ?? Infinity)) return false;
  const isBy = (by ?? staff?.by) === staff?.by || by === staff?.confirmedBy;
  return isBy && (player ?? staff?.player) === staff?.player;
}

const NO_LIMIT: StoryLimit = { lines: Infinity };

/** Reads the audit logs of all global nodes on this machine. The result is empty if the folder has no world. */
export async function storyIn(
  folder: string,
  subject: Subject,
  after: LogPositions = {},
  limit: StoryLimit = NO_LIMIT,
): Promise<Story> {
  const copies = auditCopiesIn(folder, 'global', after);
  const keys = keysOf(subject);
  const story = await storyInCopies(subject, { copies, search: searchFor(keys) }, limit);
  // Only the lines name the staff calls that caused them, and those calls may be in another log.
  const causes = [...commandsIn(story.lines)].flatMap((command) => staffCommandKey(command) ?? []);
  if (causes.length === 0) return story;
  return storyInCopies(subject, { copies, search: searchFor([...keys, ...causes]) }, limit);
}

function keysOf({ kind, id }: Subject): readonly number[] {
  if (kind === 'player') return [lineKey('owner', id), lineKey('staffAbout', id)];
  return [kind === 'item' ? lineKey('item', id) : lineKey('staff', 0)];
}

async function storyInCopies(
  subject: Subject,
  { copies, search }: { readonly copies: ReturnType<typeof auditCopiesIn>; readonly search: ReadLines },
  limit: StoryLimit,
): Promise<Story> {
  const history = new StaffHistory();
  const spans: LogSpan[] = [];
  let lines: readonly GroupAuditLine[] = [];
  let isCut = false;
  for (const [group, files] of copies) {
    const found = await storyInCopy(subject, { group, files, history, search }, limit);
    lines = storyOf(subject, [...lines, ...found.lines]);
    isCut ||= found.isCut;
    spans.push(...found.spans);
  }
  const staff = history.of(subject, lines).filter((call) => isWithin(limit, call.atMs, call));
  if (subject.id !== 0 || staff.length <= limit.lines) return { lines, staff, isCut, spans };
  return { lines, staff: staff.slice(-limit.lines), isCut: true, spans };
}

interface CopySearch {
  readonly group: string;
  readonly files: readonly AuditFile[];
  readonly history: StaffHistory;
  readonly search: ReadLines;
}

/** Reads one node's copy of one log, and adds its staff calls to `history`. */
async function storyInCopy(
  subject: Subject,
  { group, files, history, search }: CopySearch,
  limit: StoryLimit,
): Promise<Omit<Story, 'staff'>> {
  const lines: GroupAuditLine[] = [];
  let isCut = false;
  const read = new ReadSpans(group, Math.max(0, files[0]?.place ?? 0));
  for await (const page of auditPages(files, search)) {
    read.note(page);
    for (const line of storyOf(subject, history.reading(page.map((each) => ({ group, ...each })))))
      if (isWithin(limit, line.atMs)) lines.push(line);
    if (lines.length <= limit.lines) continue;
    lines.splice(0, lines.length - limit.lines);
    isCut = true;
  }
  return { lines, isCut, spans: read.all };
}

/** Lists the files of each group, or else of each region, at each of this machine's nodes. */
export function auditCopiesIn(
  folder: string,
  of: 'global' | 'region',
  after: LogPositions = {},
): readonly (readonly [string, readonly AuditFile[]])[] {
  const world = findWorld(folder);
  if (world === undefined) return [];
  const nodes = world.topology.nodes.filter((node) => canHold(node, of) && isHere(world, node.name));
  // The nodes may know a new shard before `world.json` does.
  const isWanted = ({ group }: AuditFile): boolean => isRegionOrZone(group, world.topology) === (of === 'region');
  return nodes.flatMap(({ name, isCombined }) => {
    // A node that is being replaced briefly has no folder.
    if (namesIn(`${folder}/${name}`).length === 0) return [];
    const files = auditFilesBeyond(`${folder}/${name}`, (log) => after[log]);
    const wanted = isCombined === true ? files.filter(isWanted) : files;
    return [...Map.groupBy(wanted, ({ group }) => group)];
  });
}

function isAbout({ kind, id }: Subject, move: Move): boolean {
  if (kind === 'item') return 'item' in move && move.item === id;
  return kind === 'player' && (move.from === id || move.to === id);
}

/** A player's story leaves properties out, because wear alone would fill it. */
function isPropsOf({ kind, id }: Subject, { of, key }: Fact): boolean {
  return of === PROPS_FACT && kind === 'item' && key === id;
}

/** Describes the properties that an item has from a line on. */
export function describeProps({ key, row }: Fact): string {
  return `${row?.['kind']} ${key} now has ${row?.['props']}`;
}

/** Describes a move in words. */
export function describeMove(move: Move): string {
  const thing =
    'gold' in move
      ? `${move.gold} gold`
      : 'count' in move
        ? `${move.count} × ${move.kind}`
        : `${move.kind} ${move.item}`;
  const { from, to, isLocked } = move;
  if (isDeparture(move)) return `${thing} of player ${from} is on its way to another shard`;
  if (from === to && isBagNumber(to)) return `${thing} changes in bag ${to}`;
  if (from === to) return `${thing} of player ${to} ${isLocked ? 'is locked' : 'is free again'}`;
  if (from === 0) return `${thing} comes to ${ownerText(to)}`;
  return to === 0 ? `${thing} leaves ${ownerText(from)}` : `${thing} from ${ownerText(from)} to ${ownerText(to)}`;
}
