// Lists the tiles that a rule writes, while somebody listens.
//
// `rule-layers.ts` reports here, and `pending/rule-writes.ts` listens. A layer's row has hundreds of tiles, so the undo
// log can't say which of them a rule has written.
import type { LatLon } from '../../base/earth.ts';
import type { Tile } from '../../world/layers/tile-form.ts';

export interface TileWrite {
  /** Names the layer as `feature.part`. */
  readonly layer: string;
  readonly at: { readonly map: number; readonly x: number; readonly y: number };
  /** This place on the map decides its zone. */
  readonly spawn: LatLon;
  /** A tile without an edit is `null`. */
  readonly before: Tile | null;
  readonly after: Tile | null;
}

export const tileWrites: { list: TileWrite[] | undefined } = { list: undefined };
