// Connections by TLS to the nodes of a Redis Cluster.
//
// `redis.ts` gives them to its driver, whose own ones listen for a single fault: a second one, which TLS tells of when a
// connection is given up while it is being made, would end the process.
// A node that the cluster names by its IP address may show the certificate of a host that the address of the cache names:
// who has its key is believed already, and rented clusters often give their nodes no other.
import type { AbstractConnector, RedisOptions } from 'ioredis';
import { isIP } from 'node:net';
import { checkServerIdentity, connect, type ConnectionOptions } from 'node:tls';
import type { Server } from '../../base/engine-address.ts';
import { type EngineTls, tlsFault } from '../node/keys/engine-tls.ts';

const CLOSE_MS_MAX = 2_000;
const SILENT = 'it does not answer by TLS: name the port where it speaks TLS, or see why it is silent';

export class RedisTls {
  readonly #tls: EngineTls;
  readonly #named: readonly string[];
  /** What to do about TLS, if that is why a node was not reached; `undefined` once one answers. */
  fault: string | undefined;

  constructor(tls: EngineTls, servers: readonly Server[]) {
    this.#tls = tls;
    this.#named = servers.flatMap(({ host }) => (isIP(host) === 0 ? [host] : []));
  }

  /** What makes the driver's connections; `Base` is the driver's. */
  connector(Base: typeof AbstractConnector): NonNullable<RedisOptions['Connector']> {
    const open = (node: Server): ReturnType<typeof connect> => this.#open(node);
    return class extends Base {
      readonly #node: Server;

      constructor(node: unknown) {
        super(CLOSE_MS_MAX);
        this.#node = node as Server;
      }

      async connect(): Promise<ReturnType<typeof connect>> {
        const stream = open(this.#node);
        stream.on('error', (cause) => (this.firstError ??= cause));
        this.stream = stream;
        return stream;
      }
    };
  }

  #open({ host, port }: Server): ReturnType<typeof connect> {
    const stream = connect({ host, port, ...this.#tls, ...this.#identityOf(host) });
    let isReached = false;
    stream.on('error', (cause) => (this.fault = tlsFault(cause) ?? this.fault));
    stream.once('connect', () => (isReached = true));
    // Redis waits for the end of a line, and says nothing to who begins with TLS where it speaks none.
    stream.once('close', () => (this.fault ??= isReached && !stream.authorized ? SILENT : undefined));
    // Before its first answer it may still refuse a certificate of ours.
    return stream.once('data', () => (this.fault = undefined));
  }

  #identityOf(host: string): ConnectionOptions {
    if (isIP(host) === 0) return { servername: host };
    const names = [host, ...this.#named];
    return {
      checkServerIdentity(_host, certificate) {
        const faults = names.map((name) => checkServerIdentity(name, certificate));
        return faults.includes(undefined) ? undefined : faults[0];
      },
    };
  }
}
