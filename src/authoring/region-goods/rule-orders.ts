// Collects the orders of a regional rule, and sends them when the rule has succeeded.
//
// `region-part.ts` gives one to the call of each feature that lists the goods.
// 1. The rule's changes and its orders belong to one entry. So the log keeps both, or neither.
// 2. `joined-orders.ts` sends them, so the economy does all of them or none.
// 3. A player gets an order's refusal only if the rule has changed nothing else, or hears of the refusal first.
import { type Decision, InvalidInputError } from '../../base/errors.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import { WHY_UNTESTABLE } from '../../base/untestable.ts';
import { isBag } from '../../wire/economy/bags.ts';
import { stackCounts, stackList } from '../../wire/economy/goods.ts';
import {
  type Caller,
  GOODS_BYTES_MAX,
  NAME_CHARACTERS_MAX,
  NOTE_BYTES_MAX,
  type SentOrder,
} from '../../wire/economy/orders.ts';
import { commandIn } from '../../world/ledger/booked.ts';
import { fittingJson } from '../core/answer.ts';
import type { Call, Entry, RuleOptions, PendingOrders } from '../core/entry.ts';
import type { ItemStake } from '../goods/item-holdings.ts';
import { wholeStake } from '../goods/ledger-holdings.ts';
import type { OrderedWork, Payment } from './order-types.ts';
import type { OrdersState } from './orders-state.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import type { CatalogueIndex } from '../../wire/economy/item-catalogue.ts';
import { movesOf } from '../../world/core/entry-moves.ts';
import { Foresight } from './foresight.ts';
import { sendJoined } from './joined-orders.ts';
import { namesPlayer, ownersIn } from './order-work.ts';
import { NO_REFUSAL } from './economy-habits.ts';

/** A rule with more orders might never find room in the outbox. */
const RULE_ORDERS_MAX = 1_024;

const TESTED_ORDER = { value: `this line uses an order as a condition. ${NO_REFUSAL}` } as const;

/** The rule of a command with a cost runs in such an entry. */
export type PaidEntry = Entry & { readonly payment?: Payment };

interface Placed {
  readonly work: OrderedWork;
  readonly json: string;
  isAlone: boolean;
  report?: { readonly name: string; readonly values: unknown };
}

export class RuleOrders implements PendingOrders {
  isAwaited = false;
  readonly #state: OrdersState;
  readonly #call: Call;
  readonly #index: CatalogueIndex;
  /** Lists the orders under the objects that the rule got for them. */
  readonly #placed = new Map<unknown, Placed>();
  /** The entry had changed this many rows before the rule. */
  #changedBefore = 0;
  #movedBefore = 0;
  #foresight: Foresight | undefined;
  /** The rule's reads haven't counted these orders yet. */
  readonly #unplayed: Placed[] = [];

  constructor(state: OrdersState, call: Call, index: CatalogueIndex) {
    this.#index = index;
    this.#state = state;
    this.#call = call;
  }

  begin(): void {
    this.isAwaited = false;
    this.#changedBefore = nestedContextOf(this.#call.entry).changed();
    this.#movedBefore = this.#moved;
    this.#foresight = undefined;
    this.#unplayed.length = 0;
    if (this.#placed.size > 0) this.#placed.clear();
  }

  get #moved(): number {
    return movesOf(this.#call)?.changes.length ?? 0;
  }

  get #hasChangedRows(): boolean {
    return nestedContextOf(this.#call.entry).changed() !== this.#changedBefore;
  }

  mustAllowRequest(): void {
    if (this.#placed.values().every(({ isAlone }) => isAlone)) return;
    throw new InvalidInputError(
      "a command can't both ask and order, because only one of them might happen: move the goods in the request, or order in .replied()",
    );
  }

  mustBeReason(reason: unknown, { at }: RuleOptions): void {
    if (this.has(reason)) throw new InvalidInputError(`${at} passes an order to reject(). ${NO_REFUSAL}`);
  }

  /** Returns the bags as the rule's orders so far will leave them. */
  foresight(): Foresight {
    const foresight = (this.#foresight ??= new Foresight(this.#state, this.#index));
    for (const { work, isAlone } of this.#unplayed.splice(0)) foresight.play(work, !isAlone || !namesPlayer(work));
    return foresight;
  }

  place(work: OrderedWork): object {
    addSteps(STEPS_OF.message);
    if (this.#placed.size >= RULE_ORDERS_MAX)
      throw new InvalidInputError(`a rule can make ${RULE_ORDERS_MAX} orders: leave the rest to a timer`);
    for (const owner of ownersIn(work)) {
      if (isBag(owner) || Number.isSafeInteger(owner)) continue;
      throw new InvalidInputError(`${work.kind}() got ${String(owner)} as an owner: pass a player, or a row's bag`);
    }
    const placed: Placed = { work, isAlone: false, json: fittingJson(work, `${work.kind}() has`, GOODS_BYTES_MAX) };
    const reportTo = (name: string, values: unknown = {}): object => {
      placed.report = { name, values };
      return order;
    };
    const alone = (): object => {
      placed.isAlone = true;
      return order;
    };
    const order: object = Object.defineProperties({}, { reportTo: { value: reportTo }, alone: { value: alone } });
    Object.defineProperty(order, WHY_UNTESTABLE, TESTED_ORDER);
    this.#unplayed.push(placed);
    this.#placed.set(order, placed);
    return order;
  }

  has(result: unknown): boolean {
    return this.#placed.has(result);
  }

  send(result: unknown, options: RuleOptions): Decision<never> | undefined {
    if (this.#placed.size === 0) return undefined;
    const [state, call] = [this.#state, this.#call];
    const [by, { payment }] = [callerOf(call.entry, options), call.entry as PaidEntry];
    if (by.player > 0 && this.#placed.get(result)?.isAlone === true)
      throw new InvalidInputError(
        `${by.call} returns an order that nobody waits for: remove .alone(), or don't return it`,
      );
    const all = Array.from(this.#placed.values(), (each) => ({ ...each, report: reportOf(each.report, options) }));
    const isAwaited = by.player > 0 && (payment !== undefined || all.some(({ isAlone }) => !isAlone));
    const keepsResult = isAwaited && payment === undefined && (result ?? null) !== null && !this.has(result);
    if (keepsResult && !state.hasRoomFor(by.player)) call.isOutboxFull = true;
    this.isAwaited = isAwaited;
    const hasChanges = this.#hasChangedRows || this.#moved !== this.#movedBefore || all.some(({ isAlone }) => isAlone);
    return sendJoined({ state, index: this.#index, call, options, by, hasChanges, isAwaited, payment }, all);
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
  if (!items.every(Number.isSafeInteger))
    throw new InvalidInputError(
      'name items by their IDs, as in { items: [id] }. A cost can demand a kind: write { stacks: { key: 1 } }',
    );
  return { gold, items: [...items], stacks: stackCounts(stackList(given.stacks)) };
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
