// Stock features that a world file makes with options, such as `parties({ max: 5 })`.
//
// `world()` moves them from `stock` to the studio's features. Their options are code, so the digest must name them.
// They're then kept, published, replayed and retired like the studio's own.
import { InvalidInputError } from '../base/errors.ts';
import type { SomeFeature } from './plan.ts';

type Features = Readonly<Record<string, SomeFeature>>;

/** A stock feature with options. List it in `stock`, and pass it to `.on` or `mirror`. */
export interface MadeStock<Name extends string = string> extends SomeFeature {
  /** The feature's name. Its calls are named `name.call`. */
  readonly name: Name;
  /** Throws `InvalidInputError` if the feature can't work beside the studio's features. Your rules don't use it. */
  readonly '~stock': (own: readonly SomeFeature[]) => void;
}

/** The studio's features, and the stock features with options among `Listed`. */
export type WithMadeStock<F, Listed> = [Extract<Listed, MadeStock>] extends [never]
  ? F
  : F & { readonly [Made in Extract<Listed, MadeStock> as Made['name']]: Made };

/** Returns all features that `world()` builds, and its options without those. Throws `InvalidInputError`. */
export function takeMadeStock(own: Features, options: unknown): { features: Features; options: unknown } {
  const misplaced = [...Object.values(own), options].find(isMadeStock);
  if (misplaced !== undefined) throw notListed(misplaced);
  const { stock } = Object(options) as { readonly stock?: unknown };
  const made = Array.isArray(stock) ? stock.filter(isMadeStock) : [];
  if (!Array.isArray(stock) || made.length === 0) return { features: own, options };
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
  return {
    features: { ...Object.fromEntries(made.map((each) => [each.name, each])), ...own },
    options: { ...(options as object), stock: stock.filter((each) => !isMadeStock(each)) },
  };
}

export function isMadeStock(value: unknown): value is MadeStock {
  return typeof value === 'object' && value !== null && '~stock' in value;
}

export function notListed({ name }: MadeStock): InvalidInputError {
  return new InvalidInputError(
    `"${name}" is a stock feature: call ${name}() once, and list its result in world({ … }, { stock: [ … ] })`,
  );
}
