// The folder of a world: made at its first start, recognised and reused at every later one.
//
// `up.ts` prepares it, the CLI's other commands and the crowd read it. It holds `world.json` (what the
// world is, and where its studio's features come from), `topology.json` (the same topology, as every node
// reads it), `world.key`, the control socket, and one folder for each node.
// A folder that is not ours is never written to; one that a newer BlueMarble made is left alone.
import { holderOf, ownerOf } from '../../adapters/node/files/data-folder.ts';
import { keepOutOfGit } from '../../adapters/node/files/keep-out-of-git.ts';
import { makeFolder, namesIn, publishJson, readJson, setAside } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Entropy } from '../../runtime/ports.ts';
import { firstTopology, withAllFeatures } from '../../presets/world-topology.ts';
import { type NodePlan, parseTopology, type Topology } from '../../services/topology/topology.ts';
import { shardsForbidden } from '../../world/findings/findings.ts';
import { editedOffline } from './logged-topology.ts';
import { shardsOf, withShards } from '../../services/topology/shards.ts';
import { validateTopology } from '../../services/topology/topology-rules.ts';
import { worldFeatures } from '../../presets/registry.ts';
import { asGrown, asNew, movedBy, type OwnTopology } from './topology-file.ts';
import {
  codeFolder,
  FORMER_MAX,
  isCodeKept,
  keepCode,
  keptDigests,
  type PublishedCode,
  remembered,
  todaysStock,
  withKeptNames,
} from './kept-code.ts';
import { orRefuse } from './refusals.ts';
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
export const BASE_PORT = 7400;
/** Hidden files are the system's; the others are what a start that was cut off may leave. */
const LEFT_BY_A_START = /^\.|\.(?:draft|tmp)$|^control\.(?:sock|json)$|^topology\.json$|^code$|^certs$|^world\.key$/;
/** A world writes these beside its nodes' folders. Any other name in its folder is the user's. */
const OWN_NAMES = [
  [
    'world.json',
    'topology.json',
    'map.json',
    'code',
    'certs',
    '*.key',
    'archive.db*',
    'players.json',
    'players-*.json',
    'row-previews',
    'owed-erasures.json',
    'lost-work.json',
  ],
  ['control.json', '*.sock', '*.stderr', '*.retired-*', '*.draft', '*.tmp', '.backup', '.from-backup*', '.publish'],
].flat();
const WORLD_ID_BYTES = 6;
/** The default of new worlds. Three nodes with so much still fit the disk of a small server. */
const REGION_HISTORY_BYTES = 2e9;

export interface World {
  /** The absolute path. */
  readonly folder: string;
  readonly topology: Topology;
  readonly basePort: number;
  /** Absent in a world of the stock features alone. */
  readonly own?: OwnFeatures | undefined;
  /** The versions of the stock features that it last ran with; absent in worlds of the first release. */
  readonly stock?: Readonly<Record<string, number>> | undefined;
  /** The nodes that run on this machine, where the world has others; else all. */
  readonly here?: readonly string[] | undefined;
  /** Where it has others, and something was published. */
  readonly published?: PublishedCode | undefined;
  /** The digests of the studio's code that it has run by, the latest last: publishing one of them takes later changes back. */
  readonly inForce?: readonly string[] | undefined;
  /** How much of its regions' audit logs each node here keeps. Without it, they keep all, as before 0.3.0. */
  readonly regionHistoryBytes?: number | undefined;
  /** Nodes that were replaced while this machine was away: their folders make way. */
  readonly gone?: readonly RetiredNode[] | undefined;
  /** What it is opened with. */
  readonly file?: WorldFile | undefined;
  /** The topology that was being written when the last start was cut off. */
  readonly next?: Topology | undefined;
}

export interface WorldPlanOptions {
  readonly folder: string;
  readonly own?: OwnTopology | undefined;
  /** The topology of a new world. By default, the world file chooses it. */
  readonly topologyName?: TopologyName | undefined;
  readonly file?: WorldFile | undefined;
  readonly basePort: number | undefined;
  readonly engines?: Readonly<Record<string, string>> | undefined;
  /** Of the economy; `undefined`: those that it has. */
  readonly shards?: number | undefined;
  /** The realms of a new world. A stored one must have them already. */
  readonly realms?: readonly string[] | undefined;
  /** A stored world gets further shards although rules without `spends` may fail there. */
  readonly acceptsMissingSpends?: boolean | undefined;
  /** How much of its regions' audit logs each node keeps from now on. `Infinity` means all. */
  readonly regionHistoryBytes?: number | undefined;
  readonly entropy: Entropy;
  /** The world as other machines know it by now, in place of what the folder says. */
  readonly former?: World | undefined;
  readonly here?: readonly string[] | undefined;
}

/** As `planWorld`, with its folder made and nothing in it: that is `publishWorld`'s, once it is claimed. */
export function openWorld(options: WorldPlanOptions): World {
  return withFolder(planWorld(options));
}

/** Throws `StartError` where the folder can't be made or written to. */
export function withFolder(world: World): World {
  return { ...world, folder: makeFolder(world.folder) };
}

/**
 * The world of this folder, or a new one for it, of the default topology or of one's own; `basePort` moves
 * all ports there. A new one has the features of `file`; one that has them needs it. Writes nothing. Throws
 * `StartError` for a folder that can't be used, for a topology that can't be kept and for features that
 * the world can't take.
 */
export function planWorld(o: WorldPlanOptions): World {
  const there = findWorld(o.folder, o.here);
  if (there !== undefined) refuseEdited(there);
  const former = o.former ?? there;
  const found = former === undefined ? newWorld(o) : grownWorld(changedWorld(former, o.file), o);
  const divided = withRealms(sharded(found, o), { ...o, former });
  const grown = withEngines(moved(divided, o.basePort ?? found.basePort), o.engines);
  const world = former === undefined ? withLogsOutside(grown) : asEdited(former, grown, o);
  const fault = validateTopology(world.topology, worldFeatures(o.file?.features ?? [])).join(' ');
  if (fault !== '') throw new StartError(o.own === undefined ? ofFile(fault, o.file) : fault);
  const forbidden = shardsOf(world.topology).length > 1 ? shardsForbidden(o.file?.features ?? []) : undefined;
  if (forbidden !== undefined) throw new StartError(forbidden);
  if (former !== undefined) refuseMissingSpends(former, world, o);
  const { file, here } = o;
  const stock = todaysStock(file?.features);
  const regionHistoryBytes = plannedHistoryLimit(former, o);
  return { ...world, stock, here, regionHistoryBytes, ...(file === undefined ? {} : { own: remembered(file), file }) };
}

/** Only a new world gets a limit by default. A world isn't new if a service manager has run its nodes here. */
function plannedHistoryLimit(former: World | undefined, o: WorldPlanOptions): number | undefined {
  const { folder, here = [], regionHistoryBytes: wanted } = o;
  if (wanted !== undefined) return wanted === Infinity ? undefined : wanted;
  if (former !== undefined) return former.regionHistoryBytes;
  return namesIn(folder).some((name) => here.includes(name)) ? undefined : REGION_HISTORY_BYTES;
}

/**
 * Writes down what the world is, with the code of its features, so that nodes and later starts find it. Where
 * that is cut off the world is as it was, or as it is to be, and the next start tells a half from an edited one.
 */
export function publishWorld({
  folder,
  basePort,
  topology,
  own,
  stock,
  file: opened,
  here,
  published,
  regionHistoryBytes,
  inForce: known = [],
}: World): void {
  keepOutOfGit(folder, [...OWN_NAMES, ...topology.nodes.map(({ name }) => name)]);
  if (opened !== undefined) keepCode(folder, opened);
  const file = readJson(folder, WORLD_FILE);
  const former = file.kind === 'json' && isObject(file.value) ? file.value : undefined;
  if (former !== undefined && !isTopology(former['topology'], topology)) {
    // Of a start that was cut off the file may have what that one wanted, and only one `next` is remembered.
    if (former['next'] !== undefined) publishJson(folder, TOPOLOGY_FILE, former['topology']);
    publishJson(folder, WORLD_FILE, { ...former, next: topology });
  }
  publishJson(folder, TOPOLOGY_FILE, topology);
  const format = formatOf(topology, former?.['format']);
  const ranBy = former === undefined ? known : codeInForce(folder, former);
  const inForce = own && [...ranBy.filter((digest) => digest !== own.digest), own.digest].slice(-FORMER_MAX);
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
  /** Nodes without certificates may link with those of this machine. */
  readonly letsOpenLinks?: boolean;
  /** Region nodes serve players alone at ports of their own, from this one on. */
  readonly playersPort?: number | undefined;
  /** Proxies on other machines that say how they were asked. */
  readonly trustProxy?: readonly string[] | undefined;
}

/** The words of the command that runs a node of the world. `place` counts its port for players from the first one. */
export function nodeCommand(
  world: World,
  name: string,
  { letsOpenLinks, playersPort, trustProxy = [] }: NodeStartOptions = {},
  place: number = gatewaysHere(world).indexOf(name),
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
    ...(playersPort === undefined || place < 0 ? [] : ['--players-port', String(playersPort + place)]),
    ...(trustProxy.length === 0 || place < 0 ? [] : ['--trust-proxy', trustProxy.join()]),
  ];
}

/** Returns the names of the local nodes that players connect to. */
export function gatewaysHere(world: World): readonly string[] {
  return world.topology.nodes
    .filter(({ kind, name }) => kind === 'region' && isHere(world, name))
    .map(({ name }) => name);
}

/** Whether the node runs on this machine. */
export function isHere({ here }: Pick<World, 'here'>, name: string): boolean {
  return here === undefined || here.includes(name);
}

/** Makes a retired node's folder free for its successor: the old one is kept beside it. */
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

/** Where the data of a retired node lies. */
export function retiredFolder({ folder }: World, node: RetiredNode): string {
  return `${folder}/${retiredName(node)}`;
}

export type RetiredNode = Pick<NodePlan, 'id' | 'name'>;

function retiredName({ name, id }: RetiredNode): string {
  return `${name}.retired-${id}`;
}

/**
 * The world that lives in this folder; `undefined` when there is none yet. Throws `StartError` for a
 * folder that holds something else, or a world that this version can't read. `nodes` may have been there before it,
 * where a service manager ran them.
 */
export function findWorld(folder: string, nodes: readonly string[] = []): World | undefined {
  const file = readJson(folder, WORLD_FILE);
  if (file.kind === 'absent') {
    const strange = namesIn(folder).find((name) => !LEFT_BY_A_START.test(name) && !nodes.includes(name));
    if (strange === undefined) return undefined;
    throw new StartError(`The folder ${folder} holds "${strange}" and no world: choose another one with --data.`);
  }
  if (file.kind === 'unreadable') {
    throw new StartError(
      `${WORLD_FILE} in ${folder} can't be read (${file.cause}): restore it or choose another folder with ` + '--data.',
    );
  }
  return parseWorld(folder, file.value);
}

/** The folders of nodes on this machine, which keep the audit log; those of replaced nodes too. */
export function booksIn({ folder, topology }: World): readonly string[] {
  const isOf = (name: string, node: string): boolean => name === node || name.startsWith(`${node}.retired-`);
  const isOfDrained = (name: string): boolean => /\.retired-\d+$/.test(name);
  const names = namesIn(folder).filter(
    (name) => isOfDrained(name) || topology.nodes.some((node) => isOf(name, node.name)),
  );
  return names.filter((name) => !name.endsWith('.stderr')).map((name) => `${folder}/${name}`);
}

/** The nodes whose folders living processes hold, whoever started them. */
export function livingNodes({ folder, topology }: World): readonly LivingNode[] {
  return topology.nodes.flatMap(({ name, kind }) => {
    const pid = holderOf(`${folder}/${name}`);
    return pid === undefined ? [] : [{ name, kind, pid }];
  });
}

export interface LivingNode extends Pick<NodePlan, 'name' | 'kind'> {
  readonly pid: number;
}

/** What is wrong with a topology that nobody wrote is wrong with the features that were put into it. */
function ofFile(fault: string, file: WorldFile | undefined): string {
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

/** As it will be with these features: its logs change their rules once it runs. */
function changedWorld(world: World, file: WorldFile | undefined): World {
  const { folder } = world;
  const former = hasRunBy(file, world) ? { ...world, own: remembered(file) } : world;
  const { lines, topology } = planChange(withKeptNames(former), file);
  const { own } = former;
  refuseForgotten(world, file);
  // The code of this very file is kept before any node starts.
  const isAtHand = own === undefined || own.digest === file?.digest || isCodeKept(folder, own.digest);
  if (lines.length === 0 || isAtHand) return { ...former, topology };
  throw new StartError(
    `The code that the world in ${folder} has run by is not kept there, and its logs need it to change: put the ` +
      'former file back and start the world once, then start it with the changed one.',
  );
}

/** The first release kept no code: it ran its logs by whatever the file said, and warned the operator. */
function hasRunBy(file: WorldFile | undefined, { own, stock }: World): file is WorldFile {
  if (file === undefined || own === undefined || stock !== undefined) return false;
  const isThere = ([name, version]: readonly [string, number]): boolean =>
    file.features.some((feature) => feature.name === name && feature.version === version);
  return Object.entries(own.versions).every(isThere);
}

/** What a log began with is needed at each start. */
function refuseForgotten({ folder, topology }: World, file: WorldFile | undefined): void {
  const began = [...topology.groups, ...topology.regions].flatMap((log) => log.began ?? []);
  const gone = began.find(({ code }) => code !== '' && code !== file?.digest && !isCodeKept(folder, code));
  if (gone === undefined) return;
  throw new StartError(
    `The world in ${folder} began with other code of "${gone.name}", which was kept in ${codeFolder(folder)} and is ` +
      'gone: put that folder back from a copy of the world.',
  );
}

/** One machine of several may have missed revisions. Its nodes add its edits to the latest one instead. */
function asEdited(former: World, next: World, { here }: WorldPlanOptions): World {
  return here === undefined ? { ...next, topology: editedOffline(former.topology, next.topology) } : next;
}

function grownWorld(former: World, { own, here }: WorldPlanOptions): World {
  if (own === undefined) return former;
  return { ...former, basePort: own.basePort, topology: asGrown(former, own, here !== undefined) };
}

function sharded(world: World, { shards: count, file }: WorldPlanOptions): World {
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
    const found = (): Topology => parseTopology(withFirstRealms(topology, names, worldFeatures(file?.features ?? [])));
    return { ...world, topology: orRefuse(found, (why) => why) };
  }
  // A service file may keep its --realms after further realms were added or merged.
  const missing = names.find((name) => realmsOf(topology).every((realm) => realm.name !== name));
  if (missing === undefined) return world;
  throw new StartError(
    `This world has no realm ${missing}, and --realms only creates a new world on one machine. ` +
      `Start it without --realms, and run \`bluemarble realm add ${missing}\`.`,
  );
}

export function addsShards(former: World, next: World): boolean {
  return shardsOf(next.topology).length > Math.max(1, shardsOf(former.topology).length);
}

function refuseMissingSpends(former: World, next: World, { file, acceptsMissingSpends }: WorldPlanOptions): void {
  const isAdding = addsShards(former, next) && !wantsHomes(next.topology);
  const refusal = isAdding && acceptsMissingSpends !== true ? missingSpendsRefusal(file?.features ?? []) : undefined;
  if (refusal !== undefined) throw new StartError(refusal);
}

function moved(world: World, basePort: number): World {
  return {
    ...world,
    basePort,
    topology: movedBy(world.topology, basePort - world.basePort),
  };
}

/** Throws `StartError` for an address that is none. */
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

/** The logs of a new world are where it has a server for them. */
function withLogsOutside(world: World): World {
  const { topology } = world;
  if (topology.engines?.log === undefined) return world;
  return {
    ...world,
    topology: parseTopology(withLogsInEtcd(topology)),
  };
}

/** `publishWorld` writes the same topology into both files: another one is a person's, and not to be lost. */
function refuseEdited({ folder, topology, next = topology }: World): void {
  const file = readJson(folder, TOPOLOGY_FILE);
  if (file.kind === 'absent') return;
  if (file.kind === 'json' && [topology, next].some((written) => isTopology(file.value, written))) return;
  throw new StartError(
    `${TOPOLOGY_FILE} in ${folder} is not as it was written. It is made of ${WORLD_FILE} for the nodes to ` +
      `read: move it away, and give what you want changed with --topology.`,
  );
}

function isTopology(value: unknown, topology: Topology): boolean {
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
    const [own, stock] = [ownOf(value['own']), versionsOf(value['stock'])];
    const here = namesOf(value['here'], 'here');
    const next = value['next'] === undefined ? {} : { next: parseTopology(value['next']) };
    const published = publishedOf(value['published']);
    const [inForce, regionHistoryBytes] = [codeInForce(folder, value), historyLimitOf(value['regionHistoryBytes'])];
    return { folder, basePort, topology, own, stock, here, published, inForce, regionHistoryBytes, ...next };
  }, damaged);
}

/**
 * Releases before 0.2.0 wrote none down: there, all code that is kept counts. A machine that was away while code was in
 * force knows it by what was published since.
 */
function codeInForce(folder: string, { inForce, own, published }: Record<string, unknown>): readonly string[] {
  const here = namesOf(inForce, 'inForce') ?? (own === undefined ? [] : keptDigests(folder));
  return [...new Set([...(publishedOf(published)?.former ?? []), ...here])];
}

function historyLimitOf(value: unknown): number | undefined {
  if (value === undefined || (typeof value === 'number' && value >= 0)) return value;
  throw new InvalidInputError('regionHistoryBytes must be a number of bytes');
}

function namesOf(value: unknown, field: string): World['here'] {
  if (value === undefined) return undefined;
  if (Array.isArray(value) && value.every((name) => typeof name === 'string')) return value;
  throw new InvalidInputError(`${field} must be a list of names`);
}

function versionsOf(value: unknown): World['stock'] {
  if (value === undefined) return undefined;
  const isSound = isObject(value) && Object.values(value).every(Number.isSafeInteger);
  if (!isSound) throw new InvalidInputError('stock must be versions by name');
  return value as World['stock'];
}

/** Throws `InvalidInputError`, as `ownOf` does. */
function publishedOf(value: unknown): PublishedCode | undefined {
  if (value === undefined) return undefined;
  const { number, own, former, described, isFenced } = isObject(value) ? value : {};
  const [features, digests] = [ownOf(own), namesOf(former, 'former')];
  if (typeof number === 'number' && features !== undefined && digests !== undefined) {
    return {
      number,
      own: features,
      former: digests,
      ...(typeof described === 'string' ? { described } : {}),
      ...(isFenced === true && { isFenced }),
    };
  }
  throw new InvalidInputError('published must be a number, features, and the digests of former ones');
}

/** Throws `InvalidInputError` for what no version has written. */
function ownOf(value: unknown): OwnFeatures | undefined {
  if (value === undefined) return undefined;
  const { file, versions, digest, stock, effects } = isObject(value) ? value : {};
  const isSound = isObject(versions) && Object.values(versions).every(Number.isSafeInteger);
  if (!isSound || typeof file !== 'string' || typeof digest !== 'string') {
    throw new InvalidInputError('own must be a file, its digest and the versions of its features');
  }
  const [chosen, named] = [namesOf(stock, 'own.stock'), namesOf(effects, 'own.effects')];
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
