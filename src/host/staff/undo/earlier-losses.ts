// Deducts the losses of earlier plans from a new plan for the same exploit. So players lose its gains only once.
//
// `investigation.ts` creates one, and `follow.ts` passes it the lines of the audit logs. It's pure.
// 1. The exploit is traced as if the earlier plans had taken nothing. Their losses come from the plans, so a lagging
// audit log can't hide them.
// 2. Only gold and stacks from lines that both causes share are deducted. A plan for another exploit reduces no loss.
import type { Loss, PlannedLoss } from '../../../system/undo.ts';
import { GoodsTaint } from '../../../system/taint/goods-taint.ts';
import { type Cause, GOLD, type LoggedMoves } from '../../../system/taint/taint.ts';
import { count, grouped } from '../../core/lines.ts';
import { andStacks, countOf, refundField, stacksField } from '../stacks-text.ts';

const CALLS_OF_PLANS: readonly string[] = ['undo.take', 'undo.giveBack'];

/** An approved plan that overlaps the new one. */
export interface EarlierPlan {
  readonly plan: number;
  /** The part of the new cause that this plan covers. */
  readonly shared: Cause;
  readonly losses: readonly Loss[];
}

export class EarlierLosses {
  readonly #shared: GoodsTaint | undefined;
  readonly #byPlayer: ReadonlyMap<number, readonly Loss[]>;

  constructor(cause: Cause, plans: readonly EarlierPlan[]) {
    const parts = plans.map(({ shared }) => shared).sort((a, b) => a.rightful - b.rightful);
    this.#shared = parts.length === 0 ? undefined : new GoodsTaint(cause, parts);
    this.#byPlayer = Map.groupBy(
      plans.flatMap(({ losses }) => losses),
      ({ player }) => player,
    );
  }

  /** Whether this line records a plan taking from, or giving back to, a player of the earlier plans. */
  hides({ call, moves }: LoggedMoves): boolean {
    return CALLS_OF_PLANS.includes(call) && moves.some(({ from, to }) => this.#byPlayer.has(from + to));
  }

  take(line: LoggedMoves): void {
    this.#shared?.take(line);
  }

  /** Returns the part of a loss that no earlier plan covers, or `undefined` if there is none. */
  remainderOf(loss: PlannedLoss): PlannedLoss | undefined {
    const all = this.#byPlayer.get(loss.player);
    if (all === undefined || this.#shared === undefined) return loss;
    const earlier = all.filter(({ state }) => state !== 'given-back');
    const shared = this.#shared;
    const claimed = earlier.reduce((sum, { goldTaken, goldLeft }) => sum + goldTaken + goldLeft, 0);
    const deducted = Math.min(claimed, shared.suspected(loss.player, GOLD));
    const { stacks: wanted = [], stacksRefund = [], ...plain } = loss;
    const claimedStacks = stacksField(...earlier.flatMap(({ stacksTaken, stacksLeft }) => [stacksTaken, stacksLeft]));
    const deductedStacks = wanted.map(({ kind, count: most }) => ({
      kind,
      count: Math.min(most, countOf(claimedStacks.stacks, kind), shared.suspected(loss.player, kind)),
    }));
    const stacks = stacksField(
      wanted.map((each) => ({ ...each, count: each.count - countOf(deductedStacks, each.kind) })),
    );
    const items = new Set(loss.items);
    let refunded = 0;
    const refunds = [...stacksRefund];
    for (const {
      itemsTaken,
      itemsLeft,
      refund,
      items: planned,
      stacks: kinds = [],
      stacksRefund: paid = [],
    } of earlier) {
      const same = [...itemsTaken.map(({ id }) => id), ...itemsLeft].filter((id) => items.delete(id));
      const share = kinds.reduce(
        (sum, each) => sum + Math.min(1, countOf(deductedStacks, each.kind) / each.count),
        same.length,
      );
      const shareOf = (whole: number): number =>
        Math.floor((whole * share) / Math.max(1, planned.length + kinds.length));
      refunded += shareOf(refund);
      refunds.push(...paid.map((each) => ({ kind: each.kind, count: -shareOf(each.count) })));
    }
    // A loss has either gold or a refund, because one is set off against the other.
    const owed = loss.gold - deducted - (loss.refund - refunded);
    if (owed <= 0 && items.size === 0 && stacks.stacks === undefined) return undefined;
    const covered = `${grouped(deducted)} gold and ${count(loss.items.length - items.size, 'item')}${andStacks(stacksField(deductedStacks).stacks)}`;
    const wasSpared = all.some(({ verdict, state }) => verdict === 'cleared' || state === 'given-back');
    return {
      ...plain,
      ...stacks,
      ...refundField(refunds),
      // Staff have decided for this player before, so a person must judge again.
      verdict: wasSpared ? 'perhaps' : loss.verdict,
      gold: Math.max(0, owed),
      items: [...items],
      refund: Math.min(loss.refund, Math.max(0, -owed)),
      evidence: `${loss.evidence}; ${wasSpared ? 'staff spared them in an earlier plan' : `earlier plans cover ${covered}`}`,
    };
  }
}
