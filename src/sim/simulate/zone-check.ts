// Finds what would keep a studio's world from having zones, or would change its answers there.
//
// `game.ts` has one for `game.zoning()`. Tables name their faults at once. A scan shows only when a test runs its rule.
import type { FeatureState } from '../../authoring/feature-state.ts';
import { ruleUnderWay } from '../../base/rule-guard.ts';
import { shownTables } from '../../authoring/shown-tables.ts';
import type { Feature, NeededStates } from '../../world/feature.ts';
import { isOwnFeature } from '../../world/stock-mark.ts';
import { zonedFeatures } from '../../world/zones/zoned-features.ts';

/** What `game.zoning()` returns. Both lists are empty if zones change nothing for your rules. */
export interface ZoningReport {
  /** Each sentence names a table that keeps regions from being split, and says what to write. */
  readonly faults: readonly string[];
  /** Each sentence names a rule that has searched a table in this test. In a zone, it finds only that zone's rows. */
  readonly scans: readonly string[];
}

export class ZoneCheck {
  /** By feature. */
  readonly #scans = new Map<string, Set<string>>();

  /** Returns a feature that does the same, and notes the scans of its tables. */
  watch(feature: Feature): Feature {
    if (feature.zoning === undefined || !isOwnFeature(feature)) return feature;
    const scans = this.#scans.get(feature.name) ?? new Set<string>();
    this.#scans.set(feature.name, scans);
    const watched = (state: unknown): unknown => {
      (state as Partial<FeatureState>).call?.zoned?.reportScans((table, how) => {
        const rule = ruleUnderWay();
        const isOfAuthor = rule !== '' && !Object.hasOwn(shownTables, rule.slice(rule.lastIndexOf('.') + 1));
        if (isOfAuthor) scans.add(`${rule} reads ${table} ${how}, and would find only the rows of one zone`);
      });
      return state;
    };
    function* load(...words: Parameters<Feature['load']>): ReturnType<Feature['load']> {
      return watched(yield* feature.load(...words));
    }
    const create = (needed: NeededStates): unknown => watched(feature.create(needed));
    // Its own methods may stand in its prototype.
    return Object.create(feature, { create: { value: create }, load: { value: load } }) as Feature;
  }

  /** `names` lists the features of a region's log. */
  report(features: readonly Feature[], names: readonly string[]): ZoningReport {
    const { zoned, faults } = zonedFeatures(features, names);
    return { faults, scans: zoned.flatMap(({ name }) => [...(this.#scans.get(name) ?? [])]).toSorted() };
  }
}
