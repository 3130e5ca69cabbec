// Refuses an edit of a map that would leave stored places at other spots, or rows beyond the map's edge.
//
// `rules-change.ts` asks in the entry that changes the rules, so `publish`, `dev` and `up` refuse the same files.
// `maps-change.ts` has checked the names of the maps by then. A studio can accept each edit under `acceptedEdits`.
import { objectLabel, type Point } from '../../base/tile-grid.ts';
import type { FeatureRegistry } from '../core/feature-versions.ts';
import { type RunningFeatures, RulesRefused } from '../core/running-features.ts';
import { type Atlas, type Blueprint, blueprintFor } from '../terrain/atlas.ts';
import { editKindOf, renumberedObject } from '../terrain/edit-kinds.ts';
import { differenceOf } from './edited-objects.ts';
import { type LaidMap, tilesOn } from './laid-map.ts';
import { countEditedPlaces, EDITED_PLACES_MAX, levelMove, regroundRows } from './level-edits.ts';
import type { PlotsFeature } from './maps-change.ts';
import type { Plots } from './plots.ts';
import { PLOTS } from '../terrain/terrain.ts';

/** Throws `RulesRefused` with what the studio must write. It names one edit, because an answer has no room for two. */
export function checkMapEdits(before: RunningFeatures, next: RunningFeatures, rules: FeatureRegistry): void {
  const plots = next.all.find(({ feature }) => feature.name === PLOTS)?.state as Plots | undefined;
  const former = plots && atlasIn(before, rules);
  if (plots === undefined || former === undefined) return;
  const { atlas } = plots.maps;
  // The former file's consent counts too, so that the file before it can come back.
  const accepted = [...former.acceptedEdits, ...atlas.acceptedEdits];
  for (const was of former.blueprints.values()) {
    const is = blueprintFor(atlas, was.name);
    if (is === undefined || is.edition === was.edition || accepted.includes(editName(was, is))) continue;
    const fault = is.level
      ? (levelFault(was, is) ?? crowdFault(was, is, plots))
      : (drawingFault(was, is) ?? edgeFault(was, is, plots) ?? layerFault(was, is, plots));
    if (fault !== undefined)
      throw new RulesRefused(`${fault}. To take the edit as it is, add acceptedEdits: ['${editName(was, is)}']`);
  }
}

/** Call it once the log has taken the next features. */
export function noteMapEdits(before: RunningFeatures, next: RunningFeatures, rules: FeatureRegistry): void {
  const plots = next.all.find(({ feature }) => feature.name === PLOTS)?.state as Plots | undefined;
  const former = plots && atlasIn(before, rules);
  if (plots === undefined || former === undefined) return;
  const { register, edits, maps, undoLog } = plots;
  const rowsOf = Map.groupBy(register.rows, ({ id }) => register.open(id)?.blueprint);
  for (const was of former.blueprints.values()) {
    const is = blueprintFor(maps.atlas, was.name);
    if (is === undefined || is.edition === was.edition) continue;
    const difference = differenceOf(was, is);
    for (const row of rowsOf.get(is) ?? []) edits.add(row, difference);
    if (is.level !== undefined) regroundRows(register.placed, mapsWith(is, plots), was);
  }
  undoLog.commit();
}

/** A world that has retired its maps still has their rows. */
function atlasIn({ all, disabled }: RunningFeatures, rules: FeatureRegistry): Atlas | undefined {
  const feature =
    all.find((part) => part.feature.name === PLOTS)?.feature ??
    disabled.find(({ featureVersion }) => featureVersion.name === PLOTS)?.codeIn(rules);
  return (feature as PlotsFeature | undefined)?.atlas;
}

/** Names the change between two versions in both directions. So a consent that stays in the file covers no later edit. */
function editName(...versions: readonly Blueprint[]): string {
  const editions = versions.map(({ edition }) => edition.slice(0, 6));
  return editions.toSorted().join('-');
}

function levelFault(was: Blueprint, is: Blueprint): string | undefined {
  const by = levelMove(was, is);
  if (by === undefined) return nodeFault(was, is);
  return `the whole level "${is.name}" has moved by x ${by.x / 100}, y ${by.y / 100}, z ${by.z / 100}, so players and rows would stand at other spots. Move it back`;
}

function crowdFault(was: Blueprint, is: Blueprint, plots: Plots): string | undefined {
  const count = countEditedPlaces(plots.register.placed, mapsWith(is, plots), was);
  if (count <= EDITED_PLACES_MAX) return undefined;
  return `the level "${is.name}" changes under ${count} rows, but a publish keeps only ${EDITED_PLACES_MAX} on the ground. Publish the edit in parts`;
}

function mapsWith(is: Blueprint, { register }: Plots): readonly LaidMap[] {
  return [...register.rows].flatMap(({ id }) => register.open(id) ?? []).filter(({ blueprint }) => blueprint === is);
}

function drawingFault(was: Blueprint, is: Blueprint): string | undefined {
  const [edit, { name }] = [editKindOf(was, is), is];
  if (edit.kind === 'shifted') {
    const key = /^[a-z_]\w*$/i.test(name) ? name : JSON.stringify(name);
    return (
      `the drawing of the map "${name}" seems to have moved, so players and rows would stand at other spots. If it has, ` +
      `write shifted: { ${key}: { x: ${was.shift.x + edit.by.x}, y: ${was.shift.y + edit.by.y} } } in the options of tilemaps()`
    );
  }
  const object = renumberedObject(was, is);
  if (typeof object?.properties['iid'] === 'string')
    return `on the map "${name}", the ${object.name} at tile ${Math.floor(object.x)}, ${Math.floor(object.y)} has another ID now, so rows would belong to other objects. In LDtk, add an Integer field objectId to ${object.name}, and set it to ${object.id} for this entity only`;
  if (object !== undefined)
    return `on the map "${name}", ${objectLabel(object)} has another ID now, so rows would belong to other objects. Give it id: ${object.id}, and the others their former IDs`;
  if (edit.kind === 'in-place') return undefined;
  if (edit.kind === 'resized')
    return `the map "${name}" is resized, and its tiles don't show at which side. For the left or the top, say how far under shifted in the options of tilemaps()`;
  return (
    `the map "${name}" is redrawn or has moved in parts, so players and rows could stand at other spots. ` +
    'If all of it has moved, say how far under shifted in the options of tilemaps()'
  );
}

/** A level's object gets its ID from its parents' names too. So a renamed group would refill each looted chest in it. */
function nodeFault(was: Blueprint, is: Blueprint): string | undefined {
  const lookOf = ({ type, name, x, y, z }: Blueprint['objects'][number]): string =>
    JSON.stringify([type, name, x, y, z]);
  const [before, after] = [Map.groupBy(was.objects, lookOf), Map.groupBy(is.objects, lookOf)];
  for (const [look, [object, twin]] of before) {
    const now = after.get(look);
    if (object === undefined || twin !== undefined || now === undefined || now.some(({ id }) => id === object.id))
      continue;
    return `on the level "${is.name}", ${objectLabel(object)} has another ID now, so it would lose its rows. Undo the change of its parents, or give it the property id: ${object.id}`;
  }
  return undefined;
}

/** Whether a version lacks tiles at an edge of the version before it. */
export function losesTiles(was: Blueprint, is: Blueprint): boolean {
  const [left, top] = [is.shift.x - was.shift.x, is.shift.y - was.shift.y];
  const [right, bottom] = [is.grid.width - was.grid.width - left, is.grid.height - was.grid.height - top];
  return Math.min(left, top, right, bottom) < 0;
}

function layerFault(was: Blueprint, is: Blueprint, { register }: Plots): string | undefined {
  if (!losesTiles(was, is)) return undefined;
  const isCut = (map: number, tile: Point): boolean =>
    !hasTile(is, tile) && hasTile(was, tile) && register.open(map)?.blueprint === is;
  for (const { name, edits } of register.layers.all) {
    const cut = edits?.find(isCut);
    if (cut !== undefined)
      return `the map "${is.name}" loses tile ${cut.x + was.shift.x}, ${cut.y + was.shift.y}, where ${name} has an edit. Reset such tiles first`;
  }
  return undefined;
}

/** `x` and `y` count from the plot's origin. */
function hasTile({ grid, shift }: Blueprint, { x, y }: Point): boolean {
  return x + shift.x >= 0 && y + shift.y >= 0 && x + shift.x < grid.width && y + shift.y < grid.height;
}

function edgeFault(was: Blueprint, is: Blueprint, { register, maps }: Plots): string | undefined {
  if (!losesTiles(was, is)) return undefined;
  for (const map of register.allOpen().filter(({ blueprint }) => blueprint === is)) {
    const former = tilesOn(map.plot, was, maps.atlas);
    const cut = register.placed.find(map, (place) => former.tileAt(place) >= 0 && map.tiles.tileAt(place) < 0);
    if (cut === undefined) continue;
    const { x, y } = former.pointOf(cut.place);
    return (
      `the map "${is.name}" loses tile ${Math.floor(x)}, ${Math.floor(y)}, where a row of ${cut.table} has its place. ` +
      'Nobody could reach such rows, so move or delete them first'
    );
  }
  return undefined;
}
