// Describes a feature within its world, and gives its rules their options.
//
// `world.ts` and `stock-feature.ts` describe each feature that lives in a log.
import { formOfColumns } from './argument-shapes.ts';
import type { ReportValues, RuleOptions } from './entry.ts';
import type { Names } from './names.ts';
import type { FeaturePlan, ReportedRun } from './plan.ts';
import { sentEvents, sentPushes, type Route } from './push.ts';
import { readerOf } from './event-schema.ts';

export interface Described {
  readonly name: string;
  readonly plan: FeaturePlan;
  readonly names: Names;
  /** Finds the logs that get one of its events. Without it, no feature handles them. */
  readonly routeOf?: (event: string) => OwnRoute;
}

type OwnRoute = Pick<Route, 'to' | 'aimed' | 'emitIn'>;

const NOWHERE: OwnRoute = { to: () => [] };

/** `at` names the rule in messages. */
export function optionsOf({ name, plan, names, routeOf }: Described, at: string): RuleOptions {
  const isStock = plan.isStock === true;
  const events = sentEvents(name, plan.parts, (event) => ({
    shape: names.event(plan, event, name),
    ...(routeOf?.(event) ?? NOWHERE),
    keep: 'always',
  }));
  return {
    at,
    pushes: sentPushes(name, plan.parts, isStock),
    events,
    isStock,
    findings: plan.findings,
    reports: plan.reported && new Map(plan.reported.map((rule) => [rule.name, reportValuesOf(rule)])),
    author: isStock ? undefined : { feature: name, rule: at },
    // The log judges a player's stock command as a whole. Other stock rules must return or take held goods.
    heedsOwners: !isStock,
  };
}

function reportValuesOf({ name, values }: ReportedRun): ReportValues {
  return { form: formOfColumns(values), read: readerOf(values, name, 'computed') };
}
