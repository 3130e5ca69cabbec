// Lets staff move goods out of a bag, such as one whose row is gone. Items keep their IDs and properties.
//
// `world()` adds these calls as a feature to a world with bags, because a released feature can't gain a command.
import { GOLD_MAX, TRADE_ITEMS_MAX } from '../../wire/calls/calls.ts';
import { t } from '../../wire/columns.ts';
import { isBagNumber } from '../../wire/economy/bags.ts';
import { stacksColumn } from '../../wire/economy/goods.ts';
import { bagRefusals, giveRefusals } from '../../world/ledger/item-ledger.ts';
import { call } from '../builder/call.ts';
import { helperFeature } from '../builder/feature.ts';
import { itemLedger } from '../goods/goods-parts.ts';
import { reject } from '../core/reject.ts';
import type { SomeFeature } from '../core/plan.ts';

export function bagStaffCalls(): SomeFeature {
  const goods = {
    gold: t.int(0, GOLD_MAX).default(0),
    items: t.items(TRADE_ITEMS_MAX).default([]),
    stacks: stacksColumn.default([]),
  };
  return helperFeature({ ledger: itemLedger }).commandsBy('operator', {
    'holdings.move': call(
      {
        takes: { bag: t.int, player: t.player, ...goods },
        refuses: ['nothing-given', 'no-such-bag', 'not-open', ...giveRefusals, ...bagRefusals],
        spends: ({ player }) => ({ player }),
        role: 'lead',
      },
      ({ ledger }, { bag, player, ...stake }) => {
        if (stake.gold + stake.items.length + stake.stacks.length === 0) return reject('nothing-given');
        if (!isBagNumber(bag) || !ledger.isFilled(bag)) return reject('no-such-bag');
        const [giver, taker] = [ledger.bag(bag), ledger.holder(player)];
        if (taker === undefined) return reject('not-open');
        const refused =
          ledger.takeRefusal(giver, stake) ?? ledger.bagRefusal(taker, { ...stake, items: stake.items.length });
        if (refused) return reject(refused);
        ledger.hand(giver, taker, stake);
      },
    ),
  });
}
