// Decides which tokens and keys end with a drain: exactly those that the drained machine's folder could forge.
//
// `drained-nodes.ts` calls it. The nodes of a host share one folder, so nothing ends while one of them stays.
import { validGeneration } from '../topology/revocations.ts';
import { type Forgeable, renewedSalts } from '../topology/salts.ts';
import type { NodePlan, Topology } from '../topology/topology.ts';
import type { ChangeFacts } from './change-kind.ts';

const WARNINGS = {
  'service-keys':
    'Service keys that the world has not recorded end, such as those from before 0.3.0. Make new ones with `bluemarble access service-key`.',
  'older-keys':
    'Keys of people and programs from before 0.3.0 end too. Make new ones with `bluemarble access keys renew NAME`. Newer keys keep working.',
} as const;

/** Marks a node that begins to drain. The latest command counts, so a repeat with `--keep-keys` removes the mark. */
export function withEndedKeys(now: Topology, { endsKeys: _, ...node }: NodePlan, { renewal }: ChangeFacts): NodePlan {
  if (renewal === undefined) return node;
  return { ...node, endsKeys: node.isGateway === true ? ofGateway(now, node.name, renewal.isKeyShared) : 'older-keys' };
}

/** Renews the salts if a machine has lost its last node. `now` already lacks the nodes that are `gone`. */
export function afterRemoval(now: Topology, gone: readonly NodePlan[], salt: string): Topology {
  const storing = gone.filter((node) => node.endsKeys === 'older-keys').map(({ host }) => host);
  const beside = now.nodes.filter(({ isGateway, host }) => isGateway === true && storing.includes(host));
  const nodes = now.nodes.map((node): NodePlan =>
    node.endsKeys && beside.includes(node) ? { ...node, endsKeys: 'older-keys' } : node,
  );
  const besideData = [...new Set([...(now.besideData ?? []), ...beside.map(({ name }) => name)])];
  const revoked = gone.filter((node) => node.losesCertificate === true).map(({ name }) => name);
  return renewed({ ...now, nodes, ...(beside.length > 0 && { besideData }) }, revoked, endedBy(gone, nodes), salt);
}

/** Renews the salts if `next` revokes a node that had left before. */
export function afterLateRevocation(now: Topology, next: Topology, { renewal }: ChangeFacts): Topology {
  if (renewal === undefined) return next;
  const { isKeyShared, salt } = renewal;
  const names = (next.revoked ?? []).flatMap(({ name, below }) => (below === validGeneration(now, name) ? [] : [name]));
  // The topology has forgotten the node's role. Only in an older world can a data node have left without a revocation.
  const ended = names.map((name) =>
    isKeyShared && validGeneration(now, name) === 0 ? 'older-keys' : ofGateway(now, name, isKeyShared),
  );
  return renewed(next, names, ended, salt);
}

function ofGateway({ besideData = [] }: Topology, name: string, isKeyShared: boolean): Forgeable {
  if (besideData.includes(name)) return 'older-keys';
  return isKeyShared ? 'service-keys' : 'tokens';
}

function renewed(now: Topology, revoked: readonly string[], ended: readonly Forgeable[], salt: string): Topology {
  return {
    ...now,
    ...(now.besideData && { besideData: now.besideData.filter((name) => !revoked.includes(name)) }),
    ...(ended.length > 0 && { salts: renewedSalts(now.salts, ended, salt) }),
  };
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
