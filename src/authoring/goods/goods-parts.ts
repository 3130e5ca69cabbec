// The capabilities by which linearizable features reach the economy's ledger.
//
// `holdings.ts` offers `plainHoldings` and `itemHoldings` to studios. Only stock features get the ledger itself.
import { InvalidInputError } from '../../base/errors.ts';
import type { ItemLedger } from '../../world/ledger/item-ledger.ts';
import type { Ledger } from '../../world/ledger/ledger.ts';
import { watchedView } from './absent-goods.ts';
import type { Capability } from '../core/capability.ts';
import { changeItems, type ItemHoldings, readItems } from './item-holdings.ts';
import { kindsBy, ownerIn } from './item-owners.ts';
import { heldBy, type Holdings, LedgerHoldings } from './ledger-holdings.ts';
import type { Bag } from '../../wire/economy/bags.ts';

/** `holdings` is this part with the method `with`. */
export const plainHoldings: Capability<Holdings, 'linearizable'> = {
  kind: 'capability',
  of: 'holdings',
  guarantee: 'linearizable',
  setsAside: true,
  readsTables: true,
  open: (ledger, call, held) => new LedgerHoldings(ledger as Ledger, call, held) as Holdings,
  look: (ledger) => ({
    ...ONLY_LOOKS,
    of(player) {
      const view = heldBy(ledger as Ledger, player);
      const isAbsent = (ledger as Ledger).others?.isAbsent?.(player) === true;
      if (view === undefined || !isAbsent) return view;
      return watchedView(view, () => {
        throw notInQuery('of', player);
      });
    },
    has: (player) => (ledger as Ledger).rows.balance(player) !== undefined,
    kindsOf: (items, ...further) =>
      kindsBy(ledger as Ledger, items, ownerAtHome(ledger as Ledger, items, further), (ids) =>
        (ledger as Ledger).told(ids),
      ),
    restriction: () => {
      throw new InvalidInputError("a query can't ask holdings.restriction(): ask it in the rule that moves the goods");
    },
  }),
};

/** The ledger itself, for stock features that do what `holdings` has no method for. */
export const ledger: Capability<Ledger, 'linearizable'> = {
  kind: 'capability',
  of: 'holdings',
  guarantee: 'linearizable',
  readsTables: true,
  open: (state) => state as Ledger,
  look: (state) => state as Ledger,
};

const refuse = (): never => {
  throw new InvalidInputError("holdings can't be changed here: a query only reads, so make it a command");
};

const ONLY_LOOKS = {
  hold: refuse,
  free: refuse,
  pass: refuse,
  pay: refuse,
  bring: refuse,
  useUp: refuse,
  spend: refuse,
  earn: refuse,
  make: refuse,
};

/** Stock features of a world with a catalogue use this part. It has no catalogue of its own. */
export const itemHoldings: Capability<ItemHoldings, 'linearizable'> = {
  kind: 'capability',
  of: 'holdings',
  guarantee: 'linearizable',
  setsAside: true,
  readsTables: true,
  open: (state, call, held) => changeItems(state as ItemLedger, call, held),
  look: (state) => ({
    ...plainHoldings.look(state),
    ...ONLY_LOOKS,
    fits: () => {
      throw new InvalidInputError("a query can't ask holdings.fits(): ask it in the rule that gives the goods");
    },
    give: refuse,
    take: refuse,
    move: refuse,
    equip: refuse,
    unequip: refuse,
    setProps: refuse,
    ...readAtHome(state as ItemLedger),
  }),
};

/** A query brings no goods from other shards. It throws for their players, because it would find them empty-handed. */
function readAtHome(state: ItemLedger): ReturnType<typeof readItems> {
  const read = readItems(state);
  const atHome = <Of extends number | Bag>(method: string, player: Of): Of => {
    if (typeof player !== 'number' || state.others?.livesElsewhere?.(player) !== true) return player;
    throw notInQuery(method, player);
  };
  return {
    ...read,
    kindsOf: (items, ...further) => read.kindsOf(items, ownerAtHome(state, items, further)),
    of: (player) => read.of(atHome('of', player)),
    item: (player, item) => read.item(atHome('item', player), item),
    equipped: (player) => read.equipped(atHome('equipped', player)),
  };
}

/** Returns the owner that a query passes to `kindsOf`. Throws if one of the items may be in that player's shard. */
function ownerAtHome(
  { others, rows }: Ledger,
  items: readonly number[],
  further: readonly unknown[],
): number | Bag | undefined {
  const owner = ownerIn(further);
  if (typeof owner !== 'number' || others?.isAbsent?.(owner) !== true || items.every((id) => rows.item(id)))
    return owner;
  throw notInQuery('kindsOf', owner);
}

function notInQuery(method: string, player: number): InvalidInputError {
  return new InvalidInputError(
    `a query can't read holdings.${method}() of player ${player}, who lives in another shard: ` +
      'call holdings.mine from the client, or read a mirror in a region',
  );
}

/** The same as `ledger`, for stock features of a world with a catalogue. */
export const itemLedger = ledger as Capability<ItemLedger, 'linearizable'>;
