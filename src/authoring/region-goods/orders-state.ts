// The tables of `$orders`: a copy of each bag in this log, and the commands that wait for their cost.
//
// Each regional feature that lists the goods needs this state.
// 1. A copy is only replaced by a whole one with a higher version.
// 2. A copy is in the log of its row, and a waiting command is in the partition of its player.
import { InvalidInputError } from '../../base/errors.ts';
import { caller, type ContentsPiece, GOODS, ORDERS } from '../../wire/economy/orders.ts';
import type { EventShape } from '../../wire/events/events.ts';
import { boolean, integer, list, object, oneOf, text } from '../../wire/schema.ts';
import { eventStateIn } from '../../world/events.ts';
import type { EntryContext } from '../../world/feature.ts';
import { runningFeaturesOf } from '../../world/log-features.ts';
import { nestedContextOf } from '../../world/nested-context.ts';
import { ALWAYS_EVENTS_MAX } from '../../world/outboxes.ts';
import { createTable } from '../../world/tables/of-tables.ts';
import type { RowOf } from '../../world/tables/plan.ts';
import type { Table } from '../../world/tables/table.ts';
import { UndoLog } from '../../world/tables/undo-log.ts';
import { keyText } from '../../world/zones/table-zoning.ts';
import { ZonedRules } from '../zones/zoned-rules.ts';

/** The limits of bags, commands and answers keep each text far shorter. */
const TEXT_MAX: number = 2 ** 26;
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

const costColumns = {
  id: anyText,
  player: count,
  by: caller,
  stage: oneOf(['reserving', 'paid', 'refunded']),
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

  /** Pieces that follow a row through zones may come in any order. */
  store({ bag, version, finished, at, of, json }: ContentsPiece): void {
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
  forget(bag: number): void {
    const copy = this.copies.get(bag);
    if (copy === undefined) return;
    this.copies.delete(bag);
    this.carried.delete(bag);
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

export function economyOf({ here }: Pick<EntryContext, 'here'>): number {
  const log = here.homeOf(GOODS);
  if (log === undefined) throw new InvalidInputError('this world has no economy that could move goods');
  return log;
}

/** Returns `false` if too many events wait. It never uses the room of answers, because each order causes answers itself. */
export function sendToEconomy<Args>(event: EventShape<Args>, args: Args, context: EntryContext): boolean {
  const to = economyOf(context);
  if (eventStateIn(runningFeaturesOf(context))?.outboxes.hasRoom(to, ALWAYS_EVENTS_MAX) === false) return false;
  return context.emit(event, args, { to, keep: 'always', heedsOwners: true });
}

/** Answers an event of the economy. An answer always finds room. */
export function answerEconomy<Args>(event: EventShape<Args>, args: Args, context: EntryContext): void {
  nestedContextOf(context).emitSurely(event, args, economyOf(context));
}
