// Answers whether a world's shards are homes, and which of them take the new players of a site.
//
// Each further shard names the protocol in `homes`, so the field reaches other machines along with the shard.
import { entriesMax, SHARDS } from '../../wire/economy/journeys.ts';
import type { Feature } from '../../world/core/feature.ts';
import { unguardedFeatures } from '../../world/homes/home-features.ts';
import { findNode, type GroupPlan, type Topology } from './topology.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { realmOfSite, takingRealm } from './realms.ts';

/** Among this many shards, the hub has enough work without players of its own. */
const SPARES_HUB_FROM = 5;

type Groups = Pick<Topology, 'groups'>;
type Places = Pick<Topology, 'groups' | 'nodes' | 'realms'>;

/** Returns the groups that share the economy, the hub first. A world from before shards existed has none. */
export function shardsOf({ groups }: Groups): readonly GroupPlan[] {
  return groups.filter(({ features }) => features.includes(SHARDS));
}

/** Changes each shard except the hub. */
export function withFurtherShards(topology: Topology, changed: (shard: GroupPlan) => GroupPlan): Topology {
  const further = shardsOf(topology).slice(1);
  return { ...topology, groups: topology.groups.map((plan) => (further.includes(plan) ? changed(plan) : plan)) };
}

/** Returns whether every shard's log has homes on, or will before it decides any command. */
export function hasHomes(topology: Groups): boolean {
  const [, second] = shardsOf(topology);
  return second?.homes === 'on' && second.isOpening !== true;
}

/** Returns whether the shards' leaders must turn homes on. That begins while the second shard is still opening. */
export function wantsHomes(topology: Groups): boolean {
  return shardsOf(topology)[1]?.homes === 'on';
}

/** Returns whether the world has shards of the older protocol, and nobody has asked for their switch. */
export function hasOlderShards(topology: Groups): boolean {
  return shardsOf(topology).some(({ homes }, place) => place > 0 && homes === undefined);
}

/** Returns the open shards that may get new players. */
export function undrainedShards(topology: Groups): readonly GroupPlan[] {
  return shardsOf(topology).filter(
    ({ isOpening, drainedPercent }) => isOpening !== true && drainedPercent === undefined,
  );
}

/** Returns the shards in which a realm's new players may get homes. A world that is one realm has all shards. */
export function homesOfRealm(
  topology: Pick<Topology, 'groups' | 'realms'>,
  realm: RealmPlan | undefined,
): readonly GroupPlan[] {
  const ofRealms = new Set(topology.realms?.map(({ shard }) => shard));
  const own = realm?.shard ?? null;
  return undrainedShards(topology).filter(({ number }) => (own === null ? !ofRealms.has(number) : number === own));
}

/** Returns the shards with room in which new players of a site get homes. A site without any gets its realm's. */
export function nearbyShards(
  topology: Places,
  site: string | undefined,
  isFull?: (log: number) => boolean,
): readonly number[] {
  const own = realmOfSite(topology, site);
  const undrained = homesOfRealm(topology, own && takingRealm(topology, own));
  const withRoom = undrained.filter(({ number }) => isFull?.(number) !== true);
  // A player who has an account already needs a home in any case.
  const open = withRoom.length > 0 ? withRoom : undrained;
  const inSite = site === undefined ? [] : open.filter((shard) => siteOfShard(topology, shard) === site);
  const near = (inSite.length > 0 ? inSite : open).map(({ number }) => number);
  return near.length < SPARES_HUB_FROM ? near : near.filter((log) => log !== shardsOf(topology)[0]?.number);
}

/** Returns the shards that are near another one. The shard of a merged realm may have left that realm's site. */
export function shardsNear(topology: Places, shard: GroupPlan): readonly number[] {
  const realm = topology.realms?.find((each) => each.shard === shard.number);
  return nearbyShards(topology, realm?.site ?? siteOfShard(topology, shard));
}

/** Returns the shards that may hold slots. */
export function openHomes(topology: Groups): readonly number[] {
  return wantsHomes(topology) ? openShards(topology) : [];
}

/** Returns the numbers of the shards that run, the hub's first. */
export function openShards(topology: Groups): readonly number[] {
  return shardsOf(topology).flatMap((shard) => (shard.isOpening ? [] : shard.number));
}

/** Returns the site that has most of a shard's members, so that the shard decides there alone. */
export function siteOfShard(topology: Places, { members }: GroupPlan): string | undefined {
  const sites = members.map((id) => findNode(topology, id)?.site);
  return sites.find((site) => 2 * sites.filter((other) => other === site).length > sites.length);
}

/** Returns the names of the hub's features that keep the world from having homes. `all` are the world's features. */
export function featuresAgainstHomes(topology: Groups, all: readonly Feature[]): readonly string[] {
  const inHub = all.filter(({ name }) => shardsOf(topology)[0]?.features.includes(name));
  return unguardedFeatures(inHub).map(({ name }) => name);
}

/**
 * Returns the entry from which a shard refuses players' commands, or `undefined` for other logs. The last hundredth of its
 * numbers is left for its timers and its drain.
 */
export function lastEntryOf(topology: Topology, log: number): number | undefined {
  const entries = entriesMaxOf(topology, log);
  return entries === undefined ? undefined : Math.floor(0.99 * entries);
}

/** Returns how many entries a shard can number, or `undefined` for the hub and other logs. */
export function entriesMaxOf(topology: Topology, log: number): number | undefined {
  const shards = shardsOf(topology);
  const shard = shards.findIndex(({ number }) => number === log);
  return shard < 1 ? undefined : entriesMax(shard, shards.length);
}
