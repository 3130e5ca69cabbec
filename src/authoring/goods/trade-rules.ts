// Turns a feature's `.trading` and `.endOffers` rules into the hooks that other features of the economy call.
//
// `logged-feature.ts` adds the hooks. `world/ledger/trade-limits.ts` and `goods/studio-holds.ts` call them.
// Invariant: such a feature needs `holdings`. So it shares a log and a rollback scope with its callers.
import { type Decision, InvalidInputError, InvariantError } from '../../base/errors.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { isRevised } from '../../world/core/revision.ts';
import { reach, runsAgain } from '../../world/findings/rule-reach.ts';
import type { GuardsTrade } from '../../world/ledger/trade-limits.ts';
import type { EndsOffers } from './studio-holds.ts';
import { type Call, runInnerRule } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { type Described, optionsOf } from '../core/described.ts';
import type { FeaturePlan, Run } from '../core/plan.ts';
import { isRejection, TOO_BUSY } from '../core/reject.ts';
import { decide } from '../core/rule.ts';
import { readingStandIn } from '../core/rule-stand-ins.ts';

const NO_VETO = "it can't stop a move, so return nothing. To spare a player, decide that in the rule that moves";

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
      for (const rule of rules)
        withoutVeto(outer as Call, options.at, () => runInnerRule(outer as Call, { call, player }, options, rule));
    },
  };
}

/** Undoes and reports a rule that fails. If that stopped a death, its player would keep all their goods. */
function withoutVeto(outer: Call, at: string, run: () => Decision<unknown>): void {
  const [within, mayVeto] = [nestedContextOf(outer.entry), !isRevised(outer.here, 'all-goods-count')];
  const takeBack = within.mark();
  try {
    const decision = run();
    if (decision.kind === 'done') return;
    if (decision.reason === TOO_BUSY) outer.isOutboxFull = true;
    else if (mayVeto) outer.pendingRefusal ??= decision;
    else throw new InvalidInputError(`${at} rejected with ${decision.reason}: ${NO_VETO}`);
  } catch (cause) {
    if (mayVeto || cause instanceof InvariantError) throw cause;
    takeBack();
    if (!runsAgain(outer.here)) within.failed(at, cause);
  }
}
