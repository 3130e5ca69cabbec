// `holdings` as a part of a feature, without a catalogue of items or with one.
import type { Column, Columns, ObjectOf, Shown } from '../wire/columns.ts';
import type { Catalogued } from '../wire/economy/goods.ts';
import type { Catalogue } from '../wire/economy/item-catalogue.ts';
import type { Capability } from './core/capability.ts';
import type { ItemHoldings } from './goods/item-holdings.ts';
import type { Holdings } from './goods/ledger-holdings.ts';
import type { Mirrorable } from './mirrors/mirror-source.ts';
import { type MirroredGoods, mirroredGoods } from './goods/mirrored-goods.ts';
import { type CatalogueOptions, type KindRow, readCatalogue } from './goods/read-catalogue.ts';
import { type Bag, bagColumn, type BagOptions } from '../wire/economy/bags.ts';
import type { RegionGoods } from './region-goods/order-types.ts';
import { regionPart } from './region-goods/region-part.ts';
import { plainHoldings, itemHoldings } from './goods/goods-parts.ts';

/** The part that `holdings.with()` returns. `P` is the type of an item's properties, and `Slot` names the slots. */
export interface HoldingsWith<P, Slot extends string, Kept extends string = never>
  extends Capability<ItemHoldings<P, Slot, Kept>, 'linearizable'>, Catalogued<P>, Mirrorable<MirroredGoods<P, Slot>> {
  /** The kinds, properties and currencies, and the size of a bag. */
  readonly catalogue: Catalogue;
  /** A regional feature gets this part instead. Your rules don't use the field. */
  readonly '~regional': Capability<RegionGoods<P, Slot>, 'regional'>;
  /** Returns a column that gives each row its own bag with this many places. */
  bag(size: number, options?: BagOptions): Column<Bag, 'bag'>;
}

type SlotIn<Row> = Row extends { readonly slot?: infer Slot } ? Extract<Slot, string> : never;

/** The type of `holdings`. */
export interface HoldingsPart extends Capability<Holdings, 'linearizable'> {
  /**
   * Returns a part like `holdings` that also has stacks, item properties, equipment and currencies. A world has one
   * catalogue, so call this once and use the result in every feature.
   */
  with<const Row extends KindRow, P extends Columns = Record<never, never>, Bound extends string = never>(
    options: CatalogueOptions<Row, P, Bound>,
  ): HoldingsWith<Shown<ObjectOf<P>>, SlotIn<Row>, [Bound] extends [never] ? never : 'untradeable'>;
}

/**
 * The part that gives a feature access to players' gold and items. The feature must be linearizable, and it runs in the
 * economy's log.
 */
export const holdings: HoldingsPart = {
  ...plainHoldings,
  with(options) {
    const catalogue = readCatalogue(options);
    return {
      ...itemHoldings,
      catalogue,
      bag: bagColumn,
      '~mirror': mirroredGoods(catalogue),
      '~regional': regionPart(catalogue),
    } as never;
  },
};
