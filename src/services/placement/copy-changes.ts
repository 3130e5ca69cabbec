// Brings the copies of each region that this node leads to the nodes that the map wants, one node at a time.
//
// `region-node.ts` has one. Every step follows from the map and from placement, so a new primary goes on by itself.
// 1. A new copy is a learner until it's healthy. The primary then notes it in the map as `admitted`.
// 2. Placement adds or removes one copy under a new epoch. A leaving primary hands its region over first.
// 3. Once placement has the wanted copies, the primary confirms them in the map. The other holders then close theirs.
// Invariant: the map lists every copy that placement counts, even if the goal is withdrawn.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import { changeCopies, leaveRegion, type PlacedRegion } from '../../wire/topology/placement.ts';
import { isCopyStep } from '../../world/placement/copy-steps.ts';
import type { GroupCalls } from '../calls/group-calls.ts';
import { StuckSteps } from '../changes/stuck-steps.ts';
import type { NodeSetting } from '../node-role.ts';
import { Timers } from '../timers.ts';
import { isInLog } from '../topology/growth.ts';
import type { RegionPlan, Topology } from '../topology/topology.ts';

const LOOK_MS = 250;

export type CopyStep =
  | { readonly kind: 'wait'; readonly nodes: readonly NodeId[] }
  | { readonly kind: 'admit' | 'hand-over'; readonly node: NodeId }
  | { readonly kind: 'change'; readonly copies: readonly NodeId[] }
  | { readonly kind: 'confirm' };

type CopyGoal = Pick<RegionPlan, 'copies' | 'wanted' | 'admitted'>;

/** Returns what a region's primary does next, or `undefined` if the region is where the map wants it. */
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

export class CopyChanges {
  readonly #setting: NodeSetting;
  readonly #o: CopyChangesOptions;
  readonly #timers: Timers;
  readonly #stuck: StuckSteps;
  /** The regions with a step that has no answer yet. */
  readonly #busy = new Set<number>();
  #isDue = false;

  constructor(setting: NodeSetting, options: CopyChangesOptions) {
    this.#setting = setting;
    this.#o = options;
    this.#timers = new Timers(setting.doors.clock);
    this.#stuck = new StuckSteps(setting, (region) => `members ${region} --cancel`);
  }

  /** Call this when the map has changed, or placement has described a region. No timer runs while nothing is to do. */
  look(): void {
    if (this.#isDue || !isInLog(this.#setting.topology)) return;
    this.#isDue = true;
    this.#timers.atNextTick(LOOK_MS, () => {
      this.#isDue = false;
      const changing = this.#setting.topology.regions.filter((plan) => this.#isChanging(plan));
      this.#stuck.report(changing.flatMap((plan) => this.#advance(plan) ?? []));
      if (changing.length > 0) this.look();
    });
  }

  stop(): void {
    this.#timers.stop();
  }

  #isChanging(plan: RegionPlan): boolean {
    const placed = this.#o.sets.has(plan.number) ? this.#o.placed(plan.number) : undefined;
    if (placed === undefined) return false;
    if (placed.fence !== null) return isCopyStep(placed.fence);
    return placed.primary === this.#setting.node && nextCopyStep(plan, placed, () => true) !== undefined;
  }

  /** Takes the next step, or returns the nodes that it waits for. */
  #advance(plan: RegionPlan): { readonly name: string; readonly awaited: readonly NodeId[] } | undefined {
    const { number: region, name } = plan;
    const placed = this.#o.placed(region);
    if (placed === undefined) return undefined;
    const report = { region, epoch: placed.epoch, node: this.#setting.node };
    // Placement has no timer, so only a command ends its wait for a promise that never comes.
    const step = placed.fence === null ? this.#stepOf(plan) : ({ kind: 'change', copies: placed.copies } as const);
    if (step?.kind === 'wait') return { name, awaited: step.nodes };
    if (step === undefined || this.#busy.has(region)) return undefined;
    this.#busy.add(region);
    const answered = (): void => void this.#busy.delete(region);
    const { calls } = this.#o;
    if (step.kind === 'change')
      calls.serve('placement.changeCopies', changeCopies, { ...report, copies: step.copies }, answered);
    else if (step.kind === 'hand-over')
      calls.serve('placement.leave', leaveRegion, { ...report, to: step.node }, answered);
    else void this.#setting.map?.change((now) => this.#recorded(now, region)).finally(answered);
    return undefined;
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

  /** Decides again from the latest map, because the goal may have changed. */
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
