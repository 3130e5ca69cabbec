// Connects the routing of calls, the mover of tiles and the balancer of zones to the space of a region node.
//
// `region-node.ts` calls it.
import type { AskingRoute } from '../calls/group-calls.ts';
import type { NodeSetting } from '../core/node-role.ts';
import type { Spaces } from '../space/spaces.ts';
import { featuresNow } from '../topology/log-rules.ts';
import { isServingPrimary, TileMover, type TileMoverOptions } from './tile-mover.ts';
import { ZoneRouting, type ZoneRoutingOptions } from '../calls/zone-routing.ts';
import type { LinkedSetting } from '../links/node-links.ts';
import { NodeLoads, type NodeLoadsOptions } from './node-loads.ts';
import { ZoneBalancer } from './zone-balancer.ts';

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
    playersIn: (log) => playersIn(log, spaces, placed),
  });
}

export function openZoneBalancer(
  setting: LinkedSetting,
  spaces: Spaces,
  sets: TileMoverOptions['sets'],
  probe: Pick<NodeLoadsOptions, 'playersPerCore'> & { readonly whereabouts?: Whereabouts | undefined },
): ZoneBalancer {
  const leads = (log: number): boolean => isServingPrimary(sets.get(log));
  const ledLogs: NodeLoadsOptions['ledLogs'] = () =>
    [...sets.keys()].filter(leads).flatMap((log) => {
      const players = playersIn(log, spaces, probe.whereabouts)?.length;
      return players === undefined ? [] : { log, players };
    });
  const loads = new NodeLoads(setting, { ledLogs, playersPerCore: probe.playersPerCore });
  return new ZoneBalancer(setting, { loads, leads, held: () => sets.keys() });
}

function playersIn(log: number, spaces: Spaces, placed: Whereabouts | undefined): ReturnType<Whereabouts['playersIn']> {
  return (
    placed?.playersIn(log) ??
    (spaces.standing(log)?.isComplete === true ? [...(spaces.residentsOf(log)?.standing() ?? [])] : undefined)
  );
}
