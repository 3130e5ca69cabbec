// Collects the orders of a regional rule, and sends them when the rule has succeeded.
//
// `region-part.ts` gives one to the call of each feature that lists the goods.
// 1. The rule's changes and its orders belong to one entry. So the log keeps both, or neither.
// 2. `joined-orders.ts` sends them, so the economy does all of them or none.
// 3. A refusal takes the rule's rows back, and drops its held calls.
import { type Decision, InvalidInputError } from '../../base/errors.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import { WHY_UNTESTABLE } from '../../base/untestable.ts';
import { bagNumber, isBag, isBagNumber } from '../../wire/economy/bags.ts';
import { stackCounts, stackList } from '../../wire/economy/goods.ts';
import {
  type Caller,
  GOODS_BYTES_MAX,
  NAME_CHARACTERS_MAX,
  NOTE_BYTES_MAX,
  ORDERS,
  type SentOrder,
} from '../../wire/economy/orders.ts';
import { commandIn } from '../../world/ledger/booked.ts';
import { fittingJson } from '../core/answer.ts';
import type { Call, Entry, Outstanding, RuleOptions, PendingOrders } from '../core/entry.ts';
import type { ItemStake } from '../goods/item-holdings.ts';
import { wholeStake } from '../goods/ledger-holdings.ts';
import type { OrderedWork, Payment } from './order-types.ts';
import { isEmpty, nextEventSerial, type OrdersState } from './orders-state.ts';
import type { Row } from '../core/rows.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import type { CatalogueIndex } from '../../wire/economy/item-catalogue.ts';
import { movesOf } from '../../world/core/entry-moves.ts';
import { Foresight } from './foresight.ts';
import { type ReadyOrder, sendJoined } from './joined-orders.ts';
import { bagsNamedBy, namesPlayer, ownersIn, playersNamedBy } from './order-work.ts';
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

  get changed(): number {
    return this.#state.undoLog.size;
  }

  get count(): number {
    return this.#placed.size;
  }

  bags(): readonly number[] {
    return [...this.#placed.values()].flatMap(({ work }) => bagsNamedBy(work));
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
    const all = Array.from(this.#placed.values(), (each) => ({
      ...each,
      report: reportOf(each.report, call, options),
    }));
    const isAwaited = by.player > 0 && (payment !== undefined || all.some(({ isAlone }) => !isAlone));
    const keepsResult = isAwaited && payment === undefined && (result ?? null) !== null && !this.has(result);
    if (keepsResult && !state.hasRoomFor(by.player)) call.isOutboxFull = true;
    this.isAwaited = isAwaited;
    const hasAlone = all.some(({ isAlone }) => isAlone);
    const hasChanges = this.#hasChangedRows || this.#moved !== this.#movedBefore || hasAlone;
    // An order that stands alone happens in any case, so the rows must stay with it.
    const standIn = options.hasCaller === true || hasAlone ? undefined : this.#standInFor(all);
    const undoable = (isAwaited && !hasAlone) || standIn !== undefined ? call.undoable : undefined;
    const hasLasting = undoable === undefined && hasChanges;
    const outcomes = Math.max(1, all.filter(({ report }) => report !== null).length);
    undoable?.waitFor({ feature: ORDERS, outcomes, standIn, isForGood: this.#leavesGoods() });
    const waiting =
      standIn === undefined ? { by, isAwaited } : { by: { ...by, number: standIn.number }, isAwaited: true };
    const rule = { state, index: this.#index, call, options, payment, ...waiting };
    return sendJoined({ ...rule, hasChanges, hasLasting }, all);
  }

  /** A rule without a caller waits for its orders too, if no report hears of them. */
  #standInFor(all: readonly ReadyOrder[]): Outstanding['standIn'] {
    const { undoable, entry } = this.#call;
    const player = all.flatMap(({ work }) => playersNamedBy(work)).find((each) => each > 0 && !isBagNumber(each));
    const mayWait = undoable !== undefined && all.every(({ report }) => report === null);
    return mayWait && player !== undefined ? { number: nextEventSerial(entry), player } : undefined;
  }

  /** A row can't return with its bag. So if the bag has goods, the row stays deleted, and its heir gets them. */
  #leavesGoods(): (row: Row | null) => boolean {
    const isFilled = (bag: number): boolean => {
      const copy = this.#state.copies.get(bag);
      return copy !== undefined && !isEmpty(copy);
    };
    const filled = new Set(this.bags().filter(isFilled));
    return (row) => Object.values(row ?? {}).some((value) => isBag(value) && filled.has(bagNumber(value)));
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

function reportOf(report: Placed['report'], call: Call, { at, author, reports }: RuleOptions): SentOrder['report'] {
  if (report === undefined) return null;
  const { name, values } = report;
  const known = reports?.get(name);
  if (known === undefined || author === undefined)
    throw new InvalidInputError(`${at} reports to "${name}", which its feature lacks: add .reported('${name}', …)`);
  const checked = known.read(values);
  return {
    feature: author.feature,
    name,
    note: fittingJson(
      call.stampPlaces?.(known.form, checked) ?? checked,
      `the values of "${name}" have`,
      NOTE_BYTES_MAX,
    ),
  };
}
