// `bluemarble up`: a whole world on this machine, from the first process to the last report.
//
// The CLI calls `runUp`. In order: wait for what a booting machine lacks (`booting.ts`), claim the folder (`claim.ts`),
// try what changes in the world (`change-trial.ts`), start the nodes, let the crowd in, watch, and end everything the
// other way round (`run.ts`). `restored-start.ts` tries the same steps before a restore closes the old world.
import { supervisorOf } from '../adapters/node/processes/control.ts';
import { hasFile } from '../adapters/node/files/process-files.ts';
import { StartError } from '../adapters/node/start-error.ts';
import type { NodeId } from '../base/id.ts';
import type { Entropy } from '../runtime/ports.ts';
import { contradictionsOf, withGatewaysOf } from '../services/topology/file-edits.ts';
import { wasChanged } from '../services/topology/growth.ts';
import { withHistory } from '../services/topology/lineage.ts';
import type { Topology } from '../services/topology/topology.ts';
import type { Feature } from '../world/core/feature.ts';
import { EXIT_USAGE } from './core/commands.ts';
import { onceBooted, requireHosts } from './machines/booting.ts';
import { type ChangeTrial, logLines, lossLines } from './publish/change-trial.ts';
import { planTrial, type StartTrial, type TriedStart, tryStart } from './publish/start-trial.ts';
import { sweepPreviews } from './staff/rows/saved-preview.ts';
import { awaitFounding, endFounding, mayFound } from './founding.ts';
import { claimWorld } from './claim.ts';
import {
  checkUnseenMachines,
  withFormerCode,
  type AskOthers,
  askOthers,
  type KnownWorld,
  refuseFewerShards,
} from './joining/joining.ts';
import { askUntilKnown } from './joining/founding.ts';
import { isRefusedCode } from './code/refused-files.ts';
import { refuseBesidePrevious } from './code/first-start.ts';
import { isSameFiles, readAsInWorld } from './code/known-files.ts';
import { defaultFileFor, type DefaultWorldOptions } from './code/default-world.ts';
import { isCodeKept, keptFile, remembered, todaysStock } from './core/kept-code.ts';
import { useToken } from './invites/use-token.ts';
import { keepCertificates } from './machines/own-certificates.ts';
import { networkOf } from '../services/topology/network.ts';
import { askPatiently } from './growth/join-patiently.ts';
import { type Joined, type JoinOptions, joinWorld } from './growth/join-world.ts';
import { ALL_DRAINED } from './growth/local-world.ts';
import { editedOffline, hereAtStart, namedHere, withKeptTopologies } from './core/logged-topology.ts';
import { byteCount, printResult } from './core/lines.ts';
import { toType, unknownName } from './core/refusals.ts';
import { rememberedFile, serviceFile } from './code/remembered-code.ts';
import { sharedFile, unlessRefused } from './code/shared-code.ts';
import { Run, type RunPorts, type RunOptions } from './run.ts';
import { plannedRisks } from './status/machine-risks.ts';
import { type OwnTopology, movedBy, readOwnTopology, readPlaces, spreadBy } from './core/topology-file.ts';
import { planChange } from './core/world-change.ts';
import { bagWarnings } from '../world/ledger/bag-changes.ts';
import { retiredNotes } from './code/retired-notes.ts';
import { proveKept, readWorldFile, unkeptNotes, type WorldFile } from './core/world-file.ts';
import { olderShardWarnings } from '../services/changes/added-shards.ts';
import { addsShards, findWorld, livingNodes, planWorld, withFolder, type World } from './core/world-folder.ts';
import type { TopologyName } from '../wire/topology/topology-names.ts';
import { worldFeatures } from '../presets/registry.ts';

/**
 * Serves the game's page, and returns its address. `basePort` is the world's first port, or `undefined` for a world on
 * several machines. Throws `StartError` if there is no page.
 */
export type ServePage = (basePort: number | undefined) => Promise<string>;

export interface UpOptions extends Omit<RunOptions, 'gameAddress'>, UpPlanOptions, JoinOptions {
  readonly servePage?: ServePage | undefined;
  /** How long a change of the world may make no headway while it is tried. */
  readonly trialMs: number | undefined;
}

/**
 * Runs a world to its end; the exit code. Throws `StartError` when it can't start: nothing runs
 * then, and a new folder holds nothing that would hinder another try.
 */
export async function runUp(options: UpOptions, ports: RunPorts): Promise<number> {
  const booting = { clock: ports.clock, note: ports.terminal.note };
  const { token } = options;
  if (token !== undefined) await onceBooted(() => useToken(options, token, ports), booting);
  const joined = options.join && (await onceBooted(() => joinWorld(options, ports), booting));
  if (joined === undefined && findWorld(options.folder, options.only)?.here?.length === 0) return sayDrained(ports);
  return runPlanned({ ...options, joined }, ports);
}

function sayDrained({ terminal }: RunPorts): number {
  terminal.note(`${ALL_DRAINED} To use it again, start it with --join. A new token needs an empty folder.\n`);
  return 0;
}

/** The machine was away while its nodes were drained. It records that, and sets their folders aside. */
async function endDrained(world: World, ports: RunPorts): Promise<number> {
  const answer = async (): Promise<object> => ({ kind: 'refused', sentence: ALL_DRAINED });
  await (await claimWorld(world, { clock: ports.clock, answer })).release();
  return sayDrained(ports);
}

async function runPlanned(options: UpOptions, ports: RunPorts): Promise<number> {
  const { clock, entropy, terminal } = ports;
  const booting = { clock, note: terminal.note };
  const hasOwnFile = options.worldFile !== undefined && options.isService !== true;
  const ask = askFor(options, ports);
  const {
    changes,
    former,
    notes: fileNotes,
    passedOver,
    toTry,
    world: planned,
  } = await onceBooted(async () => {
    const plan = await planUp(options, entropy, ask);
    const { here, topology } = plan.world;
    if (here !== undefined) await requireHosts(topology.nodes.filter(({ name }) => here.includes(name)));
    return plan;
  }, booting);
  if (planned.here?.length === 0) return endDrained(planned, ports);
  if (former === undefined && options.isService === true && !mayFound(planned.folder))
    return awaitFounding(planned, ask, ports).then(() => runPlanned(options, ports));
  refuseLoss(planned, options.acceptsLossOf);
  const gameAddress = await options.servePage?.(
    planned.here === undefined || networkOf(planned.topology) ? planned.basePort : undefined,
  );
  const world = withFolder(planned);
  for (const line of changes) terminal.note(`This world changes: ${line}.\n`);
  const notes =
    world.file === undefined
      ? []
      : [...unkeptNotes(world.file), ...retiredNotes(former, world.file), ...bagWarnings(world.file.features)];
  for (const line of [...fileNotes, ...plannedRisks(world.topology), ...notes]) terminal.note(`${line}\n`);
  if (passedOver !== undefined) terminal.note(`${passedOver} ${whyPassedOver(world)}.\n`);
  if (hasOwnFile && networkOf(world.topology) !== undefined)
    terminal.note(
      "This world has invited machines, so --world isn't read. `bluemarble publish` changes its features.\n",
    );
  await keepCertificates(world);
  const run = new Run(world, { ...options, gameAddress, isChanging: changes.length > 0 && toTry !== undefined }, ports);
  const tryIt = async (): Promise<void> => {
    const trial = await tryStart({ former, world, toTry }, { clock, limitMs: options.trialMs, stopped: run.stopped });
    if (trial.error !== undefined) throw new StartError(trial.error);
    if (toTry !== undefined && run.isStopping) throw new StartError('Stopped. Nothing was changed.');
    for (const line of [...trial.upgradeLines, ...lossLines(trial.logs)]) terminal.note(`${line}\n`);
  };
  const claim = await claimWorld(world, { clock, answer: (question) => run.answer(question), prepare: tryIt });
  endFounding(world.folder);
  const sweeps = sweepPreviews(world.folder, ports);
  try {
    return await run.toItsEnd();
  } finally {
    await sweeps.stop();
    await claim.release();
  }
}

function askFor({ folder, joined, isService }: UpOptions, ports: RunPorts): AskOthers {
  const askOnce = askOthers(folder, ports.terminal.note);
  if (joined !== undefined) return askPatiently(askOnce, ports);
  // Services need no vote, because the operator names the machine that founds the world.
  return isService === true ? askOnce : askUntilKnown(askOnce, folder, ports);
}

function whyPassedOver({ here, topology }: World): string {
  if (here !== undefined)
    return "isn't the world's code, so this machine ignores it. On several machines, only `bluemarble publish` changes the rules";
  return topology.rewind?.branch === undefined
    ? 'is older than the published features, so this machine uses those. To go back, publish the file'
    : 'has code that a restore or a publish has replaced, so this machine ignores it. Publish it only if it is correct';
}

/** Throws `StartError` for members that can't be given up by a start. */
export function refuseLoss({ here, topology }: World, names: readonly string[] = []): void {
  refuseUnknown(topology, names);
  const isNamed = (id: NodeId): boolean => topology.nodes.some((node) => node.id === id && names.includes(node.name));
  const emptied = topology.groups.find(({ members }) => members.every(isNamed));
  if (emptied !== undefined) {
    throw new StartError(
      `No member of ${emptied.name} would be left to go on: name fewer with --accept-loss, or begin from a backup with --backup and --replace.`,
    );
  }
  if (names.length === 0 || here === undefined) return;
  throw new StartError(
    'A world on several machines starts without its lost members: leave --accept-loss out, and then give them up with ' +
      '`bluemarble node promote GROUP NODE --accept-loss`.',
  );
}

export interface DryRunOptions extends UpPlanOptions {
  readonly isJson: boolean;
  readonly trialMs: number | undefined;
}

/** `bluemarble up --dry-run`: what a start would change, tried on the world's state, and nothing done. 2 for what a start refuses. */
export async function dryRun(options: DryRunOptions, ports: Omit<RunPorts, 'script'>): Promise<number> {
  const { folder, isJson, trialMs: limitMs } = options;
  const { terminal, clock } = ports;
  const plan = await planUp(options, ports.entropy, askOthers(folder));
  const isRunning = plan.former !== undefined && livingNodes(plan.former).length > 0;
  if (isRunning || (await supervisorOf(folder)) !== undefined) {
    throw new StartError(
      `The world in ${folder} is running. Stop it with ${toType('down', folder)} first, or test the change with \`bluemarble publish --dry-run\`.`,
    );
  }
  for (const line of plan.world.file === undefined ? [] : retiredNotes(plan.former, plan.world.file)) {
    terminal.note(`${line}\n`);
  }
  if (plan.passedOver !== undefined) terminal.note(`${plan.passedOver} ${whyPassedOver(plan.world)}.\n`);
  const trial = await tryStart(plan, { clock, limitMs });
  for (const line of trial.upgradeLines) terminal.note(`${line}\n`);
  printResult(terminal, isJson, reportOf(plan, trial), linesOf(plan, trial));
  if (trial.error === undefined) return 0;
  terminal.note(`${trial.error}\n`);
  return EXIT_USAGE;
}

function reportOf({ world, former, changes, untried }: PlannedWorld, { logs, refusal }: ChangeTrial): object {
  return {
    world: world.topology.world,
    isNew: former === undefined,
    changes,
    logs,
    refusal,
    ...(untried.length > 0 && { untried }),
  };
}

function linesOf({ world, former, changes, untried }: PlannedWorld, trial: TriedStart): readonly string[] {
  const { logs, upgradeLines, error } = trial;
  if (former === undefined) return [`There is no world in ${world.folder} yet. The next start creates one.`];
  if (changes.length === 0) {
    if (error !== undefined) return ['The next start fails.'];
    if (upgradeLines.length === 0) return ['The next start changes nothing.'];
    return ['The next start upgrades this world to this release.', ...lossLines(logs)];
  }
  return [
    'The next start changes this world:',
    ...changes.map((line) => `  ${line}`),
    ...logs.flatMap((log) => logLines(log)),
    ...lossLines(logs),
    ...untried.map((log) => `${log} wasn't tried. Run this command on a machine that has its rows, too.`),
  ];
}

export interface UpPlanOptions extends DefaultWorldOptions {
  readonly folder: string;
  /** Gets a file that the folder doesn't keep yet. Throws `StartError` to refuse it. */
  readonly checkNewFile?: ((read: WorldFile) => Promise<void>) | undefined;
  /** A topology file of one's own; `undefined`: the world in the folder, or a new default one. */
  readonly topologyFile: string | undefined;
  /** The topology of a new world. By default, the world file chooses it. */
  readonly topologyName?: TopologyName | undefined;
  /** A studio's features, by an absolute path; `undefined`: those that the world in the folder remembers. */
  readonly worldFile: string | undefined;
  /** `undefined`: where the world was, or the default for a new one. */
  readonly basePort: number | undefined;
  /** The addresses of the engines that the world uses from now on, by purpose. An empty one means none. */
  readonly engines?: Readonly<Record<string, string>> | undefined;
  /** How many shards the economy is to have; `undefined`: those that it has. */
  readonly shards?: number | undefined;
  /** The realms of a new world. */
  readonly realms?: readonly string[] | undefined;
  readonly acceptsMissingSpends?: boolean | undefined;
  /** The nodes of this machine, where the world has others; `undefined`: as before, or all. */
  readonly only?: readonly string[] | undefined;
  /** How much of its regions' audit logs each node keeps from now on. `Infinity` means all. */
  readonly regionHistoryBytes?: number | undefined;
  /** A world that exists keeps the code that it last ran. The world file only creates a new one. */
  readonly isService?: boolean | undefined;
  /** Whether the command names a backup that fills the folder. */
  readonly isFromBackup?: boolean | undefined;
  /** What `--join` has found out. */
  readonly joined?: Joined | undefined;
}

export interface PlannedWorld extends Omit<StartTrial, 'lines'> {
  /** `undefined`: the folder has none yet. */
  readonly former: World | undefined;
  readonly world: World;
  /** A line for each thing that changes. */
  readonly changes: readonly string[];
  /** The file that was named, if the start runs other code. */
  readonly passedOver: string | undefined;
  /** Says what the topology file doesn't change. */
  readonly notes: readonly string[];
}

/** What a start makes of the world in a folder: it writes nothing. Throws `StartError` for what can't be started. */
export async function planUp(wanted: UpPlanOptions, entropy: Entropy, askOthers: AskOthers): Promise<PlannedWorld> {
  const found = foundWorld(wanted);
  const options = withoutFirstOptions(wanted, found);
  const { folder, topologyFile } = options;
  const worldFile = options.worldFile ?? (await defaultFileFor(found, options));
  const asking = options.joined?.here ?? namedHere(found, options.only);
  const [named, unloaded] = await readNamed(found, worldFile, asking !== undefined);
  const topologyWith = (features: readonly Feature[] = []): OwnTopology | undefined =>
    topologyFile === undefined ? undefined : readOwnTopology(topologyFile, features, asking);
  const first = found === undefined ? (options.joined?.topology ?? topologyWith(named?.features)?.topology) : undefined;
  refuseHere(asking, found?.topology ?? first, options);
  const reported: KnownWorld | undefined =
    asking === undefined ? found : await askOthers({ found, given: first, here: asking });
  const here =
    asking && reported ? hereAtStart(found, asking, withFileGateways(reported, topologyFile).topology) : asking;
  const isShared = reported !== undefined && (asking !== undefined || networkOf(reported.topology) !== undefined);
  if (unloaded !== undefined && !isShared) throw unloaded;
  const chosen = reported === undefined ? named : await storedFile(reported, named, { ...options, isShared });
  const { read, refusals } = unlessPublishRefused(reported, chosen);
  const file =
    read?.code !== undefined && reported?.others !== undefined ? await readAsInWorld(reported, read.file) : read;
  if (reported !== undefined) refuseBesidePrevious(reported, file);
  if (file !== undefined && !isCodeKept(folder, file.digest)) {
    await proveKept(file);
    await wanted.checkNewFile?.(file);
  }
  const given = topologyWith(file?.features);
  const isTaken = reported === undefined || mayChange(reported, file);
  const former = isTaken
    ? reported
    : withFormerCode(reported, { own: file && remembered(file), stock: todaysStock(file?.features) });
  const world = planWorld({ ...options, here, former, own: given, file, entropy });
  const ported = given && movedBy(given.topology, here === undefined ? world.basePort - given.basePort : 0);
  const origin = options.isFromBackup === true ? 'comes from the backup' : 'exists';
  const notes = [
    ...(former && options.topologyName
      ? [`This world ${origin}, so it keeps its nodes. \`bluemarble node\` changes them.`]
      : []),
    ...refusals,
    ...otherCodeNotes(reported, file),
    ...(given && ported ? contradictionsOf(given.file, ported, world.topology) : []),
    ...(former && addsShards(former, world)
      ? olderShardWarnings(world.topology, worldFeatures(file?.features ?? []))
      : []),
  ];
  refuseFewerShards(world.topology, reported?.others);
  if (reported !== undefined && addsShards(reported, world)) checkUnseenMachines(reported);
  const { lines, toTry, untried } = planTrial(former, world, found !== undefined);
  const known = new Set(former?.topology.groups.map(({ name }) => name));
  const further = former === undefined ? [] : world.topology.groups.filter(({ name }) => !known.has(name));
  const added = further.map(({ name }) => `${name} is new, and takes new players`);
  const changes = [...lines, ...added, ...historyChanges(former, world)];
  const isNamedRun = named !== undefined && file !== undefined && isSameFiles(folder, named, file.digest);
  const passedOver = isNamedRun || refusals.length > 0 ? undefined : worldFile;
  return { former, world, changes, toTry, untried, passedOver, notes };
}

/** Returns the code with which a world that exists starts. `isShared` says that it has several machines. */
async function storedFile(
  world: KnownWorld,
  named: WorldFile | undefined,
  { isService, isShared }: Pick<UpPlanOptions, 'isService'> & { readonly isShared: boolean },
): Promise<WorldFile | undefined> {
  if (isService === true) return serviceFile(world);
  if (isShared) return sharedFile(world, named);
  if (world.published !== undefined && isSaidBefore(world, named)) return keptFile(world.folder, world.published.own);
  return named ?? keptInstead(world) ?? rememberedFile(world);
}

/** Returns the code that the world last ran in place of a file that a publish has refused, and a note that says so. */
function unlessPublishRefused(
  world: World | undefined,
  file: WorldFile | undefined,
): { readonly read: WorldFile | undefined; readonly refusals: readonly string[] } {
  if (
    world === undefined ||
    file === undefined ||
    file.digest === world.own?.digest ||
    !isRefusedCode(world.folder, file.digest)
  )
    return { read: file, refusals: [] };
  const note = `A publish has refused ${file.file}, so the world keeps its code. Correct the file, or publish it again.`;
  return { read: serviceFile(world), refusals: [note] };
}

/**
 * One machine of several may not need its file, so this returns the file's error instead of throwing it. A new machine
 * of an old world may have former code, which only the other machines can say. So this returns that too, if it loads.
 */
async function readNamed(
  found: World | undefined,
  file: string | undefined,
  hasOthers: boolean,
): Promise<readonly [(WorldFile | undefined)?, StartError?]> {
  if (file === undefined) return [];
  try {
    return [await readAsInWorld(found, file)];
  } catch (cause) {
    if (!hasOthers || !(cause instanceof StartError)) throw cause;
    return [found ? undefined : await unlessRefused(readWorldFile(file, undefined, { formerLevel: 2 })), cause];
  }
}

/** A machine that reached nobody at its first start may have begun with another file. Only an operator knows which is right. */
function otherCodeNotes(world: KnownWorld | undefined, file: WorldFile | undefined): readonly string[] {
  if (file === undefined || file.digest === world?.published?.own.digest) return [];
  if ((world?.others ?? []).every(({ own }) => own?.digest === file.digest)) return [];
  return [
    `Warning: another machine runs other code than ${file.file}. Calls whose arguments or results differ are ` +
      'unavailable until all machines have the same file. `bluemarble publish` gives a file to all at once.',
  ];
}

function historyChanges(former: World | undefined, { regionHistoryBytes: bytes }: World): readonly string[] {
  if (former === undefined || former.regionHistoryBytes === bytes) return [];
  if (bytes === undefined) return ["each node keeps all of its regions' audit logs"];
  return [`each node keeps ${byteCount(bytes)} of its regions' audit logs, and deletes older parts`];
}

/** Returns the world in the folder, with the latest topology that this machine knows. */
function foundWorld(options: UpPlanOptions): World | undefined {
  const { folder, only, joined } = options;
  const stored = findWorld(folder, only);
  const kept = stored && withKeptTopologies(stored);
  const found = kept?.here === undefined ? kept : withFileGateways(kept, options.topologyFile);
  if (found === undefined || joined === undefined) return spread(found, options);
  return { ...found, topology: withHistory(joined.topology, found.topology), here: joined.here };
}

/**
 * A service file keeps the options that founded the world. Its world file may have changed, and nobody has published
 * that. After `world invite`, one machine with other features would also stop their calls on all machines.
 */
function withoutFirstOptions(options: UpPlanOptions, found: World | undefined): UpPlanOptions {
  const topology = (found ?? options.joined)?.topology;
  if (topology === undefined) return options;
  const withoutFile = { ...options, topologyName: undefined, worldFile: undefined, defaultFile: undefined };
  if (networkOf(topology) === undefined) return options.isService === true ? withoutFile : options;
  const hasFirstPort = found !== undefined && options.basePort === found.basePort;
  const places = hasFirstPort && { basePort: undefined, topologyFile: undefined };
  return { ...withoutFile, ...places };
}

/** A new gateway of the file may run on this machine. */
function withFileGateways(world: World, file: string | undefined): World {
  return file === undefined ? world : { ...world, topology: withGatewaysOf(readPlaces(file), world.topology) };
}

/** A world that has grown may have come to this machine without the studio's file. */
function keptInstead({ folder, topology, own }: World): WorldFile | undefined {
  if (own === undefined || !wasChanged(topology) || hasFile(own.file)) return undefined;
  return isCodeKept(folder, own.digest) ? keptFile(folder, own) : undefined;
}

/** A world that has run on one machine so far is taken apart by the first start that names the nodes of this one. */
function spread(found: World | undefined, { only, topologyFile }: UpPlanOptions): World | undefined {
  if (found === undefined || found.here !== undefined || only === undefined || topologyFile === undefined) return found;
  return { ...found, topology: editedOffline(found.topology, spreadBy(readPlaces(topologyFile), found.topology)) };
}

/** Whether a start goes by what was published: it names no file, or an old one. A new file asks for a change. */
function isSaidBefore({ folder, own, published }: World, named: WorldFile | undefined): boolean {
  if (named === undefined) return own?.digest === published?.own.digest;
  const isNamed = (digest: string): boolean => isSameFiles(folder, named, digest);
  // A file that was published again under another digest is among the former ones, too.
  return published !== undefined && !isNamed(published.own.digest) && published.former.some(isNamed);
}

/** What else would be refused may be the way back to what other machines still run by. */
function mayChange(world: World, file: WorldFile | undefined): boolean {
  try {
    planChange(world, file);
    return true;
  } catch (cause) {
    if (cause instanceof StartError) return false;
    throw cause;
  }
}

/** Throws `StartError` for nodes of this machine that the world does not have. */
function refuseHere(
  here: readonly string[] | undefined,
  topology: Topology | undefined,
  { basePort }: UpPlanOptions,
): void {
  if (here === undefined) return;
  if (topology === undefined) {
    throw new StartError('A world on several machines is made of a topology file: name it with --topology.');
  }
  if (basePort !== undefined) {
    throw new StartError('The ports of a world on several machines stand in its topology file: leave --port out.');
  }
  refuseUnknown(topology, here);
}

function refuseUnknown(topology: Topology, nodes: readonly string[]): void {
  const sentence = nodes.map((node) => unknownName(topology, { node })).find((each) => each !== undefined);
  if (sentence !== undefined) throw new StartError(sentence);
}
