// Lets a player's `'all'` reach the goods that a studio's own features have set aside.
//
// `goods-moves.ts` calls it. Only a feature knows which of its rows name those goods, so its own rule frees them.
// A feature without such a rule keeps them. A real world reports that and goes on, because a refused death would let
// the player keep everything.
import { InvalidInputError } from '../../base/errors.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import { ruleUnderWay } from '../../base/rule-guard.ts';
import type { Feature } from '../../world/core/feature.ts';
import { FAILS_EARLY } from '../../world/findings/rule-reach.ts';
import { GOLD, isAmount, STACKS } from '../../world/goods/held-rows.ts';
import { homeHooksOf } from '../../world/division/home-hooks.ts';
import type { ItemLedger } from '../../world/ledger/item-ledger.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import type { CallUnderWay } from '../core/capability.ts';
import { onRecord } from '../../world/ledger/locks.ts';
import { lockedAmount } from './held-record.ts';

/** A feature with `.endOffers` rules has this method. It runs them inside the rule that takes the goods. */
export interface EndsOffers<State = unknown> {
  '~endOffers'?(state: State, player: number, outer: CallUnderWay): void;
}

export const ALL_OFFERS = "the offers that 'all' ends unless it has { endOffers: false }";

type Holder = Feature & EndsOffers;

export function endStudioHolds(ledger: ItemLedger, call: CallUnderWay, player: number): void {
  const parts: readonly { readonly feature: Holder; readonly state: unknown }[] = runningFeaturesOf(call);
  for (const { feature, state } of parts) feature['~endOffers']?.(state, player, call);
  if (ledger.guard?.isKeeper === true && hasLocksInHub(ledger, call, player)) ledger.guard.needsHub(ALL_OFFERS);
  // This run will be undone, and the next one sees all goods.
  if (homeHooksOf(call)?.isLacking === true) return;
  const locked = lockedGoods(ledger, player);
  for (const { feature, state } of parts) {
    // The engine's own features hold only reserved costs, whose rules may have run. `forfeits.ts` follows those.
    if (feature['~endOffers'] !== undefined || feature.name.startsWith('$')) continue;
    const rows = feature.goods?.rowsOf(state);
    if (locked.some((item) => onRecord(ledger, rows, { player, item }) > 0)) reportKept(feature, call);
  }
}

/** Returns whether more is locked than this home has on record, such as the goods in a letter. */
function hasLocksInHub(ledger: ItemLedger, call: CallUnderWay, player: number): boolean {
  if (ledger.guard?.hasStaked(player) === true) return true;
  const records = runningFeaturesOf(call).map(({ feature, state }) => feature.goods?.rowsOf(state));
  return lockedGoods(ledger, player).some((item) => {
    const recorded = records.reduce((sum, rows) => sum + onRecord(ledger, rows, { player, item }), 0);
    return recorded < (isAmount({ item }) ? lockedAmount(ledger, { player, item }) : 1);
  });
}

/** Names them as the column of `HeldRow` does. */
function lockedGoods({ rows, stacks }: ItemLedger, player: number): readonly number[] {
  return [
    ...((rows.balance(player)?.goldLocked ?? 0) > 0 ? [GOLD] : []),
    ...rows.itemsOf(player).flatMap(({ id, lockedIn }) => (lockedIn === 0 ? [] : [id])),
    ...stacks.of(player).flatMap(({ kind, locked }) => (locked === 0 ? [] : [STACKS + stacks.numberOf(kind)])),
  ];
}

function reportKept({ name }: Holder, { here }: CallUnderWay): void {
  if (FAILS_EARLY in here) {
    throw new InvalidInputError(
      `${ruleUnderWay()} ends all offers of a player, who would keep the goods that "${name}" holds. ` +
        `Give "${name}" a rule that frees them: .endOffers(({ goods, player }) => …). An empty rule lets them stay`,
    );
  }
  noteLimit('unended-holds', `${ruleUnderWay()}, with the holds of "${name}",`);
}
