// A combined node: the roles of a global node and of a region node in one process, behind one set of links.
//
// `node.ts` starts it. The roles don't know of each other. They talk over the node's link to itself, as they would
// with another node. So a primary's own witness is one vote among the others, and a lease still needs a majority.
import type { PeerMessage } from '../wire/peers/peer.ts';
import type { NodeRole, NodeSetting } from './core/node-role.ts';

export function combineRoles(setting: Pick<NodeSetting, 'topology'>, global: NodeRole, region: NodeRole): NodeRole {
  const both = [global, region];
  const groupNumbers = (): ReadonlySet<number> => new Set(setting.topology.groups.map(({ number }) => number));
  let groups = groupNumbers();
  /** A role answers every ask, even for a log that it lacks. It ignores answers that it doesn't await. */
  const rolesFor = (message: PeerMessage): readonly NodeRole[] => {
    if (message.kind === 'ask') return [groups.has(message.group) ? global : region];
    return message.kind === 'incarnations' ? [global] : both;
  };
  return {
    // The rest is what only one role has. Where both have a value, such as the route, the region's knows more.
    ...global,
    ...region,
    start: () => both.forEach((role) => role.start()),
    received(from, message) {
      // Most messages are Raft's.
      if (message.kind === 'raft') return global.received(from, message);
      for (const role of rolesFor(message)) role.received(from, message);
    },
    linkUp: (node) => both.forEach((role) => role.linkUp(node)),
    linkLost: (node) => both.forEach((role) => role.linkLost(node)),
    adoptTopology() {
      groups = groupNumbers();
      for (const role of both) role.adoptTopology();
    },
    operate: (message) => both.forEach((role) => role.operate(message)),
    isReady: () => both.every((role) => role.isReady()),
    groupStatuses: () => global.groupStatuses(),
    audit: async (fresh) => (await Promise.all(both.map((role) => role.audit(fresh)))).flat(),
    seesMajority: () => both.every((role) => role.seesMajority()),
    worldEnds: () => both.forEach((role) => role.worldEnds?.()),
    // Regions go first, because a group records their hand-over.
    handOver: async () => [await region.handOver(), await global.handOver()].every(Boolean),
    async stop() {
      await region.stop();
      await global.stop();
    },
  };
}
