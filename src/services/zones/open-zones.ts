// Connects the routing of calls and the mover of tiles to the space of a region node.
//
// `region-node.ts` calls it.
import type { AskingRoute } from '../calls/group-calls.ts';
import type { NodeSetting } from '../core/node-role.ts';
import type { Spaces } from '../space/spaces.ts';
import { featuresNow } from '../topology/log-rules.ts';
import { TileMover, type TileMoverOptions } from './tile-mover.ts';
import { ZoneRouting, type ZoneRoutingOptions } from '../calls/zone-routing.ts';

/** Says in which logs players and things are. A test that places its players itself brings its own. */
export type Whereabouts = Pick<ZoneRoutingOptions, 'logOf' | 'logOfThing'> & Pick<TileMoverOptions, 'playersIn'>;

export function openZoneRouting(
  setting: NodeSetting,
  { presences, sights }: Spaces,
  route: AskingRoute,
  placed?: Whereabouts,
): ZoneRouting {
  return new ZoneRouting({
    clock: setting.ports.clock,
    route,
    topology: () => setting.topology,
    features: () => featuresNow(setting),
    logOf: (player) => (placed ?? presences).logOf(player),
    logOfThing: (player, key) => (placed ?? sights).logOfThing(player, key),
  });
}

export function openTileMover(
  setting: NodeSetting,
  spaces: Spaces,
  parts: Pick<TileMoverOptions, 'route' | 'sets'>,
  placed?: Whereabouts,
): TileMover {
  return new TileMover(setting, {
    ...parts,
    mapsOf: (log) => spaces.mapsOf(log),
    playersIn: (log) =>
      placed?.playersIn(log) ??
      (spaces.standing(log)?.isComplete === true ? [...(spaces.residentsOf(log)?.standing() ?? [])] : undefined),
  });
}
