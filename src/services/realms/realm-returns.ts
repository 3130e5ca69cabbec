// Records in the topology that a new node of a restored realm has been ready.
//
// The reconciler of each node runs it. From then on, the node ships to the backup, and never fetches the old moment again.
import type { NodeRole, NodeSetting } from '../core/node-role.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import { restoreAwaiting, withNodeBack } from '../topology/realm-restores.ts';

export class RealmReturns implements TaskSource {
  readonly #setting: NodeSetting;
  readonly #role: Pick<NodeRole, 'isReady'>;

  constructor(setting: NodeSetting, role: Pick<NodeRole, 'isReady'>) {
    this.#setting = setting;
    this.#role = role;
  }

  tasks(): readonly Task[] {
    const { topology, topologyLog, node } = this.#setting;
    if (restoreAwaiting(topology, node) === undefined) return [];
    const step = (): Promise<unknown> => topologyLog.change((now) => withNodeBack(now, node));
    return [{ about: 'realm restore', step: this.#role.isReady() ? step : undefined }];
  }
}
