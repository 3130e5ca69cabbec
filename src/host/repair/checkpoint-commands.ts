// Implements the operator's checkpoint commands: their output, and when they refuse.
//
// The CLI calls them, and `restoring.ts` does the work on the folder. They use the usual exit codes.
import { askControl } from '../../adapters/node/processes/control.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { systemClock } from '../../adapters/node/clock.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import type { LogEnd, RestoreTarget } from '../../runtime/copy-restore.ts';
import { nodePlan } from '../../services/topology/topology.ts';
import { ask, type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE, refuse } from '../ask.ts';
import { askFolders, NO_REMOTE_ANSWERS, openOthers, type Others, reportSilentMachines } from '../machines/far-world.ts';
import { printResult } from '../lines.ts';
import type { FolderQuestion, MachineAnswer } from '../machines/machine-questions.ts';
import { addressesOf } from '../machines/machines.ts';
import {
  type CopyCheckpoints,
  checkpointsOf,
  codeIn,
  findRestorable,
  holdersOf,
  type Restored,
  restoreRegion,
  type WaitingJobs,
} from '../checkpoints/restoring.ts';
import { listed } from '../checkpoints/later-exchanges.ts';
import { toType, unknownName } from '../refusals.ts';
import { pauseUntil } from '../waits.ts';
import { findWorld } from '../world-folder.ts';

export interface RegionOptions extends AskOptions {
  /** `undefined` selects all regions. */
  readonly region: string | undefined;
}

/** Returns exit code 1 if a checkpoint is damaged, foreign or couldn't be inspected. */
export async function listAll({ folder, region, isJson }: RegionOptions, terminal: Terminal): Promise<number> {
  const others = await openOthers(folder);
  const unknown = others && unknownName(others.topology, region === undefined ? {} : { region });
  if (unknown !== undefined) throw new StartError(unknown);
  const { reported, silent } =
    others === undefined ? NO_REMOTE_ANSWERS : await askFolders(others, { kind: 'checkpoints', region });
  const here = others === undefined || findWorld(folder) !== undefined ? checkpointsOf(folder, region) : [];
  const all = [...here, ...reported.flatMap((found) => (found.kind === 'checkpoints' ? found.copies : []))];
  printResult(terminal, isJson, all.map(shown), all.flatMap(lines));
  const isWhole = all.every(({ files }) => files.every(({ condition }) => condition === 'whole'));
  return reportSilentMachines(silent, terminal) === 0 && isWhole ? 0 : 1;
}

export interface RestoreRequest extends AskOptions {
  readonly region: string;
  readonly target: RestoreTarget;
  readonly isForced: boolean;
  readonly acceptLoss?: boolean;
}

export async function restore(request: RestoreRequest, terminal: Terminal): Promise<number> {
  const { folder, region, target, isForced, acceptLoss } = request;
  const others = await openOthers(folder, []);
  if (others !== undefined) {
    const { restored, code } = await restoreApart(request, others, { terminal, clock: systemClock });
    others.caller.close();
    if (restored !== undefined) reportRestored(request, restored, terminal);
    return code;
  }
  const holders = holdersOf(folder, region);
  const wanted = { target, acceptLoss, code: await codeIn(folder) };
  const isRunning = (await askControl(folder, { kind: 'status' })).kind !== 'nobody';
  if (isRunning && !isForced) {
    terminal.note(
      `The world in ${folder} is running. Stop it first with ${toType('down', folder)}, or add --force. With --force, ` +
        `${holders.join(', ')} ` +
        'restart: their players are disconnected, and other regions ' +
        'pause for a few seconds.\n',
    );
    return 1;
  }
  // Check for a refusal before stopping any node.
  const looked = isRunning ? findRestorable(folder, region, wanted) : undefined;
  if (looked?.kind === 'refused') {
    terminal.note(`${looked.sentence}\n`);
    return 1;
  }
  // Kill the nodes. In a graceful stop they would try to hand their regions to each other. That takes longer than the
  // whole restore, and their acknowledged writes are already on disk.
  if (isRunning) await ask(request, { kind: 'kill', nodes: holders }, terminal);
  try {
    const restored = restoreRegion(folder, region, wanted);
    if (restored.kind === 'refused') {
      terminal.note(`${restored.sentence}\n`);
      return 1;
    }
    reportRestored(request, restored, terminal);
    return 0;
  } finally {
    if (isRunning) await ask(request, { kind: 'restart', nodes: holders }, terminal);
  }
}

function reportRestored(
  { region, isJson, acceptLoss }: RestoreRequest,
  { sequence, timeMs, goesOnAt, aside, jobs, requests, stockEvents }: Extract<Restored, { kind: 'restored' }>,
  terminal: Terminal,
): void {
  const oneSided = listed(stockEvents ?? {});
  printResult(terminal, isJson, { region, sequence, timeMs, goesOnAt, aside, jobs, requests, stockEvents }, [
    `Restored ${region} to entry ${sequence} (${new Date(timeMs).toISOString()}). Its log continues at ${goesOnAt}.`,
    ...aside.map((before) => `The data from before is in ${before}.`),
    ...(acceptLoss ? ['Other logs keep the later requests and events, so their goods may be doubled or lost.'] : []),
    ...(oneSided === '' ? [] : [`Other logs keep these later events of stock features: ${oneSided}.`]),
    ...jobLines(jobs),
    ...(requests
      ? [`Open requests at that point: ${requests}. If one was answered since, .replied won't run for it.`]
      : []),
  ]);
}

/** Warns the operator about jobs whose answers may belong to the discarded history. */
export function jobLines({ asked, unasked }: WaitingJobs): readonly string[] {
  const lines: string[] = [];
  if (asked > 0) {
    const waiting = asked === 1 ? '1 job waits' : `${asked} jobs wait`;
    lines.push(
      `${waiting} for the economy. Those that it has answered since the restore point end with the reason "went-back". ` +
        'Items that they used up are not returned. Nothing is duplicated.',
    );
  }
  const more = unasked === 1 ? '1 more job' : `${unasked} more jobs`;
  if (unasked > 0) lines.push(`${more} couldn't be checked, and may never end`);
  return lines;
}

function shown({ region, node, files }: CopyCheckpoints): object {
  return {
    region,
    node,
    checkpoints: files.map(({ name, bytes, condition, mark, fault }) => ({
      file: name,
      bytes,
      condition,
      epoch: mark?.term,
      sequence: mark?.index,
      timeMs: mark?.timeMs,
      fault,
    })),
  };
}

function lines({ region, node, files }: CopyCheckpoints): readonly string[] {
  const head = `${region} at ${node}${files.length === 0 ? ': no checkpoint' : ''}`;
  return [
    head,
    ...files.map(({ name, bytes, condition, mark, fault }) => {
      if (mark === undefined) return `  ${condition}: ${fault} (${name}, ${bytes.toLocaleString('en')} B)`;
      const at = new Date(mark.timeMs).toISOString();
      const place = `entry ${mark.index} of epoch ${mark.term}`;
      return `  ${place}, ${at}, ${bytes.toLocaleString('en')} B, ${condition}`;
    }),
  ];
}

/** A state of a million entities is read and replayed within seconds. */
const FOLDER_MS_MAX = 120_000;
/** This is longer than a promotion takes while the copies are up. */
const PRIMARY_MS_MAX = 20_000;

type Restorable = Extract<MachineAnswer, { kind: 'restorable' }>;

type Answers = Promise<ReadonlyMap<string, MachineAnswer | undefined>>;

interface RestoredApart {
  /** What was restored and where, or `undefined` if nothing was changed. */
  readonly restored: Extract<Restored, { kind: 'restored' }> | undefined;
  readonly code: number;
}

/**
 * Restores a region whose copies are on several machines. Each machine reports how close it can get to the target. The
 * closest one restores its copy, and the other copies start empty. So state only travels by the region's normal
 * replication.
 *
 * Invariants: nothing changes before all machines with copies have answered. The log continues after the end of every
 * copy, so no log position is used twice.
 */
async function restoreApart(
  request: RestoreRequest,
  others: Others,
  { terminal, clock }: CommandPorts,
): Promise<RestoredApart> {
  const untouched = (sentence: string, code: number = EXIT_NOT_DONE): RestoredApart => {
    terminal.note(`${sentence}\n`);
    return { restored: undefined, code };
  };
  const { region, target, acceptLoss = false } = request;
  const { topology } = others;
  const unknown = unknownName(topology, { region });
  if (unknown !== undefined) return untouched(unknown, EXIT_USAGE);
  const copies = topology.regions.find(({ name }) => name === region)?.copies ?? [];
  const holders = copies.map((id) => nodePlan(topology, id).name);
  const hosts = addressesOf(topology).filter(({ names }) => names.some((name) => holders.includes(name)));
  if (!request.isForced) {
    return untouched(
      `Add --force. It restarts ${holders.join(', ')} on ${hosts.length} machines: their players are disconnected, and other regions pause for a few seconds.`,
    );
  }
  const askRestorable = () =>
    others.machines.askAll({ kind: 'restorable', region, target, acceptLoss }, FOLDER_MS_MAX) as Answers;
  const reported = await askRestorable();
  const silent = hosts.filter(({ host }) => reported.get(host) === undefined);
  if (silent.length > 0) {
    const names = silent.map(({ host }) => host).join(', ');
    return untouched(
      `${names} ${silent.length === 1 ? 'holds a copy' : 'hold copies'} of ${region}, and no supervisor answers there.`,
    );
  }
  const found = hosts.flatMap(({ host }) => [...reported].filter(([each]) => each === host));
  const best = nearest(found.flatMap(([host, each]) => (each?.kind === 'restorable' ? [{ host, ...each }] : [])));
  if (best === undefined || bindingIn(reported) !== undefined) {
    const sentence = found.flatMap(([, each]) => (each?.kind === 'refused' ? [each.sentence] : []))[0];
    return untouched(bindingIn(reported) ?? sentence ?? `No data of ${region} can be restored.`);
  }
  const killed = await ask(request, { kind: 'kill', nodes: holders }, terminal);
  if (killed?.kind !== 'acted') return { restored: undefined, code: refuse(killed, terminal) };
  try {
    // Rows or events may have left before the nodes stopped, and the chosen copy may not know of that.
    const late = bindingIn(await askRestorable());
    if (late !== undefined) return untouched(late);
    const question: FolderQuestion = { kind: 'restore', region, target, acceptLoss, beyond: best.beyond };
    const done = (await others.machines.askOne(best.host, question, FOLDER_MS_MAX)) as MachineAnswer | undefined;
    if (done?.kind !== 'restored') {
      return untouched(
        done?.kind === 'refused' ? done.sentence : `${best.host} doesn't answer. ${region} is unchanged.`,
      );
    }
    for (const { host } of hosts) {
      if (host !== best.host) await others.machines.askOne(host, { kind: 'set-aside', region }, FOLDER_MS_MAX);
    }
    return { restored: done, code: 0 };
  } finally {
    await ask(request, { kind: 'restart', nodes: holders }, terminal);
    const node = hosts.find(({ host }) => host === best.host)?.names.find((name) => holders.includes(name)) ?? '';
    await settle(request, { clock, terminal, node });
  }
}

/** Returns one machine's refusal that holds for all machines. */
function bindingIn(answers: Awaited<Answers>): string | undefined {
  return [...answers.values()].flatMap((each) =>
    each?.kind === 'refused' && each.isBinding ? [each.sentence] : [],
  )[0];
}

/**
 * Picks the closest machine, and returns it with the highest end of all logs. Only the newest epoch qualifies, because
 * older copies may have entries that were never committed.
 */
function nearest(
  all: readonly (Restorable & { readonly host: string })[],
): { readonly host: string; readonly beyond: LogEnd } | undefined {
  const newest = Math.max(...all.map(({ newestEpoch }) => newestEpoch));
  const [best] = all.filter(({ newestEpoch }) => newestEpoch === newest).toSorted((a, b) => b.sequence - a.sequence);
  if (best === undefined) return undefined;
  const highest = (pick: (end: LogEnd) => number): number => Math.max(...all.map(({ end }) => pick(end)));
  return {
    host: best.host,
    beyond: {
      epoch: highest(({ epoch }) => epoch),
      sequence: highest(({ sequence }) => sequence),
      timeMs: highest(({ timeMs }) => timeMs),
    },
  };
}

/**
 * Waits until the restored copy leads. A former primary leads by itself. Any other copy needs a forced promotion,
 * because most copies are empty.
 */
async function settle(
  request: RestoreRequest,
  { clock, terminal, node }: CommandPorts & { readonly node: string },
): Promise<void> {
  const { region } = request;
  await pauseUntil(clock, PRIMARY_MS_MAX, async () => {
    const answer = await ask(request, { kind: 'status' }, terminal);
    const placed = answer?.kind === 'status' ? answer.view.regions.find((each) => each.region === region) : undefined;
    if (placed === undefined || (!placed.isSought && placed.primary !== undefined)) return placed !== undefined;
    await ask(request, { kind: 'promote', region, node, acceptLoss: true }, terminal);
    return false;
  });
}
