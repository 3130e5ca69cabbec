// A world is a folder on disk. This file reads that folder, plans the world's next start, and saves the plan.
//
// `up.ts` calls `planWorld`, locks the folder, and then calls `saveWorld`. Other commands call `findWorld`.
//
//   world.json      the topology, and which code the world runs
//   topology.json   a copy of that topology, which the nodes read
//   code/           each version of the studio's code that a log may need
//   world.key       the world's secret
//   control.sock    the socket on which the supervisor takes commands
//   NODE/           the logs and checkpoints of one node
//
// 1. Planning writes nothing, so a refused start leaves the folder as it was.
// 2. A crash while saving leaves either the old world or the new one.
// 3. We never write to a folder that holds other files, or a world of a newer release.
import { holderOf, ownerOf } from '../../adapters/node/files/data-folder.ts';
import { keepOutOfGit } from '../../adapters/node/files/keep-out-of-git.ts';
import { makeFolder, namesIn, publishJson, readJson, setAside } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Entropy } from '../../runtime/ports.ts';
import { isGeneratedFeature } from '../../presets/changes/feature-change.ts';
import { firstTopology, withAllFeatures } from '../../presets/world-topology.ts';
import { type NodePlan, parseTopology, type Topology } from '../../services/topology/topology.ts';
import { shardsForbidden } from '../../world/findings/findings.ts';
import { editedOffline } from './logged-topology.ts';
import { shardsOf, withShards } from '../../services/topology/shards.ts';
import { validateTopology } from '../../services/topology/topology-rules.ts';
import { worldFeatures } from '../../presets/registry.ts';
import { asGrown, asNew, movedBy, type OwnTopology, refuseUnstorable } from './topology-file.ts';
import {
  codeFolder,
  FORMER_MAX,
  isCodeKept,
  keepCode,
  keepOwnEngine,
  keptDigests,
  type PublishedCode,
  remembered,
  todaysStock,
  withKeptNames,
} from './kept-code.ts';
import { parseMissed } from '../../services/topology/missed-publishes.ts';
import { orRefuse } from './refusals.ts';
import { refuseRenamedLogIns } from './renamed-log-ins.ts';
import { planChange, type OwnFeatures } from './world-change.ts';
import type { WorldFile } from './world-file.ts';
import { formatOf, NEWEST_FORMAT, WORLD_FILE } from './world-format.ts';
import { missingSpendsRefusal } from '../../world/shards/older/missing-spends.ts';
import { isObject } from '../../wire/json-checks.ts';
import type { TopologyName } from '../../wire/topology/topology-names.ts';
import { wantsHomes } from '../../services/topology/homes.ts';
import { withFirstRealms } from '../../services/changes/first-realms.ts';
import { withLogsInEtcd } from '../../services/topology/etcd-logs.ts';
import { realmsOf } from '../../services/topology/realms.ts';

export const TOPOLOGY_FILE = 'topology.json';
export const KEY_FILE = 'world.key';
/** A new world's ports start here, unless the operator moves them. */
export const BASE_PORT = 7400;
/** A folder without `world.json` may hold only these: hidden files, and the files of an interrupted first start. */
const ALLOWED_WITHOUT_WORLD =
  /^\.|\.(?:draft|tmp)$|^control\.(?:sock|json)$|^topology\.json$|^code$|^certs$|^world\.key$/;
/** The files that a world writes beside its nodes' folders. Git must ignore them, but not the user's own files. */
const GENERATED_NAMES = [
  [
    'world.json',
    'topology.json',
    'map.json',
    'code',
    'certs',
    '*.key',
    'archive.db*',
    'charts.db*',
    'players.json',
    'players-*.json',
    'row-previews',
    'owed-erasures.json',
    'lost-work.json',
    'refused-code.json',
    '.backup-keys',
  ],
  ['control.json', '*.sock', '*.stderr', '*.retired-*', '*.draft', '*.tmp', '.backup', '.from-backup*', '.publish'],
].flat();
const WORLD_ID_BYTES = 6;
/** The default limit of a new world. Three nodes with this much still fit on the disk of a small server. */
const REGION_HISTORY_BYTES = 2e9;

/** Describes a world as one machine knows it. `world.json` stores all fields but `folder`, `gone`, `actsAs` and `file`. */
export interface World {
  /** The absolute path of the world's folder. */
  readonly folder: string;
  readonly topology: Topology;
  /** The first of the world's ports. */
  readonly basePort: number;
  /** The studio's world file, its digest, and its features' versions. A world with only stock features has none. */
  readonly own?: OwnFeatures | undefined;
  /** The version of each stock feature at the last start. The first release didn't record them. */
  readonly stock?: Readonly<Record<string, number>> | undefined;
  /** The nodes that run on this machine. It's absent if all nodes do. */
  readonly here?: readonly string[] | undefined;
  /** The code of the latest publish. Machines compare its number to find the newest code. */
  readonly published?: PublishedCode | undefined;
  /** The digests of the code that the world has run, oldest first. Publishing one of them again is a rollback. */
  readonly inForce?: readonly string[] | undefined;
  /** Limits the regions' audit logs on each local node. Without it, the nodes keep every line. */
  readonly regionHistoryBytes?: number | undefined;
  /** The nodes that were replaced while this machine was down. The next start sets their folders aside. */
  readonly gone?: readonly RetiredNode[] | undefined;
  /** The console sets it for one question. Each staff call is then made in this person's name, with their rights. */
  readonly actsAs?: { readonly name: string; readonly number: number } | undefined;
  /** The loaded world file of this start. */
  readonly file?: WorldFile | undefined;
  /** The topology that an interrupted save was writing. `topology.json` may already have it. */
  readonly next?: Topology | undefined;
}

/** Holds what the operator asks of a start. An absent option keeps the world's setting. */
export interface WorldPlanOptions {
  readonly folder: string;
  /** The operator's topology file. It creates a new world, or adds to a stored one. */
  readonly own?: OwnTopology | undefined;
  /** The topology of a new world. By default, the world file chooses it. */
  readonly topologyName?: TopologyName | undefined;
  readonly file?: WorldFile | undefined;
  /** Moves all ports, so that they start here. */
  readonly basePort: number | undefined;
  /** The addresses of outside servers, such as etcd, by the job that they do. */
  readonly engines?: Readonly<Record<string, string>> | undefined;
  /** The number of logs that the economy should have. */
  readonly shards?: number | undefined;
  /** The realms of a new world. A stored one must have them already. */
  readonly realms?: readonly string[] | undefined;
  /** Adds shards to a stored world, although rules without `spends` may then fail. */
  readonly acceptsMissingSpends?: boolean | undefined;
  /** The new limit for the regions' audit logs on each node. `Infinity` removes the limit. */
  readonly regionHistoryBytes?: number | undefined;
  /** Draws the name of a new world. */
  readonly entropy: Entropy;
  /** Replaces the stored world, if other machines know a later state of it. */
  readonly former?: World | undefined;
  /** The nodes that run on this machine, if the world has several machines. */
  readonly here?: readonly string[] | undefined;
}

/** Plans the world and creates its folder. The caller locks the folder, and then calls `saveWorld`. */
export function openWorld(options: WorldPlanOptions): World {
  return withFolder(planWorld(options));
}

/** Creates the world's folder if it's missing. Throws `StartError` if the folder isn't writable. */
export function withFolder(world: World): World {
  return { ...world, folder: makeFolder(world.folder) };
}

/**
 * Returns the world that the next start should run: the stored one with the requested changes, or a new one.
 * Writes nothing. Throws `StartError` if the folder, the topology or the features don't allow that start.
 */
export function planWorld(o: WorldPlanOptions): World {
  const stored = findWorld(o.folder, o.here);
  if (stored !== undefined) refuseEditedTopologyFile(stored);
  const former = o.former ?? stored;
  const base = former === undefined ? newWorld(o) : withTopologyFile(withWorldFile(former, o.file), o);
  const divided = withRealms(withShardCount(base, o), { ...o, former });
  const wanted = withEngines(withBasePort(divided, o.basePort ?? base.basePort), o.engines);
  const world = former === undefined ? withEtcdLogs(wanted) : withRaisedRevision(former, wanted, o);
  const fault = validateTopology(world.topology, worldFeatures(o.file?.features ?? [])).join(' ');
  if (fault !== '') throw new StartError(o.own === undefined ? blameWorldFile(fault, o.file) : fault);
  const forbidden = shardsOf(world.topology).length > 1 ? shardsForbidden(o.file?.features ?? []) : undefined;
  if (forbidden !== undefined) throw new StartError(forbidden);
  if (former !== undefined) refuseMissingSpends(former, world, o);
  const { file, here } = o;
  const stock = todaysStock(file?.features);
  const regionHistoryBytes = planHistoryLimit(former, o);
  const planned = { ...world, stock, here, regionHistoryBytes };
  return file === undefined ? planned : withoutPassedList({ ...planned, own: remembered(file), file });
}

/** A start on one machine tries other code on all logs. They must not step back to a missed publish afterwards. */
function withoutPassedList(world: World): World {
  const { here, own, published } = world;
  if (here !== undefined || published?.missed === undefined || published.own.digest === own?.digest) return world;
  const { missed: _, ...rest } = published;
  return { ...world, published: rest };
}

/** Only a new world gets a limit by default. A world isn't new if a service manager has run its nodes here. */
function planHistoryLimit(former: World | undefined, o: WorldPlanOptions): number | undefined {
  const { folder, here = [], regionHistoryBytes: wanted } = o;
  if (wanted !== undefined) return wanted === Infinity ? undefined : wanted;
  if (former !== undefined) return former.regionHistoryBytes;
  return namesIn(folder).some((name) => here.includes(name)) ? undefined : REGION_HISTORY_BYTES;
}

/**
 * Saves the world and its code in the folder, where nodes and later starts find them. It throws `StartError` and writes
 * nothing if they couldn't read it.
 *
 * Two files can't change in one step. So `world.json` first announces the new topology as `next`.
 * After a crash, the next start can then distinguish a half-finished save from an operator's edit.
 */
export function saveWorld({
  folder,
  basePort,
  topology,
  own,
  stock,
  file: worldFile,
  here,
  published,
  regionHistoryBytes,
  inForce: known = [],
}: World): void {
  refuseUnstorable(topology);
  keepOutOfGit(folder, [...GENERATED_NAMES, ...topology.nodes.map(({ name }) => name)]);
  if (worldFile !== undefined) keepCode(folder, worldFile);
  keepOwnEngine(folder);
  const file = readJson(folder, WORLD_FILE);
  const former = file.kind === 'json' && isObject(file.value) ? file.value : undefined;
  if (former !== undefined && !isSameTopology(former['topology'], topology)) {
    // An interrupted save may have left its `next` in `topology.json`. Undo that before this `next` replaces it.
    if (former['next'] !== undefined) publishJson(folder, TOPOLOGY_FILE, former['topology']);
    publishJson(folder, WORLD_FILE, { ...former, next: topology });
  }
  publishJson(folder, TOPOLOGY_FILE, topology);
  const format = formatOf(topology, former?.['format']);
  const earlier = former === undefined ? known : digestsRunSoFar(folder, former);
  const inForce = own && [...earlier.filter((digest) => digest !== own.digest), own.digest].slice(-FORMER_MAX);
  publishJson(folder, WORLD_FILE, {
    format,
    basePort,
    own,
    stock,
    here,
    published,
    inForce,
    regionHistoryBytes,
    topology,
  });
}

/** The options for a machine's nodes, which an operator may set at each start. */
export interface NodeStartOptions {
  /** Lets nodes without certificates link to this machine's nodes. */
  readonly letsOpenLinks?: boolean;
  /** The first of the ports that serve only players. Each local gateway gets the next one. */
  readonly playersPort?: number | undefined;
  /** The addresses of proxies whose `X-Forwarded-For` and `X-Forwarded-Proto` headers the gateways believe. */
  readonly trustProxy?: readonly string[] | undefined;
}

/** Returns the command line that runs a node. `portOffset` is added to `playersPort`, and is -1 if it's no gateway. */
export function nodeCommand(
  world: World,
  name: string,
  { letsOpenLinks, playersPort, trustProxy = [] }: NodeStartOptions = {},
  portOffset: number = gatewaysHere(world).indexOf(name),
): readonly string[] {
  const { folder, own, here, regionHistoryBytes } = world;
  const words = ['--topology', `${folder}/${TOPOLOGY_FILE}`, '--name', name, '--data', `${folder}/${name}`];
  const apart = here === undefined ? [] : ['--apart'];
  return [
    'node',
    ...words,
    ...apart,
    ...(regionHistoryBytes === undefined ? [] : ['--region-history', `${(regionHistoryBytes / 1e6).toFixed(3)}MB`]),
    ...(own === undefined ? [] : ['--world', own.file, '--code', own.digest]),
    ...(letsOpenLinks === true ? ['--open-links'] : []),
    ...(playersPort === undefined || portOffset < 0 ? [] : ['--players-port', String(playersPort + portOffset)]),
    ...(trustProxy.length === 0 || portOffset < 0 ? [] : ['--trust-proxy', trustProxy.join()]),
  ];
}

/** Returns the names of the local nodes that players connect to. */
export function gatewaysHere(world: World): readonly string[] {
  return world.topology.nodes
    .filter(({ kind, name }) => kind === 'region' && isHere(world, name))
    .map(({ name }) => name);
}

/** Returns whether the node runs on this machine. */
export function isHere({ here }: Pick<World, 'here'>, name: string): boolean {
  return here === undefined || here.includes(name);
}

/** Renames a retired node's folder, so that its successor can use the name. The old data stays. */
export function setNodeAside({ folder }: World, node: RetiredNode): void {
  setAside(folder, node.name, retiredName(node));
}

/** Returns the replaced or drained nodes whose folders still have their names. */
export function leftInPlace({ folder, topology }: World): readonly RetiredNode[] {
  const { nodes, retired, highest } = topology;
  const isDrained = (id: number): boolean => id <= (highest?.node ?? 0) && nodes.every((node) => node.id !== id);
  const names = namesIn(folder).filter((name) => !name.includes('.'));
  return names.flatMap((name) => {
    const id = ownerOf(`${folder}/${name}`);
    return id !== undefined && (retired?.includes(id) === true || isDrained(id)) ? [{ id, name }] : [];
  });
}

/** Returns the path that `setNodeAside` gives a retired node's folder. */
export function retiredFolder({ folder }: World, node: RetiredNode): string {
  return `${folder}/${retiredName(node)}`;
}

export type RetiredNode = Pick<NodePlan, 'id' | 'name'>;

function retiredName({ name, id }: RetiredNode): string {
  return `${name}.retired-${id}`;
}

/**
 * Reads the world in this folder. Returns `undefined` if the folder has no world yet.
 * Throws `StartError` if it holds other files, or a world that this release can't read.
 * The folders of `nodes` may exist without a world, because a service manager can run nodes without `up`.
 */
export function findWorld(folder: string, nodes: readonly string[] = []): World | undefined {
  const file = readJson(folder, WORLD_FILE);
  if (file.kind === 'absent') {
    const foreign = namesIn(folder).find((name) => !ALLOWED_WITHOUT_WORLD.test(name) && !nodes.includes(name));
    if (foreign === undefined) return undefined;
    throw new StartError(
      `The folder ${folder} holds "${foreign}" and no world: choose another one with --data. ` +
        `If a world ran here, it has lost its ${WORLD_FILE}. Then restore it with --backup.`,
    );
  }
  if (file.kind === 'unreadable') {
    throw new StartError(
      `${WORLD_FILE} in ${folder} can't be read (${file.cause}): restore it or choose another folder with ` + '--data.',
    );
  }
  return parseWorld(folder, file.value);
}

/** Returns the local folders that hold audit logs: those of current, replaced and drained nodes. */
export function auditFoldersIn({ folder, topology }: World): readonly string[] {
  const isFolderOf = (name: string, node: string): boolean => name === node || name.startsWith(`${node}.retired-`);
  const isRetiredFolder = (name: string): boolean => /\.retired-\d+$/.test(name);
  const names = namesIn(folder).filter(
    (name) => isRetiredFolder(name) || topology.nodes.some((node) => isFolderOf(name, node.name)),
  );
  return names.filter((name) => !name.endsWith('.stderr')).map((name) => `${folder}/${name}`);
}

/** Returns the nodes whose folders a running process has locked, even if no supervisor started it. */
export function livingNodes({ folder, topology }: World): readonly LivingNode[] {
  return topology.nodes.flatMap(({ name, kind }) => {
    const pid = holderOf(`${folder}/${name}`);
    return pid === undefined ? [] : [{ name, kind, pid }];
  });
}

export interface LivingNode extends Pick<NodePlan, 'name' | 'kind'> {
  readonly pid: number;
}

/** Names the world file in a fault. If the operator wrote no topology, only the features can be wrong. */
function blameWorldFile(fault: string, file: WorldFile | undefined): string {
  return file === undefined ? fault : `${file.file} can't be run: ${fault}`;
}

function newWorld({ folder, own, file, topologyName, entropy }: WorldPlanOptions): World {
  if (own !== undefined) return { folder, basePort: own.basePort, topology: asNew(own) };
  const id = Array.from(entropy.bytes(WORLD_ID_BYTES), (byte) => byte.toString(16).padStart(2, '0'));
  const seed = firstTopology(
    { world: `world-${id.join('')}`, basePort: BASE_PORT },
    file?.features ?? [],
    topologyName,
  );
  const topology = withAllFeatures(seed, file?.features ?? []);
  return { folder, basePort: BASE_PORT, topology };
}

/** Gives a stored world the features of this file. Its logs change their rules later, once they run. */
function withWorldFile(world: World, file: WorldFile | undefined): World {
  const { folder } = world;
  const former = isCodeOfFirstRelease(file, world) ? { ...world, own: remembered(file) } : world;
  const { lines, topology } = planChange(withKeptNames(former), file);
  const { own } = former;
  refuseMissingCode(world, file);
  refuseRenamedLogIns(former, file);
  // The logs need their old code to change their rules. If the file is unchanged, saving the world keeps its code.
  const hasOldCode = own === undefined || own.digest === file?.digest || isCodeKept(folder, own.digest);
  if (lines.length === 0 || hasOldCode) return { ...former, topology };
  throw new StartError(
    `The code that the world in ${folder} has run by is not kept there, and its logs need it to change: put the ` +
      'former file back and start the world once, then start it with the changed one.',
  );
}

/** The first release kept no code, and ran any file. So a file with the same versions counts as its code. */
function isCodeOfFirstRelease(file: WorldFile | undefined, { own, stock }: World): file is WorldFile {
  if (file === undefined || own === undefined || stock !== undefined) return false;
  const isInFile = ([name, version]: readonly [string, number]): boolean =>
    file.features.some((feature) => feature.name === name && feature.version === version);
  return Object.entries(own.versions).every(isInFile);
}

/** Throws `StartError` if the code that a log began with is missing. Every start needs that code. */
function refuseMissingCode({ folder, topology }: World, file: WorldFile | undefined): void {
  const began = [...topology.groups, ...topology.regions].flatMap((log) => log.began ?? []);
  const lost = began.filter(({ code }) => code !== '' && code !== file?.digest && !isCodeKept(folder, code));
  // The studio doesn't know the features that `world()` adds.
  const missing = lost.find(({ name }) => !isGeneratedFeature(name)) ?? lost[0];
  if (missing === undefined) return;
  throw new StartError(
    `The world in ${folder} began with other code of "${missing.name}", which was kept in ${codeFolder(folder)} and is ` +
      'gone: put that folder back from a copy of the world.',
  );
}

/**
 * Raises the topology's revision if the start has edited it, so that the nodes prefer the edit to their log.
 * One machine of several may have missed revisions. Its nodes add its edits to the latest revision instead.
 */
function withRaisedRevision(former: World, next: World, { here }: WorldPlanOptions): World {
  return here === undefined ? { ...next, topology: editedOffline(former.topology, next.topology) } : next;
}

/** Applies the operator's topology file to a stored world. */
function withTopologyFile(former: World, { own, here }: WorldPlanOptions): World {
  if (own === undefined) return former;
  return { ...former, basePort: own.basePort, topology: asGrown(former, own, here !== undefined) };
}

function withShardCount(world: World, { shards: count, file }: WorldPlanOptions): World {
  if (count === undefined) return world;
  if (world.topology.realms !== undefined || shardsOf(world.topology).some(({ isAdded }) => isAdded)) {
    // A service file may keep its --shards after `bluemarble shard add`.
    if (count <= Math.max(1, shardsOf(world.topology).length)) return world;
    throw new StartError('This world adds shards while it runs. Start it without --shards, and run `shard add`.');
  }
  return {
    ...world,
    topology: orRefuse(
      () => withShards(world.topology, count, worldFeatures(file?.features ?? [])),
      (why) => why,
    ),
  };
}

function withRealms(world: World, { realms: names, former, here, file }: WorldPlanOptions): World {
  if (names === undefined) return world;
  const { topology } = world;
  if (former === undefined && here === undefined && topology.realms === undefined) {
    const divide = (): Topology => parseTopology(withFirstRealms(topology, names, worldFeatures(file?.features ?? [])));
    return { ...world, topology: orRefuse(divide, (why) => why) };
  }
  // A service file may keep its --realms after further realms were added or merged.
  const missing = names.find((name) => realmsOf(topology).every((realm) => realm.name !== name));
  if (missing === undefined) return world;
  throw new StartError(
    `This world has no realm ${missing}, and --realms only creates a new world on one machine. ` +
      `Start it without --realms, and run \`bluemarble realm add ${missing}\`.`,
  );
}

/** Returns whether the planned world has more shards than the stored one. */
export function addsShards(former: World, next: World): boolean {
  return shardsOf(next.topology).length > Math.max(1, shardsOf(former.topology).length);
}

function refuseMissingSpends(former: World, next: World, { file, acceptsMissingSpends }: WorldPlanOptions): void {
  const isAdding = addsShards(former, next) && !wantsHomes(next.topology);
  const refusal = isAdding && acceptsMissingSpends !== true ? missingSpendsRefusal(file?.features ?? []) : undefined;
  if (refusal !== undefined) throw new StartError(refusal);
}

function withBasePort(world: World, basePort: number): World {
  return {
    ...world,
    basePort,
    topology: movedBy(world.topology, basePort - world.basePort),
  };
}

/** Adds the addresses of outside servers. Throws `StartError` for an invalid address. */
function withEngines(world: World, wanted: WorldPlanOptions['engines']): World {
  if (wanted === undefined) return world;
  const engines = { ...world.topology.engines, ...wanted };
  return {
    ...world,
    topology: orRefuse(
      () => parseTopology({ ...world.topology, engines }),
      (why) => `${why}.`,
    ),
  };
}

/** Puts a new world's logs into etcd, if the world has an address for it. */
function withEtcdLogs(world: World): World {
  const { topology } = world;
  if (topology.engines?.log === undefined) return world;
  return {
    ...world,
    topology: parseTopology(withLogsInEtcd(topology)),
  };
}

/** Throws `StartError` if somebody has edited `topology.json`, because the next save would overwrite that edit. */
function refuseEditedTopologyFile({ folder, topology, next = topology }: World): void {
  const file = readJson(folder, TOPOLOGY_FILE);
  if (file.kind === 'absent') return;
  if (file.kind === 'json' && [topology, next].some((written) => isSameTopology(file.value, written))) return;
  throw new StartError(
    `${TOPOLOGY_FILE} in ${folder} is not as it was written. It is made of ${WORLD_FILE} for the nodes to ` +
      `read: move it away, and give what you want changed with --topology.`,
  );
}

/** Returns whether the JSON value describes exactly this topology. */
function isSameTopology(value: unknown, topology: Topology): boolean {
  try {
    return JSON.stringify(parseTopology(value)) === JSON.stringify(topology);
  } catch (cause) {
    if (cause instanceof InvalidInputError) return false;
    throw cause;
  }
}

/** Reads the content of a `world.json`. Throws `StartError` like `findWorld`. */
export function parseWorld(folder: string, value: unknown): World {
  if (!isObject(value) || typeof value['format'] !== 'number') {
    throw new StartError(`${WORLD_FILE} in ${folder} is not one of ours: choose another folder with --data.`);
  }
  if (value['format'] > NEWEST_FORMAT) {
    throw new StartError(
      `The world in ${folder} has format ${value['format']} and this version reads up to ${NEWEST_FORMAT}: ` +
        'start it with a newer BlueMarble.',
    );
  }
  const damaged = (why: string): string =>
    `${WORLD_FILE} in ${folder} is damaged: ${why}; restore it or choose another folder.`;
  return orRefuse((): World => {
    const topology = parseTopology(value['topology']);
    const basePort = typeof value['basePort'] === 'number' ? value['basePort'] : BASE_PORT;
    const [own, stock] = [parseOwnFeatures(value['own']), parseVersions(value['stock'])];
    const here = parseNames(value['here'], 'here');
    const next = value['next'] === undefined ? {} : { next: parseTopology(value['next']) };
    const published = parsePublished(value['published']);
    const [inForce, regionHistoryBytes] = [
      digestsRunSoFar(folder, value),
      parseHistoryLimit(value['regionHistoryBytes']),
    ];
    return { folder, basePort, topology, own, stock, here, published, inForce, regionHistoryBytes, ...next };
  }, damaged);
}

/**
 * Returns the digests of the code that the world has run, including code published while this machine was down.
 * Releases before 0.2.0 recorded no digests, so all of their kept code counts.
 */
function digestsRunSoFar(folder: string, { inForce, own, published }: Record<string, unknown>): readonly string[] {
  const recorded = parseNames(inForce, 'inForce') ?? (own === undefined ? [] : keptDigests(folder));
  return [...new Set([...(parsePublished(published)?.former ?? []), ...recorded])];
}

function parseHistoryLimit(value: unknown): number | undefined {
  if (value === undefined || (typeof value === 'number' && value >= 0)) return value;
  throw new InvalidInputError('regionHistoryBytes must be a number of bytes');
}

function parseNames(value: unknown, field: string): World['here'] {
  if (value === undefined) return undefined;
  if (Array.isArray(value) && value.every((name) => typeof name === 'string')) return value;
  throw new InvalidInputError(`${field} must be a list of names`);
}

function parseVersions(value: unknown): World['stock'] {
  if (value === undefined) return undefined;
  const isValid = isObject(value) && Object.values(value).every(Number.isSafeInteger);
  if (!isValid) throw new InvalidInputError('stock must be versions by name');
  return value as World['stock'];
}

/** Throws `InvalidInputError` for a value that no release has written. */
function parsePublished(value: unknown): PublishedCode | undefined {
  if (value === undefined) return undefined;
  const { number, own, former, described, isFenced, missed } = isObject(value) ? value : {};
  const [features, digests] = [parseOwnFeatures(own), parseNames(former, 'former')];
  if (typeof number === 'number' && features !== undefined && digests !== undefined) {
    return {
      number,
      own: features,
      former: digests,
      ...(typeof described === 'string' ? { described } : {}),
      ...(isFenced === true && { isFenced }),
      ...(missed !== undefined && { missed: parseMissed(missed) }),
    };
  }
  throw new InvalidInputError('published must be a number, features, and the digests of former ones');
}

/** Throws `InvalidInputError` for a value that no release has written. */
function parseOwnFeatures(value: unknown): OwnFeatures | undefined {
  if (value === undefined) return undefined;
  const { file, versions, digest, stock, effects } = isObject(value) ? value : {};
  const isValid = isObject(versions) && Object.values(versions).every(Number.isSafeInteger);
  if (!isValid || typeof file !== 'string' || typeof digest !== 'string') {
    throw new InvalidInputError('own must be a file, its digest and the versions of its features');
  }
  const [chosen, named] = [parseNames(stock, 'own.stock'), parseNames(effects, 'own.effects')];
  return {
    file,
    versions: versions as OwnFeatures['versions'],
    digest,
    ...(chosen && { stock: chosen }),
    ...(named && { effects: named }),
  };
}

/** The name of every world that `bluemarble dev` runs. */
export const DEV_WORLD = 'dev';
