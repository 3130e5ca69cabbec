// Turns a feature's `.trading` and `.endOffers` rules into the hooks that other features of the economy call.
//
// `logged-feature.ts` adds the hooks. `world/ledger/trade-limits.ts` and `goods/studio-holds.ts` call them.
// Invariant: such a feature needs `holdings`. So it shares a log and a rollback scope with its callers.
import { InvalidInputError } from '../../base/errors.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import type { GuardsTrade } from '../../world/ledger/trade-limits.ts';
import type { EndsOffers } from './studio-holds.ts';
import { type Call, runInnerRule } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { type Described, optionsOf } from '../core/described.ts';
import type { FeaturePlan, Run } from '../core/plan.ts';
import { isRejection } from '../core/reject.ts';
import { decide } from '../core/rule.ts';
import { readingStandIn } from '../core/rule-stand-ins.ts';

export function hasTradeRules({ trading, endOffers }: FeaturePlan): boolean {
  return (trading ?? endOffers) !== undefined;
}

/** Node runs world files without checking their types. Throws `InvalidInputError`. */
export function refuseTradeRules(name: string, plan: FeaturePlan): void {
  for (const method of ['trading', 'endOffers'] as const) {
    const rules = plan[method];
    if (rules === undefined) continue;
    const wrong = (rest: string): Error => new InvalidInputError(`"${name}" has .${method}(), which ${rest}`);
    if (plan.guarantee !== 'linearizable') throw wrong('runs in the economy: move it to a linearizable feature');
    if (rules.some((rule) => typeof rule !== 'function')) throw wrong(`needs a rule: write .${method}((context) => …)`);
  }
}

export function tradeHooks(o: Described): GuardsTrade<FeatureState> & EndsOffers<FeatureState> {
  const { trading, endOffers } = o.plan;
  return { ...(trading && guarding(o, trading)), ...(endOffers && ending(o, endOffers)) };
}

function guarding({ name, plan }: Described, rules: readonly Run[]): GuardsTrade<FeatureState> {
  const at = `${name} trading`;
  return {
    '~trading'({ reading }, deal, { player, now, here }) {
      for (const rule of rules) {
        reach.begin({ at, findings: plan.findings, hasCaller: true }, here);
        const standIn = readingStandIn(at, { now });
        const result = reach.run(() => decide(at, () => rule({ ...reading, player, now }, deal), undefined, standIn));
        if (isRejection(result)) return String(result.reason);
        // An author who returns `false` means to forbid the trade, so it must not go through.
        if (result !== undefined)
          throw new InvalidInputError(`${at} returned a value: return reject(…) to forbid a trade, or else nothing`);
      }
      return undefined;
    },
  };
}

function ending(o: Described, rules: readonly Run[]): EndsOffers<FeatureState> {
  const options = optionsOf(o, `${o.name} endOffers`);
  return {
    '~endOffers'({ call }, player, outer) {
      if (outer.author?.rule === options.at)
        throw new InvalidInputError(`${options.at} ends all offers of a player, which would run it again: call free()`);
      for (const rule of rules) runInnerRule(outer as Call, { call, player }, options, rule);
    },
  };
}
