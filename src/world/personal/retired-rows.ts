// Reads and edits the rows of features that were removed from a log. Those rows wait for the feature's return.
//
// `find-rows.ts` reads them like any others, by the code that the feature had last. `feature-machine.ts` applies the
// edits. An edit names such a table with `RETIRED` in front.
// The first use after a start loads the feature's rows, which then stay in memory.
import { ForeignDataError } from '../../base/errors.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';
import type { RowEdit } from '../../wire/personal.ts';
import type { DisabledFeature } from '../core/disabled-feature.ts';
import type { FeatureRegistry } from '../core/feature-versions.ts';
import type { Feature, NeededStates } from '../core/feature.ts';
import type { RunningFeatures } from '../core/running-features.ts';
import { isOwnFeature } from '../core/stock-mark.ts';
import { editRow, erasuresIn, holderOf } from './edit-rows.ts';
import { RETIRED } from './find-rows.ts';
import type { HeldFeature } from './declared-rows.ts';
import { hasEffects } from '../sagas/effects.ts';
import { keepsEvents } from './skipped-rows.ts';

type Rules = Pick<FeatureRegistry, 'find' | 'allKept'>;

interface Retired {
  readonly sleeper: DisabledFeature;
  readonly feature: Feature;
  readonly needed: NeededStates;
}

/** Lists all features of a log that may have data of players, the removed ones last. Exports and erasures go by it. */
export function holdersIn(parts: RunningFeatures, rules: Rules): readonly HeldFeature[] {
  const retired = retiredIn(parts, rules).map(({ sleeper, feature, needed }) => ({
    feature,
    isRetired: true,
    state: sleeper.opened(feature, needed),
  }));
  const allKept = (event: string): Iterable<Feature> => rules.allKept?.(event) ?? [];
  return [...parts.all.map((part) => (keepsEvents(part) ? { ...part, allKept } : part)), ...retired];
}

/**
 * Applies the edits that no running feature has taken. Returns the features afterwards, and the facts for the audit
 * log.
 */
export function finishEdits(
  edits: readonly RowEdit[],
  before: RunningFeatures,
  rules: Rules,
  revision: number,
): { readonly parts: RunningFeatures; readonly edited: number; readonly facts: readonly Fact[] } {
  const meant = edits.flatMap((edit) =>
    edit.of.startsWith(RETIRED) ? [{ ...edit, of: edit.of.slice(RETIRED.length) }] : [],
  );
  const facts: Fact[] = [];
  let [parts, edited] = [before, 0];
  for (const { sleeper, feature, needed } of meant.length === 0 ? [] : retiredIn(before, rules)) {
    // The tables of stock features don't begin with their feature's name.
    const own = isOwnFeature(feature)
      ? meant.filter(({ of }) => of.startsWith(`${feature.name}.`))
      : meant.filter((edit) => holderOf([{ feature, state: sleeper.opened(feature, needed) }], edit) !== undefined);
    if (own.length === 0) continue;
    const next = sleeper.edited(feature, needed, (state) => {
      for (const edit of own) if (editRow({ feature, state }, edit, '')) edited += 1;
      (feature.undoLog ?? feature.faultUndoLog)?.(state).commit();
      facts.push(...(feature.facts?.(state) ?? []));
    });
    parts = parts.withDisabled(next);
  }
  const plans = (): readonly HeldFeature[] => before.disabled.flatMap((each) => emptyOf(each, before, rules));
  return { parts, edited, facts: [...facts, ...erasuresIn(edits, () => [...plans(), ...before.all], revision)] };
}

/** The audit log needs only the columns of a removed feature, so empty tables do. */
function emptyOf(sleeper: DisabledFeature, { all }: RunningFeatures, rules: Rules): readonly HeldFeature[] {
  try {
    const retired = retiredIn({ all, disabled: [sleeper] }, rules);
    return retired.map(({ feature, needed }) => ({ feature, state: feature.create(needed) }));
  } catch {
    // The entry must end alike on a machine that lacks this code. `$personal` reports the fault.
    return [];
  }
}

/** Only stock features, and the tables of a studio's features, can be loaded without the features that they need. */
function retiredIn({ all, disabled }: Pick<RunningFeatures, 'all' | 'disabled'>, rules: Rules): readonly Retired[] {
  return disabled.flatMap((sleeper) => {
    const { name, code } = sleeper.featureVersion;
    const feature = sleeper.codeIn(rules);
    if (feature === undefined && code !== '') throw new ForeignDataError(lackOf(name, code));
    if (feature === undefined || (isOwnFeature(feature) && feature.renaming === undefined && !hasEffects(feature)))
      return [];
    // No rule runs here, so an empty object can stand in for a feature that was removed, too.
    const stateOf = (need: string): unknown => all.find(({ feature: each }) => each.name === need)?.state ?? {};
    return [{ sleeper, feature, needed: new Map(feature.needs.map((need) => [need, stateOf(need)])) }];
  });
}

function lackOf(name: string, code: string): string {
  return (
    `exports and erasures can't finish, because this machine lacks the code ${code} of the removed feature "${name}". ` +
    "Copy the missing files of `code/` from another machine or a backup into the world's folder, and restart the node"
  );
}
