// Taking a world's folder for one run: nobody else runs it meanwhile, and nothing stands in its way.
//
// `up.ts` and the drills of `fault chaos` claim the folder before they start a node. In order: the control
// socket, what a dead supervisor or a restore that was cut off left behind, the ports, the files that nodes
// read, the key.
// Invariants: nothing is written to a folder that is in use; nothing that is left in the folder blocks the
// next start.
import { signalProcess } from '../adapters/node/processes/children.ts';
import { serveControl } from '../adapters/node/processes/control.ts';
import { hasFile } from '../adapters/node/files/process-files.ts';
import { takenPort } from '../adapters/node/http/listen.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { loadOrCreateWorldKey, loadWorldKey } from '../adapters/node/keys/world-key.ts';
import { atHost } from '../base/host.ts';
import type { Clock } from '../runtime/ports.ts';
import { isSpare } from '../services/changes/unfinished-changes.ts';
import { settleRestores } from './checkpoints/restoring.ts';
import { lostKeyError } from './core/lost-key.ts';
import { toType } from './core/refusals.ts';
import { pauseUntil } from './core/waits.ts';
import {
  isHere,
  KEY_FILE,
  leftInPlace,
  livingNodes,
  saveWorld,
  setNodeAside,
  type World,
} from './core/world-folder.ts';
import { hideFromProject } from './core/kept-code.ts';
import { removeWorkFolder } from './machines/work-folder.ts';

/** A node ends within three seconds of its supervisor. */
const LEFTOVERS_MS_MAX = 4_000;

export interface Claim {
  /** Lets the folder go; every node must have ended. */
  release(): Promise<void>;
}

/** Throws `StartError`, with the folder free again, when it can't be run. */
export async function claimWorld(
  world: World,
  {
    clock,
    answer,
    prepare,
  }: {
    readonly clock: Clock;
    /** Answers operators. */
    answer(question: unknown): Promise<unknown>;
    /** Called when no node runs, before anything is written down. What it throws leaves the world as it was. */
    prepare?(): Promise<void>;
  },
): Promise<Claim> {
  const { folder } = world;
  const inUse =
    `A world already runs in ${folder}: stop it with ${toType('down', folder)}, or choose another folder ` +
    'with --data.';
  const control = await serveControl({ folder, inUse }, answer);
  try {
    await waitForLeftovers(world, clock);
    settleRestores(world);
    await checkPorts(world);
    await prepare?.();
    refuseLostKey(world);
    for (const node of [...(world.gone ?? []), ...leftInPlace(world)]) setNodeAside(world, node);
    hideFromProject(folder);
    removeWorkFolder(folder);
    saveWorld(world);
    // A folder that has a key and no world would not be taken for one of ours.
    const keyFile = `${folder}/${KEY_FILE}`;
    if (world.here === undefined) loadOrCreateWorldKey(keyFile);
    else loadWorldKey(keyFile);
  } catch (cause) {
    await control.close();
    throw cause;
  }
  return { release: () => control.close() };
}

/** Only a world that has never run may get a new key. A node's `.stderr` file shows that the node has run here. */
function refuseLostKey({ folder, topology, here }: World): void {
  if (here !== undefined || hasFile(`${folder}/${KEY_FILE}`)) return;
  if (topology.nodes.some(({ name }) => hasFile(`${folder}/${name}.stderr`))) throw lostKeyError(folder);
}

/**
 * What a supervisor that was killed left behind ends by itself, once it is not paused. Others may be a
 * service manager's: only an operator says that they are to end.
 */
async function waitForLeftovers(world: World, clock: Clock): Promise<void> {
  const areGone = await pauseUntil(clock, LEFTOVERS_MS_MAX, () => {
    return livingNodes(world).every(({ pid }) => !signalProcess(pid, 'SIGCONT'));
  });
  if (areGone) return;
  const names = livingNodes(world).map(({ name }) => name);
  throw new StartError(
    `Nodes of the world in ${world.folder} still run (${names.join(', ')}): stop them with ` +
      `${toType('down', world.folder)}.`,
  );
}

/** Throws `StartError` if a local node can't open its ports. */
export async function checkPorts({ topology, basePort, here }: World): Promise<void> {
  // A spare node reports a taken port by itself, and the world starts without it.
  for (const { name, host, peerPort, httpPort } of topology.nodes.filter((node) => !isSpare(topology, node))) {
    // Those of a node on another machine are none of ours.
    if (!isHere({ here }, name)) continue;
    const taken = await takenPort(host, [peerPort, httpPort]);
    if (taken === undefined) continue;
    if (here !== undefined) {
      throw new StartError(
        `${name} can't listen at ${atHost(host, taken)}: stop what listens there, or give it an address of this machine ` +
          'in the topology.',
      );
    }
    throw new StartError(
      `Port ${taken} is in use: if another world runs, stop it with \`bluemarble down --data FOLDER\`, or start this one ` +
        `with --port ${basePort + 1_000}.`,
    );
  }
}
