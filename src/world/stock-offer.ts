// Declares the types of the calls and pushes that each stock feature offers to players.
//
// `client/stock-world.ts` uses them. Features written with the studio API supply their own types. For the others, the
// types come from the shapes of their calls.
import type { Shape } from '../wire/call-shape.ts';
import type { myHoldings, openHoldings } from '../wire/calls.ts';
import type { Shown } from '../wire/columns.ts';
import type { Call, FeatureOffer, OfferOf, Rejection } from '../wire/offer.ts';
import type { chatHistory, ChatMessage, say } from '../wire/regional-calls.ts';
import type { underWay } from '../wire/shard-calls.ts';
import type { avatars } from './features/avatars.ts';
import type { auctions } from './features/auctions.ts';
import type { cases } from './features/cases.ts';
import type { crafting } from './features/crafting.ts';
import type { erasures } from './features/erasures.ts';
import type { feats } from './features/feats.ts';
import type { forges } from './features/forges.ts';
import type { freight } from './features/freight.ts';
import type { friends } from './features/friends.ts';
import type { gifts } from './features/gifts.ts';
import type { guilds } from './features/guilds.ts';
import type { holdingsStaff } from './features/holdings-staff.ts';
import type { hunting } from './features/hunting.ts';
import type { land } from './features/land.ts';
import type { locks } from './features/locks.ts';
import type { mail } from './features/mail.ts';
import type { moderation } from './features/moderation.ts';
import type { names } from './features/names.ts';
import type { namesStaff } from './features/names-staff.ts';
import type { quests } from './features/quests.ts';
import type { reports } from './features/reports.ts';
import type { rewards } from './features/rewards.ts';
import type { roster } from './features/roster.ts';
import type { spawns } from './features/spawns.ts';
import type { spoils } from './features/spoils.ts';
import type { stash } from './features/stash.ts';
import type { undo } from './features/undo.ts';
import type { wilds } from './features/wilds.ts';
import type { acceptOffer, give, makeOffer, myOffers, TradePushes, withdrawOffer } from './features/trade.ts';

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

export interface StockWorld {
  readonly avatars: OfferOf<typeof avatars>;
  readonly auctions: OfferOf<typeof auctions>;
  readonly cases: OfferOf<typeof cases>;
  readonly chat: FeatureOffer<'regional', Calls<{ say: typeof say }>, Calls<{ history: typeof chatHistory }>, { readonly said: ChatMessage }>;
  readonly crafting: OfferOf<typeof crafting>;
  readonly erasures: OfferOf<typeof erasures>;
  readonly feats: OfferOf<typeof feats>;
  readonly forges: OfferOf<typeof forges>;
  readonly freight: OfferOf<typeof freight>;
  readonly friends: OfferOf<typeof friends>;
  readonly gifts: OfferOf<typeof gifts>;
  readonly guilds: OfferOf<typeof guilds>;
  readonly holdings: FeatureOffer<'linearizable', Calls<{ open: typeof openHoldings }>, Calls<{ mine: typeof myHoldings }>, OfferOf<typeof holdingsStaff>['pushes']>;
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
