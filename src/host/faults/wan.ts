// Simulates real network latencies between regions, for a world on one machine.
//
// `bluemarble up --wan` adds them to all links. They are one-way milliseconds between large data centres: Virginia,
// Oregon, Frankfurt and Tokyo. Each is half the round trip in public measurements of cloud providers, rounded. A region
// node is placed in the centre nearest to its region, by longitude. Global nodes and pure gateways have no region. They
// are placed with a region of their site, or else spread over the centres.
// In a world with realms, all nodes of a realm share the centre that its name starts with.
// Players get no added latency, because they are assumed to be near their region.
import { type LatLon, LON_TURN, normalLon } from '../../base/earth.ts';
import type { RegionPlan, Topology } from '../../services/topology/topology.ts';
import { type DirectedFault, HEALTHY } from './network.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';

const DATA_CENTRES = ['na-east', 'na-west', 'eu', 'asia'] as const;
type DataCentre = (typeof DATA_CENTRES)[number];
/** The data centres, in units of 1e-7 degree. */
const CENTRES: Readonly<Record<DataCentre, LatLon>> = {
  'na-east': { lat: 390_000_000, lon: -775_000_000 },
  'na-west': { lat: 456_000_000, lon: -1_212_000_000 },
  eu: { lat: 501_000_000, lon: 87_000_000 },
  asia: { lat: 357_000_000, lon: 1_397_000_000 },
};

/** The latency between nodes in the same data centre. */
const SAME_PLACE_MS = 1;
const ONE_WAY_MS: readonly (readonly [DataCentre, DataCentre, number])[] = [
  ['na-east', 'na-west', 33],
  ['na-east', 'eu', 45],
  ['na-east', 'asia', 78],
  ['na-west', 'eu', 70],
  ['na-west', 'asia', 50],
  ['eu', 'asia', 115],
];
/** The jitter, as a percentage of the delay. */
const JITTER_PERCENT = 3;

/** The delays of all links. */
export function wanDelays(topology: Topology): readonly DirectedFault[] {
  const places = placesOf(topology);
  return [...places].flatMap(([from, here]) =>
    [...places].flatMap(([to, there]) => {
      if (from === to) return [];
      const delayMs = oneWayMs(here, there);
      const jitterMs = Math.round((delayMs * JITTER_PERCENT) / 100);
      return [{ from, to, fault: { ...HEALTHY, delayMs, jitterMs } }];
    }),
  );
}

/** Returns the coordinates of each node's data centre, by node name. */
export function centresOf(topology: Topology): ReadonlyMap<string, LatLon> {
  return new Map([...placesOf(topology)].map(([name, place]) => [name, CENTRES[place]]));
}

/** Assigns each node to a data centre. */
export function placesOf({ nodes, regions, realms }: Topology): ReadonlyMap<string, DataCentre> {
  if (realms !== undefined) {
    const bySite = new Map(realms.map((realm, at) => [realm.site, placeOfRealm(realm, at)]));
    return new Map(nodes.map(({ name, site = null }) => [name, bySite.get(site) ?? bySite.get(null) ?? 'eu']));
  }
  let turn = 0;
  return new Map(
    nodes.map(({ id, name, site }) => {
      const own = regions.find(({ copies }) => copies[0] === id);
      const inSite = nodes.filter((other) => site !== undefined && other.site === site);
      const ofSite = regions.find(({ copies }) => inSite.some((other) => other.id === copies[0]));
      const region = own ?? regions.find(({ copies }) => copies.includes(id)) ?? ofSite;
      const inTurn = (): DataCentre => DATA_CENTRES[turn++ % DATA_CENTRES.length] ?? 'na-east';
      return [name, region === undefined ? inTurn() : placeOf(region)];
    }),
  );
}

/** Realms with other names take turns, starting in Europe. `at` is the realm's place in the list. */
function placeOfRealm({ name }: RealmPlan, at: number): DataCentre {
  const named = DATA_CENTRES.find((centre) => name.replace(/^us\b/, 'na').startsWith(centre));
  const inTurn = DATA_CENTRES[(DATA_CENTRES.indexOf('eu') + at) % DATA_CENTRES.length] ?? 'eu';
  return named ?? (/^(?:na|us)\b/.test(name) ? 'na-east' : inTurn);
}

/** Returns the data centre nearest to the middle of the region. */
function placeOf({ westLon, eastLon }: RegionPlan): DataCentre {
  const width = normalLon(eastLon - westLon);
  const middle = westLon + (width > 0 ? width : width + LON_TURN) / 2;
  const away = (place: DataCentre): number => Math.abs(normalLon(CENTRES[place].lon - middle));
  return DATA_CENTRES.reduce((nearest, place) => (away(place) < away(nearest) ? place : nearest));
}

function oneWayMs(here: DataCentre, there: DataCentre): number {
  if (here === there) return SAME_PLACE_MS;
  const way = ONE_WAY_MS.find(([a, b]) => [a, b].includes(here) && [a, b].includes(there));
  return way?.[2] ?? SAME_PLACE_MS;
}
