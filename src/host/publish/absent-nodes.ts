// Decides whether a publish may go on without the nodes and machines that are down.
//
// `publishing.ts` asks it. `services/links/publish-fence.ts` keeps such nodes apart until they have the code.
import { listed } from '../../base/listed.ts';
import { majority } from '../../base/quorum.ts';
import { neededNodes } from '../../services/topology/needed-nodes.ts';
import { witnessesOf, worldGroupOf } from '../../services/topology/sites.ts';
import { nodeName, type Topology } from '../../services/topology/topology.ts';
import type { PublishedCode } from '../core/kept-code.ts';
import type { ChangeableWorld } from '../repair/changeable-world.ts';
import type { WorldView } from '../status/view.ts';

type Nodes = readonly Pick<WorldView['nodes'][number], 'name' | 'condition'>[];

/** On one machine, every node starts with the published code anyway. */
export function mayFence(world: ChangeableWorld): boolean {
  return world.home?.world().published?.isFenced === true || world.machines !== undefined;
}

/** A machine may have recorded a publish just before it died. The time as a number makes this later publish win. */
export function fenced(next: PublishedCode, world: Pick<ChangeableWorld, 'clock' | 'latest'>): PublishedCode {
  const isAnyAway = world.latest?.().view.nodes.some(({ condition }) => condition !== 'up') === true;
  return { ...next, number: Math.max(next.number, isAnyAway ? Math.floor(world.clock.wallMs()) : 0), isFenced: true };
}

export function absentNodes(nodes: Nodes): readonly string[] {
  return nodes.filter(({ condition }) => condition !== 'up').map(({ name }) => name);
}

/** Names the absent nodes without which no log takes the code. */
export function awaitedNodes(topology: Topology, nodes: Nodes): readonly string[] {
  const names = new Set(absentNodes(nodes));
  const absent = new Set(topology.nodes.flatMap(({ id, name }) => (names.has(name) ? id : [])));
  return [...neededNodes(topology, absent)].map((id) => nodeName(topology, id));
}

/** Returns a clause if this machine may have missed a publish. Its own would replace that one without a trial. */
export function whyCutOff(topology: Topology, nodes: Nodes): string | undefined {
  const group = worldGroupOf(topology);
  if (group === undefined) return undefined;
  const members = witnessesOf(topology, group).map((id) => nodeName(topology, id));
  const away = absentNodes(nodes.filter(({ name, condition }) => condition === 'away' && members.includes(name)));
  if (members.length - away.length >= majority(members.length)) return undefined;
  return `this machine can't reach ${listed(away)}, which may have a later file. Publish again when they are back`;
}

export function laterNote(nodes: Nodes): string {
  const away = absentNodes(nodes.filter(({ condition }) => condition === 'away'));
  return away.length === 0 ? '' : ` These nodes get it when they return: ${listed(away)}.`;
}
