// One Raft group over all nodes of a Maelstrom run, as the carrier of a feature with one order.
//
// `workloads.ts` opens one. A node is a gateway and a member at once: what it asks goes by `Route` to
// whoever leads, perhaps to itself, exactly as in a world.
import type { NodeId } from '../../base/id.ts';
import { Random } from '../../base/random.ts';
import type { Group } from '../../runtime/group.ts';
import type { Peers } from '../../runtime/ports.ts';
import { GroupLoop } from '../../runtime/group-loop.ts';
import type { PeerMessage } from '../../wire/peers/peer.ts';
import type { Feature } from '../../world/core/feature.ts';
import { createGroupMachine } from '../../world/group-machine.ts';
import { GroupRequestServer } from '../calls/group-request-server.ts';
import { BatchedSender } from '../calls/batched-sender.ts';
import { Route } from '../calls/route.ts';
import type { GroupPlan } from '../topology/topology.ts';
import { type Carrier, hearing, SharedState } from './shared-state.ts';
import type { MaelstromPorts, Members } from './workload.ts';

const NUMBER = 1;
/** Maelstrom's clients give up after a second or more: they are told before. */
const DEADLINE_MS = 800;
const SEED_BYTES = 16;

export function openSharedGroup(feature: Feature, members: Members, ports: MaelstromPorts): SharedState {
  const random = new Random(ports.entropy.bytes(SEED_BYTES).join('.'));
  return new SharedState(openGroup({ feature, members, ports, random }), members, ports, random);
}

interface GroupSetting {
  readonly feature: Feature;
  readonly members: Members;
  readonly ports: MaelstromPorts;
  readonly random: Random;
}

/** What a member of a group is in a world, and beside it the gateway that asks. */
function openGroup(setting: GroupSetting): Carrier {
  const { feature, members, ports, random } = setting;
  const { clock } = ports;
  const plan = { number: NUMBER, name: feature.name, members: [...members.names.keys()] };
  const peers = ports.openPeers(members);
  const sender = new BatchedSender(clock, peers);
  const { groupLoop, group, close } = openMember(setting, plan, peers);
  const groups = new Map([[NUMBER, group]]);
  const requestServer = new GroupRequestServer({ groups, sender, regionNodes: [] });
  const route = new Route({
    clock,
    peers,
    sender,
    groups: [{ ...plan, features: [feature.name] }],
    firstNumber: random.split('asks').uint32(),
  });
  const hear = (from: NodeId, message: PeerMessage): void => {
    if (message.kind === 'raft') groupLoop.receive(message.group, from, message.body);
    else if (message.kind === 'ask') requestServer.asked(from, message);
    else if (message.kind === 'answer') route.answered(from, message);
  };
  peers.listen({
    received: hearing(ports.logger, hear),
    up: (node) => groupLoop.peerUp(node),
    lost(node) {
      groupLoop.peerLost(node);
      route.lost(node);
    },
  });
  groupLoop.start();
  return {
    ask: (mode, body, answer) => route.ask({ group: NUMBER, mode, body, deadlineMs: DEADLINE_MS, answer }),
    stop: close,
  };
}

function openMember(
  { feature, members, ports, random }: GroupSetting,
  plan: Pick<GroupPlan, 'number' | 'name' | 'members'>,
  peers: Peers,
): { readonly groupLoop: GroupLoop; readonly group: Group; close(): Promise<void> } {
  const { clock, logger } = ports;
  const { journal, checkpoints, recovered } = ports.openStorage(members);
  const groupLoop = new GroupLoop({
    self: members.self,
    clock,
    peers,
    journal,
    checkpoints,
    recovered,
    random,
    logger,
    onNotices: () => undefined,
    onElected: () => undefined,
    fail: (cause) => ports.fail(cause),
  });
  const group = groupLoop.add({ ...plan, machine: createGroupMachine([feature]) });
  return {
    groupLoop,
    group,
    async close() {
      await groupLoop.leave();
      journal.close();
      await peers.close();
    },
  };
}
