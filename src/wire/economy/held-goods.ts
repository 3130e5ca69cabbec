// Calls about the gold and items that a removed feature still holds. Every log answers them by itself.
//
// `world/changes/removed-goods.ts` answers them, `status` shows the answers, and staff make the release with
// `bluemarble feature call`.
import { type Shape, shape } from '../calls/call-shape.ts';
import { boolean, integer, list, nothing, nullable, object, text } from '../schema.ts';

export const HELD_GOODS = '$held-goods';
export const RELEASE_GOODS = '$release-goods';

/** More than any log holds. */
const FEATURES_MAX = 256;

export interface GoodsCount {
  readonly gold: number;
  readonly items: number;
}

export interface HeldByFeature extends GoodsCount {
  readonly feature: string;
}

export interface ReleasedGoods extends GoodsCount {
  /** If false, the call hasn't reached all goods yet: call again. */
  readonly isDone: boolean;
}

const count = integer(0, Number.MAX_SAFE_INTEGER);
const feature = text(1, 64);

/** Lists each removed feature that holds something. */
export const heldGoods: Shape<null, readonly HeldByFeature[], never> = shape(
  nothing,
  list(object({ feature, gold: count, items: count }), FEATURES_MAX),
  [],
);

export interface GoodsToRelease {
  readonly feature: string;
  /** Also frees gold that a feature without a record may have locked, such as an open offer. */
  readonly force: boolean | null;
}

/** Gives the goods back to their owners, and deletes the feature's rows. */
export const releaseGoods: Shape<GoodsToRelease, ReleasedGoods, 'not-removed'> = shape(
  object({ feature, force: nullable(boolean()) }),
  object({ gold: count, items: count, isDone: boolean() }),
  ['not-removed'],
);
