// Finds what would keep a studio's world from having zones, or would change its answers there.
//
// `game.ts` has one for `game.zoning()` and `game.findings()`. Tables name their faults at once. A finding shows only
// when a test runs its rule.
import type { FeatureState } from '../../authoring/core/feature-state.ts';
import { ruleUnderWay } from '../../base/rule-guard.ts';
import { shownTables } from '../../authoring/staff/shown-tables.ts';
import type { Finding } from '../../wire/status/findings.ts';
import type { Feature, NeededStates } from '../../world/core/feature.ts';
import type { FindingKind } from '../../world/findings/findings.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { zonedFeatures } from '../../world/zones/zoned-features.ts';
import { zonedRulesOf } from '../../authoring/zones/zoned-rules.ts';

/** `game.zoning()` returns this. `game.findings()` also covers keys of your own, and shards. */
export interface ZoningReport {
  /** Each sentence names a table that keeps regions from being split, and says what to write. */
  readonly faults: readonly string[];
  /** Each sentence names a rule that has searched a table or used two things in this test. A zone has only some rows. */
  readonly scans: readonly string[];
}

export class ZoneCheck {
  /** By feature. */
  readonly #scans = new Map<string, Set<string>>();
  readonly #findings = new Map<string, FindingKind>();

  get findings(): readonly string[] {
    return [...this.#findings.keys()].toSorted();
  }

  readonly note = ({ text }: Finding, kind: FindingKind): void => {
    this.#findings.set(text, kind);
  };

  /** Returns a feature that does the same, and notes the scans of its tables. */
  watch(feature: Feature): Feature {
    if (feature.zoning === undefined || !isOwnFeature(feature)) return feature;
    const scans = this.#scans.get(feature.name) ?? new Set<string>();
    this.#scans.set(feature.name, scans);
    const watched = (state: unknown): unknown => {
      zonedRulesOf((state as Partial<FeatureState>).call)?.reportScans((table, how) => {
        const rule = ruleUnderWay();
        const isOfAuthor = rule !== '' && !Object.hasOwn(shownTables, rule.slice(rule.lastIndexOf('.') + 1));
        if (isOfAuthor && !reach.isPerZone)
          scans.add(`${rule} reads ${table} ${how}, and would find only the rows of one zone`);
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
    const scans = zoned.flatMap(({ name }) => [...(this.#scans.get(name) ?? [])]);
    const atEdges = [...this.#findings].flatMap(([text, kind]) =>
      kind === 'near' || kind === 'two-things' || kind === 'two-maps' ? text : [],
    );
    return { faults, scans: [...scans, ...atEdges].toSorted() };
  }
}
