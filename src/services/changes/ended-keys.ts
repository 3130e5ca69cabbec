// Decides which tokens and keys end with a drain: exactly those that the drained machine's folder could forge.
//
// `drained-nodes.ts` calls it. The nodes of a host share one folder, so nothing ends while one of them stays.
import { validGeneration } from '../topology/revocations.ts';
import { type Forgeable, renewedSalts } from '../topology/salts.ts';
import type { NodePlan, Topology } from '../topology/topology.ts';
import type { ChangeFacts } from './change-kind.ts';

const WARNINGS = {
  'service-keys':
    'Service keys that the world has not recorded end, such as those from before 0.3.0. Make new ones with `bluemarble key`.',
  'older-keys':
    'Keys of people and programs from before 0.3.0 end too. Make new ones with `bluemarble keys renew NAME`. Newer keys keep working.',
} as const;

/** Marks a node that begins to drain. */
export function withEndedKeys(node: NodePlan, { renewal }: ChangeFacts): NodePlan {
  if (renewal === undefined) return node;
  const ofGateway = renewal.isKeyShared ? 'service-keys' : 'tokens';
  return { ...node, endsKeys: node.isGateway !== true || node.isBesideData === true ? 'older-keys' : ofGateway };
}

/** Renews the salts if a machine has lost its last node. `now` already lacks the nodes that are `gone`. */
export function afterRemoval(now: Topology, gone: readonly NodePlan[], salt: string): Topology {
  const storing = gone.filter((node) => node.endsKeys === 'older-keys').map(({ host }) => host);
  const nodes = now.nodes.map((node): NodePlan => {
    if (node.isGateway !== true || !storing.includes(node.host)) return node;
    return { ...node, isBesideData: true, ...(node.endsKeys && { endsKeys: 'older-keys' }) };
  });
  const ended = endedBy(gone, nodes);
  return { ...now, nodes, ...(ended.length > 0 && { salts: renewedSalts(now.salts, ended, salt) }) };
}

/** Renews the salts if `next` revokes a node that had left before. */
export function afterLateRevocation(now: Topology, next: Topology, { renewal }: ChangeFacts): Topology {
  const isNews = next.revoked?.some(({ name, below }) => below !== validGeneration(now, name)) === true;
  if (renewal === undefined || !isNews) return next;
  // The map has forgotten the node's role. Only in an older world can a data node have left without a revocation.
  return { ...next, salts: renewedSalts(now.salts, [renewal.isKeyShared ? 'older-keys' : 'tokens'], renewal.salt) };
}

/** Returns what ends when these nodes leave. */
export function endedBy(leaving: readonly NodePlan[], staying: readonly NodePlan[]): readonly Forgeable[] {
  const hosts = new Set(staying.map(({ host }) => host));
  return leaving.flatMap(({ host, endsKeys }) => (endsKeys === undefined || hosts.has(host) ? [] : [endsKeys]));
}

/** Says which keys the operator must hand out again. Clients replace their tokens by themselves. */
export function keyWarnings(ended: readonly Forgeable[]): readonly string[] {
  if (ended.includes('older-keys')) return Object.values(WARNINGS);
  return ended.includes('service-keys') ? [WARNINGS['service-keys']] : [];
}
