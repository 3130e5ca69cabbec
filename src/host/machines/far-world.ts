// Sends requests to a world that has no supervisor on this machine. The caller needs a certificate of that world.
//
// `ask-supervisor.ts` uses it when nothing answers in the folder itself. That is an operator's folder from
// `bluemarble world certs`, or the folder of a machine whose supervisor is down. Every supervisor answers for the whole
// world.
import { Certificates, certifiedIn } from '../../adapters/node/keys/certificates.ts';
import type { ControlAnswer } from '../../adapters/node/processes/control.ts';
import { MachineCaller } from '../../adapters/node/http/machine-server.ts';
import { publishJson, readTopologyFile } from '../../adapters/node/files/process-files.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { atHost } from '../../base/host.ts';
import { type Lineage, lineageOf, predatesRestore } from '../../services/topology/lineage.ts';
import { withShardsOf } from '../../services/topology/shards.ts';
import { keepCertificates } from './own-certificates.ts';
import { parseTopology, type Topology } from '../../services/topology/topology.ts';
import type { FolderQuestion, MachineAnswer } from './machine-questions.ts';
import { addressesOf, Machines } from './machines.ts';
import { basePortOf } from '../core/topology-file.ts';
import { findWorld, TOPOLOGY_FILE, type World } from '../core/world-folder.ts';
import { speakerOf, trustedReports } from './certificate-rights.ts';
import { storingHosts } from '../../services/topology/network.ts';

const LOOK_MS_MAX = 2_000;
/** This matches the timeout for a local supervisor. */
const ANSWER_MS_MAX = 15_000;
/** A request may read years of an audit log, at several hundred megabytes a second. */
const FOLDER_MS_MAX = 60_000;

export type FarAnswer =
  | Exclude<ControlAnswer, { kind: 'nobody' }>
  /** The folder has no certificate, so it doesn't belong to a world on several machines. */
  | { readonly kind: 'no-part' }
  /** No supervisor answered. `tried` lists each address with the reason. */
  | { readonly kind: 'nobody'; readonly tried: readonly string[] };

/** Asks one supervisor. Throws `StartError` if the folder is damaged or the certificate has expired. */
export async function askRemoteSupervisor(
  folder: string,
  question: object,
  withinMs: number = Infinity,
): Promise<FarAnswer> {
  const others = await openOthers(folder, []);
  if (others === undefined) return { kind: 'no-part' };
  const { machines, topology, caller } = others;
  const all = addressesOf(topology);
  // A machine that is cut off from the others has an older topology.
  const trusted = trustedReports(topology, machines.reports);
  const answering = all.filter(({ host }) => trusted.has(host));
  const there =
    answering.find(({ host }) => machines.reports.get(host)?.topology.revision === topology.revision) ?? answering[0];
  const tried = all.map(
    ({ host, port }) => `${atHost(host, port)} (${machines.whySilent(host) ?? 'it runs only gateways'})`,
  );
  const reply = there && (await caller.ask(there, question, Math.min(ANSWER_MS_MAX, withinMs)));
  caller.close();
  if (reply === undefined) return { kind: 'nobody', tried };
  return reply.kind === 'nobody' ? { kind: 'silent' } : reply;
}

/** The other machines of a world. */
export interface Others {
  /** The newest topology that they know. */
  readonly topology: Topology;
  /** They have been polled already. */
  readonly machines: Machines;
  /** Close it after use. */
  readonly caller: MachineCaller;
}

/** Returns `undefined` for a world on one machine. `here` lists the local nodes. Throws like `askRemoteSupervisor`. */
export async function openOthers(folder: string, here?: readonly string[]): Promise<Others | undefined> {
  const certified = certifiedIn(folder);
  const world = findWorld(folder);
  // Nobody renews the certificate of a drained node.
  const name =
    (world &&
      speakerOf(
        world.topology,
        certified.filter((each) => world.here?.includes(each)),
      )) ??
    certified[0];
  if (name === undefined || (world !== undefined && world.here === undefined)) return undefined;
  let topology = world?.topology ?? parseTopology(readTopologyFile(`${folder}/${TOPOLOGY_FILE}`));
  const caller = new MachineCaller(new Certificates({ folder, name, world: topology.world }));
  const own = here ?? world?.here ?? [];
  const machines = new Machines({ caller, topology: () => topology, here: () => own });
  await machines.look(LOOK_MS_MAX);
  const heard = [...trustedReports(topology, machines.reports).values()]
    .map((report) => report.topology)
    .filter((each) => !predatesRestore(each, topology))
    .toSorted((a, b) => (b.revision ?? 0) - (a.revision ?? 0));
  const later = heard.find((each) => predatesRestore(topology, each) || relationOf(topology, each) === 'earlier');
  // An operator's folder begins with the topology file, which lacks the features, shards and history of the logs.
  const fuller = world === undefined ? heard.find((each) => relationOf(topology, each) === 'same') : undefined;
  const known = later ?? fuller ?? topology;
  if (world === undefined && JSON.stringify(known) !== JSON.stringify(topology))
    publishJson(folder, TOPOLOGY_FILE, known);
  topology = known;
  if (world === undefined) await keepCertificates({ folder, topology });
  if (later !== undefined) await machines.look(LOOK_MS_MAX);
  return { topology, machines, caller };
}

/** Describes the world as the machine with the latest publish reports it. `host` is `undefined` if none has answered. */
export function reportedWorld(
  folder: string,
  { topology, machines }: Others,
): { readonly world: World; readonly host: string | undefined } {
  const reports = [...trustedReports(topology, machines.reports)];
  const [latest] = reports.toSorted(([, a], [, b]) => (b.published?.number ?? 0) - (a.published?.number ?? 0));
  const { own, stock, published, regionHistoryBytes } = latest?.[1] ?? {};
  const basePort = basePortOf(topology.nodes);
  const world = { folder, topology, own, stock, inForce: published?.former, basePort, regionHistoryBytes };
  return { world, host: latest?.[0] };
}

/** How the topology here relates to a reported one, whatever shards were added meanwhile. */
function relationOf(mine: Topology, reported: Topology): Lineage['kind'] {
  return lineageOf(withShardsOf(mine, reported), reported).kind;
}

/** The result to use instead of `askFolders` in a world on one machine. */
export const NO_REMOTE_ANSWERS = { reported: [], silent: [] } as const;

interface FolderAnswers {
  readonly reported: readonly MachineAnswer[];
  /** Lists the hosts that didn't answer. */
  readonly silent: readonly string[];
}

/** Asks the other machines for data on their disks, and closes the connections. */
export async function askFolders(others: Others, question: FolderQuestion): Promise<FolderAnswers> {
  const answers = await askFoldersExcept(new Set(), others, question);
  others.caller.close();
  return answers;
}

/** Works like `askFolders`, but skips these hosts and leaves the connections open. */
export async function askFoldersExcept(
  skipped: ReadonlySet<string>,
  { machines, topology }: Others,
  question: FolderQuestion,
): Promise<FolderAnswers> {
  // Gateways store nothing, so neither their answers nor their silence count.
  const answers = await machines.askAll(question, FOLDER_MS_MAX, storingHosts(topology).difference(skipped));
  const reported = [...answers.values()].flatMap((answer) => (answer === undefined ? [] : [answer as MachineAnswer]));
  return { reported, silent: [...answers].filter(([, answer]) => answer === undefined).map(([host]) => host) };
}

/** Prints which machines didn't answer, and returns the exit code. */
export function reportSilentMachines(silent: readonly string[], terminal: Terminal): number {
  if (silent.length === 0) return 0;
  terminal.note(`The data on ${silent.join(', ')} is missing, because no supervisor answers there.\n`);
  return 1;
}
