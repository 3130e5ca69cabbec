// The tables of `$orders`: a copy of each bag in this log, and the commands that wait for their cost.
//
// Each regional feature that lists the goods needs this state.
// 1. A copy is only replaced by a whole one with a higher version.
// 2. A copy is in the log of its row, and a waiting command is in the partition of its player.
import { InvalidInputError } from '../../base/errors.ts';
import {
  caller,
  type Carried,
  type ContentsPiece,
  type expectedEnded,
  GOODS,
  ORDERS,
} from '../../wire/economy/orders.ts';
import type { EventShape } from '../../wire/events/events.ts';
import { boolean, type Infer, integer, list, nullable, object, oneOf, text } from '../../wire/schema.ts';
import { eventStateIn } from '../../world/core/events.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { ALWAYS_EVENTS_MAX } from '../../world/core/outboxes.ts';
import { createTable } from '../../world/tables/of-tables.ts';
import type { RowOf } from '../../world/tables/plan.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import type { Table } from '../../world/tables/table.ts';
import { UndoLog } from '../../world/tables/undo-log.ts';
import { keyText } from '../../world/partitions/table-zoning.ts';
import { PendingRows } from '../pending/pending-rows.ts';
import { ZonedRules } from '../zones/zoned-rules.ts';
import type { OrderAlerts } from '../../world/findings/order-alerts.ts';
import { serialAfter } from '../../world/core/serials.ts';
import type { StateExtension } from '../core/state-extension.ts';

/** The limits of bags, commands and answers keep each text far shorter. */
const TEXT_MAX: number = 2 ** 26;
/** Further commands that wait with a cost or a result are `unavailable`. Their verdicts must fit in the room for answers. */
export const OPEN_COSTS_MAX = 2_048;
/** One player can't use up the log's room. */
const PLAYER_COSTS_MAX = 64;
/** Each read of a bag plays its expected orders. Further rules that order for the bag find no room. */
const EXPECTED_MAX = 1_024;
const count = integer(0, Number.MAX_SAFE_INTEGER);
const anyText = text(0, TEXT_MAX);
const HIDDEN = { told: [], isFrozen: false } as const;

const copyColumns = {
  bag: count,
  /** It's empty for an empty bag. */
  json: anyText,
  version: count,
  /** Holds the pieces of `version` until all have come. */
  pieces: list(object({ at: count, json: anyText }), TEXT_MAX),
  openOrders: count,
  /** The last order destroys all goods of the bag. */
  isEmptying: boolean(),
  /** The log has made the copy at this time, or has asked for it again. */
  trustedMs: count,
};
export type Copy = RowOf<typeof copyColumns>;
export const copiesPlan = {
  ...HIDDEN,
  name: `${ORDERS}.copies`,
  columns: copyColumns,
  key: 'bag',
  ordered: ['trustedMs'],
} as const;

/** Describes what one set of joined orders will do to a bag. */
const expected = object({
  id: anyText,
  orders: count,
  isSure: boolean(),
  /** Holds the JSON of a list of `BagChange`. */
  changes: anyText,
  /** Each copy with a higher version shows the set's outcome. */
  decidedAfter: nullable(count),
});
export type Expected = Infer<typeof expected>;
export const expectedPlan = {
  ...HIDDEN,
  name: `${ORDERS}.expected`,
  columns: { bag: count, sets: list(expected, EXPECTED_MAX) },
  key: 'bag',
} as const;

const costColumns = {
  id: anyText,
  player: count,
  by: caller,
  /**
   * A command is `ordered` while it waits for its joined orders. It may have no cost. A loss makes it `doubted`.
   * It's `blocked` while its rule waits for the rows of another command.
   */
  stage: oneOf(['reserving', 'paid', 'refunded', 'ordered', 'doubted', 'blocked']),
  /** Holds what the rule needs, and after the rule its reply. */
  kept: anyText,
  dueMs: count,
};
export type OpenCost = RowOf<typeof costColumns>;
export const costsPlan = {
  ...HIDDEN,
  name: `${ORDERS}.costs`,
  columns: costColumns,
  key: 'id',
  by: ['player'],
  ordered: ['dueMs'],
} as const;

export class OrdersState {
  readonly undoLog: UndoLog = new UndoLog();
  readonly zoned: ZonedRules = new ZonedRules(ORDERS);
  readonly copies = createTable(copiesPlan, this.undoLog);
  readonly costs = createTable(costsPlan, this.undoLog);
  /** These bags have left this log in a player's partition. */
  readonly carried = createTable(
    { ...HIDDEN, name: `${ORDERS}.carried`, columns: { bag: count, player: count }, key: 'bag' },
    this.undoLog,
  );
  /** The economy must still hear of these bags. */
  readonly reviews = createTable(
    { ...HIDDEN, name: `${ORDERS}.reviews`, columns: { bag: count, isGone: boolean(), dueMs: count }, key: 'bag' },
    this.undoLog,
  );
  /** It has a row after a restore, until the log has asked again for all copies from before that time. */
  readonly doubts = createTable(
    { ...HIDDEN, name: `${ORDERS}.doubts`, columns: { id: count, beforeMs: count }, key: 'id' },
    this.undoLog,
  );
  readonly tables = [
    this.copies,
    this.costs,
    this.carried,
    this.reviews,
    this.doubts,
  ] as readonly unknown[] as readonly Table[];
  /** A row stays with its bag's copy. */
  readonly expected = createTable(expectedPlan, this.undoLog);
  /** Has the heirs of bags whose rows are gone, until the economy hears of them. */
  readonly heirs = createTable(
    { ...HIDDEN, name: `${ORDERS}.heirs`, columns: { bag: count, heir: nullable(count) }, key: 'bag' },
    this.undoLog,
  );
  /** It has a row from when a merged realm gets goods, until all its bags have ended. */
  readonly ending = createTable(
    { ...HIDDEN, name: `${ORDERS}.ending`, columns: { id: count }, key: 'id' },
    this.undoLog,
  );
  /** These tables take no saved bytes while they're empty. */
  readonly later = [this.expected, this.heirs, this.ending] as readonly unknown[] as readonly Table[];
  readonly pending: PendingRows = new PendingRows(ORDERS, this.undoLog);
  readonly whole = { undoLog: this.undoLog, tables: [...this.tables, ...this.later, ...this.pending.tables] };
  readonly alerts: OrderAlerts;

  constructor(alerts: OrderAlerts) {
    this.alerts = alerts;
  }

  /** Deletes the oldest rows of these tables, because their realm is merged. The twin test follows each call. */
  endRows(tables: readonly Table<AnyRow>[], countMax: number): void {
    let room = countMax;
    for (const table of tables)
      for (; room > 0 && table.oldest !== undefined; room--) table.delete(table.keyOf(table.oldest));
  }

  /** Returns whether one more command of the player can wait here. */
  hasRoomFor(player: number): boolean {
    return this.costs.size < OPEN_COSTS_MAX && this.costs.count('player', player) < PLAYER_COSTS_MAX;
  }

  /** Counts one more open order for a bag of this log. */
  open(bag: number, isEmptying: boolean): void {
    this.copies.update(bag, { openOrders: (this.copies.get(bag)?.openOrders ?? 0) + 1, isEmptying });
  }

  expectedOf(bag: number): readonly Expected[] {
    return this.expected.get(bag)?.sets ?? [];
  }

  /** Returns `false` if too many sets are under way for the bag. */
  expect(bag: number, set: Expected): boolean {
    const sets = [...this.expectedOf(bag), set];
    if (sets.length <= EXPECTED_MAX) this.expected.put({ bag, sets });
    return sets.length <= EXPECTED_MAX;
  }

  endExpected({ bag, id, version }: Carried<typeof expectedEnded>): void {
    if (this.find(bag) === undefined) return;
    this.#keepExpected(
      bag,
      this.expectedOf(bag).map((set) => (set.id === id ? { ...set, decidedAfter: version } : set)),
    );
  }

  /** Keeps those sets whose outcome the copy doesn't show yet. */
  #keepExpected(bag: number, all: readonly Expected[]): void {
    const copy = this.copies.get(bag);
    if (copy === undefined || all.length === 0) return;
    const shown = copy.pieces.length === 0 ? copy.version : 0;
    const sets = isBusy(copy) ? all.filter(({ decidedAfter }) => shown <= (decidedAfter ?? Infinity)) : [];
    if (sets.length === 0) this.expected.delete(bag);
    else this.expected.put({ bag, sets });
  }

  add(bag: number, nowMs: number): void {
    this.copies.put({ bag, json: '', version: 0, pieces: [], openOrders: 0, isEmptying: false, trustedMs: nowMs });
  }

  /** If another zone has the copy, the rule or event goes there, or fetches the player who carries it. */
  find(bag: number): Copy | undefined {
    const [copy, { guard }] = [this.copies.get(bag), this.zoned];
    if (copy !== undefined || guard === undefined) return copy;
    const carrier = this.carried.get(bag)?.player;
    if (carrier === undefined) guard.missed(copiesPlan.name, keyText(bag));
    else guard.touches(carrier);
    return undefined;
  }

  store(piece: ContentsPiece): void {
    this.#addPiece(piece);
    this.#keepExpected(piece.bag, this.expectedOf(piece.bag));
    const ended = this.heirs.get(piece.bag);
    if (ended !== undefined) this.forget(ended.bag, ended.heir);
  }

  /** Pieces that follow a row through zones may come in any order. */
  #addPiece({ bag, version, finished, at, of, json }: ContentsPiece): void {
    const copy = this.find(bag);
    if (copy === undefined) {
      // A report also takes a bag off the economy's list, once staff have emptied it.
      const isEmptiedByOrder = json === '' && finished > 0;
      if (at === 0 && !isEmptiedByOrder) this.review(bag, true);
      return;
    }
    const openOrders = Math.max(0, copy.openOrders - finished);
    if (version < copy.version) return void this.copies.update(bag, { openOrders });
    const pieces = [...(version === copy.version ? copy.pieces : []), { at, json }];
    if (pieces.length < of) return void this.copies.update(bag, { openOrders, version, pieces });
    const whole = pieces.sort((one, other) => one.at - other.at).map((each) => each.json);
    this.copies.update(bag, { openOrders, version, pieces: [], json: whole.join('') });
  }

  /** Forgets the bag of a row that is gone. If an open order leaves goods in it, `store` reports them. */
  forget(bag: number, heir?: number | null): void {
    const copy = this.copies.get(bag);
    if (copy === undefined) return;
    if (heir === undefined || isEmpty(copy)) this.heirs.delete(bag);
    else this.heirs.put({ bag, heir });
    // The open orders end first. So the heir takes nothing from a looter, and gets the goods that arrive late.
    if (heir !== undefined && isBusy(copy)) return;
    this.copies.delete(bag);
    this.carried.delete(bag);
    this.expected.delete(bag);
    if (!isEmpty(copy)) this.review(bag, true);
  }

  review(bag: number, isGone: boolean): void {
    this.reviews.put({ bag, isGone, dueMs: 0 });
  }
}

export function isBusy({ openOrders, pieces }: Copy): boolean {
  return openOrders + pieces.length > 0;
}

export function isEmpty(copy: Copy): boolean {
  return copy.json === '' && !isBusy(copy);
}

/** Returns the shard that keeps this log's bags. It never changes. */
export function economyOf({ here }: Pick<EntryContext, 'here'>): number {
  const log = here.realm?.shard ?? here.homeOf(GOODS);
  if (log === undefined) throw new InvalidInputError('this world has no economy that could move goods');
  return log;
}

/** Returns `false` if too many events wait. It never uses the room of answers, because each order causes answers itself. */
export function sendToEconomy<Args>(event: EventShape<Args>, args: Args, context: EntryContext): boolean {
  const to = economyOf(context);
  if (eventStateIn(runningFeaturesOf(context))?.outboxes.hasRoom(to, ALWAYS_EVENTS_MAX) === false) return false;
  return context.emit(event, args, { to, keep: 'always', heedsOwners: true });
}

/** Names the log's next event to the economy. No other event of the world gets this name, even after a restore. */
export function nextEventId(context: EntryContext): string {
  return `${context.here.number}.${nextEventSerial(context)}`;
}

export function nextEventSerial(context: EntryContext): number {
  const { outboxes } = eventStateIn(runningFeaturesOf(context)) ?? {};
  return outboxes?.nextNumber(economyOf(context), context.nowMs) ?? serialAfter(0, context.nowMs);
}

/** Answers an event of the economy. An answer always finds room. */
export function answerEconomy<Args>(event: EventShape<Args>, args: Args, context: EntryContext): void {
  nestedContextOf(context).emitSurely(event, args, economyOf(context));
}

export interface WithOrders {
  /** Only the state of a regional feature that lists the goods has it. */
  readonly orders?: OrdersState | undefined;
}

export const regionOrders: StateExtension = {
  open: ({ needed }): WithOrders => ({ orders: needed.get(ORDERS) as OrdersState | undefined }),
};
