// A new world on the simulator's clocks, links and disks. Its nodes and its players' clients are the shipped ones.
//
// `calls.ts` plays in it. Nothing goes wrong here, and each message takes a millisecond.
import type { NodeId } from '../../src/base/id.ts';
import { Random } from '../../src/base/random.ts';
import { connect, type Player, type Socket, type SocketConstructor } from '../../src/client/index.ts';
import { Checkpoints } from '../../src/runtime/checkpoints.ts';
import type { CopyStorage } from '../../src/runtime/copy-journal.ts';
import { Journal } from '../../src/runtime/journal.ts';
import type { Clock, Peers, PlayerLink, PlayerListener, Secrets } from '../../src/runtime/ports.ts';
import type { NodePorts } from '../../src/services/core/node-role.ts';
import { startWorldNode, type WorldNode } from '../../src/services/node.ts';
import { Incarnations } from '../../src/services/topology/incarnations.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import { EventQueue, MachineClock } from '../../src/sim/machine/queue.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { Network } from '../../src/sim/machine/network.ts';
import { VirtualProcess } from '../../src/sim/machine/process.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import { apart, belonging, received } from './follow.ts';

const LINK_US = 1_000;
/** A timer this short waits for others to join. A longer one is a deadline or a heartbeat, which belongs to no call. */
const SOON_MS = 5;
const WAIT_MS_MAX = 30_000;

export class TracedWorld {
  readonly topology: Topology = withAllFeatures(seedTopology({ world: 'traced' }), []);
  readonly nodes: Map<NodeId, WorldNode> = new Map();
  readonly #queue = new FollowedQueue();
  readonly #random = new Random('traces');
  readonly #network = new Network({
    queue: this.#queue,
    random: this.#random,
    latencyUs: () => LINK_US,
    jitterUsMax: 0,
    lost: 0,
    doubled: 0,
    isDatagram: () => false,
    sent() {},
    arrived() {},
  });

  async start(): Promise<void> {
    for (const { id } of this.topology.nodes) this.#startNode(id);
    await this.#until(() => [...this.nodes.values()].every((node) => node.isReady()));
  }

  /** What the promise comes to, once the world has come so far. */
  async of<Value>(promise: Promise<Value>): Promise<Value> {
    let isOver = false;
    const over = (): void => void (isOver = true);
    promise.then(over, over);
    await this.#until(() => isOver);
    return promise;
  }

  async pass(ms: number): Promise<void> {
    const untilUs = this.#queue.nowUs + ms * 1_000;
    while (this.#queue.step(untilUs)) await Promise.resolve();
    // Whatever the clients' promises bring about comes now.
    await new Promise((resolve) => setImmediate(resolve));
  }

  /** A player with holdings, whose client is linked with this node. */
  enter(name: string, gateway: NodeId): Promise<Player<unknown>> {
    const players = this.nodes.get(gateway)?.players;
    if (players === undefined) throw new Error(`players can't connect to node ${gateway}`);
    const WebSocket = this.#socketsTo(players, { name, gateway });
    return this.of(connect('ws://127.0.0.1:1', { WebSocket }).enter({ name, password: 'long enough' }));
  }

  async #until(isTrue: () => boolean): Promise<void> {
    for (let ms = 0; !isTrue(); ms++) {
      if (ms > WAIT_MS_MAX) throw new Error('the traced world stands still');
      await this.pass(1);
    }
  }

  #startNode(node: NodeId): void {
    const { topology } = this;
    const life = new VirtualProcess({
      node,
      queue: this.#queue,
      random: this.#random,
      machine: new MachineClock(this.#queue, { driftPpm: 0, skewMs: 0 }),
      timerLateUsMax: 0,
      watcher: {
        stepping() {},
        stepped() {},
        ended(_life, cause) {
          throw cause;
        },
      },
    });
    life.take('start', () => {
      const ports = this.#portsOf(life);
      this.nodes.set(
        node,
        startWorldNode({ topology, features: stockFeatures, studio: undefined, node, ports }, 'traced'),
      );
    });
  }

  #portsOf(life: VirtualProcess): NodePorts {
    const { node } = life;
    const random = this.#random.split(`node ${node}`);
    const entropy = { bytes: (count: number) => Uint8Array.from({ length: count }, () => random.integer(0, 255)) };
    const store = { found: () => undefined, keep() {} };
    return {
      clock: followedClock(life.clock),
      entropy,
      logger: { log() {} },
      peers: followedPeers(this.#network.join(life), node),
      incarnations: new Incarnations({ topology: this.topology, self: node, store, entropy }),
      secrets: plainSecrets,
      machine: { pid: node, residentBytes: () => 0 },
      openStorage: openDisk,
      openCopy: openDisk,
      openStore: openDisk,
      setCopyAside() {},
      loadLand: () => () => true,
      fail: (cause) => life.end(cause),
    };
  }

  /** Sockets of one player, each a link in virtual time. */
  #socketsTo(
    players: PlayerListener,
    { name, gateway }: { readonly name: string; readonly gateway: NodeId },
  ): SocketConstructor {
    const queue = this.#queue;
    let links = 0;
    const arrives = (actor: string | NodeId, work: () => void): void =>
      void queue.after(LINK_US, () => received(actor, work));
    return class implements Socket {
      binaryType = '';
      readonly bufferedAmount = 0;
      readonly #listeners = new Map<string, (event: never) => void>();
      readonly #link: PlayerLink = {
        number: ++links,
        sendText: (data) => this.#hears('message', { data }),
        sendBinary: (bytes) => this.#hears('message', { data: bytes.slice().buffer }),
        queuedBytes: () => 0,
        close: (code) => void this.#hears('close', { code }),
      };

      constructor() {
        arrives(gateway, () => {
          players.opened(this.#link);
          this.#hears('open', {});
        });
      }

      send(data: string | Uint8Array): void {
        arrives(gateway, () =>
          typeof data === 'string' ? players.text(this.#link, data) : players.binary(this.#link, data),
        );
      }

      close(): void {
        arrives(gateway, () => players.closed(this.#link));
      }

      addEventListener(type: string, listener: (event: never) => void): void {
        this.#listeners.set(type, listener);
      }

      #hears(type: string, event: object): true {
        arrives(name, () => this.#listeners.get(type)?.(event as never));
        return true;
      }
    };
  }
}

/** Keeps together what comes of one call. */
class FollowedQueue extends EventQueue {
  override at(atUs: number, happen: () => void): ReturnType<EventQueue['at']> {
    return super.at(atUs, belonging(happen));
  }

  override soon(happen: () => void): void {
    super.soon(belonging(happen));
  }
}

function followedClock(clock: Clock): Clock {
  return {
    ...clock,
    // A process does all that it has deferred in one go.
    defer: (run) => clock.defer(belonging(run)),
    wakeAt(atMs, wake) {
      const isSoon = atMs - clock.monotonicMs() <= SOON_MS;
      return isSoon ? clock.wakeAt(atMs, wake) : apart(() => clock.wakeAt(atMs, wake));
    },
  };
}

function followedPeers(peers: Peers, self: NodeId): Peers {
  const listen: Peers['listen'] = (listener) =>
    peers.listen({ ...listener, received: (from, frame) => received(self, () => listener.received(from, frame)) });
  return { ...peers, listen };
}

function openDisk(): CopyStorage {
  const disk = new VirtualDisk();
  return { disk, ...Journal.open(disk), checkpoints: new Checkpoints(disk) };
}

const plainSecrets: Secrets = {
  hashPassword: (password) => Promise.resolve(new TextEncoder().encode(password)),
  verifyPassword: () => Promise.resolve(true),
  sign: () => Uint8Array.of(1),
  verify: () => true,
  digest: (text) => text,
};
