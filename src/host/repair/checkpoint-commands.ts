// Implements the operator's checkpoint commands: their output, and when they refuse.
//
// The CLI calls them, and `restoring.ts` does the work on the folder. They use the usual exit codes.
import { askControl } from '../../adapters/node/processes/control.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { systemClock } from '../../adapters/node/clock.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import type { RestoreTarget } from '../../runtime/copy-restore.ts';
import { nodePlan, type Topology } from '../../services/topology/topology.ts';
import { canHoldGroups } from '../../wire/topology/node-kinds.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE } from '../core/commands.ts';
import { ask, refuse } from '../control/ask-supervisor.ts';
import { askFolders, NO_REMOTE_ANSWERS, openOthers, type Others, reportSilentMachines } from '../machines/far-world.ts';
import { printResult } from '../core/lines.ts';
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
} from '../checkpoints/restoring.ts';
import type { WaitingJobs } from '../../world/rewinds/settling-calls.ts';
import { listed } from '../checkpoints/later-exchanges.ts';
import {
  refusalFor,
  type RestoreRisk,
  riskLines,
  type Risks,
  STAFF_CALLS_IN_DOUBT,
} from '../checkpoints/restore-risks.ts';
import { toType, unknownName } from '../core/refusals.ts';
import { pauseUntil } from '../core/waits.ts';
import { findWorld } from '../core/world-folder.ts';
import { chooseCopy } from './chosen-copy.ts';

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
  readonly skipReplay?: boolean;
}

const POINTS_END = 'After a restore, you can no longer go to any other point from before it.';

export async function restore(request: RestoreRequest, terminal: Terminal): Promise<number> {
  const { folder, region, target, isForced, acceptLoss, skipReplay } = request;
  const others = await openOthers(folder, []);
  if (others !== undefined) {
    const { restored, code } = await restoreApart(request, others, { terminal, clock: systemClock });
    others.caller.close();
    if (restored !== undefined) reportRestored(request, restored, terminal);
    return code;
  }
  const holders = holdersOf(folder, region);
  const wanted = { target, acceptLoss, skipReplay, code: await codeIn(folder) };
  const isRunning = (await askControl(folder, { kind: 'status' })).kind !== 'nobody';
  if (isRunning && !isForced) {
    terminal.note(
      `The world in ${folder} is running. Stop it first with ${toType('down', folder)}, or add --force. With --force, ` +
        `${holders.join(', ')} restart: ${restartCost(findWorld(folder)?.topology, holders)}. ${POINTS_END}\n`,
    );
    return 1;
  }
  // Check for a refusal before stopping any node.
  const looked = isRunning ? findRestorable(folder, region, wanted) : undefined;
  if (looked?.kind === 'refused') return reportRefusal(request, looked, terminal);
  if (looked !== undefined && isRefused(request, looked, terminal)) return 1;
  // Kill the nodes. In a graceful stop they would try to hand their regions to each other. That takes longer than the
  // whole restore, and their acknowledged writes are already on disk.
  if (isRunning) await ask(request, { kind: 'kill', nodes: holders }, terminal);
  try {
    const restored = restoreRegion(folder, region, wanted, (risks) => warn(risks, terminal));
    if (restored.kind === 'refused') return reportRefusal(request, restored, terminal);
    reportRestored(request, restored, terminal);
    return 0;
  } finally {
    if (isRunning) await ask(request, { kind: 'restart', nodes: holders }, terminal);
  }
}

function restartCost(topology: Topology | undefined, holders: readonly string[]): string {
  const hasGroups = topology?.nodes.some((node) => holders.includes(node.name) && canHoldGroups(node)) === true;
  return hasGroups
    ? 'their players are disconnected. They also hold groups, so the whole world may stop until the restore ends'
    : 'their players are disconnected, and other regions pause for a few seconds';
}

/** With `--json`, a refusal because of risks also prints them. Returns the exit code. */
function reportRefusal(
  { region, isJson }: RestoreRequest,
  { sentence, risks }: Omit<Extract<Restored, { kind: 'refused' }>, 'kind'>,
  terminal: Terminal,
): number {
  terminal.note(`${sentence}\n`);
  if (risks !== undefined) printResult(terminal, isJson, { region, isRefused: true, risks }, []);
  return EXIT_NOT_DONE;
}

/** Reports the refusal, if the risks need a consent that the operator hasn't given. */
function isRefused(request: RestoreRequest, found: Risks, terminal: Terminal): boolean {
  const sentence = refusalFor(found, request.acceptLoss);
  if (sentence !== undefined) reportRefusal(request, { sentence, risks: found.risks }, terminal);
  return sentence !== undefined;
}

function warn(risks: readonly RestoreRisk[], terminal: Terminal): void {
  for (const line of riskLines(risks)) terminal.note(`${line}\n`);
}

function reportRestored(
  { region, isJson }: RestoreRequest,
  restored: Extract<Restored, { kind: 'restored' }>,
  terminal: Terminal,
): void {
  const { sequence, timeMs, goesOnAt, aside, jobs, requests, stockEvents, kept = {}, risks = [] } = restored;
  const [oneSided, rows] = [listed(stockEvents ?? {}), listed(kept)];
  const json = { region, sequence, timeMs, goesOnAt, aside, jobs, requests, stockEvents, kept, risks };
  printResult(terminal, isJson, json, [
    `Restored ${region} to entry ${sequence} (${new Date(timeMs).toISOString()}). Its log continues at ${goesOnAt}.`,
    ...aside.map((before) => `The data from before is in ${before}.`),
    ...(rows === '' ? [] : [`These tables kept rows in their newest state, because other logs rely on them: ${rows}.`]),
    ...(risks.length === 0
      ? []
      : ['Goods may be doubled or lost. Check players with `bluemarble world audit player NUMBER`.']),
    ...(oneSided === '' ? [] : [`Other logs keep these later events of stock features: ${oneSided}.`]),
    STAFF_CALLS_IN_DOUBT,
    ...jobLines(jobs),
    ...(requests && risks.length > 0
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

type Answers = Promise<ReadonlyMap<string, MachineAnswer | undefined>>;

interface RestoredApart {
  /** What was restored and where, or `undefined` if nothing was changed. */
  readonly restored: Extract<Restored, { kind: 'restored' }> | undefined;
  readonly code: number;
}

/**
 * Restores a region whose copies are on several machines. Each machine reports how close it can get to the target. The
 * closest one with the newest copy restores its copy, and the other copies start empty. So state only travels by the region's normal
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
  const { region, target, acceptLoss = false, skipReplay = false } = request;
  const { topology } = others;
  const unknown = unknownName(topology, { region });
  if (unknown !== undefined) return untouched(unknown, EXIT_USAGE);
  const copies = topology.regions.find(({ name }) => name === region)?.copies ?? [];
  const holders = copies.map((id) => nodePlan(topology, id).name);
  const hosts = addressesOf(topology).filter(({ names }) => names.some((name) => holders.includes(name)));
  if (!request.isForced) {
    return untouched(
      `Add --force. It restarts ${holders.join(', ')} on ${hosts.length} machines: ${restartCost(topology, holders)}. ${POINTS_END}`,
    );
  }
  const choose = () => askCopies(request, others, new Set(hosts.map(({ host }) => host)));
  const refused = { restored: undefined, code: EXIT_NOT_DONE };
  // Running copies always differ a little, so only the second look compares them.
  const early = await choose();
  if (early.kind === 'refused') return untouched(early.sentence);
  if (isRefused(request, early.own, terminal)) return refused;
  const killed = await ask(request, { kind: 'kill', nodes: holders }, terminal);
  if (killed?.kind !== 'acted') return { restored: undefined, code: refuse(killed, terminal) };
  let restoring: string | undefined;
  try {
    const best = await choose();
    if (best.kind === 'refused') return untouched(best.sentence);
    const risks = [...best.own.risks, ...best.compared];
    if (isRefused(request, { risks, needsConsent: best.own.needsConsent || best.compared.length > 0 }, terminal))
      return refused;
    warn(risks, terminal);
    restoring = best.host;
    const question: FolderQuestion = { kind: 'restore', region, target, acceptLoss, skipReplay, beyond: best.beyond };
    const done = (await others.machines.askOne(best.host, question, FOLDER_MS_MAX)) as MachineAnswer | undefined;
    if (done?.kind !== 'restored') {
      return untouched(
        done?.kind === 'refused'
          ? done.sentence
          : `${best.host} doesn't answer, so ${region} may or may not be restored. Run the same command again.`,
      );
    }
    for (const { host } of hosts) {
      if (host !== best.host) await others.machines.askOne(host, { kind: 'set-aside', region }, FOLDER_MS_MAX);
    }
    return { restored: { ...done, risks }, code: 0 };
  } finally {
    await ask(request, { kind: 'restart', nodes: holders }, terminal);
    const node = hosts.find(({ host }) => host === restoring)?.names.find((name) => holders.includes(name));
    if (node !== undefined) await settle(request, { clock, terminal, node });
  }
}

/** Asks the machines that hold copies what they would restore, and chooses one. */
async function askCopies(
  { region, target, skipReplay = false }: RestoreRequest,
  { machines }: Others,
  hosts: ReadonlySet<string>,
): Promise<ReturnType<typeof chooseCopy>> {
  const question: FolderQuestion = { kind: 'restorable', region, target, skipReplay };
  const reported = await (machines.askAll(question, FOLDER_MS_MAX, hosts) as Answers);
  const silent = [...hosts].filter((host) => reported.get(host) === undefined);
  if (silent.length === 0) return chooseCopy(region, reported);
  const hold = silent.length === 1 ? 'holds a copy' : 'hold copies';
  return { kind: 'refused', sentence: `${silent.join(', ')} ${hold} of ${region}, and no supervisor answers there.` };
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
    if (placed === undefined) return false;
    // Witnesses that have restarted too still name the former primary, until it reports its empty copy.
    if (!placed.isSought && placed.primary !== undefined)
      return placed.copies.some(({ name, last }) => name === placed.primary && last !== undefined);
    await ask(request, { kind: 'promote', region, node, acceptLoss: true }, terminal);
    return false;
  });
}
