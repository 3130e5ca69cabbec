// Reads and writes the marks of `LOG_RULES`, by which releases up to 0.4.0 turned on a behaviour in one log.
//
// A mark stands among the log's features, but has no calls and no state. Stored logs keep their marks for good.
// From revision 3 on, every log has all those behaviours. Until then, `rules-goal.ts` and `group-machine.ts` write the
// marks that nodes of 0.4.0 need.
import { FIRST_LIMITS, type SessionLimits, WIDE_LIMITS } from '../../protocols/sessions.ts';
import {
  EVENTS_ARE_KEPT,
  type FeatureRegistry,
  type FeatureVersions,
  keepsSkippedEvents,
  LOG_RULES,
  MANY_SESSIONS,
  SAGAS_KEEP_CODE,
  STOCK_IS_CHECKED,
  versionOfFeature,
} from '../core/feature-versions.ts';
import { joinedFeatures } from './joined-features.ts';
import { markFeature } from '../core/mark-feature.ts';
import { revisionHas } from '../core/revision.ts';
import type { RunningFeature, RunningFeatures } from '../core/running-features.ts';
import { isSagaFeature } from '../sagas/feature.ts';
import { changesStock } from '../changes/removed-stock.ts';

type Rules = Pick<FeatureRegistry, 'find'>;

const markFeatures = LOG_RULES.map(markFeature);

/** Returns a registry that also finds the marks, and the features of `joined-features.ts`. */
export function withMarkFeatures(rules: FeatureRegistry): FeatureRegistry {
  const find: FeatureRegistry['find'] = (featureVersion) => {
    const own = [...markFeatures, ...joinedFeatures].find(
      ({ name, version }) => featureVersion.name === name && featureVersion.version === version,
    );
    return own ?? rules.find(featureVersion);
  };
  return Object.create(rules, { find: { value: find } }) as FeatureRegistry;
}

/** Returns the session limits of a log with these features. */
export function limitsBy(parts: readonly RunningFeature[], revision: number): SessionLimits {
  const isMarked = parts.some(({ featureVersion }) => featureVersion.name === MANY_SESSIONS);
  return isMarked || revisionHas(revision, 'wide-sessions') ? WIDE_LIMITS : FIRST_LIMITS;
}

/** Adds the mark that gives a log the wide session limits. */
export function withWideLimits(inForce: FeatureVersions): FeatureVersions {
  return withMark(inForce, MANY_SESSIONS, true);
}

/** Adds the marks without which 0.4.0 would decide this change in an older way. It adds them in the same order. */
export function withRuleMarks(to: FeatureVersions, parts: RunningFeatures, rules: Rules): FeatureVersions {
  const checked = withMark(to, STOCK_IS_CHECKED, changesStock(to, parts.featureVersions, rules));
  const hasSagas = parts.all.some(({ feature }) => isSagaFeature(feature));
  const next = withMark(checked, SAGAS_KEEP_CODE, hasSagas);
  return withMark(next, EVENTS_ARE_KEPT, wouldForgetEvents(next, parts.all, rules));
}

/** Only a log that has events, and has or had a studio's code, needs the mark. */
function wouldForgetEvents(to: FeatureVersions, parts: readonly RunningFeature[], rules: Rules): boolean {
  const awake = to.flatMap((each) => (each.isAsleep ? [] : (rules.find(each) ?? [])));
  const hasEvents = [...awake, ...parts.map(({ feature }) => feature)].some(({ events }) => events !== undefined);
  return hasEvents && to.some(({ code }) => code !== '') && !awake.some(keepsSkippedEvents);
}

function withMark(to: FeatureVersions, name: string, isNeeded: boolean): FeatureVersions {
  return isNeeded && !to.some((each) => each.name === name) ? [...to, versionOfFeature({ name, version: 1 })] : to;
}
