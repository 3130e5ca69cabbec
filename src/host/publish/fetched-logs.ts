// Fetches the logs of which this machine has no current copy, so that a change is tried on the world's real rows.
//
// `publish.ts` calls it before the trial. The copies lie in a hidden folder until the command ends.
import { writeWithChecksum } from '../../adapters/node/files/backup-files.ts';
import { lookInto } from '../../adapters/node/files/disk.ts';
import { removeFolder } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { newestStates } from '../../runtime/stored-log.ts';
import { openOthers, type Others } from '../machines/far-world.ts';
import { LOG_PIECE_BYTES, type LogFilesAnswer, type LogFilesQuestion, logFolders } from '../machines/log-files.ts';
import type { WorldView } from '../status/view.ts';
import { isHere, type World } from '../core/world-folder.ts';
import { withWorkFolder } from '../machines/work-folder.ts';

/** A healthy copy of a busy log is always a few entries behind. */
const LAG_MAX = 100;
const ANSWER_MS_MAX = 60_000;
/** A node that writes a checkpoint removes files, which spoils a copy in progress. */
const TRIES_MAX = 3;

export interface WantedLogs {
  readonly world: World;
  readonly view: WorldView;
  readonly logs: readonly string[];
  readonly terminal: Terminal;
}

/** Whether a node on this machine has a copy of the log. */
export function isLogHere(world: World, log: string): boolean {
  return logFolders(world.folder, world.topology, log)
    .keys()
    .some((node) => isHere(world, node));
}

/** Returns a position that each log has reached. A trial on a copy that ends earlier proves nothing. */
export function logEnds({ groups, regions }: WorldView): ReadonlyMap<string, number> {
  const ofRegions = regions.map(({ region, primary, copies }) => {
    // Another copy may have entries that the region has given up, so it only shows that the log isn't empty.
    const ends = copies.map(({ name, last = 0 }) => (name === primary ? last : Math.min(last, 1)));
    return [region, Math.max(0, ...ends)] as const;
  });
  return new Map([...groups.map(({ group, commit }) => [group, commit] as const), ...ofRegions]);
}

/** `work` gets the folder of the fetched logs, if any were needed. Throws `StartError` if a log can't be had. */
export function withFetchedLogs<Result>(
  wanted: WantedLogs,
  work: (fetched: string | undefined) => Promise<Result>,
): Promise<Result> {
  const { world, view } = wanted;
  const isCurrentHere = (log: string): boolean =>
    holdersOf(view, log).some(({ name, lag }) => isHere(world, name) && lag <= LAG_MAX);
  const logs = world.here === undefined ? [] : wanted.logs.filter((log) => !isCurrentHere(log));
  if (logs.length === 0) return work(undefined);
  return withWorkFolder(world.folder, async (into) => {
    await fetchAll({ ...wanted, logs }, into);
    return work(into);
  });
}

/** Returns the nodes that have the log, the most current one first. */
function holdersOf({ groups, regions, nodes }: WorldView, log: string): readonly { name: string; lag: number }[] {
  const group = groups.find((each) => each.group === log);
  const region = regions.find((each) => each.region === log);
  const holders = group?.members ?? region?.copies.map(({ name, lagEntries: lag }) => ({ name, lag })) ?? [];
  const isUp = (node: string): boolean => nodes.some(({ name, condition }) => name === node && condition === 'up');
  return holders
    .map(({ name, lag }) => ({ name, lag: name === (group?.leader ?? region?.primary) ? 0 : lag }))
    .map(({ name, lag }) => ({ name, lag: isUp(name) && lag !== undefined ? lag : Number.MAX_SAFE_INTEGER }))
    .toSorted((one, other) => one.lag - other.lag);
}

async function fetchAll(wanted: WantedLogs, into: string): Promise<void> {
  const { world, view, logs, terminal } = wanted;
  terminal.note(`Fetching ${logs.join(', ')} from other machines to try the change on …\n`);
  const others = await openOthers(world.folder);
  const copied = new Set<string>();
  try {
    for (const log of logs) {
      const isFetched = others !== undefined && (await fetchLog(log, { ...wanted, others, into, copied }));
      if (!isFetched && !isLogHere(world, log)) {
        throw new StartError(
          `Nothing was published, because the change can't be tried on the rows of ${log}. This machine has no copy, ` +
            'and no other machine sent one. Those may be unreachable. Look at ' +
            `\`bluemarble status\`, or publish on a machine that has ${log}.`,
        );
      }
      if (!isFetched || holdersOf(view, log).every(({ lag }) => lag > LAG_MAX))
        terminal.note(`No machine sent a current copy of ${log}, so the trial may miss recent rows.\n`);
    }
  } finally {
    others?.caller.close();
  }
}

interface Fetching extends WantedLogs {
  readonly others: Others;
  readonly into: string;
  /** The folders that are complete. A node's groups share one. */
  readonly copied: Set<string>;
}

/** Returns whether some machine sent a copy that can be read. */
async function fetchLog(log: string, { world, view, others: { machines }, into, copied }: Fetching): Promise<boolean> {
  const { topology } = world;
  // Etcd has the entries of its logs, so their journals may be empty.
  const plans = [...topology.groups.filter((group) => group.log !== 'etcd'), ...topology.regions].filter(
    ({ name }) => name === log && (logEnds(view).get(log) ?? 0) > 0,
  );
  const isReadable = (folder: string): boolean =>
    newestStates([lookInto(folder)], plans, topology.world).size === plans.length;
  for (const { name: node } of holdersOf(view, log)) {
    const host = topology.nodes.find(({ name }) => name === node)?.host ?? '';
    const folder = logFolders(into, topology, log).get(node);
    if (folder === undefined || isHere(world, node) || !machines.reports.has(host)) continue;
    if (copied.has(folder) && isReadable(folder)) return true;
    const ask: AskForFiles = async (piece) =>
      (await machines.askOne(host, { kind: 'log-files', log, node, piece }, ANSWER_MS_MAX)) as
        | LogFilesAnswer
        | undefined;
    for (let tries = 0; tries < TRIES_MAX && !copied.has(folder); tries++) {
      if ((await copyFiles(folder, ask)) && isReadable(folder)) {
        copied.add(folder);
        return true;
      }
      removeFolder(folder);
    }
  }
  return false;
}

type AskForFiles = (piece?: LogFilesQuestion['piece']) => Promise<LogFilesAnswer | undefined>;

class PieceMissing extends Error {}

/** Returns whether all files arrived. */
export async function copyFiles(folder: string, ask: AskForFiles): Promise<boolean> {
  const listed = await ask();
  if (listed?.kind !== 'log-files') return false;
  const read = async (path: string, from: number): Promise<Uint8Array> => {
    const piece = await ask({ path, from });
    if (piece?.kind !== 'log-piece') throw new PieceMissing();
    return Buffer.concat([Buffer.from(piece.bytes, 'base64')], LOG_PIECE_BYTES);
  };
  try {
    if (!listed.files.every(({ path }) => /^\w[\w.-]*$/.test(path))) return false;
    for (const file of listed.files) await writeWithChecksum(folder, file, (from) => read(file.path, from));
    return true;
  } catch (cause) {
    if (cause instanceof PieceMissing) return false;
    throw cause;
  }
}
