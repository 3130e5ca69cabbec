// Declares the types of the calls and pushes that each stock feature offers to players.
//
// `client/stock-world.ts` uses them. Features written with the studio API supply their own types. For the others, the
// types come from the shapes of their calls.
import type * as listable from './stock.ts';
import type { Shape } from '../wire/calls/call-shape.ts';
import type { myHoldings, openHoldings } from '../wire/calls/calls.ts';
import type { Shown } from '../wire/columns.ts';
import type { Call, FeatureOffer, OfferOf, Rejection } from '../wire/calls/offer.ts';
import type { chatHistory, ChatMessage, say } from '../wire/calls/regional-calls.ts';
import type { underWay } from '../wire/economy/shard-calls.ts';
import type { avatars } from '../stock/avatars.ts';
import type { auctions } from '../stock/auctions.ts';
import type { cases } from '../system/cases.ts';
import type { crafting } from '../demo/crafting.ts';
import type { erasures } from '../system/erasures.ts';
import type { feats } from '../demo/feats.ts';
import type { forges } from '../demo/forges.ts';
import type { freight } from '../demo/freight.ts';
import type { friends } from '../stock/friends.ts';
import type { gifts } from '../system/gifts.ts';
import type { guilds } from '../stock/guilds.ts';
import type { holdingsStaff } from '../system/holdings-staff.ts';
import type { hunting } from '../demo/hunting.ts';
import type { land } from '../demo/land.ts';
import type { locks } from '../stock/locks.ts';
import type { mail } from '../stock/mail.ts';
import type { moderation } from '../system/moderation.ts';
import type { names } from '../system/names.ts';
import type { namesStaff } from '../system/names-staff.ts';
import type { quests } from '../demo/quests.ts';
import type { reports } from '../stock/reports.ts';
import type { rewards } from '../stock/rewards.ts';
import type { roster } from '../stock/roster.ts';
import type { spawns } from '../system/spawns.ts';
import type { spoils } from '../demo/spoils.ts';
import type { stash } from '../demo/stash.ts';
import type { undo } from '../system/undo.ts';
import type { wilds } from '../demo/wilds.ts';
import type { acceptOffer, give, makeOffer, myOffers, TradePushes, withdrawOffer } from '../system/trade.ts';

/** Distributes over the reasons, so that an editor shows each reason instead of the list's name. */
type Refused<Reason> = Reason extends string ? Rejection<Reason> : never;
type Calls<Shapes> = {
  readonly [Name in keyof Shapes]: Shapes[Name] extends Shape<infer Args, infer Value, infer Reason>
    ? Call<Shown<Args>, Shown<Value> | Refused<Reason>>
    : never;
};
interface TradeCommands {
  readonly give: typeof give;
  readonly offer: typeof makeOffer;
  readonly accept: typeof acceptOffer;
  readonly withdraw: typeof withdrawOffer;
}

/** The names of the features that every world offers, because no world file lists them. */
export type SystemName = Exclude<keyof StockWorld, keyof typeof listable>;

export interface StockWorld {
  readonly avatars: OfferOf<typeof avatars>;
  readonly auctions: OfferOf<typeof auctions>;
  readonly cases: OfferOf<typeof cases>;
  readonly chat: FeatureOffer<
    'regional',
    Calls<{ say: typeof say }>,
    Calls<{ history: typeof chatHistory }>,
    { readonly said: ChatMessage }
  >;
  readonly crafting: OfferOf<typeof crafting>;
  readonly erasures: OfferOf<typeof erasures>;
  readonly feats: OfferOf<typeof feats>;
  readonly forges: OfferOf<typeof forges>;
  readonly freight: OfferOf<typeof freight>;
  readonly friends: OfferOf<typeof friends>;
  readonly gifts: OfferOf<typeof gifts>;
  readonly guilds: OfferOf<typeof guilds>;
  readonly holdings: FeatureOffer<
    'linearizable',
    Calls<{ open: typeof openHoldings }>,
    Calls<{ mine: typeof myHoldings }>,
    OfferOf<typeof holdingsStaff>['pushes']
  >;
  readonly hunting: OfferOf<typeof hunting>;
  readonly land: OfferOf<typeof land>;
  readonly locks: OfferOf<typeof locks>;
  readonly mail: OfferOf<typeof mail>;
  readonly moderation: OfferOf<typeof moderation>;
  readonly names: OfferOf<typeof names> & { readonly pushes: OfferOf<typeof namesStaff>['pushes'] };
  readonly quests: OfferOf<typeof quests>;
  readonly reports: OfferOf<typeof reports>;
  readonly rewards: OfferOf<typeof rewards>;
  readonly roster: OfferOf<typeof roster>;
  readonly shards: FeatureOffer<'linearizable', unknown, Calls<{ mine: typeof underWay }>>;
  readonly spawns: OfferOf<typeof spawns>;
  readonly spoils: OfferOf<typeof spoils>;
  readonly stash: OfferOf<typeof stash>;
  readonly trade: FeatureOffer<'linearizable', Calls<TradeCommands>, Calls<{ offers: typeof myOffers }>, TradePushes>;
  readonly undo: OfferOf<typeof undo>;
  readonly wilds: OfferOf<typeof wilds>;
}
