// Brings a new moment to every node that holds a log, because a cut needs a marker in each.
//
// `node-backup.ts` ticks it. Resting nodes ignore their clocks, and most learn a moment from heartbeats. But an idle
// shard may talk to nobody else. So each node tells the members of `world`, whose leader tells all. Every frame carries
// its sender's moment, so the requests need no content.
import type { NodeId } from '../../base/id.ts';
import type { NodeMoment } from '../../runtime/log-markers.ts';
import { logsOf } from '../changes/unfinished-changes.ts';
import { holdersOf } from '../topology/growth.ts';
import { worldGroupOf } from '../topology/sites.ts';
import { storeCopies } from '../topology/store-plan.ts';
import type { Topology } from '../topology/topology.ts';
import type { ShelfRequests } from './shelf-vote.ts';

const [MOMENT_TOPIC, BELL_TOPIC] = ['backup-moment', 'backup-bell'];
/** A node without an answer is told again at the next tick. */
const ANSWER_MS_MAX = 1_500;
const NOTHING = new Uint8Array();

export interface MomentRelayOptions {
  readonly self: NodeId;
  readonly moment: NodeMoment;
  readonly requests: ShelfRequests;
  topology(): Topology;
  leadsWorld(): boolean;
  /** Stores a bundle at once. */
  hurry(): void;
}

export class MomentRelay {
  readonly #o: MomentRelayOptions;
  /** Each node has this moment, or a request with it is under way. */
  readonly #told = new Map<NodeId, number>();
  #relayed = 0;

  constructor(options: MomentRelayOptions) {
    this.#o = options;
    options.requests.serve(MOMENT_TOPIC, async () => {
      if (options.moment.now > this.#relayed && options.leadsWorld()) this.tick();
      return NOTHING;
    });
    options.requests.serve(BELL_TOPIC, async () => {
      options.hurry();
      return NOTHING;
    });
  }

  tick(): void {
    const { self, moment, requests, topology, leadsWorld } = this.#o;
    const { now } = moment;
    this.#relayed = now;
    for (const node of leadsWorld() ? shippingNodes(topology()) : (worldGroupOf(topology())?.members ?? [])) {
      if (node === self || this.#told.get(node) === now) continue;
      this.#told.set(node, now);
      void requests.ask(node, MOMENT_TOPIC, NOTHING, ANSWER_MS_MAX).then((reply) => reply ?? this.#told.delete(node));
    }
  }

  /** Has every node store a bundle, and begins a moment. */
  answerBell(): void {
    const { self, moment, requests, topology, hurry } = this.#o;
    moment.wake?.();
    for (const node of shippingNodes(topology())) {
      if (node === self) hurry();
      else void requests.ask(node, BELL_TOPIC, NOTHING, ANSWER_MS_MAX);
    }
  }
}

/** Returns the nodes that hold a log, or a copy of the store. */
export function shippingNodes(topology: Topology): readonly NodeId[] {
  const nodes = new Set([...logsOf(topology).flatMap((plan) => holdersOf(plan)), ...storeCopies(topology)]);
  return [...nodes.difference(new Set(topology.lost))];
}
