// Gathers the joined orders of a rule in the shard that keeps its bags, and sends their outcomes back.
//
// `goods-feature.ts` calls it around each decision. Each order is an event, so a set may span several entries.
// 1. The order that completes a set decides it. While a shard is away, that needn't be the last one.
// 2. A set's player gets one answer, with the last of its reports.
// 3. A set that a loss has cut gets no outcome. Its region may have lost the rule, and a report would undo other rows.
import { type JoinedOrder, OTHER_REFUSED, type Refusal } from '../../../wire/economy/orders.ts';
import type { EventContext } from '../../../world/core/feature.ts';
import { type Contents, endSet, oweOutcome } from './contents-feature.ts';

export interface SetOutcome {
  readonly refusal: Refusal;
  /** It's `undefined` if the refusal concerns all orders, as a ban does. */
  readonly culprit?: JoinedOrder | undefined;
}

/** Returns the whole set if this order completes it. Otherwise the order waits for the rest. */
export function gather(contents: Contents, order: JoinedOrder, isInOrder: boolean): readonly JoinedOrder[] | undefined {
  const [{ gathered }, { id, at, of }] = [contents, order.set];
  if (at === 0 && gathered.size > 0 && isInOrder) forgetCut(contents, id);
  if (gathered.count('id', id) + 1 < of) return void gathered.put({ id, at, order });
  const others = [...gathered.by('id', id)];
  for (const row of others) gathered.delete(gathered.keyOf(row));
  return [...others.map((row) => row.order), order].sort((one, other) => one.set.at - other.set.at);
}

/** A log's sets arrive one after the other. So once its next set begins, the rest of an earlier one will never come. */
function forgetCut({ gathered }: Contents, next: string): void {
  const log = next.slice(0, next.indexOf('.') + 1);
  for (const row of Array.from(gathered))
    if (row.id.startsWith(log) && row.id !== next) gathered.delete(gathered.keyOf(row));
}

export function answerSet(
  contents: Contents,
  orders: readonly JoinedOrder[],
  { refusal, culprit }: SetOutcome,
  context: EventContext,
): void {
  const id = orders[0]?.set.id ?? '';
  for (const bag of new Set(orders.flatMap(({ bags }) => bags))) endSet(contents, { bag, id }, context);
  // An outcome follows its first bag through zones, behind that bag's contents.
  const answering =
    orders.findLast(({ report }) => report !== null) ?? orders.find(({ bags }) => bags.length > 0) ?? orders[0];
  for (const order of orders) {
    const isInnocent = refusal !== null && order.report !== null && order !== (culprit ?? order);
    const own = isInnocent ? { reason: OTHER_REFUSED, detail: refusal.reason } : refusal;
    oweOutcome(contents, { ...order, isAwaited: order.isAwaited && order === answering, refusal: own }, context);
  }
}
