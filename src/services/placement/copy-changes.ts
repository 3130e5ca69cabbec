// Brings the copies of each region that this node leads to the nodes that the topology wants, one node at a time.
//
// The reconciler runs it. Every step follows from the topology and from placement, so a new primary goes on by itself.
// 1. A new copy is a learner until it's healthy. The primary then notes it in the topology as `admitted`.
// 2. Placement adds or removes one copy under a new epoch. A leaving primary hands its region over first.
// 3. Once placement has the wanted copies, the primary confirms them in the topology. The other holders then close theirs.
// Invariant: the topology lists every copy that placement counts, even if the goal is withdrawn.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import { changeCopies, leaveRegion, type PlacedRegion } from '../../wire/topology/placement.ts';
import { isCopyStep, isRecount } from '../../world/placement/copy-steps.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import { copiesTask } from '../changes/awaited-copies.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import type { NodeSetting } from '../core/node-role.ts';
import type { RegionPlan, Topology } from '../topology/topology.ts';

export type CopyStep =
  | { readonly kind: 'wait'; readonly nodes: readonly NodeId[] }
  | { readonly kind: 'admit' | 'hand-over'; readonly node: NodeId }
  | { readonly kind: 'change'; readonly copies: readonly NodeId[] }
  | { readonly kind: 'confirm' };

type CopyGoal = Pick<RegionPlan, 'copies' | 'wanted' | 'admitted'>;

/** Returns what a region's primary does next, or `undefined` if the region is where the topology wants it. */
export function nextCopyStep(
  plan: CopyGoal,
  { copies, primary }: Pick<PlacedRegion, 'copies' | 'primary'>,
  isHealthy: (node: NodeId) => boolean,
): CopyStep | undefined {
  const goal = plan.wanted ?? plan.copies;
  if (goal.join() === copies.join())
    return (plan.wanted ?? plan.admitted) === undefined ? undefined : { kind: 'confirm' };
  const joining = goal.filter((node) => !copies.includes(node));
  const leaving = copies.filter((node) => !goal.includes(node));
  const changeTo = (next: readonly NodeId[]): CopyStep =>
    next.filter(isHealthy).length >= majority(next.length)
      ? { kind: 'change', copies: next }
      : { kind: 'wait', nodes: next.filter((node) => !isHealthy(node)) };
  if (copies.length > goal.length) {
    const others = leaving.filter((node) => node !== primary);
    const removed = others.find((node) => !isHealthy(node)) ?? others[0];
    const failing = goal.filter((node) => plan.admitted?.includes(node) === true && !isHealthy(node));
    // A healthy copy stays while the one that takes its place is down.
    if (failing.length > 0 && isHealthy(removed ?? primary)) return { kind: 'wait', nodes: failing };
    if (removed !== undefined) return changeTo(copies.filter((node) => node !== removed));
    const heir = goal.find(isHealthy);
    return heir === undefined ? { kind: 'wait', nodes: goal } : { kind: 'hand-over', node: heir };
  }
  if (joining.length === 0) return { kind: 'change', copies: goal };
  const node = joining.find(isHealthy);
  if (node === undefined) return { kind: 'wait', nodes: joining };
  const isListed = plan.copies.includes(node) || plan.admitted?.includes(node) === true;
  return isListed ? changeTo([...copies, node]) : { kind: 'admit', node };
}

export interface CopyChangesOptions {
  readonly calls: Pick<GroupCalls, 'serve'>;
  readonly sets: ReadonlyMap<number, Pick<ReplicaSet, 'status' | 'standing'>>;
  /** Returns what placement said last about a region. */
  placed(region: number): PlacedRegion | undefined;
}

export class CopyChanges implements TaskSource {
  readonly #setting: NodeSetting;
  readonly #o: CopyChangesOptions;

  constructor(setting: NodeSetting, options: CopyChangesOptions) {
    this.#setting = setting;
    this.#o = options;
  }

  tasks(): readonly Task[] {
    return this.#setting.topology.regions.flatMap((plan) => {
      const placed = this.#o.sets.has(plan.number) ? this.#o.placed(plan.number) : undefined;
      return placed !== undefined && this.#isChanging(plan, placed) ? this.#taskOf(plan, placed) : [];
    });
  }

  #isChanging(plan: RegionPlan, placed: PlacedRegion): boolean {
    if (placed.fence !== null) return isCopyStep(placed.fence) && !isRecount(placed.fence);
    return placed.primary === this.#setting.node && nextCopyStep(plan, placed, () => true) !== undefined;
  }

  #taskOf(plan: RegionPlan, placed: PlacedRegion): Task {
    // Placement has no timer, so only a command ends its wait for a promise that never comes.
    const step = placed.fence === null ? this.#stepOf(plan) : ({ kind: 'change', copies: placed.copies } as const);
    const awaited = step?.kind === 'wait' ? step.nodes : [];
    const task = copiesTask(this.#setting.topology, plan.name, awaited, () => `world members ${plan.name} --cancel`);
    if (step === undefined || step.kind === 'wait') return task;
    return { ...task, step: () => this.#take(step, plan.number, placed.epoch) };
  }

  #take(step: CopyStep, region: number, epoch: number): Promise<unknown> {
    const { calls } = this.#o;
    const report = { region, epoch, node: this.#setting.node };
    return new Promise((resolve) => {
      if (step.kind === 'change')
        calls.serve('placement.changeCopies', changeCopies, { ...report, copies: step.copies }, resolve);
      else if (step.kind === 'hand-over')
        calls.serve('placement.leave', leaveRegion, { ...report, to: step.node }, resolve);
      else resolve(this.#setting.topologyLog.change((now) => this.#recorded(now, region)));
    });
  }

  /** Only a primary that serves, and has committed an entry of its epoch, takes a step. */
  #stepOf(plan: RegionPlan): CopyStep | undefined {
    const [placed, set] = [this.#o.placed(plan.number), this.#o.sets.get(plan.number)];
    if (placed === undefined || set === undefined || placed.fence !== null) return undefined;
    const { isServing, epoch, committed, copies, learners = [] } = set.status();
    if (!isServing || epoch !== placed.epoch) return undefined;
    const isHealthy = (node: NodeId): boolean =>
      [...copies, ...learners].some((each) => each.node === node && each.isHealthy);
    if (committed > placed.start.sequence) return nextCopyStep(plan, placed, isHealthy);
    return { kind: 'wait', nodes: placed.copies.filter((node) => !isHealthy(node)) };
  }

  /** Decides again from the latest topology, because the goal may have changed. */
  #recorded(now: Topology, region: number): Topology {
    const record = (plan: RegionPlan): RegionPlan => {
      const step = this.#stepOf(plan);
      const { wanted, admitted = [], ...rest } = plan;
      if (step?.kind === 'confirm') return { ...rest, copies: wanted ?? plan.copies };
      return step?.kind === 'admit' ? { ...plan, admitted: [...admitted, step.node] } : plan;
    };
    return { ...now, regions: now.regions.map((plan) => (plan.number === region ? record(plan) : plan)) };
  }
}
