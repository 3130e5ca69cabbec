// Asks this machine's nodes to write the audit lines that they hold in memory, and answers that request in a node.
//
// `newest-lines.ts` asks, also through the supervisors of other machines. `node-http.ts` serves the route.
import type { AuditHistoryFiles } from '../../adapters/node/audit/audit-history.ts';
import { hasLostAuditEnd } from '../../adapters/node/audit/audit-log-ends.ts';
import { hasEndedInOrder, holderOf } from '../../adapters/node/files/data-folder.ts';
import { bearer } from '../../adapters/node/http/bearer.ts';
import type { SupervisorRoutes } from '../../adapters/node/http/http.ts';
import { loadWorldKey, supervisorToken } from '../../adapters/node/keys/world-key.ts';
import type { WorldNode } from '../../services/node.ts';
import type { NodePlan } from '../../services/topology/topology.ts';
import { type NodeWriting, WRITTEN_PATH, type WrittenLog } from '../../wire/staff/written-lines.ts';
import type { NodeStatus } from '../../wire/status/status.ts';
import { replyOfNode } from '../core/ask-node.ts';
import { findWorld, isHere, KEY_FILE, type World } from '../core/world-folder.ts';
import { positionsIn } from './line-positions.ts';

const NO_SUCH_PATH = 404;

export interface WriteQuestion {
  readonly kind: 'write-lines';
  /** Each machine asks those of these nodes that it has. */
  readonly nodes: readonly string[];
  /** How long a node may take. */
  readonly answerMs: number;
}

export async function askNodesToWrite(
  folder: string,
  { nodes, answerMs }: WriteQuestion,
): Promise<readonly NodeWriting[]> {
  const world = findWorld(folder);
  if (world === undefined) return [];
  const asked = world.topology.nodes.filter(({ name }) => nodes.includes(name) && isHere(world, name));
  return Promise.all(asked.map((plan) => askToWrite(world, plan, answerMs)));
}

async function askToWrite({ folder, topology }: World, plan: NodePlan, answerMs: number): Promise<NodeWriting> {
  const node = plan.name;
  if (hasEndedInOrder(`${folder}/${node}`))
    return hasLostAuditEnd(`${folder}/${node}`)
      ? { node, state: 'crashed', isDamaged: true }
      : { node, state: 'stopped' };
  // A node in another container looks dead from here, so it's asked all the same.
  const token = supervisorToken(loadWorldKey(`${folder}/${KEY_FILE}`), topology.salts?.tokens);
  const reply = await replyOfNode(plan, WRITTEN_PATH, bearer(token), answerMs);
  const logs = reply instanceof Uint8Array ? logsSent(reply) : undefined;
  if (logs !== undefined) return { node, state: 'answered', logs };
  const looksDead = holderOf(`${folder}/${node}`) === undefined;
  // Another program may have the port of a crashed node.
  return { node, state: looksDead && (reply === undefined || reply === NO_SUCH_PATH) ? 'crashed' : 'silent' };
}

/** Returns `undefined` for an answer of another program, which may have the port of a crashed node. */
function logsSent(reply: Uint8Array): readonly WrittenLog[] | undefined {
  try {
    const logs: unknown = JSON.parse(new TextDecoder().decode(reply));
    return Array.isArray(logs) ? (logs as readonly WrittenLog[]) : undefined;
  } catch {
    return undefined;
  }
}

/** Adds the route, which needs the same token as `/v1/read`. */
export function withWriteRequests(
  routes: SupervisorRoutes,
  node: Pick<WorldNode, 'status'>,
  files: Pick<AuditHistoryFiles, 'written'>,
): SupervisorRoutes {
  const answer = async (): Promise<Uint8Array> => {
    // The positions are taken first, so the write includes all their lines.
    const logs = logsIn(node.status()).map(async (log) =>
      (await files.written(log.log)) ? log : { ...log, written: 0 },
    );
    return new TextEncoder().encode(JSON.stringify(await Promise.all(logs)));
  };
  return { ...routes, answers: new Map([...routes.answers, [WRITTEN_PATH, answer]]) };
}

function logsIn(status: NodeStatus): readonly WrittenLog[] {
  return positionsIn(status).map(({ log, written, last, isComplete }) => ({
    log,
    written,
    last: isComplete ? last : undefined,
  }));
}
