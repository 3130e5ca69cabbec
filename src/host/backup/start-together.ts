// `bluemarble up --together`: a machine with an empty folder finds out whether it joins, restores or founds the world.
//
// `restore-options.ts` calls it. It asks the other machines and the bucket until `empty-machine.ts` has a decision.
// Meanwhile it answers at the supervisor's port that this folder is empty.
import { MachineCaller, openMachineServer } from '../../adapters/node/http/machine-server.ts';
import { hasFile, removeFolder } from '../../adapters/node/files/process-files.ts';
import { Certificates } from '../../adapters/node/keys/certificates.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { atHost } from '../../base/host.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { findCut, listBackup } from '../../services/backup/reader.ts';
import { withoutGateways } from '../../services/restore/restored-topology.ts';
import { OPERATOR_PORT, type Topology } from '../../services/topology/topology.ts';
import { readPlaces } from '../core/topology-file.ts';
import { waitFor } from '../core/waits.ts';
import { onceBooted } from '../machines/booting.ts';
import type { MachineReport } from '../machines/machine-questions.ts';
import { addressesOf } from '../machines/machines.ts';
import { KEYS, listNames } from './bucket-files.ts';
import { DRAFT, WHOLE } from './contents.ts';
import {
  besideWorld,
  type BucketState,
  FOUND_FILE,
  isOfMachines,
  type Neighbours,
  REPLACE_FILE,
  RESTORE_FILE,
  type Waiting,
  withoutWorld,
} from './empty-machine.ts';
import { beginFromBucket, type FetchWorld } from './from-bucket.ts';
import { withBackupAt } from './past-world.ts';
import { firstPart, hasPart, laterPart, planOf } from './restored-parts.ts';
import { removeDownloads } from './resumed-restore.ts';
import { StillRunning } from './running-world.ts';
import { REFUSALS_MAX, refusalsIn, restoreUnattended } from './service-refusals.ts';
import type { RestorePorts } from './write-moment.ts';

const AGAIN_MS = 2_000;
/** Each attempt may begin with a TLS handshake, which takes seconds on a busy machine. */
const ANSWER_MS_MAX = 5_000;
/** Reading the newest topology takes many requests, and each costs money. */
const READ_AGAIN_MS = 30_000;
const STILL_RUNS: Waiting = {
  kind: 'wait',
  sentence:
    'A world still writes to this backup, so nothing was restored. Stop that world, or give this one another address.',
};

export interface TogetherLine {
  readonly folder: string;
  readonly address: string;
  /** The name of this machine's node. */
  readonly name: string;
  /** The file that founds the world. It lacks nodes that were added later. */
  readonly topologyFile: string;
  /** The line has `--replace`. */
  readonly replaces?: boolean | undefined;
}

export type TogetherStart =
  | { readonly kind: 'restored' | 'found' }
  /** These machines have the world. */
  | { readonly kind: 'join'; readonly machines: readonly string[] };

type Step = TogetherStart | Waiting | { readonly kind: 'fetch'; readonly fetch: FetchWorld };

/** Waits for as long as it takes. Throws `StartError` if a restore fails. The next start then resumes it. */
export async function startTogether(line: TogetherLine, ports: RestorePorts): Promise<TogetherStart> {
  const { folder, name } = line;
  const { clock, terminal } = ports;
  if (hasFile(`${folder}/${WHOLE}`)) return restore(line, ports);
  const file = readPlaces(line.topologyFile);
  const certificates = new Certificates({ folder, name, world: file.world });
  const survey = new Survey(line, file, new MachineCaller(certificates), ports);
  const answer = { kind: 'refused', sentence: 'This machine has no world yet.', isEmpty: true };
  // A node that was added later isn't in the file, so its address is unknown here.
  const host = file.nodes.find((node) => node.name === name)?.host ?? siblingHost(file, name);
  const plan = { hosts: [host], port: file.operatorPort ?? OPERATOR_PORT, certificates };
  const server = await onceBooted(() => openMachineServer(plan, async () => answer), { clock, note: terminal.note });
  try {
    for (let noted = ''; ; await waitFor(clock, AGAIN_MS).over) {
      const next = await survey.nextStep();
      answer.isEmpty = next.kind === 'wait';
      const step = next.kind === 'fetch' ? await restore(line, ports, next.fetch).catch(waitIfRunning) : next;
      if (step.kind === 'wait') {
        answer.isEmpty = true;
        if (step.sentence !== noted) terminal.note(`${step.sentence} This machine keeps asking.\n`);
        noted = step.sentence;
        continue;
      }
      // An interrupted restore has left players' data, which no erasure would reach.
      removeDownloads(folder);
      removeFolder(`${folder}/${DRAFT}`);
      return step;
    }
  } finally {
    survey.close();
    await server.close();
  }
}

async function restore(line: TogetherLine, ports: RestorePorts, fetch?: FetchWorld): Promise<TogetherStart> {
  const start = { address: line.address, folder: line.folder, at: undefined, isSealed: false, isService: true };
  await restoreUnattended(line.folder, () => beginFromBucket({ ...start, replaces: true }, ports, fetch));
  return { kind: 'restored' };
}

/** Kubernetes restarts a failed pod ever more slowly. So its refusals would take half an hour to add up. */
function waitIfRunning(cause: unknown): Waiting {
  if (cause instanceof StillRunning) return STILL_RUNS;
  throw cause;
}

/** Throws `StartError` unless the file's hosts are named after their nodes, as those of pods are. */
function siblingHost({ nodes: [first] }: Topology, name: string): string {
  if (first?.host.startsWith(`${first.name}.`) === true) return name + first.host.slice(first.name.length);
  throw new StartError(`The topology file has no node ${name}, so --together doesn't know its address. Use --join.`);
}

/** Gathers the facts for each decision. */
class Survey {
  readonly #line: TogetherLine;
  readonly #file: Topology;
  readonly #caller: MachineCaller;
  readonly #ports: RestorePorts;
  /** The bucket's newest topology, which may have further machines. */
  #newest: { readonly topology: Topology; readonly readAtMs: number } | undefined;

  constructor(line: TogetherLine, file: Topology, caller: MachineCaller, ports: RestorePorts) {
    this.#line = line;
    this.#file = file;
    this.#caller = caller;
    this.#ports = ports;
  }

  async nextStep(): Promise<Step> {
    const { name, folder } = this.#line;
    const first = await this.#ask();
    if (first.worlds.size > 0) return this.#besideWorld(first);
    const bucket = await this.#bucketState();
    const neighbours = bucket.kind === 'world' ? await this.#ask() : first;
    if (neighbours.worlds.size > 0) return this.#besideWorld(neighbours);
    const mayFound = hasFile(`${folder}/${FOUND_FILE}`) && this.#file.nodes.some((node) => node.name === name);
    const [ignoresSilent, isOutlived] = [hasFile(`${folder}/${RESTORE_FILE}`), refusalsIn(folder) >= REFUSALS_MAX];
    const replaces = this.#line.replaces === true || hasFile(`${folder}/${REPLACE_FILE}`);
    const machine = { ...this.#line, world: this.#file.world, mayFound, replaces, ignoresSilent, isOutlived };
    const step = withoutWorld(machine, bucket, neighbours);
    if (step.kind === 'wait') return step;
    if (step.kind === 'found') return { kind: 'found' };
    const confirm = async (): Promise<void> => {
      const [other] = (await this.#ask()).worlds.keys();
      if (other !== undefined) throw new StartError(`${other} has come back with its data, so nothing was restored.`);
    };
    return { kind: 'fetch', fetch: firstPart(name, confirm) };
  }

  close(): void {
    this.#caller.close();
  }

  async #besideWorld(neighbours: Neighbours): Promise<Step> {
    const { name } = this.#line;
    const all = [...neighbours.worlds.values()].toSorted((a, b) => (b.revision ?? 0) - (a.revision ?? 0));
    for (const [latest] of Map.groupBy(all, ({ rewind }) => rewind?.branch?.id).values()) {
      const key = latest && planOf(latest, name);
      if (key === undefined) continue;
      const isOwed = await this.#read((bucket) => hasPart(bucket, key));
      if (typeof isOwed === 'string') return { kind: 'wait', sentence: isOwed };
      if (isOwed) return { kind: 'fetch', fetch: laterPart(key, name) };
    }
    const [topology = this.#file] = all;
    // The file and the bucket may lack members that the world has by now.
    const { worlds, empty } = await this.#ask([topology]);
    const step = besideWorld(this.#line, topology, { worlds: new Map([...neighbours.worlds, ...worlds]), empty });
    if (step.kind === 'wait') return step;
    const machines = addressesOf(withoutGateways(topology)).filter(({ names }) => !names.includes(name));
    return { kind: 'join', machines: machines.map(({ host, port }) => atHost(host, port)) };
  }

  async #ask(topologies = [this.#file, this.#newest?.topology ?? this.#file]): Promise<Neighbours> {
    const known = topologies.filter((each) => isOfMachines(each, this.#file.world));
    const machines = new Map(known.flatMap((each) => addressesOf(withoutGateways(each))).map((at) => [at.host, at]));
    const others = [...machines.values()].filter(({ names }) => !names.includes(this.#line.name));
    const replies = await Promise.all(others.map((at) => this.#caller.ask(at, { kind: 'machine' }, ANSWER_MS_MAX)));
    const [worlds, empty] = [new Map<string, Topology>(), new Set<string>()];
    for (const [at, reply] of replies.entries()) {
      const answer: Partial<MachineReport & { isEmpty: boolean }> = Object(reply.kind === 'answered' && reply.answer);
      for (const name of others[at]?.names ?? []) {
        if (answer.kind === 'machine' && answer.topology !== undefined) worlds.set(name, answer.topology);
        if (answer.isEmpty === true) empty.add(name);
      }
    }
    return { worlds, empty };
  }

  async #bucketState(): Promise<BucketState> {
    const readAtMs = this.#ports.clock.monotonicMs();
    if (this.#newest !== undefined && readAtMs < this.#newest.readAtMs + READ_AGAIN_MS)
      return { kind: 'world', topology: this.#newest.topology };
    const topology = await this.#read(async (bucket) => {
      const isEmpty = (await listNames(bucket, KEYS)).length === 0 && (await listBackup(bucket)).length === 0;
      return isEmpty ? undefined : (await findCut(bucket)).topology;
    });
    if (typeof topology === 'string') return { kind: 'unusable', sentence: topology };
    this.#newest = topology && { topology, readAtMs };
    return topology === undefined ? { kind: 'empty' } : { kind: 'world', topology };
  }

  /** Returns a sentence if the bucket fails. */
  async #read<Value>(work: (bucket: Bucket) => Promise<Value>): Promise<Value | string> {
    try {
      return await withBackupAt(this.#line.address, work);
    } catch (cause) {
      if (cause instanceof StartError) return cause.message;
      throw cause;
    }
  }
}
