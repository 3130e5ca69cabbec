// Makes a running group out of what is on the disk: its rules, its state machine, its audit log and its checks.
//
// `held-groups.ts` calls it when the node gets a group, and `moving-logs.ts` when a group's log has moved.
import type { Recovered } from '../../protocols/raft/messages.ts';
import type { OperatedGroup } from '../../runtime/group.ts';
import type { GroupLoop } from '../../runtime/group-loop.ts';
import { type AuditLine, RESUMED } from '../../wire/staff/audit-log.ts';
import type { FeatureRegistry } from '../../world/core/feature-versions.ts';
import { createVersionedMachine, type VersionedMachine } from '../../world/group-machine.ts';
import type { LogHome } from '../calls/operation.ts';
import type { ExternalLogGroups } from './external-log-groups.ts';
import { CallReports } from '../core/call-reports.ts';
import type { GlobalProbe } from './global-probe.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { openRules } from '../core/open-rules.ts';
import { Opening } from '../core/opening.ts';
import { surroundingsOf } from '../topology/surroundings.ts';
import type { GroupPlan } from '../topology/topology.ts';
import { lostMembers } from '../../protocols/raft/rescue.ts';
import { LostLogError } from '../../runtime/journal-recovery.ts';
import { isOnlyNode, wasFoundedOnOneNode } from '../topology/one-copy.ts';

export interface GroupOpenerOptions {
  readonly groupLoop: GroupLoop;
  readonly logged: ExternalLogGroups;
  readonly probe: GlobalProbe;
}

/** What stays the same while the node holds a group, even if its log moves. */
interface Held {
  readonly rules: FeatureRegistry;
  readonly write: WriteAuditLine | undefined;
  readonly opening: Opening;
}

export class GroupOpener {
  readonly #setting: NodeSetting;
  readonly #o: GroupOpenerOptions;
  readonly #machines = new Map<number, VersionedMachine>();
  readonly #held = new Map<number, Held>();

  constructor(setting: NodeSetting, options: GroupOpenerOptions) {
    this.#setting = setting;
    this.#o = options;
  }

  open(plan: GroupPlan, home: LogHome, recovered: ReadonlyMap<number, Recovered>): OperatedGroup {
    const { topology, outcomeChecks, preparations } = this.#setting;
    const { groupLoop, logged, probe } = this.#o;
    const { number, name, leaseDriftPerMille = 0 } = plan;
    const members = this.#firstVoters(plan);
    const checked = outcomeChecks.of(plan);
    const { rules, write } = this.#held.get(number) ?? this.#hold(plan);
    const auditLog = checked.listener(write);
    const reports = new CallReports(this.#setting, name);
    const versioned = createVersionedMachine(rules, surroundingsOf(topology, number), reports.failed, auditLog);
    const guarded = reports.watch(checked.guard(versioned.machine));
    const machine = probe.watched?.(plan, guarded) ?? guarded;
    this.#machines.set(number, versioned);
    const raft = leaseDriftPerMille === 0 ? {} : { leaseDriftPerMille };
    const { begun, notify } = lateAuditLog(auditLog, versioned);
    // Such a world has had audit logs from its start. A checkpoint without one means a loss, which must show as a gap.
    if (wasFoundedOnOneNode(topology)) begun();
    const group =
      home === 'etcd'
        ? logged.add(plan, machine, notify)
        : groupLoop.add({ number, name, members, machine, auditLog: notify, raft }, recovered);
    this.#refuseLoneVote(plan);
    preparations.of(number).begin(versioned, () => group.changeRules());
    begun();
    return group;
  }

  /** Returns the features that decide in a group at the moment, with their states. */
  partsOf(number: number): ReturnType<VersionedMachine['parts']> {
    return this.#machines.get(number)?.parts() ?? [];
  }

  /** A founder that has left returns without voters. After a restore, no stored log keeps it from electing itself. */
  #firstVoters({ members, founders = members }: GroupPlan): GroupPlan['members'] {
    return members.includes(this.#setting.node) ? founders : [];
  }

  /** A group's only founder needs no vote but its own. With a log from before the growth, it would decide alone. */
  #refuseLoneVote({ number, name, members, founders = members }: GroupPlan): void {
    const { node: self } = this.#setting;
    if (!isOnlyNode(founders, self)) return;
    const raft = this.#o.groupLoop.get(number)?.node;
    if (raft === undefined || raft.isHealing || members.length === 1 || !members.includes(self)) return;
    const { incoming, outgoing } = raft.membership;
    if (isOnlyNode(incoming, self) && outgoing.length === 0 && lostMembers(raft.membership).length === 0)
      throw new LostLogError(`the log of ${name} ends before the group got its other members`);
  }

  /** Lets go of a group that the node has left. */
  close(number: number): void {
    this.#held.get(number)?.opening.close();
    this.#held.delete(number);
    this.#machines.delete(number);
    this.#setting.preparations.close(number);
    this.#setting.outcomeChecks.close(number);
  }

  #hold(plan: GroupPlan): Held {
    const opening = new Opening();
    const rules = openRules(this.#setting, plan, opening);
    const write = this.#setting.ports.openBooks?.(plan.name);
    opening.atClose(() => write?.close?.());
    this.#held.set(plan.number, { rules, write, opening });
    return { rules, write, opening };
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
 * Only a group that is restored at a start tells it; one that is given a state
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
