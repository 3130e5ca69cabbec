// `bluemarble player export`: prints all data that a world has about a player, to give to that player.
//
// It reads every log and the CRDT store page by page. So no log is blocked, and a million rows don't fill the memory.
// The export includes what others wrote about the player, but not who reported them. The audit log adds transfers of
// goods, and staff actions with their reasons. An export covers all characters of the player's account.
import { done, type Outcome } from '../../base/errors.ts';
import { lookAt, type TableLog, type TableSearchOptions } from '../../services/outside/table-search.ts';
import { isRegionOrZone } from '../../services/topology/growth.ts';
import { openHomes } from '../../services/topology/homes.ts';
import { STORE_NAME } from '../../services/topology/store-plan.ts';
import { STORE } from '../../wire/calls/levels.ts';
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import {
  FIND_PERSONAL,
  type PersonalPage,
  type PersonalPlace,
  type PersonalRow,
  STORE_AS_LOG,
} from '../../wire/personal.ts';
import type { LogRows } from '../../wire/staff/row-search.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { missingHistory, withUnwritten } from '../audit/missing-history.ts';
import { saidBefore, saidInArchive } from '../audit/said-before.ts';
import { type MergedStory, reportMissing, storyAbout } from './audit.ts';
import { callWorld } from './calls.ts';
import type { ArgsOf } from './operator-calls.ts';
import { readDescription } from './described-features.ts';
import { wholeWorldIn } from './erasures.ts';
import { askFolders, NO_REMOTE_ANSWERS, openOthers } from '../machines/far-world.ts';
import { writeNewestLines } from '../machines/newest-lines.ts';
import { askPatiently } from '../core/patience.ts';
import { charactersInWorld, playerMeant } from './find-player.ts';
import { purposeOf } from './purposes.ts';
import { FirstListings } from './same-rows.ts';
import { shownTo } from '../audit/staff-history.ts';
import type { World } from '../core/world-folder.ts';

const REPEAT = 'Repeat it once `bluemarble status` shows no problem.';

type Lacks = Pick<MergedStory, 'silent' | 'missing' | 'expected'>;

interface ExportRequest {
  /** Any name of the player. */
  readonly player: string;
  readonly why: string;
}

/**
 * Streams JSON. If a log doesn't answer, the JSON stays unfinished and a message says so. A partial export must not
 * look complete.
 */
export async function exportPlayer(
  { player: text, why }: ExportRequest,
  { folder }: Pick<AskOptions, 'folder'>,
  ports: CommandPorts,
): Promise<number> {
  const { terminal } = ports;
  const world = wholeWorldIn(folder, terminal);
  if (world === undefined) return EXIT_NOT_DONE;
  const found = await playerMeant(world, text, ports);
  if (typeof found === 'number') return found;
  const { player, logIn, name = null } = found;
  const characters = await charactersInWorld(world, player, ports);
  if (typeof characters === 'number') return characters;
  const hasSeveral = characters.length > 1;
  terminal.print(
    `{"world":${JSON.stringify(world.topology.world)},"player":${player},"logIn":${JSON.stringify(logIn)},"name":${JSON.stringify(name)},${hasSeveral ? `"characters":${JSON.stringify(characters)},` : ''}\n"rows":[`,
  );
  const tables = new Set<string>();
  /** A chat message may be in both a region's state and its audit log. */
  const messages = new Set<unknown>();
  let isFirst = true;
  const printer = (character: number) => (log: string, rows: readonly PersonalRow[]) => {
    for (const { of, key, row } of rows) {
      if (of === 'chat' && messages.has(key)) continue;
      if (of === 'chat') messages.add(key);
      tables.add(of);
      terminal.print(
        `${isFirst ? '' : ','}\n${JSON.stringify({ log, of, key, row, ...(hasSeveral ? { character } : {}) })}`,
      );
      isFirst = false;
    }
  };
  const own = world.own === undefined ? (await readDescription(world))?.own : Object.keys(world.own.versions);
  const lacks: Lacks[] = [];
  for (const character of characters) {
    const lacking = await printRows(world, { player: character, why, ...ports }, printer(character));
    if (typeof lacking === 'string') {
      terminal.note(`\n${lacking}\n`);
      return EXIT_NOT_DONE;
    }
    lacks.push(lacking);
  }
  const stories = await historyOf(characters, world, ports);
  const isOldWorld = stories.some(({ beganLate }) => beganLate);
  for (const character of characters) {
    const said = await printSaid(world, { player: character, isOldWorld, ...ports }, printer(character));
    if (messages.size > 0 || mayHaveChat(world.topology, own)) lacks.push(said);
  }
  const history = stories.flatMap(({ lines }) => lines);
  const { silent, missing, expected } = together([...lacks, ...stories]);
  const incomplete = [...expected, ...missing, ...silent.map((host) => `The data on ${host} is missing.`)];
  const flag = incomplete.length === 0 ? '' : `"incomplete":${JSON.stringify(incomplete)},\n`;
  const purposes = Object.fromEntries([...tables, 'moves', 'staff'].map((of) => [of, purposeOf(of, own)]));
  terminal.print(
    `\n],\n"history":[${history.map((line) => `\n${JSON.stringify(line)}`).join()}\n],\n${flag}"purposes":${JSON.stringify(purposes, null, 1)}}\n`,
  );
  return reportMissing({ silent, missing, expected }, terminal);
}

function together(all: readonly Lacks[]): Lacks {
  return {
    silent: [...new Set(all.flatMap(({ silent }) => silent))],
    missing: [...new Set(all.flatMap(({ missing }) => missing))],
    expected: [...new Set(all.flatMap(({ expected }) => expected))],
  };
}

/** Reads the audit logs for each character. `silent` has the machines that didn't answer. */
async function historyOf(
  characters: readonly number[],
  { folder, topology }: Pick<World, 'folder' | 'topology'>,
  { terminal, clock }: CommandPorts,
) {
  const others = await openOthers(folder);
  const stories = [];
  for (const character of characters) {
    const { told, ...lacks } = await storyAbout(
      { kind: 'player', id: character },
      { folder, others, topology, clock, progress: terminal.note },
      terminal,
    );
    const lines = told.map((line) => ({
      ...line,
      ...(line.staff === undefined ? {} : { staff: shownTo(character, line.staff) }),
      ...(characters.length > 1 ? { character } : {}),
    }));
    stories.push({ lines, ...lacks });
  }
  return stories;
}

/** Returns false if no audit log can hold messages of the stock `chat`. A world that gave it up still has them. */
function mayHaveChat({ regions, removed = [] }: World['topology'], own: readonly string[] = []): boolean {
  if (removed.some(({ name }) => name === 'chat')) return true;
  return !own.includes('chat') && regions.some(({ features }) => features.includes('chat'));
}

interface Asked extends CommandPorts {
  readonly player: number;
  readonly why: string;
}

/** Returns what the rows may lack, or sentences for the operator if a log didn't give its rows. */
async function printRows(
  world: World,
  { player, why, clock, terminal }: Asked,
  print: (log: string, rows: readonly PersonalRow[]) => void,
): Promise<Lacks | string> {
  const { groups, regions } = world.topology;
  const listings = new FirstListings(world.topology);
  // A log that can't move rows yet doesn't say what it has taken.
  const taken = Object.fromEntries(regions.map(({ number }) => [number, Infinity]));
  const awaitsNothing = { sent: {}, taken, isUnpacking: false };
  const withoutTraffic = new Set<string>();
  let hindrance: string | undefined;
  const read = async (region: string): Promise<Outcome<LogRows>> => {
    const log = region === STORE_AS_LOG ? STORE_NAME : region;
    const isNew = listings.beginLook(log);
    let [from, traffic]: [PersonalPlace | null, PersonalPage['traffic']] = [null, undefined];
    do {
      const args: ArgsOf<typeof FIND_PERSONAL> = { player, from };
      const outcome = await callWorld(world, { call: FIND_PERSONAL, args, region, why }, clock);
      if (outcome.kind !== 'done') {
        hindrance ??= hindranceAt(log, outcome);
        return { kind: 'uncertain' };
      }
      const page = outcome.value;
      print(log, page.rows.filter(isNew));
      from = page.next;
      // A row may be missing if it has come after the first page, or left before the last one.
      traffic = page.traffic && { ...(traffic ?? page.traffic), sent: page.traffic.sent };
    } while (from !== null);
    if (traffic === undefined) withoutTraffic.add(region);
    return done({ rows: [], next: null, traffic: traffic ?? awaitsNothing });
  };
  const plans = [...groups, ...regions, { number: STORE, name: STORE_AS_LOG }];
  const homes = openHomes(world.topology);
  const missing: string[] = [];
  const firstLogOf = (plan: (typeof plans)[number]) =>
    homes.includes(plan.number) ? homes[0] : ('zoneOf' in plan && plan.zoneOf) || plan.number;
  // The shards, or a region and its zones, are read again while rows move between them.
  for (const sharing of Map.groupBy(plans, firstLogOf).values()) {
    const logs = sharing.map(({ number, name }) => ({ number, log: name, region: null }));
    // The first log gathers the player's own rows, so it must list them before any leftovers of the others.
    let last: Promise<unknown> = Promise.resolve();
    const ask = (number: number) => {
      const reading = last.then(() => read(logs.find((each) => each.number === number)?.log ?? ''));
      last = reading;
      return reading;
    };
    const { absent, isMoving } = await lookUntilQuiet(logs, ask, { clock, terminal });
    const [late] = absent;
    if (late !== undefined)
      return hindrance ?? `Rows are on their way to ${late.log}, so this export is not complete. ${REPEAT}`;
    if (isMoving)
      missing.push(`Rows kept moving between the logs of ${logs[0]?.log}, so one may be missing. Repeat the export.`);
    const unready = logs.length > 1 && logs.find(({ log }) => withoutTraffic.has(log));
    if (unready) missing.push(`${unready.log} doesn't report moving rows yet, so one may be missing. ${REPEAT}`);
  }
  return { silent: [], missing, expected: [] };
}

/** Any player's traffic counts as a move, so a busy world needs many looks until one is certain. */
function lookUntilQuiet(logs: readonly TableLog[], ask: TableSearchOptions['ask'], ports: CommandPorts) {
  const sentence = `Rows are moving between the logs of ${logs[0]?.log}.`;
  return askPatiently(async () => {
    const found = await lookAt(logs, { ask, clock: ports.clock });
    return { ...found, kind: 'look', sentence, endsByItself: found.isMoving && found.absent.length === 0 };
  }, ports);
}

function hindranceAt(log: string, outcome: StaffAnswer): string {
  const incomplete = 'so this export is not complete';
  if (outcome.kind === 'rejected' && outcome.detail !== undefined)
    return `${log} refused, ${incomplete}: ${outcome.detail}. Then repeat the export.`;
  return `${log} doesn't answer, ${incomplete}. ${REPEAT}`;
}

/** Prints the player's older chat messages from the audit logs of all machines. */
async function printSaid(
  world: World,
  { player, isOldWorld, clock, terminal }: Omit<Asked, 'why'> & { readonly isOldWorld: boolean },
  print: (log: string, rows: readonly PersonalRow[]) => void,
): Promise<Lacks> {
  const { folder, topology } = world;
  const others = await openOthers(folder);
  const unwritten = await writeNewestLines({ folder, others, topology, clock, progress: terminal.note }, (log) =>
    isRegionOrZone(log, topology),
  );
  const { reported, silent } =
    others === undefined ? NO_REMOTE_ANSWERS : await askFolders(others, { kind: 'said', player });
  const here = await saidBefore(folder, player);
  const { missing, expected } = missingHistory(here.spans, reported);
  const near = missing.length + expected.length === 0 ? [here] : [await saidInArchive(world, player), here];
  for (const { rows } of [...near, ...reported.filter((answer) => answer.kind === 'said')])
    for (const row of rows) print(row.log, [row]);
  const gaps = missingHistory(
    near.flatMap(({ spans }) => spans),
    reported,
    { isOldWorld, isArchiveSilent: near[0]?.isArchiveSilent, archived: near[0]?.archived },
  );
  return { silent, ...withUnwritten(gaps, unwritten) };
}
