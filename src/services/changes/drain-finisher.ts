// Removes drained nodes from the topology, so that a drain ends without its command or any supervisor.
//
// The reconciler runs it. Only the leader of the group `world` acts. A new leader starts the waiting time again.
import type { NodeId } from '../../base/id.ts';
import type { NodeRole, NodeSetting } from '../core/node-role.ts';
import { newSalt } from '../topology/salts.ts';
import { worldGroupOf } from '../topology/sites.ts';
import { withoutDrained } from './drained-nodes.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import { isDrained } from './unfinished-changes.ts';

/** The removal closes the node's links. Before that, its supervisor stops it, and it sends its players elsewhere. */
const LEAVE_MS = 3_000;

export class DrainFinisher implements TaskSource {
  readonly #setting: NodeSetting;
  readonly #role: Pick<NodeRole, 'groupStatuses'>;
  #drainedSinceMs: ReadonlyMap<NodeId, number> = new Map();

  constructor(setting: NodeSetting, role: Pick<NodeRole, 'groupStatuses'>) {
    this.#setting = setting;
    this.#role = role;
  }

  tasks(): readonly Task[] {
    const { topology, node: self, ports } = this.#setting;
    const world = worldGroupOf(topology);
    const drained = world?.members.includes(self) ? topology.nodes.filter((node) => isDrained(topology, node)) : [];
    const isLeader =
      drained.length > 0 &&
      this.#role.groupStatuses().some(({ group, role }) => group === world?.name && role === 'leader');
    const nowMs = ports.clock.monotonicMs();
    this.#drainedSinceMs = new Map(
      isLeader ? drained.map(({ id }) => [id, this.#drainedSinceMs.get(id) ?? nowMs]) : [],
    );
    const leaving = [...this.#drainedSinceMs].flatMap(([id, sinceMs]) => (nowMs - sinceMs >= LEAVE_MS ? [id] : []));
    if (drained.length === 0) return [];
    return [{ about: 'drains', step: leaving.length === 0 ? undefined : () => this.#remove(leaving) }];
  }

  async #remove(leaving: readonly NodeId[]): Promise<void> {
    const salt = newSalt(this.#setting.ports.entropy);
    await this.#setting.topologyLog.change((now) => withoutDrained(now, leaving, salt));
  }
}
