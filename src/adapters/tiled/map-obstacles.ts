// Reads all that blocks on a map, with or without the option `blocks`, and says what its author should check.
//
// Imports and the command `feature maps` call it, so both show the same walls, refusals and warnings.
import { InvalidInputError } from '../../base/errors.ts';
import type { Blocks, EdgeBlocks, MapPick, Obstacles, ReadReport } from '../../base/map-blocks.ts';
import { objectLabel, WALL, WATER } from '../../base/tile-grid.ts';
import { fits, paint, paintBlocks, type Painting, picksOn } from './blocked-rows.ts';
import { runsBetweenTiles } from './covered-tiles.ts';
import { isPicked, lineEdges } from './line-edges.ts';
import { adviceFor, asCode, describedTiles, listed, seemsToBlock, type UsualRows, usualRows } from './map-walls.ts';
import { oneWayPicks, withOneWayTiles } from './one-way-tiles.ts';
import { partialBlocks } from './partial-blocks.ts';
import type { DrawnLayer, TiledMap } from './tiled-map.ts';

export interface ReadObstacles extends Obstacles, ReadReport, Pick<UsualRows, 'isContradicted'> {
  readonly warnings: readonly string[];
}

/** Throws `InvalidInputError` if the walls are unknown. */
export function obstaclesOn(map: TiledMap, blocks: Blocks | undefined): ReadObstacles {
  const spared = blocks?.edges === undefined ? map : withSpared(map, blocks.edges);
  const whole = blocks === undefined || blocks.edges?.isAlone === true ? byNames(spared) : byPicks(spared, blocks);
  const warnings = [...whole.warnings, ...partialBlocks(map, blocks?.edges), ...blockedDoors(map, whole.rows)];
  if (blocks?.edges === undefined) return { ...whole, warnings };
  const { rows, edges } = withOneWayTiles(map, whole.rows, { ...blocks, edges: blocks.edges });
  const misfits = { ...whole.misfits };
  const lines = (['thinWalls', 'fences'] as const).flatMap((name) => {
    const picks = blocks.edges?.[name] ?? [];
    const found = lineEdges(map, picks, name === 'fences' ? 'fence' : 'wall');
    if (found === undefined && picks.length > 0)
      misfits[name] =
        `No object of any map fits ${listed(picks.map(asCode))} under ${name}. Pick lines or shapes, not tiles.`;
    return found ?? [];
  });
  for (const [name, picks] of oneWayPicks(blocks.edges)) {
    if (picks[0] !== undefined && !isKnown(map, picks))
      misfits[name] = `Nothing on any map fits ${asCode(picks[0])} under oneWay. Correct ${name}, or leave it out.`;
  }
  return { ...whole, rows, edges: [...whole.edges, ...lines, ...edges], misfits, warnings };
}

/** Such a door may be art, or a sluice for boats. */
function blockedDoors(map: TiledMap, rows: readonly string[]): readonly string[] {
  return map.layers
    .flatMap(({ objects }) => objects.map(({ data }) => data))
    .filter(({ type, x, y }) => type === 'door' && rows[Math.floor(y)]?.[Math.floor(x)] !== '.')
    .map(
      (door) => `${map.file}, ${objectLabel(door)}: nobody can pass this door. If players should, move it onto ground.`,
    );
}

function byNames(map: TiledMap): ReadObstacles {
  const usual = usualRows(map);
  if (usual.rows.length > 0) return { ...usual, edges: [], misfits: {}, warnings: [] };
  const { doubt = '' } = usual;
  if (usual.isUnnamed !== true || seemsToBlock(map)) throw new InvalidInputError(doubt);
  return {
    rows: paint(map, () => []).rows,
    edges: [],
    misfits: {},
    warnings: [`${doubt} Until then, the whole map is ground.`],
  };
}

function byPicks(map: TiledMap, blocks: Blocks): ReadObstacles {
  const { walls, water } = blocks;
  const { rows, found, edges } =
    blocks.edges === undefined ? { ...paintBlocks(map, blocks), edges: [] } : paintBesideEdges(map, blocks);
  const wanted = walls.length > 0 ? walls : water;
  const namesLayer = walls.some(({ layer }) => layer !== undefined);
  if (found.has(WALL) || (found.has(WATER) && !namesLayer) || wanted.length === 0)
    return { rows, edges, misfits: {}, warnings: [] };
  const sentence = `${map.file}: nothing in it fits ${listed(wanted.map(asCode))}. ${adviceFor(map)}`;
  const warnings = namesLayer || seemsToBlock(map) ? [sentence] : [];
  return { rows, edges, warnings, misfits: isKnown(map, wanted) ? {} : { walls: sentence } };
}

/** Marks all that blocks only at its edges, so that it isn't also a wall or water. */
function withSpared(map: TiledMap, option: EdgeBlocks): TiledMap {
  const oneWay = oneWayPicks(option).flatMap(([, picks]) => picks);
  const all = [...oneWay, ...option.thinWalls, ...option.fences];
  const layers = map.layers.map((layer) => ({ ...layer, spared: picksOn(layer, layer.hasTiles ? oneWay : all) }));
  return { ...map, layers };
}

/** A line between tiles covers none, so it becomes a thin wall or a fence. */
function paintBesideEdges(map: TiledMap, blocks: Blocks): Painting & Obstacles {
  const withObjects = (areLines: boolean): TiledMap => {
    const objectsOf = (layer: DrawnLayer): DrawnLayer['objects'] =>
      layer.objects.filter(
        (object) =>
          runsBetweenTiles(object.shape, map.size) === areLines &&
          !(areLines && isPicked(object, layer, [...blocks.ground, ...(layer.spared ?? [])])),
      );
    return { ...map, layers: map.layers.map((layer) => ({ ...layer, objects: objectsOf(layer) })) };
  };
  const lines = withObjects(true);
  const edges = [lineEdges(lines, blocks.walls, 'wall') ?? [], lineEdges(lines, blocks.water, 'fence') ?? []].flat();
  return { ...paintBlocks(withObjects(false), blocks), edges };
}

/** A pick isn't misspelled if it names a layer, or fits an object or any tile of a tileset. */
function isKnown(map: TiledMap, picks: readonly MapPick[]): boolean {
  const objects = map.layers.flatMap((layer) => layer.objects.map(({ data, tile }) => ({ ...data, tile })));
  const all = [...objects, ...describedTiles(map)];
  const possible = new Set(map.layers.flatMap((layer) => picksOn(layer, picks)));
  const isPainted = (): boolean => paintBlocks(map, { walls: picks, water: [], ground: [] }).found.has(WALL);
  return [...possible].some((pick) => all.some((traits) => fits(pick, traits))) || isPainted();
}
