// Finishes what the topology wants of the groups that this node leads: other members, and the opening of a new shard.
//
// The reconciler runs it.
// 1. A leader reads the latest topology before each step, so an outdated topology never changes a group.
// 2. A leader proves that it still leads before it records anything, and records it only if the group's plan is unchanged.
// 3. Each step is safe to do twice, so the next leader goes on from wherever the last one stopped.
import type { NodeId } from '../../base/id.ts';
import type { OperatedGroup } from '../../runtime/group.ts';
import type { GroupLoop } from '../../runtime/group-loop.ts';
import type { RaftGroup } from '../../runtime/raft-group.ts';
import { encodeQuery } from '../../wire/calls/command.ts';
import { HUB_MARK } from '../../wire/economy/journeys.ts';
import { JOIN } from '../../world/core/feature-versions.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import { askService } from '../calls/ask-service.ts';
import { HOMES, homesStanding } from '../../wire/economy/homes.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { shardsOf } from '../topology/shards.ts';
import type { GroupPlan } from '../topology/topology.ts';
import type { ExternalLogGroups } from './external-log-groups.ts';
import type { HeldGroups } from './held-groups.ts';
import { arrived, type MemberStep, nextMemberStep } from './member-steps.ts';
import { completeSanctions } from './shard-sanctions.ts';

const STANDING = { name: `${HOMES}.standing`, shape: homesStanding };
/** No feature has this query. Only a leader that a majority still follows refuses it. */
const PROOF = encodeQuery({ player: 0, call: 'leads', args: new Uint8Array(0) });

/** The hub's leader awaits a new shard only to report it, because a shard that doesn't run has no leader to do so. */
type Step = MemberStep | { readonly kind: 'open-shard' } | { readonly kind: 'await-shard'; readonly shard: GroupPlan };

export interface GroupChangesOptions {
  readonly groupLoop: GroupLoop;
  readonly logged: ExternalLogGroups;
  readonly held: Pick<HeldGroups, 'groups'>;
  readonly route: AskingRoute;
}

export class GroupChanges implements TaskSource {
  readonly #setting: NodeSetting;
  readonly #groupLoop: GroupLoop;
  readonly #logged: ExternalLogGroups;
  readonly #held: Pick<HeldGroups, 'groups'>;
  readonly #route: AskingRoute;

  constructor(setting: NodeSetting, { groupLoop, logged, held, route }: GroupChangesOptions) {
    this.#setting = setting;
    this.#groupLoop = groupLoop;
    this.#logged = logged;
    this.#held = held;
    this.#route = route;
  }

  tasks(): readonly Task[] {
    return this.#setting.topology.groups.flatMap(({ number, name }) => {
      const group = this.#held.groups.get(number);
      if (group === undefined) return [];
      const step = this.#stepOf(number, group);
      if (step.kind === 'none') return [];
      return {
        about: `change of ${name}`,
        step: step.kind === 'wait' || step.kind === 'await-shard' ? undefined : () => this.#takeStep(number, group),
        waiting: this.#stuckSentence(name, step),
        progress: this.#groupLoop.get(number)?.node.membership,
      };
    });
  }

  #planOf(number: number): GroupPlan | undefined {
    return this.#setting.topology.groups.find((plan) => plan.number === number);
  }

  #stepOf(number: number, group: OperatedGroup): Step {
    const [plan, embedded] = [this.#planOf(number), this.#groupLoop.get(number)];
    const isLeader = embedded?.isLeader ?? group.status().role === 'leader';
    if (plan === undefined || !isLeader || this.#held.groups.get(number) !== group) return { kind: 'none' };
    // Shards open in order, because a shard's place in the list is part of the numbers that it gives.
    const shards = shardsOf(this.#setting.topology);
    const shard = shards.find(({ isOpening }) => isOpening === true);
    if (plan === shard) return { kind: 'open-shard' };
    const step = embedded === undefined ? this.#externalStepOf(plan) : this.#memberStepOf(embedded, plan);
    return step.kind === 'none' && shard !== undefined && plan === shards[0] ? { kind: 'await-shard', shard } : step;
  }

  /** The members of a log in etcd don't vote, so they change in one step. */
  #externalStepOf({ number, wanted }: GroupPlan): MemberStep {
    const nodes = wanted && this.#logged.get(number)?.awaitedMembers();
    if (nodes === undefined) return { kind: 'none' };
    return nodes.length > 0 ? { kind: 'wait', nodes } : { kind: 'confirm' };
  }

  #memberStepOf(group: RaftGroup, plan: GroupPlan): MemberStep {
    const { node: self, ports } = this.#setting;
    const { membership, members, commit } = group.node.status;
    const isLinked = (node: NodeId): boolean => ports.peers.connected(node);
    return nextMemberStep(plan, {
      self,
      membership,
      isCommitted: JSON.stringify(group.node.membershipAt(commit)) === JSON.stringify(membership),
      isLinked,
      isFollowing: (node) => isLinked(node) && members.some((each) => each.node === node && each.state === 'replicate'),
    });
  }

  async #takeStep(number: number, group: OperatedGroup): Promise<void> {
    const { term } = group.status();
    const latest = await this.#setting.topologyLog.change((now) => now);
    const plan = this.#planOf(number);
    if (latest.kind !== 'done' || plan === undefined || !(await isLeading(group)) || group.status().term !== term)
      return;
    if (!isSamePlan(plan, this.#planOf(number)) || this.#setting.reconciler.isStopped) return;
    const step = this.#stepOf(number, group);
    if (step.kind === 'reconfigure') group.reconfigure(step.voters);
    else if (step.kind === 'confirm') await this.#record(plan, arrived);
    else if (step.kind === 'admit')
      await this.#record(plan, (now) => ({ ...now, admitted: [...(now.admitted ?? []), step.node] }));
    else if (step.kind === 'open-shard' && (await this.#mayOpen(plan)))
      await this.#record(plan, ({ isOpening: _, ...now }) => now);
  }

  async #record(plan: GroupPlan, next: (now: GroupPlan) => GroupPlan): Promise<void> {
    const { topologyLog, ports } = this.#setting;
    const result = await topologyLog.change((now) => ({
      ...now,
      groups: now.groups.map((each) => (isSamePlan(plan, each) ? next(each) : each)),
    }));
    if (result.kind === 'refused')
      ports.logger.log('warn', 'step-not-recorded', { group: plan.name, why: result.sentence });
  }

  async #mayOpen(plan: GroupPlan): Promise<boolean> {
    return (await this.#prepareHub(plan)) && completeSanctions(this.#route, this.#setting.topology, plan.number);
  }

  /** Tells the hub's rules by an entry that there are other shards. Returns whether the hub is ready for them. */
  async #prepareHub({ homes }: GroupPlan): Promise<boolean> {
    const group = shardsOf(this.#setting.topology)[0]?.number ?? 0;
    const marked = await askService(this.#route, { group, mode: 'command' }, JOIN, HUB_MARK);
    if (marked.kind !== 'done' || homes === undefined) return marked.kind === 'done';
    // The hub's leader turns homes on as soon as it has this topology.
    return areHomesOn(this.#route, group);
  }

  #stuckSentence(group: string, step: Step): string {
    const namesOf = (ids: readonly NodeId[]): readonly string[] =>
      this.#setting.topology.nodes.filter(({ id }) => ids.includes(id)).map(({ name }) => name);
    if (step.kind === 'await-shard') {
      const { name, members } = step.shard;
      return `${name} hasn't opened, so it gets no players. It needs ${namesOf(members).join(', ')}. Find the one that is down with \`bluemarble status\`, and start or replace it`;
    }
    if (step.kind === 'open-shard')
      return `${group} hasn't opened. It still copies the bans and holds, or a group that it needs doesn't answer. See \`bluemarble status\``;
    const names = namesOf(step.kind === 'wait' ? step.nodes : []);
    if (names.length === 0)
      return `${group} can't finish its change, because a group that it needs doesn't answer. Find it with \`bluemarble status\``;
    return (
      `${group} can't change its members until ${names.join(', ')} has started and caught up. Players are not affected. ` +
      `If it's down, start it with \`bluemarble node restart ${names[0]}\``
    );
  }
}

/** Returns `false` as well if the shard doesn't answer. */
export async function areHomesOn(route: AskingRoute, group: number): Promise<boolean> {
  const standing = await askService(route, { group, mode: 'query' }, STANDING, null);
  return standing.kind === 'done' && standing.value.isOn;
}

function isLeading(group: OperatedGroup): Promise<boolean> {
  return new Promise((resolve) => group.query(PROOF, ({ kind }) => resolve(kind === 'answered')));
}

function isSamePlan(one: GroupPlan, other: GroupPlan | undefined): boolean {
  const facts = (plan?: GroupPlan): string =>
    JSON.stringify([plan?.number, plan?.members, plan?.wanted, plan?.admitted, plan?.isOpening]);
  return facts(one) === facts(other);
}
