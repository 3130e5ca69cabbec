// `bluemarble backup`: the whole world as it is at one moment, in one folder, while players play.
//
// The CLI calls it. All nodes of all machines stand still together for a fraction of a second; meanwhile each supervisor
// sets their files apart (`part.ts`). That is what the disks would hold if the power had failed everywhere at once, and
// every world starts from that. Logs in etcd are read meanwhile (`etcd-tails.ts`).
// Then the files are fetched. A machine that does not answer is left out, where every group
// and region has a majority without it.
// Invariants: nothing is copied unless all nodes stood still at the same time; the folder gets its name when all is in it.
import {
  copyWithChecksum,
  filesBelow,
  finishFolder,
  type ChecksummedFile,
  withChecksum,
  writeWithChecksum,
} from '../../adapters/node/files/backup-files.ts';
import { makeFolder, namesIn, publishJson, removeFile, removeFolder } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import type { Clock } from '../../runtime/ports.ts';
import { unfinishedChanges } from '../../services/changes/unfinished-changes.ts';
import { withEmbeddedLogs } from '../../services/topology/etcd-logs.ts';
import { invitationClauses } from '../../services/topology/network.ts';
import { replaceNode } from '../../services/topology/replacement.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { CommandPorts } from '../core/commands.ts';
import { printResult } from '../core/lines.ts';
import { editedOffline, withKeptTopologies } from '../core/logged-topology.ts';
import type { WorldView } from '../status/view.ts';
import { pauseUntil, repeat, waitFor } from '../core/waits.ts';
import { KEY_FILE, saveWorld } from '../core/world-folder.ts';
import { CONTENTS_FILE, type BackupContents, readContents, whatLacks } from './contents.ts';
import { EtcdTails } from './etcd-tails.ts';
import { type FetchedFile, openParts, type Parts } from './parts.ts';
import { CODE, isCode, type PartAnswer, SILENT_MS_MAX } from './part.ts';
import { keepFolderOutOfGit } from '../../adapters/node/files/keep-out-of-git.ts';
import { fileHasher } from '../../adapters/node/code/shared-files.ts';
import { renameKeptSources } from '../../adapters/node/code/kept-module.ts';

/** A region whose primary has just died has another one by then. */
const CALM_MS_MAX = 15_000;
/** Of a world on one machine. On several, each machine is given its own by `bluemarble world certs`. */
const KEYS = [KEY_FILE, 'operator.key', 'certs'];

/** Well below the silence after which a supervisor lets another backup begin. */
const KEEP_EVERY_MS = 2_000;
/** As a shell reports a process that Ctrl-C ended. */
const EXIT_STOPPED = 130;

/** In the folder of a backup until it is whole. */
const UNFINISHED_FILE = 'unfinished.json';

export interface TakeBackupOptions {
  /** The world's folder, or an operator's. */
  readonly folder: string;
  /** The folder of the backup, which must not be there yet; absolute. */
  readonly into: string;
  readonly isJson: boolean;
}

/** The exit code. Throws `StartError` for what a person must change first; there is no backup then. */
export async function takeBackup(options: TakeBackupOptions, ports: CommandPorts): Promise<number> {
  const { terminal } = ports;
  const stopping = new AbortController();
  // A second Ctrl-C ends the process immediately. The supervisors then notice the silence.
  const stopListening = terminal.onStop(() => {
    stopListening();
    stopping.abort(new StartError('Stopped. No backup was made, and the world is unchanged.'));
  });
  try {
    await writeBackup(options, { ...ports, stopped: stopping.signal });
    return 0;
  } catch (cause) {
    if (!(cause instanceof StartError) || cause !== stopping.signal.reason) throw cause;
    terminal.note(`${cause.message}\n`);
    return EXIT_STOPPED;
  } finally {
    stopListening();
  }
}

interface StoppablePorts extends CommandPorts {
  /** Aborted by Ctrl-C. */
  readonly stopped: AbortSignal;
}

async function writeBackup({ folder, into, isJson }: TakeBackupOptions, ports: StoppablePorts): Promise<void> {
  const { clock, terminal } = ports;
  if (namesIn(into).length > 0) throw new StartError(`${into} is not empty: name a new folder for the backup.`);
  const draft = `${into}.partial`;
  removeUnfinished(draft);
  const parts = await openParts(folder, clock);
  let tails: EtcdTails | undefined;
  try {
    const { world } = parts;
    tails = new EtcdTails(withKeptTopologies(world).topology);
    const moment = await cutWhenFree(parts, tails, ports);
    makeFolder(draft);
    publishJson(draft, UNFINISHED_FILE, {});
    keepFolderOutOfGit(draft);
    const fetched = await fetchAll(parts, moment, draft, ports);
    const topology = topologyOf(parts, moment, draft);
    const files = [
      ...(await tails.embed(draft, topology.filled, fetched, clock)),
      ...(await describe(parts, editedOffline(topology.latest, withEmbeddedLogs(topology.filled)), draft)),
    ];
    const { takenAtMs, heldMs, nodes, away } = moment;
    const contents: BackupContents = {
      format: 1,
      world: world.topology.world,
      takenAtMs,
      heldMs,
      nodes,
      away,
      files,
    };
    publishJson(draft, CONTENTS_FILE, contents);
    readContents(draft);
    removeFile(draft, UNFINISHED_FILE);
    removeFolder(into);
    finishFolder(draft, into);
    notify(into, contents, { isJson, isRunning: parts.isRunning, terminal });
  } finally {
    tails?.close();
    await parts.askAll('drop');
    await parts.close();
    removeFolder(draft);
  }
}

/** Of a backup that was cut off; whatever else has that name is a person's. */
function removeUnfinished(draft: string): void {
  const names = namesIn(draft);
  if (names.length > 0 && ![UNFINISHED_FILE, CONTENTS_FILE].some((name) => names.includes(name))) {
    throw new StartError(`${draft} is in the way, and is not an interrupted backup: move it, or name another folder.`);
  }
  removeFolder(draft);
}

/** Copies of regions follow their primaries: one that is left out must not be the only one that knows its region's end. */
async function calm({ view, world }: Parts, { clock, stopped }: StoppablePorts): Promise<void> {
  let hindrance: string | undefined;
  await pauseUntil(clock, CALM_MS_MAX, async () => {
    hindrance = hindranceIn(await view(), world.topology);
    stopped.throwIfAborted();
    return hindrance === undefined;
  });
  if (hindrance !== undefined) throw new StartError(hindrance);
}

/** An invitation moves no data, and may stay open for long. */
function firstChange(unfinished: readonly string[], topology: Topology): string | undefined {
  return unfinished.find((clause) => !invitationClauses(topology).includes(clause));
}

function hindranceIn(view: WorldView | undefined, topology: Topology): string | undefined {
  if (view === undefined) return undefined;
  if (view.inHand !== undefined) return `${view.inHand}: take the backup when that is done.`;
  const change = firstChange(view.unfinished ?? [], topology);
  if (change !== undefined) return `${change}: take the backup when that is done.`;
  const away = view.nodes.filter(({ condition }) => condition === 'away').map(({ name }) => name);
  const led = view.groups.find(({ leader }) => leader === undefined);
  if (led !== undefined) return `${led.group} has no leader: \`bluemarble status\` says which nodes are missing.`;
  const sought = view.regions.find(({ isSought, primary }) => isSought || away.includes(primary ?? ''));
  return sought && `${sought.region} has no primary: \`bluemarble status\` says which nodes are missing.`;
}

type Cut = Extract<PartAnswer, { kind: 'cut' }>;

/** The files of all nodes at one moment. */
interface Moment {
  readonly cuts: ReadonlyMap<string, Cut>;
  /** A time at which all nodes were paused (Unix). */
  readonly takenAtMs: number;
  readonly heldMs: number;
  readonly nodes: readonly string[];
  readonly away: readonly string[];
}

class OtherBackup extends StartError {}

/** Waits until a killed backup has expired. It tries only twice, because each try pauses the other machines' nodes. */
async function cutWhenFree(parts: Parts, tails: EtcdTails, ports: StoppablePorts): Promise<Moment> {
  const { clock, terminal, stopped } = ports;
  const cut = () => calm(parts, ports).then(() => cutAll(parts, tails, clock));
  try {
    return await cut();
  } catch (cause) {
    if (!(cause instanceof OtherBackup)) throw cause;
    terminal.note(`Another backup is being taken, or was killed. This command waits for ${SILENT_MS_MAX / 1_000} s.\n`);
    await pauseUntil(clock, SILENT_MS_MAX, () => stopped.aborted);
    return cut();
  }
}

async function cutAll(parts: Parts, tails: EtcdTails, clock: Clock): Promise<Moment> {
  const { topology } = parts.world;
  await tails.follow();
  const held = await parts.askAll('hold');
  const takenAtMs = clock.wallMs();
  let cut: ReadonlyMap<string, PartAnswer | undefined> = new Map();
  let released: ReadonlyMap<string, PartAnswer | undefined> = new Map();
  const hosts = [...held].flatMap(([host, answer]) => (answer?.kind === 'held' ? host : []));
  const nodes = [...held.values()].flatMap((answer) => (answer?.kind === 'held' ? answer.nodes : []));
  const lack = whatLacks(topology, nodes);
  try {
    refuse(held);
    if (lack === undefined) {
      cut = await parts.askAll('cut', hosts);
      await tails.settle();
    }
  } finally {
    released = await parts.askAll('release', hosts);
  }
  if (lack !== undefined) throw new StartError(lack);
  refuse(cut);
  refuse(released);
  const cuts = new Map([...cut].flatMap(([host, answer]) => (answer?.kind === 'cut' ? [[host, answer] as const] : [])));
  const silent = hosts.find((host) => !cuts.has(host) || released.get(host)?.kind !== 'released');
  if (silent !== undefined) throw new StartError(`${silent} stopped answering meanwhile: take the backup again.`);
  const heldMs = Math.max(...[...released.values()].map((answer) => (answer?.kind === 'released' ? answer.heldMs : 0)));
  const away = topology.nodes.flatMap(({ name, isGateway }) =>
    isGateway === true || nodes.includes(name) ? [] : name,
  );
  return { cuts, takenAtMs, heldMs: Math.round(heldMs), nodes, away };
}

function refuse(answers: ReadonlyMap<string, PartAnswer | undefined>): void {
  for (const [host, answer] of answers) {
    if (answer?.kind !== 'refused') continue;
    const sentence = `No backup was made, because at ${host} ${answer.sentence}.`;
    throw answer.isBusy === true ? new OtherBackup(sentence) : new StartError(sentence);
  }
}

async function fetchAll(
  parts: Parts,
  { cuts }: Moment,
  draft: string,
  { clock, stopped }: StoppablePorts,
): Promise<readonly ChecksummedFile[]> {
  const fetched = new Map<string, ChecksummedFile>();
  const read = async (file: FetchedFile, from: number): Promise<Uint8Array> => {
    // Local files are copied without a turn of the event loop, which signals and timers need.
    await waitFor(clock, 0).over;
    stopped.throwIfAborted();
    return parts.read(file, from);
  };
  const keeping = repeat(clock, KEEP_EVERY_MS, () => parts.askAll('keep', [...cuts.keys()]));
  try {
    for (const [host, cut] of cuts) {
      for (const file of cut.files) {
        // The code of a studio's features is the same on all machines.
        if (fetched.has(file.path)) continue;
        const copy = await writeWithChecksum(draft, file, (from) => read({ host, cut, file }, from));
        fetched.set(file.path, copy);
      }
    }
  } finally {
    await keeping.stop();
  }
  return withRenamedCode(draft, [...fetched.values()]);
}

/** A world from before 0.3.0 keeps its code under names that a project's compiler would check. */
function withRenamedCode(draft: string, files: readonly ChecksummedFile[]): readonly ChecksummedFile[] {
  renameKeptSources(`${draft}/${CODE}`);
  const hashOf = fileHasher();
  const code = filesBelow(draft, CODE).map((file) => ({ ...file, sha256: hashOf(`${draft}/${file.path}`) }));
  return [...files.filter((file) => !isCode(file)), ...code];
}

/** Returns the latest topology that a copied node has. In `filled`, the nodes without data have new identities. */
function topologyOf(
  { world, isRunning }: Parts,
  { nodes }: Moment,
  draft: string,
): { readonly latest: Topology; readonly filled: Topology } {
  const { topology: latest } = withKeptTopologies({ folder: draft, topology: world.topology });
  const change = isRunning ? firstChange(unfinishedChanges(latest), latest) : undefined;
  if (change !== undefined || latest.nodes.some(({ id }) => world.topology.nodes.every((node) => node.id !== id)))
    throw new StartError(
      `No backup was made, because ${change ?? 'a node was added'}. Take it again when that is done.`,
    );
  const blank = latest.nodes.map(({ name }) => name).filter((name) => !nodes.includes(name));
  return { latest, filled: blank.reduce(withAnother, latest) };
}

/** Writes the world's description into the draft. It also copies the keys if the world has one machine. */
async function describe(
  { world, isApart }: Parts,
  topology: Topology,
  draft: string,
): Promise<readonly ChecksummedFile[]> {
  const { own, stock, basePort, inForce, regionHistoryBytes } = world;
  saveWorld({ folder: draft, basePort, topology, own, stock, inForce, regionHistoryBytes });
  const described = ['world.json', 'topology.json'].map((path) => withChecksum(draft, path));
  if (isApart) return described;
  const keys = KEYS.flatMap((name) => filesBelow(world.folder, name));
  return [...described, ...(await Promise.all(keys.map((file) => copyWithChecksum(world.folder, draft, file))))];
}

/** A node without data begins anew: under its old identity it would have forgotten what it promised. */
function withAnother(topology: Topology, name: string): Topology {
  const node = topology.nodes.find((each) => each.name === name);
  return node === undefined ? topology : replaceNode(topology, node.id).topology;
}

function notify(
  into: string,
  contents: BackupContents,
  {
    isJson,
    isRunning,
    terminal,
  }: { readonly isJson: boolean; readonly isRunning: boolean; readonly terminal: Terminal },
): void {
  const { files, ...rest } = contents;
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  const { away, heldMs, nodes } = contents;
  const waited = isRunning ? `; players waited ${heldMs} ms` : '';
  const silent = `${away.join(', ')} did not answer. Other nodes have copies of all their data. In a world from this backup, the others fill them`;
  printResult(terminal, isJson, { folder: into, ...rest, bytes, files: files.length }, [
    `${into} has the whole world: ${nodes.length} nodes, ${(bytes / 1e6).toFixed(1)} MB${waited}`,
    ...(away.length === 0 ? [] : [silent]),
  ]);
}
