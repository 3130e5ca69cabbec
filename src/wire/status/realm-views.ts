// Picks the realms whose logs a screen shows, and names a realm's state. `status` and the dashboard share it. It's pure.
import type { RealmView, WorldView } from './world-view.ts';
import { regionsWithZones } from './zone-views.ts';

/** So many added realms show their logs, too. */
const DETAILED_MAX = 3;

/** Returns the view with the logs of only a few realms: the first, the named one, and those in trouble. */
export function withFewRealms(view: WorldView, named?: string): WorldView {
  const added = view.realms?.slice(1) ?? [];
  const living = added.filter(({ state }) => state !== 'merged');
  const notable = [...added.filter(isTroubled), ...(living.length <= DETAILED_MAX ? living : [])];
  const shown = named === undefined ? [...new Set(notable)].slice(0, DETAILED_MAX) : [];
  const hidden = added.filter((realm) => !shown.includes(realm) && realm.realm !== named);
  if (hidden.length === 0) return view;
  const [groups, regions] = [
    new Set(hidden.flatMap((each) => each.groups)),
    new Set(hidden.map((each) => each.region)),
  ];
  const nodes = new Set(hidden.flatMap((each) => each.nodes));
  return {
    ...view,
    groups: view.groups.filter(({ group }) => !groups.has(group)),
    regions: regionsWithZones(view.regions).flatMap(({ region, zones }) =>
      regions.has(region.region) ? [] : [region, ...zones],
    ),
    gateways: view.gateways.filter(({ gateway }) => !nodes.has(gateway)),
  };
}

export function isTroubled({ silentLogs, nodes, nodesUp }: RealmView): boolean {
  return silentLogs.length > 0 || nodesUp < nodes.length;
}

/** An open realm is `stalled` while one of its logs is silent. */
export function realmState({
  state,
  players,
  playersMax,
  silentLogs,
}: RealmView): RealmView['state'] | 'stalled' | 'full' {
  if (state !== 'open') return state;
  if (silentLogs.length > 0) return 'stalled';
  return players >= playersMax ? 'full' : 'open';
}
