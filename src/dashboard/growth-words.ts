// Words for the rows of nodes and zones. Pure.
//
// `node-list.tsx` and `health.tsx` show them.
import type { LoadStage } from '../wire/status/status.ts';
import type { NodeView, RegionView, WorldView } from '../wire/status/world-view.ts';
import { conditionOf } from './words.ts';
import { ADDED_KINDS, addedKindOf } from '../wire/topology/node-kinds.ts';

export interface NodeRow {
  readonly name: string;
  /** Says what is wrong with the node, or else what it does. */
  readonly text: string;
  readonly isWell: boolean;
  readonly isDraining: boolean;
}

const STAGES = {
  normal: '',
  'slow-creatures': 'creatures are slower',
  'slow-ticks': 'ticks are slower',
  'newcomers-wait': 'newcomers wait',
} as const satisfies Record<LoadStage, string>;

/** Returns, for example, "5 global, 4 region, 191 gateway". */
export function nodeCounts({ nodes }: WorldView): string {
  const byRole = Map.groupBy(nodes, addedKindOf);
  return ADDED_KINDS.toReversed()
    .flatMap((role) => (byRole.has(role) ? [`${byRole.get(role)?.length} ${role}`] : []))
    .join(', ');
}

/** Returns the nodes with `search` in their name or text. Those that need attention come first. */
export function nodeRows({ nodes, groups, regions, gateways }: WorldView, search: string): readonly NodeRow[] {
  const leaders = [
    ...groups.map(({ group, leader }) => ({ log: group, node: leader })),
    ...regions.map(({ region, primary }) => ({ log: region, node: primary })),
  ];
  const led = Map.groupBy(leaders, ({ node }) => node);
  const players = new Map(gateways.map((each) => [each.gateway, each.players]));
  const workOf = (node: NodeView): string => {
    const logs = led.get(node.name)?.map(({ log }) => log);
    if (logs !== undefined) return `${addedKindOf(node)}, leads ${logs.join(', ')}`;
    const count = players.get(node.name);
    return count === undefined ? addedKindOf(node) : `${addedKindOf(node)}, ${counted(count, 'player')}`;
  };
  return nodes
    .map((node): NodeRow => {
      const isDraining = node.isDraining === true;
      const faults = [...(node.condition === 'up' ? [] : [conditionOf(node)]), ...(isDraining ? ['is draining'] : [])];
      return { name: node.name, text: faults.join(', ') || workOf(node), isWell: faults.length === 0, isDraining };
    })
    .filter(({ name, text }) => `${name} ${text}`.includes(search.trim().toLowerCase()))
    .toSorted((a, b) => Number(a.isWell) - Number(b.isWell));
}

/** Returns, for example, "34 % of a core, 3 cells". It's empty for a region whose primary reports no load. */
export function loadWords({ zone, load, stage = 'normal' }: RegionView): string {
  const core = load === undefined ? '' : `${Math.round(load * 100)} % of a core`;
  if (zone?.isSpare === true) return 'spare: a later split uses it again';
  return [core, zone === undefined ? '' : counted(zone.tileCount, 'cell'), STAGES[stage]].filter(Boolean).join(', ');
}

export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}
