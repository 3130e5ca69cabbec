// The small world on three machines of their own, with a fourth for its operator, its players, or a new node.
import { join } from 'node:path';
import type { WorldView } from '../../src/host/status/view.ts';
import type { Topology } from '../../src/services/topology/topology.ts';
import { furnish, type Machines, openMachines, prepare, type Said } from './machines.ts';
import type { Ending } from './players.ts';
import { allUp, until, type Up } from './real-world.ts';
import { smallTopology } from './small-topology.ts';

const BASE_PORT = 7_400;
/** By machine. */
export const ONLY = ['', 'global-1,west', 'global-2,east', 'global-3,spare'] as const;
export const ELSEWHERE = 4;

export interface SpreadWorld {
  readonly machines: Machines;
  /** Its topology. */
  readonly file: string;
  /** By machine, the first one at 0. */
  readonly worlds: readonly [Up, Up, Up];
  /** An operator's command from the fourth machine. */
  asked(...words: string[]): Promise<Said>;
}

export async function beginOnMachines(t: Ending): Promise<SpreadWorld> {
  const machines = openMachines(t, ELSEWHERE);
  const small = smallTopology({ basePort: BASE_PORT, gateways: 0 });
  const nodes = small.nodes.map((node, place) => ({ ...node, host: machines.hostOf(1 + (place % 3)) }));
  const topology: Topology = { ...small, nodes };
  const file = await prepare(machines, topology);
  const start = (machine: 1 | 2 | 3): Up => {
    return machines.start(machine, furnish(machines, machine), '--topology', file, '--only', ONLY[machine]);
  };
  const worlds = [start(1), start(2), start(3)] as const;
  for (const world of worlds) await until(world, allUp);
  const asked = (...words: string[]): Promise<Said> => {
    return machines.run(ELSEWHERE, ...words, '--data', join(machines.folder, 'keys', 'operator'));
  };
  return { machines, file, worlds, asked };
}

/** Each member of each group, and each copy of each region, has all that there is. */
export const isWhole = (view: WorldView): boolean =>
  allUp(view) &&
  view.inHand === undefined &&
  view.groups.every(({ members }) => members.every(({ lag }) => lag !== undefined)) &&
  view.regions.every(({ copies }) => copies.every(({ isHealthy }) => isHealthy));
