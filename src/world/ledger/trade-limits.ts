// Applies a world file's limits on trade: its option `trade`, and its `.trading` rules.
//
// Stock features ask here before they pass goods from one player to another.
// 1. The limits are part of the code in force, so old entries replay with their own.
// 2. Nothing here stops a return or an expiry. So an open offer, letter or lot always frees its goods.
import { rejected } from '../../base/errors.ts';
import type { Rejection } from '../../wire/calls/offer.ts';
import type { DealCall } from '../../wire/economy/deal-calls.ts';
import { type StackCounts, stackCounts } from '../../wire/economy/goods.ts';
import type { SanctionRefusal } from '../../wire/staff/sanction-calls.ts';
import type { Feature, Surroundings } from '../core/feature.ts';
import { homeHooksOf } from '../division/home-hooks.ts';
import type { Stake } from '../goods/stake.ts';
import { runningFeaturesOf } from '../core/log-features.ts';
import type { RuleMoment } from '../core/player-status.ts';
import { isRevised } from '../core/revision.ts';
import type { RunningFeature } from '../core/running-features.ts';
import { type TradeLimits, tradeLimitsIn } from '../core/world-setup.ts';

/** Describes a trade to a `.trading` rule. */
export interface Deal {
  /** The call that passes the goods on. `auctions.ended` is the sale at the end of a lot. */
  readonly call: DealCall;
  /** The player who gives, offers, sends or sells. It's 0 for a guild's treasury. */
  readonly from: number;
  /** The player who gets the goods. It's 0 for a guild's treasury. */
  readonly to: number;
  /** The goods that go to `to`. It doesn't list a parcel of land. */
  readonly give: { readonly gold: number; readonly items: readonly number[]; readonly stacks: StackCounts };
  /** The goods that go to `from`. */
  readonly want: Deal['give'];
}

/** A feature with `.trading` rules has this method. It returns the reason of the first rule that rejects. */
export interface GuardsTrade<State = unknown> {
  '~trading'?(state: State, deal: Deal, moment: DealMoment): string | undefined;
}

/** The context of a stock command has these. A timer or an event names the player for whom it acts. */
export interface DealMoment extends RuleMoment {
  readonly player: number;
  readonly order: number;
}

type Sides = Pick<Deal, 'from' | 'to'> & Partial<Record<'give' | 'want', Partial<Stake>>>;

/** A sender may have one part in so many of their offers or letters waiting for one player. */
const SENDER_SHARES = 8;

/** Every trade asks, and a log's list of features changes only as a whole. */
const known = new WeakMap<readonly RunningFeature[], TradeLimits | null>();

/** Returns `null` in a log without `$setup`. */
export function tradeLimitsOf(here: Surroundings): TradeLimits | null {
  const parts = runningFeaturesOf({ here });
  let limits = known.get(parts);
  if (limits === undefined) known.set(parts, (limits = tradeLimitsIn(parts.map(({ feature }) => feature)) ?? null));
  return limits;
}

/** Returns whether a world's players may give goods to others without asking. */
export function allowsGifts(features: readonly Feature[]): boolean {
  return (tradeLimitsIn(features)?.allows ?? 'gifts') === 'gifts';
}

/** Refuses a call that hands something to a player who hasn't agreed. */
export function giftRefusal(here: Surroundings): Rejection<never> | undefined {
  if ((tradeLimitsOf(here)?.allows ?? 'gifts') === 'gifts') return undefined;
  return closed("this world allows no gifts: make an offer, or give world() the option trade: 'gifts'");
}

/** Refuses a call that prepares a trade, in a world that has none. */
export function noTradeRefusal(here: Surroundings): Rejection<never> | undefined {
  return tradeLimitsOf(here)?.allows === false ? closed('this world has no trade') : undefined;
}

/** Refuses a trade that the world file forbids. Only the economy has the `.trading` rules, so call it there. */
export function dealRefusal(call: DealCall, sides: Sides, moment: DealMoment): Rejection<never> | undefined {
  const { here } = moment;
  return (
    noTradeRefusal(here) ?? (call === 'trade.give' ? giftRefusal(here) : undefined) ?? guardRefusal(call, sides, moment)
  );
}

/** Asks only the `.trading` rules. */
export function guardRefusal(call: DealCall, sides: Sides, moment: DealMoment): Rejection<never> | undefined {
  const guards = tradeLimitsOf(moment.here)?.guards;
  if (guards === undefined) return undefined;
  const { from, to, give, want } = sides;
  let refusal: Rejection<never> | undefined;
  for (const name of guards)
    refusal ??= ruleRefusal(name, { call, from, to, give: copyOf(give), want: copyOf(want) }, moment);
  return refusal;
}

/** Returns whether a sender's `waiting` offers or letters leave them none for the player `to`. They may have `max` in all. */
export function hasUsedShare(
  waiting: readonly { readonly to: number }[],
  { to, max }: { readonly to: number; readonly max: number },
  here: Surroundings,
): boolean {
  const share = tradeLimitsOf(here) === null ? max : Math.floor(max / SENDER_SHARES);
  return waiting.length >= max || waiting.filter((each) => each.to === to).length >= share;
}

/** Before the gate `sender-shares`, a recipient has `max` places. Once half are taken, the rest are for new senders. */
export function hadUsedShare(sender: number, waiting: readonly { readonly from: number }[], max: number): boolean {
  const share = waiting.length < max / 2 ? Math.floor(max / SENDER_SHARES) : 1;
  return waiting.filter(({ from }) => from === sender).length >= share;
}

function ruleRefusal(name: string, deal: Deal, moment: DealMoment): Rejection<never> | undefined {
  const part = runningFeaturesOf(moment).find(({ feature }) => feature.name === name);
  const guard = (part?.feature as GuardsTrade | undefined)?.['~trading'];
  if (guard === undefined) {
    homeHooksOf(moment)?.guard.needsHub(`${name} trading`);
    const folder = isRevised(moment.here, 'moved-shards-page') ? 'reference' : 'upgrade';
    return closed(`"${name}" guards trade, which needs shards with homes: see docs/${folder}/older-shards.md`);
  }
  const reason = guard(part?.state, deal, moment);
  return reason === undefined ? undefined : closed(reason);
}

/** A rule must not be able to change the offer itself. */
function copyOf({ gold = 0, items = [], stacks = [] }: Partial<Stake> = {}): Deal['give'] {
  return { gold, items: [...items], stacks: stackCounts(stacks) };
}

/** Any call may get this refusal, so released clients know it, and no call's shape lists it. */
function closed(detail: string): Rejection<never> {
  return rejected<SanctionRefusal>('call-closed', detail) as Rejection<never>;
}
