// Faults of stacks, equipment and properties in one log, and of their undo.
import type { PlantedFault } from './fault.ts';

export const inItems: readonly PlantedFault[] = [
  {
    name: 'spent-stacks-stay-minted',
    what: "stacks that leave the world don't go back to the mint",
    changes: [
      {
        file: 'world/ledger/stack-book.ts',
        from: `minted: known.minted - more`,
        to: `minted: known.minted - Math.min(0, more)`,
      },
    ],
  },
  {
    name: 'two-items-in-a-slot',
    what: 'equipping an item leaves the former one in its slot',
    changes: [
      { file: 'world/ledger/equipment.ts', from: `if (former !== undefined) this.takeOff(former.item);`, to: `` },
    ],
  },
  {
    name: 'locked-item-upgraded',
    what: 'a rule changes the properties of an item that is in an offer',
    changes: [
      {
        file: 'authoring/goods/item-holdings.ts',
        from: `if (row.lockedIn !== 0) return call.refuse('holdings.setProps', 'item-locked');`,
        to: ``,
      },
      {
        isSafeguard: true,
        file: 'world/ledger/item-ledger.ts',
        from: `invariant(this.rows.item(id)?.lockedIn === 0, 'only a free item changes its properties');`,
        to: ``,
      },
    ],
  },
  {
    name: 'undo-takes-stacks-twice',
    what: 'undo forgets the stacks that it took while others were locked',
    changes: [{ file: 'system/item-undo.ts', from: `Math.min(wanted - count, `, to: `Math.min(wanted, ` }],
  },
  {
    name: 'undo-refunds-stacks-twice',
    what: 'undo forgets the stacks that it has refunded',
    changes: [{ file: 'system/item-undo.ts', from: `takenShareOf(row, whole) - paid`, to: `takenShareOf(row, whole)` }],
  },
  {
    name: 'filled-bag-loses-its-row',
    what: 'a rule deletes a row whose bag holds goods',
    changes: [{ file: 'authoring/goods/goods-moves.ts', from: `!ledger.isFilled(bagNumber(bag))`, to: `true` }],
  },
  {
    name: 'put-replaces-a-bag',
    what: 'a replaced row gets a new bag, and its goods stay in the former one',
    changes: [
      {
        file: 'authoring/goods/row-bags.ts',
        from: `(former?.[name] as Bag | null | undefined) ?? bagOf(`,
        to: `bagOf(`,
      },
    ],
  },
];
