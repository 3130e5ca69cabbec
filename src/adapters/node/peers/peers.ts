// Keeps the authenticated, bounded links between a world's nodes, and redials broken ones.
//
// It implements the `Peers` port. Two nodes have at most one link, which carries frames both ways. If both dial, the
// node with the lower ID lets only one call become a link.
// A second link from the same dialler replaces the first, which that node must have lost.
// Invariants: the listener gets nothing from a connection before its handshake succeeds. For each node, `up` and `lost`
// alternate.
import { createServer, type Server, type Socket } from 'node:net';

import type { NodeId } from '../../../base/id.ts';
import { noteLimit } from '../../../base/reached-limits.ts';
import { nextTickMs } from '../../../base/ticks.ts';
import type { Dialler, Logger, PeerListener, Peers } from '../../../runtime/ports.ts';
import { encodeFrames, FrameWriter } from '../../../wire/peers/frame.ts';
import type { Claim } from '../../../wire/peers/incarnation.ts';
import { systemClock } from '../clock.ts';
import type { FaultGate } from './fault-gate.ts';
import { isLoopback } from '../../../base/host.ts';
import type { NodeUse } from './keepalive.ts';
import { listen } from '../http/listen.ts';
import { addressTowards, Handshake, type Obstacle, obstacleTo } from './peer-handshake.ts';
import { codesOf, dismiss, introduce, type Introduction } from './peer-introduction.ts';
import { PeerLink } from './peer-link.ts';
import { PLAIN, type Wire } from './peer-wire.ts';
import { rareLogger } from '../log.ts';

/** Accepted connections that are not proved; beyond it the oldest makes room. A larger world allows one for each node. */
const UNPROVED_MAX = 64;
/** Each side says so often that it lives, unless it has just said something else or the link rests. */
const ALIVE_EVERY_MS = 100;
/** A link over which nothing came for so long leads nowhere, though nobody has closed it. */
const SILENT_MS_MAX = 350;
/**
 * After so long it is given up and dialled anew. Where packets were lost, TCP waits twice as long before each
 * further try: a link that was cut for four seconds stayed dead for three more after it was whole again.
 */
const GIVEN_UP_MS = 1_000;
/** Half way round the planet and back is a third of it. A lost first packet is sent again after a second. */
const CONNECT_MS_MAX = 700;
const REDIAL_MS_MIN = 20;
const REDIAL_MS_MAX = 500;
/** A node that was never there after so long may have been given a wrong address. */
const AWAITED_MS_MAX = 10_000;
/** Whoever was cut off while a node was replaced learns of its successor within two looks of its supervisor. */
const LEARNED_MS_MAX = 3_000;

export interface PeersOptions {
  readonly self: NodeId;
  readonly world: string;
  readonly key: Uint8Array;
  readonly listen: { readonly host: string; readonly port: number };
  /** Every node of the world; only these are let in. A secure wire needs their names. */
  readonly nodes: readonly PeerPlan[];
  /** Whom this node keeps a link with of its own accord. */
  readonly dial: readonly NodeId[];
  /** The data folder that this node speaks for, and those that it met others with. */
  readonly folders?: PeerFolders;
  /** Where an operator may put faults on the links; none for a node without a supervisor. */
  readonly gate?: FaultGate;
  /** Names the entries that this node skips. It's part of the key, so only nodes that skip the same can connect. */
  readonly skipMark?: () => string;
  /** Plain TCP when not said. */
  readonly wire?: Wire;
  readonly logger: Logger;
}

export interface PeerPlan {
  readonly id: NodeId;
  readonly name?: string;
  /** The node's certificates of lower generations are revoked. */
  readonly generationMin?: number;
  readonly host: string;
  readonly port: number;
}

export interface PeerFolders {
  readonly own: Claim;
  /** Whether a node that proved who it is may be heard. */
  admits(node: NodeId, claim: Claim): boolean;
  /** The frame that tells whoever is not admitted why. */
  refusal(node: NodeId, claim: Claim): Uint8Array;
}

/**
 * Opens the port; links come up once `listen` was called, and connections before it are turned
 * away. `send` keeps the frame until `flush`: it must not change meanwhile. Rejects with
 * `StartError` when the port can't be opened.
 */
export async function openPeers(options: PeersOptions): Promise<OpenedPeers> {
  const peers = new TcpPeers(options);
  const port = await peers.open();
  return Object.assign(peers, { port });
}

export interface OpenedPeers extends Peers {
  readonly port: number;
  /** Nodes were replaced: links to whoever is not among `nodes` end, and new ones are let in. */
  adopt(nodes: readonly PeerPlan[]): void;
  /**
   * Also listens at this host, and uses `wire` there and for all further calls. Links that stand go on. The former
   * address keeps its wire, so a plain one stays on loopback. Rejects with `StartError` if the port can't be opened.
   */
  listenAt(host: string, wire: Wire): Promise<void>;
  /** Closes the links to the nodes with these names, or to all. They are dialled again. */
  reconnect(names?: readonly string[]): void;
}

/** What is known of one other node. */
interface Peer {
  readonly id: NodeId;
  readonly name: string;
  readonly generationMin: number;
  host: string;
  readonly port: number;
  dialled: boolean;
  link: PeerLink | undefined;
  /** A connection that we dialled and that is not yet proved. */
  attempt: Socket | undefined;
  /** Its own call, which this node has answered and which isn't proved yet. This node doesn't dial meanwhile. */
  answered?: Socket | undefined;
  /** These answer the calls in its name once `attempt` has ended. Each belongs to an unproved connection. */
  readonly waiting: Set<() => void>;
  redial: NodeJS.Timeout | undefined;
  failures: number;
  /** A link stood, and that nobody listens there since has not been told. */
  stood: boolean;
  /** A link stood, and nothing worse than its absence was seen since; or another one says why it is not there yet. */
  wasThere: boolean;
  /** Since when there is no link. */
  soughtSinceMs: number;
}

class TcpPeers implements Peers {
  readonly #options: PeersOptions;
  #wire: Wire;
  #host: string;
  readonly #rare: Logger;
  readonly #servers: Server[] = [];
  readonly #peers = new Map<NodeId, Peer>();
  readonly #unproved = new Set<Socket>();
  readonly #writer = new FrameWriter();
  /** Links with frames to flush. */
  readonly #written = new Set<PeerLink>();
  #listener: PeerListener | undefined;
  #cancelAlive: (() => void) | undefined;
  #saidAliveMs = 0;
  #closed = false;
  #isOnDemand = false;
  #isUnused: () => boolean = () => false;
  readonly dialler: Dialler = {
    dialOnDemand: () => {
      this.#isOnDemand = true;
      for (const peer of this.#peers.values()) peer.dialled = false;
    },
    dial: (to) => this.#want(this.#peers.get(to)),
    hangUp: (to) => this.#hangUp(this.#peers.get(to)),
  };

  constructor(options: PeersOptions) {
    this.#options = options;
    this.#wire = options.wire ?? PLAIN;
    this.#rare = rareLogger(options.logger);
    this.#host = options.listen.host;
    for (const plan of options.nodes) this.#know(plan, { dialled: options.dial.includes(plan.id), wasThere: false });
    options.gate?.attach({
      pass: (to, frame) => this.#pass(to, frame),
      reset: (to) => this.#peers.get(to)?.link?.close('reset-by-operator'),
      changed: () => this.#dialAll(),
    });
  }

  async open(host: string = this.#host, wire: Wire = this.#wire): Promise<number> {
    const server = createServer((socket) => this.#accept(socket, wire));
    const port = await listen(server, { ...this.#options.listen, host, setting: 'peerPort in the topology' });
    this.#servers.push(server);
    server.on('error', (cause) => {
      this.#rare.log('error', 'peer-accept-failed', { cause: cause.message });
    });
    return port;
  }

  async listenAt(host: string, wire: Wire): Promise<void> {
    await this.open(host, wire);
    [this.#host, this.#wire] = [host, wire];
    this.#dialAll();
  }

  listen(listener: PeerListener): void {
    this.#listener = listener;
    this.#saidAliveMs = performance.now();
    this.#sayAliveLater();
    for (const peer of this.#peers.values()) peer.soughtSinceMs = performance.now();
    this.#dialAll();
  }

  restWhile(isUnused: () => boolean): void {
    this.#isUnused = isUnused;
  }

  adopt(nodes: readonly PeerPlan[]): void {
    const kept = new Set(nodes.map(({ id }) => id));
    const gone = [...this.#peers.values()].filter(({ id }) => !kept.has(id));
    for (const peer of gone) {
      this.#peers.delete(peer.id);
      clearTimeout(peer.redial);
      peer.attempt?.destroy();
      peer.link?.close('replaced-for-good');
    }
    // Its machine may be started much later: the supervisors tell what is awaited.
    const dialled = !this.#isOnDemand;
    for (const plan of nodes) {
      const known = this.#peers.get(plan.id);
      if (known === undefined) this.#know(plan, { dialled, wasThere: true });
      else if (isLoopback(known.host) && !isLoopback(plan.host)) known.host = plan.host;
    }
    this.#dialAll();
  }

  reconnect(names?: readonly string[]): void {
    this.flush();
    for (const socket of this.#unproved) socket.destroy();
    for (const { name, attempt, link } of this.#peers.values()) {
      if (names?.includes(name) === false) continue;
      attempt?.destroy();
      link?.close('reconnecting');
    }
  }

  send(to: NodeId, frame: Uint8Array): void {
    const { gate } = this.#options;
    if (gate?.isOpen === false && gate.keeps(to, frame)) return;
    this.#send(to, frame);
  }

  #send(to: NodeId, frame: Uint8Array): void {
    const link = this.#peers.get(to)?.link;
    if (link === undefined) return;
    if (link.queue(frame)) return void this.#written.add(link);
    noteLimit('link-queue');
    this.#rare.log('warn', 'peer-frame-dropped', { peer: to, cause: 'queue-full' });
  }

  flush(): void {
    if (this.#written.size === 0) return;
    for (const link of this.#written) link.flush(this.#writer);
    this.#written.clear();
    this.#writer.forget();
  }

  connected(to: NodeId): boolean {
    const link = this.#peers.get(to)?.link;
    return link !== undefined && link.silentMs(performance.now()) < SILENT_MS_MAX;
  }

  stands(to: NodeId): boolean {
    return this.#peers.get(to)?.link !== undefined;
  }

  /** What was flushed before still leaves, if the other side takes it at once. Reports no loss. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#cancelAlive?.();
    this.#options.gate?.close();
    const ended = this.#servers.map((server) => new Promise((resolve) => server.close(resolve)));
    for (const socket of this.#unproved) socket.destroy();
    for (const peer of this.#peers.values()) {
      clearTimeout(peer.redial);
      peer.attempt?.destroy();
      peer.link?.close('leaving');
    }
    await Promise.all(ended);
  }

  #know({ id, name = '', generationMin = 0, host, port }: PeerPlan, o: Pick<Peer, 'dialled' | 'wasThere'>): void {
    if (id === this.#options.self) return;
    const fresh = { link: undefined, attempt: undefined, redial: undefined, failures: 0, stood: false };
    const waiting = new Set<() => void>();
    this.#peers.set(id, {
      id,
      name,
      generationMin,
      host,
      port,
      waiting,
      soughtSinceMs: performance.now(),
      ...fresh,
      ...o,
    });
  }

  #want(peer: Peer | undefined): boolean {
    if (peer === undefined) return false;
    if (!peer.dialled) {
      peer.dialled = true;
      peer.failures = 0;
      peer.soughtSinceMs = performance.now();
    }
    if (this.#listener !== undefined) this.#dial(peer);
    return !this.#isBarred(peer.id);
  }

  /** An attempt that is under way goes on. If it succeeds, the link is closed as unused later. */
  #hangUp(peer: Peer | undefined): void {
    if (peer === undefined) return;
    peer.dialled = false;
    peer.stood = false;
    clearTimeout(peer.redial);
    peer.link?.close('unused');
  }

  #sayAliveLater(): void {
    this.#cancelAlive = systemClock.wakeAt(nextTickMs(systemClock.monotonicMs(), ALIVE_EVERY_MS), () => {
      this.#sayAliveLater();
      this.#sayAlive();
    });
  }

  #sayAlive(): void {
    const [nowMs, use] = [performance.now(), this.#use()];
    const sinceMs = nowMs - this.#saidAliveMs;
    this.#saidAliveMs = nowMs;
    // Who stood still himself has not read yet what came meanwhile.
    const stoodStill = sinceMs > 2 * ALIVE_EVERY_MS;
    for (const { id, link } of this.#peers.values()) {
      if (link === undefined) continue;
      const keepalive = link.dueKeepalive(use, nowMs);
      if (link.silentMs(nowMs) > GIVEN_UP_MS + link.graceMs && !stoodStill) link.close('silent');
      else if (keepalive !== undefined) this.send(id, keepalive);
    }
    this.flush();
  }

  #use(): NodeUse {
    if (this.#options.gate?.isOpen === false) return 'faulty';
    return this.#isUnused() ? 'unused' : 'used';
  }

  /** A frame that was held back leaves at once: whoever sent it has flushed long ago. */
  #pass(to: NodeId, frame: Uint8Array): void {
    this.#send(to, frame);
    this.flush();
  }

  /** Where a connection is wanted and missing it is tried now. */
  #dialAll(): void {
    if (this.#listener === undefined) return;
    for (const peer of this.#peers.values()) {
      peer.failures = 0;
      this.#dial(peer);
    }
  }

  #accept(socket: Socket, wire: Wire): void {
    if (this.#listener === undefined || this.#closed) {
      socket.destroy();
      return;
    }
    for (const oldest of this.#unproved) {
      if (this.#unproved.size < Math.max(UNPROVED_MAX, this.#peers.size)) break;
      oldest.destroy();
      this.#unproved.delete(oldest);
    }
    this.#unproved.add(socket);
    socket.on('close', () => this.#unproved.delete(socket));
    // The close that follows says it all.
    socket.on('error', () => undefined);
    const from = socket.remoteAddress;
    const heard = (spoken: Socket): void => {
      const handshake = this.#handshake(undefined);
      const ended = (introduction: Introduction): void => {
        this.#unproved.delete(socket);
        if (introduction.kind === 'proved') return this.#join(spoken, introduction, false, wire);
        const { cause } = introduction;
        this.#refuse(cause, from);
        // Only a proved node gets this far with a claimed ID. This node may never dial it, and must still report it.
        const peer = cause === 'too-old' && handshake.claimed ? this.#peers.get(handshake.claimed) : undefined;
        if (peer !== undefined) this.#missed(peer, obstacleTo(peer, { cause, errors: [], isConnected: true }));
      };
      introduce(spoken, handshake, ended, (answer) => this.#answer(spoken, handshake, answer));
    };
    wire.accept(socket, heard, (cause) => this.#refuse(cause, from));
  }

  /**
   * A caller sends frames as soon as it has the answer. They would be lost if this node's own call replaced that link.
   * So the two calls take turns. A hello proves nothing, so it never ends this node's call, and delays it only once.
   */
  #answer(socket: Socket, { claimed }: Handshake, answer: () => void): void {
    const peer = claimed === undefined ? undefined : this.#peers.get(claimed);
    if (peer === undefined || peer.id < this.#options.self) return answer();
    const takeTurn = (): void => {
      if (socket.destroyed) return;
      peer.answered ??= socket;
      if (peer.link?.dialled === true) peer.link.whenConfirmed(answer);
      else answer();
    };
    socket.once('close', () => {
      peer.waiting.delete(takeTurn);
      if (peer.answered !== socket) return;
      peer.answered = undefined;
      this.#dial(peer);
    });
    if (peer.attempt === undefined) takeTurn();
    else peer.waiting.add(takeTurn);
  }

  #dial(peer: Peer): void {
    if (this.#closed || !peer.dialled || peer.link !== undefined || this.#peers.get(peer.id) !== peer) return;
    if (peer.attempt !== undefined || peer.answered !== undefined || this.#isBarred(peer.id)) return;
    clearTimeout(peer.redial);
    const { host, port } = peer;
    const localAddress = addressTowards(host, this.#host);
    const address = { host, port, noDelay: true, ...(localAddress && { localAddress }) };
    const wire = this.#wire;
    const socket = wire.dial(address, peer.name);
    peer.attempt = socket;
    const begunMs = performance.now();
    const handshake = this.#handshake(peer.id);
    const connecting = setTimeout(() => socket.destroy(), CONNECT_MS_MAX);
    let errors: readonly string[] = [];
    let isConnected = false;
    socket.once('error', (cause) => {
      errors = codesOf(cause);
    });
    socket.once('connect', () => {
      isConnected = true;
      clearTimeout(connecting);
    });
    socket.once(wire.opened, () => socket.write(handshake.hello()));
    introduce(socket, handshake, (introduction) => {
      clearTimeout(connecting);
      peer.attempt = undefined;
      if (introduction.kind === 'proved') this.#join(socket, introduction, true, wire);
      for (const takeTurn of peer.waiting) takeTurn();
      peer.waiting.clear();
      if (introduction.kind === 'proved' || !peer.dialled) return;
      peer.failures += 1;
      if (this.#isOnDemand && !this.#closed) this.#listener?.missed?.(peer.id);
      const { cause } = introduction;
      this.#missed(peer, obstacleTo(peer, { cause, errors, isConnected }));
      this.#redialLater(peer, performance.now() - begunMs);
    });
  }

  /** A node that does not run, or not yet, is no fault of the operator's. */
  #missed(peer: Peer, { text, isAbsence, isRefusal, mayPass }: Obstacle): void {
    if (isRefusal) this.#gone(peer);
    const soughtMs = performance.now() - peer.soughtSinceMs;
    const isAwaited = soughtMs < (mayPass === true ? LEARNED_MS_MAX : AWAITED_MS_MAX);
    const isExpected = (isAbsence && peer.wasThere) || ((isAbsence || mayPass === true) && isAwaited);
    if (this.#closed || isExpected || this.#peers.get(peer.id) !== peer) return;
    peer.wasThere = false;
    this.#rare.log('warn', 'peer-unreachable', { peer: peer.id, cause: text });
    this.#listener?.unreachable?.(peer.id, text);
  }

  /**
   * Doubling from 20 ms to half a second since the last attempt began, less a random part, so that nodes do
   * not knock in step.
   */
  #redialLater(peer: Peer, passedMs: number = 0): void {
    if (this.#closed || !peer.dialled) return;
    clearTimeout(peer.redial);
    const wholeMs = Math.min(REDIAL_MS_MIN * 2 ** Math.min(peer.failures, 10), REDIAL_MS_MAX);
    const waitMs = wholeMs * (0.5 + Math.random() / 2) - passedMs;
    peer.redial = setTimeout(() => this.#dial(peer), Math.max(REDIAL_MS_MIN / 2, waitMs));
  }

  #handshake(dialled: NodeId | undefined): Handshake {
    const { self, world, skipMark } = this.#options;
    const key = Buffer.concat([this.#options.key, Buffer.from(skipMark?.() ?? '')]);
    const knows = (node: NodeId): boolean => this.#peers.has(node) && !this.#isBarred(node);
    const claim = this.#options.folders?.own;
    return new Handshake({ self, world, key, dialled, knows, ...(claim === undefined ? {} : { claim }) });
  }

  #refuse(cause: string, from: NodeId | string | undefined): void {
    // Somebody has only looked at the port, or a node has given its call up.
    const level = cause === 'closed' ? 'debug' : 'warn';
    this.#rare.log(level, 'peer-refused', { cause, from });
  }

  #join(socket: Socket, proved: Extract<Introduction, { kind: 'proved' }>, dialled: boolean, wire: Wire): void {
    const peer = this.#peers.get(proved.node);
    if (peer !== undefined && !wire.isOf(socket, peer.name, peer.generationMin)) {
      this.#refuse('other-certificate', proved.node);
      socket.destroy();
      this.#redialLater(peer);
      return;
    }
    const { folders } = this.#options;
    if (folders?.admits(proved.node, proved.claim) === false) {
      this.#refuse('other-folder', proved.node);
      dismiss(socket, encodeFrames([folders.refusal(proved.node, proved.claim)]));
      if (peer !== undefined) this.#redialLater(peer);
      return;
    }
    const older = peer?.link;
    const isUnwanted = this.#closed || this.#isBarred(proved.node);
    if (peer === undefined || isUnwanted || (older && !this.#replaces(older, dialled))) {
      socket.destroy();
      return;
    }
    older?.close('replaced');
    const link = new PeerLink({
      node: peer.id,
      dialled,
      socket,
      received: (frame) => this.#listener?.received(peer.id, frame),
      closed: (closed, cause) => this.#part(peer, closed, cause),
    });
    peer.link = link;
    peer.answered = undefined;
    peer.stood = true;
    peer.wasThere = true;
    peer.failures = 0;
    clearTimeout(peer.redial);
    this.#options.logger.log(this.#isOnDemand ? 'debug' : 'info', 'peer-up', { peer: peer.id, dialled });
    this.#listener?.up(peer.id);
    link.read(proved.rest);
  }

  /** Cut links have no new connections; the gate says when they may come up again. */
  #isBarred(node: NodeId): boolean {
    return this.#options.gate?.bars(node) === true;
  }

  /** Both sides must choose alike, whichever of two links each of them saw first. */
  #replaces(older: PeerLink, dialled: boolean): boolean {
    if (older.dialled === dialled) return true;
    return dialled === this.#options.self < older.node;
  }

  /** Said once of each link that stood: a node that never came has not gone. */
  #gone(peer: Peer): void {
    if (!peer.stood || peer.link !== undefined || this.#closed) return;
    peer.stood = false;
    this.#options.logger.log('info', 'peer-gone', { peer: peer.id });
    this.#listener?.refused?.(peer.id);
  }

  #part(peer: Peer, link: PeerLink, cause: string): void {
    this.#written.delete(link);
    peer.link = undefined;
    peer.soughtSinceMs = performance.now();
    if (this.#closed) return;
    this.#redialLater(peer);
    this.#listener?.lost(peer.id);
    // The listener has hung up by now if the link was only unused.
    const isUnused = this.#isOnDemand && !peer.dialled;
    this.#options.logger.log(isUnused ? 'debug' : 'info', 'peer-lost', { peer: peer.id, cause });
  }
}
