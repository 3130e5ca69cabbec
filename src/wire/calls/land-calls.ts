// Defines the parcels and prices that the feature `land` shares with other code.
import { boolean, type Infer, integer, object, text } from '../schema.ts';

/** What a claim costs; it leaves the world. */
export const CLAIM_GOLD = 100;
/** From one tax to the next. */
export const DAY_MS = 86_400_000;

const LAT_MAX = 900_000_000;
const LON_MAX = 1_800_000_000;
/** As a call gets it in place of what its player sent: players name a place as `at`, and the gateway finds the cell of the H3 grid. */
export const surveyedParcel = object({
  cell: text(15, 15, /^[0-9a-f]+$/, 'an H3 index'),
  isLand: boolean(),
  place: object({ lat: integer(-LAT_MAX, LAT_MAX), lon: integer(-LON_MAX, LON_MAX) }),
});
/**
 * The parcel of land at a place, as the gateway finds it. It has the H3 `cell`, the `place`, and whether the place is
 * on land.
 */
export type Parcel = Infer<typeof surveyedParcel>;
export interface Surveyed {
  readonly at: Parcel;
}
