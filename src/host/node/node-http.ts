// Puts together what a node serves by HTTP: its status, players, calls from outside, and its supervisors' reads.
import { AuditHistoryFiles } from '../../adapters/node/audit/audit-history.ts';
import { systemClock } from '../../adapters/node/clock.ts';
import { proxiesAt } from '../../adapters/node/http/http-calls.ts';
import { type HttpOptions, openHttp } from '../../adapters/node/http/http.ts';
import type { OwnedLogger } from '../../adapters/node/log.ts';
import type { OpenedPeers } from '../../adapters/node/peers/peers.ts';
import type { WorldNode } from '../../services/node.ts';
import type { NodePlan } from '../../services/topology/topology.ts';
import { forSupervisors, routesOf, statusFor } from '../core/ask-node.ts';
import { withWriteRequests } from '../audit/write-request.ts';
import { withBackupOrders } from '../backup/backup-orders.ts';
import { NodeAddresses } from '../invites/node-addresses.ts';
import type { NodeCredentials } from '../machines/booting.ts';
import type { NodeOptions } from './node-options.ts';

/** `more` returns what only this process can add to the node's status. */
export function portsOf(
  node: WorldNode,
  o: {
    readonly options: NodeOptions & { readonly isSupervised: boolean };
    readonly plan: NodePlan;
    readonly proofs: NodeCredentials;
    readonly logger: OwnedLogger;
    readonly peers: OpenedPeers;
    readonly history: AuditHistoryFiles;
  },
  more: () => object,
): NodeAddresses {
  const { options, plan, proofs, logger } = o;
  const playersPort = node.players === undefined ? undefined : options.playersPort;
  const served = {
    logger,
    routes: {
      ...routesOf(node),
      status: (isSupervisor: boolean) => ({ ...statusFor(node.status(), isSupervisor), ...more(), playersPort }),
    },
    ...(node.players === undefined ? {} : { players: node.players }),
    ...fromOutside(node, options),
    certificate: proofs.players,
  };
  const reads = withWriteRequests(forSupervisors(node, proofs.key), node, o.history);
  const supervisors = withBackupOrders(reads, node, { ...options, key: proofs.key });
  return new NodeAddresses({
    plan,
    playersPort,
    clock: systemClock,
    logger,
    topology: () => node.topology(),
    openHttp: (address) => openHttp({ ...served, ...address, ...(!address.isPublic && { supervisors }) }),
    openLinks: (host) => o.peers.listenAt(host, proofs.secure()),
  });
}

/** Serves the HTTP requests that don't come from players. */
function fromOutside(
  { call: outside, webhook, logInPages }: WorldNode,
  { trustProxy = [] }: NodeOptions,
): Pick<HttpOptions, 'outside' | 'webhook' | 'logInPages' | 'proxies'> {
  return { outside, webhook, logInPages, proxies: proxiesAt(trustProxy) };
}
