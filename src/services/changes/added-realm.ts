// Adds a realm to a topology: `bluemarble realm add` and `realm set`.
//
// One edit makes the realm's site, region and shard, so no fault leaves half a realm. The realm takes no players until
// `realms/realm-openings.ts` has opened it.
import { nullable, object, oneOf } from '../../wire/schema.ts';
import { canHold } from '../../wire/topology/node-kinds.ts';
import { REALM_NAME_MAX, type RealmPlan, realmPlayersMax, realmRegionName } from '../../wire/topology/realms.ts';
import { shardsForbidden } from '../../world/findings/findings.ts';
import { unguardedAdvice } from '../../world/homes/home-features.ts';
import { allowsRealms } from '../../world/maps/realms-option.ts';
import type { Feature } from '../../world/core/feature.ts';
import { findRegion, nextLogNumber } from '../topology/growth.ts';
import { featuresAgainstHomes, hasOlderShards, shardsOf } from '../topology/homes.ts';
import { featuresNow, logRules } from '../topology/log-rules.ts';
import { NO_REALMS_OPTION } from '../topology/realm-faults.ts';
import { findRealm, newRealm, realmsOf, takingRealm, withRealm } from '../topology/realms.ts';
import { withShardAdded } from '../topology/shards.ts';
import { groupOfSite } from '../topology/sites.ts';
import { spreadNodes } from '../topology/spread-copies.ts';
import { COPIES_MIN } from '../topology/topology-rules.ts';
import { HALF_GLOBE, type RegionPlan, type Topology } from '../topology/topology.ts';
import { stated } from '../../base/stated.ts';
import { addSite } from './added-site.ts';
import type { ChangeFacts, ChangeKind } from './change-kind.ts';
import { plainName, plainNames } from './log-members.ts';
import { goalOf, realmClauses } from './unfinished-changes.ts';
import { noSuchRealm } from './merged-realm.ts';
import { onlyCopyHindrance } from './only-copy-hindrance.ts';

export const NAME_TOO_LONG: string = `A realm's name has ${REALM_NAME_MAX} characters at most.`;

export interface AddRealm {
  readonly kind: 'add-realm';
  readonly name: string;
  /** The names of its nodes. The other nodes of their site join too. Nodes without a site get one with the realm's name. */
  readonly nodes: readonly string[];
  /** `null` means the default, or no change for a realm that is there already. */
  readonly playersMax: number | null;
}

export const addRealm: ChangeKind<AddRealm> = {
  schema: object({
    kind: oneOf(['add-realm']),
    name: plainName,
    nodes: plainNames,
    playersMax: nullable(realmPlayersMax),
  }),
  edit(now, change, facts) {
    const known = realmsOf(now).find(({ name }) => name === change.name);
    const refusal = facts.code && realmsRefusal(now, featuresNow(facts.code));
    const next = refusal ?? (known ? withFurtherNodes(now, known, change, facts) : withNewRealm(now, change, facts));
    return typeof next === 'string' ? next : withRealm(next, change.name, stated({ playersMax: change.playersMax }));
  },
  awaited(now, { name }) {
    const realm = findRealm(now, name);
    if (realm === undefined) return [];
    return realm.into === null ? realmClauses([realm]) : `Another command has merged ${name} meanwhile.`;
  },
};

export interface SetRealm {
  readonly kind: 'set-realm';
  readonly name: string;
  readonly playersMax: number;
}

export const setRealm: ChangeKind<SetRealm> = {
  schema: object({ kind: oneOf(['set-realm']), name: plainName, playersMax: realmPlayersMax }),
  edit(now, change, facts) {
    const realm = realmsOf(now).find(({ name }) => name === change.name);
    if (realm === undefined) return noSuchRealm(now, change.name);
    if (realm.into === null) return addRealm.edit(now, { ...change, kind: 'add-realm', nodes: [] }, facts);
    const heir = takingRealm(now, realm)?.name ?? realm.into;
    return `${realm.name} was merged into ${heir}. Run \`bluemarble realm set ${heir} --players-max ${change.playersMax}\`.`;
  },
  awaited: () => [],
};

/** Says why a world with these features can't have a further realm, if it can't. */
export function realmsRefusal(now: Topology, features: readonly Feature[]): string | undefined {
  const hindrance = onlyCopyHindrance(now, { kind: 'add-realm' });
  if (hindrance !== undefined) return hindrance;
  if (!allowsRealms(features)) return `${NO_REALMS_OPTION}, and publish it first.`;
  if (hasOlderShards(now)) return 'Realms need shards with homes. Run `bluemarble shard switch` first.';
  const against = featuresAgainstHomes(now, features);
  return against.length > 0
    ? `This world can't have realms yet. ${unguardedAdvice(against)}.`
    : shardsForbidden(features);
}

function withFurtherNodes(now: Topology, realm: RealmPlan, { nodes }: AddRealm, facts: ChangeFacts): Topology | string {
  if (realm.into !== null)
    return `${realm.name} was merged into ${realm.into}, and no name is used twice. Choose another.`;
  if (nodes.length === 0) return now;
  if (realm.site === null)
    return `${realm.name} is the world's first realm, and has all nodes of no other realm. Choose another name.`;
  return addSite.edit(now, { kind: 'add-site', name: realm.site, nodes }, facts);
}

function withNewRealm(now: Topology, { name, nodes }: AddRealm, facts: ChangeFacts): Topology | string {
  if (name.length > REALM_NAME_MAX) return NAME_TOO_LONG;
  const site = now.nodes.find((node) => nodes.includes(node.name) && node.site !== undefined)?.site ?? name;
  const other = now.realms?.find((realm) => realm.site === site);
  if (other !== undefined)
    return `The nodes of site ${site} run the realm ${other.name}. Add others with \`bluemarble node add NAME --kind combined --site ${name}\`.`;
  const sited = addSite.edit(now, { kind: 'add-site', name: site, nodes }, facts);
  if (typeof sited === 'string') return sited;
  const region = regionFor(sited, { name, site }, facts);
  if (typeof region === 'string') return region;
  const witnesses = groupOfSite(sited, site);
  const shard = { count: shardsOf(now).length + 1, members: witnesses && goalOf(witnesses), code: facts.code };
  // The world's etcd may be an ocean away, and a realm must work while it's cut off.
  const next = withShardAdded({ ...sited, regions: [...sited.regions, region] }, { ...shard, isEmbedded: true });
  if (typeof next === 'string') return next;
  const realm = newRealm({ name, region: region.number, shard: shardsOf(next).at(-1)?.number ?? null, site });
  return { ...next, realms: [...realmsOf(now), { ...realm, state: 'opening' }] };
}

/** The region has the settings and the features of the first realm's. To its own players, it covers the globe. */
function regionFor(
  now: Topology,
  { name, site }: { readonly name: string; readonly site: string },
  { running, code }: ChangeFacts,
): RegionPlan | string {
  const usable = now.nodes.filter(
    (node) => node.site === site && canHold(node, 'region') && node.isDraining !== true && running.includes(node.name),
  );
  const first = findRegion(now, realmsOf(now)[0]?.region ?? 0);
  if (first === undefined || usable.length < COPIES_MIN) {
    return (
      `A realm needs ${COPIES_MIN} running region nodes or combined nodes, and ${name} has ${usable.length}. ` +
      'Name more of them, or add some with `bluemarble node add`.'
    );
  }
  const ids = usable.slice(0, COPIES_MIN).map(({ id }) => id);
  const { tickMs = null, sightMetres = null, ground = null } = first;
  const began = code && logRules(first, code).wanted;
  return {
    number: nextLogNumber(now),
    name: realmRegionName(name),
    westLon: -HALF_GLOBE,
    eastLon: HALF_GLOBE,
    copies: spreadNodes(now, ids, { kind: 'region', site, running }),
    features: began?.map((feature) => feature.name) ?? first.features,
    site,
    ...stated({ tickMs, sightMetres, ground, began: began ?? null }),
  };
}
