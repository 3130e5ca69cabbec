// The whole shipped client in virtual time, for `simulate(world, { walking: true })`.
//
// `player.ts` has one for each player. Only its clock and its WebSocket are simulated. So the player enters, walks and
// sees through the shipped gateway and space, and reconnects as a game does.
import type { Outcome } from '../../base/errors.ts';
import { NO_OPTIONS, type Request } from '../../client/calls.ts';
import type { ClientClock } from '../../client/client-clock.ts';
import { Client } from '../../client/client.ts';
import type { Socket, SocketConstructor } from '../../client/gateway-socket.ts';
import type { HeardCalls } from '../../client/known-calls.ts';
import { askWorld } from '../../client/player.ts';
import type { Proof } from '../../client/proofs.ts';
import type { ClientState } from '../../client/session.ts';
import type { Door } from '../../wire/clients/door.ts';
import { parseServerFrame } from '../../wire/clients/player.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { GatewayLink } from './gateway-link.ts';
import {
  addressOfNode,
  BROKEN,
  nodeAt,
  sessionOptionsOf,
  type SimulatedClientOptions,
  type Waiting,
  wallMsOf,
} from './simulated-client.ts';

type Settle = (outcome: Outcome<unknown>) => void;

export class WalkingClient {
  readonly shipped: Client;
  readonly #o: SimulatedClientOptions;
  readonly #calls: HeardCalls;
  /** The names of the pushes that have come so far. */
  readonly #pushes = new Set<string>();
  #socket: VirtualSocket | undefined;

  constructor(options: SimulatedClientOptions) {
    const { cluster, region, random } = options;
    this.#o = options;
    this.#calls = options.heardCalls;
    const urls = Array.from(new Set([...region.copies, ...cluster.regions.keys()]), (node) =>
      addressOfNode(cluster, node),
    );
    const session = { ...sessionOptionsOf(random), urls, heardCalls: this.#calls, version: options.version };
    // As with `connect(address)`, a client of a world on one node learns of the gateways that come later.
    const findsGateways = urls.length === 1;
    this.shipped = new Client({ ...session, findsGateways }, this.#calls, this.#socketClass(), clockOf(cluster));
    this.shipped.onState((state) => options.changed(state));
  }

  get state(): ClientState {
    return this.shipped.state;
  }

  get realm(): string | undefined {
    return this.shipped.realm;
  }

  get place(): number | undefined {
    return this.shipped.place;
  }

  get door(): Door {
    return this.shipped.door;
  }

  get region(): string | undefined {
    return this.shipped.region;
  }

  get isLosingLink(): boolean {
    return this.#socket?.isClosing === true;
  }

  get token(): string | undefined {
    return this.shipped.session?.token;
  }

  logIn(proof: Proof, settle: Settle, waiting: Waiting = {}): void {
    void this.shipped.prove(proof, waiting).then(settle);
  }

  realms(settle: Settle): void {
    void this.shipped.realms().then(settle);
  }

  travel(realm: string, settle: Settle): void {
    void this.shipped.travel(realm).then(settle);
  }

  call({ call, kind, args }: Omit<Request, 'ticket'>, settle: Settle): void {
    void (kind === 'account' ? this.shipped.askAccount(call, args) : this.ask(call, args)).then(settle);
  }

  /** Makes any call of the world or of `position`. */
  ask(call: string, args: unknown, options: Request['options'] = NO_OPTIONS): Promise<Outcome<unknown>> {
    return askWorld({ client: this.shipped, calls: this.#calls }, call, args, options);
  }

  close(): void {
    this.shipped.close();
  }

  /** Breaks the connection if the gateway has died. */
  checkLink(): void {
    this.#socket?.checkLink();
  }

  #socketClass(): SocketConstructor {
    const options = this.#o;
    const overhear = (text: string): void => this.#listenTo(text);
    const dialled = (socket: VirtualSocket): void => {
      // A client that has a connection dials only to measure a ping.
      if (this.#socket?.isInUse === true) return;
      if (this.#socket !== undefined && this.#socket.node !== socket.node)
        this.#o.moved(this.#socket.node, socket.node);
      this.#socket = socket;
    };
    let links = 0;
    return class extends VirtualSocket {
      constructor(url: string) {
        super(options, nodeAt(options.cluster, url), ++links, overhear);
        dialled(this);
      }
    };
  }

  /** The timeline shows every push, but the client reports only those that have a listener. */
  #listenTo(text: string): void {
    const frame = parseServerFrame(text);
    if (frame.kind !== 'push' || this.#pushes.has(frame.push)) return;
    const { push } = frame;
    this.#pushes.add(push);
    this.shipped.on(push, (value) => this.#o.pushed(push, value));
  }
}

/** Gives a `GatewayLink` the methods of a WebSocket. */
export class VirtualSocket implements Socket {
  binaryType = 'arraybuffer';
  readonly bufferedAmount = 0;
  readonly node: number;
  readonly #listeners = new Map<string, (event: never) => void>();
  readonly #link: GatewayLink | undefined;

  constructor(
    options: Pick<SimulatedClientOptions, 'cluster' | 'delay'>,
    node: number,
    number: number,
    overhear: (text: string) => void,
  ) {
    const { regions, world } = options.cluster;
    const { queue } = world;
    this.node = node;
    const { life, running } = regions.get(node) ?? {};
    if (life === undefined || running?.players === undefined) {
      queue.after(0, () => this.#closed(BROKEN));
      return;
    }
    const gateway = { life, players: running.players };
    this.#link = new GatewayLink(queue, gateway, {
      number,
      delay: options.delay,
      received: (data) => {
        overhear(data);
        this.#report('message', { data });
      },
      binary: ({ buffer: data }) => this.#report('message', { data }),
      closed: (code) => this.#closed(code),
    });
    queue.after(0, () => this.#report('open', {}));
  }

  /** Whether the gateway has closed the link, and the client still listens. */
  get isClosing(): boolean {
    return this.#link?.isClosed === true && this.#listeners.size > 0;
  }

  get isInUse(): boolean {
    return this.#link?.isClosed === false && !this.#link.isDead;
  }

  addEventListener(type: string, listener: (event: never) => void): void {
    this.#listeners.set(type, listener);
  }

  send(data: string | Uint8Array): void {
    this.#link?.send(data);
  }

  close(): void {
    this.#link?.close();
    this.#listeners.clear();
  }

  checkLink(): void {
    if (this.#link?.isDead === true) this.#closed(BROKEN);
  }

  #closed(code: number): void {
    this.#report('close', { code });
    this.#listeners.clear();
  }

  #report(type: string, event: object): void {
    this.#listeners.get(type)?.(event as never);
  }
}

export function clockOf(cluster: Cluster): ClientClock {
  const { queue } = cluster.world;
  return {
    nowMs: () => queue.nowMs,
    wallMs: () => wallMsOf(cluster),
    after(ms, then) {
      const timer = queue.at(queue.nowUs + ms * 1_000, then);
      return () => void (timer.cancelled = true);
    },
  };
}
