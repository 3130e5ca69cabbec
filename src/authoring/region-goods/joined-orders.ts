// Sends the orders and the cost of one rule, so that the economy does all of them or none.
//
// `rule-orders.ts` calls it. Source: `docs/internals/goods.md`.
// 1. The region checks orders between bags itself. Their refusal undoes the rule, with its rows.
// 2. Only the economy can check a player's goods. A refusal then takes the rule back, or needs a report.
// 3. No report can undo an order that stands alone. So a command with one has only joined orders that the region checks.
import { type Decision, InvalidInputError, rejected } from '../../base/errors.ts';
import { BAG_BUSY, bagNumber, isBag } from '../../wire/economy/bags.ts';
import type { CatalogueIndex } from '../../wire/economy/item-catalogue.ts';
import { type Caller, joined, type SentOrder } from '../../wire/economy/orders.ts';
import type { Call, RuleOptions } from '../core/entry.ts';
import { Foresight } from './foresight.ts';
import type { OrderedWork, Payment } from './order-types.ts';
import { bagsNamedBy, namesPlayer } from './order-work.ts';
import { nextEventId, type OrdersState, sendToEconomy } from './orders-state.ts';
import { refusalOf } from '../../wire/economy/restriction-calls.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { restrictedAs } from '../goods/goods-moves.ts';

export interface ReadyOrder {
  readonly work: OrderedWork;
  readonly json: string;
  readonly report: SentOrder['report'];
  readonly isAlone: boolean;
}

export interface EndedRule {
  readonly state: OrdersState;
  readonly index: CatalogueIndex;
  readonly call: Call;
  readonly options: RuleOptions;
  readonly by: Caller;
  /** The rule has changed a row, sent an event, moved a player or placed an order that stands alone. */
  readonly hasChanges: boolean;
  /** Those changes would stay after a refusal, although the author hasn't asked for that. */
  readonly hasLasting: boolean;
  /** A player waits for the joined orders. */
  readonly isAwaited: boolean;
  readonly payment: Payment | undefined;
}

/** Returns the refusal that undoes the rule. Throws in its place for a rule without a caller. */
export function sendJoined(rule: EndedRule, all: readonly ReadyOrder[]): Decision<never> | undefined {
  const lost = all.find(({ work }) => bagsNamedBy(work).some((bag) => rule.state.find(bag) === undefined));
  if (lost !== undefined) return refuse(rule, 'no-such-bag', 'no row of this region has the bag');
  const together = all.filter(({ isAlone }) => !isAlone);
  const isUnchecked = ({ work, report }: ReadyOrder): boolean => report !== null || namesPlayer(work);
  if (rule.options.hasCaller === true && together.length < all.length && together.some(isUnchecked))
    throw new InvalidInputError(`${rule.options.at} ${UNPAID}`);
  const foresight = played(rule, together);
  const refusal = together.some(({ report }) => report !== null) ? undefined : earlyRefusal(rule, together, foresight);
  if (refusal !== undefined) return refusal;
  send(rule, together, foresight);
  for (const order of all.filter(({ isAlone }) => isAlone))
    send({ ...rule, isAwaited: false, payment: undefined }, [order], played(rule, [order]));
  return undefined;
}

function played({ state, index }: EndedRule, orders: readonly ReadyOrder[]): Foresight {
  const foresight = new Foresight(state, index);
  for (const { work } of orders) foresight.play(work);
  return foresight;
}

/** No rule gets the outcome of these orders. So this is the last moment at which a refusal can undo the rule. */
function earlyRefusal(
  rule: EndedRule,
  orders: readonly ReadyOrder[],
  { refused, isInDoubt }: Foresight,
): Decision<never> | undefined {
  const { options, hasChanges, isAwaited } = rule;
  const mustBeSure = options.hasCaller === true && (hasChanges || !isAwaited);
  if (orders.some(({ work }) => namesPlayer(work))) {
    if (mustBeSure && (!isAwaited || rule.hasLasting))
      throw new InvalidInputError(`${options.at} ${isAwaited ? HALF_DONE : UNANSWERED}`);
    return undefined;
  }
  if (refused !== undefined) {
    const { reason, work } = refused;
    return refuse(
      rule,
      reason,
      `${work.kind}()${work.kind === 'give' ? ` of "${work.given.slice(0, 32)}"` : ''} was refused`,
    );
  }
  if (isInDoubt && mustBeSure) return refuse(rule, BAG_BUSY, 'an open order of the bag must end first');
  return options.heedsOwners ? holdRefusal(rule, orders) : undefined;
}

/** A hold is no fault of the rule, so no rule throws for it. A timer tries again later. */
function holdRefusal(
  { state, call, options, by }: EndedRule,
  orders: readonly ReadyOrder[],
): Decision<never> | undefined {
  const givers = orders.flatMap(({ work }) => ('from' in work ? restrictedAs(work.from) : []));
  const held = givers.find((owner) => nestedContextOf(call.entry).restrictionOf(owner, 'order') !== undefined);
  if (held === undefined) return undefined;
  state.alerts.count(call.here, { rule: by.call, reason: 'goods-held' }, options.hasCaller === true);
  return refusalOf('goods-held', held);
}

/** Only a log that is still being upgraded takes no command back. */
const HALF_DONE =
  "orders a player's goods, and a refusal wouldn't take back its changes until the upgrade ends: add .reportTo(name)";
const UNPAID =
  'has an order with .alone(), which would happen even if the economy refused the others. ' +
  "Add .alone() to all of them, and take a price with costs. Or place that order in .reported(), once the others are 'done'";
const UNANSWERED =
  "orders a player's goods, but only a player can wait for the outcome: add .reportTo(name), or use a linearizable feature";

function refuse({ state, call, options, by }: EndedRule, reason: string, detail: string): Decision<never> {
  state.alerts.count(call.here, { rule: by.call, reason }, options.hasCaller === true);
  if (options.hasCaller === true) return rejected(reason, detail);
  throw new InvalidInputError(
    `the orders of ${options.at} end with "${reason}", because ${detail}: ask of(bag) first, and fits(bag, { stacks }) for all products together, or add .reportTo(name)`,
  );
}

function send(rule: EndedRule, orders: readonly ReadyOrder[], foresight: Foresight): void {
  const { state, call, by, isAwaited, payment } = rule;
  const id = nextEventId(call.entry);
  if (!expect(state, id, orders, foresight)) call.isOutboxFull = true;
  const sent = orders.map(({ work, json, report }) => ({ work: json, report, bags: bagsNamedBy(work) }));
  // The payment goes first, so that the orders find room in the player's bag.
  if (payment !== undefined) sent.unshift({ work: JSON.stringify(payment), report: null, bags: [] });
  const common = { by, isAwaited, isByStaff: !rule.options.heedsOwners };
  for (const [at, order] of sent.entries()) {
    const set = { id, at, of: sent.length, hasChanges: rule.hasLasting };
    if (!sendToEconomy(joined, { ...common, ...order, set }, call.entry)) call.isOutboxFull = true;
  }
}

/** Notes the orders in the copies of their bags. Returns `false` if too many are under way for a bag. */
function expect(state: OrdersState, id: string, orders: readonly ReadyOrder[], foresight: Foresight): boolean {
  const { refused, isInDoubt } = foresight;
  const isSure = refused === undefined && !isInDoubt && !orders.some(({ work }) => namesPlayer(work));
  const counts = new Map<number, number>();
  for (const { work } of orders) {
    for (const bag of bagsNamedBy(work)) {
      state.open(bag, isSure && empties(work, bag));
      counts.set(bag, (counts.get(bag) ?? 0) + 1);
    }
  }
  return [...counts].every(([bag, count]) => {
    // Orders that will be refused hide no goods from other rules.
    const changes = JSON.stringify(refused === undefined ? (foresight.changes.get(bag) ?? []) : []);
    return state.expect(bag, { id, orders: count, isSure, changes, decidedAfter: null });
  });
}

function empties(work: OrderedWork, bag: number): boolean {
  if (work.kind !== 'take' && (work.kind !== 'move' || work.to === work.from)) return false;
  return work.stake === 'all' && isBag(work.from) && bagNumber(work.from) === bag;
}
