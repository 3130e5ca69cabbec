// The map of `walls.ts`, kept in the same tables as in a region's log. So each look at a stay or a door has its real cost.
import type { Random } from '../src/base/random.ts';
import { gridOf } from '../src/base/tile-grid.ts';
import { UNITS_PER_TILE } from '../test/support/drawn-terrain.ts';
import { boolean, integer, object } from '../src/wire/schema.ts';
import { type PlacedTable, plotIndexes } from '../src/world/terrain/placed-rows.ts';
import { Plots } from '../src/world/maps/plots.ts';
import type { Visitors } from '../src/world/visits/region-visits.ts';
import { createTable } from '../src/world/tables/of-tables.ts';
import { UndoLog } from '../src/world/tables/undo-log.ts';

export const SPEED = 5;
const SIDE = 1_024;
const EMPTY_ROW_EVERY = 64;
const NAME = 'field';

/** One tile in ten is a pillar, and one in a thousand an open door. Players start on the empty rows. */
export function fieldOfPillars(random: Random, players: number): Plots {
  const rows = Array.from({ length: SIDE }, (_, y) =>
    Array.from({ length: SIDE }, () => (y % EMPTY_ROW_EVERY !== 0 && random.chance(1, 10) ? '#' : '.')).join(''),
  );
  const spawn = { x: 0.5, y: 0.5 };
  const field = { name: NAME, isInstanced: false, grid: gridOf(rows), objects: [], spawn, hash: NAME, edition: NAME };
  const blueprints = new Map([[NAME, { ...field, shift: { x: 0, y: 0 } }]]);
  const scale = { metresPerTile: 1, unitsPerTile: UNITS_PER_TILE };
  const atlas = { blueprints, start: NAME, ...scale, speed: SPEED, renamed: new Map(), removed: [], acceptedEdits: [] };
  // Only instances ask who is online.
  const plots = new Plots({ atlas, digest: NAME, doorColumns: [] }, {} as Visitors);
  plots.register.settle(0, null);
  const map = plots.register.start;
  for (let player = 1; player <= players; player++) {
    const y = random.integer(0, SIDE / EMPTY_ROW_EVERY - 1) * EMPTY_ROW_EVERY + 0.5;
    const place = map.tiles.placeOf({ x: random.integer(0, SIDE - 1) + 0.5, y });
    plots.stays.move(player, { map, place }, undefined);
    plots.undoLog.commit();
  }
  addDoors(plots, random);
  return plots;
}

function addDoors({ register }: Plots, random: Random): void {
  const undoLog = new UndoLog();
  const placed = {
    place: 'place',
    blocking: ['isClosed'],
    morePlaces: [],
    optional: [],
    objectKeys: [],
    outlivesMap: false,
    naming: [],
    isLively: false,
  };
  const whole = integer(-(2 ** 31), 2 ** 31);
  const columns = { id: whole, place: object({ lat: whole, lon: whole }), isClosed: boolean() };
  const many = plotIndexes(placed, UNITS_PER_TILE);
  const doors = createTable({ name: 'doors', columns, key: 'id', many, told: [], isFrozen: false }, undoLog);
  register.placed.add({ ...placed, table: doors as unknown as PlacedTable['table'], undoLog });
  for (let id = 0; id < SIDE ** 2 / 1_000; id++) {
    const point = { x: random.integer(0, SIDE - 1) + 0.5, y: random.integer(0, SIDE - 1) + 0.5 };
    doors.put({ id, place: register.start.tiles.placeOf(point), isClosed: false });
  }
  undoLog.commit();
}
