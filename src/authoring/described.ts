// Describes a feature within its world, and gives its rules their options.
//
// `world.ts` and `stock-feature.ts` describe each feature that lives in a log.
import { supports } from '../base/api-level.ts';
import type { RuleOptions } from './entry.ts';
import { routeTo, type Taker } from './event-routes.ts';
import type { Names } from './names.ts';
import type { FeaturePlan } from './plan.ts';
import { sentEvents, sentPushes } from './push.ts';
import type { Requests } from './requests.ts';
import { readerOf } from './event-schema.ts';

export interface Described {
  readonly name: string;
  readonly plan: FeaturePlan;
  readonly names: Names;
  /** The features that take an event of this one. */
  readonly takersOf: (event: string) => readonly Taker[];
  /** Some table of the world has a bag. */
  readonly isAmongBags?: boolean;
  /** Absent in a world without requests. */
  readonly requests?: Requests | undefined;
  /** What its state has for features that are written by hand. */
  readonly methods?: ((parts: never) => object) | undefined;
}

/** `at`: the rule's name, for messages. */
export function optionsOf({ name, plan, names, takersOf }: Described, at: string): RuleOptions {
  const isStock = plan.isStock === true;
  const events = sentEvents(name, plan.parts, (event) => ({
    shape: names.event(plan, event, name),
    ...routeTo(takersOf(event), plan),
    keep: 'always',
  }));
  return {
    at,
    pushes: sentPushes(name, plan.parts, isStock),
    events,
    isStock,
    findings: plan.findings,
    reports: plan.reported && new Map(plan.reported.map((rule) => [rule.name, readerOf(rule.values, rule.name)])),
    author: isStock ? undefined : { feature: name, rule: at, apiLevel: plan.apiLevel },
    heedsOwners: supports(plan, 'restricted-owners'),
  };
}
