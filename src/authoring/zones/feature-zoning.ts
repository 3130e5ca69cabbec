// Gives a regional feature with tables its `Zoning`, and each of its states the means to watch its rules.
//
// `feature-state.ts` makes one for each such feature. It changes neither the feature's version nor its saved bytes.
import type { NeededStates } from '../../world/core/feature.ts';
import type { Fields, Plan } from '../../world/tables/plan.ts';
import { TableZoning, type ZonedTable } from '../../world/partitions/table-zoning.ts';
import type { FeaturePlan } from '../plan.ts';
import type { ReadRows } from '../rows.ts';
import type { Table } from '../table.ts';
import type { WatchedTable } from './row-watch.ts';
import { hasId, tableHomes } from './table-homes.ts';
import { ZonedRules } from './zoned-rules.ts';
import type { CarriedRow, Partition } from '../../world/partitions/zoning.ts';
import { type BagsState, copiesZoning, takeCopies } from '../region-goods/copied-bags.ts';
import type { LatLon } from '../../base/earth.ts';
import { OBJECT_IDS } from '../../world/terrain/atlas.ts';
import type { Plots } from '../../world/maps/plots.ts';
import { PLOTS } from '../../world/terrain/terrain.ts';

interface PlannedTable {
  readonly part: string;
  readonly table: Table;
  readonly plan: Plan<Fields>;
}

/** The state of a needed feature, if rules can read its rows. */
interface Reachable {
  readonly call?: { readonly zoned: ZonedRules | undefined };
  readonly zoned?: ZonedRules;
}

export class FeatureZoning extends TableZoning<BagsState> {
  readonly #feature: string;
  readonly #tables: readonly (PlannedTable & ZonedTable)[];

  constructor(feature: string, plan: FeaturePlan, planned: readonly PlannedTable[]) {
    const { homes, faults } = tableHomes(feature, plan);
    const tables = planned.flatMap((each) => {
      const home = homes.get(each.part);
      return home === undefined ? [] : [{ ...each, name: `${feature}.${each.part}`, home }];
    });
    super(tables, faults);
    this.#feature = feature;
    this.#tables = tables;
  }

  /** The copy of a bag travels with its row. */
  override take(state: BagsState, partition: Partition): readonly CarriedRow[] {
    const rows = super.take(state, partition);
    return state.orders === undefined ? rows : rows.flatMap((row) => [row, ...takeCopies(state, row, partition)]);
  }

  override put(state: BagsState, row: CarriedRow): string | undefined {
    return state.orders !== undefined && copiesZoning.understands(row)
      ? copiesZoning.put(state.orders.whole, row)
      : super.put(state, row);
  }

  override understands(row: CarriedRow): boolean {
    return super.understands(row) || copiesZoning.understands(row);
  }

  hasId(name: string): boolean {
    return this.#tables.some((each) => each.name === name && hasId(each.table));
  }

  /** `contexts` have the objects by which rules reach each table, under the name of its part. */
  rulesOf(
    created: readonly { readonly part: string; readonly stored: WatchedTable['stored'] }[],
    contexts: readonly Readonly<Record<string, unknown>>[],
    needed: NeededStates,
  ): ZonedRules {
    const placeOfObject = objectPlaces(needed);
    const stored = new Map(created.map((each) => [`${this.#feature}.${each.part}`, each.stored]));
    const tables = this.#tables.map(({ name, plan, home, part, table }) => ({
      name,
      plan,
      home,
      stored: stored.get(name) as WatchedTable['stored'],
      anchors: home.kind === 'row' ? stored.get(home.of) : undefined,
      hasId: hasId(table),
      placeOfObject,
      views: contexts.flatMap((context) => (Object.hasOwn(context, part) ? [context[part] as ReadRows] : [])),
    }));
    const others = [...needed.values()] as readonly (Reachable | undefined)[];
    return new ZonedRules(
      this.#feature,
      tables,
      others.flatMap((state) => state?.call?.zoned ?? state?.zoned ?? []),
    );
  }
}

/** Returns `undefined` in a world without maps. */
export function objectPlaces(needed: NeededStates): ((id: number) => LatLon | undefined) | undefined {
  const plots = needed.get(PLOTS) as Plots | undefined;
  return plots && ((id) => plots.register.withId(Math.floor(id / OBJECT_IDS))?.spawn);
}
