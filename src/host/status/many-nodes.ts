// Keeps the screen of a large world short: it lists the nodes and zones that need attention, and sums up the others.
//
// `screen.ts` calls it. `bluemarble status --json` always has every node.
import { notableZones } from '../../wire/status/zone-views.ts';
import { byteCount, grouped, type Line, piece } from '../core/lines.ts';
import type { GatewayView, NodeView, RegionView } from './view.ts';

/** A world with more nodes, gateways or addresses than this shows only some of them. */
const LISTED_MAX = 24;
const SOME = 6;

/** Returns all nodes of a small world, and those of a large one that aren't well. */
export function notableNodes(nodes: readonly NodeView[]): readonly NodeView[] {
  return nodes.length <= LISTED_MAX ? nodes : nodes.filter((node) => !isWell(node));
}

export function otherNodeLines(nodes: readonly NodeView[]): readonly Line[] {
  const well = nodes.length <= LISTED_MAX ? [] : nodes.filter(isWell);
  const [largest] = well.toSorted((a, b) => (b.residentBytes ?? 0) - (a.residentBytes ?? 0));
  if (largest === undefined) return [];
  const globals = well.filter(({ kind }) => kind === 'global').length;
  const counts = `${globals} global nodes and ${grouped(well.length - globals)} region nodes are up`;
  const memory = `. ${largest.name} uses the most memory: ${byteCount(largest.residentBytes ?? 0)}`;
  return [[piece('NODES  ', 'faint'), piece(counts, 'good'), piece(memory)]];
}

/** Returns all regions, and the zones that fit. A live screen has few `rows`, and must keep room for problems. */
export function notableLogs(logs: readonly RegionView[], rows: number): readonly RegionView[] {
  if (rows === Infinity) return logs;
  const zones = logs.filter(({ zone }) => zone !== undefined);
  return [...logs.filter(({ zone }) => zone === undefined), ...notableZones(zones, SOME)];
}

export function otherZoneLines(logs: readonly RegionView[], rows: number): readonly Line[] {
  const more = logs.length - notableLogs(logs, rows).length;
  return more === 0 ? [] : [[piece(`and ${grouped(more)} more zones: see \`bluemarble status\``, 'faint')]];
}

export function busiestGateways(gateways: readonly GatewayView[]): readonly GatewayView[] {
  return gateways.length <= LISTED_MAX ? gateways : gateways.toSorted((a, b) => b.links - a.links).slice(0, SOME);
}

export function otherGatewayLines(gateways: readonly GatewayView[]): readonly Line[] {
  const shown = busiestGateways(gateways);
  const others = gateways.filter((gateway) => !shown.includes(gateway));
  if (others.length === 0) return [];
  const players = others.reduce((sum, gateway) => sum + gateway.players, 0);
  return [[piece(`and ${grouped(others.length)} more gateways, with ${grouped(players)} players`, 'faint')]];
}

/** Returns the nodes whose addresses are shown. */
export function firstAddresses(nodes: readonly NodeView[]): readonly NodeView[] {
  const served = nodes.filter(({ playersAt }) => playersAt !== undefined);
  return served.length <= LISTED_MAX ? served : served.slice(0, SOME);
}

export function otherAddressLines(nodes: readonly NodeView[]): readonly Line[] {
  const more = nodes.filter(({ playersAt }) => playersAt !== undefined).length - firstAddresses(nodes).length;
  return more === 0 ? [] : [[piece(`and ${grouped(more)} more: see \`bluemarble status --json\``, 'faint')]];
}

function isWell({ condition, standing = 'trusted', seesMajority }: NodeView): boolean {
  return condition === 'up' && standing === 'trusted' && seesMajority;
}
