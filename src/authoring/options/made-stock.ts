// Stock features that a world file makes with options, such as `parties({ max: 5 })`.
//
// `world()` moves them from `stock` to the studio's features. Their options are code, so the digest must name them.
// They're then kept, published, replayed and retired like the studio's own.
import { InvalidInputError } from '../../base/errors.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { SomeFeature } from '../core/plan.ts';
import { type MadeStock, isMadeStock, notListed, type StockSetting } from '../core/names.ts';
import { atlasesIn } from '../maps/world-maps.ts';
import { catalogueIn } from './world-options.ts';

type Features = Readonly<Record<string, SomeFeature>>;

/** The studio's features, and the stock features with options among `Listed`. */
export type WithMadeStock<F, Listed> = [Extract<Listed, MadeStock>] extends [never]
  ? F
  : F & { readonly [Made in Extract<Listed, MadeStock> as Made['name']]: Made };

export interface TakenStock {
  /** Has all features that `world()` builds. */
  readonly features: Features;
  /** These hidden features come before them. */
  readonly helpers: readonly Feature[];
  /** The options of `world()` without the stock features that have options. */
  readonly options: unknown;
}

/** Throws `InvalidInputError`. */
export function takeMadeStock(own: Features, options: unknown): TakenStock {
  const misplaced = [...Object.values(own), options].find(isMadeStock);
  if (misplaced !== undefined) throw notListed(misplaced);
  const { stock } = Object(options) as { readonly stock?: unknown };
  const made = Array.isArray(stock) ? stock.filter(isMadeStock) : [];
  // A later check reports entries that aren't features.
  const parts = Object.values(own).flatMap((each) => Object.values(each?.parts ?? {}));
  for (const { '~stockName': name } of parts as readonly { readonly '~stockName'?: string }[])
    if (name !== undefined && made.every((each) => each.name !== name)) throw notListed({ name });
  if (!Array.isArray(stock) || made.length === 0) return { features: own, helpers: [], options };
  for (const [place, { name, '~stock': check }] of made.entries()) {
    if (made.findIndex((other) => other.name === name) !== place) {
      throw new InvalidInputError(`stock lists "${name}" twice: call ${name}() once, and use its result everywhere`);
    }
    if (Object.hasOwn(own, name)) {
      throw new InvalidInputError(
        `"${name}" is your own feature and also is in stock: remove ${name} from stock, or give yours another name`,
      );
    }
    check(Object.values(own));
  }
  const hasRealms = Object.values(own).some((each) => atlasesIn(each?.parts ?? {}).some((atlas) => atlas.hasRealms));
  const world = { own: Object.values(own), hasRealms, catalogue: catalogueIn(parts) };
  return {
    features: { ...Object.fromEntries(made.map((each) => [each.name, fitted(each, world)])), ...own },
    helpers: made.flatMap((each) => each['~helpers']?.(world) ?? []),
    options: { ...(options as object), stock: stock.filter((each) => !isMadeStock(each)) },
  };
}

function fitted(made: MadeStock, world: StockSetting): MadeStock {
  return { ...made, '~plan': made['~planFor']?.(world) ?? made['~plan'] };
}
