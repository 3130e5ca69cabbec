// Loads slow code in a running node, after the node has handed over everything that others would wait for.
//
// `supervisor-messages.ts` calls it when the node has its turn (`load-turns.ts`), and before each step of a slow publish.
import type { OpenedPeers } from '../../adapters/node/peers/peers.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { WorldNode } from '../../services/node.ts';
import type { NodeStatus } from '../../wire/status/status.ts';
import { isCodeKept, keptFeatures, loadedDigests } from '../core/kept-code.ts';
import { waitFor } from '../core/waits.ts';

/** The node's last answers and changes reach the other nodes meanwhile. */
const DRAIN_MS = 200;

export interface LoadOrder {
  readonly kind: 'load';
  readonly digest: string;
  /** The node loads even if it can't hand over a log. Otherwise it does nothing then, and gets another turn. */
  readonly mayLead: boolean;
}

/** A node's HTTP ports. Closing them sends players elsewhere, and no client or load balancer waits at a closed port. */
export interface ListeningPorts {
  open(): Promise<void>;
  close(): Promise<void>;
}

export interface CodeLoaderOptions {
  /** The world's folder. */
  readonly folder: string;
  readonly clock: Clock;
  readonly node: Pick<WorldNode, 'handOver'>;
  readonly ports: ListeningPorts;
  readonly peers: Pick<OpenedPeers, 'reconnect'>;
}

export class CodeLoader {
  readonly #o: CodeLoaderOptions;
  #loading: Promise<void> | undefined;
  /** This code has thrown here. It counts as loaded, so that the publish gets to the step that reports why. */
  readonly #failed = new Set<string>();

  constructor(options: CodeLoaderOptions) {
    this.#o = options;
  }

  get status(): Pick<NodeStatus, 'loadedCode' | 'isLoading'> {
    return { loadedCode: [...loadedDigests(), ...this.#failed], isLoading: this.#loading !== undefined };
  }

  /** It's safe to repeat. */
  async load({ digest, mayLead }: Omit<LoadOrder, 'kind'>): Promise<void> {
    while (this.#loading !== undefined) await this.#loading;
    if (this.status.loadedCode?.includes(digest) === true || !isCodeKept(this.#o.folder, digest)) return;
    this.#loading = this.#loadAside(digest, mayLead).finally(() => (this.#loading = undefined));
    await this.#loading;
  }

  async #loadAside(digest: string, mayLead: boolean): Promise<void> {
    const { clock, folder, node, ports, peers } = this.#o;
    if (!(await node.handOver()) && !mayLead) return;
    await ports.close();
    try {
      await waitFor(clock, DRAIN_MS).over;
      // A log may have come back meanwhile.
      if (!(await node.handOver()) && !mayLead) return;
      // Other nodes stop asking this one as soon as their connections close.
      peers.reconnect();
      keptFeatures(folder, digest);
    } catch (cause) {
      if (!(cause instanceof StartError)) throw cause;
      this.#failed.add(digest);
    } finally {
      await ports.open();
    }
  }
}
