// All placement groups as one region node sees them: which one appoints a region, and when to ask each.
//
// `appointments.ts` has one. A node sends heartbeats to the groups whose regions it holds, and asks those each second.
// It learns of other regions from pushes. Rare questions make up for a lost push, so an idle gateway costs the same in
// a world of any size. It follows no site of another realm, whose copies name their primary when it asks them.
import { InvalidInputError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { nextTickMs } from '../../base/ticks.ts';
import { SITE_TIMING, WORLD_TIMING } from '../../protocols/liveness/timing.ts';
import type { Clock, Logger } from '../../runtime/ports.ts';
import type { PeerMessage } from '../../wire/peers/peer.ts';
import { type PlacedRegion, placedRegions } from '../../wire/topology/placement.ts';
import { pushedChanges, recallRegion, type StampedRegion } from '../../wire/topology/placement-groups.ts';
import type { WitnessedNode } from '../../wire/status/status.ts';
import type { BatchedSender } from '../calls/batched-sender.ts';
import { hasPanels } from '../topology/topology-mode.ts';
import { findRegion, holdersOf, spreadPollMs } from '../topology/growth.ts';
import { groupOfSite, homeGroupOf, isNewGroup, placementGroups, timingOf, watchedBy } from '../topology/sites.ts';
import type { GroupPlan, Topology } from '../topology/topology.ts';
import { Appointer, type AppointerOptions } from './appointer.ts';
import type { PlacementCalls } from './calls-to.ts';
import { reminderOf } from '../../world/placement/recall.ts';
import { groupsUsedBy } from '../topology/realms.ts';

/** So often a node asks its nearest group and one of the others. In a large world, it asks less often. */
const RARE_MS = 5_000;
/** After it has lost the link to a primary, a node asks each second for this long. */
const ALERT_MS = 10_000;

export interface AppointersOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly sender: BatchedSender;
  /** Reaches the group `world`. */
  readonly calls: PlacementCalls;
  /** All global nodes, as they are at each moment. */
  readonly witnesses: readonly NodeId[];
  /** Reaches the other placement groups. */
  readonly groups: { topology(): Topology; callsTo(group: number): PlacementCalls };
}

/** What `Appointers` needs from the node's copies. */
export interface Appointed {
  /** Returns what placement said last about a region. */
  region(number: number): PlacedRegion | undefined;
  /** Returns the regions with a copy here. */
  held(): Iterable<number>;
  /** Returns the highest epoch that this node's copy has accepted, or 0 without a copy. */
  promised(region: number): number;
  learn(region: PlacedRegion): void;
  extend(): void;
}

/** Says where the node's knowledge of a region comes from. */
interface Source extends StampedRegion {
  readonly group: number;
}

export class Appointers {
  readonly #o: AppointersOptions;
  readonly #appointed: Appointed;
  /** By group. */
  readonly #all = new Map<number, Appointer>();
  /** By region. */
  readonly #sources = new Map<number, Source>();
  /** By group: until when this node expects a new primary there. */
  readonly #alertUntilMs = new Map<number, number>();
  readonly #world: number;
  #home: number;
  /** The numbers of the regions in this node's topology. Placement may know of a new one first. */
  #listed: ReadonlySet<number> = new Set();
  #hasPanels = false;
  #lost = 0;
  /** The groups of new sites that an operator has given up while this node ran. */
  readonly #givenUp = new Set<number>();
  /** An operator may still give these groups up while they are only cut off, so their leases don't count. */
  #newGroups: readonly number[] = [];
  #ticks = 0;
  #rareTicks = 1;
  #cancel: (() => void) | undefined;

  constructor(options: AppointersOptions, appointed: Appointed) {
    this.#o = options;
    this.#appointed = appointed;
    const topology = options.groups.topology();
    this.#world = groupOfSite(topology, undefined)?.number ?? 0;
    this.#home = this.#world;
    this.#open(this.#world, { calls: options.calls, timing: WORLD_TIMING });
    this.#readTopology();
  }

  /** Sends each call to the group that appoints the region in its arguments. */
  readonly calls: PlacementCalls = {
    serve: (name, shape, args, settle) => {
      const region = typeof args === 'object' && args !== null && 'region' in args ? Number(args.region) : 0;
      const appointer = this.#all.get(this.#groupOf(region));
      if (appointer === undefined) settle({ kind: 'unavailable', retryAfterMs: WORLD_TIMING.beatMs });
      else appointer.calls.serve(name, shape, args, settle);
    },
  };

  /** Call it once a second. */
  tick(): void {
    const others = [...this.#all.keys()].filter((group) => group !== this.#home);
    const round = this.#ticks++ / this.#rareTicks;
    const due = Number.isInteger(round) ? [this.#home, others[round % others.length]] : [];
    for (const [group, appointer] of this.#all) {
      if (appointer.timing === WORLD_TIMING) appointer.beat();
      const isAlert = this.#o.clock.monotonicMs() < (this.#alertUntilMs.get(group) ?? 0);
      if (appointer.isWatched || !appointer.isAnswered || isAlert || due.includes(group)) appointer.ask();
    }
    this.#beatInSite();
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  adopt(): void {
    const before = new Map([...this.#all.values()].map((appointer) => [appointer, appointer.isWatched]));
    const listedBefore = this.#listed;
    this.#readTopology();
    for (const [number, { region }] of this.#sources) {
      if (this.#listed.has(number) && !listedBefore.has(number)) this.#appointed.learn(region);
      if (!this.#listed.has(number) && listedBefore.has(number)) this.#sources.delete(number);
    }
    for (const appointer of this.#all.values()) {
      if (appointer.isWatched) appointer.beat();
      if (appointer.isWatched || before.get(appointer) !== false) appointer.ask();
    }
    this.#beatInSite();
  }

  /** Asks the groups whose regions this node holds. */
  ask(): void {
    for (const appointer of this.#watching) appointer.ask();
  }

  /** Returns a function that says until when this node may act as the primary of a region. */
  leases(): (region: number) => number {
    const leases = new Map(Array.from(this.#all, ([group, appointer]) => [group, appointer.leaseUntilMs()]));
    for (const group of this.#newGroups) leases.delete(group);
    return (region) => leases.get(this.#groupOf(region)) ?? Number.MIN_SAFE_INTEGER;
  }

  /** A node without copies goes by its nearest group. */
  get seesMajority(): boolean {
    const needed = this.#watching.length > 0 ? this.#watching : [this.#all.get(this.#home)];
    return needed.every((appointer) => appointer?.seesMajority);
  }

  /** Other groups are asked too rarely for a status. */
  get nodes(): readonly WitnessedNode[] {
    const all = this.#watching.flatMap(({ nodes }) => nodes);
    return [...new Map(all.map((standing) => [standing.node, standing])).values()];
  }

  isDoubted(node: NodeId): boolean {
    for (const appointer of this.#all.values()) if (appointer.doubts(node)) return true;
    return false;
  }

  isTrusted(node: NodeId): boolean {
    return this.#watching.some((appointer) => appointer.watches(node)) && !this.isDoubted(node);
  }

  heard(from: NodeId, message: Extract<PeerMessage, { kind: 'beat-heard' }>): void {
    this.#all.get(message.group ?? this.#world)?.heard(from, message);
  }

  up(node: NodeId): void {
    for (const appointer of this.#all.values()) appointer.up(node);
  }

  lost(node: NodeId): void {
    for (const appointer of this.#all.values()) appointer.lost(node);
    for (const [number, { region }] of this.#sources) if (region.primary === node) this.#expectPrimary(number);
  }

  /** Takes in what placement has pushed, as JSON. */
  notify(json: string): void {
    try {
      const value: unknown = JSON.parse(json);
      if (Array.isArray(value) === this.#hasPanels) this.#all.get(this.#world)?.catchUp();
      else if (!Array.isArray(value)) this.#pushed(value);
      else for (const region of placedRegions.parse(value, 'placement')) this.#pushedPlainly(region);
    } catch (cause) {
      if (!(cause instanceof InvalidInputError) && !(cause instanceof SyntaxError)) throw cause;
      this.#o.logger.log('warn', 'unreadable-placement', { cause: cause.message });
    }
  }

  /** A new leader pushes past changes again. Only a node that knows the region can tell them from new ones. */
  #pushedPlainly(region: PlacedRegion): void {
    if (this.#appointed.region(region.number) === undefined) this.ask();
    else this.#appointed.learn(region);
  }

  #pushed(value: unknown): void {
    const { group, regions } = pushedChanges.parse(value, 'placement');
    const appointer = this.#all.get(group);
    if (this.#givenUp.has(group)) return;
    if (regions.length === 0 && appointer?.isWatched === true) appointer.catchUp();
    for (const stamped of regions) {
      if (this.#sources.has(stamped.region.number)) this.#learn({ ...stamped, group });
      else appointer?.catchUp();
    }
  }

  #changed(group: number, regions: readonly StampedRegion[], isLast: boolean): void {
    if (this.#givenUp.has(group)) return;
    if (this.#lost > 0 || this.#givenUp.size > 0) for (const stamped of regions) this.#remind(group, stamped);
    const learnt = regions.filter((stamped) => this.#learn({ ...stamped, group })).map(({ region }) => region.number);
    if (!isLast) return;
    // A copy repeats its promises and reports with each answer, until placement has them.
    for (const number of this.#appointed.held()) {
      const source = this.#sources.get(number);
      if (source === undefined || learnt.includes(number) || this.#groupOf(number) !== group) continue;
      this.#appointed.learn(source.region);
    }
  }

  /** A group that has given up members may have lost appointments. The region's copies still know them, or their epochs. */
  #remind(group: number, { region, handedTo }: StampedRegion): void {
    const { number } = region;
    if (handedTo !== null) return;
    const appointer = this.#all.get(group);
    const plan = findRegion(this.#o.groups.topology(), number);
    if (plan === undefined || !holdersOf(plan).includes(this.#o.self)) return;
    const report = reminderOf(region, this.#appointed.region(number), this.#appointed.promised(number), plan);
    if (report === undefined) return;
    appointer?.calls.serve('placement.recall', recallRegion, report, ({ kind }) => {
      if (kind !== 'done' && kind !== 'rejected') appointer.forgetStamp();
    });
  }

  #learn(source: Source): boolean {
    const { region } = source;
    const known = this.#sources.get(region.number);
    const placed = this.#appointed.region(region.number);
    if ((known !== undefined && isOutdated(source, known)) || (placed !== undefined && isOlder(region, placed)))
      return false;
    this.#sources.set(region.number, source);
    if (region.fence !== null) this.#expectPrimary(region.number);
    if (this.#listed.has(region.number)) this.#appointed.learn(region);
    return true;
  }

  #expectPrimary(region: number): void {
    this.#alertUntilMs.set(this.#groupOf(region), this.#o.clock.monotonicMs() + ALERT_MS);
  }

  /** Returns the group that gives the leases of the epoch that this node knows. */
  #groupOf(region: number): number {
    const source = this.#sources.get(region);
    return source === undefined ? this.#world : (source.handedTo ?? source.group);
  }

  get #watching(): readonly Appointer[] {
    return [...this.#all.values()].filter(({ isWatched }) => isWatched);
  }

  #readTopology(): void {
    const { groups, self } = this.#o;
    const topology = groups.topology();
    if (!hasPanels(topology)) return this.#all.get(this.#world)?.replaceWitnesses(this.#o.witnesses);
    this.#hasPanels = true;
    this.#rareTicks = spreadPollMs(RARE_MS, topology) / WORLD_TIMING.beatMs;
    this.#listed = new Set(topology.regions.map(({ number }) => number));
    this.#home = homeGroupOf(topology, self)?.number ?? this.#world;
    const held = { regions: topology.regions.filter((region) => holdersOf(region).includes(self)) };
    const used = new Set(groupsUsedBy(topology, self));
    // This node may hold the logs of a merged realm.
    const followed = placementGroups(topology).filter((plan) => used.has(plan) || watchedBy(held, plan).includes(self));
    // A site may have become a realm.
    for (const plan of placementGroups(topology)) if (!followed.includes(plan)) this.#all.delete(plan.number);
    for (const plan of followed) {
      const appointer = this.#all.get(plan.number) ?? this.#openFor(plan, groups.callsTo(plan.number));
      appointer.isWatched = watchedBy(held, plan).includes(self);
    }
    this.#newGroups = placementGroups(topology).flatMap((plan) => (isNewGroup(topology, plan) ? plan.number : []));
    this.#dropGivenUp(topology);
    // A group that has given up members may have lost entries, and then gives their stamps again.
    const lost = topology.lost?.length ?? 0;
    if (lost === this.#lost) return;
    this.#lost = lost;
    for (const appointer of this.#all.values()) appointer.forgetStamp();
    for (const [number, source] of this.#sources) this.#sources.set(number, { ...source, stamp: 0 });
  }

  /** The leases of such a group end here, and the site's next group takes its place. */
  #dropGivenUp(topology: Topology): void {
    for (const [group, appointer] of this.#all) {
      if (topology.groups.some(({ number }) => number === group)) continue;
      appointer.isWatched = false;
      this.#all.delete(group);
      this.#givenUp.add(group);
      for (const [number, source] of this.#sources) {
        const plan = source.group === group ? findRegion(topology, number) : undefined;
        const next = plan && groupOfSite(topology, plan.site ?? plan.wantedSite);
        if (next !== undefined) this.#sources.set(number, { ...source, group: next.number, stamp: 0 });
      }
      this.#appointed.extend();
    }
  }

  #openFor(plan: GroupPlan, calls: PlacementCalls): Appointer {
    return this.#open(plan.number, { calls, timing: timingOf(plan) });
  }

  #open(group: number, given: Pick<AppointerOptions, 'calls' | 'timing'>): Appointer {
    const { clock, sender } = this.#o;
    const appointer = new Appointer({
      ...given,
      clock,
      sender,
      group,
      hasPanels: () => this.#hasPanels,
      mapped: (regions) => regions.forEach((region) => this.#appointed.learn(region)),
      changed: (regions, isLast) => this.#changed(group, regions, isLast),
      extend: () => this.#appointed.extend(),
    });
    this.#all.set(group, appointer);
    return appointer;
  }

  /** Keeps the faster heartbeats of a site going, for as long as this node holds one of its regions. */
  #beatInSite(): void {
    const { clock } = this.#o;
    const inSite = this.#watching.filter(({ timing }) => timing === SITE_TIMING);
    if (inSite.length === 0 || this.#cancel !== undefined) return;
    for (const appointer of inSite) appointer.beat();
    this.#cancel = clock.wakeAt(nextTickMs(clock.monotonicMs(), SITE_TIMING.beatMs), () => {
      this.#cancel = undefined;
      this.#beatInSite();
    });
  }
}

/** Compares by epoch, and within it by the epoch that copies are asked to promise. */
export function isOlder(one: PlacedRegion, other: PlacedRegion): boolean {
  if (one.epoch !== other.epoch) return one.epoch < other.epoch;
  return (one.fence?.epoch ?? 0) < (other.fence?.epoch ?? 0);
}

/** Within one epoch and election, a group's later stamp wins, and a site knows more than the group that handed over. */
function isOutdated(source: Source, known: Source): boolean {
  if (isOlder(known.region, source.region)) return false;
  if (isOlder(source.region, known.region)) return true;
  return source.group === known.group ? source.stamp < known.stamp : source.handedTo !== null;
}
