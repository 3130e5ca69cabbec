// Finds out whether events or owned rows are held up between logs that a publish can reach.
//
// `publish.ts` then refuses changes that they may not fit, and `publishing.ts` remembers the code that has sent them.
// It goes by the links, and not by the outboxes, because players send more events during the trial.
import { listed } from '../../base/listed.ts';
import { KAFKA_TROUBLE } from '../../services/events/stream-events.ts';
import { hostingRealm } from '../../services/topology/log-places.ts';
import { nodesOfRealm } from '../../services/topology/realms.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import type { World } from '../core/world-folder.ts';
import type { WorldView } from '../status/view.ts';

type Links = Pick<WorldView, 'nodes' | 'homes' | 'troubles'>;

/** Returns a clause with the cause, or `undefined` if they get through. */
export function whyHeldUp(
  { topology, published }: Pick<World, 'topology' | 'published'>,
  { nodes, homes = [], troubles }: Links,
): string | undefined {
  if (troubles.some(({ about }) => about === KAFKA_TROUBLE)) return "Kafka doesn't take events";
  const silent = new Set(homes.flatMap((home) => home.silent));
  const byName = new Map(nodes.map((node) => [node.name, node]));
  const isCutOff = (realm: RealmPlan): boolean => {
    const gateways = nodesOfRealm(topology, realm).filter(({ kind }) => kind === 'region');
    const heard = gateways.flatMap(({ name }) => byName.get(name) ?? []).filter(({ condition }) => condition === 'up');
    // Busy nodes miss a poll. That neither begins a cut nor ends one.
    if (heard.length === 0) return published?.missed !== undefined;
    return 2 * heard.filter(({ lacksHub }) => lacksHub).length >= heard.length;
  };
  const added = [...Map.groupBy(topology.groups, (log) => hostingRealm(topology, log))].flatMap(([realm, groups]) =>
    realm === undefined || realm === topology.realms?.[0] ? [] : { realm, groups },
  );
  const cut = added
    .filter(({ realm, groups }) => isCutOff(realm) || groups.some(({ name }) => silent.has(name)))
    .map(({ realm }) => realm.name);
  if (cut.length === 0) return undefined;
  return cut.length === 1 ? `the realm ${listed(cut)} is cut off` : `the realms ${listed(cut)} are cut off`;
}
