// What a world file's type says to clients, without the file: for tests of the client alone.
import type { Call, FeatureOffer, Offering, Rejection } from '../../src/wire/calls/offer.ts';

interface Lot {
  readonly lot: number;
  readonly title: string;
  readonly bidder: number | null;
}

/** An auction, a wall of texts in each region, and moods that every region can change. */
export type OfferedWorld = Offering<{
  readonly auction: FeatureOffer<
    'linearizable',
    {
      readonly open: Call<{ title: string; forMs?: number }, Lot>;
      readonly bid: Call<
        { lot: number; gold: number },
        Lot | Rejection<'no-such-lot'> | Rejection<'too-low' | 'not-enough-gold'>
      >;
      readonly close: Call<null, void>;
    },
    {
      readonly lots: Call<null, readonly Lot[]>;
      readonly find: Call<{ lot: number }, Lot | undefined>;
      readonly page: Call<{ after?: number }, readonly Lot[]>;
    },
    { readonly outbid: { readonly lot: number; readonly gold: number } }
  >;
  readonly wall: FeatureOffer<
    'regional',
    { readonly write: Call<{ text: string }, number> },
    { readonly read: Call<null, readonly string[]> },
    unknown
  >;
  readonly moods: FeatureOffer<'tunable', { readonly set: Call<{ mood: string }, void> }, unknown, unknown>;
}>;
