// Tries what a start needs on the draft of a one-time backup's restore, while the old world can still come back.
//
// `backup/old-world.ts` calls it before it writes to a bucket. It follows the steps of `up.ts`, so a new refusal there
// belongs here too. It starts no node, and asks no other machine.
import { hasFile } from '../adapters/node/files/process-files.ts';
import { whyNotListen } from '../adapters/node/http/listen.ts';
import { loadWorldKey } from '../adapters/node/keys/world-key.ts';
import { serveControl } from '../adapters/node/processes/control.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { atHost } from '../base/host.ts';
import { listed } from '../base/listed.ts';
import { shellWord } from '../base/shell-word.ts';
import { isSpare } from '../services/changes/unfinished-changes.ts';
import { isOnOneMachine } from '../services/restore/restored-topology.ts';
import { networkOf } from '../services/topology/network.ts';
import { OPERATOR_PORT, type Topology } from '../services/topology/topology.ts';
import type { RestorePorts } from './backup/write-moment.ts';
import { checkPorts } from './claim.ts';
import { gatewaysHere, isHere, KEY_FILE, type World } from './core/world-folder.ts';
import { loadNodeCredentials, onceBooted, requireHosts } from './machines/booting.ts';
import { keepCertificates } from './machines/own-certificates.ts';
import { tryStart } from './publish/start-trial.ts';
import { planUp, refuseLoss, type UpOptions, type UpPlanOptions } from './up.ts';

const UNTOUCHED = 'Nothing was restored, and the old world is as it was.';
const GUIDE = '"Restore a backup" in docs/operate/run.md';
const PORT_MAX = 65_535;

export interface RestoredStart extends UpPlanOptions, Pick<UpOptions, 'trialMs' | 'playersPort' | 'acceptsLossOf'> {
  /** Opens the game's page as `servePage` would, and closes it again. */
  tryPage(basePort: number | undefined): Promise<unknown>;
}

/** Throws `StartError` if the world in `draft` couldn't start in `start.folder` with these options. */
export async function checkRestoredStart(draft: string, start: RestoredStart, ports: RestorePorts): Promise<void> {
  try {
    await tryDraft(draft, start, ports);
  } catch (cause) {
    if (!(cause instanceof StartError)) throw cause;
    throw new StartError(`${UNTOUCHED} ${cause.message.replaceAll(draft, start.folder)}`, { cause });
  }
}

async function tryDraft(
  draft: string,
  start: RestoredStart,
  { clock, entropy, terminal }: RestorePorts,
): Promise<void> {
  const { folder } = start;
  const plan = await planUp({ ...start, folder: draft }, entropy, async ({ found }) => found);
  const { world } = plan;
  const { topology, here } = world;
  const nodes = topology.nodes.filter(({ name }) => isHere(world, name));
  if (here !== undefined) await onceBooted(() => requireHosts(nodes), { clock, note: terminal.note });
  else if (!isOnOneMachine(topology)) await refuseOtherMachines(topology);
  refuseLoss(world, start.acceptsLossOf);
  await checkKeys(world, folder);
  await checkPorts(world);
  await checkFurtherPorts(world, start.playersPort);
  await start.tryPage(here === undefined || networkOf(topology) ? world.basePort : undefined);
  const inUse = `Another command is using ${folder}. Stop it, or choose another folder with --data.`;
  const busy = async (): Promise<object> => ({ kind: 'refused', sentence: 'The world is being restored.' });
  await (await serveControl({ folder, inUse }, busy)).close();
  const { error } = await tryStart(plan, { clock, limitMs: start.trialMs });
  if (error !== undefined) throw new StartError(error);
}

/** Such a copy lacks the world's key, so its nodes can't simply move to this machine, as a continuous backup's do. */
async function refuseOtherMachines({ nodes, backup }: Topology): Promise<void> {
  const foreign: string[] = [];
  for (const host of new Set(nodes.map((node) => node.host)))
    if ((await whyNotListen(host, 0)) !== undefined) foreign.push(host);
  const [first] = foreign;
  if (first === undefined) return;
  const names = nodes.filter(({ host }) => host === first).map(({ name }) => name);
  const continuous = backup && `bluemarble up --backup ${shellWord(backup.to)} --replace`;
  throw new StartError(
    `This copy has nodes on other machines: ${listed(foreign)}. ` +
      `Restore it on each machine with its keys and its nodes, such as \`--only ${names.join()}\` on ${first}. ` +
      `For machines with other addresses, see ${GUIDE}.` +
      (continuous === undefined ? '' : ` To put the whole world on this machine, run \`${continuous}\`.`),
  );
}

/** The operator has put the machine's keys into `folder`. Only the copy of a world on one machine brings its key. */
async function checkKeys(world: World, folder: string): Promise<void> {
  const { topology, here } = world;
  if (here === undefined && isOnOneMachine(topology)) return;
  const keyFile = [world.folder, folder].map((each) => `${each}/${KEY_FILE}`).find((each) => hasFile(each));
  if (keyFile === undefined)
    throw new StartError(
      `This copy doesn't have the world's key. First copy this machine's ${KEY_FILE} and certs into ${folder}. See ${GUIDE}.`,
    );
  loadWorldKey(keyFile);
  await keepCertificates({ folder, topology, here });
  for (const { name } of topology.nodes.filter((node) => isHere(world, node.name) && !isSpare(topology, node)))
    loadNodeCredentials({ folder, keyFile, topology, name, letsPlain: false });
}

/** A start leaves these ports to the supervisor and the gateways, which open them later. */
async function checkFurtherPorts(world: World, playersPort: number | undefined): Promise<void> {
  const { topology, here } = world;
  const nodes = topology.nodes.filter(({ name }) => isHere(world, name));
  const { operatorPort = OPERATOR_PORT } = topology;
  for (const host of new Set(here === undefined ? [] : nodes.map((node) => node.host))) {
    if ((await whyNotListen(host, operatorPort)) === undefined) continue;
    throw new StartError(`The supervisor can't listen at ${atHost(host, operatorPort)}. Stop what listens there.`);
  }
  if (playersPort === undefined) return;
  const gateways = gatewaysHere(world);
  for (const { name, host } of nodes.filter((node) => gateways.includes(node.name))) {
    const port = playersPort + gateways.indexOf(name);
    const isOfNode = nodes.some((node) => node.host === host && [node.httpPort, node.peerPort].includes(port));
    if (!isOfNode && port <= PORT_MAX && (await whyNotListen(host, port)) === undefined) continue;
    throw new StartError(`${name} can't let players in at ${atHost(host, port)}. Choose another --players-port.`);
  }
}
