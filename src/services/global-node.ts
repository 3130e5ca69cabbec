// A global node: the groups it is a member of, in one loop over one journal, and the server for requests to them.
//
// `node.ts` starts it. Game state lives here and nowhere else; players never connect here, so that
// their traffic and its garbage delay no consensus.
import type { NodeId } from '../base/id.ts';
import { hasQuorum } from '../base/quorum.ts';
import { Random } from '../base/random.ts';
import { GroupLoop, type NewGroup } from '../runtime/group-loop.ts';
import { type AuditLine, RESUMED } from '../wire/audit-log.ts';
import type { PeerMessage } from '../wire/peer.ts';
import type { GroupStatus } from '../wire/status.ts';
import type { FeatureRegistry } from '../world/feature-versions.ts';
import { createVersionedMachine, type VersionedMachine } from '../world/group-machine.ts';
import { Auditor } from './auditor.ts';
import { failedFeatures } from './failed-features.ts';
import { GroupOutboxes } from './group-outboxes.ts';
import { GroupRequestServer, type GroupRequestServerOptions } from './group-request-server.ts';
import { ClusterJoin } from './cluster-join.ts';
import { ExternalLogGroups } from './external-log-groups.ts';
import { MovingLogs, type MovingLogsOptions } from './moving-logs.ts';
import type { GlobalProbe } from './node-probe.ts';
import type { NodeRole, NodeSetting, Storage } from './node-role.ts';
import { operate } from './calls/operation.ts';
import { LateAnswers } from './calls/late-answers.ts';
import { openRoute, routedLogs } from './calls/route.ts';
import { BatchedSender } from './calls/batched-sender.ts';
import { openRules } from './open-rules.ts';
import { surroundingsOf } from './topology/surroundings.ts';
import { foundationOf, readAnywhere, regionNodesOf } from './topology/topology.ts';
import { openWitness } from './placement/witness.ts';

const SEED_BYTES = 16;
/** What a node says of players and regions that has neither. */
const NO_REGIONS = {
  players: undefined,
  gateway: () => undefined,
  spaces: () => [],
  copies: () => [],
  placement: () => undefined,
  outcomes: () => ({ done: 0, rejected: 0, unavailable: 0, uncertain: 0 }),
} as const;

export function openGlobalNode(setting: NodeSetting, probe: GlobalProbe = {}): NodeRole {
  const { clock, peers } = setting.doors;
  const storage = setting.doors.openStorage();
  const groupLoop = openGroupLoop(setting, storage, {
    requestServer: () => requestServer,
    turned: (): void => dispatcher.turned(),
    tuning: probe.tuning,
  });
  const auditor = new Auditor(clock);
  const logged = new ExternalLogGroups(setting, storage.checkpoints, () => requestServer);
  const moving = openGroups(setting, { storage, groupLoop, logged, auditor, probe });
  const { groups } = moving;
  const sender = new BatchedSender(clock, peers, setting.links?.pushes);
  const route = openRoute(setting, sender);
  const outboxes = new GroupOutboxes(setting, { groups, route, outside: probe.outside });
  const { dispatcher } = outboxes;
  const requestServer = openGlobal(setting, { groups, sender, changed: (group) => dispatcher.changed(group) });
  const clusterJoin = new ClusterJoin(setting, sender);
  const witness = openWitness(setting, { groups, sender, route });
  const receivers = { groupLoop, logged, requestServer, route, witness, clusterJoin };
  const readiness = new Readiness();
  const statuses = (): GroupStatus[] => Array.from(groups.values(), (group) => group.status());
  probe.opened?.({ groups, groupLoop });
  return {
    ...NO_REGIONS,
    route,
    start() {
      clusterJoin.start(() => [groupLoop, logged].forEach((part) => part.start()));
      for (const part of [dispatcher, witness]) part.start();
    },
    received: (from, message) => deliver(from, message, receivers),
    up(node) {
      clusterJoin.up(node);
      groupLoop.peerUp(node);
      requestServer.up(node);
    },
    lost(node) {
      groupLoop.peerLost(node);
      route.lost(node);
    },
    adopt() {
      route.adopt(routedLogs(setting.topology));
      outboxes.adopt();
      witness.adopt();
      requestServer.adopt(regionNodesOf(setting.topology));
    },
    refused: (node) => witness.gone(node),
    operated: (message) => operate(message, { topology: setting.topology, groups, witness }),
    moveLog: (step) => moving.do(step),
    isReady: () => readiness.judge(statuses()),
    groups: statuses,
    audit: (fresh) => auditor.audit(fresh),
    read: (log, query) => [...groups.values()].find(({ name }) => name === log)?.read(query),
    seesMajority: () => seesMajority(setting),
    worldEnds: () => witness.stop(),
    async stop() {
      for (const part of [clusterJoin, dispatcher, witness, route]) part.stop();
      await Promise.all([groupLoop.leave(), logged.leave()]);
      storage.journal.close();
    },
  };
}

interface Receivers {
  readonly groupLoop: GroupLoop;
  readonly logged: ExternalLogGroups;
  readonly requestServer: GroupRequestServer;
  readonly route: ReturnType<typeof openRoute>;
  readonly witness: ReturnType<typeof openWitness>;
  readonly clusterJoin: ClusterJoin;
}

/** Hands another node's message to the part that it is for. */
function deliver(from: NodeId, message: PeerMessage, to: Receivers): void {
  if (message.kind === 'raft') {
    const groups = to.groupLoop.get(message.group) === undefined ? to.logged : to.groupLoop;
    groups.receive(message.group, from, message.body);
  } else if (message.kind === 'ask') to.requestServer.asked(from, message);
  else if (message.kind === 'answer') to.route.answered(from, message);
  else if (message.kind === 'leads') to.route.led(from, message);
  else if (message.kind === 'beat') to.witness.heard(from, message);
  else if (message.kind === 'incarnations') to.clusterJoin.received(from, message);
}

/** By the links to the other witnesses; the groups judge for themselves, by what is answered. */
function seesMajority({ topology, doors: { peers } }: NodeSetting): boolean {
  return hasQuorum({ incoming: foundationOf(topology).witnesses, outgoing: [] }, (witness) => peers.connected(witness));
}

function openGlobal(
  setting: NodeSetting,
  o: Pick<GroupRequestServerOptions, 'groups' | 'sender' | 'changed'>,
): GroupRequestServer {
  const {
    doors: { clock },
    topology,
  } = setting;
  return new GroupRequestServer({
    ...o,
    regionNodes: regionNodesOf(topology),
    readHere: readAnywhere(topology),
    late: LateAnswers.open(clock, topology),
  });
}

function openGroupLoop(
  setting: NodeSetting,
  storage: Storage,
  {
    requestServer,
    turned,
    tuning,
  }: {
    readonly requestServer: () => GroupRequestServer;
    readonly turned: () => void;
    readonly tuning: GlobalProbe['tuning'];
  },
): GroupLoop {
  const { node: self, doors, troubles } = setting;
  const { clock, peers, logger } = doors;
  return new GroupLoop({
    self,
    clock,
    peers,
    ...storage,
    ...tuning,
    logger,
    random: new Random(doors.entropy.bytes(SEED_BYTES).join('.')),
    onNotices: (notices) => requestServer().notify(notices),
    onElected: (group, term) => requestServer().elected(group, term),
    onTurned: turned,
    fail: (cause) => doors.fail(cause),
    tap: doors.tap,
    troubles,
  });
}

/** The groups that this node is a member of, by number. */
function openGroups(
  setting: NodeSetting,
  o: {
    readonly storage: Storage;
    readonly groupLoop: GroupLoop;
    readonly logged: ExternalLogGroups;
    readonly auditor: Auditor;
    readonly probe: GlobalProbe;
  },
): MovingLogs {
  const { topology, node, doors } = setting;
  const machines = new Map<number, VersionedMachine>();
  const moving = new MovingLogs({
    ...o,
    clock: doors.clock,
    openLog: doors.openLog,
    open: opener(setting, { ...o, machines }),
  });
  for (const plan of topology.groups.filter(({ members }) => members.includes(node))) {
    moving.add(plan);
    o.auditor.add(
      () => moving.groupOf(plan),
      () => machines.get(plan.number)?.parts() ?? [],
    );
  }
  return moving;
}

/** Makes a group of what is on disk, wherever its log is: at the start, and when that has moved. */
function opener(
  setting: NodeSetting,
  {
    groupLoop,
    logged,
    machines,
    probe,
  }: {
    readonly groupLoop: GroupLoop;
    readonly logged: ExternalLogGroups;
    readonly machines: Map<number, VersionedMachine>;
    readonly probe: GlobalProbe;
  },
): MovingLogsOptions['open'] {
  const { topology, doors } = setting;
  const failed = failedFeatures(setting);
  const kept = new Map<number, Pick<NewGroup, 'auditLog'> & { readonly rules: FeatureRegistry }>();
  return (plan, home, recovered) => {
    const { number, name, founders: members = plan.members, leaseDriftPerMille = 0 } = plan;
    const checked = setting.outcomeChecks?.of(plan);
    const { rules, auditLog: write } = kept.get(number) ?? {
      rules: openRules(setting, plan),
      auditLog: doors.openBooks?.(name),
    };
    kept.set(number, { rules, auditLog: write });
    const auditLog = checked?.listener(write) ?? write;
    const versionedMachine = createVersionedMachine(rules, surroundingsOf(topology, number), failed, auditLog);
    const guarded = checked?.guard(versionedMachine.machine) ?? versionedMachine.machine;
    const machine = probe.watched?.(plan, guarded) ?? guarded;
    machines.set(number, versionedMachine);
    const raft = leaseDriftPerMille === 0 ? {} : { leaseDriftPerMille };
    const { begun, notify } = lateAuditLog(auditLog, versionedMachine);
    const isOutside = home === 'etcd';
    const group = isOutside
      ? logged.add(plan, machine, notify)
      : groupLoop.add({ number, name, members, machine, auditLog: notify, raft }, recovered);
    setting.preparations?.of(number).begin(versionedMachine, () => group.changeRules());
    begun();
    return group;
  };
}

/**
 * Whether a global node may be relied upon: it knows the leaders, and has caught up with them.
 * Ready means that every group knows its leader, has applied what that one called committed when it was
 * first heard, and has nothing to heal: a node that has just restarted then answers as if it had never been
 * away, and the next one may be lost.
 */
export class Readiness {
  readonly #goals = new Map<string, number>();

  judge(statuses: readonly GroupStatus[]): boolean {
    let isReady = true;
    for (const { group, role, leader, decided, applied } of statuses) {
      if (leader !== undefined && !this.#goals.has(group)) this.#goals.set(group, decided);
      const goal = this.#goals.get(group);
      if (leader === undefined || goal === undefined || applied < goal) isReady = false;
      if (role === 'healing') isReady = false;
    }
    return isReady;
  }
}

type WriteAuditLine = (line: AuditLine) => void;

interface LateAuditLog {
  readonly notify: WriteAuditLine | undefined;
  /** The group is restored. */
  begun(): void;
}

/**
 * For a log that is older than its audit log: the first line holds the whole state, since no other line does.
 * `global-node` opens groups with them. Only a group that is restored at a start tells it; one that is given a state
 * while it serves would hold everybody up, and others have what it lacks.
 */
export function lateAuditLog(
  auditLog: WriteAuditLine | undefined,
  { facts }: Pick<VersionedMachine, 'facts'>,
): LateAuditLog {
  let hasBegun = false;
  const notify: WriteAuditLine = (line) => {
    if (hasBegun || line.call !== RESUMED) return auditLog?.(line);
    // Counted only where it is written.
    const { order, atMs, call, player, commandId, moves } = line;
    auditLog?.({
      ...{ order, atMs, call, player, commandId, moves },
      get facts() {
        return facts();
      },
    });
  };
  return { notify: auditLog && notify, begun: () => void (hasBegun = true) };
}
