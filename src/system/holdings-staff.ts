// Lets staff give a player lost gold and items, and take those gained by mistake.
//
// Guarantee: linearizable, in the log of `holdings`. Everything goes through the ledger, so the audit log records each
// piece. It also works for players in other shards. The player gets a push that lists what came or went.
import { actingFeature, call, feature, holdings, push, reject, type StockFeature, t } from '../authoring/index.ts';
import { GOLD_MAX, TRADE_ITEMS_MAX } from '../wire/calls/calls.ts';
import { KIND_MAX } from '../world/ledger/ledger.ts';

/** One call creates at most this many items. */
export const GIVEN_MAX = 100;

const player = { player: t.player };
const gold = { gold: t.int(0, GOLD_MAX).default(0) };
const goods = { gold: t.int, items: t.list(t.object({ id: t.int, kind: t.text(KIND_MAX) }), GIVEN_MAX) };

const calls = feature('linearizable', { holdings, given: push(goods), taken: push(goods) }).commandsBy('operator', {
  /** `items` lists the kinds of the items to create. */
  'holdings.give': call(
    {
      takes: { ...player, ...gold, items: t.list(t.text(1, KIND_MAX), GIVEN_MAX).default([]) },
      returns: goods,
      refuses: ['nothing-given', 'not-open', 'too-much-gold', 'too-many-items'],
      spends: ({ player }) => ({ player }),
    },
    ({ holdings: held, tell }, { player, gold, items: kinds }) => {
      if (gold === 0 && kinds.length === 0) return reject('nothing-given');
      const refused = held.room(player, { gold, items: kinds.length });
      if (refused) return reject(refused);
      held.earn(player, gold);
      const given = { gold, items: kinds.map((kind) => ({ id: held.make(player, kind), kind })) };
      tell(player, 'given', given);
      return given;
    },
  ),
  /** `items` lists item IDs. Goods that are locked in an offer, a lot or a letter can't be taken. */
  'holdings.take': call(
    {
      takes: { ...player, ...gold, items: t.items(TRADE_ITEMS_MAX).default([]) },
      returns: goods,
      refuses: ['nothing-given', 'not-open', 'not-enough-gold', 'not-yours', 'item-locked'],
      spends: ({ player, gold, items }) => ({ player, gold, items }),
    },
    ({ holdings: held, tell }, { player, gold, items }) => {
      if (gold === 0 && items.length === 0) return reject('nothing-given');
      const taken = { gold, items: held.kindsOf(items) };
      const refused = held.spend(player, gold) ?? held.useUp(player, items);
      if (refused) return reject(refused);
      tell(player, 'taken', taken);
      return taken;
    },
  ),
});

export const holdingsStaff: StockFeature<typeof calls> = actingFeature('holdings-staff', 'holdings', calls);
