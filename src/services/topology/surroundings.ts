// Tells the rules of a log about the world's other logs, such as which group holds a feature.
//
// Nodes pass this to the state machines of their groups and regions. Every copy must get the same answers at each
// entry. So the answers depend on the code that decides the entry, and not on the world's newest code.
import { invariant } from '../../base/errors.ts';
import { SHARDS } from '../../wire/economy/journeys.ts';
import { defaultFeatureNames } from '../../system/frozen/released-features.ts';
import { isSystemName, systemFeatures } from '../../system/system-features.ts';
import type { Feature, Surroundings } from '../../world/core/feature.ts';
import { FAILS_EARLY } from '../../world/findings/rule-reach.ts';
import { regionAt, within } from '../../world/space/region-map.ts';
import { isSetup } from '../../world/core/world-setup.ts';
import { namedRegions } from './growth.ts';
import { withOwnFeatures } from './own-features.ts';
import type { Topology } from './topology.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { realmOfLog, realmsOf, regionsOfRealm } from './realms.ts';

const NO_FEATURES: readonly Feature[] = [];
/** `dev` and tests give their worlds these names. A folder keeps its name, so any node replays their logs alike. */
const FAILING_EARLY: readonly string[] = ['dev', 'simulated'];

/** Returns the surroundings of the log with this number. To rules, a zone is its region, and they see no other zones. */
export function surroundingsOf(topology: Topology, number: number): Surroundings {
  // A log that was made for a realm knows it from the start. It learns of the other realms by entries (`$realms`).
  const realm = realmOfLog(topology, number);
  const earth = namedRegions({ regions: regionsOfRealm(topology) });
  const regions = [...topology.regions.filter((plan) => plan.number === realm?.region), ...earth];
  const log = [...topology.groups, ...topology.regions].find((each) => each.number === number);
  invariant(log !== undefined, `log ${number} is in the topology`);
  const shards = shardsOf(topology);
  // A hub whose other shards were all added while the world ran learns of them by an entry (`hub-mark.ts`).
  const wasAlone = topology.groups.every((plan) => plan.isAdded === true || shards.indexOf(plan.number) < 1);
  const shard = wasAlone && number === shards[0] ? -1 : shards.indexOf(number);
  const zoneOf = 'copies' in log ? log.zoneOf : undefined;
  return {
    number,
    name: regions.find((region) => region.number === zoneOf)?.name ?? log.name,
    otherRegions: earth.map((region) => region.number).filter((other) => other !== (zoneOf ?? number)),
    homeOf: homesIn(topology),
    regionNamed: (name) => regions.find((region) => region.name === name)?.number,
    regionAt: (place) => regionAt(regions, place)?.number,
    ...('westLon' in log ? { holds: ({ lon }) => within(log, lon) } : {}),
    ...(zoneOf === undefined ? {} : { zoneOf }),
    firstRealm: realmsOf(topology)[0]?.name,
    ...ownRealm(realm, zoneOf ?? number),
    ...(FAILING_EARLY.includes(topology.world) && { [FAILS_EARLY]: true }),
    ...(shard < 0 ? {} : { shard, hub: shards[0] ?? number }),
  };
}

function ownRealm(realm: RealmPlan | undefined, log: number): Pick<Surroundings, 'realm'> {
  if (realm === undefined || realm.shard === null || (log !== realm.region && log !== realm.shard)) return {};
  return { realm: { name: realm.name, region: realm.region, shard: realm.shard } };
}

/** Returns the numbers of the economy's shards, the hub first. The list is empty if one group holds the economy. */
export function shardsOf({ groups }: Pick<Topology, 'groups'>): readonly number[] {
  const shards = groups.filter(({ features }) => features.includes(SHARDS)).map(({ number }) => number);
  return shards.length > 1 ? shards : [];
}

/** Each event asks for a home, and the search visits all features. So this remembers the homes that it has found. */
export function homesIn(topology: Topology): Surroundings['homeOf'] {
  const byCode = new WeakMap<readonly Feature[], Map<string, number>>();
  return (feature, own = NO_FEATURES) => {
    const homes = byCode.get(own) ?? new Map<string, number>();
    const known = homes.get(feature);
    if (known !== undefined) return known;
    const home = homeBy(topology, feature, own);
    if (home !== undefined) byCode.set(own, homes.set(feature, home));
    return home;
  };
}

/**
 * Returns the number of the group that holds a feature while the studio's code is `own`. Nodes that started at different
 * times have different features in their topologies, but must all give the same answer.
 */
function homeBy(topology: Topology, name: string, own: readonly Feature[]): number | undefined {
  const listed = own.find(isSetup)?.listed;
  const stock = listed === undefined ? [] : [...systemFeatures, ...listed.flatMap(({ features }) => features)];
  const chosen = [...stock, ...own];
  const feature = chosen.find((each) => each.name === name);
  if (feature === undefined && own.length > 0 && !isSystemName(name)) {
    // This code has no such feature. A removed feature of the studio keeps the home that it began with.
    if (!defaultFeatureNames.includes(name)) return firstHomeIn(topology, name);
    if (listed !== undefined) return undefined;
  }
  // Entries from before a stock feature's removal must get the answer that they got then.
  const known = homeIn(topology, name) ?? topology.removed?.find((each) => each.name === name && each.group > 0)?.group;
  if (known !== undefined || feature?.promise !== 'linearizable') return known;
  // The feature came after the node started, or is gone by now. Every node places it in the same way.
  return withOwnFeatures(topology, chosen).groups.find(({ features }) => features.includes(name))?.number;
}

function firstHomeIn({ groups }: Topology, name: string): number | undefined {
  return groups.find(({ began, features }) => (began?.map((ruled) => ruled.name) ?? features).includes(name))?.number;
}

/** The number of the group that holds a feature. */
export function homeIn({ groups }: Topology, feature: string): number | undefined {
  // Entries of before a change ask by the names of then, and must hear what they heard.
  return groups.find(({ features, began = [] }) => {
    return features.includes(feature) || began.some(({ name }) => name === feature);
  })?.number;
}

/** The features that a validated topology names, in its order. */
export function featuresNamed(names: readonly string[], features: readonly Feature[]): readonly Feature[] {
  return names.map((name) => {
    const feature = features.find((each) => each.name === name);
    invariant(feature !== undefined, `the validated topology holds no unknown feature (${name})`);
    return feature;
  });
}
