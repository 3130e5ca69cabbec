// Sorts the features of the economy's hub: those whose rules the guard watches, and those that run in every shard.
//
// Logs, gateways and topologies all ask here. Each function takes the hub's features, in any order.
import { VISITS } from '../../wire/accounts/visit-calls.ts';
import { HOMES } from '../../wire/economy/homes.ts';
import { SHARDS } from '../../wire/economy/journeys.ts';
import { RESTRICTIONS } from '../../wire/economy/restriction-calls.ts';
import type { Feature } from '../core/feature.ts';
import { isOwnFeature } from '../core/stock-mark.ts';
import { SETUP } from '../core/world-setup.ts';
import { HOLDINGS } from '../../wire/economy/goods.ts';

/** These features hand work to the guard, and need no slot themselves. */
const CARRIERS: readonly string[] = [SHARDS, HOMES, VISITS, 'events'];

/** The guard watches these features. A player's commands for them start in the shard that the token names. */
export function guardedFeatures(all: readonly Feature[]): readonly Feature[] {
  return all.filter((feature) => {
    if (CARRIERS.includes(feature.name) || feature.isCache === true || feature.isEverywhere === true) return false;
    const reached = reachedBy(feature, all);
    return reached.every(hasUndoLog) && (isOwnFeature(feature) || reached.some(hasPlayersRows));
  });
}

/** These features reach players' rows, but no log can undo their runs. A world with one can't have homes. */
export function unguardedFeatures(all: readonly Feature[]): readonly Feature[] {
  return all.filter((feature) => {
    const reached = reachedBy(feature, all);
    return reached.some(hasPlayersRows) && !reached.every(hasUndoLog);
  });
}

/** Tells a studio what to do about its unguarded features. */
export function unguardedAdvice(names: readonly string[]): string {
  const listed = names.map((name) => `"${name}"`).join(', ');
  return `No shard can take back a run of ${listed}. Port such a feature, and those that it needs, to tables (docs/reference/feature-interface.md)`;
}

/** Every shard has these features, in the order of `all`. */
export function homeFeatures(all: readonly Feature[]): readonly Feature[] {
  const chosen = new Set(all.filter(isWantedAtHome).flatMap((feature) => reachedBy(feature, all)));
  return all.filter((feature) => chosen.has(feature));
}

/** Returns whether a home may try the feature's rules. It can't if it doesn't hear what they touch. */
export function runsAtHome(feature: Feature): boolean {
  return feature.slots !== undefined && (feature.timers === undefined || feature.timers.advance === feature.advance);
}

function isWantedAtHome(feature: Feature): boolean {
  const { name, isSharded, isEverywhere, slots } = feature;
  if (isSharded === true || isEverywhere === true || name === SETUP) return true;
  return slots !== undefined && (isOwnFeature(feature) || name === RESTRICTIONS);
}

/** Returns the feature, and all that it needs directly or by way of others. */
function reachedBy(feature: Feature, all: readonly Feature[]): readonly Feature[] {
  const reached = new Set([feature]);
  for (const { needs } of reached) for (const other of all) if (needs.includes(other.name)) reached.add(other);
  return [...reached];
}

function hasUndoLog({ undoLog, faultUndoLog }: Feature): boolean {
  return (undoLog ?? faultUndoLog) !== undefined;
}

function hasPlayersRows({ name, slots }: Feature): boolean {
  return name === HOLDINGS || (slots?.owned.length ?? 0) > 0;
}
