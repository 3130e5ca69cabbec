// Records which objects of a map an edit has changed, until `.opened` has run again for them.
//
// `map-edits.ts` writes the rows in the entry that changes the rules, because only that entry has both versions of a map.
// `authoring/maps/opened-again.ts` reads them. Without a row, `.opened` runs for all objects.
import { boolean, integer, list, text } from '../../wire/schema.ts';
import { createTable } from '../tables/of-tables.ts';
import type { RowOf } from '../tables/plan.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import { type Blueprint, type BlueprintObject, OBJECT_IDS } from '../terrain/atlas.ts';
import { PLOTS } from '../terrain/terrain.ts';
import type { LaidMap } from './laid-map.ts';
import { FEATURES_MAX, type PlotRegister, type PlotRow } from './plot-register.ts';

/** A shift adds rounding errors to an object's position, so positions are compared in these parts of a tile. */
const PARTS_PER_TILE = 10_000;

const columns = {
  /** The ID of the map or instance. */
  id: integer(0, Number.MAX_SAFE_INTEGER),
  /** The features whose `opened` had run before the edit. */
  told: list(text(0, 64), FEATURES_MAX),
  /** Has the IDs in the map's file of the objects that are new, changed or removed. */
  objects: list(integer(0, OBJECT_IDS), OBJECT_IDS),
  /** A spawn point has a new `version`, which asks for all objects. */
  isNewVersion: boolean(),
  isResized: boolean(),
};
export type MapEdit = RowOf<typeof columns>;
type Difference = Pick<MapEdit, 'objects' | 'isNewVersion' | 'isResized'>;

export class EditedObjects {
  readonly rows: Table<MapEdit, number>;
  readonly #plots: PlotRegister;

  constructor(plots: PlotRegister, undoLog: UndoLog) {
    this.#plots = plots;
    this.rows = createTable({ name: `${PLOTS}.edits`, columns, key: 'id', told: [], isFrozen: false }, undoLog);
  }

  /** Call it once all rules of `.opened` have run again, so that they can still read these rows. */
  deleteRowsOfRemoved(map: LaidMap, { objects }: MapEdit): void {
    const removed = new Set(objects).difference(new Set(map.blueprint.objects.map(({ id }) => id)));
    if (removed.size > 0) this.#plots.placed.deleteOfObjects(map, removed);
  }

  /** It adds up with an earlier edit that some feature hasn't heard of yet. */
  add({ id, told }: PlotRow, { objects, isNewVersion, isResized }: Difference): void {
    const earlier = this.rows.get(id) ?? { told: [], objects: [], isNewVersion: false, isResized: false };
    this.#plots.mark('edits');
    this.rows.put({
      id,
      told: [...new Set([...earlier.told, ...told])],
      objects: [...new Set([...earlier.objects, ...objects])],
      isNewVersion: isNewVersion || earlier.isNewVersion,
      isResized: isResized || earlier.isResized,
    });
  }
}

export function differenceOf(was: Blueprint, is: Blueprint): Difference {
  const isResized = was.grid.width !== is.grid.width || was.grid.height !== is.grid.height;
  const [former, next] = [textsOf(was), textsOf(is)];
  const ids = new Set([...former.keys(), ...next.keys()]);
  const objects = [...ids].filter((id) => former.get(id) !== next.get(id));
  return { objects, isNewVersion: versionOf(was) !== versionOf(is), isResized };
}

function versionOf({ objects }: Blueprint): string {
  return objects.flatMap(({ type, properties }) => (type === 'spawn' ? (properties['version'] ?? []) : [])).join();
}

function textsOf({ objects, shift }: Blueprint): ReadonlyMap<number, string> {
  const textOf = ({ name, type, x, y, width, height, properties, z, box }: BlueprintObject): string => {
    const outline = [x - shift.x, y - shift.y, width, height].map((tiles) => Math.round(tiles * PARTS_PER_TILE));
    const names = Object.keys(properties).sort();
    return JSON.stringify([name, type, outline, z, box, names.map((each) => [each, properties[each]])]);
  };
  return new Map(objects.map((object) => [object.id, textOf(object)]));
}
