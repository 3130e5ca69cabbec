// Lists the levels of an LDtk project, and opens each as a Tiled map. So one option `blocks` serves both editors.
//
// `node/code/map-files.ts` calls it. Source: LDtk's JSON format, from version 1.0 to 1.5.
import { InvalidInputError } from '../../base/errors.ts';
import { SIDE_TILES_MAX } from '../../base/tile-grid.ts';
import { linkedPath, type ReadPart } from '../tiled/linked-files.ts';
import { openTiledMap, type TiledMap } from '../tiled/tiled-map.ts';
import { type Fields, shown, TiledPart } from '../tiled/tiled-part.ts';
import { chosenIdsIn, entityAsObject } from './ldtk-entities.ts';
import { LevelTiles, offsetOf } from './level-tiles.ts';

export const LDTK_FILE: RegExp = /\.ldtk$/i;

/** Throws `InvalidInputError`. */
export function levelNames(file: string, read: ReadPart): readonly string[] {
  return [...levelsOf(projectIn(file, read)).keys()];
}

/** Throws `InvalidInputError`. */
export function openLevel(file: string, name: string, read: ReadPart): TiledMap {
  const project = projectIn(file, read);
  const levels = levelsOf(project);
  const place = `${file}, level "${name}"`;
  const listed = levels.get(name)?.at(place);
  if (listed === undefined)
    throw project.refusal(`it has no level "${name}". Its levels are: ${[...levels.keys()].join(', ')}.`);
  const level = listed.has('layerInstances') ? listed : externalLevel(listed, file, read);
  // LDtk lists the top layer first.
  const given = level
    .parts('layerInstances')
    .toReversed()
    .map((layer) => layer.at(`${place}, layer "${layer.text('__identifier')}"`));
  const grid = gridOf(level, given, project);
  const tiles = new LevelTiles(project.part('defs'), grid, given);
  const names = Map.groupBy(levels.keys(), (each) => levels.get(each)?.text('iid') ?? '');
  const chosenIds = chosenIdsIn(given);
  const layers = given.map((layer): Fields => {
    const { x: offsetx, y: offsety } = offsetOf(layer);
    const placed = { name: layer.text('__identifier'), offsetx, offsety };
    if (layer.text('__type') === 'Entities') {
      const objects = layer
        .parts('entityInstances')
        .map((entity) => entityAsObject(entity, { layer, names, side: grid.side, chosenIds }));
      return { ...placed, type: 'objectgroup', objects };
    }
    // A group that keeps its offset is refused if it blocks.
    return {
      ...(tiles.liesOnGrid(layer) ? { name: placed.name } : placed),
      type: 'group',
      layers: tiles.layersOf(layer),
    };
  });
  const map = new TiledPart(
    { ...grid, tilewidth: grid.side, tileheight: grid.side, tilesets: tiles.tilesets, layers },
    place,
  );
  const opened = openTiledMap(place, () => map);
  const drawn = opened.layers.map((layer) => ({ ...layer, isArt: layer.part.fields['isArt'] === true }));
  return { ...opened, layers: drawn, doubt: tiles.doubt, areGroupsApart: true };
}

function projectIn(file: string, read: ReadPart): TiledPart {
  const project = read(file);
  if (project === undefined) throw new InvalidInputError(`${file} doesn't exist. Name the .ldtk file of a project.`);
  if (!project.has('defs')) throw project.refusal('this is no LDtk project. Import the .ldtk file that LDtk saves.');
  if (project.text('jsonVersion').startsWith('0.'))
    throw project.refusal('LDtk before 1.0 gave entities no IDs. Save the project with a newer LDtk.');
  return project;
}

/** Levels of two worlds may have the same identifier. */
function levelsOf(project: TiledPart): ReadonlyMap<string, TiledPart> {
  const worlds = project.parts('worlds', []);
  const levels = new Map<string, TiledPart>();
  for (const world of worlds.length > 0 ? worlds : [project]) {
    for (const level of world.parts('levels')) {
      const name = (worlds.length > 1 ? `${world.text('identifier')}/` : '') + level.text('identifier');
      if (levels.has(name)) throw project.refusal(`two levels are named ${shown(name)}. Rename one in LDtk.`);
      levels.set(name, level);
    }
  }
  return levels;
}

function externalLevel(listed: TiledPart, file: string, read: ReadPart): TiledPart {
  if (!listed.has('externalRelPath')) throw listed.damage('"layerInstances" is missing');
  const path = linkedPath(file, listed.text('externalRelPath'));
  const level = read(path);
  if (level === undefined)
    throw listed.refusal(`its file ${path} doesn't exist. Add that file, or save the project again.`);
  if (level.text('iid') !== listed.text('iid')) throw listed.damage(`${path} holds another level`);
  return level;
}

/** Each layer has its own grid. The finest IntGrid decides, so that no wall gets lost. */
function gridOf(level: TiledPart, layers: readonly TiledPart[], project: TiledPart): LevelTiles['grid'] {
  const sidesOf = (type: string): readonly number[] =>
    layers
      .filter((layer) => layer.text('__type') === type)
      .map((layer) => layer.integer('__gridSize', 1))
      .toSorted((one, other) => one - other);
  const side = sidesOf('IntGrid')[0] ?? sidesOf('Tiles')[0] ?? project.integer('defaultGridSize', 1);
  const [width, height] = [Math.ceil(level.integer('pxWid', 1) / side), Math.ceil(level.integer('pxHei', 1) / side)];
  if (Math.max(width, height) <= SIDE_TILES_MAX) return { width, height, side };
  throw level.refusal(
    `it has ${width} by ${height} tiles, but a side can have at most ${SIDE_TILES_MAX}. Split it in LDtk.`,
  );
}
