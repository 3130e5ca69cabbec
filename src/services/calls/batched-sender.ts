// Sends requests, answers and notices to nodes in batches, outside of the groups' own loop; a node is one of them to itself.
//
// Everything that one run of the event loop produced leaves together: under load that is one write
// per link instead of one per message, and an idle node loses no time by it.
import type { NodeId } from '../../base/id.ts';
import type { Notice } from '../../protocols/state-machine.ts';
import { type Clock, isLinked, type PeerListener, type Peers } from '../../runtime/ports.ts';
import { encodePeerMessage } from '../../wire/peers/peer.ts';

/** Clients send their steps 35 to 50 ms before a tick, so this wait rarely makes one miss it. */
export const GATHER_MS = 5;

/** For frames that nobody repeats in time. A link falls silent when either end pauses, and still delivers afterwards. */
export const EVEN_IF_SILENT = true;

/** The way to players by relays: see `links/pushes.ts`. */
export interface RelayedPushes {
  readonly areRelayed: boolean;
  notify(notice: Notice): void;
}

export class BatchedSender {
  readonly pushes: RelayedPushes | undefined;
  readonly #clock: Clock;
  readonly #peers: Peers;
  #flushDue = false;
  #gathersUntilMs = -Infinity;
  #isGathering = false;

  constructor(clock: Clock, peers: Peers, pushes?: RelayedPushes) {
    this.pushes = pushes;
    this.#clock = clock;
    this.#peers = peers;
  }

  /**
   * Hands a frame to the link; false when there is none at this moment, and nothing was sent. A silent link counts as
   * none, unless the caller passes `EVEN_IF_SILENT`.
   */
  send(to: NodeId, frame: Uint8Array, evenIfSilent: boolean = false): boolean {
    if (!this.#peers.connected(to) && !(evenIfSilent && this.#peers.stands?.(to) === true)) return false;
    this.#peers.send(to, frame);
    if (!this.#flushDue) {
      this.#flushDue = true;
      this.#clock.defer(this.#flush);
    }
    return true;
  }

  /**
   * Sends one of many small frames, such as steps. A frame that closely follows another waits for the next write, and
   * `GATHER_MS` at most. All frames keep their order.
   */
  sendGathered(to: NodeId, frame: Uint8Array): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs >= this.#gathersUntilMs) {
      this.#gathersUntilMs = nowMs + GATHER_MS;
      return void this.send(to, frame);
    }
    if (this.#peers.connected(to)) this.#peers.send(to, frame);
    if (this.#flushDue || this.#isGathering) return;
    this.#isGathering = true;
    this.#clock.wakeAt(this.#gathersUntilMs, () => {
      this.#isGathering = false;
      this.#gathersUntilMs = this.#clock.monotonicMs() + GATHER_MS;
      this.#peers.flush();
    });
  }

  /** Sends a frame that isn't worth a new link. */
  sendIfLinked(to: NodeId, frame: Uint8Array): void {
    if (isLinked(this.#peers, to)) this.send(to, frame);
  }

  readonly #flush = (): void => {
    this.#flushDue = false;
    this.#peers.flush();
  };
}

/**
 * Sends what logs and stores push to players to every region node, since only gateways know who is connected. A region node
 * without a link misses it. In a sparse world, relays know which gateways need it.
 */
export function notifyPlayers(notices: readonly Notice[], sender: BatchedSender, regionNodes: readonly NodeId[]): void {
  const { pushes } = sender;
  for (const notice of notices) {
    if (pushes?.areRelayed === true) {
      pushes.notify(notice);
      continue;
    }
    const frame = noticeFrame(notice);
    for (const node of regionNodes) sender.send(node, frame, EVEN_IF_SILENT);
  }
}

export function noticeFrame({ player, region, push, value }: Notice): Uint8Array {
  return encodePeerMessage({
    kind: 'notice',
    player,
    region: region ?? 0,
    push,
    value: JSON.stringify(value) ?? 'null',
  });
}

/**
 * The links of a node, and one to itself: a caller need not know whether the node that answers is its own. Frames to itself
 * arrive when the loop next runs, as they would over a link.
 */
export function withOwnLink(o: { self: NodeId; clock: Clock; peers: Peers }): Peers {
  const { self, clock, peers } = o;
  let listener: PeerListener | undefined;
  return {
    send(to, frame) {
      if (to !== self) peers.send(to, frame);
      else clock.defer(() => listener?.received(self, frame));
    },
    flush: () => peers.flush(),
    connected: (to) => to === self || peers.connected(to),
    linked: (to) => to === self || isLinked(peers, to),
    stands: (to) => to === self || peers.stands?.(to) === true,
    listen(listening) {
      listener = listening;
      peers.listen(listening);
    },
    close() {
      listener = undefined;
      return peers.close();
    },
  };
}
