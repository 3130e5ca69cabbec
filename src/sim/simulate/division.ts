// Chooses how a simulated world is divided: its zones, and the copies of its groups in a seeded twin test.
//
// `game.ts` makes the splits before any player enters.
import { InvalidInputError } from '../../base/errors.ts';
import { atlasOf } from '../../world/maps/maps-change.ts';
import { namedRegions } from '../../services/topology/growth.ts';
import { mapsRegionOf } from '../../services/topology/maps-region.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { regionAt } from '../../world/space/region-map.ts';
import { studioFeatures } from '../../world/core/stock-mark.ts';
import { zonedFeatures } from '../../world/zones/zoned-features.ts';
import type { World } from '../cluster/setting.ts';
import type { SplitOptions } from './growth.ts';
import type { Realm, Region } from './places.ts';

/** On the Earth, the first zone lies around the centre of Paris. */
export const FIRST_ZONE_AT: Place = { lat: 488_566_000, lon: 23_522_000 };
/** Each further zone lies about 3 km north of the last. */
const ZONES_APART = 270_000;
const COPIES = 3;
const ZONES_MAX = 8;
/** With two zones, rows also travel from zone to zone. */
const TWIN_ZONES = 2;

/** With `some`, the world gets zones if it has features that can run in them. */
export type Zones = number | readonly SplitOptions[] | 'some';

type Divided = Pick<World, 'topology' | 'features'>;

/** The seed decides which maps the zones take. Throws `InvalidInputError` for a number that the world can't have. */
export function splitsOf(
  world: Divided,
  zones: Zones,
  seed: number,
): readonly (readonly [Region | Realm, SplitOptions])[] {
  return (typeof zones === 'object' ? zones : areasOf(world, zones, seed)).flatMap((area) => {
    if (world.topology.realms !== undefined) return world.topology.realms.map(({ name }) => [name, area] as const);
    const region = mapsRegionOf(world) ?? regionAt(namedRegions(world.topology), area.at ?? FIRST_ZONE_AT);
    return [[region?.name as Region, area] as const];
  });
}

/** Leaves the world three global nodes. Further copies would only repeat the same work. */
export function withFewCopies(topology: Topology): Topology {
  const globals = topology.nodes.filter(({ kind }) => kind === 'global').map(({ id }) => id);
  if (globals.length <= COPIES) return topology;
  const groups = topology.groups.map((group, place) => {
    if (!group.members.every((id) => globals.includes(id))) return group;
    // The groups begin with different leaders, so that one fault doesn't stop them all.
    const members = [...globals.slice(place % COPIES, COPIES), ...globals.slice(0, place % COPIES)];
    return { ...group, members, founders: members };
  });
  return { ...topology, groups, nodes: topology.nodes.filter(({ id }) => !globals.includes(id, COPIES)) };
}

function areasOf({ features, topology }: Divided, zones: number | 'some', seed: number): readonly SplitOptions[] {
  const maps = [...(atlasOf(features)?.blueprints.keys() ?? [])];
  const max = maps.length || ZONES_MAX;
  const { zoned, faults } = zonedFeatures(features, topology.regions[0]?.features ?? []);
  const some = studioFeatures(zoned).length === 0 || faults.length > 0 ? 0 : Math.min(TWIN_ZONES, maps.length || 1);
  const count = zones === 'some' ? some : zones;
  if (!Number.isSafeInteger(count) || count < 0 || count > max)
    throw new InvalidInputError(
      `zones must be a whole number from 0 to ${max} in this world, and not ${String(zones)}`,
    );
  return Array.from({ length: count }, (_, place) => {
    const map = maps.at((seed + place) % maps.length);
    return map === undefined
      ? { at: { ...FIRST_ZONE_AT, lat: FIRST_ZONE_AT.lat + place * ZONES_APART }, km: 1 }
      : { map };
  });
}
