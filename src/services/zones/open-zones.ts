// Connects the routing of calls and the mover of tiles to the space of a region node.
//
// `region-node.ts` calls it.
import type { AskingRoute } from '../calls/group-calls.ts';
import type { NodeSetting } from '../node-role.ts';
import type { Spaces } from '../space/spaces.ts';
import { featuresNow } from '../topology/log-rules.ts';
import { TileMover, type TileMoverOptions } from './tile-mover.ts';
import { ZoneRouting } from '../calls/zone-routing.ts';

export function openZoneRouting(setting: NodeSetting, { presences, sights }: Spaces, route: AskingRoute): ZoneRouting {
  return new ZoneRouting({
    clock: setting.doors.clock,
    route,
    topology: () => setting.topology,
    features: () => featuresNow(setting),
    logOf: (player) => presences.logOf(player),
    logOfThing: (player, key) => sights.logOfThing(player, key),
  });
}

export function openTileMover(
  setting: NodeSetting,
  spaces: Spaces,
  parts: Pick<TileMoverOptions, 'route' | 'sets'>,
): TileMover {
  return new TileMover(setting, {
    ...parts,
    mapsOf: (log) => spaces.mapsOf(log),
    playersIn: (log) =>
      spaces.standing(log)?.isComplete === true ? [...(spaces.residentsOf(log)?.standing() ?? [])] : undefined,
  });
}
