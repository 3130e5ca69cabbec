// Finds the features that decide a log's entries: today's features, and earlier code for earlier entries.
//
// Nodes pass the result to the state machines of their logs. Restores and fault tests replay logs with it.
import { InvalidInputError } from '../../base/errors.ts';
import type { LogIns } from '../../wire/accounts/log-ins.ts';
import type { CallAnswers } from '../../wire/calls/world-description.ts';
import { characters } from '../../system/characters.ts';
import { emails } from '../../system/emails.ts';
import { foundingVersions } from '../../system/frozen/released-features.ts';
import { systemFeatures } from '../../system/system-features.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import {
  type FeatureRegistry,
  type FeatureVersion,
  type FeatureVersions,
  type MissedRules,
  versionOfFeature,
} from '../../world/core/feature-versions.ts';
import type { Feature } from '../../world/core/feature.ts';
import { isSetup, unlistedIn } from '../../world/core/world-setup.ts';
import { featuresNamed } from './surroundings.ts';
import type { GroupPlan, LogFeatures, RegionPlan, Topology } from './topology.ts';
import type { Skip } from '../../wire/status/hangs.ts';
import { homeFeatures } from '../../world/homes/home-features.ts';
import { shardsOf } from './homes.ts';
import type { MissedPublish } from './missed-publishes.ts';
import { PREVIOUS_REVISION } from '../../world/core/revision.ts';
import type { FormerLog } from '../../world/former-log.ts';
import type { LogRegistry } from '../../world/group-machine.ts';

/** The code of a studio's features, as the world's logs name it. */
export interface StudioCode {
  /** The digest of today's code. */
  readonly digest: string;
  /** It's absent in a world without a folder, which has no entries of earlier releases. */
  readonly engines?: WorldEngines;
  /** Returns a feature of earlier code, or `undefined` if that code isn't kept. */
  former(featureVersion: FeatureVersion): Feature | undefined;
  /** Returns all of the studio's features in this code, or `undefined` if the code isn't kept. */
  featuresOf?(digest: string): readonly Feature[] | undefined;
  /** Returns all kept features of this name, the newest first. */
  named?(name: string): Iterable<Feature>;
  /** See `FeatureRegistry.allKept`. */
  allKept?(event: string): Iterable<Feature>;
  /** By which other services players log in, by some code. Throws `InvalidInputError` where this machine lacks a part of it. */
  logIns?(digest: string): LogIns;
  /** What the compiler knows of code by its digest, for descriptions; `undefined` where nobody has asked it. */
  answers?(digest: string): CallAnswers | undefined;
  /** Returns the hanging rules that operators have skipped, in all logs. */
  skips?(): readonly Skip[];
  /** Absent where the code of running nodes never changes. */
  readonly live?: LiveCode;
}

export type PlannedLog = Pick<RegionPlan, 'number' | 'features' | 'zoneOf'>;

/** A former engine needs this to decide a log's entries. */
export interface LogPast {
  readonly plan: PlannedLog & Pick<GroupPlan, 'began'>;
  readonly topology: Topology;
}

/** Finds the engines of earlier releases. See `LogEngines`. */
export interface WorldEngines {
  /** Returns the first revision whose engine can load this code. */
  leastRevision(digest: string): number;
  open(log: LogPast, revision: number): FormerLog | undefined;
}

/** Returns the region's number for a region and its zones, and 0 for all groups. */
export function familyOf(plan: PlannedLog): number {
  return 'copies' in plan ? (plan.zoneOf ?? plan.number) : 0;
}

/** The last publish that a node has. Its machine keeps the code of all earlier ones too. */
export interface KnownPublish {
  /** Later publishes have higher numbers. It's 0 before the first one. */
  readonly number: number;
  readonly digest: string;
  /** Logs may take it while nodes are down, because `publish-fence.ts` keeps those apart. */
  readonly isFenced: boolean;
  readonly missed?: readonly MissedPublish[] | undefined;
}

/** Code that changes while nodes run with it. */
export interface LiveCode {
  /** All features of the world at this moment. */
  readonly features: readonly Feature[];
  /** Of the studio's code. */
  readonly digest: string;
  /** It's `undefined` on a node without a supervisor. */
  readonly publish?: KnownPublish | undefined;
  /** Of the logs that have others than their plans name. */
  readonly logs: LogFeatures;
  /** What a log is to be decided by at this moment. The same object until that changes. */
  wanted(log: PlannedLog): FeatureVersions;
  /** What a log is to be decided by next, so that its copies build what that needs; `undefined` where nothing is about to change. */
  coming(log: PlannedLog): FeatureVersions | undefined;
  /** Lists the publishes that a log must pass, with the rules that they have for `as`. A home passes the hub there. */
  missed(log: PlannedLog, as?: PlannedLog): readonly MissedRules[];
  /** The skips that this node has accepted. It's `undefined` in a process that is no node. */
  readonly skips: readonly Skip[] | undefined;
  watchSkips(skipped: () => void): void;
  /** `changed` is called whenever `wanted` says something else. */
  watch(changed: () => void): void;
  /** Hears of each change that a log refuses, as `Rulebook.refused` does. */
  refused(sentence: string, rules?: FeatureVersions): void;
  /** See `FeatureRegistry.loses`. Only `dev` listens, because a publish has its trial. */
  readonly loses?: FeatureRegistry['loses'];
}

/** The code that a node runs. */
export interface WorldCode {
  /** All features of the world. */
  readonly features: readonly Feature[];
  /** The studio's published code. It's absent if the world has only stock features that were never changed. */
  readonly studio?: StudioCode | undefined;
}

/** The features of the world at this moment: published code brings others while the node runs. */
export function featuresNow({ features, studio }: WorldCode): readonly Feature[] {
  return studio?.live?.features ?? features;
}

/** The services by which players log in. */
export interface KnownLogIns {
  readonly services: LogIns;
  /** What this machine lacks of them, such as a word in its environment: then there are none. */
  readonly fault?: string;
}

/** Those of each moment: published code brings others. */
export function openLogIns({ studio }: WorldCode): () => KnownLogIns {
  let last: { readonly digest: string; readonly known: KnownLogIns } | undefined;
  return () => {
    const digest = studio?.live?.digest ?? studio?.digest ?? '';
    if (last?.digest !== digest) last = { digest, known: logInsBy(digest, studio) };
    return last.known;
  };
}

function logInsBy(digest: string, studio: StudioCode | undefined): KnownLogIns {
  try {
    return { services: studio?.logIns?.(digest) ?? {} };
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return { services: {}, fault: cause.message };
  }
}

/** Who hears how a log comes to its rules. */
export type RulesListener = Pick<
  LogRegistry,
  | 'awaitsNodes'
  | 'nearbyHomes'
  | 'keepers'
  | 'lastEntry'
  | 'realms'
  | 'acceptedLoss'
  | 'rewind'
  | 'mayChange'
  | 'commonRevision'
  | 'ruleBytesMax'
  | 'shortage'
  | 'revised'
  | 'entropy'
  | 'refused'
  | 'settled'
  | 'crowded'
  | 'changed'
  | 'watch'
  | 'watchSkips'
  | 'overdue'
>;

/** Returns the rules of a group or region. Without `topology`, a home replays its entries but wants no change. */
export function logRules(
  plan: PlannedLog & Pick<GroupPlan, 'began'>,
  { features, studio, topology }: WorldCode & { readonly topology?: Topology },
  listener: RulesListener = {},
): LogRegistry {
  const wanted =
    studio?.live?.wanted(plan) ?? featureVersionsOf(featuresNamed(plan.features, features), studio?.digest);
  const find = (featureVersion: FeatureVersion): Feature | undefined => findIn({ features, studio }, featureVersion);
  const { engines } = studio ?? {};
  let founding: FeatureVersions | undefined;
  return {
    get founding() {
      return (founding ??= (plan.began ?? foundingOf(wanted)).map((each) => asToday(each, { features, studio })));
    },
    foundingRevision: PREVIOUS_REVISION,
    engines: engines &&
      topology && {
        leastRevision: () => engines.leastRevision(studio?.live?.digest ?? studio?.digest ?? ''),
        open: (revision) => engines.open({ plan, topology }, revision),
      },
    get wanted() {
      return studio?.live?.wanted(plan) ?? wanted;
    },
    get coming() {
      return studio?.live?.coming(plan);
    },
    get missed() {
      return studio?.live?.missed(plan);
    },
    atHome() {
      const [hub] = topology === undefined ? [] : shardsOf(topology);
      return hub === undefined ? {} : homeRulesOf(logRules(hub, { features, studio }), studio?.live?.missed(plan, hub));
    },
    watch: (changed) => studio?.live?.watch(changed),
    watchSkips: (skipped) => studio?.live?.watchSkips(skipped),
    find,
    skips: () =>
      (studio?.live?.skips ?? studio?.skips?.())?.filter(
        ({ log, family }) => log === plan.number || family === familyOf(plan),
      ),
    loses: studio?.live?.loses,
    allBy: (code) => studio?.featuresOf?.(code),
    allKept: (event) => studio?.allKept?.(event) ?? [],
    ...listener,
    refused(sentence, rules) {
      listener.refused?.(sentence, rules);
      studio?.live?.refused(sentence, rules);
    },
  };
}

function findIn({ features, studio }: WorldCode, featureVersion: FeatureVersion): Feature | undefined {
  const stock = featureVersion.code === '' ? findStock(featureVersion, { features, studio }) : undefined;
  if (stock !== undefined) return stock;
  const today = features.find((each) => isOf(each, featureVersion));
  const isToday = today !== undefined && featureVersionsOf([today], studio?.digest)[0]?.code === featureVersion.code;
  return isToday ? today : studio?.former(featureVersion);
}

/** A topology may name versions that only a former engine has. This engine founds a log with its own of that code. */
function asToday(began: FeatureVersion, code: WorldCode): FeatureVersion {
  if (findIn(code, began) !== undefined) return began;
  const all = began.code === '' ? systemFeatures : (code.studio?.featuresOf?.(began.code) ?? []);
  return { ...began, version: all.find(({ name }) => name === began.name)?.version ?? began.version };
}

/** Returns the part of the hub's rules that every home runs. */
function homeRulesOf(
  { wanted, coming, find }: FeatureRegistry,
  missed: readonly MissedRules[] = [],
): Pick<FeatureRegistry, 'wanted' | 'coming' | 'missed'> {
  const atHome = (versions: FeatureVersions): FeatureVersions => {
    const names = homeFeatures(versions.flatMap((each) => find(each) ?? [])).map(({ name }) => name);
    return versions.filter(({ name }) => names.includes(name));
  };
  return {
    wanted: wanted && atHome(wanted),
    coming: coming && atHome(coming),
    missed: missed.map(({ code, rules }) => ({ code, rules: () => atHome(rules()) })),
  };
}

/** Finds any version of any stock feature, even one that the world has given up or has gained since the node started. */
function findStock(featureVersion: FeatureVersion, code: WorldCode): Feature | undefined {
  const among = (features: readonly Feature[]): Feature | undefined =>
    features.find((each) => isOf(each, featureVersion) && !isOwnFeature(each));
  return (
    among(code.features) ??
    among(featuresNow(code)) ??
    among(systemFeatures) ??
    among([characters, emails] as Feature[]) ??
    among(featuresNow(code).find(isSetup)?.otherVersions ?? []) ??
    among(unlistedIn(code.features).flatMap(({ features }) => features))
  );
}

function isOf({ name, version }: Feature, featureVersion: FeatureVersion): boolean {
  return name === featureVersion.name && version === featureVersion.version;
}

/** Returns the first rules of a log that records no change. Its stock features may have had older versions then. */
export function foundingOf(wanted: FeatureVersions): FeatureVersions {
  const stock = Object.fromEntries(
    wanted.filter(({ code }) => code === '').map(({ name, version }) => [name, version]),
  );
  const versions = foundingVersions(Object.keys(stock), stock);
  return wanted.map((featureVersion) => {
    return featureVersion.code === ''
      ? { ...featureVersion, version: versions[featureVersion.name] ?? featureVersion.version }
      : featureVersion;
  });
}

/** Records a new group's first rules, so that all members found it alike even if code is published meanwhile. */
export function withFirstRules(group: GroupPlan, code: WorldCode | undefined): GroupPlan {
  return code === undefined
    ? group
    : { ...group, began: group.began ?? foundingOf(logRules(group, code).wanted ?? []) };
}

/** Returns the first rules of the logs that record no change and run by this code, by their numbers. */
export function foundingsIn(
  { groups, regions }: Topology,
  { features, digest }: Pick<LiveCode, 'features' | 'digest'>,
): ReadonlyMap<number, FeatureVersions> {
  const isInCode = (name: string): boolean => features.some((feature) => feature.name === name);
  const unchanged = [...groups, ...regions].filter((log) => log.began === undefined && log.features.every(isInCode));
  return new Map(
    unchanged.map((log) => [log.number, foundingOf(featureVersionsOf(featuresNamed(log.features, features), digest))]),
  );
}

/** Returns the topology with these first rules for the logs that name none. */
export function withFoundings(topology: Topology, foundings: ReadonlyMap<number, FeatureVersions>): Topology {
  if (foundings.size === 0) return topology;
  const begun = <Plan extends GroupPlan | RegionPlan>(plan: Plan): Plan => {
    const began = plan.began === undefined ? foundings.get(plan.number) : undefined;
    return began === undefined ? plan : { ...plan, began };
  };
  return { ...topology, groups: topology.groups.map(begun), regions: topology.regions.map(begun) };
}

/** Returns the names, versions and digests by which logs record these features. */
export function featureVersionsOf(features: readonly Feature[], digest: string = ''): FeatureVersions {
  return features.map((feature) => {
    return versionOfFeature(feature, isOwnFeature(feature) ? digest : '');
  });
}
