// What a test calls the places of a simulated world, and which nodes those are.
//
// `game.ts` finds by it whom to kill and whom to cut off. A world of a test begins with the groups and regions of a new world.
import { InvalidInputError } from '../../base/errors.ts';
import { namedRegions } from '../../services/topology/growth.ts';
import type { RegionPlan, Topology } from '../../services/topology/topology.ts';

/** The name of a group in a simulated world. */
export type Group = 'auth' | 'economy' | `economy-${number}` | 'guild' | 'world' | `site-${string}`;
/** The name of a region in a simulated world. */
export type Region = 'na-west' | 'na-east' | 'eu' | 'asia';
/** The name of a zone, as `game.split` returns it. */
export type Zone = `${Region}-${number}`;
/** The node that `game.kill` stops: the current leader of a group, or the current primary of a region or zone. */
export type Victim = `leader of ${Group}` | `primary of ${Region | Zone}`;

export interface NamedLog {
  readonly kind: 'group' | 'region';
  readonly name: string;
  readonly number: number;
}

/** Throws `InvalidInputError` for any other text than a `Victim`. */
export function placeOf(victim: string, { groups, regions }: Topology): NamedLog {
  const [, role, name = ''] = /^(leader|primary) of (.+)$/.exec(String(victim)) ?? [];
  if (role === undefined) {
    throw new InvalidInputError(
      `"${victim}" is nobody who can be killed: write 'leader of economy' or 'primary of eu', for example`,
    );
  }
  const [kind, plans] = role === 'leader' ? (['group', groups] as const) : (['region', regions] as const);
  const plan = plans.find((each) => each.name === name);
  if (plan !== undefined) return { kind, name, number: plan.number };
  throw new InvalidInputError(
    `there is no ${kind} "${name}" in this world: write '${role} of ' and one of ${namesOf(plans)}`,
  );
}

/** Throws `InvalidInputError` for any other text than a `Region`. */
export function regionOf(name: string, topology: Topology): RegionPlan {
  const regions = namedRegions(topology);
  const region = regions.find((each) => each.name === name);
  if (region !== undefined) return region;
  throw new InvalidInputError(`there is no region "${name}" in this world: write one of ${namesOf(regions)}`);
}

function namesOf(plans: readonly { readonly name: string }[]): string {
  return plans.map(({ name }) => name).join(', ');
}
