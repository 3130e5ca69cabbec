// A region node's side of placement: what its copies must do, and what it reports about them.
//
// `region-node.ts` owns one. It learns appointments and leases from `appointers.ts`, and hands
// them to the copies that this node holds and to the route to all regions.
// Invariants: a copy is given a lease only for the epoch for which this node is appointed, never beyond
// what the witnesses acknowledged, and never before placement knows that the region's log is begun: what
// nobody has then, no empty log takes the place of. What is older than what is known changes nothing.
import type { NodeId } from '../../base/id.ts';
import { nextTickMs } from '../../base/ticks.ts';
import { BEAT_MS } from '../../protocols/liveness/detector.ts';
import type { Logger } from '../../runtime/ports.ts';
import type { PeerMessage } from '../../wire/peers/peer.ts';
import {
  type PlacedRegion,
  promiseEpoch,
  reportBegun,
  reportDesertion,
  reportTail,
  reportWiped,
  UNKNOWN_END,
} from '../../wire/topology/placement.ts';
import type { WitnessedNode } from '../../wire/status/status.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import { Appointers, type AppointersOptions, isOlder } from './appointers.ts';
import type { PlacementCalls } from './calls-to.ts';
import { HandOvers } from './hand-overs.ts';
import { LogOpenings } from './log-openings.ts';
import { isPlanned, type PlacedCopy } from './placed-copy.ts';

/** How long a planned hand-over may be held up for what the old primary has sent to arrive. */
const HEIR_MS_MAX = 1_000;

export interface AppointmentsOptions extends AppointersOptions {
  /** The copies at this node, as they are at each moment. */
  readonly copies: readonly PlacedCopy[];
  /** Whether a link to the node stands. */
  readonly isLinked: (node: NodeId) => boolean;
  /** How long nothing may have been wrong before a region goes home. */
  readonly homeAfterMs: number;
  /** A region has another primary, or is being sought one: also for regions without a copy here. */
  readonly placed: (region: PlacedRegion) => void;
  /** Called each time placement describes a region with a copy here, before the copy acts on it. */
  readonly described?: (region: PlacedRegion) => void;
}

export class Appointments {
  readonly #o: AppointmentsOptions;
  readonly #appointers: Appointers;
  readonly #handOvers: HandOvers;
  readonly #openings: LogOpenings;
  readonly #unreachablePrimaries: UnreachablePrimaries;
  readonly #copies = new Map<number, PlacedCopy>();
  readonly #regions = new Map<number, PlacedRegion>();
  /** The epoch that each copy has promised in this life with an empty log. */
  readonly #begunBlank = new Map<number, number>();
  /** The epoch of which placement knows each copy's promise of this life. */
  readonly #promised = new Map<number, number>();
  readonly #reported = new Set<string>();
  /** When each region's primary was last reported to have lost its log. */
  readonly #wipedMs = new Map<number, number>();
  /** Since when a planned hand-over is held up here. Each hand-over has its own epoch, and waits anew. */
  readonly #heldUp = new Map<number, { readonly epoch: number; readonly sinceMs: number }>();
  #worldEnds = false;
  #cancel: () => void = () => {};

  constructor(options: AppointmentsOptions) {
    this.#o = options;
    this.#appointers = new Appointers(options, {
      region: (number) => this.region(number),
      held: () => this.#copies.keys(),
      promised: (number) => this.#copies.get(number)?.status().epoch ?? 0,
      learn: (region) => this.#learn(region),
      extend: () => this.#extend(),
    });
    this.#openings = new LogOpenings(options.clock, (node) => this.isDoubted(node));
    this.copiesChanged();
    const known = {
      ...options,
      calls: this.calls,
      copies: this.#copies,
      region: (number: number) => this.region(number),
    };
    this.#unreachablePrimaries = new UnreachablePrimaries(known);
    this.#handOvers = new HandOvers({
      ...known,
      isTrusted: (node) => this.#appointers.isTrusted(node),
      asked: () => this.#ask(),
    });
  }

  start(): void {
    this.#beatAt(this.#o.clock.monotonicMs());
  }

  stop(): void {
    this.#cancel();
    this.#openings.stop();
    this.#appointers.stop();
  }

  /** The node has a later topology. */
  adopt(): void {
    this.#appointers.adopt();
  }

  /** The node has opened or closed copies. */
  copiesChanged(): void {
    const { copies } = this.#o;
    for (const [number, copy] of this.#copies) {
      if (copies.includes(copy)) continue;
      for (const known of [this.#copies, this.#begunBlank, this.#promised, this.#wipedMs, this.#heldUp])
        known.delete(number);
    }
    const opened = copies.filter(({ number }) => !this.#copies.has(number));
    for (const copy of opened) this.#copies.set(copy.number, copy);
    for (const region of opened.flatMap(({ number }) => this.#regions.get(number) ?? [])) this.#learn(region);
  }

  /** Forgets the regions that aren't listed, because they have closed. */
  keepOnly(regions: readonly { readonly number: number }[]): void {
    const listed = new Set(regions.map(({ number }) => number));
    for (const number of this.#regions.keys()) if (!listed.has(number)) this.#regions.delete(number);
  }

  /** All nodes end, and come back to what they have now: no region is handed over by `leave`. */
  worldEnds(): void {
    this.#worldEnds = true;
  }

  /**
   * Hands the regions that this node has over to other copies, where one can have them by now or a moment
   * later; the others have successors as if it had died. Resolves within 2.5 seconds.
   */
  leave(): Promise<void> {
    return this.#worldEnds ? Promise.resolve() : this.#handOvers.all();
  }

  get seesMajority(): boolean {
    return this.#appointers.seesMajority;
  }

  /** What placement said last about a region; `undefined` before it said anything. */
  region(number: number): PlacedRegion | undefined {
    return this.#regions.get(number);
  }

  get regions(): readonly PlacedRegion[] {
    return [...this.#regions.values()];
  }

  /** What the witnesses think of the region nodes, as of the last time this node asked. */
  get nodes(): readonly WitnessedNode[] {
    return this.#appointers.nodes;
  }

  /** Sends each call of `placement` to the group that appoints the region in its arguments. */
  get calls(): PlacementCalls {
    return this.#appointers.calls;
  }

  /** Whether a majority of the witnesses doubts the node, as of the last time this node asked. */
  isDoubted(node: NodeId): boolean {
    return this.#appointers.isDoubted(node);
  }

  heard(from: NodeId, message: Extract<PeerMessage, { kind: 'beat-heard' }>): void {
    this.#appointers.heard(from, message);
  }

  up(node: NodeId): void {
    this.#appointers.up(node);
  }

  lost(node: NodeId): void {
    this.#appointers.lost(node);
  }

  /** What placement pushed: JSON of the regions that changed. */
  notify(json: string): void {
    this.#appointers.notify(json);
  }

  #beatAt(atMs: number): void {
    const { clock } = this.#o;
    this.#cancel = clock.wakeAt(atMs, () => {
      this.#appointers.tick();
      this.#reportTails();
      this.#handOvers.home();
      this.#unreachablePrimaries.report();
      this.#beatAt(nextTickMs(clock.monotonicMs(), BEAT_MS));
    });
  }

  #ask(): void {
    this.#appointers.ask();
  }

  #learn(region: PlacedRegion): void {
    const known = this.#regions.get(region.number);
    if (known !== undefined && isOlder(region, known)) return;
    this.#regions.set(region.number, region);
    if (known === undefined || !isSameTerm(region, known)) {
      const { number, primary, epoch, fence } = region;
      const facts = { region: number, primary, epoch, fence: fence?.epoch, cause: fence?.cause };
      this.#o.logger.log('info', 'placed', facts);
      this.#o.placed(region);
    }
    const copy = this.#copies.get(region.number);
    if (copy === undefined) return;
    this.#o.described?.(region);
    if (region.fence === null) this.#serve(copy, region);
    else this.#promise(copy, region, region.fence);
  }

  /** Asks the copy to promise, and tells placement when it has; again whenever it reads the appointments. */
  #promise(copy: PlacedCopy, region: PlacedRegion, fence: NonNullable<PlacedRegion['fence']>): void {
    const { self } = this.#o;
    const { number, primary } = region;
    // The promise of an earlier life says nothing of the disk of this one: it may be lost since, or back.
    const isKnown = fence.promised.includes(self) && this.#promised.get(number) === fence.epoch;
    if (isKnown || this.#isHeldUp(region, fence)) return;
    copy.promise(fence.epoch, ({ epoch, lastEpoch, lastSequence, isBlank, cutEpoch }) => {
      if (epoch !== fence.epoch) return;
      if (isBlank) this.#begunBlank.set(number, epoch);
      const heard = copy.status().copies.reduce((most, { last = 0 }) => Math.max(most, last), lastSequence);
      const isCut = cutEpoch !== undefined && cutEpoch >= region.epoch;
      const promise = {
        region: number,
        epoch,
        node: self,
        last: { epoch: lastEpoch, sequence: lastSequence },
        isBlank,
        heard: { epoch: isCut ? UNKNOWN_END : lastEpoch, sequence: heard },
      };
      this.calls.serve('placement.promise', promiseEpoch, promise, ({ kind }) => {
        if (kind === 'done') this.#promised.set(number, epoch);
        if (kind === 'done' || primary === self) this.#ask();
      });
    });
  }

  /**
   * In a planned hand-over the old primary promises first: what it has sent by then is on its way to
   * its heir, who would refuse it after a promise of its own.
   */
  #isHeldUp({ number, primary }: PlacedRegion, fence: NonNullable<PlacedRegion['fence']>): boolean {
    const { self, clock } = this.#o;
    if (!isPlanned(fence) || primary === self || fence.promised.includes(primary)) {
      this.#heldUp.delete(number);
      return false;
    }
    const known = this.#heldUp.get(number);
    const sinceMs = known?.epoch === fence.epoch ? known.sinceMs : clock.monotonicMs();
    this.#heldUp.set(number, { epoch: fence.epoch, sinceMs });
    return clock.monotonicMs() - sinceMs < HEIR_MS_MAX;
  }

  #serve(copy: PlacedCopy, { number, epoch, primary, start, isBegun }: PlacedRegion): void {
    const { self } = this.#o;
    const { role } = copy.status();
    const isLost = role === 'blank' && this.#begunBlank.get(number) !== epoch;
    if (primary === self && isLost) return this.#wiped(number, epoch);
    copy.appoint({ epoch, primary, start: start.sequence });
    if (primary !== self) return;
    const after = copy.status();
    // Its disk is not the one that was chosen; unless it was chosen to begin, and waits for the others.
    const isRefused = after.epoch === epoch && after.primary !== self;
    if (isRefused && this.#begunBlank.get(number) !== epoch) this.#wiped(number, epoch);
    else this.#extend();
    if (!isBegun && !isRefused) this.#openings.whenFilled(copy, () => this.#begin(copy, number, epoch));
  }

  /** Nobody is served before placement knows that the log is begun, and it is told once the disk has it. */
  #begin(copy: PlacedCopy, number: number, epoch: number): void {
    const { self } = this.#o;
    if (this.#copies.get(number) !== copy) return;
    copy.promise(epoch, (promised) => {
      if (promised.epoch !== epoch || promised.isBlank) return;
      this.calls.serve('placement.begun', reportBegun, { region: number, epoch, node: self }, ({ kind }) => {
        if (kind === 'done') this.#ask();
      });
    });
  }

  #wiped(region: number, epoch: number): void {
    const { clock, self, logger } = this.#o;
    const nowMs = clock.monotonicMs();
    // What is found at once again was not mended by it: searches must not chase each other.
    if (nowMs - (this.#wipedMs.get(region) ?? Number.NEGATIVE_INFINITY) < BEAT_MS) return;
    this.#wipedMs.set(region, nowMs);
    logger.log('error', 'primary-lost-its-log', { region, epoch });
    this.calls.serve('placement.wiped', reportWiped, { region, epoch, node: self }, () => this.#ask());
  }

  /** Gives each copy that is primary here the lease that this node has now. */
  #extend(): void {
    const leaseOf = this.#appointers.leases();
    for (const [number, copy] of this.#copies) {
      const region = this.#regions.get(number);
      if (region?.fence !== null || region.primary !== this.#o.self) continue;
      if (region.isBegun) copy.lease(region.epoch, leaseOf(number));
      else copy.fill(region.epoch, leaseOf(number));
    }
  }

  /** What a copy set aside is told once, to the appointment that cost it. */
  #reportTails(): void {
    const { self } = this.#o;
    for (const [number, copy] of this.#copies) {
      for (const { fromEpoch, fromSequence, toEpoch, toSequence } of copy.status().lostTails) {
        const key = `${number} ${fromEpoch} ${fromSequence} ${toEpoch} ${toSequence}`;
        const appointments = this.#regions.get(number)?.appointments ?? [];
        const epoch = appointments.find((each) => each.epoch > toEpoch)?.epoch;
        if (epoch === undefined || this.#reported.has(key)) continue;
        const from = { epoch: fromEpoch, sequence: fromSequence };
        const to = { epoch: toEpoch, sequence: toSequence };
        const tail = { region: number, epoch, node: self, from, to };
        this.calls.serve('placement.lost', reportTail, tail, ({ kind }) => {
          if (kind === 'done' || kind === 'rejected') this.#reported.add(key);
        });
      }
    }
  }
}

function isSameTerm(one: PlacedRegion, other: PlacedRegion): boolean {
  return one.epoch === other.epoch && one.fence?.epoch === other.fence?.epoch;
}

interface UnreachablePrimaryOptions {
  readonly self: NodeId;
  readonly logger: Logger;
  readonly calls: Pick<GroupCalls, 'serve'>;
  readonly copies: ReadonlyMap<number, PlacedCopy>;
  /** What placement said last about a region. */
  readonly region: (number: number) => PlacedRegion | undefined;
}

/**
 * Regions whose primary is unreachable for a majority of the copies: one of those copies asks placement for another.
 * The witnesses still reach such a primary, so it does not count as failed. Yet it can commit nothing, and the others could. Which copies hear whom `protocols/primary/lag.ts` judges; that placement is asked by
 * several at once changes nothing.
 */
class UnreachablePrimaries {
  readonly #o: UnreachablePrimaryOptions;
  /** Regions for which placement was asked, and has not answered yet. */
  readonly #asking = new Set<number>();

  constructor(options: UnreachablePrimaryOptions) {
    this.#o = options;
  }

  report(): void {
    const { calls, copies, logger, region: placed, self: node } = this.#o;
    for (const [region, copy] of copies) {
      const { epoch, isDeserted } = copy.status();
      if (!isDeserted || this.#asking.has(region) || placed(region)?.fence !== null) continue;
      this.#asking.add(region);
      calls.serve('placement.deserted', reportDesertion, { region, epoch, node }, ({ kind }) => {
        this.#asking.delete(region);
        if (kind === 'done') logger.log('warn', 'primary-deserted', { region, epoch });
      });
    }
  }
}
