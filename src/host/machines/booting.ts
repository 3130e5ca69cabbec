// Gets what a process needs before it opens a port.
//
// That is its machine's address, DNS names and the right time, which are missing for some seconds after boot. It also
// loads the credentials that prove that a node belongs to its world. `up.ts` and `node-peers.ts` wait here, because a
// service manager starts them as early as it can.
import { loadCoasts } from '../../adapters/earth/land.ts';
import { Certificates, hasCertificates } from '../../adapters/node/keys/certificates.ts';
import { watchTlsFiles } from '../../adapters/node/keys/engine-tls.ts';
import { whyNotListen } from '../../adapters/node/http/listen.ts';
import { PLAIN, secureWire, type Wire } from '../../adapters/node/peers/peer-wire.ts';
import { PlayersCertificate } from '../../adapters/node/keys/players-certificate.ts';
import { isArriving, StartError } from '../../adapters/node/start-error.ts';
import { loadOrCreateWorldKey, loadWorldKey, staffHalfOf } from '../../adapters/node/keys/world-key.ts';
import { isLoopback } from '../../base/host.ts';
import { hasMachineAuthority } from '../../adapters/node/keys/machine-authority.ts';
import { networkOf } from '../../services/topology/network.ts';
import type { Clock } from '../../runtime/ports.ts';
import { engineFiles } from '../../services/topology/engines.ts';
import type { NodePlan, Topology } from '../../services/topology/topology.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { createLand } from '../../world/space/land.ts';
import { waitFor } from '../core/waits.ts';
import { isRevoked, revokedSentence } from '../../services/topology/revocations.ts';

/** DHCP, DNS and a time server need a few seconds each. */
export const BOOT_MS_MAX = 30_000;
const AGAIN_MS = 500;

export interface Booting {
  readonly clock: Clock;
  /** Prints a line for the operator. It's called at most once. */
  note(line: string): void;
}

/** Retries `attempt` while the machine may still be booting. Throws the last error after `BOOT_MS_MAX`. */
export async function onceBooted<Result>(attempt: () => Promise<Result>, { clock, note }: Booting): Promise<Result> {
  const untilMs = clock.monotonicMs() + BOOT_MS_MAX;
  for (let tries = 0; ; tries++) {
    try {
      return await attempt();
    } catch (cause) {
      if (!(cause instanceof StartError && isArriving(cause)) || clock.monotonicMs() >= untilMs) throw cause;
      if (tries === 0)
        note(`${cause.message} Trying again for ${BOOT_MS_MAX / 1_000} s, in case this machine is still booting.\n`);
    }
    await waitFor(clock, AGAIN_MS).over;
  }
}

/** Throws `StartError` if this machine can't listen at the host of one of its nodes. */
export async function requireHosts(nodes: readonly Pick<NodePlan, 'name' | 'host'>[]): Promise<void> {
  for (const { name, host } of nodes) {
    const cause = await whyNotListen(host, 0);
    if (cause === undefined) continue;
    const why = cause.code === 'EADDRNOTAVAIL' ? 'this machine does not have that address' : String(cause.code);
    throw new StartError(
      `${name} can't listen at ${host} (${why}): name only nodes of this machine, or correct the host in the topology.`,
      { cause },
    );
  }
}

const TLS_MS_MAX = 2_000;
const OPEN_LINKS =
  'traffic to other machines is NOT encrypted. Create certificates with `bluemarble world certs`. ' +
  'To switch without downtime, see "Encrypt a running world" in docs/operate/security.md';

export interface NodeCredentials {
  readonly key: Uint8Array;
  readonly wire: Wire;
  /**
   * Loads the node's certificate once `world invite` has opened the world, and returns a wire with TLS. Throws
   * `StartError`.
   */
  secure(): Wire;
  /** The certificate for players who connect with `wss`, if there is one. */
  readonly players: PlayersCertificate | undefined;
  /** Returns the problem with these credentials that an operator must fix, if any. */
  trouble(): string | undefined;
}

/** Returns true if `key` is only a gateway's, although one of the named nodes stores data. */
export function lacksWholeKey(key: Uint8Array, { nodes }: Topology, names: readonly string[]): boolean {
  return staffHalfOf(key) === null && nodes.some(({ name, isGateway }) => names.includes(name) && isGateway !== true);
}

/**
 * Loads a node's credentials: the world's key, and certificates if its links leave the machine. Both are beside the
 * topology file. With `letsPlain`, a node with certificates also links with nodes that have none. Throws `StartError`
 * if a file is missing or unusable.
 */
export function loadNodeCredentials(o: {
  readonly folder: string;
  /** A restore's draft may have the key that is about to move into the folder. */
  readonly keyFile?: string;
  readonly topology: Topology;
  readonly name: string;
  readonly letsPlain: boolean;
}): NodeCredentials {
  const { folder, topology, name } = o;
  const { world } = topology;
  const file = o.keyFile ?? `${folder}/world.key`;
  // Links that leave this machine can be intercepted.
  const isFar = topology.nodes.some(({ host }) => !isLoopback(host));
  const key = isFar ? loadWorldKey(file) : loadOrCreateWorldKey(file);
  if (lacksWholeKey(key, topology, [name])) {
    throw new StartError(
      `${name} stores data, but ${file} is a gateway's key. Run \`bluemarble world certs\` again, and copy this machine's folder here.`,
      { mayPass: true },
    );
  }
  const players = PlayersCertificate.in(folder);
  const engines = engineFiles(topology.engines ?? {}).map(watchTlsFiles);
  let certificates: Certificates | undefined;
  const trouble = (): string | undefined => {
    const own = certificates === undefined && isFar ? OPEN_LINKS : certificates?.trouble();
    const all = [own, players?.trouble(), ...engines.map((each) => each())];
    return all.filter((each) => each !== undefined).join('; ') || undefined;
  };
  const secure = (letsPlain = false): Wire => {
    certificates = new Certificates({ folder, name, world });
    if (isRevoked(topology, { name, generation: certificates.generation }))
      throw new StartError(revokedSentence(name), { mayPass: true });
    return secureWire({ world, certificates, letsPlain, handshakeMs: TLS_MS_MAX });
  };
  if (networkOf(topology) !== undefined) return { key, wire: secure(), secure, players, trouble };
  // `world invite` writes the certificates before it opens the world.
  const isSecure = hasCertificates(folder, name) && (isFar || !hasMachineAuthority(folder));
  return { key, wire: isSecure ? secure(o.letsPlain) : PLAIN, secure, players, trouble };
}

/**
 * Returns a function that checks whether a place is on land. It loads the coasts on first use. That takes 70 ms and 8
 * MB, which a region without players never needs.
 */
export function landWhenAsked(): (place: Place) => boolean {
  let isLand: ((place: Place) => boolean) | undefined;
  return (place) => (isLand ??= createLand(loadCoasts()))(place);
}
