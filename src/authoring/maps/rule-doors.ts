// Shows doors to a studio's rules, and gates to players.
//
// `rule-maps.ts` asks for paths, sight and moves.
import type { LatLon } from '../../base/earth.ts';
import { COVERS } from '../../wire/space/map-calls.ts';
import { placeAt, type Spot } from '../../wire/spot.ts';
import type { LaidMap } from '../../world/maps/laid-map.ts';
import type { Plots } from '../../world/maps/plots.ts';
import type { Grounds } from '../../world/maps/walks.ts';
import type { ShownRow } from '../../world/hooks/shown-rows.ts';
import type { Call } from '../core/entry.ts';
import { ground } from '../zones/rule-ground.ts';

/** A closed gate can itself be seen from any side. So the gate under `seen` counts as open. */
export function groundsOf(plots: Plots, call: Call, seen?: Spot | null): Grounds {
  if (plots.doorColumns.length === 0) return plots;
  return {
    mapAt(place) {
      const map = plots.mapAt(place);
      if (map === undefined) return undefined;
      const { tiles, closed, gates } = map;
      const target = seen ? tiles.tileAt(placeAt(seen, call.nowMs)) : -1;
      if (!gates.closes(target)) return map;
      return { tiles, closed: { has: (tile) => closed.has(tile) && !gates.closes(tile, target) } };
    },
  };
}

/** Only a move into a doorway needs the map's doors. Otherwise no portal could lead to another zone. */
export function isDoorInWay(plots: Plots, map: LaidMap, place: LatLon): boolean {
  if (plots.doorColumns.length === 0) return false;
  const tile = map.tiles.tileAt(place);
  const isClosed = map.closed.has(tile);
  if (!isClosed && !map.gates.isDoorway(tile)) return false;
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
    const door = map?.gates.closedAt(map.tiles.tileAt(place)).find((each) => each.isShownAs(of, key));
    const covers = door && map?.gates.coversOf(door);
    return covers === undefined ? shown : { ...shown, row: { ...row, [COVERS]: covers } };
  });
}
