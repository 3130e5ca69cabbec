// Gives points, maps and figures a `z` in worlds that have levels. It has only types.
//
// `player.ts` and `typed-figures.ts` use it. A world without levels gets the types of tiles, with no further field.
import type { Figure, LevelFigure } from './figures.ts';
import type { PlayerLevel } from './player-level.ts';
import type { PlayerMap } from './player-map.ts';
import type { Features } from './world-calls.ts';
import type { Point3 } from '../base/levels/level.ts';
import type { Point } from '../base/tile-grid.ts';
import type { Place } from '../wire/calls/calls.ts';
import type { MapKindsOf } from '../wire/calls/offer.ts';

/** A position on tiles, in a world that also has levels. Tell it from a `Point3` by `point.z === undefined`. */
export interface TilePoint extends Point {
  /** Tiles have no `z`. */
  readonly z?: undefined;
}

/** A map of tiles, in a world that also has levels. */
interface TilesAmongLevels extends PlayerMap<TilePoint> {
  readonly body?: undefined;
  readonly movement?: undefined;
  /** With `TilePoint` here, no point would fit both kinds of map. */
  placeOf(point: Point): Place;
}

type PointOn<Kind> = Kind extends 'level' ? Point3 : TilePoint;

/** The type of a world's points: `Point` without levels, `Point3` with only levels, and otherwise a union. */
export type PointIn<World> = 'level' extends MapKindsOf<Features<World>> ? PointOn<MapKindsOf<Features<World>>> : Point;

export type MapWith<At> = At extends Point3 ? PlayerLevel : 'z' extends keyof At ? TilesAmongLevels : PlayerMap;

export type FigureWith<At> = At extends Point3 ? LevelFigure : 'z' extends keyof At ? Figure & TilePoint : Figure;
