// Answers on which nodes a log may run in a world with realms.
//
// A realm's logs stay on its nodes, and the central groups on those of the first realm. The logs of a merged realm still
// hold rows and history. They may move to the realm that took its players, so that its own machines can leave.
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { findRegion } from './growth.ts';
import { nodesOfRealm, realmOfLog, realmOfSite, takingRealm } from './realms.ts';
import type { GroupPlan, Topology } from './topology.ts';

type Log = Pick<GroupPlan, 'number' | 'site'>;
type Regions = Pick<Topology, 'realms' | 'regions'>;

/** Whether the log belongs to a realm whose merge is finished. */
export function isOfMergedRealm(topology: Regions, log: Log): boolean {
  const realm = ownerOf(topology, log);
  return realm?.state === 'merged' && findRegion(topology, realm.region)?.isClosing !== true;
}

/** Returns the site that the log's nodes must have, if any. */
export function requiredSite(topology: Regions, log: Log): string | undefined {
  return log.site === undefined || isOfMergedRealm(topology, log) ? undefined : log.site;
}

/** Returns the realm whose nodes the log should get. Without `log`, that is the realm of the CRDT store. */
export function hostingRealm(topology: Regions, log?: Log): RealmPlan | undefined {
  const realm = log === undefined ? topology.realms?.[0] : ownerOf(topology, log);
  return realm && log && isOfMergedRealm(topology, log) ? takingRealm(topology, realm) : realm;
}

/** Returns those of these names of nodes that belong to the log's hosting realm. */
export function namesNear(topology: Topology, names: readonly string[], log?: Log): readonly string[] {
  if (topology.realms === undefined) return names;
  const near = new Set(nodesOfRealm(topology, hostingRealm(topology, log)).map(({ name }) => name));
  return names.filter((name) => near.has(name));
}

/** Returns the realm of any log, also of a site's group. */
export function ownerOf(topology: Regions, { number, site }: Log): RealmPlan | undefined {
  return site === undefined ? realmOfLog(topology, number) : realmOfSite(topology, site);
}
