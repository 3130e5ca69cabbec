// Stores the current and past code of a studio's features in the world's folder.
//
// `up` and `publish` store the code that a world runs. Nodes and restores load it from there, so editing a file never
// affects a running world. A log replays older entries with the code that decided them. Each version is stored with its
// description, and the machines of a world exchange what they store.
import {
  DESCRIPTION,
  descriptionMark,
  formerLevelIn,
  keepModule,
  keptModules,
  loadKept,
  newestModules,
  packKept,
  renameKeptSources,
  settleKept,
  type PackedModule,
} from '../../adapters/node/code/kept-module.ts';
import { engineName, isEngineName, keepEngine, keptEngines } from '../../adapters/node/code/kept-engines.ts';
import { REVISION } from '../../world/core/revision.ts';
import { formerEngines } from './former-engines.ts';
import { publishJson, readJson } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { DESCRIPTION_BYTES_MAX } from '../../services/calls/described-world.ts';
import type { WorldNode } from '../../services/node.ts';
import type { LiveFeatures } from '../../services/topology/live-features.ts';
import type { KnownPublish, StudioCode } from '../../services/topology/log-rules.ts';
import type { MissedPublish } from '../../services/topology/missed-publishes.ts';
import { type LogIns, readLogIns } from '../../wire/accounts/log-ins.ts';
import type { CallAnswers, WorldDescription } from '../../wire/calls/world-description.ts';
import { findFeature, findOtherVersion, worldFeatures } from '../../presets/registry.ts';
import { featureThatReads } from '../../world/core/former-layouts.ts';
import { asOwn } from '../../world/core/stock-mark.ts';
import { isConvergent } from '../../world/convergent/feature.ts';
import { nextActionIn } from '../../world/test-players/deed.ts';
import type { FeatureVersion } from '../../world/core/feature-versions.ts';
import type { Feature } from '../../world/core/feature.ts';
import { exportedFeatures } from '../../presets/exported-features.ts';
import { retiredStockOf, withoutRetiredStock } from '../../presets/changes/retired-stock.ts';
import type { FormerWorld, OwnFeatures } from '../../presets/changes/former-world.ts';
import type { WorldFile } from './world-file.ts';
import { keptSkips } from './kept-skips.ts';
import { startLoadTimer } from '../../adapters/node/code/load-time.ts';
import type { NodeStatus } from '../../wire/status/status.ts';

/** How many earlier versions of the code a world remembers. Nobody rolls back further. */
export const FORMER_MAX = 100;
/** Fits the longest description that gateways serve, saved with one line per field. */
const DESCRIBED_BYTES_MAX: number = 8 * DESCRIPTION_BYTES_MAX;
/** Another OS user may run the world. */
const READABLE = 0o666;
/** How long each version took to load in this process, by its digest. */
const loadTimesMs = new Map<string, number>();
/** The names of each version's features, and of the events that they take. They outlive a freed version. */
const namesByDigest = new Map<string, readonly string[]>();
const featuresByModule = new WeakMap<object, readonly Feature[]>();
const freedVersions = new FinalizationRegistry<string>((digest) => loadTimesMs.delete(digest));

/** Returns the folder for kept code, which is beside `topology.json`. */
export function codeFolder(worldFolder: string): string {
  return `${worldFolder}/code`;
}

export function keepCode(
  worldFolder: string,
  { digest, file, code }: Pick<WorldFile, 'file' | 'digest' | 'code'>,
): void {
  const folder = codeFolder(worldFolder);
  if (code !== undefined) keepModule(folder, digest, code);
  const described = readDescription('', descriptionOf(file));
  // The same files have the same calls under each of their digests.
  const digests = [digest, ...Object.values(code?.digests ?? {}).flat()];
  if (described === undefined || !digests.includes(described.code)) return;
  publishJson(`${folder}/${digest}`, DESCRIPTION, { ...described, code: digest });
}

/** Stores this release's engine, so that a later release can replay its entries. Call it before a node starts. */
export function keepOwnEngine(worldFolder: string): void {
  keepEngine(codeFolder(worldFolder), REVISION);
}

/** Lists what backups and other machines must get: each version of the code, and each engine. */
export function keptNames(worldFolder: string): readonly string[] {
  return [...keptDigests(worldFolder), ...keptEngines(codeFolder(worldFolder))];
}

/** Hides a world's code from the compiler of a project around it. No node may run in the folder. */
export function hideFromProject(worldFolder: string): void {
  renameKeptSources(codeFolder(worldFolder));
}

/** Call this before replaying logs. It waits until the asynchronous file reads of kept code have finished. */
export function settleCode(worldFolder: string): Promise<void> {
  return settleKept(codeFolder(worldFolder));
}

export function keptDigests(worldFolder: string): readonly string[] {
  return keptModules(codeFolder(worldFolder));
}

export function isCodeKept(worldFolder: string, digest: string): boolean {
  return keptDigests(worldFolder).includes(digest);
}

/** Returns the versions whose features this process has loaded, and not freed. */
export function loadedDigests(): readonly string[] {
  return [...loadTimesMs.keys()];
}

/** Returns how long this process took to load a version, or 0 if it hasn't. */
export function loadTimeMs(digest: string): number {
  return loadTimesMs.get(digest) ?? 0;
}

/** Throws `StartError` if the code isn't kept. A version that is in use isn't loaded again. */
export function keptFeatures(worldFolder: string, digest: string): readonly Feature[] {
  const folder = codeFolder(worldFolder);
  const elapsedMs = loadTimesMs.has(digest) ? undefined : startLoadTimer();
  const loaded = loadKept(folder, digest);
  if (elapsedMs !== undefined) {
    loadTimesMs.set(digest, elapsedMs());
    freedVersions.register(loaded, digest);
  }
  const known = featuresByModule.get(loaded);
  if (known !== undefined) return known;
  const level = formerLevelIn(folder, digest);
  const features = exportedFeatures(loaded['default'] as readonly unknown[], level !== undefined);
  if (!namesByDigest.has(digest)) namesByDigest.set(digest, features.flatMap(namesIn));
  const chosen = withoutRetiredStock({ features, retired: retiredStockOf(retiredIn(loaded), level) });
  featuresByModule.set(loaded, chosen);
  return chosen;
}

function namesIn({ name, events = [] }: Feature): readonly string[] {
  return [name, ...events.map(({ event }) => event.name)];
}

/** Loads the kept copy of a world file, because the original may have changed. Throws like `keptFeatures`. */
export function keptFile(worldFolder: string, { file, digest }: Pick<WorldFile, 'file' | 'digest'>): WorldFile {
  const features = keptFeatures(worldFolder, digest);
  const loaded = loadKept(codeFolder(worldFolder), digest);
  return { file, digest, features, retired: retiredIn(loaded), logIns: logInsIn(loaded), ...nextActionIn(loaded) };
}

/**
 * Returns the external login providers that this code configures. Throws like `keptFeatures`, and throws
 * `InvalidInputError` if this machine's environment lacks a setting.
 */
export function keptLogIns(worldFolder: string, digest: string): LogIns {
  return logInsIn(loadKept(codeFolder(worldFolder), digest));
}

function logInsIn({ logIns }: Readonly<Record<string, unknown>>): LogIns {
  return readLogIns(logIns);
}

function retiredIn({ retired = [] }: Readonly<Record<string, unknown>>): WorldFile['retired'] {
  return retired as WorldFile['retired'];
}

/** `digest` identifies the current code. */
export function studioCode(worldFolder: string, digest: string): StudioCode {
  return {
    digest,
    engines: formerEngines(worldFolder, digest),
    former: ({ name, version, code }: FeatureVersion) => {
      if (code === '') return findOtherVersion(name, version);
      if (!isCodeKept(worldFolder, code)) return undefined;
      const kept = featureThatReads(keptFeatures(worldFolder, code), { name, version });
      return kept && asOwn(kept);
    },
    featuresOf: (code) => (isCodeKept(worldFolder, code) ? keptFeatures(worldFolder, code) : undefined),
    skips: () => keptSkips(codeFolder(worldFolder)),
    allKept: (event) => allKept(worldFolder, event),
    named: (name) => keptNamed(worldFolder, name),
    logIns: (code) => (isCodeKept(worldFolder, code) ? keptLogIns(worldFolder, code) : {}),
    answers: (code) => answersOf(readDescription(`${codeFolder(worldFolder)}/${code}`, DESCRIPTION)),
  };
}

/**
 * Skips code that can't be loaded any more: older code of the feature may still read its rows. The stock feature of
 * this name comes last, because the world may have retired it.
 */
export function* keptNamed(worldFolder: string, name: string): Generator<Feature> {
  yield* allKept(worldFolder, name).filter((each) => each.name === name);
  const stock = findFeature(name);
  if (stock !== undefined) yield stock;
}

/** Leaves out the versions that are known to lack this feature or event. A second load would keep them for good. */
function* allKept(worldFolder: string, name: string): Generator<Feature> {
  for (const digest of newestModules(codeFolder(worldFolder))) {
    if (namesByDigest.get(digest)?.includes(name) === false) continue;
    try {
      yield* keptFeatures(worldFolder, digest);
    } catch (cause) {
      if (!(cause instanceof StartError)) throw cause;
    }
  }
}

/** Adds the names of the studio's former convergent features. No topology or log records them. */
export function withKeptNames(world: FormerWorld): FormerWorld {
  const hadInStore = (name: string): boolean =>
    keptNamed(world.folder, name).some((each) => each !== findFeature(name) && isConvergent(each));
  const { folder, own } = world;
  const ownFeatures = (): readonly Feature[] | undefined =>
    own && isCodeKept(folder, own.digest) ? keptFeatures(folder, own.digest) : undefined;
  return { ...world, hadInStore, keptFeatures: ownFeatures };
}

export { remembered, todaysStock } from '../../presets/changes/former-world.ts';

// The machines of a world exchange code with the functions below.

/** Lists what this machine has: the digest of each kept version, the mark of each description, and each engine. */
export function knownCode(worldFolder: string): readonly string[] {
  const folder = codeFolder(worldFolder);
  const names = new Set([...keptNames(worldFolder), engineName(REVISION)]);
  return [...names].flatMap((name) => [name, descriptionMark(folder, name) ?? []].flat());
}

/** Returns one kept version that `known` lacks or describes differently, or `undefined` if none is left. */
export function nextMissingCode(
  worldFolder: string,
  known: readonly string[],
  has: readonly string[] = [],
): PackedModule | undefined {
  const folder = codeFolder(worldFolder);
  // A machine of 0.4.0 lists no engine, so it would ask for one again and again.
  const names = known.some(isEngineName) ? keptNames(worldFolder) : keptModules(folder);
  const digest = names.find((each) => !known.includes(each) || !known.includes(descriptionMark(folder, each) ?? each));
  return digest === undefined ? undefined : packKept(folder, digest, new Set(has));
}

/** The last published code in a world on several machines. All machines use it, whatever their own files contain. */
export interface PublishedCode {
  /** Grows with each publish. The higher number wins. */
  readonly number: number;
  readonly own: OwnFeatures;
  /** The digests of the code that it replaced. A file with one of them is outdated, and doesn't request a change. */
  readonly former: readonly string[];
  /** The mark of its description, or `undefined` if it has no description. */
  readonly described?: string | undefined;
  /** See `KnownPublish`. */
  readonly isFenced?: true;
  /** It's absent if the code was tried on all logs, and no events were held up between them. */
  readonly missed?: readonly MissedPublish[];
}

/** Returns what a node needs to know about its machine's last publish. */
export function knownPublish(published: PublishedCode | undefined): KnownPublish {
  return {
    number: published?.number ?? 0,
    digest: published?.own.digest ?? '',
    isFenced: published?.isFenced === true,
    ...(published?.missed && { missed: published.missed }),
  };
}

/** Whether a node has missed its machine's code or publish. After a rollback, only the number shows that. */
export function hasMissedPublish(
  { code, publish = Infinity }: Pick<NodeStatus, 'code' | 'publish'>,
  { own, published }: Pick<FormerWorld, 'own'> & { readonly published?: PublishedCode | undefined },
): boolean {
  return own !== undefined && ((code ?? own.digest) !== own.digest || publish < (published?.number ?? 0));
}

/** Whether `one` was published after `other`. All machines break a tie in the same way. */
export function isLater(one: PublishedCode | undefined, other: PublishedCode | undefined): boolean {
  if (one === undefined || other === undefined) return one !== undefined;
  return one.number > other.number || (one.number === other.number && one.own.digest > other.own.digest);
}

/** Returns the record that follows `last` when `own` is published in a world that ran `before`. */
export function publishedAfter(
  last: PublishedCode | undefined,
  own: OwnFeatures,
  before: OwnFeatures | undefined,
): PublishedCode {
  const passed = [...(last?.former ?? []), last?.own.digest, before?.digest];
  const former = new Set(passed.filter((digest) => digest !== undefined && digest !== own.digest));
  return { number: (last?.number ?? 0) + 1, own, former: [...former].slice(-FORMER_MAX) as readonly string[] };
}

/** Returns the mark of the description kept with this code, or `undefined` if there is none. */
export function markOfDescription(worldFolder: string, digest: string): string | undefined {
  return descriptionMark(codeFolder(worldFolder), digest);
}

// The code below switches a running node to published code. `publishing.ts` sends the steps to every node, one at a
// time, and `supervisor-messages.ts` answers.

/**
 * Each step finishes on all nodes before the next one starts.
 * 1. `prepare`: nodes load the code, and their logs build what it needs. No player waits yet.
 * 2. `hold`: gateways hold back the calls that the new code reads differently.
 * 3. `decide`: logs receive their new rules.
 * 4. `call`: gateways resume with the new calls.
 */
export const PUBLISH_STEPS = ['prepare', 'hold', 'decide', 'call'] as const;

export interface PublishStep {
  readonly kind: 'publish';
  readonly step: (typeof PUBLISH_STEPS)[number];
  /** The digest of the published code. */
  readonly digest: string;
  /** The code takes long to load, so a node that has missed its turn hands over its work first. */
  readonly isSlow?: boolean;
  /** It's absent until the machine has recorded the publish. */
  readonly publish?: KnownPublish;
  /** Maps each log's number to the names of its features under the new code. */
  readonly logs: readonly (readonly [number, readonly string[]])[];
}

export interface PublishedTo {
  readonly folder: string;
  readonly live: LiveFeatures;
  readonly node: Pick<WorldNode, 'prepare' | 'hold' | 'become'>;
}

/** Performs one step. Returns why it failed, or `undefined` on success. A step is safe to repeat. */
export async function takePublished(
  { step, digest, logs, publish }: PublishStep,
  { folder, live, node }: PublishedTo,
): Promise<string | undefined> {
  try {
    if (!isCodeKept(folder, digest)) throw new StartError(`the code ${digest} is not in ${folder}`);
    const next = { features: worldFeatures(keptFeatures(folder, digest)), digest, logs: new Map(logs) };
    if (step === 'prepare') {
      await settleCode(folder);
      if (live.expect(next)) await node.prepare();
    } else if (step === 'hold') await node.hold?.(next);
    else if (step === 'decide') {
      live.publish = publish ?? live.publish;
      live.want(next);
    } else {
      node.become?.();
      live.take();
    }
    return undefined;
  } catch (cause) {
    if (cause instanceof StartError) return cause.message;
    throw cause;
  }
}

// A world file's description is stored beside it: `world.calls.json` for `world.ts`. `call-answers.ts` writes it for
// `bluemarble feature describe`. That is a build step, so no server needs a compiler. A description names its code, and
// is ignored for any other code.

export interface DescribedFile extends WorldDescription {
  /** The digest of the code that is described. */
  readonly code: string;
}

/** Writes the description beside the file, and returns its path. Throws `StartError` if the write fails. */
export function writeDescription(file: string, description: DescribedFile): string {
  return publishJson('', descriptionOf(file), description, READABLE);
}

/** Returns the call types that the compiler found, or `undefined` if the code has no description. */
function answersOf(description: DescribedFile | undefined): CallAnswers | undefined {
  return (
    description && Object.fromEntries(Object.entries(description.features).map(([name, { calls }]) => [name, calls]))
  );
}

function descriptionOf(file: string): string {
  return `${file.replace(/\.[cm]?[jt]s$/, '')}.calls.json`;
}

/** Returns `undefined` if the file is missing or damaged. The world still runs, with a less detailed description. */
function readDescription(folder: string, name: string): DescribedFile | undefined {
  const found = readJson(folder, name, DESCRIBED_BYTES_MAX);
  return found.kind === 'json' && isDescription(found.value) ? found.value : undefined;
}

function isDescription(found: unknown): found is DescribedFile {
  const { code, features } = fieldsOf(found);
  const calls = Object.values(fieldsOf(features)).flatMap((feature) =>
    Object.values(fieldsOf(fieldsOf(feature)['calls'])),
  );
  return typeof code === 'string' && calls.every(isCall);
}

function isCall(call: unknown): boolean {
  const { args, value, refusals = [] } = fieldsOf(call);
  return [args, value].every((form) => typeof fieldsOf(form)['kind'] === 'string') && Array.isArray(refusals);
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>) : {};
}
