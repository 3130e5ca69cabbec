// Finds a named call and the state before it: on this machine, on another one, or in the continuous backup.
//
// `replay-command.ts` calls it. Files of other machines lie in a hidden folder only while they are read.
import { findEntry, readNewest } from '../../services/backup/reader.ts';
import { lookInto } from '../../adapters/node/files/disk.ts';
import { decodeFailedCall, FAILED_CALLS_MAX, readFailedCall } from '../../adapters/node/files/failed-calls.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { endOfState, type RegionName, type StoredState } from '../../runtime/stored-log.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { STORE_NAME } from '../../services/topology/store-plan.ts';
import { type CallName, callNameText, type UnloggedCall } from '../../wire/status/call-place.ts';
import { withBackupAt } from '../backup/past-world.ts';
import { retryIfFileVanishes } from '../checkpoints/restoring.ts';
import { type LogFilesAnswer, type LogFilesQuestion, logFolders } from '../machines/log-files.ts';
import { changedLogs } from '../publish/change-trial.ts';
import { copyFiles } from '../publish/fetched-logs.ts';
import { withWorkFolder } from '../machines/work-folder.ts';
import { isHere, type World } from '../core/world-folder.ts';
import { cutTo, type DiskHistory, historyOnDisks, type WantedSpan } from './stored-history.ts';

export interface CallSources {
  readonly world: World;
  /** Asks the machine of the question's node. Resolves to `undefined` if that doesn't answer. */
  ask(question: LogFilesQuestion): Promise<LogFilesAnswer | undefined>;
}

export interface FoundCall {
  /** It ends with the call's entry. For a call without one, it ends with the entry before the call. */
  readonly history: StoredState;
  readonly unlogged: UnloggedCall | undefined;
  /** Says where the history came from. */
  readonly source: 'this machine' | 'another machine' | 'the backup';
}

/** Throws `StartError` if the call or its state is nowhere. */
export async function findCall(name: CallName, sources: CallSources): Promise<FoundCall> {
  const { world } = sources;
  const log = logNamed(world, name.log);
  const unlogged = name.id === undefined ? undefined : await findUnlogged(name, sources);
  const span = { from: unlogged === undefined ? name.index - 1 : name.index, to: name.index };
  if (span.from < 0) throw new StartError('The first entry of a log is 1, so there is no entry 0.');
  const here = historyHere(world, name.log, span);
  const history = here.history ?? cutTo(await storedInEtcd(world, name.log), span);
  if (history !== undefined) return { history, unlogged, source: 'this machine' };
  const far = await historyElsewhere(name.log, span, sources);
  if (far.history !== undefined) return { history: far.history, unlogged, source: 'another machine' };
  const last = Math.max(here.last, far.last);
  const lack =
    last < span.to
      ? `No reachable copy of ${name.log} has entry ${span.to}. The newest one ends at ${last}.`
      : `The journals of ${name.log} no longer reach back to entry ${span.to}.`;
  const { topology } = world;
  if (topology.backup === undefined)
    throw new StartError(
      last < span.to ? lack : `${lack} To keep older calls, run \`bluemarble backup --to ADDRESS\`.`,
    );
  const node = topology.nodes.find((each) => name.log === `${STORE_NAME}@${each.name}`)?.id;
  const wanted = { log: log.name, index: span.to, node, timeline: topology.timeline?.id };
  const { before, entry } = await withBackupAt(topology.backup.to, (bucket) => findEntry(bucket, wanted)).catch(
    (cause: unknown) => {
      throw cause instanceof StartError ? new StartError(`${lack} ${cause.message}`, { cause }) : cause;
    },
  );
  return { history: { ...before, entries: [...before.entries, entry] }, unlogged, source: 'the backup' };
}

/** Returns a group's newest state, or `undefined`. It looks as far as the call was, because nearer copies may be old. */
export async function findNewest(
  log: string,
  { source }: FoundCall,
  sources: CallSources,
): Promise<StoredState | undefined> {
  const { world } = sources;
  const { backup, timeline } = world.topology;
  const here = (await storedInEtcd(world, log)) ?? historyHere(world, log).history;
  if (here !== undefined && source === 'this machine') return here;
  const onDisks = newerOf(here, (await historyElsewhere(log, undefined, sources)).history);
  if ((onDisks !== undefined && source !== 'the backup') || backup === undefined || timeline === undefined)
    return onDisks;
  const { number } = logNamed(world, log);
  return newerOf(onDisks, await withBackupAt(backup.to, (bucket) => readNewest(bucket, timeline.id, number)));
}

function newerOf(one: StoredState | undefined, other: StoredState | undefined): StoredState | undefined {
  return one === undefined || (other !== undefined && endOfState(other).index > endOfState(one).index) ? other : one;
}

function historyHere(world: World, log: string, span?: WantedSpan): DiskHistory {
  const folders = [...logFolders(world.folder, world.topology, log)];
  const disks = folders.filter(([node]) => isHere(world, node)).map(([, folder]) => lookInto(folder));
  return retryIfFileVanishes(() => historyOnDisks(disks, logNamed(world, log), span));
}

function logNamed({ folder, topology }: World, name: string): RegionName {
  const logs = [...topology.groups, ...topology.regions];
  const plan = logs.find((each) => each.name === name);
  if (plan !== undefined) return { number: plan.number, name, world: topology.world };
  if (logFolders(folder, topology, name).size > 0) return { number: STORE, name: STORE_NAME, world: topology.world };
  const names = logs.map((each) => each.name).join(', ');
  throw new StartError(`This world has no log "${name}". It has ${names}, and ${STORE_NAME}@NODE for the CRDT store.`);
}

async function findUnlogged(name: CallName, { world, ask }: CallSources): Promise<UnloggedCall> {
  const fetch = async (node: string): Promise<Uint8Array | undefined> => {
    const answer = await ask({ kind: 'log-files', log: name.log, node, failedCall: name });
    return answer?.kind === 'log-piece' ? Buffer.from(answer.bytes, 'base64') : undefined;
  };
  for (const node of logFolders(world.folder, world.topology, name.log).keys()) {
    const bytes = isHere(world, node) ? readFailedCall(`${world.folder}/${node}`, name) : await fetch(node);
    const call = bytes && decodeFailedCall(bytes, name);
    if (call !== undefined) return call;
  }
  throw new StartError(
    `No reachable node has the call ${callNameText(name)}. A node keeps its last ${FAILED_CALLS_MAX} failed queries ` +
      'and convergent calls for a day. `bluemarble status` names the latest one.',
  );
}

async function storedInEtcd(world: World, log: string): Promise<StoredState | undefined> {
  if (!world.topology.groups.some((group) => group.name === log && group.log === 'etcd')) return undefined;
  return changedLogs({ ...world, logs: [log] })[0]?.stored();
}

/** It fetches all copies, because one alone can't show that it's current. */
async function historyElsewhere(
  log: string,
  span: WantedSpan | undefined,
  { world, ask }: CallSources,
): Promise<DiskHistory> {
  if (world.here === undefined) return { history: undefined, last: 0 };
  return withWorkFolder(world.folder, async (into) => {
    const fetched: string[] = [];
    for (const [node, folder] of logFolders(into, world.topology, log)) {
      const question = { kind: 'log-files', log, node, hasOlder: true } as const;
      if (!isHere(world, node) && (await copyFiles(folder, (piece) => ask({ ...question, ...(piece && { piece }) }))))
        fetched.push(folder);
    }
    return historyOnDisks(fetched.map(lookInto), logNamed(world, log), span);
  });
}
