// Finds the gateways that this one names to clients: those of its realm with room, the nearest first.
//
// `player-session.ts` asks it at each log-in. While players log in, it asks a few other gateways how much room they
// have. So no node knows all loads, a site that is cut off needs nobody else, and an idle gateway sends nothing.
// Invariant: it names only addresses that an operator has made public, or that lie on the client's own machine.
import { atHost, isLoopback } from '../../base/host.ts';
import type { NodeId } from '../../base/id.ts';
import type { Clock, Peers } from '../../runtime/ports.ts';
import { type GatewayList, NAMED_GATEWAYS_MAX } from '../../wire/clients/gateway-list.ts';
import { encodePeerMessage, type PeerMessage } from '../../wire/peers/peer.ts';
import { BatchedSender } from '../calls/batched-sender.ts';
import type { NodePlan, Topology } from '../topology/topology.ts';
import { nodesOfRealm, realmOfNode } from '../topology/realms.ts';

/** About one core's worth of players who walk. */
export const DEFAULT_PLAYERS_MAX = 4_000;
const ASK_EVERY_MS = 2_000;
/** An answer counts for this long. */
const FRESH_MS = 30_000;
/** Each round asks this many gateways of the own site, and this many others. */
const ASKED_NEAR = 6;
const ASKED_FAR = 2;
/** Round trips within one step count as equally near. */
const NEAR_STEP_MS = 10;

export type RoomMessage = Extract<PeerMessage, { kind: 'room-asked' | 'room' }>;

interface FinderSetting {
  readonly node: NodeId;
  /** As it is at each moment. */
  readonly topology: Topology;
  readonly ports: { readonly clock: Clock; readonly peers: Peers };
}

interface GatewayFinderOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly sender: Pick<BatchedSender, 'send'>;
  topology(): Topology;
  links(): number;
}

/** `links` returns the number of players' connections at this gateway. */
export function openFinder(setting: FinderSetting, links: () => number): GatewayFinder {
  const { clock, peers } = setting.ports;
  const sender = new BatchedSender(clock, peers);
  return new GatewayFinder({ self: setting.node, clock, sender, topology: () => setting.topology, links });
}

interface Heard {
  readonly room: number;
  /** The shortest round trip so far. The first one may include a handshake. */
  readonly roundTripMs: number;
  readonly atMs: number;
}

interface Candidates {
  readonly topology: Topology;
  readonly own: NodePlan | undefined;
  readonly near: readonly NodePlan[];
  readonly far: readonly NodePlan[];
}

export class GatewayFinder {
  readonly #o: GatewayFinderOptions;
  readonly #heard = new Map<NodeId, Heard>();
  /** When each gateway was asked that hasn't answered since. */
  readonly #silent = new Map<NodeId, number>();
  #candidates: Candidates | undefined;
  #others: readonly NodePlan[] | undefined;
  #askedAtMs = -Infinity;
  #rounds = 0;

  constructor(options: GatewayFinderOptions) {
    this.#o = options;
  }

  /** Returns `undefined` if there is nobody to name. */
  list(): GatewayList | undefined {
    const candidates = this.#now();
    this.#askIfDue(candidates);
    const others = (this.#others ??= this.#best(candidates));
    const [first] = others;
    if (first === undefined || candidates.own === undefined) return undefined;
    const hasBetter = (this.#heard.get(first.id)?.room ?? 0) > 0;
    return {
      here: addressOf(candidates.own) ?? '',
      others: others.flatMap((node) => addressOf(node) ?? []),
      // The asking client's own connection is among the links.
      isFull: candidates.own.isDraining === true || (hasBetter && this.#room(candidates) < 0),
    };
  }

  received(from: NodeId, message: RoomMessage): void {
    const { clock, sender } = this.#o;
    const { askedMs } = message;
    if (message.kind === 'room-asked') {
      const room = Math.max(0, this.#room(this.#now()));
      return void sender.send(from, encodePeerMessage({ kind: 'room', askedMs, room }));
    }
    const atMs = clock.monotonicMs();
    const roundTripMs = Math.min(atMs - askedMs, this.#heard.get(from)?.roundTripMs ?? Infinity);
    this.#heard.set(from, { room: message.room, roundTripMs, atMs });
    this.#silent.delete(from);
    this.#others = undefined;
  }

  #room({ own }: Candidates): number {
    if (own === undefined || own.isDraining === true) return 0;
    return (own.playersMax ?? DEFAULT_PLAYERS_MAX) - this.#o.links();
  }

  #now(): Candidates {
    const topology = this.#o.topology();
    if (this.#candidates?.topology === topology) return this.#candidates;
    this.#others = undefined;
    this.#candidates = candidatesIn(topology, this.#o.self);
    const known = new Set(topology.nodes.map(({ id }) => id));
    for (const notes of [this.#heard, this.#silent])
      for (const id of notes.keys()) if (!known.has(id)) notes.delete(id);
    return this.#candidates;
  }

  /** Asks the best half again, and goes through the others in turn. */
  #askIfDue({ near, far }: Candidates): void {
    const { clock, sender } = this.#o;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#askedAtMs < ASK_EVERY_MS) return;
    const best = this.#others?.slice(0, NAMED_GATEWAYS_MAX / 2) ?? [];
    const asked = new Set([
      ...best,
      ...inTurn(near, this.#rounds, ASKED_NEAR),
      ...inTurn(far, this.#rounds, ASKED_FAR),
    ]);
    const frame = encodePeerMessage({ kind: 'room-asked', askedMs: Math.floor(nowMs) });
    for (const { id } of asked) {
      if (!this.#silent.has(id)) this.#silent.set(id, nowMs);
      sender.send(id, frame);
    }
    this.#askedAtMs = nowMs;
    this.#rounds += 1;
    this.#others = undefined;
  }

  /** The own site comes first. Within it, gateways that have answered come before unknown ones. */
  #best({ near, far }: Candidates): readonly NodePlan[] {
    const nowMs = this.#o.clock.monotonicMs();
    const ranked = (nodes: readonly NodePlan[]): readonly NodePlan[] => {
      const speaking = nodes.filter(({ id }) => nowMs - (this.#silent.get(id) ?? nowMs) < ASK_EVERY_MS);
      const rated = speaking.map((node) => {
        const heard = this.#heard.get(node.id);
        if (heard === undefined || nowMs - heard.atMs > FRESH_MS)
          return { node, steps: Number.MAX_SAFE_INTEGER, room: 1 };
        return { node, steps: Math.floor(heard.roundTripMs / NEAR_STEP_MS), room: heard.room };
      });
      return rated
        .filter(({ room }) => room > 0)
        .toSorted((one, other) => one.steps - other.steps || other.room - one.room)
        .map(({ node }) => node);
    };
    // Clients keep two ways out of a site that fails as a whole.
    const [elsewhere, here] = [ranked(far), ranked(near)];
    const kept = here.slice(0, NAMED_GATEWAYS_MAX - Math.min(ASKED_FAR, elsewhere.length));
    return [...kept, ...elsewhere].slice(0, NAMED_GATEWAYS_MAX);
  }
}

/** Each gateway begins with the one after itself, so that they don't all name the same. */
function candidatesIn(topology: Topology, self: NodeId): Candidates {
  const nodes = nodesOfRealm(topology, realmOfNode(topology, self));
  const at = nodes.findIndex(({ id }) => id === self);
  const own = nodes[at];
  const others = [...nodes.slice(at + 1), ...nodes.slice(0, Math.max(at, 0))].filter((node) =>
    isNamedGateway(topology, node),
  );
  return {
    topology,
    own,
    near: others.filter(({ site }) => site === own?.site),
    far: others.filter(({ site }) => site !== own?.site),
  };
}

/** Returns whether clients may be sent to this node. */
export function isNamedGateway({ lost = [] }: Topology, node: NodePlan): boolean {
  return node.kind === 'region' && node.isDraining !== true && !lost.includes(node.id) && addressOf(node) !== undefined;
}

export function addressOf({ url, host, httpPort }: NodePlan): string | undefined {
  return url ?? (isLoopback(host) ? `ws://${atHost(host, httpPort)}/v1/ws` : undefined);
}

function inTurn(nodes: readonly NodePlan[], round: number, count: number): readonly NodePlan[] {
  if (nodes.length <= count) return nodes;
  const from = (round * count) % nodes.length;
  return [...nodes, ...nodes].slice(from, from + count);
}
