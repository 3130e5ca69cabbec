// Declares the types of the stock calls and pushes that change in a world with a catalogue.
//
// `client/world-calls.ts` puts them in place of those in `stock-offer.ts`. `P` is the type of the items' properties.
import type { catalogueAuctions } from '../stock/auctions.ts';
import type { catalogueMail } from '../stock/mail.ts';
import type { WithProps } from '../system/carried-goods.ts';
import type { CatalogueTrade } from '../system/catalogue-trade.ts';
import type { catalogueGifts } from '../system/gifts.ts';
import type { Shape } from '../wire/calls/call-shape.ts';
import type { ItemShapes } from '../wire/economy/goods.ts';
import type { Call, FeatureOffer, OfferOf, Rejection } from '../wire/calls/offer.ts';
import type { StockWorld } from './stock-offer.ts';

type Refused<Reason> = Reason extends string ? Rejection<Reason> : never;
type Answer<Described> =
  Described extends Shape<infer _Args, infer Value, infer Reason> ? Value | Refused<Reason> : never;

type TradeCommands = {
  readonly [Name in keyof CatalogueTrade['args']]: Call<
    CatalogueTrade['args'][Name],
    Answer<CatalogueTrade['shapes'][Name]>
  >;
} & Pick<StockWorld['trade']['commands'], 'withdraw'>;
type TradePushes = Pick<CatalogueTrade, 'received' | 'offered'> & Pick<StockWorld['trade']['pushes'], 'settled'>;

export interface CatalogueWorld<P> {
  readonly auctions: WithProps<OfferOf<ReturnType<typeof catalogueAuctions>>, P>;
  readonly gifts: WithProps<OfferOf<ReturnType<typeof catalogueGifts>>, P>;
  readonly holdings: FeatureOffer<
    'linearizable',
    { readonly open: Call<null, Answer<ItemShapes<P>['open']>> },
    { readonly mine: Call<null, Answer<ItemShapes<P>['mine']>> },
    StockWorld['holdings']['pushes']
  >;
  readonly mail: WithProps<OfferOf<ReturnType<typeof catalogueMail>>, P>;
  readonly trade: FeatureOffer<
    'linearizable',
    TradeCommands,
    { readonly offers: Call<null, readonly WithProps<CatalogueTrade['offered'], P>[]> },
    WithProps<TradePushes, P>
  >;
}
