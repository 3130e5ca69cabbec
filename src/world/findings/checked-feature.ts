// Checks the rules of a feature that writes its own bytes and uses the ledger. Only such a feature can scan the ledger.
//
// `world()` calls it. `dev` and `simulate` also call it for features that no `world()` has checked.
import type { Command, EventTaker, Feature, Query, Surroundings } from '../core/feature.ts';
import { promisesIdle, vouched } from '../core/idle-promise.ts';
import { studioFeatures } from '../core/stock-mark.ts';
import { Findings } from './findings.ts';
import { type CheckedRule, reach } from './rule-reach.ts';

/** Returns a feature that does the same, and has findings. It returns any other kind of feature as it is. */
export function checkedFeature(feature: Feature): Feature {
  if (!usesLedgerByHand(feature)) return feature;
  const { name, commands, queries, events } = feature;
  const findings = new Findings();
  // Only an exception undoes a command of such a feature, so only its queries get a refusal.
  const rule = (call: string, hasCaller = false): CheckedRule => ({ at: `${name}${call}`, findings, hasCaller });
  const members = {
    '~findings': findings,
    commands: mapped(commands, (each: Command, call) => checked(each, 'apply', rule(`.${call}`))),
    queries: mapped(queries, (each: Query, call) => checked(each, 'read', rule(`.${call}`, true))),
    advance: checked(feature, 'advance', rule('.advance')).advance,
    ...(Array.isArray(events) && {
      events: events.map((each: EventTaker) => checked(each, 'take', rule(` on ${each?.event?.name}`))),
    }),
  };
  return withWrappedHooks(feature, members);
}

/** Returns a copy whose hooks do the same work as the original's. So a promise to be idle still holds. */
export function withWrappedHooks(feature: Feature, members: object): Feature {
  const made = extended(feature, members);
  return promisesIdle(feature) && !promisesIdle(made) ? vouched(made) : made;
}

/** Returns a copy with further members. The methods in the original's prototype stay. */
export function extended<Holder extends object>(holder: Holder, members: object): Holder {
  return Object.create(holder, Object.getOwnPropertyDescriptors({ ...holder, ...members })) as Holder;
}

/** A later check reports a malformed feature. */
function usesLedgerByHand(feature: Feature): boolean {
  const { name, needs, commands, queries } = Object(feature) as Partial<Feature>;
  if (typeof name !== 'string' || !Array.isArray(needs) || !commands || !queries) return false;
  return needs.includes('holdings') && !('~findings' in feature) && studioFeatures([feature]).length > 0;
}

function checked<Holder extends object>(holder: Holder, method: keyof Holder, rule: CheckedRule): Holder {
  const work = holder?.[method] as (...words: readonly unknown[]) => unknown;
  if (Object.prototype.toString.call(work) !== '[object Function]') return holder;
  const run = (...words: [unknown, unknown, { readonly here?: Surroundings }?, Surroundings?]): unknown => {
    reach.begin(rule, method === 'advance' ? words[3] : words[2]?.here);
    return reach.run(() => work.apply(holder, words));
  };
  // Logs count the parameters of `advance`.
  return extended(holder, { [method]: Object.defineProperty(run, 'length', { value: work.length }) });
}

function mapped<Call>(calls: Readonly<Record<string, Call>>, change: (call: Call, name: string) => Call): object {
  return Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, change(call, name)]));
}
