// Joins what the logs of a region with zones show of its maps. Each lists all maps, and has only its own players and things.
//
// A node joins the views of the logs that it leads, and the dashboard's server joins those of the nodes.
import {
  encodeMapViews,
  framesOfMapViews,
  type ListedMap,
  type MapList,
  type MapScene,
  type MapViews,
} from './map-views.ts';

/** All views must answer the same question. */
export function joinedMapViews(all: readonly MapViews[]): MapViews | undefined {
  const [first] = all;
  if (first === undefined || all.length === 1) return first;
  const fuller = (one: MapScene, other: MapScene = one): MapScene => (weightOf(other) > weightOf(one) ? other : one);
  return {
    list: first.list && summed(first.list, all),
    scenes: first.scenes.map((scene, at) => all.reduce((best, { scenes }) => fuller(best, scenes[at]), scene)),
  };
}

/** Does the same for the answers of nodes. A single answer stays unread. */
export function joinedMapAnswers(answers: readonly (Uint8Array | undefined)[]): Uint8Array | undefined {
  const given = answers.flatMap((bytes) => (bytes === undefined || bytes.length === 0 ? [] : [bytes]));
  if (given.length <= 1) return given[0];
  const all = given.map(framesOfMapViews).map(({ list, scenes }) => ({
    list: list === '' ? undefined : (JSON.parse(list) as MapList),
    scenes: scenes.map((scene) => JSON.parse(scene) as MapScene),
  }));
  return encodeMapViews(joinedMapViews(all));
}

function summed(list: MapList, all: readonly MapViews[]): MapList {
  const listed = all.flatMap((views) => views.list?.kinds.flatMap(({ open }) => open) ?? []);
  const byId = Map.groupBy(listed, ([id]) => id);
  const sumOf = ([id]: ListedMap): ListedMap =>
    (byId.get(id) ?? []).reduce((sum, [, players, things]) => [id, sum[1] + players, sum[2] + things], [id, 0, 0]);
  return { ...list, kinds: list.kinds.map((kind) => ({ ...kind, open: kind.open.map(sumOf) })) };
}

/** The log that has a map shows the most of it. A page that follows a player gets the log where they stand. */
function weightOf({ wish: request, map }: MapScene): number {
  if (map === null) return -1;
  if (map.players.some(([player]) => player === request.player)) return Infinity;
  return map.players.length + map.tables.length + map.doors.length + Number(map.layers !== undefined);
}
