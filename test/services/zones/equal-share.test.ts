// However often a region with channels is split, its logs have about the same room and the same number of players.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LatLon } from '../../../src/base/earth.ts';
import { tileAt, TileOwners } from '../../../src/base/zone-tiles.ts';
import { equalShare } from '../../../src/services/zones/equal-share.ts';
import { FIRST_INSTANCE_PLOT, originOf, PLOT_COUNT, PLOT_SHIFT } from '../../../src/world/terrain/plot-grid.ts';

const REGION = 1;
const plots = Array.from({ length: PLOT_COUNT - FIRST_INSTANCE_PLOT }, (_, at) => originOf(FIRST_INSTANCE_PLOT + at));

for (const copies of [[], plots.filter((_, at) => at % 7 === 0)]) {
  test(`after each of 15 splits with ${copies.length} channels, no log is a third off its share`, () => {
    let owners = new TileOwners(REGION, []);
    const countsOf = (places: readonly LatLon[]): number[] =>
      Array.from(Map.groupBy(places, (place) => owners.logAt(place)).values(), ({ length }) => length);
    const ownOf = (places: readonly LatLon[]) => places.filter((place) => owners.logAt(place) === REGION);
    for (let log = 2; log <= 16; log++) {
      const ground = { log: REGION, owners, sightMetres: 100, places: ownOf(copies) };
      const maps = { lasting: [tileAt(originOf(0), PLOT_SHIFT)], offered: [], copies };
      for (const tile of equalShare(ground, maps)) owners = owners.with({ ...tile, log, generation: log });
      assert.equal(countsOf(plots).length, log);
      for (const places of [plots, copies]) {
        const counts = countsOf(places);
        assert.ok(
          counts.every((count) => Math.abs((count * log) / places.length - 1) < 1 / 3),
          counts.join(),
        );
      }
    }
    assert.equal(owners.logAt(originOf(0)), REGION);
  });
}
