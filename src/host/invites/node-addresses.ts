// Keeps a node listening wherever its topology says, so that `bluemarble world invite` restarts no node.
//
// `node-http.ts` has one. On every machine, the loopback addresses of the first machine go on serving players. If their
// node drains, the machine's first region node takes them over. So no proxy needs a change.
import { StartError } from '../../adapters/node/start-error.ts';
import { atHost, isLoopback } from '../../base/host.ts';
import type { Clock, Logger } from '../../runtime/ports.ts';
import { type LocalAddress, networkOf } from '../../services/topology/network.ts';
import { findNode, type NodePlan, type Topology } from '../../services/topology/topology.ts';
import type { ListeningPorts } from '../publish/code-loader.ts';

/** A draining node frees its ports as soon as it has the topology, and its players wait meanwhile. */
const QUICK_MS = 50;
const QUICK_TRIES = 200;
const SLOW_MS = 5_000;

export type HttpAddress = Omit<LocalAddress, 'node'>;

interface Closable {
  close(): Promise<void>;
}

export interface NodeAddressesOptions {
  /** The node as it has started. */
  readonly plan: NodePlan;
  readonly playersPort: number | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  topology(): Topology;
  /** Both throw `StartError` if they can't listen. */
  openHttp(address: HttpAddress): Promise<Closable>;
  openLinks(host: string): Promise<void>;
}

export class NodeAddresses implements ListeningPorts {
  readonly #o: NodeAddressesOptions;
  readonly #servers = new Map<string, Closable>();
  #linksHost: string;
  #isOpen = false;
  #step: Promise<void> = Promise.resolve();
  #cancelRetry: () => void = () => {};

  constructor(options: NodeAddressesOptions) {
    this.#o = options;
    this.#linksHost = options.plan.host;
  }

  /** Throws `StartError` if one of the node's own ports is taken. */
  async open(): Promise<void> {
    for (const address of this.#ownAt(this.#linksHost)) await this.#listen(address);
    this.#isOpen = true;
    this.follow();
    await this.#step;
  }

  async close(): Promise<void> {
    this.#isOpen = false;
    await this.#step;
    this.#cancelRetry();
    const servers = [...this.#servers.values()];
    this.#servers.clear();
    await Promise.all(servers.map((server) => server.close()));
  }

  /** Call it after each change of the topology. It keeps trying the addresses that are taken. */
  follow(tries: number = 0): void {
    const { clock, logger } = this.#o;
    this.#step = this.#step.then(async () => {
      this.#cancelRetry();
      const [cause] = this.#isOpen ? await this.#openMissing() : [];
      if (cause === undefined) return;
      if (tries === QUICK_TRIES) logger.log('warn', 'address-not-opened', { cause });
      const waitMs = tries < QUICK_TRIES ? QUICK_MS : SLOW_MS;
      this.#cancelRetry = clock.wakeAt(clock.monotonicMs() + waitMs, () => this.follow(tries + 1));
    });
  }

  /** Returns a sentence for each address that it couldn't open. */
  async #openMissing(): Promise<readonly string[]> {
    const topology = this.#o.topology();
    const self = findNode(topology, this.#o.plan.id);
    if (self === undefined || networkOf(topology) === undefined) return [];
    const addresses = [...this.#ownAt(self.host), ...localAddressesOf(topology, self, this.#o.playersPort)];
    const wanted = new Set(addresses.map(keyOf));
    // A draining node turns players away, so it must not keep an address that a proxy uses.
    const freed = [...this.#servers].filter(([key]) => !wanted.has(key));
    for (const [key] of freed) this.#servers.delete(key);
    const results = await Promise.allSettled([
      this.#link(self.host),
      ...addresses.map((each) => this.#listen(each)),
      ...freed.map(([, server]) => server.close()),
    ]);
    return results.flatMap((result) => {
      if (result.status === 'fulfilled') return [];
      if (!(result.reason instanceof StartError)) throw result.reason;
      return result.reason.message;
    });
  }

  #ownAt(host: string): readonly HttpAddress[] {
    const { plan, playersPort } = this.#o;
    const forPlayers = playersPort === undefined ? [] : [{ host, port: playersPort, isPublic: true }];
    return [{ host, port: plan.httpPort, isPublic: false }, ...forPlayers];
  }

  async #link(host: string): Promise<void> {
    if (isLoopback(this.#linksHost)) await this.#o.openLinks(host);
    this.#linksHost = host;
  }

  async #listen(address: HttpAddress): Promise<void> {
    const key = keyOf(address);
    if (!this.#servers.has(key)) this.#servers.set(key, await this.#o.openHttp(address));
  }
}

function keyOf({ host, port, isPublic }: HttpAddress): string {
  return `${atHost(host, port)} ${isPublic}`;
}

/** Returns the loopback addresses at which this node serves players. */
function localAddressesOf(
  topology: Topology,
  self: NodePlan,
  playersPort: number | undefined,
): readonly LocalAddress[] {
  const near = topology.nodes.filter(
    (node) => node.host === self.host && node.kind === 'region' && node.isDraining !== true,
  );
  const [heir] = near;
  const { localAddresses = [] } = networkOf(topology) ?? {};
  const kept = localAddresses.filter(({ node }) => (near.find(({ name }) => name === node) ?? heir)?.id === self.id);
  // The world may have got its --players-port and its proxy only after the invitation.
  const isNew = playersPort !== undefined && localAddresses.every(({ port }) => port !== playersPort);
  if (!isNew || self.isDraining === true) return kept;
  return [...kept, { node: self.name, host: '127.0.0.1', port: playersPort, isPublic: true }];
}
