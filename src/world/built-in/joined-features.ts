// Lists the engine's features that join a running log on demand, and then stay in it for good.
//
// A service sends `rules.join`. No topology and no world file names these features, so
// worlds that don't need them keep their bytes.
import { InvalidInputError } from '../../base/errors.ts';
import { type CommandEnvelope, decodeCommand } from '../../wire/calls/command.ts';
import {
  changeRules,
  type FeatureVersions,
  versionOfFeature,
  type FeatureVersion,
  LOG_RULES,
  RULES_CHANGE,
  RULES_JOIN,
  joinRules,
  RULES_STEP,
  stepRules,
  studioCodeOf,
} from '../core/feature-versions.ts';
import type { Feature } from '../core/feature.ts';
import { topologyFeature } from './topology-feature.ts';
import { argsOf, readable } from '../core/replies.ts';
import { hubMark } from '../shards/hub-mark.ts';
import { zonesFeature } from '../zones/zones-feature.ts';
import { issuedKeysFeature } from './issued-keys-feature.ts';
import { homesFeature } from '../homes/homes-feature.ts';
import { routesFeature } from '../homes/routes-feature.ts';
import { realmsFeature } from '../realms/realms-feature.ts';

export const joinedFeatures: readonly Feature[] = [
  hubMark,
  topologyFeature as Feature,
  zonesFeature as Feature,
  issuedKeysFeature as Feature,
  homesFeature as Feature,
  routesFeature as Feature,
  realmsFeature as Feature,
];

/** Returns the rules that a `rules.change`, `rules.step` or `rules.join` asks for. */
export function rulesAskedBy(command: CommandEnvelope, inForce: FeatureVersions): FeatureVersions | InvalidInputError {
  if (command.call !== RULES_JOIN) {
    const asked = command.call === RULES_STEP ? stepIn(command, inForce) : argsOf(changeRules.args, command.args);
    if (asked instanceof InvalidInputError) return asked;
    // The leader may have written this change before a feature joined, and that feature must stay.
    return joinedFeatures.filter((feature) => isIn(inForce, feature)).reduce(withFeature, asked);
  }
  const name = argsOf(joinRules.args, command.args);
  if (name instanceof InvalidInputError) return name;
  const feature = joinedFeatures.find((each) => each.name === name);
  return feature === undefined
    ? new InvalidInputError(`no feature ${name} can join a log`)
    : withFeature(inForce, feature);
}

/** Returns the digest of the studio's code that an entry brings into force. It's empty for most entries. */
export function codeBroughtBy(entry: Uint8Array): string {
  const command = readable(entry, decodeCommand);
  if (command?.call === RULES_STEP) {
    const step = argsOf(stepRules.args, command.args);
    return step instanceof InvalidInputError ? '' : studioCodeOf(step.to);
  }
  const to = command?.call === RULES_CHANGE ? argsOf(changeRules.args, command.args) : [];
  return to instanceof InvalidInputError ? '' : studioCodeOf(to);
}

function stepIn({ args }: CommandEnvelope, inForce: FeatureVersions): FeatureVersions | InvalidInputError {
  const step = argsOf(stepRules.args, args);
  if (step instanceof InvalidInputError) return step;
  return step.from === studioCodeOf(inForce) ? step.to : inForce;
}

function isIn(rules: FeatureVersions, feature: Feature): boolean {
  return rules.some(({ name }) => name === feature.name);
}

/** Disabled features stay last. */
function withFeature(rules: FeatureVersions, feature: Feature): FeatureVersions {
  if (isIn(rules, feature)) return rules;
  const [awake, disabled] = [rules.filter(({ isAsleep }) => !isAsleep), rules.filter(({ isAsleep }) => isAsleep)];
  return [...awake, versionOfFeature(feature), ...disabled];
}

/** Returns the next rules of a log whose world wants others. `formerly` names the features whose states go over to wanted ones. */
export function wantedOf(
  wanted: readonly FeatureVersion[],
  formerly: ReadonlySet<string>,
  inForce: FeatureVersions,
): FeatureVersions {
  const stays = (name: string): boolean => wanted.some((each) => each.name === name) || formerly.has(name);
  const own = inForce.filter(
    ({ name }) => LOG_RULES.includes(name) || joinedFeatures.some((each) => each.name === name),
  );
  const others = inForce.filter((featureVersion) => !stays(featureVersion.name) && !own.includes(featureVersion));
  return [...wanted, ...own, ...others.map((featureVersion) => ({ ...featureVersion, isAsleep: true }))];
}
