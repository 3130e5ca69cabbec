// Holds what the opening and the closing of a realm share: who takes their steps, and what a log knows of the realm.
import { KNOWN_REALMS, type RealmPlan } from '../../wire/topology/realms.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import type { Task } from '../core/reconciler.ts';
import type { HeldGroups } from '../groups/held-groups.ts';
import { worldGroupOf } from '../topology/sites.ts';
import type { Topology } from '../topology/topology.ts';

/** Only the leader of `world` takes the task's step. Other nodes keep it idle, because they may be elected. */
export function leadersTask(topology: Topology, held: HeldGroups, task: Task): Task {
  const leads = held.groups.get(worldGroupOf(topology)?.number ?? 0)?.status().role === 'leader';
  return leads ? task : { about: task.about, isIdle: true };
}

/** Returns the realm's state as a log has learnt it, or `undefined` if the log doesn't answer or know the realm. */
export async function stateKnownTo(
  route: AskingRoute,
  group: number,
  realm: string,
): Promise<RealmPlan['state'] | undefined> {
  const known = await askService(route, { group, mode: 'query' }, KNOWN_REALMS, null);
  return known.kind === 'done' ? known.value.find(({ name }) => name === realm)?.state : undefined;
}
