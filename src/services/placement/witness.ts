// A witness: receives the heartbeats of the region nodes, and reports to `placement` which nodes it suspects.
//
// `witnesses.ts` has one for each placement group, and hands in beats and hints; `protocols/liveness` judges. What
// changed is stated as a whole under a number that only grows, again and again until it is recorded.
// Invariant: a beat is acknowledged only while no word of this witness that its sender failed stands in
// `placement`, nor is on its way there. A process that has just started does not know what the one before
// said: its first statement must be recorded before it acknowledges anything.
import type { NodeId } from '../../base/id.ts';
import { nextTickMs } from '../../base/ticks.ts';
import {
  Detector,
  DETECTOR_TICK_MS,
  type DetectorLimits,
  type NodeOpinion,
} from '../../protocols/liveness/detector.ts';
import type { Clock, Logger } from '../../runtime/ports.ts';
import { encodePeerMessage, type PeerMessage } from '../../wire/peers/peer.ts';
import {
  type FollowedPage,
  followTopology,
  type Foundation,
  foundRegions,
  observe,
} from '../../wire/topology/placement.ts';
import { testify } from '../../wire/topology/placement-groups.ts';
import type { BatchedSender } from '../calls/batched-sender.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import type { Mandate } from './mandate.ts';

/** A statement that is not recorded by then is made anew. */
const RESTATE_MS = 500;

export interface WitnessOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly sender: BatchedSender;
  readonly calls: Pick<GroupCalls, 'serve'>;
  /** What the topology says of witnesses and regions. */
  readonly foundation: Foundation;
  /** They take the place of `foundation` once the world has panels. */
  readonly pages?: readonly FollowedPage[] | undefined;
  /** Who ought to beat. */
  readonly nodes: readonly NodeId[];
  readonly limits?: DetectorLimits;
  /** It's `undefined` until the world has panels. */
  readonly mandate?: Pick<Mandate, 'covers'> | undefined;
}

export class Witness {
  readonly #o: WitnessOptions;
  readonly #detector: Detector;
  #number: number;
  #statedMs = Number.NEGATIVE_INFINITY;
  #isFounded = false;
  /** Holds the opinions of the latest statement. */
  #stated: readonly NodeOpinion[] = [];
  /** All statements from this number on say the same, so the answer to any of them counts. */
  #sameSince = 0;
  /** Holds the opinions that placement has recorded. It's `undefined` while a different statement may still arrive. */
  #recorded: readonly NodeOpinion[] | undefined;
  /** Nodes that this witness, or the process before it, may be on record to call failed. At first, that's all. */
  #condemned: Set<NodeId> | undefined;
  #isSilent = false;
  #cancel: () => void = () => {};

  constructor(options: WitnessOptions) {
    this.#o = options;
    this.#detector = new Detector(options.nodes, options.clock.monotonicMs(), options.limits);
    this.#number = options.clock.wallMs();
  }

  start(): void {
    this.#tickAt(this.#o.clock.monotonicMs() + DETECTOR_TICK_MS);
  }

  /** States nothing from now on, whoever leaves after it; beats are still acknowledged. */
  stop(): void {
    this.#isSilent = true;
    this.#cancel();
  }

  /** What this witness thinks by itself; `placement` knows what they think together. */
  opinions(): readonly NodeOpinion[] {
    return this.#detector.opinions();
  }

  heard(from: NodeId, { incarnation, sequence, to }: Extract<PeerMessage, { kind: 'beat' }>): void {
    const { clock, mandate, sender } = this.#o;
    const isNews = this.#detector.beat(from, { incarnation, sequence }, clock.monotonicMs());
    const panel = to?.panel ?? 0;
    const counts = isNews && this.#condemned?.has(from) === false && (mandate?.covers(panel) ?? panel === 0);
    const known = this.#detector.incarnationOf(from);
    const answer = { kind: 'beat-heard', incarnation, sequence, known, counts } as const;
    sender.send(from, encodePeerMessage(to === undefined ? answer : { ...answer, group: to.group }));
  }

  /** Nodes were replaced: `foundation` and `nodes` are others now, and `placement` learns it. */
  adopt(): void {
    this.#detector.watch(this.#o.nodes, this.#o.clock.monotonicMs());
    this.#isFounded = false;
    this.#recorded = undefined;
    this.#stated = [];
    this.#speak();
  }

  /** Nobody listens any more where the node was linked. */
  gone(node: NodeId): void {
    this.#detector.gone(node);
    this.#speak();
  }

  #tickAt(atMs: number): void {
    const { clock } = this.#o;
    this.#cancel = clock.wakeAt(atMs, () => {
      const nowMs = clock.monotonicMs();
      this.#detector.tick(nowMs);
      this.#speak();
      this.#tickAt(nextTickMs(nowMs, DETECTOR_TICK_MS));
    });
  }

  /** States what is not recorded yet; what is on its way already, only after a while. */
  #speak(): void {
    if (this.#isSilent) return;
    const nowMs = this.#o.clock.monotonicMs();
    const opinions = this.#detector.opinions();
    if (this.#recorded !== undefined && isSame(opinions, this.#recorded)) return;
    const isUnderWay = isSame(opinions, this.#stated) && nowMs - this.#statedMs < RESTATE_MS;
    if (isUnderWay) return;
    if (!isSame(opinions, this.#stated)) this.#sameSince = this.#number + 1;
    this.#recorded = undefined;
    this.#stated = opinions;
    this.#statedMs = nowMs;
    if (this.#isFounded) this.#state(opinions);
    else this.#found();
  }

  /** Sends the pages one after the other. */
  #found(): void {
    const { calls, foundation, pages } = this.#o;
    const send = (at: number): void => {
      const answered = ({ kind }: { readonly kind: string }): void => {
        // The topology may have changed meanwhile.
        if (kind !== 'done' || foundation.version !== this.#o.foundation.version) return;
        if (at + 1 < (pages?.length ?? 0)) return send(at + 1);
        this.#isFounded = true;
        this.#stated = [];
        this.#speak();
      };
      const page = pages?.[at];
      if (page === undefined) calls.serve('placement.found', foundRegions, foundation, answered);
      else calls.serve('placement.follow', followTopology, page, answered);
    };
    send(0);
  }

  #state(opinions: readonly NodeOpinion[]): void {
    const { calls, mandate, self, logger } = this.#o;
    const number = ++this.#number;
    const failed = failedIn(opinions);
    for (const node of failed) this.#condemned?.add(node);
    logger.log('info', 'witness-states', { number, opinions: worthTelling(opinions) });
    const [call, shape] = mandate === undefined ? ['placement.observe', observe] : ['placement.testify', testify];
    calls.serve(call, shape, { witness: self, number, opinions }, (outcome) => {
      if (outcome.kind === 'rejected') this.#isFounded = false;
      if (outcome.kind !== 'done') return;
      const { latest } = outcome.value;
      // An earlier process of this node had a clock that was ahead: go on above its numbers.
      this.#number = Math.max(this.#number, latest);
      if (latest !== number) {
        if (latest === this.#number) this.#stated = [];
        return;
      }
      // What was stated later may condemn others, and counts from when it was said.
      if (number < this.#sameSince) return;
      this.#recorded = opinions;
      this.#condemned = new Set(failed);
    });
  }
}

function failedIn(opinions: readonly NodeOpinion[]): readonly NodeId[] {
  return opinions.filter(({ opinion }) => opinion === 'failed').map(({ node }) => node);
}

function worthTelling(opinions: readonly NodeOpinion[]): readonly string[] {
  return opinions.map(({ node, opinion, incarnation }) => `${node} ${opinion} ${incarnation}`);
}

function isSame(one: readonly NodeOpinion[], other: readonly NodeOpinion[]): boolean {
  if (one.length !== other.length) return false;
  return one.every(({ node, opinion, incarnation }, place) => {
    const same = other[place];
    return node === same?.node && opinion === same.opinion && incarnation === same.incarnation;
  });
}
