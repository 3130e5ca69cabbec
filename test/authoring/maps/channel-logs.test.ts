// The logs of a world with channels keep their seats in checkpoints, and waste no entry on a player who leaves.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tileAt } from '../../../src/base/zone-tiles.ts';
import { feature, tilemaps, world } from '../../../src/index.ts';
import { reportVisits } from '../../../src/wire/accounts/region-visits.ts';
import { BLOCK_SHIFT, originOf, PLOT_COUNT } from '../../../src/world/terrain/plot-grid.ts';
import { EAST } from '../../sim/steps/zones/zoned-region.ts';
import { by, zoned } from '../../support/zoned-logs.ts';

const town = { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', { maps: tilemaps({ town }, { start: 'town', channels: { town: 2 } }) }).commands({
  hurry: ({ maps, player }) => maps.boost(player, { times: 2, forMs: 60_000 }),
});

function started() {
  const { all, region, settle } = zoned(
    world({ field }, { stock: [] }).filter(({ promise }) => promise === 'regional'),
  );
  const enter = (player: number) => region.append(reportVisits.name, [{ player, isHere: true }]).kind;
  const split = (): void => {
    region.append('$zones.seal', { ...tileAt(originOf(PLOT_COUNT - 1), BLOCK_SHIFT), to: EAST, players: [] });
    settle();
  };
  return { all, region, enter, split };
}

test('a checkpoint has the seats and the boosts, also after the plots have changed', () => {
  const { all, region, enter, split } = started();
  for (const player of [1, 2, 3]) enter(player);
  region.append('field.hurry', null, by(1, 1));
  split();
  const rows = () => ['$plots.seats', '$plots.impulses'].map((table) => region.rows(table));
  const before = rows();
  assert.deepEqual(
    before.map(({ length }) => length),
    [3, 1],
  );
  region.restore(region.primary.machine.snapshot());
  assert.deepEqual([rows(), all.faults], [before, []]);
});

test("a log rejects a second report of a player whom it has sent on, so its primary doesn't report without pause", () => {
  const { enter, split } = started();
  split();
  assert.deepEqual([1, 2, 3, 3].map(enter), ['done', 'done', 'done', 'rejected']);
});
