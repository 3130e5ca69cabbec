// Which of the regions that a node has it hands over to others by itself: those that may go home, and all of
// them when it ends in order.
//
// `appointments.ts` owns one and asks it each second, and at the end. Where nobody can have a region, it
// stays: it will have a successor as if this node had died. Nothing is lost by a hand-over: the old primary
// promises first, and its heir has all that was sent to it before. What is known of heirs may be a
// second old, so that a node that has just started asks anew and waits a little before it gives up.
import type { NodeId } from '../../base/id.ts';
import type { Clock, Logger } from '../../runtime/ports.ts';
import { leaveRegion, type PlacedRegion, returnHome } from '../../wire/topology/placement.ts';
import { isChosenByOperator } from '../../world/placement/succession.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import type { PlacedCopy } from './placed-copy.ts';

/**
 * How long a node that ends may take to hand its regions over, and how often it looks how far that is:
 * several times what it takes between continents, and half of what a supervisor waits before it kills.
 */
const ALL_MS_MAX = 2_500;
/** So long it waits for a linked copy to become an heir: who is level and trusted is told each second. */
const PATIENT_MS_MAX = 1_200;
const LOOK_EVERY_MS = 20;

export interface HandOverOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly calls: Pick<GroupCalls, 'serve'>;
  readonly copies: ReadonlyMap<number, PlacedCopy>;
  /** What placement said last about a region. */
  readonly region: (number: number) => PlacedRegion | undefined;
  readonly isTrusted: (node: NodeId) => boolean;
  /** Whether a link to the node stands. */
  readonly isLinked: (node: NodeId) => boolean;
  /** How long nothing may have been wrong before a region goes home. */
  readonly homeAfterMs: number;
  /** Placement has been asked for a change. */
  readonly asked: () => void;
}

export class HandOvers {
  readonly #o: HandOverOptions;
  readonly #failback: Failback;
  /** Regions for which placement was asked to find an heir, and has not answered yet. */
  readonly #asking = new Set<number>();

  constructor(options: HandOverOptions) {
    this.#o = options;
    this.#failback = new Failback(options.homeAfterMs);
  }

  /** Hands the regions that this node has by mischance alone back to their first copies. */
  home(): void {
    const { calls, clock, logger, self: node } = this.#o;
    const nowMs = clock.monotonicMs();
    for (const { copy, placed } of this.#held()) {
      const isSound = (home: NodeId): boolean => this.#isSound(home, copy);
      if (!this.#failback.isDue(placed, nowMs, isSound)) continue;
      const { number: region, epoch } = placed;
      calls.serve('placement.return', returnHome, { region, epoch, node }, ({ kind }) => {
        if (kind === 'done') logger.log('info', 'goes-home', { region, epoch });
      });
    }
  }

  /** Resolves once nothing is left that somebody else can have, and within 2.5 seconds. */
  all(): Promise<void> {
    const { clock } = this.#o;
    const beganMs = clock.monotonicMs();
    this.#o.asked();
    return new Promise((resolve) => {
      const look = (): void => {
        const nowMs = clock.monotonicMs();
        const isPatient = nowMs < beganMs + PATIENT_MS_MAX;
        if (nowMs >= beganMs + ALL_MS_MAX || !this.#leave(isPatient)) resolve();
        else clock.wakeAt(nowMs + LOOK_EVERY_MS, look);
      };
      look();
    });
  }

  /** False when nothing is left to wait for. */
  #leave(isPatient: boolean): boolean {
    const { asked, calls, logger, self: node } = this.#o;
    let isLeft = false;
    for (const { copy, placed } of this.#held()) {
      const to = placed.fence === null ? this.#heirOf(copy) : undefined;
      isLeft ||= placed.fence !== null || to !== undefined || (isPatient && this.#isAccompanied(copy));
      const { number: region, epoch } = placed;
      if (to === undefined || this.#asking.has(region)) continue;
      this.#asking.add(region);
      calls.serve('placement.leave', leaveRegion, { region, epoch, node, to }, ({ kind }) => {
        this.#asking.delete(region);
        if (kind === 'done') logger.log('info', 'hands-over', { region, epoch, to });
        asked();
      });
    }
    return isLeft;
  }

  /** The regions that this node is primary of, also while another one is sought. */
  *#held(): Generator<{ readonly copy: PlacedCopy; readonly placed: PlacedRegion }> {
    for (const [region, copy] of this.#o.copies) {
      const placed = this.#o.region(region);
      if (placed?.primary === this.#o.self) yield { copy, placed };
    }
  }

  /** Whoever holds most of those that could serve at once. */
  #heirOf(copy: PlacedCopy): NodeId | undefined {
    const heirs = copy.status().copies.filter(({ node }) => {
      return node !== this.#o.self && this.#isSound(node, copy);
    });
    return heirs.sort((one, other) => (other.last ?? 0) - (one.last ?? 0))[0]?.node;
  }

  /** Another copy is within reach, and may become an heir. */
  #isAccompanied(copy: PlacedCopy): boolean {
    const { isLinked, self } = this.#o;
    return copy.status().copies.some(({ node }) => node !== self && isLinked(node));
  }

  /** Trusted by the witnesses, within reach, and as far as a healthy copy must be. */
  #isSound(node: NodeId, copy: PlacedCopy): boolean {
    const { isLinked, isTrusted } = this.#o;
    const { role, copies } = copy.status();
    const isHealthy = copies.some((each) => each.node === node && each.isHealthy);
    return role === 'primary' && isTrusted(node) && isLinked(node) && isHealthy;
  }
}

/**
 * Failback: when the acting primary hands its region back to the first of its copies, the preferred primary.
 * `appointments.ts` asks each second for each region that it has. After failures one node may be primary of many regions.
 * They fail back once nothing has been wrong for a while. A primary that an operator chose stays until it fails. Source: Kafka's preferred
 * leader, and what KIP-491 and its like ask of it: a calm before.
 */
class Failback {
  /** So long the home must have been without fault, and the region with this primary. */
  readonly #calmMs: number;
  /** Since when each region might have gone, of the epoch that it is in. */
  readonly #calm = new Map<number, { readonly epoch: number; readonly sinceMs: number }>();

  constructor(calmMs: number) {
    this.#calmMs = calmMs;
  }

  /** To be asked at each look; `isSound`: the home is trusted, linked, and as far as a healthy copy is. */
  isDue(region: PlacedRegion, nowMs: number, isSound: (home: NodeId) => boolean): boolean {
    const { number, epoch } = region;
    const home = preferredPrimaryOf(region);
    if (home === undefined || !isSound(home)) {
      this.#calm.delete(number);
      return false;
    }
    const known = this.#calm.get(number);
    const calm = known?.epoch === epoch ? known : { epoch, sinceMs: nowMs };
    this.#calm.set(number, calm);
    return nowMs - calm.sinceMs >= this.#calmMs;
  }
}

/** Where the region should be and is not; `undefined` where it is, or where an operator wants it. */
function preferredPrimaryOf({ copies, primary, fence, appointments }: PlacedRegion): NodeId | undefined {
  const [home] = copies;
  return fence !== null || isChosenByOperator({ appointments }) || home === primary ? undefined : home;
}
