// Refuses a change of rules after which no player could reach the goods in a bag, though its row stays.
//
// `rules-change.ts` asks in the entry that changes the rules, so no order comes between the check and the change.
// A change that deletes rows has other checks: `ledger/bag-changes.ts` for tables, and the bags' heirs for maps.
import { bagNumber, isBag } from '../../wire/economy/bags.ts';
import { losesTiles } from '../maps/map-edits.ts';
import { blueprintFor } from '../terrain/atlas.ts';
import { tilesOn } from '../maps/laid-map.ts';
import type { Plots } from '../maps/plots.ts';
import { PLOTS } from '../terrain/terrain.ts';
import { type RunningFeature, type RunningFeatures, RulesRefused } from '../core/running-features.ts';
import type { AnyRow } from '../tables/row-form.ts';
import type { Table } from '../tables/table.ts';
import { GOODS } from '../../wire/economy/orders.ts';

const EMPTY_THEM = 'Empty such bags first, by a rule or with holdings.move. holdings.bags lists them';

interface BagTable extends RunningFeature {
  readonly table: Table;
}

/** Throws `RulesRefused`, which names the first such bag. */
export function checkReachableBags(before: RunningFeatures, next: RunningFeatures): void {
  if (!next.all.some(({ feature }) => feature.name === GOODS)) mustHaveNoHeirs(before);
  const [plots, nextPlots] = [before, next].map(
    ({ all }) => all.find(({ feature }) => feature.name === PLOTS)?.state as Plots | undefined,
  );
  for (const part of before.all.filter(({ feature }) => feature.bags !== undefined)) {
    const { name } = part.feature;
    const isRemoved = next.disabled.some(({ featureVersion }) => featureVersion.name === name);
    for (const table of part.feature.tables?.(part.state) ?? []) {
      if (table.plan.bags === undefined) continue;
      if (isRemoved) mustBeEmpty({ ...part, table }, table as Iterable<AnyRow>, `the file lacks "${name}"`);
      else if (plots !== undefined) mustStayOnMaps({ ...part, table }, plots, nextPlots);
    }
  }
}

/** The economy hands goods to their heirs only while a regional feature lists the goods. */
function mustHaveNoHeirs({ all }: RunningFeatures): void {
  const part = all.find(({ feature }) => feature.name === GOODS);
  if (part?.feature.tables?.(part.state).some(({ name, size }) => name === `${GOODS}.heirs` && size > 0) !== true)
    return;
  throw new RulesRefused(
    `goods still wait for their heir, so keep the goods among the parts of one regional feature. ${GOODS}.abandoned lists their bags`,
  );
}

function mustStayOnMaps(bags: BagTable, { register }: Plots, next: Plots | undefined): void {
  for (const map of register.allOpen()) {
    const is = next && blueprintFor(next.maps.atlas, map.name);
    if (next !== undefined && (is === undefined || !losesTiles(map.blueprint, is))) continue;
    const tiles = next && is && tilesOn(map.plot, is, next.maps.atlas);
    const cut = register.placed
      .standingOn(map, bags.table.name)
      .filter(({ place }) => map.ground.holds(place) && (tiles?.tileAt(place) ?? -1) < 0)
      // `.opened` puts such a row at its object's new place.
      .filter(({ object }) => is?.objects.some(({ id }) => id === object) !== true);
    mustBeEmpty(
      bags,
      cut.map(({ row }) => row),
      `the map "${map.name}" loses tiles`,
    );
  }
}

function mustBeEmpty({ feature, state, table }: BagTable, rows: Iterable<AnyRow>, cause: string): void {
  for (const row of rows) {
    for (const column of table.plan.bags ?? []) {
      const bag = row[column];
      if (!isBag(bag) || feature.bags?.isFilled(state, bag) !== true) continue;
      throw new RulesRefused(
        `${cause}, so nobody could reach the goods in bag ${bagNumber(bag)} of ${table.name}. ${EMPTY_THEM}`,
      );
    }
  }
}
