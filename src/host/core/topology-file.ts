// Topology files: read for a node or for a world, checked, and written so that a person can edit them.
//
// `node-code.ts` reads the one that it is given, `up.ts` one for `bluemarble up --topology`, and
// `bluemarble world topology` prints that of the default world to start from.
import { keptTopologyIn } from '../../adapters/node/files/data-folder.ts';
import { isDeepStrictEqual } from '../../adapters/node/same-value.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { readTopologyFile } from '../../adapters/node/files/process-files.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { isLoopback } from '../../base/host.ts';
import {
  contradictionsOf,
  hasOutgrownFile,
  withAdditionsOf,
  withAddressesOf,
  withGatewaysOf,
  withSettingsOf,
} from '../../services/topology/file-edits.ts';
import { predatesRestore, withHistory } from '../../services/topology/lineage.ts';
import { storageFaults } from '../../services/topology/storage-faults.ts';
import { withAllFeatures } from '../../presets/world-topology.ts';
import { addressFaults, soundTopology, validateTopology } from '../../services/topology/topology-rules.ts';
import {
  type NodePlan,
  OPERATOR_PORT,
  parseTopology,
  seedTopology,
  type Topology,
} from '../../services/topology/topology.ts';
import { worldFeatures } from '../../presets/registry.ts';
import type { Feature } from '../../world/core/feature.ts';
import { orRefuse } from './refusals.ts';
import { type NamedFeatures, refuseLost } from './world-change.ts';

/**
 * As it stands there, for a node of a world that has the features of `own` beside the stock ones. Throws
 * `StartError` for a file that is not there, is no JSON, or describes no such world that can be run.
 */
export function readTopology(file: string, own: NamedFeatures | undefined): Topology {
  return read(file, (json) => {
    refuseLost({ folder: file, topology: parseTopology(json) }, own);
    return soundTopology(json, worldFeatures(own?.features ?? []));
  });
}

/**
 * Returns the topology that the node in this folder has kept, if that is later than `topology`. Otherwise returns
 * `topology`.
 */
export function withKeptTopology(topology: Topology, nodeFolder: string): Topology {
  const json = keptTopologyIn(nodeFolder);
  if (json === undefined) return topology;
  const kept = orRefuse(
    () => parseTopology(json),
    (why) => `The topology in ${nodeFolder} is damaged (${why}). Delete its map.json, and the node fetches it again.`,
  );
  const isLater = kept.world === topology.world && (kept.revision ?? 0) > (topology.revision ?? 0);
  if (!isLater || predatesRestore(kept, topology)) return topology;
  // The log doesn't hold these, so the topology file decides.
  const { engines = {}, operatorPort = OPERATOR_PORT, lost = [] } = topology;
  const hasMoreLost = lost.length > (kept.lost?.length ?? 0);
  return parseTopology({
    ...withAdditionsOf(topology, withHistory(kept, topology)),
    engines,
    operatorPort,
    lost: hasMoreLost ? lost : (kept.lost ?? []),
  });
}

/** As `readTopology`, for a whole world: features that the file does not name are put in their places. */
export function readWorldTopology(file: string, own: readonly Feature[]): Topology {
  return read(file, (json) => {
    const topology = withAllFeatures(parseTopology(json), own);
    return soundTopology(topology, worldFeatures(own));
  });
}

/** As it stands there, whatever features it names. Throws `StartError` as `readTopology` does. */
export function readPlaces(file: string): Topology {
  return read(file, parseTopology);
}

/** Throws `StartError` if a reader would refuse the topology. Call it before you write one. */
export function refuseUnstorable(topology: Topology): void {
  const [fault] = storageFaults(topology);
  if (fault !== undefined) throw new StartError(`${fault} Nothing was written.`);
}

function read(file: string, judge: (json: unknown) => Topology): Topology {
  const json = readTopologyFile(file);
  return orRefuse(
    () => judge(json),
    (why) => `${file} doesn't describe a world that can run: ${why}`,
  );
}

/**
 * With these features in their places, as JSON with a line for each node, group and region; what only a
 * history of the world fills is left out.
 */
export function printTopology(topology: Topology, own: readonly Feature[] = []): string {
  const { world, nodes, groups, regions, realms, store, operatorPort } = withAllFeatures(topology, own);
  const plans = {
    nodes,
    groups: groups.map(({ founders: _, ...group }) => group),
    regions,
    ...(realms && { realms }),
  };
  const lists = Object.entries(plans).map(([name, items]) => {
    const lines = items.map((item) => `    ${JSON.stringify(item)}`);
    return `  "${name}": [\n${lines.join(',\n')}\n  ]`;
  });
  if (store !== undefined) lists.push(`  "store": ${JSON.stringify(store)}`);
  if (operatorPort !== undefined) lists.push(`  "operatorPort": ${operatorPort}`);
  return `{\n  "world": ${JSON.stringify(world)},\n${lists.join(',\n')}\n}\n`;
}

const LISTS = ['nodes', 'groups', 'regions'] as const;

type Fields = Readonly<Record<string, unknown>>;

/**
 * `bluemarble world topology --check`: everything that is wrong with a topology file, at once. `up` and `node` stop at
 * the first field that is not as it should be; here each is judged by itself, in a topology that is sound otherwise.
 * What fields mean together is judged once all of them can be read. Sentences; none where the world can be run. Throws
 * `StartError` for a file that is no JSON.
 */
export function topologyFaults(file: string, own: readonly Feature[]): readonly string[] {
  const json = readTopologyFile(file);
  const unreadable = fieldFaults(json);
  if (unreadable.length > 0) return unreadable;
  const topology = withAllFeatures(parseTopology(json), own);
  return [...addressFaults(topology), ...validateTopology(topology, worldFeatures(own))];
}

function fieldFaults(json: unknown): readonly string[] {
  if (!isFields(json)) return refusal(json);
  const sound: Fields = { ...seedTopology({ world: 'sound' }) };
  const lists = LISTS.filter((name) => Array.isArray(json[name]));
  const rest = { ...json, ...Object.fromEntries(lists.map((name) => [name, sound[name]])) };
  const items = lists.flatMap((name) => itemFaults(name, json[name] as readonly unknown[], sound));
  return [...faultsOf(rest, sound, refusal), ...items];
}

function itemFaults(list: string, items: readonly unknown[], sound: Fields): readonly string[] {
  const [first] = sound[list] as readonly Fields[];
  return items.flatMap((item, at) => {
    const before = items.slice(0, at).map(() => first);
    return faultsOf(item, first ?? {}, (judged) => refusal({ ...sound, [list]: [...before, judged] }));
  });
}

/** Of each field alone, and then of one that is missing. */
function faultsOf(item: unknown, sound: Fields, judge: (item: unknown) => readonly string[]): readonly string[] {
  if (!isFields(item)) return judge(item);
  const wrong = Object.keys(item).filter((field) => judge({ ...sound, [field]: item[field] }).length > 0);
  const mended = Object.entries({ ...item, ...sound }).filter(([field]) => field in item && field in sound);
  const right = Object.entries(item).filter(([field]) => !wrong.includes(field));
  const missing = judge(Object.fromEntries([...mended, ...right]));
  return [...wrong.flatMap((field) => judge({ ...sound, [field]: item[field] })), ...missing];
}

function refusal(json: unknown): readonly string[] {
  try {
    parseTopology(json);
    return [];
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return [`${cause.message}.`];
  }
}

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

// The code below serves `bluemarble up --topology`. Without `--only`, all hosts must be loopback addresses.

/** A topology and the port that all of its ports count from, as those of the default world do. */
export interface OwnTopology {
  readonly file: string;
  readonly topology: Topology;
  readonly basePort: number;
}

/**
 * For a world with these features beside the stock ones. `here`: the nodes of this machine, where there are others. Throws `StartError` for a file that describes no
 * world, or one that this machine alone can't run.
 */
export function readOwnTopology(
  file: string,
  features: readonly Feature[],
  here: readonly string[] | undefined,
): OwnTopology {
  const topology = readWorldTopology(file, features);
  const elsewhere = here === undefined && topology.nodes.find(({ host }) => !isLoopback(host));
  if (elsewhere) {
    throw new StartError(
      `${elsewhere.name} has the host ${elsewhere.host} in ${file}, but \`up\` runs every node on this ` +
        'machine: write 127.0.0.1, or name the nodes that belong here with --only.',
    );
  }
  return { file, topology, basePort: basePortOf(topology.nodes) };
}

/**
 * The topology of a world that ran on one machine so far, with its nodes on the machines of this one. What else differs is not
 * taken over.
 */
export function spreadBy(places: Topology, topology: Topology): Topology {
  const nodes = topology.nodes.map((node) => {
    const { host, peerPort, httpPort } = places.nodes.find(({ id }) => id === node.id) ?? node;
    return { ...node, host, peerPort, httpPort };
  });
  const { operatorPort } = places;
  return { ...topology, ...(operatorPort === undefined ? {} : { operatorPort }), nodes };
}

/** The own topology as that of a new world. Throws `StartError` for one that only a history explains. */
export function asNew({ file, topology }: OwnTopology): Topology {
  const changed = topology.groups.find(({ members, founders = members }) => !isDeepStrictEqual(founders, members));
  const [fault] = addressFaults(topology);
  if (fault !== undefined) throw new StartError(`${file} doesn't describe a world that can run: ${fault}`);
  if (changed === undefined) return topology;
  throw new StartError(
    `Group ${changed.name} in ${file} has other founders than members: leave "founders" out for a new world.`,
  );
}

/**
 * Returns a stored world's topology with the edits of its file. On several machines, it takes only further gateways,
 * because the other machines run on. Throws `StartError` for the file of another world.
 */
export function asGrown(before: { folder: string; topology: Topology }, own: OwnTopology, isApart = false): Topology {
  const [now, file] = [before.topology, own.topology];
  const refuse = (why: string): never => {
    throw new StartError(
      `The world in ${before.folder} has another topology than ${own.file}. ${why} ` +
        'Leave --topology out to start the world as it is, or choose another folder with --data.',
    );
  };
  if (file.world !== now.world) refuse(`The file is of the world "${file.world}".`);
  if (isApart) return withGatewaysOf(file, now);
  const shared = (one: Topology, other: Topology): readonly NodePlan[] =>
    one.nodes.filter(({ name }) => other.nodes.some((node) => node.name === name));
  // Nodes that commands have added or replaced move with the others.
  const by = shared(file, now).length === 0 ? 0 : basePortOf(shared(file, now)) - basePortOf(shared(now, file));
  const grown = withGatewaysOf(file, withSettingsOf(file, withAddressesOf(file, movedBy(now, by))));
  const { engines, ...rest } = grown;
  if (hasOutgrownFile(now)) return parseTopology({ ...rest, engines: { ...engines, ...file.engines } });
  // Nothing has changed this world yet, so the file can't merely be old.
  const contradictions = contradictionsOf(own.file, file, grown);
  if (contradictions.length > 0) refuse(contradictions.join(' '));
  return parseTopology({ ...rest, engines: file.engines ?? {} });
}

/** The topology with all ports so much higher. */
export function movedBy(topology: Topology, by: number): Topology {
  const nodes = topology.nodes.map((node) => ({
    ...node,
    peerPort: node.peerPort + by,
    httpPort: node.httpPort + by,
  }));
  return { ...topology, nodes };
}

/** The lowest port is one above it, as `global-1`'s in the default world. */
export function basePortOf(nodes: readonly NodePlan[]): number {
  return Math.min(...nodes.flatMap(({ peerPort, httpPort }) => [peerPort, httpPort])) - 1;
}
