// Turns an object of a Tiled map into a `MapObjectData`, with all that it inherits from its template and its tile.
//
// Source: `MapObject::syncWithTemplate` and `MapObject::alignment` in Tiled's `libtiled`.
import { type MapObjectData, objectLabel, type Point } from '../../base/tile-grid.ts';
import { isObject } from '../../wire/json-checks.ts';
import type { InheritedTile, LinkedFiles, TileOwner } from './linked-files.ts';
import type { Projection } from './projection.ts';
import { DEPTH_MAX, shown, TiledPart } from './tiled-part.ts';

/** Rounding hides the last digits of sine and cosine, which would give two machines different digests. */
const STEPS_PER_TILE = 1_000_000;
const ELLIPSE_CORNERS = 64;
const ALIGNMENT = /^(?:(?:top|bottom)(?:left|right)?|left|right|center)$/;

export interface ObjectLayer extends TileOwner {
  readonly links: LinkedFiles;
  readonly projection: Projection;
  /** The offsets of the layer and of its groups together, in pixels. */
  readonly offset: Point;
}

/** An outline, in tiles from the map's top left corner. */
export interface Shape {
  readonly points: readonly Point[];
  /** Its ends aren't joined. */
  readonly isLine: boolean;
}

export interface DrawnObject {
  readonly data: MapObjectData;
  readonly shape: Shape;
  readonly tile: InheritedTile | undefined;
}

export function drawnObjectOf(given: TiledPart, layer: ObjectLayer): DrawnObject {
  const id = given.integer('id', 0);
  const own = given.at(`${given.place}, ${objectLabel({ id, type: given.className(), name: given.text('name') })}`);
  const template = layer.links.templateOf(own, layer);
  const base = template?.object ?? new TiledPart({}, own.place);
  const tile = layer.links.tileOf(own, layer) ?? (template && layer.links.tileOf(base, template));
  const { projection } = layer;
  const corners = flatOutlineOf(own, base, tile, projection);
  const [left, right] = rangeOf(corners.map(({ x }) => x));
  const [top, bottom] = rangeOf(corners.map(({ y }) => y));
  // Adding 0 turns -0 into 0.
  const inTiles = (pixels: number, axis: keyof Point): number =>
    Math.round((pixels / projection.tile[axis]) * STEPS_PER_TILE) / STEPS_PER_TILE + 0;
  const drawn = projection.toScreen({ x: own.number('x'), y: own.number('y') });
  const origin = sumOf(projection.corner, projection.toFlat(sumOf(layer.offset, drawn)));
  const outline = (own.fields['ellipse'] ?? base.fields['ellipse']) === true ? ellipseIn(corners) : corners;
  const points = outline.map(({ x, y }) => ({ x: inTiles(origin.x + x, 'x'), y: inTiles(origin.y + y, 'y') }));
  const isFlat = left === right || top === bottom;
  const isLine = isFlat || own.has('polyline') || (base.has('polyline') && !own.has('polygon'));
  const data = {
    id,
    name: own.text('name') || base.text('name'),
    type: own.className() || base.className() || (tile?.tile.className() ?? ''),
    x: inTiles(origin.x + (left + right) / 2, 'x'),
    y: inTiles(origin.y + (top + bottom) / 2, 'y'),
    width: inTiles(right - left, 'x'),
    height: inTiles(bottom - top, 'y'),
    properties: Object.fromEntries([...(tile ? [tile.tile] : []), base, own].flatMap(propertiesOf)),
  };
  return { data, tile, shape: { points, isLine } };
}

/** Returns the ellipse in a rectangle as a polygon. */
function ellipseIn([first, next, , last]: readonly Point[]): readonly Point[] {
  const along = (axis: keyof Point, angle: number): number => {
    const [from = 0, one = 0, other = 0] = [first?.[axis], next?.[axis], last?.[axis]];
    return from + ((one - from) * (1 + Math.cos(angle)) + (other - from) * (1 + Math.sin(angle))) / 2;
  };
  const angles = Array.from({ length: ELLIPSE_CORNERS }, (_, at) => (2 * Math.PI * at) / ELLIPSE_CORNERS);
  return angles.map((angle) => ({ x: along('x', angle), y: along('y', angle) }));
}

function sumOf(one: Point, other: Point): Point {
  return { x: one.x + other.x, y: one.y + other.y };
}

/** Returns the corners in flat pixels from the object's position. Tiled rotates an object on the screen. */
function flatOutlineOf(
  own: TiledPart,
  base: TiledPart,
  tile: InheritedTile | undefined,
  projection: Projection,
): readonly Point[] {
  const { toScreen, toFlat, hasDiamonds, alignment } = projection;
  const stored = outlineOf(own, base, tile, alignment);
  const degrees = own.number('rotation', base.number('rotation', 0));
  if (tile === undefined || !hasDiamonds) return rotated(stored.map(toScreen), degrees).map(toFlat);
  // A picture stands upright, so only the diamond at its foot touches the ground.
  const picture = rotated(stored, degrees);
  const [left, right] = rangeOf(picture.map(({ x }) => x));
  const [, bottom] = rangeOf(picture.map(({ y }) => y));
  const foot = toFlat({ x: (left + right) / 2, y: bottom });
  const side = toFlat({ x: right - left, y: 0 }).x;
  return cornersOf(side, side, { x: 1, y: 1 }).map((corner) => sumOf(foot, corner));
}

/** Returns the corners in pixels from the object's position, before its rotation. */
function outlineOf(
  own: TiledPart,
  base: TiledPart,
  tile: InheritedTile | undefined,
  alignment: string,
): readonly Point[] {
  for (const part of [own, base]) {
    const points = [...part.parts('polygon', []), ...part.parts('polyline', [])];
    if (points.length > 0) return points.map((point) => ({ x: point.number('x'), y: point.number('y') }));
  }
  const sideOf = (side: 'width' | 'height'): number =>
    own.number(side, 0) || base.number(side, 0) || (tile === undefined ? 0 : tileSide(tile, side));
  return cornersOf(
    sideOf('width'),
    sideOf('height'),
    tile === undefined ? { x: 0, y: 0 } : anchorOf(tile.tileset, alignment),
  );
}

function cornersOf(width: number, height: number, anchor: Point): readonly Point[] {
  return [0, 1].flatMap((x) => [x, 1 - x].map((y) => ({ x: (x - anchor.x) * width, y: (y - anchor.y) * height })));
}

function tileSide({ tile, tileset }: InheritedTile, side: 'width' | 'height'): number {
  return tile.number(side, 0) || tile.number(`image${side}`, 0) || tileset.number(`tile${side}`);
}

/** Returns where a tile object's position lies within it, from 0 to 1. */
function anchorOf(tileset: TiledPart, usual: string): Point {
  const alignment = tileset.text('objectalignment', 'unspecified').replace('unspecified', usual);
  if (!ALIGNMENT.test(alignment)) throw tileset.damage(`${shown(alignment)} is no object alignment`);
  const between = (low: string, high: string): number => {
    if (alignment.includes(low)) return 0;
    return alignment.includes(high) ? 1 : 0.5;
  };
  return { x: between('left', 'right'), y: between('top', 'bottom') };
}

function rotated(points: readonly Point[], degrees: number): readonly Point[] {
  const radians = (degrees * Math.PI) / 180;
  const [sin, cos] = [Math.sin(radians), Math.cos(radians)];
  return points.map(({ x, y }) => ({ x: x * cos - y * sin, y: x * sin + y * cos }));
}

export function rangeOf(values: readonly number[]): readonly [number, number] {
  return [values.reduce((one, other) => Math.min(one, other)), values.reduce((one, other) => Math.max(one, other))];
}

type Property = readonly [string, string | number | boolean];

export function propertiesOf(part: TiledPart): readonly Property[] {
  const { properties } = part.fields;
  // Before 1.2, Tiled wrote an object instead of a list.
  const given = isObject(properties)
    ? Object.entries(properties)
    : part.parts('properties', []).map((property) => [property.text('name'), property.fields['value']] as const);
  return given.flatMap(([name, value]) => flattened(part, name, value, 0));
}

/** The members of a class and the items of a list become properties like `loot.gold` and `route.0`. */
function flattened(part: TiledPart, name: string, value: unknown, depth: number): readonly Property[] {
  if (typeof value === 'string' || typeof value === 'boolean') return [[name, value]];
  if (typeof value === 'number' && Number.isFinite(value)) return [[name, value]];
  const inner = Array.isArray(value) ? value.map((item: unknown) => (isObject(item) ? item['value'] : item)) : value;
  if (typeof inner !== 'object' || inner === null || depth > DEPTH_MAX) {
    throw part.damage(`the property ${shown(name)} has no valid value`);
  }
  return Object.entries(inner).flatMap(([key, member]) => flattened(part, `${name}.${key}`, member, depth + 1));
}
