// Describes the goods that `mail`, `auctions`, `gifts` and `rewards` carry, with a catalogue and without one.
//
// Each of these features is written once, as a function of `CarriedGoods`. Without a catalogue, the columns and
// refusals below are empty. The feature then has the calls and the bytes of its released version.
import type { OfferedBy } from '../authoring/builder/feature.ts';
import type { FeatureState } from '../authoring/core/feature-state.ts';
import { column, holdings, itemHoldings } from '../authoring/index.ts';
import type { Column } from '../wire/columns.ts';
import { type Props, propsSchema, type Stacks, stacksColumn } from '../wire/economy/goods.ts';
import type { Catalogue } from '../wire/economy/item-catalogue.ts';
import type { Offering, Rejection } from '../wire/calls/offer.ts';
import type { Feature } from '../world/core/feature.ts';

/** The types are those of a world with a catalogue. Without one, `stacks` is `undefined` in rows and arguments. */
export interface CarriedGoods {
  readonly hasCatalogue: boolean;
  /** The version of a feature that names its own. */
  readonly version: number;
  readonly holdings: typeof itemHoldings;
  /** Spread this beside the column `items`. */
  readonly stacks: { readonly stacks: Column<Stacks, 'default'> };
  /** Spread this beside an item's `id` and `kind`. */
  readonly props: { readonly props: Column<Props> };
  /** A call that takes a player's goods gains these refusals. */
  readonly giveRefusals: readonly ('unknown-kind' | 'not-enough-items' | 'item-equipped' | 'untradeable')[];
  /** A call that hands goods to a player gains these refusals. */
  readonly bagRefusals: readonly 'bag-full'[];
  /** A call that names goods to create later gains these refusals. */
  readonly kindRefusals: readonly ('unknown-kind' | 'too-many-items')[];
  /** A call that creates goods gains these refusals. */
  readonly mintRefusals: readonly ('unknown-kind' | 'bag-full')[];
}

export const PLAIN_GOODS = {
  hasCatalogue: false,
  version: 1,
  holdings,
  stacks: {},
  props: {},
  giveRefusals: [],
  bagRefusals: [],
  kindRefusals: [],
  mintRefusals: [],
} as unknown as CarriedGoods;

/** The catalogue only describes the properties to clients. Rules and bytes are the same for every catalogue. */
export function catalogueGoods(catalogue?: Catalogue): CarriedGoods {
  return {
    hasCatalogue: true,
    version: 2,
    holdings: itemHoldings,
    stacks: { stacks: stacksColumn.default([]) },
    props: { props: column(propsSchema(catalogue)) },
    giveRefusals: ['unknown-kind', 'not-enough-items', 'item-equipped', 'untradeable'],
    bagRefusals: ['bag-full'],
    kindRefusals: ['unknown-kind', 'too-many-items'],
    mintRefusals: ['unknown-kind', 'bag-full'],
  };
}

/** Returns whether a row or a call names any stack. It also works without a catalogue. */
export function hasStacks({ stacks }: { readonly stacks?: Stacks }): boolean {
  return stacks !== undefined && stacks.length > 0;
}

/** The type of a feature that was made of `PLAIN_GOODS`. */
export type PlainFeature<F> = Feature<FeatureState> & Offering<WithoutCatalogue<OfferedBy<F>>>;

type CatalogueRefusal = CarriedGoods['giveRefusals' | 'mintRefusals'][number];

/** Removes the fields and refusals that only a world with a catalogue has, at any depth. */
export type WithoutCatalogue<Type> =
  Type extends Rejection<string>
    ? Exclude<Type, Rejection<CatalogueRefusal>>
    : Type extends readonly unknown[]
      ? { [Place in keyof Type]: WithoutCatalogue<Type[Place]> }
      : Type extends object
        ? { [Name in keyof Type as Exclude<Name, 'stacks' | 'props'>]: WithoutCatalogue<Type[Name]> }
        : Type;

/** Gives each field `props` the type of one world's properties, at any depth. */
export type WithProps<Type, Known> =
  Type extends Rejection<string>
    ? Type
    : Type extends object
      ? { [Name in keyof Type]: Name extends 'props' ? Known : WithProps<Type[Name], Known> }
      : Type;
