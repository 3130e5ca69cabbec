// Stashes: hold the items that are in a region, which players can send to another region.
//
// Players call it. Guarantee: regional. `freight`, in the economy, decides where each item is. A stash only records
// what arrived, and never releases an item by itself.
// 1. A sent item stays here, marked as leaving, until the economy lets it go.
// 2. A restored region may show items that have left, and miss items that have arrived. `recount` asks the economy for
//    the true list. A departure with an old `passage` number moves nothing.
import {
  call,
  type ContextOf,
  eventTo,
  feature,
  push,
  reject,
  type StockFeature,
  stockFeature,
  table,
} from '../authoring/index.ts';
import { HELD_ITEMS_MAX } from '../wire/calls/calls.ts';
import { column, type ObjectOf, t } from '../wire/columns.ts';
import { text } from '../wire/schema.ts';
import type { Surroundings } from '../world/core/feature.ts';
import { departureDecided, itemArrives, itemLeaves, recounted, recountWanted } from './freight-events.ts';
import { PLAYER_MARK } from '../world/hooks/personal-rules.ts';
import { goodsInRows, returningGoods, rightToReturn } from '../stock/held-goods.ts';
import { keptStashes } from './restored-goods.ts';
import { giftRefusal } from '../world/ledger/trade-limits.ts';

/** After a restore, a stash may hold stale items on top of the most that a player can own. */
const STASHED_MAX = 1_000_000;

const name = column(text(1, 32));
const item = { item: t.int(1), kind: name };
/** `isLeaving` means that the player has sent the item, and the economy hasn't let it go yet. */
const shown = { ...item, isLeaving: t.flag };
const stashed = { ...item, passage: t.int, isLeaving: t.flag };
export type StashedItem = ObjectOf<typeof shown>;
type Stashed = ObjectOf<typeof stashed>;

const toEconomy = ({ homeOf }: Surroundings): readonly (number | undefined)[] => [homeOf('holdings')];

const store = feature('regional', {
  stashes: table({ player: t.int.key, items: t.list(t.object(stashed), STASHED_MAX) }),
  arrived: push(item),
  decided: push({ item: t.int(1), reason: t.text(64) }),
  leaves: eventTo(itemLeaves, toEconomy),
  recountWanted: eventTo(recountWanted, toEconomy),
}).savedAs(1, { stashes: { name: 'stashes', told: [], ordered: [] } });

type Stashes = Pick<ContextOf<typeof store>, 'stashes'>;

const calls = store
  .commands({
    /** Sends an item to `region`, or to the holdings for `null`. `to` is the new owner, by default the sender. */
    send: call(
      {
        takes: { item: t.int(1), region: name.optional, to: t.int(1).optional },
        refuses: ['not-here', 'is-leaving', 'unknown-region', 'already-here', 'too-busy'],
      },
      ({ stashes, player, here, send }, { item, region, to }) => {
        const closed = (to ?? player) === player ? undefined : giftRefusal(here);
        if (closed) return closed;
        const sent = stashes.get(player)?.items.find((each) => each.item === item);
        if (sent === undefined) return reject('not-here');
        if (sent.isLeaving) return reject('is-leaving');
        const log = region === null ? 0 : here.regionNamed?.(region);
        if (log === undefined) return reject('unknown-region');
        if (log === here.number) return reject('already-here');
        send('leaves', { player, item, passage: sent.passage, to: to ?? player, log, region: region ?? '' });
        change({ stashes }, player, item, { ...sent, isLeaving: true });
      },
    ),
    /** Asks the economy to list the player's items in this region again. */
    recount: call({ refuses: ['too-busy'] }, ({ player, send }) => send('recountWanted', { player, after: 0 })),
  })
  .commandsBy('operator', {
    /** Sends each item to its owner's holdings. It also clears stale items, which `freight` no longer lists here. */
    returnGoods: returningGoods(
      ({ stashes }: Pick<ContextOf<typeof store>, 'stashes' | 'trySend'>) =>
        stashes.oldest(stashes.count).flatMap(({ player, items }) => items.map((each) => ({ player, ...each }))),
      (state, { player, ...sent }) => {
        const { item, passage } = sent;
        const isSent = state.trySend('leaves', { player, item, passage, to: player, log: 0, region: '' });
        if (isSent) change(state, player, item, { ...sent, isLeaving: true });
        return isSent;
      },
    ),
  })
  .queries({
    mine: call(
      { returns: t.list(t.object(shown), HELD_ITEMS_MAX) },
      ({ stashes, player }) => stashes.get(player)?.items ?? [],
    ),
  })
  .onEvent(itemArrives, ({ stashes, tell }, { player, item, kind, passage }) => {
    change({ stashes }, player, item, { item, kind, passage, isLeaving: false });
    tell(player, 'arrived', { item, kind });
  })
  .onEvent(departureDecided, ({ stashes, tell }, { player, item, passage, reason }) => {
    const sent = stashes.get(player)?.items.find((each) => each.item === item);
    if (sent?.passage !== passage) return;
    change({ stashes }, player, item, reason === '' ? undefined : { ...sent, isLeaving: false });
    tell(player, 'decided', { item, reason });
  })
  .onEvent(recounted, ({ stashes, send, origin }, { player, after, upTo, goods }) => {
    const others = (stashes.get(player)?.items ?? []).filter(({ item }) => item <= after || item > upTo);
    put({ stashes }, player, [...others, ...goods.map((each) => ({ ...each, isLeaving: false }))]);
    if (upTo < Number.MAX_SAFE_INTEGER) send('recountWanted', { player, after: upTo }, origin);
  });

export const stash: StockFeature<typeof calls> = {
  ...stockFeature('stash', calls),
  stockTraits: {
    staffRights: [rightToReturn('stash')],
    outlivesRestore: keptStashes,
    heldGoods: goodsInRows({
      table: 'stashes',
      goods: ['items of 1 player', 'items of # players'],
      advice: 'Run `bluemarble feature close freight.store --why closing`, and have the players empty their stashes',
      needsOwners: true,
    }),
    personal: { tables: { stashes: { marks: { player: PLAYER_MARK } } } },
  },
};

/** Replaces or removes one item. A changed item moves to the end of the player's list. */
function change(state: Stashes, player: number, item: number, now: Stashed | undefined): void {
  const others = (state.stashes.get(player)?.items ?? []).filter((each) => each.item !== item);
  put(state, player, now === undefined ? others : [...others, now]);
}

function put({ stashes }: Stashes, player: number, items: readonly Stashed[]): void {
  if (items.length === 0) stashes.delete(player);
  else stashes.put({ player, items });
}
