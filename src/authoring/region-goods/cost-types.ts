// The types of a regional command's `costs`.
import type { Rejection } from '../../wire/calls/offer.ts';
import type { StackCounts, Stacks } from '../../wire/economy/goods.ts';
import type { SettingsIn } from '../settings/settings.ts';

/** The economy may refuse a command's cost with these reasons. */
export const costRefusals = [
  'not-open',
  'not-enough-gold',
  'not-enough-items',
  'unknown-kind',
  'not-yours',
  'item-locked',
  'item-equipped',
] as const;
/** The reasons for which a player can't pay a command's cost. */
export type CostRefusal = (typeof costRefusals)[number];

/** Any command of a feature with goods may get these refusals for its orders or its cost. */
export const orderRefusals = [
  ...costRefusals,
  'wrong-kind',
  'bag-full',
  'too-many-items',
  'too-much-gold',
  'untradeable',
  'no-such-bag',
] as const;

/** The goods that a command costs. The player pays all of them, or none. */
export interface Cost {
  /** The amount of gold. */
  readonly gold?: number;
  /** The IDs of the items. `{ id, kind }` refuses an item of another kind with `wrong-kind`. */
  readonly items?: readonly (number | { readonly id: number; readonly kind: string })[];
  /** The amounts by kind, such as `{ wood: 5 }`. A kind may be one of numbered items. */
  readonly stacks?: StackCounts | Stacks | undefined;
}

export interface Costing<Args, Paid, Context> {
  /**
   * Returns what a regional command costs, or `{}` if it's free. The player pays only if the rule succeeds.
   * `undefined` is an error, because a price list may lack an entry. The second argument has the feature's settings.
   */
  readonly costs?: (args: Args, settings: SettingsIn<NoInfer<Context>>) => Paid;
  /** Keeps a regional command's changes if the economy refuses its orders or its request, as a cooldown needs. */
  readonly keepsRows?: boolean;
}

/** A command without `costs` has none of these refusals. */
export type Unpaid<Paid> = Paid extends Cost ? Rejection<CostRefusal> | WrongKind<Paid['items']> : never;
type WrongKind<Items> = Items extends readonly (infer Item)[]
  ? Item extends object
    ? Rejection<'wrong-kind'>
    : never
  : never;
