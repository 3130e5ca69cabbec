// Shows doors to a studio's rules, and gates to players.
//
// `rule-maps.ts` asks for moves.
import type { LatLon } from '../../base/earth.ts';
import { COVERS } from '../../wire/space/map-calls.ts';
import type { LaidMap } from '../../world/maps/laid-map.ts';
import type { Plots } from '../../world/maps/plots.ts';
import type { ShownRow } from '../../world/hooks/shown-rows.ts';
import { ground } from '../zones/rule-ground.ts';

/** Only a move into a doorway needs the map's doors. Otherwise no portal could lead to another zone. */
export function isDoorInWay(plots: Plots, map: LaidMap, place: LatLon): boolean {
  if (plots.doorColumns.length === 0) return false;
  const isClosed = map.ground.isInClosedDoor(place);
  if (!isClosed && !map.ground.isDoorway(place)) return false;
  ground.usesTiles("a map's doors", place);
  return isClosed;
}

/** Adds to each closed gate's row the tiles that it covers, because clients don't have a map's objects. */
export function withGates(rows: readonly ShownRow[], plots: Plots | undefined): readonly ShownRow[] {
  if (plots === undefined || plots.doorColumns.length === 0) return rows;
  return rows.map((shown) => {
    const { of, key, place, row } = shown;
    if (place === null || typeof place === 'number' || !plots.doorColumns.some((door) => door.of === of)) return shown;
    const map = plots.mapAt(place);
    if (map?.level !== undefined) return shown;
    const door = map?.gates.closedAt(map.tiles.tileAt(place)).find((each) => each.isShownAs(of, key));
    const covers = door && map?.gates.coversOf(door);
    return covers === undefined ? shown : { ...shown, row: { ...row, [COVERS]: covers } };
  });
}
