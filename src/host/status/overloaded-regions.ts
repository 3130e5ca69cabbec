// Says what players notice in an overloaded region or zone, and which command helps.
//
// `view.ts` shows these sentences as troubles, and as the `advice` of each region. It's pure.
import { freeNodes } from '../../services/topology/free-nodes.ts';
import type { RegionPlan, Topology } from '../../services/topology/topology.ts';
import { CROWD_PLAYERS, type LoadStage, type NodeStatus, type SpaceStatus } from '../../wire/status/status.ts';
import type { RegionView, TroubleView } from '../../wire/status/world-view.ts';
import { grouped } from '../core/lines.ts';

/** A gateway with this many connections takes a noticeable share of its node's core. */
const BUSY_GATEWAY_CONNECTIONS = 1_000;

const NOTICED: Record<Exclude<LoadStage, 'normal'>, string> = {
  'slow-creatures': 'creatures think less often',
  'slow-ticks': 'creatures think less often, and ticks are slower',
  'newcomers-wait': 'creatures think less often, ticks are slower, and newcomers wait',
};

/** Returns the load of a region or zone. It's empty if no primary reports one. */
export function loadView(
  topology: Topology,
  plan: RegionPlan,
  statuses: ReadonlyMap<string, NodeStatus>,
): Pick<RegionView, 'load' | 'stage' | 'waiting' | 'advice'> {
  for (const { name, spaces, gateway } of statuses.values()) {
    const space = spaces.find(({ region }) => region === plan.name);
    if (space === undefined) continue;
    const { load, stage, waiting = 0 } = space;
    if (load === undefined || stage === undefined) return {};
    if (stage === 'normal') return { load, stage, waiting };
    const advice = splitAdvice(topology, plan, space, [...statuses.keys()]) + gatewayAdvice(name, gateway?.connections);
    return { load, stage, waiting, advice };
  }
  return {};
}

export function overloadedRegions(regions: readonly RegionView[]): readonly TroubleView[] {
  return regions.flatMap(({ region, primary, players, load = 0, stage = 'normal', waiting = 0, advice }) => {
    if (stage === 'normal') return [];
    const line = waiting === 0 ? '' : ` (${grouped(waiting)} in line)`;
    const text =
      `${region} is overloaded: ${NOTICED[stage]}${line}. ` +
      `It has ${grouped(players)} players, and its node uses ${Math.round(load * 100)} % of a core. ${advice}`;
    return [{ node: primary ?? region, about: `load of ${region}`, text, times: 1, lastsMs: 0 }];
  });
}

function splitAdvice(topology: Topology, plan: RegionPlan, space: SpaceStatus, running: readonly string[]): string {
  if (space.players < CROWD_PLAYERS) return 'So few players are no crowd. Look for a slow rule, or a busy gateway';
  if (space.zoneFault !== undefined)
    return `This world's features can't be zoned: ${space.zoneFault}. Give the node a faster core`;
  if (space.isOneTile === true)
    return "The crowd stands in one smallest cell, which can't be split. Give the node a faster core";
  if (topology.zonesByLoad === true) return 'The world splits it by itself, or `bluemarble status` says why not';
  const split = `\`bluemarble region zone split ${plan.name}\``;
  if (freeNodes(topology, plan, running).length > 0) return `Run ${split}`;
  const site = plan.site === undefined ? '' : ` --site ${plan.site}`;
  return `No node is free. Run \`bluemarble node add NAME${site} --kind region\`, then ${split}`;
}

function gatewayAdvice(node: string, connections: number = 0): string {
  if (connections < BUSY_GATEWAY_CONNECTIONS) return '';
  return `. ${node} also serves ${grouped(connections)} connections, so more gateways help too`;
}
