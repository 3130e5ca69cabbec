// Hands the groups that a node leads to other members, while the node goes on running.
//
// `global-node.ts` calls it before the node blocks its thread to load code.
import type { NodeId } from '../../base/id.ts';
import type { OperatedGroup } from '../../runtime/group.ts';
import type { NodeSetting } from '../core/node-role.ts';

const HAND_OVER_MS_MAX = 2_500;
const LOOK_EVERY_MS = 50;

/** Resolves to whether other nodes lead all groups now. */
export function handOverGroups(groups: ReadonlyMap<number, OperatedGroup>, setting: NodeSetting): Promise<boolean> {
  const { clock } = setting.ports;
  const untilMs = clock.monotonicMs() + HAND_OVER_MS_MAX;
  const heirs = new Map<OperatedGroup, NodeId | undefined>();
  return new Promise((resolve) => {
    const look = (): void => {
      // An election that is under way may need this node's vote.
      const open = [...groups.values()].filter((group) => (group.status().leader ?? setting.node) === setting.node);
      if (open.length === 0 || clock.monotonicMs() >= untilMs) return resolve(open.length === 0);
      for (const group of open) {
        const heir = heirs.get(group) ?? heirOf(group, setting);
        heirs.set(group, heir);
        if (heir !== undefined) group.transfer(heir);
      }
      clock.wakeAt(clock.monotonicMs() + LOOK_EVERY_MS, look);
    };
    look();
  });
}

function heirOf(group: OperatedGroup, { node: self, ports }: NodeSetting): NodeId | undefined {
  const { members } = group.status();
  const lagOf = (voter: NodeId): number => members.find(({ node }) => node === voter)?.lag ?? 0;
  const others = (group.voters?.() ?? []).filter((voter) => voter !== self && ports.peers.connected(voter));
  return others.toSorted((a, b) => lagOf(a) - lagOf(b))[0];
}
