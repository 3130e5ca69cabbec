// Lets the nodes of one machine share an upload. The first one carries the bundles of the others, which ride.
//
// `node-backup.ts` has one, and `shelf-writer.ts` uses it. The carrier calls its riders just before it stores a bundle.
// Each answers with a parcel, and hears when the bucket has it. Nothing queues here: a rider has one parcel under way.
// Invariant: a parcel has the very bytes of its bundle. So a rider that hears nothing simply stores that bundle too.
import type { NodeId } from '../../base/id.ts';
import type { Clock, Peers } from '../../runtime/ports.ts';
import { decodeWith, encodeWith, integer, object, text } from '../../wire/schema.ts';
import type { Topology } from '../topology/topology.ts';
import { type Parcel, parcel } from './format.ts';
import { shippingNodes } from './moment-relay.ts';
import type { ShelfRequests } from './shelf-vote.ts';
import { timelineOf } from './timeline.ts';

const [CALL_TOPIC, STORED_TOPIC, REQUEST_TOPIC] = ['backup-call', 'backup-stored', 'backup-call-request'];
/** A rider that hangs delays its carrier's bundle this long. */
const CALL_MS_MAX = 1_000;
/** A carrier that hangs delays a rider's bundle this long. */
const RIDE_MS_MAX = 2_500;
/** With more nodes, a machine has several carriers. So a bundle has less than 32 MB of parcels. */
const GROUP_NODES_MAX = 32;
const NOTHING = new Uint8Array();

const count = integer(0, Number.MAX_SAFE_INTEGER);
/** Names a timeline and its bucket. Two nodes may be at different topologies. */
const destination = text(1, 8_192);
const offer = object({ parcel, entryBytes: count });
const storedParcel = object({ destination, number: count, entryBytes: count });

/** A carrier waits for this node's next bundle. */
export interface Call {
  readonly carrier: NodeId;
  /** Returns the bytes of all entries in the upload, or `undefined` if the node must store its bundle by itself. */
  answer(number: number, bytes: Uint8Array, entryBytes: number): Promise<number | undefined>;
  /** Lets the carrier go on without an answer, and stops waiting for it. */
  end(): void;
}

/** The riders have answered a call. */
export interface Answers {
  readonly parcels: readonly Parcel[];
  /** The entries in the parcels weigh this much. */
  readonly entryBytes: number;
  /** Call it once the bucket has the parcels, with the bytes of the carrier's own entries. */
  confirm(ownBytes: number): void;
}

export interface SharedUploadsOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly peers: Pick<Peers, 'connected'>;
  readonly requests: ShelfRequests;
  topology(): Topology;
  /** It must end the call sooner or later. */
  called(call: Call): void;
  /** A rider has something to ship. */
  callRequested(): void;
}

export class SharedUploads {
  readonly #o: SharedUploadsOptions;
  #known: { readonly topology: Topology; readonly group: readonly NodeId[] } | undefined;
  #riding: { readonly destination: string; readonly number: number; end(entryBytes?: number): void } | undefined;

  constructor(options: SharedUploadsOptions) {
    this.#o = options;
    const { requests, callRequested } = options;
    requests.serve(CALL_TOPIC, async (body, from) =>
      from === this.carrier && decodeWith(destination, body) === this.#destination ? this.#answer(from) : NOTHING,
    );
    requests.serve(STORED_TOPIC, async (body) => {
      const [stored, riding] = [decodeWith(storedParcel, body), this.#riding];
      if (riding?.destination === stored.destination && riding.number === stored.number) riding.end(stored.entryBytes);
      return NOTHING;
    });
    requests.serve(REQUEST_TOPIC, async () => {
      callRequested();
      return NOTHING;
    });
  }

  /** It's `null` for a node that stores its own bundles. */
  get carrier(): NodeId | null {
    const { self, peers } = this.#o;
    return this.#group.find((node) => node < self && peers.connected(node)) ?? null;
  }

  get riders(): readonly NodeId[] {
    const { self, peers } = this.#o;
    return this.carrier === null ? this.#group.filter((node) => node > self && peers.connected(node)) : [];
  }

  /** Returns the parcels that come in time. */
  async call(timeline: string): Promise<Answers> {
    const [{ requests, topology }, to] = [this.#o, this.#destination];
    // An upload may have hung until the riders have begun another timeline.
    const answers = (timeline === timelineOf(topology()) ? this.riders : []).map(async (node) => {
      const reply = await requests.ask(node, CALL_TOPIC, encodeWith(destination, to), CALL_MS_MAX);
      return reply === undefined || reply.length === 0 ? [] : [{ ...decodeWith(offer, reply), node }];
    });
    const offers = (await Promise.all(answers)).flat();
    const parcels = offers.map((each) => ({ ...each.parcel, node: each.node }));
    const entryBytes = offers.reduce((sum, each) => sum + each.entryBytes, 0);
    const confirm = (ownBytes: number): void => {
      for (const { node, number } of parcels) {
        const stored = { destination: to, number, entryBytes: entryBytes + ownBytes };
        void requests.ask(node, STORED_TOPIC, encodeWith(storedParcel, stored), CALL_MS_MAX);
      }
    };
    return { parcels, entryBytes, confirm };
  }

  /** Asks the carrier for a call at its next tick. */
  requestCall(): void {
    const { carrier } = this;
    if (carrier !== null) void this.#o.requests.ask(carrier, REQUEST_TOPIC, NOTHING, CALL_MS_MAX);
  }

  get #destination(): string {
    const topology = this.#o.topology();
    return JSON.stringify([timelineOf(topology), topology.backupId, topology.backup?.to]);
  }

  get #group(): readonly NodeId[] {
    const [{ self }, topology] = [this.#o, this.#o.topology()];
    if (this.#known?.topology !== topology)
      this.#known = { topology, group: uploadGroups(topology).find((group) => group.includes(self)) ?? [] };
    return this.#known.group;
  }

  #answer(carrier: NodeId): Promise<Uint8Array> {
    const [{ self: node, clock, called }, to] = [this.#o, this.#destination];
    const [reply, ride] = [Promise.withResolvers<Uint8Array>(), Promise.withResolvers<number | undefined>()];
    const end = (entryBytes?: number): void => {
      cancel();
      reply.resolve(NOTHING);
      ride.resolve(entryBytes);
    };
    const cancel = clock.wakeAt(clock.monotonicMs() + RIDE_MS_MAX, () => end());
    const answer: Call['answer'] = (number, bytes, entryBytes) => {
      this.#riding = { destination: to, number, end };
      reply.resolve(encodeWith(offer, { parcel: { node, number, bytes }, entryBytes }));
      return ride.promise;
    };
    called({ carrier, answer, end: () => end() });
    return reply.promise;
  }
}

/** Returns the nodes that share an upload, each group by rising IDs. Nodes with the same `host` share a machine. */
export function uploadGroups(topology: Topology): readonly (readonly NodeId[])[] {
  const shipping = new Set(shippingNodes(topology));
  const nodes = topology.nodes.filter(({ id }) => shipping.has(id)).toSorted((a, b) => a.id - b.id);
  return [...Map.groupBy(nodes, ({ host }) => host).values()].flatMap((here) => {
    const ids = here.map(({ id }) => id);
    return [...Map.groupBy(ids, (_, at) => Math.floor(at / GROUP_NODES_MAX)).values()];
  });
}
