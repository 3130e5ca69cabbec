// Changes the topology while its own log is lost with the hub's site.
//
// The supervisor that an operator asks saves such a change, and the others learn it from there. The restored log then
// gets it from its nodes. Only the hub's restore works this way, and the invitations that bring its machines.
import { withLostRevisions } from '../topology/lineage.ts';
import { awaitedHosts, restoresIn } from '../topology/realm-restores.ts';
import { worldGroupOf } from '../topology/sites.ts';
import type { Topology } from '../topology/topology.ts';
import type { ChangeFacts } from './change-kind.ts';
import { type TopologyChange, withChange } from './changes.ts';
import { needsNoLog } from './restored-realm.ts';

/** Returns the changed topology, or a refusal. It's `undefined` if the log must decide the change. */
export function editWithoutLog(
  now: Topology,
  change: TopologyChange,
  facts: ChangeFacts,
): Topology | string | undefined {
  if (!isWithoutLog(now, change)) return undefined;
  const next = withChange(now, change, facts);
  return typeof next === 'string' || next === now ? next : withLostRevisions(next);
}

function isWithoutLog(now: Topology, change: TopologyChange): boolean {
  if (change.kind === 'restore-realm') return needsNoLog(now, change);
  if (change.kind !== 'invite-machines' && change.kind !== 'admit-machine') return false;
  // New members say nothing until most others have confirmed their folders. In a group of three, that takes all.
  const world = worldGroupOf(now)?.number ?? 0;
  return restoresIn(now).some(({ logs, isBack }) => logs.includes(world) && !isBack) && awaitedHosts(now).length > 0;
}
