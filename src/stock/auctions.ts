// Auctions: items go to the highest bidder when the time runs out.
//
// Players call it. Guarantee: linearizable, in the log of `holdings`, so that a bid is one command. The ledger locks
// the items and the bids, and the audit counts them there.
// 1. Each lot locks its items and the gold of its highest bid. An outbid player gets the gold back at once.
// 2. A lot ends once, before the command in the same entry. So a bid at the last moment is too late.
// 3. A bid in the last minute gives everyone another minute, so that speed doesn't decide the winner.
import {
  call,
  type ContextOf,
  feature,
  type ObjectOf,
  push,
  reject,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import type { FeatureState } from '../authoring/core/feature-state.ts';
import { playerId } from '../base/id.ts';
import {
  type CarriedGoods,
  catalogueGoods,
  hasStacks,
  PLAIN_GOODS,
  type PlainFeature,
  type WithoutCatalogue,
} from '../system/carried-goods.ts';
import { GOLD_MAX, TRADE_ITEMS_MAX } from '../wire/calls/calls.ts';
import { NO_STACKS, stackCounts, type Stacks } from '../wire/economy/goods.ts';
import type { Catalogue } from '../wire/economy/item-catalogue.ts';
import { turnOf } from '../wire/economy/journeys.ts';
import type { Schema } from '../wire/schema.ts';
import { tableNamed } from '../world/core/counting.ts';
import type { NeededStates } from '../world/core/feature.ts';
import { ledgerOf } from '../world/ledger/ledger.ts';
import { isIntact, stillLocked } from '../world/ledger/locks.ts';
import type { Lock } from '../world/goods/stake.ts';
import { PLAYER_MARK } from '../world/hooks/personal-rules.ts';
import { goodsInRows } from './held-goods.ts';
import { isGone } from '../world/core/player-status.ts';
import type { EndedLock, Withdrawal } from '../world/hooks/stock-traits.ts';
import { dealRefusal, noTradeRefusal } from '../world/ledger/trade-limits.ts';

export const LOT_MS_MIN = 60_000;
const LOT_MS_MAX = 7 * 86_400_000;
/** A player can sell this many lots, and be the highest bidder on as many. */
const LOTS_OF_A_PLAYER_MAX = 50;
export const LOTS_MAX = 100_000;
const LOTS_PER_PAGE = 50;
const EXTENSION_MS = 60_000;
const PROLONGED_MAX = 30;
/** If the winner or the seller has no room, the lot retries after this time. After a day, all goods go back. */
const RETRY_END_MS = 60_000;
const ROOM_MS_MAX = 86_400_000;
/** Every lot is also indexed under this key, which is no kind of item. */
const ANY = 0;

const number = { lot: t.int };
const gold = t.int(1, GOLD_MAX);
const kind = t.text(1, 32);
const items = t.list(t.object({ id: t.int, kind }), TRADE_ITEMS_MAX);

/** `gold` is the highest bid. Before the first bid, `bidder` is 0 and `gold` is the minimum bid. */
export type Lot = WithoutCatalogue<ShownLot>;
type ShownLot = ObjectOf<ReturnType<typeof lotOf>>;
/** A row has no properties, because the ledger keeps them. */
type KeptLot = Lot & { readonly stacks?: Stacks };
type Calls = ReturnType<typeof callsOf>;
type Described = Pick<ContextOf<ReturnType<typeof houseOf>>['holdings'], 'kindsOf'>;

function lotOf(goods: CarriedGoods) {
  const shown = t.list(t.object({ id: t.int, kind, ...goods.props }), TRADE_ITEMS_MAX);
  return { lot: t.int, seller: t.int, items: shown, gold, bidder: t.int, endsAtMs: t.int, ...goods.stacks };
}

function houseOf(goods: CarriedGoods) {
  return feature('linearizable', {
    holdings: goods.holdings,
    lots: table({
      lot: t.id,
      seller: t.player.index,
      gold: t.int,
      bidder: t.int.index.default(0),
      /** Late bids have extended the lot this many times. */
      prolonged: t.int.default(0),
      /** An ended lot waits until this time for its players to make room. It's 0 while bidding is open. */
      roomUntilMs: t.int.default(0),
      items,
      endsAtMs: t.time,
      ...goods.stacks,
    }).foundBy({ kind: ({ items, stacks = NO_STACKS }) => [ANY, ...[...items, ...stacks].map((each) => each.kind)] }),
    outbid: push({ lot: t.int, gold: t.int }),
    /** `winner` is 0 if nobody bid, if the winner or the seller had no room, or if the world forbids the sale. */
    ended: push({ lot: t.int, winner: t.int, gold: t.int }),
  }).savedAs(goods.version, {
    lots: {
      name: 'auctions',
      archived: (lot) => archived(lot, 'open'),
      archivedLast: (lot) => archived(lot, lot.bidder > 0 ? 'sold' : 'unsold'),
      // The later time must not open the bidding again.
      delayed: ({ roomUntilMs }, now) => ({ roomUntilMs: roomUntilMs || now + ROOM_MS_MAX }),
      ordered: [],
      manyOf: ['items', ...(goods.hasCatalogue ? ['stacks'] : [])],
      timer: { column: 'endsAtMs', of: 'lot' },
      columns: savedItems,
    },
  });
}

// oxlint-disable-next-line eslint/max-lines-per-function -- a feature is one expression
function callsOf(goods: CarriedGoods) {
  const lot = lotOf(goods);
  const show = (holdings: Described, kept: KeptLot): ShownLot =>
    (goods.hasCatalogue ? { ...kept, items: holdings.kindsOf(idsOf(kept.items)) } : kept) as ShownLot;
  return houseOf(goods)
    .commands({
      open: call(
        {
          takes: {
            items: t.distinct(t.int, TRADE_ITEMS_MAX),
            gold,
            forMs: t.int(LOT_MS_MIN, LOT_MS_MAX),
            ...goods.stacks,
          },
          returns: lot,
          refuses: [
            'not-open',
            'nothing-given',
            'too-many-lots',
            'house-full',
            'not-yours',
            'item-locked',
            ...goods.giveRefusals,
          ],
          spends: ({ items, stacks }) => ({ items, stacks }),
        },
        ({ holdings, lots, player, now, here }, { items, stacks, gold, forMs }) => {
          const closed = noTradeRefusal(here);
          if (closed) return closed;
          if (!holdings.has(player)) return reject('not-open');
          if (items.length === 0 && !hasStacks({ stacks })) return reject('nothing-given');
          if (lots.countBy('seller', player) >= LOTS_OF_A_PLAYER_MAX) return reject('too-many-lots');
          if (lots.count >= LOTS_MAX) return reject('house-full');
          const refused = holdings.hold(player, { items, stacks });
          if (refused) return reject(refused);
          if (goods.hasCatalogue && !holdings.isTradeable({ items, stacks })) return reject('untradeable');
          const kinds = holdings.kindsOf(items).map(({ id, kind }) => ({ id, kind }));
          return show(holdings, lots.insert({ seller: player, items: kinds, stacks, gold, endsAtMs: now + forMs }));
        },
      ),
      /** Places a bid, and frees the gold of the previous one. */
      bid: call(
        {
          takes: { lot: t.int, gold },
          returns: lot,
          refuses: [
            'not-open',
            'no-such-lot',
            'your-own',
            'too-low',
            'too-many-lots',
            'not-enough-gold',
            'too-many-items',
            ...goods.bagRefusals,
          ],
          spends: ({ gold }) => ({ gold, isAtMost: true }),
        },
        ({ holdings, lots, player, order, now, tell, here }, { lot: number, gold }) => {
          const lot = lots.get(number);
          if (!holdings.has(player)) return reject('not-open');
          if (!lot || lot.endsAtMs <= now || lot.roomUntilMs > 0) return reject('no-such-lot');
          const { bidder, endsAtMs, prolonged } = lot;
          if (lot.seller === player) return reject('your-own');
          if (gold < lot.gold || (gold === lot.gold && bidder > 0)) return reject('too-low', `${lot.gold}`);
          if (bidder !== player && lots.countBy('bidder', player) >= LOTS_OF_A_PLAYER_MAX)
            return reject('too-many-lots');
          if (bidder > 0) holdings.free(bidder, stillLocked(bidOf(lot), bidder, here));
          const refused = holdings.hold(player, { gold });
          if (refused) return reject(refused);
          const full = holdings.room(player, { items: lot.items.length, stacks: lot.stacks });
          if (full) return reject(full === 'bag-full' ? full : 'too-many-items');
          const sale = saleOf({ ...lot, bidder: player, gold });
          const closed = dealRefusal('auctions.bid', sale, { player, order, now, here });
          if (closed) return closed;
          if (bidder > 0 && bidder !== player) tell(bidder, 'outbid', { lot: number, gold });
          const isLate = endsAtMs - now < EXTENSION_MS && prolonged < PROLONGED_MAX;
          const raised = lots.update(number, {
            bidder: player,
            gold,
            ...(isLate && { prolonged: prolonged + 1, endsAtMs: now + EXTENSION_MS }),
          });
          return show(holdings, raised);
        },
      ),
      cancel: call(
        { takes: number, refuses: ['no-such-lot', 'not-yours', 'has-bids'], spends: () => ({}) },
        ({ holdings, lots, player, here }, { lot: number }) => {
          const lot = lots.get(number);
          if (!lot) return reject('no-such-lot');
          if (lot.seller !== player) return reject('not-yours');
          if (lot.bidder > 0) return reject('has-bids');
          holdings.free(player, stillLocked(waresOf(lot), player, here));
          lots.delete(number);
        },
      ),
    })
    .queries({
      /** Lists lots with an item or a stack of this kind, or all lots, oldest first. `after` is the previous page's last lot. */
      search: call(
        { takes: { kind: kind.optional, after: t.int }, returns: t.list(t.object(lot), LOTS_PER_PAGE) },
        ({ holdings, lots }, { kind, after }) =>
          lots
            .by('kind', kind ?? ANY, { from: ({ lot }) => turnOf(lot) > turnOf(after), max: LOTS_PER_PAGE })
            .map((each) => show(holdings, each)),
      ),
      lot: call({ takes: number, returns: lot, refuses: ['no-such-lot'] }, ({ holdings, lots }, { lot: number }) => {
        const found = lots.get(number);
        return found ? show(holdings, found) : reject('no-such-lot');
      }),
      /** Returns the lots that the player sells, then those where they have the highest bid. */
      mine: call({ returns: t.list(t.object(lot), 2 * LOTS_OF_A_PLAYER_MAX) }, ({ holdings, lots, player }) =>
        [...lots.by('seller', player), ...lots.by('bidder', player)].map((each) => show(holdings, each)),
      ),
    })
    .at('lots.endsAtMs', ({ holdings, lots, order, now, tell, here }, ended) => {
      const { lot, seller, bidder, gold, items, stacks, roomUntilMs } = ended;
      const [bid, wares] = [bidOf(ended), waresOf(ended)];
      const isBidderFull = bidder > 0 && holdings.room(bidder, { items: items.length, stacks }) !== undefined;
      const isFull = isBidderFull || (bidder > 0 && holdings.room(seller, { gold }) !== undefined);
      // A deleted or erased player makes no room. Otherwise the sale stands, so that deleting withdraws no bid.
      if (isFull && !isGone(here, isBidderFull ? bidder : seller) && (roomUntilMs === 0 || now < roomUntilMs)) {
        lots.update(lot, { roomUntilMs: roomUntilMs || now + ROOM_MS_MAX, endsAtMs: now + RETRY_END_MS });
        return;
      }
      const canSell = bidder > 0 && !isFull && isIntact(bid, bidder, here) && isIntact(wares, seller, here);
      const moment = { player: bidder, order, now, here };
      const winner = canSell && dealRefusal('auctions.ended', saleOf(ended), moment) === undefined ? bidder : 0;
      if (winner > 0) {
        holdings.pass(winner, seller, { gold });
        holdings.pass(seller, winner, { items: idsOf(items), stacks });
      } else {
        if (bidder > 0) holdings.free(bidder, stillLocked(bid, bidder, here));
        holdings.free(seller, stillLocked(wares, seller, here));
        lots.update(lot, { bidder: 0 });
      }
      lots.delete(lot);
      for (const each of bidder > 0 ? [seller, bidder] : [seller])
        tell(each, 'ended', { lot, winner, gold: winner > 0 ? gold : 0 });
    });
}

export const auctions = auctionsOf(PLAIN_GOODS) as unknown as PlainFeature<Calls>;

/** Returns the version for worlds with a catalogue. Its lots also carry stacks, and show properties. */
export function catalogueAuctions(catalogue?: Catalogue): StockFeature<Calls> {
  return auctionsOf(catalogueGoods(catalogue));
}

function auctionsOf(goods: CarriedGoods): StockFeature<Calls> {
  return {
    ...stockFeature('auctions', callsOf(goods)),
    stockTraits: {
      heldGoods: goodsInRows({
        table: 'auctions',
        goods: ['the goods of 1 lot', 'the goods of # lots'],
        advice: 'Run `bluemarble feature close auctions.open --why closing`, and wait until the lots have ended',
      }),
      locks(state, player) {
        const lots = tableNamed<KeptLot>(state, 'auctions');
        return [...lots.by('seller', player).map(waresOf), ...lots.by('bidder', player).map(bidOf)];
      },
      withdraw,
      personal: { tables: { auctions: { marks: { seller: PLAYER_MARK, bidder: PLAYER_MARK } } } },
    },
  };
}

/** A lot keeps an ended bid as its minimum, because it no longer knows the seller's own. */
function withdraw({ parts }: FeatureState, { player, isAll, endsBids, tell }: Withdrawal): readonly EndedLock[] {
  const { lots } = parts as Pick<ContextOf<ReturnType<typeof houseOf>>, 'lots'>;
  const own = isAll ? lots.by('seller', player).filter(({ bidder }) => bidder === 0 || endsBids) : [];
  const bids = endsBids ? [...own.filter(({ bidder }) => bidder > 0), ...lots.by('bidder', player)] : [];
  for (const { lot, bidder, gold } of bids) {
    lots.update(lot, { bidder: 0 });
    if (bidder === player) tell(player, 'auctions.outbid', { lot, gold });
    else tell(playerId(bidder), 'auctions.ended', { lot, winner: 0, gold: 0 });
  }
  for (const { lot } of own) {
    lots.delete(lot);
    tell(player, 'auctions.ended', { lot, winner: 0, gold: 0 });
  }
  return [...own.map(waresOf), ...bids.map((lot) => ({ ...bidOf(lot), owner: lot.bidder }))];
}

/** Returns the lot's row for the archive. If the lot is sold, the highest bid is its price. */
function archived(
  { seller, items, stacks = NO_STACKS, gold, bidder }: Omit<KeptLot, 'endsAtMs'>,
  state: string,
): Readonly<Record<string, number | string>> {
  const row = { seller, items: idsOf(items).join(' '), gold, bidder, state };
  return stacks.length === 0 ? row : { ...row, stacks: JSON.stringify(stackCounts(stacks)) };
}

function waresOf({ lot, items, stacks }: KeptLot): Lock {
  return { number: lot, gold: 0, items: idsOf(items), stacks };
}

function bidOf({ lot, gold }: KeptLot): Lock {
  return { number: lot, gold, items: [] };
}

function saleOf(lot: KeptLot) {
  return { from: lot.seller, to: lot.bidder, give: waresOf(lot), want: bidOf(lot) };
}

function idsOf(items: Lot['items']): readonly number[] {
  return items.map(({ id }) => id);
}

/** Saves only the IDs of a lot's items. The ledger knows their kinds, which never change. */
function savedItems(needed: NeededStates): { readonly items: Schema<Lot['items']> } {
  const ledger = ledgerOf(needed);
  const { schema: ids } = t.list(t.int, TRADE_ITEMS_MAX)['~column'];
  const saved = {
    encode: (writer, set) => ids.encode(writer, idsOf(set)),
    decode: (reader) => ledger.told(ids.decode(reader)),
  } satisfies Partial<Schema<Lot['items']>>;
  return { items: { ...items['~column'].schema, ...saved } };
}
