// Freight: the economy decides which region has which item.
//
// Players call it. Guarantee: linearizable, in the log of `holdings`. An item in a region stays locked in its owner's
// holdings, so one ledger counts all items.
// 1. An item is in one region at any time: the region that this feature records.
// 2. A region can release an item only with the `passage` number that brought it there. So a repeated release moves
//    nothing, and neither does one from history that the region has lost.
import {
  call,
  type ContextOf,
  eventTo,
  feature,
  holdings,
  ledger,
  push,
  reject,
  type StockFeature,
  stockFeature,
  table,
} from '../authoring/index.ts';
import { HELD_ITEMS_MAX } from '../wire/calls/calls.ts';
import { column, type ObjectOf, t } from '../wire/columns.ts';
import { text } from '../wire/schema.ts';
import {
  type Departure,
  departureDecided,
  type Goods,
  itemArrives,
  itemLeaves,
  recounted,
  RECOUNTED_AT_ONCE,
  recountWanted,
} from './freight-events.ts';
import { tableNamed } from '../world/core/counting.ts';
import { type HeldItem, wireKind } from '../world/ledger/ledger.ts';
import { goodsInRows, returningGoods, rightToReturn } from '../stock/held-goods.ts';
import { dealRefusal } from '../world/ledger/trade-limits.ts';

const name = column(text(1, 32));
const item = { item: t.int(1), kind: name };
/** `region` is where the item is, or where it's going. */
const stored = { ...item, region: name };
export type StoredItem = ObjectOf<typeof stored>;

const toAsker = (_here: unknown, origin: number | undefined): readonly (number | undefined)[] => [origin];

const port = feature('linearizable', {
  ledger,
  holdings,
  /** `log` is the region's number. */
  berths: table({ item: t.int.key, region: t.text(256), log: t.int, passage: t.int }),
  received: push(item),
  arrives: eventTo(itemArrives),
  decided: eventTo(departureDecided, toAsker),
  recounted: eventTo(recounted, toAsker),
}).savedAs(1, { berths: { name: 'berths', told: [], ordered: [] } });

type Port = Omit<ContextOf<typeof port>, 'player'>;

const calls = port
  .commands({
    store: call(
      {
        takes: { item: t.int(1), region: name },
        refuses: ['not-yours', 'item-locked', 'unknown-region', 'too-busy'],
        spends: ({ item }) => ({ items: [item] }),
      },
      ({ player, ...state }, { item: id, region }) => {
        const item = state.ledger.rows.item(id);
        const log = state.here.regionNamed?.(region);
        if (item?.owner !== player) return reject('not-yours');
        if (item.lockedIn !== 0) return reject('item-locked');
        if (log === undefined) return reject('unknown-region');
        if (!shipToRegion(state, item, { player, region, log })) return reject('too-busy');
      },
    ),
  })
  .commandsBy('operator', {
    /** Takes the items out of all stashes, and frees them in their owners' holdings. */
    returnGoods: returningGoods(
      ({ berths }: Port) => berths.oldest(berths.count),
      (state, { item, passage, log }) => {
        const player = state.ledger.copyOf(item)?.owner;
        if (player === undefined || !state.trySend('decided', { player, item, passage, reason: '' }, log)) return false;
        // The item stays with its owner, so nothing refuses it.
        releaseItem(state, { player, item, passage, to: player, log: 0, region: '' });
        return true;
      },
    ),
  })
  .queries({
    mine: call({ returns: t.list(t.object(stored), HELD_ITEMS_MAX) }, ({ ledger, berths, player }) =>
      ledger.rows.itemsOf(player).flatMap(({ id: item, kind }) => {
        const berth = berths.get(item);
        return berth === undefined ? [] : [{ item, kind: wireKind(kind), region: berth.region }];
      }),
    ),
  })
  .onEvent(
    itemLeaves,
    (state, departure) => {
      const { player, item, passage } = departure;
      const berth = state.berths.get(item);
      const isThere = berth?.log === state.origin && berth.passage === passage;
      state.send('decided', { player, item, passage, reason: isThere ? releaseItem(state, departure) : '' });
    },
    'stash.send',
  )
  .onEvent(recountWanted, (state, { player, after }) => {
    const goods = goodsIn(state, state.origin, player).filter(({ item }) => item > after);
    const some = goods.slice(0, RECOUNTED_AT_ONCE);
    const upTo = goods.length === some.length ? Number.MAX_SAFE_INTEGER : (some.at(-1)?.item ?? after);
    state.send('recounted', { player, after, upTo, goods: some });
  });

export const freight: StockFeature<typeof calls> = {
  ...stockFeature('freight', calls),
  stockTraits: {
    staffRights: [rightToReturn('freight')],
    locks(state, _player, item) {
      const berth = tableNamed<{ readonly passage: number }>(state, 'berths').get(item);
      return berth === undefined ? [] : [{ number: berth.passage, gold: 0, items: [item] }];
    },
    heldGoods: goodsInRows({
      table: 'berths',
      goods: ['1 item in a stash', '# items in stashes'],
      advice: 'Run `bluemarble feature close freight.store --why closing`, and have the players empty their stashes',
      needsOwners: true,
    }),
  },
};

/** Returns the player's items in the region, sorted by ID. */
function goodsIn({ ledger, berths }: Port, log: number, player: number): readonly Goods[] {
  const goods = ledger.rows.itemsOf(player).flatMap(({ id: item, kind }) => {
    const berth = berths.get(item);
    return berth?.log === log ? [{ item, kind: wireKind(kind), passage: berth.passage }] : [];
  });
  return goods.sort((a, b) => a.item - b.item);
}

/** Moves the item on and returns an empty string, or returns the reason why it stays. */
function releaseItem(state: Port, { item: id, to, log, region }: Departure): string {
  const { ledger, berths, order, now, tell, here } = state;
  const item = ledger.rows.item(id);
  const taker = ledger.holder(to);
  if (item === undefined || taker === undefined) return 'no-such-player';
  const { owner: player } = item;
  const refusal =
    player === to
      ? undefined
      : (state.holdings.restriction(player) ??
        ledger.roomRefusal(taker, { gold: 0, items: 1 }) ??
        dealRefusal('stash.send', { from: player, to, give: { items: [id] } }, { player, order, now, here })?.reason);
  if (refusal !== undefined) return refusal;
  if (log !== 0) return shipToRegion(state, item, { player: to, region, log }) ? '' : 'too-busy';
  berths.delete(id);
  ledger.pass(id, taker);
  tell(to, 'received', { item: id, kind: wireKind(item.kind) });
  return '';
}

/** Moves the item to a region and an owner together. Returns false and changes nothing if the event can't be sent. */
function shipToRegion(
  { ledger, berths, order: passage, trySend }: Port,
  { id: item, kind, owner }: HeldItem,
  { player, region, log }: { readonly player: number; readonly region: string; readonly log: number },
): boolean {
  const taker = ledger.holder(player);
  if (taker === undefined || !trySend('arrives', { player, item, kind: wireKind(kind), passage }, log)) return false;
  if (owner !== player) ledger.pass(item, taker);
  ledger.lock(item, passage);
  berths.put({ item, region, log, passage });
  return true;
}
