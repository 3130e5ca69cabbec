// Describes a world that `bluemarble world invite` has opened to the network: its machines, and who may still join.
//
// Each machine has an authority of its own, whose key never leaves it. The topology lists the public certificates, so
// a machine that leaves the topology loses all trust. See docs/internals/operations.md.
import { isLoopback } from '../../base/host.ts';
import { boolean, integer, list, nullable, object, type Schema, text } from '../../wire/schema.ts';
import { NODES_MAX } from '../../wire/topology/topology-calls.ts';

/** A TLS handshake names all their authorities, in 64 KiB at most. */
export const MACHINES_MAX = 512;
/** So many certificates share one part of the topology with all invitations. Each further one has its own part. */
export const FIRST_MACHINES_MAX = 32;
export const INVITATIONS_MAX = 32;
/** With fewer machines, one of them has half of a log's nodes. */
export const MACHINES_MIN = 3;

export interface Invitation {
  readonly host: string;
  /** The SHA-256 of the token's secret, in hexadecimal. */
  readonly digest: string;
  readonly endsAtMs: number;
  /** The machine that takes the token. */
  readonly inviter: string;
  /** The lost machine whose nodes the new one gets. */
  readonly replaces: string | null;
  /** An accepted invitation stays until its machine runs, and the copies have begun to move. */
  readonly isAccepted: boolean;
}

/** A loopback address at which `node` served players before the world was opened. A proxy may still use it. */
export interface LocalAddress {
  readonly node: string;
  readonly host: string;
  readonly port: number;
  /** It's true for a port of `--players-port`. */
  readonly isPublic: boolean;
}

export interface Network {
  /** `authority` is a certificate in PEM. */
  readonly machines: readonly { readonly host: string; readonly authority: string }[];
  readonly invitations: readonly Invitation[];
  /** The node `to` takes over the logs of `from`, as soon as three machines run. */
  readonly successions: readonly { readonly from: string; readonly to: string }[];
  readonly localAddresses: readonly LocalAddress[];
}

/** The part of a topology that this file reads. */
interface Placed {
  readonly nodes: readonly { readonly host: string; readonly isGateway?: boolean }[];
  readonly network?: Network;
}

const name = text(1, 32);
export const hostText: Schema<string> = text(1, 255);
export const authorityText: Schema<string> = text(1, 1_024);
export const digestText: Schema<string> = text(64, 64, /^[0-9a-f]+$/, 'hexadecimal digits');
export const unixMs: Schema<number> = integer(0, Number.MAX_SAFE_INTEGER);
export const invitationList: Schema<readonly Invitation[]> = list(
  object({
    host: hostText,
    digest: digestText,
    endsAtMs: unixMs,
    inviter: hostText,
    replaces: nullable(hostText),
    isAccepted: boolean(),
  }),
  INVITATIONS_MAX,
);
export const networkSchema: Schema<Network> = object({
  machines: list(object({ host: hostText, authority: authorityText }), MACHINES_MAX),
  invitations: invitationList,
  successions: list(object({ from: name, to: name }), NODES_MAX),
  localAddresses: list(
    object({ node: name, host: hostText, port: integer(1, 65_535), isPublic: boolean() }),
    NODES_MAX,
  ),
});

/**
 * Returns `undefined` for a world that `world invite` hasn't opened, or that a restore has put on one machine again.
 */
export function networkOf({ network, nodes }: Placed): Network | undefined {
  return network !== undefined && nodes.some(({ host }) => !isLoopback(host)) ? network : undefined;
}

/** Returns the hosts that run more than gateways. */
export function storingHosts({ nodes }: Placed): ReadonlySet<string> {
  return new Set(nodes.filter(({ isGateway }) => isGateway !== true).map(({ host }) => host));
}

/** Returns the machines whose certificates count. A machine counts until its last node has left. */
export function trustedMachines(topology: Placed): Network['machines'] {
  const { machines = [] } = networkOf(topology) ?? {};
  return machines.filter(({ host }) => topology.nodes.some((node) => node.host === host));
}

/** Forgets the authorities of machines that have left. A new node at such an address must not bring one back. */
export function withoutLeftMachines<World extends Placed>(topology: World): World {
  const [network, machines] = [networkOf(topology), trustedMachines(topology)];
  if (network === undefined || network.machines.length === machines.length) return topology;
  return { ...topology, network: { ...network, machines } };
}

/** Returns a clause for each machine that the world waits for. */
export function invitationClauses(topology: Placed): readonly string[] {
  // A cancelled invitation stays in the topology until a supervisor settles it.
  const invitations = networkOf(topology)?.invitations.filter(({ endsAtMs }) => endsAtMs !== 0) ?? [];
  const hosts = storingHosts(topology);
  const isThirdInvited = invitations.some(({ isAccepted }) => !isAccepted);
  return invitations.map(({ host, isAccepted }) => {
    if (!isAccepted) return `${host} is invited, and hasn't joined yet`;
    if (hosts.size >= MACHINES_MIN) return `${host} has joined, and waits until all new nodes run and no log changes`;
    return `${host} has joined, and waits for a third machine${isThirdInvited ? '' : '. Run `bluemarble world invite HOST`'}`;
  });
}
