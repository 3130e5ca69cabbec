// Gives the world of `bluemarble dev --realms` its realms, or refuses them.
//
// `development.ts` checks the option before a node starts, and `dev-world.ts` makes the changes.
// 1. A new world gets its realms as under `up --realms`. A stored one gains them as by `realm add`, and keeps its data.
// 2. No start removes or renames a realm.
import { StartError } from '../adapters/node/start-error.ts';
import { orRefuse } from '../host/core/refusals.ts';
import type { WorldFile } from '../host/core/world-file.ts';
import type { World } from '../host/core/world-folder.ts';
import { worldFeatures } from '../presets/registry.ts';
import { withAllFeatures } from '../presets/world-topology.ts';
import { addRealm } from '../services/changes/added-realm.ts';
import { nodesForRealm, withFirstRealms } from '../services/changes/first-realms.ts';
import { addRealmNodes } from '../services/changes/realm-nodes.ts';
import { addressOf } from '../services/gateway/gateway-finder.ts';
import type { WorldCode } from '../services/topology/log-rules.ts';
import { nodesOfRealm, realmsOf } from '../services/topology/realms.ts';
import { parseTopology, type Topology } from '../services/topology/topology.ts';
import { validateTopology } from '../services/topology/topology-rules.ts';
import { realmName } from '../wire/topology/realms.ts';
import type { Feature } from '../world/core/feature.ts';
import type { PlotsFeature } from '../world/maps/maps-change.ts';
import { allowsRealms } from '../world/maps/realms-option.ts';
import { PLOTS } from '../world/terrain/terrain.ts';
import { devTopology } from './dev-folder.ts';

/** Each realm adds three nodes to the one thread, and to the world's 100 ports. */
const DEV_REALMS_MAX = 8;

/** A realm, and the address of one of its gateways. */
export interface DevRealm {
  readonly name: string;
  readonly address: string;
}

export interface WantedRealms {
  readonly basePort: number;
  /** Without it, a new world has one realm, and a stored world keeps its own. */
  readonly realms?: readonly string[] | undefined;
}

/** Returns the topology of a new world. Throws `StartError` if its features don't allow the realms. */
export function newDevTopology({ basePort, realms }: WantedRealms, own: readonly Feature[]): Topology {
  const whole = withAllFeatures(devTopology(basePort, own), own);
  if (realms === undefined) return whole;
  const features = worldFeatures(own);
  const divided = orRefuse(
    () => parseTopology(withFirstRealms(whole, realms, features)),
    (why) => why,
  );
  const faults = validateTopology(divided, features);
  if (faults.length > 0) throw new StartError(faults.join(' '));
  return divided;
}

/**
 * Returns a topology with all nodes that this start will run. `file` is absent if it doesn't load. Throws `StartError`
 * if the world can't have the wanted realms.
 */
export function plannedTopology(o: WantedRealms, stored: World | undefined, file: WorldFile | undefined): Topology {
  const { realms: names } = o;
  if (names !== undefined) refuseNames(names);
  const missing = stored && missingRealms(stored.topology, names);
  if (names !== undefined && file !== undefined && missing?.length !== 0) refuseWithoutOption(file);
  if (stored === undefined) return newDevTopology(o, file?.features ?? []);
  if (names !== undefined) refuseDropped(stored, names);
  const planned = withAddedRealms(stored.topology, missing ?? []);
  if (typeof planned === 'string') throw new StartError(planned);
  return planned;
}

export function missingRealms(topology: Topology, names: readonly string[] = []): readonly string[] {
  return names.filter((name) => realmsOf(topology).every((realm) => realm.name !== name));
}

/** One edit adds the realms with their nodes, so an interrupted start leaves no idle nodes. Returns a refusal as a text. */
export function withAddedRealms(now: Topology, names: readonly string[], code?: WorldCode): Topology | string {
  let next: Topology | string = now;
  for (const name of missingRealms(now, names)) {
    const facts = { running: nodesForRealm(name).nodes, ...(code && { code }) };
    if (typeof next !== 'string') next = addRealmNodes.edit(next, { kind: 'add-realm-nodes', name }, facts);
    if (typeof next !== 'string')
      next = addRealm.edit(next, { kind: 'add-realm', name, nodes: [], playersMax: null }, facts);
  }
  return next;
}

/** Returns nothing for a world that lists no realms. */
export function devRealms(topology: Topology): readonly DevRealm[] {
  return (topology.realms ?? []).map((realm) => {
    const gateway = nodesOfRealm(topology, realm).find(({ kind }) => kind === 'region');
    return { name: realm.name, address: (gateway && addressOf(gateway)) ?? '' };
  });
}

function refuseNames(names: readonly string[]): void {
  if (names.length > DEV_REALMS_MAX)
    throw new StartError(
      `\`dev\` runs ${DEV_REALMS_MAX} realms at most. Name fewer, or use \`bluemarble up --realms\`.`,
    );
  for (const name of names) {
    orRefuse(
      () => realmName.parse(name, `The realm's name "${name}"`),
      (why) => `${why}. Write names as in --realms eu,asia.`,
    );
  }
}

function refuseWithoutOption({ file, features }: WorldFile): void {
  if (allowsRealms(features)) return;
  const plots = features.find(({ name }) => name === PLOTS) as PlotsFeature | undefined;
  const line = `tilemaps({ … }, { start: '${plots?.atlas.start ?? 'town'}', realms: true })`;
  throw new StartError(
    plots === undefined
      ? `Only a world with maps has realms, and ${file} has none. Leave --realms out, or give a regional feature \`maps: ${line}\`.`
      : `The maps of ${file} don't allow realms yet. Write \`${line}\`.`,
  );
}

function refuseDropped({ folder, topology }: World, names: readonly string[]): void {
  const known = realmsOf(topology).map(({ name }) => name);
  const dropped = known.find((name) => !names.includes(name));
  if (dropped === undefined) return;
  const all = [...new Set([...known, ...names])];
  const keeping = all.length > DEV_REALMS_MAX ? known : all;
  throw new StartError(
    `The world in ${folder} has the realm ${dropped}, and --realms lacks it. To keep your data, write ` +
      `--realms ${keeping.join()}. For an empty world with only these realms, add --reset.`,
  );
}
