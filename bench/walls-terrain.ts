// The maps of `walls.ts` and `level-costs.ts`, kept in the same tables as in a region's log. So each look at a stay or a door has its real cost.
import type { Random } from '../src/base/random.ts';
import { gridOf } from '../src/base/tile-grid.ts';
import { UNITS_PER_TILE } from '../test/support/drawn-terrain.ts';
import { withHeight } from '../src/wire/heights.ts';
import { boolean, integer, object } from '../src/wire/schema.ts';
import type { Blueprint } from '../src/world/terrain/atlas.ts';
import type { MapPoint } from '../src/world/terrain/ground.ts';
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
  const field = { grid: gridOf(rows), objects: [], spawn, hash: NAME, edition: NAME, shift: { x: 0, y: 0 } };
  const starts = Array.from({ length: players }, () => {
    const y = random.integer(0, SIDE / EMPTY_ROW_EVERY - 1) * EMPTY_ROW_EVERY + 0.5;
    return { x: random.integer(0, SIDE - 1) + 0.5, y };
  });
  const doors = Array.from({ length: Math.ceil(SIDE ** 2 / 1_000) }, () => ({
    x: random.integer(0, SIDE - 1) + 0.5,
    y: random.integer(0, SIDE - 1) + 0.5,
  }));
  return plotsWith({ ...field, name: NAME, isInstanced: false }, SPEED, starts, doors);
}

/** Players are numbered from 1, in the order of `starts`. All doors are open. */
export function plotsWith(
  blueprint: Blueprint,
  speed: number,
  starts: readonly MapPoint[],
  doors: readonly MapPoint[],
): Plots {
  const blueprints = new Map([[blueprint.name, blueprint]]);
  const scale = { metresPerTile: 1, unitsPerTile: UNITS_PER_TILE };
  const atlas = {
    blueprints,
    start: blueprint.name,
    ...scale,
    speed,
    renamed: new Map(),
    removed: [],
    acceptedEdits: [],
  };
  // Only instances ask who is online.
  const plots = new Plots({ atlas, digest: NAME, doorColumns: [] }, {} as Visitors);
  plots.register.settle(0, null);
  const map = plots.register.start;
  for (const [at, start] of starts.entries()) {
    plots.stays.move(at + 1, { map, place: map.ground.placeOf(start) }, undefined);
    plots.undoLog.commit();
  }
  addDoors(plots, doors);
  return plots;
}

function addDoors({ register }: Plots, points: readonly MapPoint[]): void {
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
  const columns = { id: whole, place: withHeight(object({ lat: whole, lon: whole })), isClosed: boolean() };
  const many = plotIndexes(placed, UNITS_PER_TILE);
  const doors = createTable({ name: 'doors', columns, key: 'id', many, told: [], isFrozen: false }, undoLog);
  register.placed.add({ ...placed, table: doors as unknown as PlacedTable['table'], undoLog });
  for (const [id, point] of points.entries())
    doors.put({ id, place: register.start.ground.placeOf(point), isClosed: false });
  undoLog.commit();
}
