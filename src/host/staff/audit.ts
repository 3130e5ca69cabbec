// `bluemarble world audit player 12`, `world audit item 77` and `world audit staff`: shows a history from all members'
// audit logs.
//
// Each member records the entries that it applies. It copies the others from other members, and this command
// reports what nobody has. The world may be running or stopped. If it has an archive, that is read first, and the files
// only for newer entries.
import { openArchive } from '../../adapters/archive/open.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { done } from '../../base/errors.ts';
import { archivedStaff, newestWithin } from '../audit/archived-staff.ts';
import { otherHistoryIn } from '../archive/rebuild.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE } from '../core/commands.ts';
import {
  describeMove,
  describeProps,
  type GroupAuditLine,
  type LogPositions,
  storyIn,
  type StoryLimit,
  storyOf,
  type Subject,
  withoutShardTransfers,
} from '../audit/audit-lines.ts';
import { askFolders, NO_REMOTE_ANSWERS, openOthers, reportSilentMachines } from '../machines/far-world.ts';
import { playerMeant } from './find-player.ts';
import { plainText, printResult } from '../core/lines.ts';
import { madeBy, type StaffCall, StaffHistory, staffLine } from '../audit/staff-history.ts';
import { type AuditLineWithStaff, lineOfCall } from '../audit/staff-lines.ts';
import { worldIn } from './calls.ts';
import { storyAtGateway } from './gateway-story.ts';
import { staffKey } from '../../adapters/node/keys/staff-key.ts';
import { operatedWorld } from '../machines/operators-folder.ts';
import { findWorld, type World } from '../core/world-folder.ts';
import type { LogSpan } from '../../wire/staff/audit-spans.ts';
import { worldGroupOf } from '../../services/topology/sites.ts';
import {
  archivedSpans,
  type ArchiveReach,
  type HistoryGaps,
  missingHistory,
  withUnwritten,
} from '../audit/missing-history.ts';
import { type HistorySources, writeNewestLines } from '../machines/newest-lines.ts';
import { orderIn } from '../../wire/staff/move-causes.ts';
import { bagNumberIn } from '../../wire/economy/bags.ts';

/** One entry may hold a batch of many commands. */
const IDS_SHOWN_MAX = 4;
/** Labels for entries caused by a timer, or by another log's event that names no command. */
const BY_ITSELF: Readonly<Record<string, string>> = { time: 'by time', '': 'by an event' };

export type { AuditLineWithStaff };

export interface AuditRequest {
  readonly kind: Subject['kind'] | 'bag';
  /** A number, or any name of a player while the world runs. */
  readonly of: string | undefined;
}

export async function showAudit(
  { kind, of }: AuditRequest,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal } = ports;
  if (staffKey() !== undefined) return showWithKey({ kind, of }, { folder, isJson }, ports);
  const world = findWorld(folder);
  const others = await openOthers(folder);
  if (others === undefined && world === undefined) {
    terminal.note(`There is no world in ${folder}: name its folder with --data.\n`);
    return EXIT_NOT_DONE;
  }
  const subject = await subjectOf({ kind, of }, operatedWorld(folder), ports);
  if (typeof subject === 'number') return subject;
  const { told, silent, missing, expected } = await storyAbout(
    subject,
    { folder, others, topology: world?.topology ?? others?.topology, clock: ports.clock, progress: terminal.note },
    terminal,
  );
  printStory(told, { kind, id: subject.id, isWhole: missing.length + silent.length === 0, isJson }, terminal);
  const last = told.findLast(({ moves }) => moves.length > 0);
  if (last !== undefined && !isJson)
    terminal.note(`To run a call again, name its log and entry: \`bluemarble replay ${last.group}:${last.order}\`.\n`);
  return reportMissing({ silent, missing, expected }, terminal);
}

/** A person with a staff key has no files to read, so a gateway's supervisor reads them. */
async function showWithKey(
  request: AuditRequest,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const world = worldIn(folder, ports.terminal);
  const subject = await subjectOf(request, world, ports);
  if (typeof subject === 'number') return subject;
  const story = world && (await storyAtGateway(subject, world, ports));
  if (story === undefined) return EXIT_NOT_DONE;
  const { lines, notes, isWhole } = story;
  printStory(lines, { kind: request.kind, id: subject.id, isWhole, isJson }, ports.terminal);
  for (const note of notes) ports.terminal.note(`${plainText(note)}\n`);
  return isWhole ? 0 : EXIT_NOT_DONE;
}

function printStory(
  told: readonly AuditLineWithStaff[],
  o: { readonly kind: string; readonly id: number; readonly isWhole: boolean; readonly isJson: boolean },
  terminal: Terminal,
): void {
  const none = `The audit log has nothing about ${o.kind}${o.id === 0 ? '' : ` ${o.id}`}.`;
  printResult(terminal, o.isJson, told, told.length === 0 && o.isWhole ? [none] : told.map(textOf));
}

/** Prints what a history lacks, and returns the exit code. */
export function reportMissing(
  { silent, missing, expected }: HistoryGaps & Pick<MergedStory, 'silent'>,
  terminal: Terminal,
): number {
  for (const sentence of [...expected, ...missing]) terminal.note(`${sentence}\n`);
  return Math.max(reportSilentMachines(silent, terminal), missing.length === 0 ? 0 : EXIT_NOT_DONE);
}

export interface MergedStory extends HistoryGaps {
  readonly told: readonly AuditLineWithStaff[];
  /** Lists the machines that didn't answer. */
  readonly silent: readonly string[];
  /** Whether the limit has left older lines out. */
  readonly isCut: boolean;
}

/** Merges the audit logs of all machines with the archive. `limit` applies to each of them. */
export async function storyAbout(
  subject: Subject,
  sources: HistorySources,
  terminal: Pick<Terminal, 'note'>,
  limit?: StoryLimit,
): Promise<MergedStory> {
  const { folder, others, topology } = sources;
  const matters = (log: string): boolean => mayBeIn(log, subject, topology);
  const unwritten = await writeNewestLines(sources, matters);
  const {
    lines,
    after,
    spans,
    staff: archived,
    isCut: isArchiveCut,
    ...reach
  } = await archivedStory(subject, { folder, topology, limit }, terminal);
  const { reported, silent } =
    others === undefined ? NO_REMOTE_ANSWERS : await askFolders(others, { kind: 'books', subject, after, limit });
  const elsewhere = reported.flatMap((found) => (found.kind === 'books' ? [found] : []));
  const here = await storyIn(folder, subject, after, limit);
  const isArchived = ({ group, order }: GroupAuditLine): boolean =>
    spans.some((span) => span.log === group && span.after < order && order <= span.upTo);
  const unarchived = [here, ...elsewhere].flatMap((found) => found.lines).filter((line) => !isArchived(line));
  const story = withoutShardTransfers(storyOf(subject, [...lines, ...unarchived]));
  const gaps = missingHistory([...spans, ...here.spans], reported, { matters, ...reach });
  const history = new StaffHistory();
  for (const { staff = [] } of [{ staff: archived }, here, ...elsewhere]) for (const call of staff) history.add(call);
  const isCut = isArchiveCut || [here, ...elsewhere].some((found) => found.isCut === true);
  return { told: withStaff(story, history.of(subject, story)), silent, ...withUnwritten(gaps, unwritten), isCut };
}

function mayBeIn(log: string, { kind }: Subject, topology: Topology | undefined): boolean {
  if (topology === undefined) return true;
  const group = topology.groups.find(({ name }) => name === log);
  if (group === undefined || kind === 'player' || kind === 'item') return group !== undefined;
  return group === worldGroupOf(topology) || (kind === 'staff' && group.features.includes('accounts'));
}

/** If the request names no subject, it prints why and returns an exit code. */
async function subjectOf(
  { kind, of = '' }: AuditRequest,
  world: World | undefined,
  ports: CommandPorts,
): Promise<Subject | number> {
  if (kind === 'staff' || kind === 'topology') return { kind, id: 0 };
  const number = Number(/^#?(\d{1,15})$/.exec(of)?.[1] ?? 0);
  const bag = kind === 'bag' ? bagNumberIn(of) : undefined;
  // The audit log has a bag in the place of a player.
  if (bag !== undefined) return { kind: 'player', id: bag };
  if (number > 0 && kind !== 'bag') return { kind, id: number };
  if (kind === 'player' && of !== '' && world !== undefined) {
    const found = await playerMeant(world, of, ports);
    return typeof found === 'number' ? found : { kind, id: found.player };
  }
  ports.terminal.note(
    `Name the ${kind} by its number, such as \`bluemarble world audit ${kind} ${kind === 'bag' ? 4514095720392704 : 12}\`.\n`,
  );
  return EXIT_USAGE;
}

/** Attaches each staff call to the lines that it caused. A call that moved nothing gets its own line. */
export function withStaff(
  story: readonly GroupAuditLine[],
  staff: readonly StaffCall[],
): readonly AuditLineWithStaff[] {
  const byCommand = new Map(staff.flatMap((call) => (call.command === '' ? [] : [[call.command, call] as const])));
  const shown = new Set<StaffCall>();
  const told = story.map((line): AuditLineWithStaff => {
    const call = byCommand.get(line.commandId);
    if (call === undefined) return line;
    shown.add(call);
    return { ...line, staff: call };
  });
  const others = staff.filter((call) => !shown.has(call)).map(lineOfCall);
  return [...told, ...others].toSorted((one, other) => one.atMs - other.atMs);
}

interface ArchivedStory extends ArchiveReach {
  readonly lines: readonly GroupAuditLine[];
  readonly staff: readonly StaffCall[];
  readonly isCut: boolean;
  /** The audit logs can be skipped up to these positions. */
  readonly after: LogPositions;
  /** The parts of the logs that the archive has. */
  readonly spans: readonly LogSpan[];
}

/** Returns an empty story if the world has no archive, or it doesn't answer. The audit logs then supply everything. */
async function archivedStory(
  subject: Subject,
  { folder, topology, limit }: Pick<HistorySources, 'folder' | 'topology'> & { readonly limit: StoryLimit | undefined },
  terminal: Pick<Terminal, 'note'>,
): Promise<ArchivedStory> {
  const none = { lines: [], staff: [], isCut: false, after: {}, spans: [] };
  const address = topology?.engines?.archive;
  const { kind, id } = subject;
  if (topology === undefined || address === undefined) return none;
  const archive = await openArchive(address, { folder, world: topology.world });
  try {
    const places = await archive.places();
    const why = places.kind === 'done' ? otherHistoryIn(places.value, findWorld(folder)) : undefined;
    if (why !== undefined) {
      terminal.note(`This comes from the nodes' audit logs. The archive is left out, because ${why}.\n`);
      return { ...none, isArchiveSilent: true };
    }
    const story =
      places.kind !== 'done'
        ? places
        : kind === 'staff' || kind === 'topology'
          ? done([])
          : await archive.story({ kind, id }, limit && newestWithin(limit));
    const staff = story.kind === 'done' ? await archivedStaff(archive, subject, story.value, limit) : undefined;
    const gaps = staff && (await archive.gaps());
    if (places.kind === 'done' && story.kind === 'done' && staff !== undefined && gaps?.kind === 'done') {
      const spans = archivedSpans(places.value, gaps.value);
      // The files are read from the archive's first gap on.
      const after = Object.fromEntries(spans.filter((span) => span.after === 0).map(({ log, upTo }) => [log, upTo]));
      // Lines that were archived meanwhile are read from the audit log.
      const known = story.value.filter(({ log, line }) => line.order <= (places.value.get(log)?.place ?? 0));
      const lines = known.map(({ log: group, line }) => ({ group, ...line }));
      const isCut = staff.isCut || story.value.length >= (limit?.lines ?? Infinity);
      return { lines, staff: staff.calls, isCut, after, spans, archived: places.value };
    }
    terminal.note(`The archive doesn't answer, so this comes from the nodes' audit logs.\n`);
    return { ...none, isArchiveSilent: true };
  } finally {
    await archive.close();
  }
}

/** Formats a line for the terminal. */
export function textOf(line: AuditLineWithStaff): string {
  const { group, order, atMs, staff } = line;
  const changes = changesOf(line);
  if (staff !== undefined && changes.length === 0) return staffLine(staff);
  return `${new Date(atMs).toISOString()}  ${group} ${order}  ${causeOf(line)}: ${changes.join('; ')}`;
}

/** Names the call of a line, and who made it. */
function causeOf({ call, player, commandId, staff }: AuditLineWithStaff): string {
  if (staff !== undefined) return madeBy(staff);
  const order = orderIn({ commandId });
  if (order !== undefined) return `${call} (order ${order})`;
  const by = BY_ITSELF[call] ?? `${call}${player === 0 ? '' : ` by player ${player}`}`;
  const ids = commandId === '' ? [] : commandId.split(' ');
  const more = ids.length > IDS_SHOWN_MAX ? ` and ${ids.length - IDS_SHOWN_MAX} more` : '';
  return ids.length === 0 ? by : `${by} (command ${ids.slice(0, IDS_SHOWN_MAX).join(' ')}${more})`;
}

/** Describes each move of a line, and each change of properties. */
function changesOf({ moves, facts = [] }: AuditLineWithStaff): readonly string[] {
  return [...moves.map(describeMove), ...facts.map((fact) => plainText(describeProps(fact)))];
}
