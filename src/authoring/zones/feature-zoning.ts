// Gives a regional feature with tables its `Zoning`, and each of its states the means to watch its rules.
//
// `logged-feature.ts` makes one for each such feature. It changes neither the feature's version nor its saved bytes.
import type { NeededStates } from '../../world/core/feature.ts';
import { TableZoning, type ZonedTable, type ZonedState } from '../../world/partitions/table-zoning.ts';
import type { FeaturePlan } from '../core/plan.ts';
import type { WatchedTable } from './row-watch.ts';
import { hasId, tableHomes } from './table-homes.ts';
import { ZonedRules } from './zoned-rules.ts';
import type { LatLon } from '../../base/earth.ts';
import { OBJECT_IDS } from '../../world/terrain/atlas.ts';
import type { Plots } from '../../world/maps/plots.ts';
import { PLOTS } from '../../world/terrain/terrain.ts';
import type { PlannedTable } from '../core/table-plans.ts';
import type { NewState, StateExtension } from '../core/state-extension.ts';

/** The state of a needed feature, if rules can read its rows. */
interface Reachable {
  readonly call?: { readonly guard: ZonedRules | undefined };
  readonly zoned?: ZonedRules;
}

export class FeatureZoning<State extends ZonedState = ZonedState> extends TableZoning<State> implements StateExtension {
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

  hasId(name: string): boolean {
    return this.#tables.some((each) => each.name === name && hasId(each.table));
  }

  open({ tables: created, needed, call }: NewState): Pick<ZonedState, 'placeOfObject'> {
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
      views: created.find((each) => each.part === part)?.views ?? [],
    }));
    const others = [...needed.values()] as readonly (Reachable | undefined)[];
    call.guard = new ZonedRules(
      this.#feature,
      tables,
      others.flatMap((state) => state?.call?.guard ?? state?.zoned ?? []),
    );
    return { placeOfObject };
  }
}

/** Returns `undefined` in a world without maps. */
function objectPlaces(needed: NeededStates): ((id: number) => LatLon | undefined) | undefined {
  const plots = needed.get(PLOTS) as Plots | undefined;
  return plots && ((id) => plots.register.withId(Math.floor(id / OBJECT_IDS))?.spawn);
}
