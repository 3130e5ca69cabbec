// Opens a TCP port, and explains a failure to the operator in one sentence.
//
// `peers` and `http` listen through it.
import { type AddressInfo, createServer, type Server } from 'node:net';

import { atHost, isLoopback } from '../../../base/host.ts';
import { StartError } from '../start-error.ts';

/**
 * Connections the kernel keeps until we accept them. Node accepts one per round of its loop, so a
 * storm of log-ins must have room to wait: what does not fit is only tried again a second later.
 */
const WAITING_MAX = 4_096;

export interface ListenPlan {
  readonly host: string;
  /** Zero lets the system choose. */
  readonly port: number;
  /** Where the port is set, such as `httpPort in the topology`: named in errors. */
  readonly setting: string;
}

/** Resolves with the port once the server accepts; rejects with `StartError` when it can't. */
export async function listen(server: Server, plan: ListenPlan): Promise<number> {
  const opened = Promise.withResolvers<void>();
  const failed = (cause: NodeJS.ErrnoException): void => {
    opened.reject(new StartError(sentence(cause.code, plan), { cause }));
  };
  server.once('error', failed);
  server.listen({ host: plan.host, port: plan.port, backlog: WAITING_MAX }, opened.resolve);
  await opened.promise;
  server.off('error', failed);
  const address = server.address();
  return address !== null && typeof address === 'object' ? address.port : plan.port;
}

function sentence(code: string | undefined, plan: ListenPlan): string {
  const { host, port, setting } = plan;
  switch (code) {
    case 'EADDRINUSE':
      return (
        `Port ${port} on ${host} is in use: stop the program that uses it, ` + `or give this node another ${setting}.`
      );
    case 'EACCES':
      return `This user may not open port ${port}: ` + `choose one of 1024 or more as its ${setting}.`;
    default:
      return (
        `Can't listen on ${atHost(host, port)} (${code ?? 'unknown cause'}): ` +
        `set the node's host in the topology to an address of this machine.`
      );
  }
}

/** The first of the ports that can't be listened on; `undefined` when all can. */
export async function takenPort(host: string, ports: readonly number[]): Promise<number | undefined> {
  for (const port of ports) {
    if ((await whyNotListen(host, port)) !== undefined) return port;
  }
  return undefined;
}

/** What the system says against listening there; `undefined` when one can. Port 0 asks for the host alone. */
export function whyNotListen(host: string, port: number): Promise<NodeJS.ErrnoException | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', resolve);
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(undefined)));
  });
}

/** Returns why other machines can't reach this one at `host`. The error's message is a clause. */
export async function whyNotOwnAddress(host: string): Promise<Error | undefined> {
  const server = createServer();
  try {
    await listen(server, { host, port: 0, setting: 'port' });
    // Debian gives a machine's own name the address 127.0.1.1.
    const { address } = server.address() as AddressInfo;
    return isLoopback(address) ? new Error(`${host} is a loopback address on this machine`) : undefined;
  } catch (cause) {
    return new Error(`this machine doesn't have the address ${host}`, { cause });
  } finally {
    server.close();
  }
}

// Node's `http` without its fetch client, for every process that serves. Asked for in this way, only what is named is
// read.

export const http: typeof import('node:http') = process.getBuiltinModule('node:http');
