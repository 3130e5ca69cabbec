// Makes the list of realms for clients, and names the gateways of a realm.
//
// `realm-door.ts` calls it.
import { NAMED_GATEWAYS_MAX } from '../../wire/clients/gateway-list.ts';
import type { RealmList } from '../../wire/clients/realm-list.ts';
import type { RealmCounts } from '../../wire/peers/seat-requests.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { nodesOfRealm } from '../topology/realms.ts';
import type { NodePlan, Topology } from '../topology/topology.ts';
import { addressOf, isNamedGateway } from './gateway-finder.ts';

/** Each ping costs a client one connection. Among more realms, `asia` and `asia-2` share one. */
const OWN_PINGS_MAX = 8;

const gateways = new WeakMap<Topology, Map<string, readonly NodePlan[]>>();

export function listRealms(topology: Topology, open: readonly RealmPlan[], counts: RealmCounts): RealmList['realms'] {
  const byName = new Map(counts.map((count) => [count.name, count]));
  const pingUrls = new Map<string, string>();
  return open.map((realm) => {
    const { name, playersMax } = realm;
    const count = byName.get(name);
    if (count === undefined) return { name, state: 'away', players: 0, playersMax, waiting: 0, pingUrl: '' };
    const { players, waiting, keeper } = count;
    const all = gatewaysOf(topology, realm);
    // The keeper is known to run.
    const pinged = all.find(({ id }) => id === keeper) ?? all[0];
    const place = open.length > OWN_PINGS_MAX ? name.replace(/-\d+$/, '') : name;
    const pingUrl = pingUrls.get(place) || (pinged && addressOf(pinged)) || '';
    pingUrls.set(place, pingUrl);
    return { name, state: players < playersMax ? 'open' : 'full', players, playersMax, waiting, pingUrl };
  });
}

/** Returns some addresses of a realm's gateways. Each `turn` begins with another one. */
export function addressesOf(topology: Topology, realm: RealmPlan, turn: number): readonly string[] {
  const all = gatewaysOf(topology, realm);
  const from = turn % all.length;
  return [...all.slice(from), ...all.slice(0, from)]
    .slice(0, NAMED_GATEWAYS_MAX)
    .flatMap((node) => addressOf(node) ?? []);
}

/** Whether clients can dial the realm's gateways only from the world's own machine. */
export function isOnlyLocal(topology: Topology, realm: RealmPlan): boolean {
  const all = gatewaysOf(topology, realm);
  return all.length > 0 && all.every(({ url }) => url === undefined);
}

function gatewaysOf(topology: Topology, realm: RealmPlan): readonly NodePlan[] {
  const known = gateways.get(topology) ?? new Map<string, readonly NodePlan[]>();
  const found = known.get(realm.name) ?? nodesOfRealm(topology, realm).filter((node) => isNamedGateway(topology, node));
  gateways.set(topology, known.set(realm.name, found));
  return found;
}
