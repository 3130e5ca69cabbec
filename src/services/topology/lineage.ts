// Which of two topologies of one world is the later one, and how a machine or a running node goes on with the other.
//
// Supervisors of several machines compare theirs when one of them starts, and while they run. Ids of replaced nodes are
// never forgotten and gateways are only added: so of two that share their past one is the later. What each release and
// each studio's file put into the logs is no matter of this: machines are upgraded one after the other.
import { InvalidInputError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import type { FeatureVersions } from '../../world/core/feature-versions.ts';
import { isInLog } from './topology-mode.ts';
import { withGatewaysOf, withReplacementsOf } from './file-edits.ts';
import { highestOf } from './growth.ts';
import { foundingsIn, type LiveCode, withFoundings } from './log-rules.ts';
import { haveSameOrigin, laterRewind } from './rewind.ts';
import {
  type GroupPlan,
  type LogFeatures,
  type NodePlan,
  type RegionPlan,
  type Topology,
  withLogFeatures,
} from './topology.ts';
import { withZoneFeatures } from './zone-features.ts';
import { areWithheld } from './salts.ts';
import { reparseTopology } from './reparse.ts';

const LOST_REVISIONS = 1_000_000;

export type Lineage =
  | { readonly kind: 'same' | 'earlier' | 'later' }
  /** They have another past, or were made of different files; `at`: the first field that differs. */
  | { readonly kind: 'other'; readonly at: string };

/** What `one` is to `other`. */
export function lineageOf(one: Topology, other: Topology): Lineage {
  if (one.world !== other.world) return { kind: 'other', at: 'world' };
  const more = { retired: moreIn(one.retired, other.retired), lost: moreIn(one.lost, other.lost) };
  for (const at of ['retired', 'lost'] as const) if (more[at] === undefined) return { kind: 'other', at };
  const { retired = 0, lost = 0 } = more;
  if ([one, other].some(isInLog)) return loggedLineage((one.revision ?? 0) - (other.revision ?? 0), { retired, lost });
  if (retired * lost < 0) return { kind: 'other', at: 'lost' };
  if (retired !== 0 || lost !== 0) return { kind: retired + lost > 0 ? 'later' : 'earlier' };
  const [added, missing] = [addedTo(other, one), addedTo(one, other)];
  const at = differenceOf(coreOf(one, added), coreOf(other, missing), '');
  if (at !== undefined) return { kind: 'other', at };
  if (added.length > 0 && missing.length > 0) return { kind: 'other', at: 'nodes' };
  if (added.length === missing.length) return { kind: 'same' };
  return { kind: added.length > 0 ? 'later' : 'earlier' };
}

/**
 * Members are given up without the topology's log, so a topology may be ahead in one of the two and behind in the
 * other.
 */
function loggedLineage(revisions: number, more: { readonly retired: number; readonly lost: number }): Lineage {
  if (revisions * more.retired < 0) return { kind: 'other', at: 'retired' };
  const ahead = more.lost || revisions || more.retired;
  if (ahead === 0) return { kind: 'same' };
  return { kind: ahead > 0 ? 'later' : 'earlier' };
}

/**
 * The topology with what the logs of the same world have in `before`, and began with. It keeps the later rewind, and the
 * later topology.
 */
export function withHistory(given: Topology, before: Topology): Topology {
  const isRevisionOlder = (given.revision ?? 0) < (before.revision ?? 0);
  const { lost, rewind: rewound } = given;
  const topology = isRevisionOlder ? { ...before, ...(lost && { lost }), ...(rewound && { rewind: rewound }) } : given;
  const known = new Map([...before.groups, ...before.regions].map((plan) => [plan.number, plan]));
  // A realm may have been added under other code than `before` has. All realms have the features of the first.
  const realmRegions = topology.realms?.map(({ region }) => region) ?? [];
  const first = known.get(realmRegions[0] ?? 0);
  for (const plan of topology.regions) {
    if (
      first !== undefined &&
      plan.began !== undefined &&
      !known.has(plan.number) &&
      realmRegions.includes(plan.number)
    )
      known.set(plan.number, { ...plan, features: first.features });
  }
  const old = <Plan extends GroupPlan | RegionPlan>(plan: Plan): Plan => {
    if (known.get(plan.number) === plan) return plan;
    const { began: _, ...rest } = plan;
    const { features = plan.features, began } = known.get(plan.number) ?? plan;
    return { ...rest, features, ...(began === undefined ? {} : { began }) } as Plan;
  };
  const rewind = laterRewind(before, topology);
  const logs = { groups: topology.groups.map(old), regions: topology.regions.map(old) };
  const { removed: _, ...rest } = topology;
  const { removed } = before;
  // A topology file lacks the revocations.
  const revoked = topology.revoked ?? before.revoked;
  return {
    ...rest,
    ...logs,
    ...(rewind === undefined ? {} : { rewind }),
    ...(removed && { removed }),
    ...(revoked && { revoked }),
  };
}

/**
 * Makes an edit the latest revision, although the topology's log is lost. Its members may have gone on changing the
 * topology, and a node from their side may return. The edit must outnumber all those revisions.
 */
export function withLostRevisions(edited: Topology): Topology {
  return reparseTopology({ ...edited, revision: (edited.revision ?? 0) + LOST_REVISIONS, highest: highestOf(edited) });
}

/**
 * Whether `old` has a topology from before the other world was restored from a backup. Their revisions don't compare
 * then.
 */
export function predatesRestore(old: Topology, restored: Topology): boolean {
  const { rewind } = restored;
  const isRestored = rewind?.cause === 'backup' || !haveSameOrigin(old, restored);
  return isRestored && laterRewind(old, restored) === rewind && rewind !== old.rewind;
}

/**
 * Whether a restore lies between two running worlds. Neither may take the other's topology, which describes other logs.
 */
export function isAcrossRestore(one: Topology, other: Topology): boolean {
  return predatesRestore(one, other) || predatesRestore(other, one);
}

/**
 * Gives a topology from another machine the engines of this one. The log doesn't hold them, so its revision says
 * nothing.
 */
export function withEnginesOf(mine: Topology, taken: Topology): Topology {
  const { engines: _, ...rest } = taken;
  return { ...rest, ...(mine.engines && { engines: mine.engines }) };
}

/** The nodes of the earlier one that were replaced or drained in the later one. */
export function goneSince(earlier: Topology, later: Topology): readonly Pick<NodePlan, 'id' | 'name'>[] {
  const kept = new Set(later.nodes.map(({ id }) => id));
  const isGone = (id: NodeId): boolean => !kept.has(id) && id <= highestOf(later).node;
  return earlier.nodes.filter(({ id }) => isGone(id)).map(({ id, name }) => ({ id, name }));
}

/** By how many the one list of ids goes on where the other ends; `undefined` where they have not begun alike. */
function moreIn(one: readonly NodeId[] = [], other: readonly NodeId[] = []): number | undefined {
  const shared = Math.min(one.length, other.length);
  return one.slice(0, shared).join() === other.slice(0, shared).join() ? one.length - other.length : undefined;
}

/** The gateways that the later one has besides. */
function addedTo(earlier: Topology, later: Topology): readonly NodePlan[] {
  const others = new Set([...later.regions.flatMap(({ copies }) => copies), ...earlier.nodes.map(({ id }) => id)]);
  return later.nodes.filter(({ id, kind }) => kind === 'region' && !others.has(id));
}

/** What never changes but by a replacement, in one order. */
function coreOf({ nodes, groups, regions, store }: Topology, added: readonly NodePlan[]): object {
  const byNumber = (a: GroupPlan | RegionPlan, b: GroupPlan | RegionPlan): number => a.number - b.number;
  return {
    nodes: nodes.filter((node) => !added.includes(node)).toSorted((a, b) => a.id - b.id),
    groups: groups.toSorted(byNumber).map(({ number, name, members }) => ({ number, name, members })),
    regions: regions.toSorted(byNumber).map(({ features: _, began: __, ...region }) => region),
    store,
  };
}

/** The path of the first field that differs. */
function differenceOf(one: unknown, other: unknown, path: string): string | undefined {
  if (!isObject(one) || !isObject(other)) return one === other ? undefined : path;
  const names = new Set([...Object.keys(one), ...Object.keys(other)]);
  return [...names]
    .map((name) => differenceOf(one[name], other[name], path === '' ? name : `${path}.${name}`))
    .find((found) => found !== undefined);
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

type RunningCode = Pick<LiveCode, 'features' | 'digest'>;

/**
 * The topology that a running node goes by: a later one takes its place without a restart.
 * `node.ts` has one, and notifies everything that names nodes or logs. The features of known logs aren't taken over,
 * because they change where code is published (`live-features.ts`).
 */
export class KnownTopology {
  readonly #self: NodeId;
  readonly #live: RunningCode | undefined;
  /** The code by which the logs in `#now` have their features. */
  #code: RunningCode | undefined;
  /** What the logs began with that named nothing when code was published, by number. */
  readonly #foundings = new Map<number, FeatureVersions>();
  #now: Topology;

  /** `live` has the world's features at each moment, if its code can change. */
  constructor(first: Topology, self: NodeId, live?: RunningCode) {
    this.#live = live;
    this.#code = live && { features: live.features, digest: live.digest };
    this.#now = this.#completed(first);
    this.#self = self;
  }

  get now(): Topology {
    return this.#now;
  }

  /** The nodes of the world without this one and those that are lost. */
  get others(): readonly NodeId[] {
    const { lost = [], nodes } = this.#now;
    return nodes.map(({ id }) => id).filter((id) => id !== this.#self && !lost.includes(id));
  }

  /** The logs have these features from now on. */
  hold(logs: LogFeatures): void {
    const [before, live] = [this.#code, this.#live];
    for (const [number, began] of before === undefined ? [] : foundingsIn(this.#now, before)) {
      if (!this.#foundings.has(number)) this.#foundings.set(number, began);
    }
    this.#code = live && { features: live.features, digest: live.digest };
    this.#now = this.#completed(withLogFeatures(this.#now, logs));
  }

  /** The ids that are gone by it; `undefined`, with nothing changed, for what is no later topology with this node in it. */
  learn(reported: unknown): readonly NodeId[] | undefined {
    const read = parsed(reported);
    if (read?.world !== this.#now.world) return undefined;
    const given = read.revision === undefined ? withNewsOf(read, this.#now) : read;
    const { kind } = lineageOf(this.#now, given);
    const hasNewGateways = kind === 'same' && withGatewaysOf(given, this.#now) !== this.#now;
    if (kind !== 'earlier' && !hasNewGateways) return undefined;
    if (isAcrossRestore(this.#now, given) || areWithheld(given.salts)) return undefined;
    const later = withHistory(given, this.#now);
    if (!later.nodes.some(({ id }) => id === this.#self)) return undefined;
    const gone = goneSince(this.#now, later).map(({ id }) => id);
    this.#now = this.#completed(later);
    return gone;
  }

  /** A node that opens a log while it runs must replay that log from its first rules. */
  #completed(topology: Topology): Topology {
    if (this.#live === undefined) return topology;
    return withZoneFeatures(withFoundings(topology, this.#foundings), this.#live.features);
  }
}

/** A topology without a revision is an edited file. It may bring replacements, gateways and lost members. */
function withNewsOf(file: Topology, now: Topology): Topology {
  const { lost, rewind } = file;
  const hasMoreLost = lost !== undefined && lost.length > (now.lost?.length ?? 0);
  const grown = withGatewaysOf(file, withReplacementsOf(file, now));
  return isAcrossRestore(now, file) ? now : { ...grown, ...(hasMoreLost && { lost }), ...(rewind && { rewind }) };
}

/** Why a member must not go on that the others have given up. */
export function lostSentence(name: string): string {
  return `The world goes on without ${name}, which was given up: \`bluemarble node replace ${name}\` puts a new node in its place.`;
}

function parsed(reported: unknown): Topology | undefined {
  try {
    return reparseTopology(reported);
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return undefined;
  }
}
