// Checks a change of rules that removes a stock feature, or gives its name to another feature.
//
// `rules-change.ts` asks in the entry that changes the rules. So no command can come between the check and the removal.
// 1. A stock feature stays while it holds players' gold or items. It has no record by which an operator could free them.
// 2. A stock feature and a studio's feature never take over each other's state.
import { type FeatureRegistry, type FeatureVersion, type FeatureVersions } from '../core/feature-versions.ts';
import { type RunningFeatures, RulesRefused } from '../core/running-features.ts';
import { isOwnFeature, traitsOf } from '../core/stock-mark.ts';
import type { Surroundings } from '../core/feature.ts';
import type { HeldGoods } from '../hooks/stock-traits.ts';

type Rules = Pick<FeatureRegistry, 'find'>;

const HOLDS_GOODS = "can't be removed while it holds";

/** Returns whether the change removes a stock feature, or gives its name to another feature. */
export function changesStock(to: FeatureVersions, inForce: FeatureVersions, rules: Rules): boolean {
  return removedStock(to, inForce, rules).length > 0 || sharedNames(to, inForce, rules).length > 0;
}

/** Throws `RulesRefused` with all reasons why the log can't change to these rules. */
export function checkStockChange(to: FeatureVersions, parts: RunningFeatures, rules: Rules, here: Surroundings): void {
  const removed = removedStock(to, parts.featureVersions, rules);
  const reasons = [
    ...sharedNames(to, parts.featureVersions, rules).map(sharedNameText),
    ...parts.all.flatMap(({ feature, state }) => {
      const held = removed.includes(feature.name) ? traitsOf(feature).heldGoods?.(state) : undefined;
      return held === undefined
        ? []
        : [`"${feature.name}" ${HOLDS_GOODS} ${held.goods}. ${adviceFor(feature.name, held, here)}`];
    }),
  ];
  if (reasons.length > 0) throw new RulesRefused(reasons.join('. '));
}

/** Returns the stock features whose goods caused this refusal. */
export function holdersIn(refusal: string): readonly string[] {
  const names = Array.from(refusal.matchAll(new RegExp(`"([^"]+)" ${HOLDS_GOODS}`, 'g')), ([, name = '']) => name);
  return [...new Set(names)];
}

/**
 * Returns the names whose states the wanted features take over, by a rename or by getting their former name back.
 * A stock feature takes over none, because the renamed feature was the studio's.
 */
export function takenOverBy(wanted: FeatureVersions, parts: RunningFeatures, rules: Rules): ReadonlySet<string> {
  const names = wanted
    .filter((each) => !isStock(each, rules))
    .flatMap((each) => [rules.find(each)?.formerly, parts.heirOf(each.name)]);
  return new Set(names.filter((name) => name !== undefined));
}

function adviceFor(feature: string, { advice, needsOwners }: HeldGoods, here: Surroundings): string {
  if (needsOwners !== true) return advice;
  return `${advice}. Then run \`bluemarble feature call ${feature}.returnGoods --region ${here.name} --why closing\``;
}

function sharedNameText(name: string): string {
  return (
    `the stock feature "${name}" and a feature of yours can't share a name, because this world keeps the data of one ` +
    `of them. Give your feature a new name without .was('${name}'), or leave the stock feature out`
  );
}

/** Returns the names of the stock features that run now, and that the change disables. */
function removedStock(to: FeatureVersions, inForce: FeatureVersions, rules: Rules): readonly string[] {
  const isDisabled = (name: string): boolean => to.some((each) => each.name === name && each.isAsleep);
  return inForce
    .filter((each) => !each.isAsleep && isDisabled(each.name) && isStock(each, rules))
    .map(({ name }) => name);
}

/** Returns the names whose state would pass between a stock feature and a studio's. */
function sharedNames(to: FeatureVersions, inForce: FeatureVersions, rules: Rules): readonly string[] {
  const changesOwner = (before: FeatureVersion): boolean => {
    const next = to.find(({ name }) => name === before.name);
    // A name leaves the list only if a renamed feature takes over its state.
    if (next === undefined) return isStock(before, rules);
    return next.code !== before.code && isStock(before, rules) !== isStock(next, rules);
  };
  return inForce.filter(changesOwner).map(({ name }) => name);
}

function isStock(featureVersion: FeatureVersion, rules: Rules): boolean {
  const feature = featureVersion.code === '' ? rules.find({ ...featureVersion, isAsleep: false }) : undefined;
  return feature !== undefined && !isOwnFeature(feature);
}
