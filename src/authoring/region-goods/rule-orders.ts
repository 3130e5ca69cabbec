// Collects the orders of a regional rule, and sends them when the rule has succeeded.
//
// `region-part.ts` gives one to the call of each feature that lists the goods.
// 1. The rule's changes and its orders belong to one entry. So the log keeps both, or neither.
// 2. A player gets an order's refusal only if the rule has changed nothing else, or hears of the refusal first.
import { type Decision, InvalidInputError, rejected } from '../../base/errors.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import { bagNumber, isBag } from '../../wire/economy/bags.ts';
import { stackCounts, stackList } from '../../wire/economy/goods.ts';
import {
  type Caller,
  GOODS_BYTES_MAX,
  NAME_CHARACTERS_MAX,
  NOTE_BYTES_MAX,
  ordered,
  type SentOrder,
} from '../../wire/economy/orders.ts';
import { commandIn } from '../../world/ledger/booked.ts';
import { fittingJson } from '../answer.ts';
import type { Call, Entry, RuleOptions, SentAtEnd } from '../entry.ts';
import type { ItemStake } from '../item-holdings.ts';
import { wholeStake } from '../ledger-holdings.ts';
import type { OrderedWork } from './order-types.ts';
import { type OrdersState, sendToEconomy } from './orders-state.ts';
import { nestedContextOf } from '../../world/nested-context.ts';

/** A rule with more orders might never find room in the outbox. */
const RULE_ORDERS_MAX = 1_024;

interface Placed {
  readonly work: OrderedWork;
  readonly json: string;
  report?: { readonly name: string; readonly values: unknown };
}

export class RuleOrders implements SentAtEnd {
  isAwaited = false;
  readonly #state: OrdersState;
  readonly #call: Call;
  /** Lists the orders under the objects that the rule got for them. */
  readonly #placed = new Map<unknown, Placed>();
  /** The entry had changed this many rows before the rule. */
  #changedBefore = 0;

  constructor(state: OrdersState, call: Call) {
    this.#state = state;
    this.#call = call;
  }

  begin(): void {
    this.isAwaited = false;
    this.#changedBefore = nestedContextOf(this.#call.entry).changed();
    if (this.#placed.size > 0) this.#placed.clear();
  }

  place(work: OrderedWork): object {
    addSteps(STEPS_OF.message);
    if (this.#placed.size >= RULE_ORDERS_MAX)
      throw new InvalidInputError(`a rule can make ${RULE_ORDERS_MAX} orders: leave the rest to a timer`);
    for (const owner of ownersIn(work)) {
      if (isBag(owner) || Number.isSafeInteger(owner)) continue;
      throw new InvalidInputError(`${work.kind}() got ${String(owner)} as an owner: pass a player, or a row's bag`);
    }
    const placed: Placed = { work, json: fittingJson(work, `${work.kind}() has`, GOODS_BYTES_MAX) };
    const reportTo = (name: string, values: unknown = {}): object => {
      placed.report = { name, values };
      return order;
    };
    const order: object = Object.defineProperty({}, 'reportTo', { value: reportTo });
    this.#placed.set(order, placed);
    return order;
  }

  has(result: unknown): boolean {
    return this.#placed.has(result);
  }

  send(result: unknown, options: RuleOptions): Decision<never> | undefined {
    if (this.#placed.size === 0) return undefined;
    const { entry } = this.#call;
    const by = callerOf(entry, options);
    if (options.hasCaller === true) this.#mustBeRefusable(result, by);
    for (const [order, { work, json, report }] of this.#placed) {
      const bags = [...new Set(ownersIn(work).filter(isBag).map(bagNumber))];
      const isEmptying = work.kind === 'take' && work.stake === 'all';
      for (const bag of bags) {
        const copy = this.#state.find(bag);
        if (copy === undefined) return rejected('no-such-bag', 'no row of this region has the bag');
        this.#state.copies.update(bag, { openOrders: copy.openOrders + 1, isEmptying });
      }
      const isAwaited = order === result && by.player > 0;
      const sent = {
        by,
        isAwaited,
        report: reportOf(report, options),
        bags,
        isByStaff: !options.heedsOwners,
        work: json,
      };
      this.isAwaited ||= isAwaited;
      if (!sendToEconomy(ordered, sent, entry)) this.#call.isCrowded = true;
    }
    return undefined;
  }

  /** Throws unless the economy's refusal of a returned order would be a true answer to the command. */
  #mustBeRefusable(result: unknown, { call, player }: Caller): void {
    const returned = this.#placed.get(result);
    if (returned === undefined || returned.report !== undefined) return;
    if (player === 0) {
      throw new InvalidInputError(
        `${call} returns an order, but only a player can wait for one: add .reportTo(name), or use a linearizable feature`,
      );
    }
    if (this.#placed.size === 1 && nestedContextOf(this.#call.entry).changed() === this.#changedBefore) return;
    throw new InvalidInputError(
      `${call} returns an order, whose refusal wouldn't undo the rule's other changes: ` +
        'take a price with costs, or add .reportTo(name) and undo them in .reported(name, …)',
    );
  }
}

export function callerOf(entry: Entry, { at, hasCaller }: RuleOptions): Caller {
  const [call, { player = 0 }] = [at.slice(0, NAME_CHARACTERS_MAX).toWellFormed(), entry];
  return hasCaller === true && player > 0
    ? { call, player, ...commandIn(entry) }
    : { call, player: 0, session: 0, number: 0 };
}

/** Returns only the goods of a stake, as the economy will accept them. Throws `InvalidInputError`. */
export function checkedStake(given: ItemStake): Required<ItemStake> {
  if (typeof given !== 'object' || given === null)
    throw new InvalidInputError('write goods as { gold, items, stacks }');
  const { gold, items } = wholeStake({ gold: given.gold ?? 0, items: given.items ?? [] });
  if (!items.every(Number.isSafeInteger)) throw new InvalidInputError('name items by their IDs, as in { items: [id] }');
  return { gold, items, stacks: stackCounts(stackList(given.stacks)) };
}

function ownersIn(work: OrderedWork): readonly unknown[] {
  return work.kind === 'move' ? [work.from, work.to] : [work.kind === 'give' ? work.to : work.from];
}

function reportOf(report: Placed['report'], { at, author, reports }: RuleOptions): SentOrder['report'] {
  if (report === undefined) return null;
  const { name, values } = report;
  const read = reports?.get(name);
  if (read === undefined || author === undefined)
    throw new InvalidInputError(`${at} reports to "${name}", which its feature lacks: add .reported('${name}', …)`);
  return {
    feature: author.feature,
    name,
    note: fittingJson(read(values), `the values of "${name}" have`, NOTE_BYTES_MAX),
  };
}
