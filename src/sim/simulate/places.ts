// What a test calls the places of a simulated world, and which nodes those are.
//
// `game.ts` finds by it whom to kill and whom to cut off. A world of a test begins with the groups and regions of a new world.
import { InvalidInputError } from '../../base/errors.ts';
import { findRegion, namedRegions } from '../../services/topology/growth.ts';
import type { RegionPlan, Topology } from '../../services/topology/topology.ts';
import { shardsOf } from '../../services/topology/homes.ts';
import { findRealm, realmsOf } from '../../services/topology/realms.ts';

/** The name of a group in a simulated world. */
export type Group = 'auth' | 'economy' | `economy-${number}` | 'guild' | 'world' | `site-${string}`;
/** The name of a region in a simulated world. */
export type Region = 'na-west' | 'na-east' | 'eu' | 'asia';
/** The name of a realm, as the option `realms` or `game.addRealm` has it. */
export type Realm = string & {};
/** The name of a zone, as `game.split` returns it. */
export type Zone = `${Region | `realm-${string}`}-${number}`;
/** The node that `game.kill` stops: the current leader of a group, or the current primary of a region or zone. A realm has both. */
export type Victim =
  | `leader of ${Group}`
  | `primary of ${Region | Zone}`
  | `${'leader' | 'primary'} of realm ${string}`;

export interface NamedLog {
  readonly kind: 'group' | 'region';
  readonly name: string;
  readonly number: number;
}

/** Throws `InvalidInputError` for any other text than a `Victim`. */
export function placeOf(victim: string, topology: Topology): NamedLog {
  const { groups, regions } = topology;
  const [, role, name = ''] = /^(leader|primary) of (.+)$/.exec(String(victim)) ?? [];
  if (role === undefined) {
    throw new InvalidInputError(
      `"${victim}" is nobody who can be killed: write 'leader of economy' or 'primary of eu', for example`,
    );
  }
  const [kind, plans] = role === 'leader' ? (['group', groups] as const) : (['region', regions] as const);
  const realm = realmsOf(topology).find((each) => `realm ${each.name}` === name);
  const ofRealm = realm && (kind === 'region' ? realm.region : (realm.shard ?? shardsOf(topology)[0]?.number));
  const plan = plans.find((each) => each.name === name || each.number === ofRealm);
  if (plan !== undefined) return { kind, name, number: plan.number };
  throw new InvalidInputError(
    `there is no ${kind} "${name}" in this world: write '${role} of ' and one of ${namesOf(plans)}`,
  );
}

/** Throws `InvalidInputError` for any other text than a `Region` or a `Realm`. */
export function regionOf(name: string, topology: Topology): RegionPlan {
  const regions = namedRegions(topology);
  const region =
    findRegion(topology, findRealm(topology, name)?.region ?? 0) ?? regions.find((each) => each.name === name);
  if (region !== undefined) return region;
  if (topology.realms !== undefined)
    throw new InvalidInputError(`there is no realm "${name}" in this world: write one of ${namesOf(topology.realms)}`);
  throw new InvalidInputError(`there is no region "${name}" in this world: write one of ${namesOf(regions)}`);
}

function namesOf(plans: readonly { readonly name: string }[]): string {
  return plans.map(({ name }) => name).join(', ');
}
