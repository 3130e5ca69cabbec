// How many sessions a log remembers: one more rule of it, which all its copies change at the same entry.
//
// Each log begins with the limits that it always had, so that entries from before 0.2.0 replay unchanged. Once it has
// half as many sessions its leader asks for the wide ones, by a `rules.change` as for any other rule. So a log of many
// players needs nodes of this release, and all others do not notice. `group-machine.ts` asks here.
import { FIRST_LIMITS, type SessionLimits, WIDE_LIMITS } from '../../protocols/sessions.ts';
import {
  EVENTS_ARE_KEPT,
  type FeatureRegistry,
  type FeatureVersions,
  keepsSkippedEvents,
  LOG_RULES,
  MANY_SESSIONS,
  RENAMES_FOLLOW,
  SAGAS_KEEP_CODE,
  versionOfFeature,
} from '../core/feature-versions.ts';
import { joinedFeatures } from './joined-features.ts';
import { markFeature } from '../core/mark-feature.ts';
import type { RunningFeature } from '../core/running-features.ts';
import { isSagaFeature } from '../sagas/feature.ts';

/** Rules without calls or state. */
const logRules = LOG_RULES.map(markFeature);

/** The rules of a log with these. */
export function withSessionRule(rules: FeatureRegistry): FeatureRegistry {
  const find: FeatureRegistry['find'] = (featureVersion) => {
    const own = [...logRules, ...joinedFeatures].find(
      ({ name, version }) => featureVersion.name === name && featureVersion.version === version,
    );
    return own ?? rules.find(featureVersion);
  };
  return Object.create(rules, { find: { value: find } }) as FeatureRegistry;
}

export function limitsBy(parts: readonly RunningFeature[]): SessionLimits {
  return parts.some(({ featureVersion }) => featureVersion.name === MANY_SESSIONS) ? WIDE_LIMITS : FIRST_LIMITS;
}

/** The next rules of a log, with those that the log asks for by itself at a change. */
export function withLogRules(
  to: FeatureVersions,
  parts: readonly RunningFeature[],
  rules: Pick<FeatureRegistry, 'find'>,
): FeatureVersions {
  return withEventRule(withRenameRule(withSagaRule(to, parts), rules), parts, rules);
}

/** The next rules of a log in which sagas may run. */
function withSagaRule(to: FeatureVersions, parts: readonly RunningFeature[]): FeatureVersions {
  const isAsked =
    parts.some(({ feature }) => isSagaFeature(feature)) && !to.some(({ name }) => name === SAGAS_KEEP_CODE);
  return isAsked ? [...to, ruleNamed(SAGAS_KEEP_CODE)] : to;
}

/** The next rules of a log that gets a studio's code of the first API level. */
function withRenameRule(to: FeatureVersions, rules: Pick<FeatureRegistry, 'find'>): FeatureVersions {
  const isAsked =
    !to.some(({ name }) => name === RENAMES_FOLLOW) &&
    to.some((each) => !each.isAsleep && rules.find(each)?.renaming?.isCorrected === false);
  return isAsked ? [...to, ruleNamed(RENAMES_FOLLOW)] : to;
}

/** The next rules of a log that has events and has, or had, a studio's code. */
function withEventRule(
  to: FeatureVersions,
  parts: readonly RunningFeature[],
  rules: Pick<FeatureRegistry, 'find'>,
): FeatureVersions {
  const awake = to.flatMap((each) => (each.isAsleep ? [] : (rules.find(each) ?? [])));
  const hasEvents = [...awake, ...parts.map(({ feature }) => feature)].some(({ events }) => events !== undefined);
  const isAsked = hasEvents && to.some(({ code }) => code !== '') && !awake.some(keepsSkippedEvents);
  return isAsked ? [...to, ruleNamed(EVENTS_ARE_KEPT)] : to;
}

function ruleNamed(name: string): FeatureVersions[number] {
  return versionOfFeature({ name, version: 1 });
}

/** `undefined` where the wide limits are in force. */
export function withWideLimits(inForce: FeatureVersions): FeatureVersions | undefined {
  return inForce.some(({ name }) => name === MANY_SESSIONS) ? undefined : [...inForce, ruleNamed(MANY_SESSIONS)];
}
