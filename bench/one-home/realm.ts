// Starts twelve real nodes: three for the hub and the other groups, three for one home, three for a region, three gateways.
//
// All but the hub's nodes form an added realm. The first realm lies on the hub's nodes, and stays empty.
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { systemClock } from '../../src/adapters/node/clock.ts';
import { nodeId } from '../../src/base/id.ts';
import { TemporaryWorld } from '../../src/host/load/temporary-world.ts';
import { HALF_GLOBE, type NodePlan, type Topology } from '../../src/services/topology/topology.ts';
import { urlOf } from '../../test/support/players.ts';
import { PROGRAM, runCommand } from '../../test/support/program.ts';
import { smallTopology } from '../../test/support/small-topology.ts';
import { studioFolder } from '../../test/support/studio-folder.ts';
import { prove } from '../proof.ts';

export const [HOME, LEADER] = ['economy-2', 'home-1'];
export const REALM = 'measured';
const [REGION_IDS, GATEWAY_IDS, HOME_IDS] = [
  [4, 5, 6],
  [7, 8, 9],
  [10, 11, 12],
];

export function startRealm(port: number): TemporaryWorld {
  // `main.ts` removes all temporary folders.
  const folder = studioFolder({ after: () => {} });
  for (const part of ['examples/quest', 'bench/one-home'])
    cpSync(join(import.meta.dirname, '../..', part), join(folder, part), { recursive: true });
  const fieldParts = "export { fieldParts } from '../../../bench/one-home/field-parts.ts';";
  writeFileSync(join(folder, 'examples/quest/rules/field-parts.ts'), fieldParts);
  const [world, topology] = [join(folder, 'world.ts'), join(folder, 'realm.json')];
  writeFileSync(world, "export { default } from './bench/one-home/world.ts';");
  writeFileSync(topology, JSON.stringify(realmTopology(port)));
  return new TemporaryWorld({ program: PROGRAM, world, port, topology }, systemClock);
}

/** Adds the realm, and gives its home a leader that leads nothing else. */
export async function openHome(world: TemporaryWorld): Promise<void> {
  await world.ready();
  await operate(world, 'realm', 'add', REALM, '--players-max', '20000', '--no-simulation');
  await lead(world, { [HOME]: LEADER, [`site-${REALM}`]: 'home-2' });
}

/** Gives each of these groups that leader. */
export async function lead(world: TemporaryWorld, leaders: Readonly<Record<string, string>>): Promise<void> {
  for (const [group, node] of Object.entries(leaders))
    if (!(await groupsLedBy(world, node)).includes(group)) await operate(world, 'node', 'transfer', group, node);
}

export async function groupsLedBy(world: TemporaryWorld, node: string): Promise<readonly string[]> {
  const { groups = [] } = (await world.statuses()).find(({ name }) => name === node) ?? {};
  return groups.flatMap(({ group, role }) => (role === 'leader' ? group : []));
}

export function gatewayFor(hero: number, port: number): string {
  return urlOf(port + (GATEWAY_IDS[hero % GATEWAY_IDS.length] as number));
}

/** Runs an operator's command, and returns what it prints. */
export async function operate({ folder }: TemporaryWorld, ...words: string[]): Promise<string> {
  const { code, out, err } = await runCommand([...words, '--data', folder]);
  prove(code === 0, `\`${words.join(' ')}\` failed: ${out} ${err}`);
  return out;
}

function realmTopology(basePort: number): Topology {
  const small = smallTopology({ basePort, gateways: 0 });
  const three = (ids: readonly number[], role: string, kind: NodePlan['kind']): NodePlan[] =>
    ids.map((id, at) => {
      const ports = { peerPort: basePort + 50 + id, httpPort: basePort + id };
      return { id: nodeId(id), name: `${role}-${at + 1}`, kind, host: '127.0.0.1', site: REALM, ...ports };
    });
  const nodes = [
    ...small.nodes
      .filter(({ kind }) => kind === 'global')
      .map((node) => ({ ...node, kind: 'region', isCombined: true }) as const),
    ...three(REGION_IDS, 'region', 'region'),
    ...three(GATEWAY_IDS, 'gateway', 'region').map((node) => ({ ...node, isGateway: true })),
    ...three(HOME_IDS, 'home', 'global'),
  ];
  const region = { number: 101, name: 'eu', westLon: -HALF_GLOBE, eastLon: HALF_GLOBE, copies: [1, 2, 3].map(nodeId) };
  // Nobody walks, so the slowest tick leaves more of the machine to the economy. An added realm gets these settings too.
  const regions = [{ ...region, features: [], ground: 'everywhere', tickMs: 1_000, sightMetres: 20 } as const];
  return { ...small, nodes, regions };
}
