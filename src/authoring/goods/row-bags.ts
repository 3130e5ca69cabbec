// Fills the bag columns of a table, and keeps rules from changing them.
//
// `rows.ts` calls it for each write to such a table.
// 1. A row keeps its bags until it's deleted. `put` keeps them too.
// 2. No two bags of a world get the same number. Each log has its own span, and counts on from its time at least. So a
//    log that has lost entries, or was restored, repeats no number.
// 3. A player's bag never gets another player. Otherwise its untradeable goods would change hands.
import { InvalidInputError, rejected } from '../../base/errors.ts';
import type { ColumnFacts, Columns } from '../../wire/columns.ts';
import {
  type Bag,
  BAG_SPAN,
  bagNumber,
  bagOf,
  isBag,
  playerOfBag,
  spanOfBags,
  withPlayer,
  BAG_NOT_EMPTY,
} from '../../wire/economy/bags.ts';
import type { Surroundings } from '../../world/core/feature.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { lastBagCount } from '../../world/ledger/bag-changes.ts';
import type { DroppedBag } from '../core/capability.ts';
import type { StateExtension } from '../core/state-extension.ts';
import type { RowFiller } from '../core/rows.ts';

type Row = Readonly<Record<string, unknown>>;

/** A feature keeps the count of its last bag under this name, beside those of its `t.id` columns. */
export const BAG_COUNT = '$bags';

interface BagMeans {
  nextNumber(): number;
  dropped(dropped: DroppedBag): void;
}

export function bagColumnsOf(columns: Columns): readonly string[] {
  return Object.keys(columns).filter((name) => columns[name]?.['~column'].traits.includes('bag'));
}

/** Returns whether a bag column says where its goods go when its row ends. */
export function hasHeir({ bagOwner, bagHeir }: ColumnFacts): boolean {
  return bagOwner !== undefined || bagHeir !== undefined;
}

/** Returns the player who gets a bag's goods when its row ends. `null` destroys them, and `undefined` leaves them to staff. */
export function heirOf({ bagOwner, bagHeir = bagOwner }: ColumnFacts, bag: Bag, row: Row): number | null | undefined {
  if (bagHeir === null) return null;
  // A publish may have changed the options, but untradeable goods must stay with their player.
  return playerOfBag(bag) ?? (bagHeir === undefined ? undefined : (row[bagHeir] as number | null));
}

/** Returns the facts of each bag column, by its name. */
export function bagFactsOf(columns: Columns): ReadonlyMap<string, ColumnFacts> {
  return new Map(bagColumnsOf(columns).map((name) => [name, columns[name]?.['~column'] as ColumnFacts]));
}

/** Returns the next bag's count, which the feature must keep, and its number. */
function nextBag(here: Surroundings, nowMs: number): { readonly count: number; readonly number: number } {
  const { first, size } = spanOfBags(here.number);
  const count = Math.max(Math.floor(nowMs / (BAG_SPAN / size)), lastBagCount(runningFeaturesOf({ here })) + 1);
  if (count >= size) throw new InvalidInputError('this log has no numbers left for bags: check its clock');
  return { count, number: first + count };
}

export const bagColumns: StateExtension = {
  fillerOf({ table, stored }, call, reached) {
    if (bagColumnsOf(table.columns).length === 0) return undefined;
    return new RowBags(stored.name, table.columns, {
      nextNumber() {
        const { count, number } = nextBag(call.here, call.nowMs);
        reached.set(BAG_COUNT, { count, key: null });
        const bag = call.tap?.id(number) ?? number;
        call.onNewBag?.(bag);
        return bag;
      },
      // The check waits for the rule's end, so the rule may empty the bag before or after it deletes the row.
      dropped(dropped) {
        const check = call.onDroppedBag ?? (() => rejected(BAG_NOT_EMPTY));
        call.checkAtEnd(() => check(dropped));
      },
    });
  },
};

class RowBags implements RowFiller {
  readonly #table: string;
  readonly #bags: ReadonlyMap<string, ColumnFacts>;
  readonly #means: BagMeans;

  constructor(table: string, columns: Columns, means: BagMeans) {
    this.#table = table;
    this.#bags = bagFactsOf(columns);
    this.#means = means;
  }

  /** Returns the written columns with the row's bags. A new row gets new bags, even if it's a copy of another row. */
  filled(written: Row, former: Row | undefined): Row {
    const filled = { ...written };
    for (const [name, { bagSize = 1, bagOwner }] of this.#bags) {
      if (former !== undefined && !isSameBag(written[name] ?? former[name], former[name], bagOwner)) {
        throw new InvalidInputError(
          `${this.#table}.${name} is a bag, which stays with its row: leave it out, and move the goods with move()`,
        );
      }
      const bag = (former?.[name] as Bag | null | undefined) ?? bagOf(this.#means.nextNumber(), bagSize);
      const player = bagOwner === undefined ? undefined : this.#playerIn(bagOwner, written, former);
      filled[name] = player === undefined ? bag : withPlayer(bag, player);
    }
    return filled;
  }

  deleted(row: Row): void {
    for (const [name, facts] of this.#bags) {
      const bag = row[name] as Bag | null;
      if (bag !== null)
        this.#means.dropped({ bag, table: this.#table, row, hasHeir: typeof heirOf(facts, bag, row) === 'number' });
    }
  }

  /** Returns `undefined` for a value that is no player, so that the table names the right column in its error. */
  #playerIn(column: string, written: Row, former: Row | undefined): number | undefined {
    const player = written[column] ?? former?.[column];
    if (former !== undefined && player !== former[column]) {
      throw new InvalidInputError(
        `${this.#table}.${column} owns the row's bag, and can't change: insert a new row, and move() the goods there`,
      );
    }
    return Number.isSafeInteger(player) && Number(player) > 0 ? Number(player) : undefined;
  }
}

/** A rule may have read the row before an earlier write gave the bag its player. */
function isSameBag(written: unknown, former: unknown, owner: string | undefined): boolean {
  if (written === former) return true;
  return owner !== undefined && isBag(written) && isBag(former) && bagNumber(written) === bagNumber(former);
}
