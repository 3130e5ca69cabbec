// What a client's program sees of a world is inferred: these lines are checked by the compiler alone.
import test from 'node:test';
import { feature, reject, t, table, takes, world } from 'bluemarble';
import type { Call, OfferOf, Rejection } from '../../src/wire/calls/offer.ts';
import type auctionWorld from '../support/auction-world.ts';

type Same<A, B> = (<X>() => X extends A ? 1 : 2) extends <X>() => X extends B ? 1 : 2 ? true : false;
const holds = <_Held extends true>(): void => {};
type ArgsOf<Made> = Made extends Call<infer Args, unknown> ? Args : never;
type ReasonOf<Made> = Made extends Call<unknown, infer Result> ? Extract<Result, Rejection<string>>['reason'] : never;

type Auction = OfferOf<typeof auctionWorld>['auction'];
interface Lot {
  readonly lot: number;
  readonly title: string;
  readonly seller: number;
  readonly gold: number;
  readonly bidder: number | null;
  readonly endsAt: number;
}

test('arguments, rows, refusals and pushes reach the client without an annotation', () => {
  holds<Same<ArgsOf<Auction['commands']['bid']>, { lot: number; gold: number }>>();
  holds<
    Same<ReasonOf<Auction['commands']['bid']>, 'no-such-lot' | 'your-own' | 'too-low' | 'not-open' | 'not-enough-gold'>
  >();
  holds<Same<ArgsOf<Auction['queries']['lots']>, { after?: number }>>();
  holds<Auction['queries']['lots']['result'] extends readonly Lot[] ? true : false>();
  holds<Same<Auction['pushes'], { outbid: { lot: number; gold: number }; sold: { lot: number; gold: number } }>>();
  holds<Same<Auction['guarantee'], 'linearizable'>>();
});

const shop = feature('regional', { sales: table({ sale: t.id, at: t.text(15) }) }).commands({
  buy: takes(
    { count: t.int(1, 10).default(1), note: t.text(9).optional, where: t.parcel },
    ({ sales }, { count, note, where }) => {
      holds<Same<typeof count, number>>();
      holds<Same<typeof note, string | null>>();
      return count > 5 ? reject('too-many') : sales.insert({ at: where.cell });
    },
  ),
});
const shops = world({ shop });

test('a client may leave out what has a default, and names a place instead of a parcel', () => {
  type Args = ArgsOf<OfferOf<typeof shops>['shop']['commands']['buy']>;
  holds<
    Same<
      Args,
      {
        where: { readonly lat: number; readonly lon: number; readonly up?: number };
        count?: number;
        note?: string | null;
      }
    >
  >();
});
