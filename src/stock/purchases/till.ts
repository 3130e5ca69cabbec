// Lets `purchases` create and destroy a player's goods, in a world with or without a catalogue.
//
// `holdings` would refuse to take goods under a hold, and a chargeback often arrives during one.
import type { Capability, CallUnderWay } from '../../authoring/core/capability.ts';
import { isBoundSession } from '../../wire/calls/command.ts';
import { orderMark, PURCHASE_CAUSES } from '../../wire/staff/move-causes.ts';
import { homeHooksOf } from '../../world/division/home-hooks.ts';
import { commandIn } from '../../world/ledger/booked.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { ItemLedger } from '../../world/ledger/item-ledger.ts';
import type { Ledger } from '../../world/ledger/ledger.ts';
import { lostNumbers } from '../../world/rewinds/lost-numbers.ts';
import { type Amount, GOLD } from './purchase-options.ts';

export type NoRoom = 'not-open' | 'unknown-kind' | 'bag-full' | 'too-many-items' | 'too-much-gold';

export interface Till {
  isHeld(player: number): boolean;
  /** Returns whether the caller is a guest, or has just used a code of support. It needs nothing from their shard. */
  isCallerBound(): boolean;
  /** Returns how many numbers a restored world must skip. */
  lostNumbers(): number;
  /** Returns a number that changes whenever a shard has lost entries. It begins at 0. */
  lastLoss(): number;
  isTradeable(kind: string): boolean;
  /** Runs `work`. Histories and charts show its moves under this cause and order. */
  booking<Result>(cause: keyof typeof PURCHASE_CAUSES, order: number | undefined, work: () => Result): Result;
  /** Creates all the goods, and returns the IDs of the numbered items. After a refusal, nothing has changed. */
  give(player: number, goods: readonly Amount[]): readonly number[] | NoRoom;
  /** Destroys as many of these goods as are free, and returns their count. It takes the items `first`, then the newest. */
  take(player: number, goods: Amount, first?: readonly number[]): number;
}

export const till: Capability<Till, 'linearizable'> = {
  kind: 'capability',
  of: 'holdings',
  guarantee: 'linearizable',
  readsTables: true,
  open: (state, call) => tillOf(state as Ledger, call),
  look: () => ({}),
};

function tillOf(ledger: Ledger, call: CallUnderWay): Till {
  const items = ledger instanceof ItemLedger ? ledger : undefined;
  const isStack = ({ kind }: Amount): boolean => items?.catalogue.isStack(kind) === true;
  return {
    isHeld: (player) => call.restrictionOf(player) === 'goods-held',
    isCallerBound: () => isBoundSession(commandIn(call.entry).session),
    lostNumbers: () => lostNumbers(call.here),
    lastLoss: () => homeHooksOf(call)?.lostIds ?? 0,
    isTradeable: (kind) => kind === GOLD || items?.catalogue.isUntradeable(kind) !== true,
    booking(cause, order, work) {
      const within = nestedContextOf(call.entry);
      const moved = within.moved();
      const result = work();
      within.nameMoves(moved, PURCHASE_CAUSES[cause], order === undefined ? '' : orderMark(order));
      return result;
    },
    give(player, goods) {
      const holder = ledger.holder(player);
      if (holder === undefined) return 'not-open';
      const [gold, others] = [goods.find(isGold)?.count ?? 0, goods.filter((each) => !isGold(each))];
      if (others.some(({ kind }) => items?.catalogue.has(kind) === false)) return 'unknown-kind';
      const [stacks, numbered] = [others.filter(isStack), others.filter((each) => !isStack(each))];
      const more = { gold, items: numbered.reduce((sum, { count }) => sum + count, 0) };
      const refusal = items ? items.bagRefusal(holder, { ...more, stacks }) : ledger.roomRefusal(holder, more);
      if (refusal !== undefined) return refusal;
      ledger.move(ledger.mint, holder.gold, gold);
      items?.stacks.mint(player, stacks);
      return numbered.flatMap(({ kind, count }) =>
        Array.from({ length: count }, () => ledger.mintItem(kind, holder).id),
      );
    },
    take(player, goods, first = []) {
      const holder = ledger.holder(player);
      if (holder === undefined) return 0;
      const { kind, count } = goods;
      if (isGold(goods)) {
        const gold = Math.min(count, holder.gold.balance);
        ledger.move(holder.gold, ledger.mint, gold);
        return gold;
      }
      if (items !== undefined && isStack(goods)) {
        const free = Math.min(count, items.stacks.free(player, kind));
        if (free > 0) items.stacks.burn(player, [{ kind, count: free }]);
        return free;
      }
      const taken = ledger.rows
        .itemsOf(player)
        .filter((item) => item.kind === kind && item.lockedIn === 0)
        .map(({ id }) => id)
        .toSorted((a, b) => Number(first.includes(b)) - Number(first.includes(a)) || b - a)
        .slice(0, count);
      for (const id of taken) ledger.burn(id);
      return taken.length;
    },
  };
}

function isGold({ kind }: Amount): boolean {
  return kind === GOLD;
}
